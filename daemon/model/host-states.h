#pragma once

/* The reasons of a Host's condition Ready. The engine writes them, and millctl reads them. */

#include "sdk/str.h"

#define HOST_ONLINE "Online"
#define HOST_SPARE "Spare"
#define HOST_DRAINING "Draining"
#define HOST_DRAINED "Drained"
#define HOST_MAINTENANCE "Maintenance"
#define HOST_MISCONFIGURED "Misconfigured"
#define HOST_OUTDATED "Outdated"
#define HOST_OFFLINE "Offline"
#define HOST_REPLACED "Replaced"
#define HOST_DELETING "Deleting"

/* The values of status.standby. */
#define STANDBY_COPYING "Copying"
#define STANDBY_CURRENT "Current"
#define STANDBY_STALE "Stale"
#define STANDBY_CONTROL "Control"

static inline bool host_state_is_ready(const char *reason) {
        return mr_streq(reason, HOST_ONLINE) || mr_streq(reason, HOST_SPARE);
}

/* Whether the reason shows that the daemon reaches the host. It may be NULL. */
static inline bool host_state_answers(const char *reason) {
        return host_state_is_ready(reason) || mr_streq(reason, HOST_DRAINING) ||
               mr_streq(reason, HOST_DRAINED) || mr_streq(reason, HOST_MISCONFIGURED) ||
               mr_streq(reason, HOST_MAINTENANCE) || mr_streq(reason, HOST_OUTDATED);
}

/* The status of the condition Drained. */
static inline const char *host_state_drained(const char *reason) {
        if (mr_streq(reason, HOST_DRAINED) || mr_streq(reason, HOST_MAINTENANCE))
                return "True";
        return host_state_answers(reason) ? "False" : "Unknown";
}
