#pragma once

#include "hosts.h"

typedef struct HostState {
        MrTree *stops;   /* of a cluster: see machine_stops(); NULL: not known */
        MrTree *issuers; /* of a cluster: the names of those that it uses, as keys */
        bool is_offline; /* of a Host: its outage was reported */
} HostState;

/* Blocks or allows the shutdown of a machine. */
void hosts_inhibit(Hosts *hosts, const char *machine);

#define HOST_LEAVING "leaving"
/* Whether the resource of "NS/NODE" cannot be read, as without its plugin. No plan then stops or
 * moves the node. */
bool hosts_is_unmanaged(const Hosts *hosts, const char *key);
/* Why such a node holds a drain up, and the ways out. NULL for any other, or if it is down. */
const char *hosts_why_unmanaged(const Hosts *hosts, const char *key, MrArena *arena);
/* Adds that list to the new status of a drained Host, unless the drain is done. */
void hosts_report_leaving(const Hosts *hosts, const Tracked *tracked, MrTree *status);

/* Adds the issuers that it lacks to the status of the control host or a standby. */
void hosts_report_issuers(const Hosts *hosts, const char *name, MrTree *status);

bool standby_exists(const Standbys *standbys, const char *name);
/* Adds the state of its copy to the status of a Host that is a standby. */
void standby_report(Standbys *standbys, const Tracked *host, MrTree *status);
