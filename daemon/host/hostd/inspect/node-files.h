#pragma once

/* Finds and reads the files of a foreign node. */

#include "host/common/jvm.h"
#include "sdk/tree.h"

/* "kafka", "zookeeper", or NULL for another program. */
const char *host_jvm_program(const HostJvm *jvm);
/* Adds `files`, `directories` and `jars` to a map. `top` is the root directory of the process. The
 * process chooses the paths, so the caller must have no more rights than its user. */
void host_jvm_files(const HostJvm *jvm, int top, MrArena *arena, MrTree *into);
