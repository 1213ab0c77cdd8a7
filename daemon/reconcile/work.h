#pragma once

/* What users see of long work, whoever runs it; see sdk/work.h. Pure. */

#include "desire.h"
#include "loaded.h"
#include "sdk/work.h"

/* Declares the procedure of the desire, and refuses an undo that cannot work. */
void work_answer(const MrResource *resource, Desire *desire);
/* Names work that is under way, in the words of a wait. NULL: there is none. */
const char *work_ends_first(const Desire *desire);
/* Whether the annotation asks for a finish, and work has begun that. */
bool work_is_finishing(const Desire *desire);
/* The list for `millctl describe`, or NULL. The caller frees it. */
MrTree *work_describe(const Desire *desire);
/* Lets a paused roll go on once it has held back a renewed certificate for long. */
void work_limit_pause(const Loading *loading);
/* The work whose pause holds the restarts of ready nodes, or NULL. `parts` may be NULL. */
const MrWork *work_holds_rolls(const MrParts *parts);
