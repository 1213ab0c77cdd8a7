#pragma once

/* Shows the data that a command would take from a node. */

#include "ctl/ctl.h"

/* Prints "NODE `fate`", its claims, and the partitions that only it has. Returns 0 and prints
 * nothing if no cluster has the node, and 1 otherwise. */
int node_preview(Ctl *ctl, const char *name, const char *fate, MrError *err) _must_check_;
/* The same for deleting the storage of a removed node. `name` may be the ID of set-aside data. */
int node_preview_removed(Ctl *ctl, const char *name, MrError *err) _must_check_;
/* Whether the node ran in another unit before. False if the daemon does not tell. */
bool node_preview_is_adopted(Ctl *ctl, const char *name);
