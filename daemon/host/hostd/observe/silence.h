#pragma once

/* What an observation says of disks that it has avoided. */

#include "host/hostd/disks.h"

/* Keeps the lasting facts of the claims for a later process, whose disk may never answer. */
void host_silence_remember(const char *root, const MrTree *claims);
/* In the child: completes `claims` and `host` of the answer from the `last` one, which may be NULL.
 * The claims of such a disk must not look deleted, or as if they had lost their data. */
void host_silence_recall(const char *root, const HostConfig *config, const MrTree *last,
                         MrTree *answer);
/* In the child: returns whether a volume of this unit is avoided. If its claim is also unknown, its
 * storage class gets a problem. */
bool host_silence_check(const char *root, const HostConfig *config, const MrTree *properties,
                        const char *unit, MrTree *answer);
/* Adds the silent disks to a complete answer, and a start fault for each volume on one. */
void host_silence_report(const HostDisks *disks, MrTree *answer);
