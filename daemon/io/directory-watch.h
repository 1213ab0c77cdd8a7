#pragma once

/* Watches a directory of documents (*.yaml, *.yml, *.json; no dot files or editor backups) and
 * reports which ones changed. Kernel events only trigger a scan. The scan compares each file with
 * its previous state, so a lost event loses no change. A file that is being written is skipped
 * until it is closed and briefly idle. A directory that does not exist yet is detected when it
 * appears.
 *
 * If the directory itself disappears, no file is reported as removed, because that is usually an
 * accident, such as an unmounted disk. Scanning resumes when the directory returns. */

#include <stdbool.h>
#include <systemd/sd-event.h>

#include "sdk/error.h"

typedef struct DirectoryWatch DirectoryWatch;

/* `path` is the directory joined with the file name. Called from the event loop or from
 * directory_watch_scan(). The callback must not free the watch. */
typedef void (*DirectoryChanged)(void *userdata, const char *path, bool is_removed);

/* Reports nothing before the first scan. */
int directory_watch_new(sd_event *event, const char *directory, DirectoryChanged changed,
                        void *userdata, DirectoryWatch **ret, MrError *err) _must_check_;
DirectoryWatch *directory_watch_free(DirectoryWatch *watch); /* takes NULL, returns NULL */
DEFINE_CLEANUP(DirectoryWatch *, directory_watch_free);

/* Scans now and reports, in name order, every file that changed since its last report. With
 * `again`, it reports unchanged files too. Returns 1 if the directory exists and 0 if it does
 * not. */
int directory_watch_scan(DirectoryWatch *watch, bool again, MrError *err) _must_check_;
/* Whether a file of this name is one that is watched. */
bool directory_watch_is_document(const char *name);
