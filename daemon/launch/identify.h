#pragma once

/* millrace-launch --identify VOLUME MARKER. The report is a JSON map with `prepared` (the volume
 * holds data), the `user` and `group` that own the data, and what the data says of `cluster_id`,
 * `quorum`, `directory_id` and `aliases`. */

#include "launch.h"

/* `marker` is the path of the node's marker file in the volume. The caller frees the report. */
int volume_identify(const char *volume, const char *marker, char **ret,
                    Failure *failure) _must_check_;
/* Notes beside the node's data that its cluster was created with aliases. A node starts without. */
void volumes_mark_aliases(const Launch *launch);
/* The report for the texts of meta.properties and quorum-state, which may be NULL. Returns NULL if
 * one is damaged. */
char *identity_describe(const char *properties, const char *quorum_state);
