#pragma once

/* What users see of long work, whoever runs it; see sdk/work.h. Pure. */

#include "desire.h"
#include "sdk/work.h"

/* Declares the procedure of the desire, refuses an undo that cannot work, and answers a finish that
 * no work needs any more. */
void work_answer(const MrResource *resource, const MrFacts *facts, Desire *desire);
/* The list for `millctl describe`, or NULL. The caller frees it. */
MrTree *work_describe(const Desire *desire);
/* The work whose pause holds the restarts of ready nodes, or NULL. `parts` may be NULL. */
const MrWork *work_holds_rolls(const MrParts *parts);
