#pragma once

/* The method Inspect: the brokers, controllers and ZooKeeper members that run on this host. The
 * answer holds their secrets. README.md has its format. */

#include "host/common/config.h"
#include "sdk/buf.h"

void host_inspect(const char *root, const HostConfig *config, MrBuf *out);
