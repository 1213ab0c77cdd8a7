#pragma once

/* Caches unit properties between observations, because querying them is about half the cost of one.
 * An entry is valid until systemd signals a change. The cache also holds a reference to each unit;
 * otherwise systemd would unload a stopped unit and lose the time it stopped. */

#include <systemd/sd-bus.h>

#include "sdk/macros.h"
#include "unit-state.h"

typedef struct HostKnown HostKnown;

/* `bus` is borrowed and must be subscribed to systemd's signals (host_units_new()). */
HostKnown *host_known_new(sd_bus *bus);
HostKnown *host_known_free(HostKnown *known);
DEFINE_CLEANUP(HostKnown *, host_known_free);

/* Fills `state` from the cache. Its load, active and sub come from systemd's unit list and must
 * match the entry. On a miss, returns false: query systemd and call host_known_learn().
 * NeedDaemonReload is not cached, because systemd does not signal its changes. */
bool host_known_recall(HostKnown *known, const char *unit, HostUnitState *state);
/* Marks a failed query, which must not be cached. */
#define HOST_KNOWN_NEVER UINT64_MAX
/* Caches a state, unless the unit has changed since the query began. */
void host_known_learn(HostKnown *known, const char *unit, const HostUnitState *state);
/* Drops the units for which `is_wanted` returns false. */
void host_known_keep(HostKnown *known, bool (*is_wanted)(const char *unit, void *userdata),
                     void *userdata);

/* From systemd 255, all units have NeedDaemonReload once anybody has enabled or disabled one. That
 * says nothing about a node, and would hide an unread drop-in, so the answer causes a reload. Ask
 * just before the queries of the units, whose answers then come later. `ret` cancels the call. */
int host_known_ask_all_outdated(HostKnown *known, sd_bus_slot **ret);
bool host_known_is_all_outdated(const HostKnown *known);
