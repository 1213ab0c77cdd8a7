#pragma once

/* The method Inspect: the brokers, controllers and ZooKeeper members that run on this host. The
 * answer holds their secrets. README.md has its format. */

#include "host/common/config.h"
#include "host/common/jvm.h"
#include "sdk/buf.h"

void host_inspect(const char *root, const HostConfig *config, MrBuf *out);
/* One element of `processes`. The caller frees it. */
MrTree *host_inspect_one(const char *root, const HostJvm *jvm, MrArena *arena);
