#pragma once

/* What operands say of a resource as a whole. */

#include "operand.h"

/* Marks the whole resource as not ready; the first call counts. Does nothing when `lacks` is NULL.
 * `reason` may be NULL. */
void desired_lacks(MrDesired *desired, const char *reason, const char *lacks);
/* Copies the fields of the last status. */
void desired_keep_status(MrDesired *desired, const MrResource *resource);
