#pragma once

#include "ctl/backup/backup.h"
#include "ctl/ctl.h"

/* Adds the logs of the nodes in `described`, a list of descriptions. On the daemon's host, it also
 * adds millrace's journal and `check`. An error stands in place of what cannot be read. */
void bundle_add_logs(Ctl *ctl, const MrTree *described, Backup *bundle);
