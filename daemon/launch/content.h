#pragma once

/* Decides whether a volume is empty, for millrace-hostd and for the pod that reads a claim. Empty
 * means that it has no records outside the metadata log and the folders that Kafka is deleting.
 * What is unknown or unreadable is not empty. It only reads, and follows no link. */

#include <limits.h>
#include <stdbool.h>
#include <stddef.h>

/* A log directory, a partition's folder and a file. */
#define CONTENT_PATH_MAX ((size_t) 3 * (NAME_MAX + 1))

/* `name` is the volume's directory, beneath `dirfd`. If it is not empty, `ret_found` gets the first
 * path in it that shows this, in printable characters without quotes. */
bool volume_is_empty(int dirfd, const char *name, char ret_found[CONTENT_PATH_MAX]);
/* Which of R_OK, W_OK and X_OK a node of this class needs for an entry of its data. `is_top`: the
 * entry is in the node's directory itself, and not in a folder below it. Other files, such as the
 * copies of an administrator, need none. Of an unknown class, each entry needs all. */
unsigned entry_access(const char *class_name, const char *name, bool is_top, bool is_folder);
/* Whether this log directory is known to have no segment of the metadata log. Kafka creates one
 * before it binds a port, and does not notice when it is deleted. */
bool directory_lacks_metadata_log(int dirfd, const char *name);
