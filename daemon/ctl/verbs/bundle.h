#pragma once

#include "ctl/ctl.h"
#include "ctl/verbs/backup/backup.h"
#include "reconcile/report/mask.h"

/* Learns the secret values of all resources. Warns and returns NULL if it may not read them. */
Masks *bundle_masks_new(Ctl *ctl);
/* Adds the logs of the nodes in `described`, a list of descriptions. On the daemon's host, it also
 * adds millrace's journal and `check`. An error stands in place of what cannot be read. For the
 * kubectl plugin, it adds the files that the plugin sends instead. */
int bundle_add_logs(Ctl *ctl, const Masks *masks, const MrTree *described, Backup *bundle,
                    MrError *err) _must_check_;
