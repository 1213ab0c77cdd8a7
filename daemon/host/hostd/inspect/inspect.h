#pragma once

/* The method Inspect: the brokers, controllers and ZooKeeper members that run on this host. The
 * answer holds their secrets. README.md has its format. */

#include <systemd/sd-bus.h>

#include "host/common/config.h"
#include "sdk/buf.h"

typedef struct HostInspectArgs {
        const char *root;
        const HostConfig *config;
        sd_bus *bus;      /* to systemd; NULL in tests */
        bool is_for_root; /* who needs no consent */
} HostInspectArgs;

/* Reads the processes. That needs capabilities which hostd lacks. */
void host_inspect(const HostInspectArgs *args, MrBuf *out);
/* ask.c: gets the same answer from millrace-inspect@.service, and waits for it. */
int host_inspect_ask(const char *root, MrBuf *out, MrError *err) _must_check_;
