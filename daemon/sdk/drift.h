#pragma once

/* A status may be older than the system, as after a restore. Where the system differs from what the
 * status recorded, a write that destroys or revives something waits for an approval. */

#include "facts.h"

/* The path of a map in a cluster's status. It has the defaults that are in force although the spec
 * has others. The view of each tenant has it under MR_DEFAULTS. */
#define MR_DEFAULTS "defaults"
#define MR_DEFAULTS_PATH "inForce." MR_DEFAULTS

/* A platform adds this annotation to a referenced Secret that has gone back to an older version. */
#define MR_RESTORED_ANNOTATION "millrace.io/restored"

#define MR_REVIEW_FACT "under-review"

/* The review of a restore holds the whole plan, and shows its losses. The operand then records the
 * system as it is, so that the user is asked only once. */
static inline bool mr_is_under_review(const MrFacts *facts) {
        return mr_facts_remembered(facts, MR_REVIEW_FACT);
}
