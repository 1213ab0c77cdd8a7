#pragma once

/* An obstacle keeps the daemon from what a command waits for, and only a user can remove it. Each
 * function returns its words, or NULL. The text is static or borrowed, and a tree may be NULL. */

#include "sdk/tree.h"

/* The resource is paused as a whole. */
const char *obstacle_of_pause(const MrTree *resource);
/* Its procedures are paused, or an undo keeps new ones from beginning. */
const char *obstacle_of_request(const MrTree *resource);
/* Its spec is refused, it is stopped, or it is a task that does not run by itself. */
const char *obstacle_of_status(const MrTree *resource);
/* Returns a step that cannot run within `left_sec`, and sets *ret_why. */
const MrTree *obstacle_of_plan(const MrTree *plan, bool with_removals, int64_t left_sec,
                               const char **ret_why);
