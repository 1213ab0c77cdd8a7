#pragma once

/* An operand may give safer defaults to the resources that it has created empty, and keep the
 * former ones for all others. It marks the parts of such a resource with the generation of its
 * defaults. Each claim and each workload then keeps the mark, so that it outlasts the daemon's
 * state, and the resource's deletion. */

#include "facts.h"
#include "node-notes.h"
#include "part.h"

/* A generation is named after the release that began it. Never renumber one. */
typedef enum MrDefaults {
        MR_DEFAULTS_FORMER,
        MR_DEFAULTS_0_9,
        MR_DEFAULTS_0_10,
        MR_DEFAULTS_NEWEST = MR_DEFAULTS_0_10,
} MrDefaults;

/* "true" for the first generation, and the number of any later one. */
#define MR_SAFE_DEFAULTS_NOTE MR_NODE_NOTE "safe-defaults"

/* Adds that note to each workload, also to those that another operand adds later. */
void mr_parts_set_defaults(MrParts *parts, MrDefaults generation);
MrDefaults mr_parts_defaults(const MrParts *parts);
/* The same for MR_DEFAULTS_0_9. */
void mr_parts_mark_defaults(MrParts *parts);
/* A platform then stores MR_SAFE_DEFAULTS_KEY with each claim, and after the first generation also
 * MR_DEFAULTS_GENERATION_KEY. */
bool mr_parts_have_defaults_mark(const MrParts *parts);
