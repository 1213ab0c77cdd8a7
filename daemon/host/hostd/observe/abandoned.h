#pragma once

/* A node can leave a disk that does not answer. Its killed process and its claims then outlast it,
 * and the daemon must not take them for the node. See "Leaving such a disk" in ../../README.md. */

#include "host/hostd/disks.h"
#include "unit-state.h"

/* Makes an instance of the answer stopped, if its process is only left in the kernel. If that is
 * all that is left of it, it is removed. */
void host_abandoned_hide_process(const char *root, const char *unit, const HostUnitState *state,
                                 MrTree *instances, const char *name);
/* Removes the abandoned claims from a complete answer. Returns the list of the steps that remove
 * those whose disks answer again. The caller frees it. */
MrTree *host_abandoned_hide_claims(const char *root, const HostDisks *disks, MrTree *answer);
