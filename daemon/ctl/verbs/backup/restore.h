#pragma once

/* What `restore`, `review` and `host promote` share. */

#include "ctl/ctl.h"
#include "io/backup-files.h"

/* verb.c */

int restore_check_stopped(Ctl *ctl, MrError *err) _must_check_;
/* Prints "WHAT is 3d old: it was saved at …". */
void restore_print_age(Ctl *ctl, const char *what, int64_t created);
/* Puts the files and the state in place, and begins a new term. For a takeover, the resource files
 * of this host are moved aside. Otherwise they win over those of the backup. */
int restore_all(Ctl *ctl, const Backup *all, bool is_takeover, MrError *err) _must_check_;
/* Has the daemon refresh the second copy of its state, and read its standbys again. `is_saved`
 * records a backup. Does nothing if the daemon is stopped. */
int backup_notify(Ctl *ctl, bool is_saved, MrError *err) _must_check_;

/* metrics-port.c: adds the section `http` of the backup's settings to this host's, if they have
 * none. It says what it has done. A failure must not prevent a takeover, so that is only a warning.
 */
void restore_metrics_port(Ctl *ctl, const Backup *all);

/* verbs/review.c: waits for the comparison with what runs, and prints the differences. */
int review_show(Ctl *ctl, MrError *err) _must_check_;
