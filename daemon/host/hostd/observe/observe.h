#pragma once

/* Implements Observe: joins the files of all instances and claims with systemd's unit states. Files
 * of nodes are read synchronously, units are queried in parallel, and a child reads the disks. If
 * systemd does not reply, the observation fails, because a partial one would look like missing
 * nodes. */

#include <systemd/sd-bus.h>

#include "growth.h"
#include "host/common/config.h"
#include "host/hostd/watch.h"
#include "sdk/tree.h"

typedef struct HostObserver HostObserver;
/* `text` is JSON, borrowed; NULL when r is negative. */
typedef void (*HostObserved)(void *userdata, int r, const MrError *err, const char *text);

/* All are borrowed. */
HostObserver *host_observer_new(sd_bus *bus, const char *root, HostGrowth *growth, HostDisks *disks,
                                const HostWatch *watch);
/* Cancels running observations without calling their callbacks, and leaves what it last saw to the
 * next process. Free the disks right afterwards. */
HostObserver *host_observer_free(HostObserver *observer);
DEFINE_CLEANUP(HostObserver *, host_observer_free);
/* Call this when the configuration has changed. */
void host_observer_reconfigured(HostObserver *observer);
/* `config` is borrowed until `done` was called. Several may be under way. */
int host_observer_run(HostObserver *observer, const HostConfig *config, HostObserved done,
                      void *userdata, MrError *err) _must_check_;
bool host_observer_is_busy(const HostObserver *observer);
/* The steps of host_abandoned_hide_claims() from the last observation, or NULL. Free them. */
MrTree *host_observer_take_removals(HostObserver *observer);
