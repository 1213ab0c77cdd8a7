#pragma once

/* An operand may give safer defaults to the resources that it has created empty, and keep the
 * former ones for all others. It marks the parts of such a resource. Each claim and each workload
 * then keeps the mark, so that it outlasts the daemon's state, and the resource's deletion. */

#include "facts.h"
#include "node-notes.h"
#include "part.h"

#define MR_SAFE_DEFAULTS_NOTE MR_NODE_NOTE "safe-defaults"

/* Adds that note to each workload, also to those that another operand adds later. */
void mr_parts_mark_defaults(MrParts *parts);
/* A platform then stores MR_SAFE_DEFAULTS_KEY with each claim. */
bool mr_parts_have_defaults_mark(const MrParts *parts);
