#pragma once

#include "alloc.h"
#include "facts.h"
#include "part.h"

/* Every platform keeps an entry of MrWorkload.notes whose key begins with this. It is never named
 * as the reason for a restart. */
#define MR_NODE_NOTE "millrace.note."

/* Adds to a copy of its notes, because workloads may share them. The strings are borrowed. */
void mr_workload_note(MrArena *arena, MrWorkload *workload, const char *key, const char *value);

/* Without containers, the setting "millrace.mount:/mnt/PATH" names the node's file that appears at
 * that path. The file stays as long as a setting names it, even without a part. */
#define MR_NODE_MOUNT "millrace.mount:"

/* The directory that the node gets for itself, in place of the machine's: "/mnt/a" for
 * "/mnt/a/b/file". NULL for a path that cannot be mounted, such as "/mnt/file". */
const char *mr_mount_directory(MrArena *arena, const char *path);
/* The path of Java, which a mount must not hide, or NULL. A NULL `machine` is the only host. */
const char *mr_facts_java(const MrFacts *facts, const char *machine);
