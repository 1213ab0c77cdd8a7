#pragma once

/* The engine's part of internal/remedies.h. */

#include "engine/monitor/monitor.h"

typedef struct RemedyState {
        MrTree *saved; /* status.remedies; may be NULL */
        MrTree *watch; /* of the last pass; may be NULL */
        uint64_t watch_usec;
        bool is_late; /* the stored records could not be saved yet */
} RemedyState;

void remedies_add_facts(RemedyState *state, const Observer *observer, const Tracked *tracked,
                        MrFacts *facts);
/* Keeps what the pass has watched. While a record is not saved, it asks for another pass. */
void remedies_follow(RemedyState *state, Tracked *tracked, const Desire *desire);
void remedies_done(RemedyState *state);
