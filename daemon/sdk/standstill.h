#pragma once

/* Rules that tell whether something stands still. */

#include "facts.h"

/* The seconds since the time under `key` in the stored record `old`. Without that record or key,
 * the clock starts now. Writes its start to `next`, which may be `old`. A system clock that is set
 * back prolongs the wait. */
static inline int64_t standstill_clock_sec(const MrFacts *facts, const MrTree *old, MrTree *next,
                                           const char *key) {
        const int64_t now = mr_facts_now(facts), since = mr_tree_get_int(old, key, now);

        mr_tree_set_int(next, key, since);
        return now - since;
}
