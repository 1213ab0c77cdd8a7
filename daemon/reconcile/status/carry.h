#pragma once

#include "sdk/resource.h"

/* Adds to `status` the records of the resource's last status that the pass has not written, and
 * removes those that it has set to null. See MrIfLost. */
void status_carry_records(const MrResource *resource, MrTree *status);
