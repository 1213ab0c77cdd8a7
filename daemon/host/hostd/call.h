#pragma once

/* What all methods of org.millrace.Host1 share. */

#include <systemd/sd-bus.h>

#include "sdk/error.h"

/* Repeats the check of the bus policy, in case that policy was edited. */
int caller_check(sd_bus_message *m, MrError *err) _must_check_;
/* Refuses a daemon on another host, too. */
int caller_check_local(sd_bus_message *m, MrError *err) _must_check_;
/* Logs the error and sends it as the reply. */
int reply_error(sd_bus_message *m, int r, const MrError *err);
