#pragma once

/* The engine's part of internal/remedies.h. */

#include "engine/monitor/monitor.h"

typedef struct RemedyState {
        MrTree *saved; /* status.remedies; may be NULL */
        MrTree *watch; /* of the last pass; may be NULL */
        uint64_t watch_usec;
        bool is_late; /* the stored records could not be saved yet */
} RemedyState;

/* Saves the records of the stored status if they have changed. `status` may be NULL. */
void remedies_save(RemedyState *state, Observer *observer, Store *store, const Tracked *tracked,
                   const MrTree *status);
void remedies_add_facts(const RemedyState *state, const Tracked *tracked, MrFacts *facts);
/* Keeps what the pass has watched. While a record is not saved, it asks for another pass. */
void remedies_follow(RemedyState *state, Tracked *tracked, const Desire *desire);
void remedies_done(RemedyState *state);
