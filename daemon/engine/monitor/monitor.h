#pragma once

/* The monitor decides when a resource's running system is probed. It owns the resource's views and
 * exporter, writes its snapshot, and knows how old these are.
 *
 * A view never decides a stop, a restart or a removal if it began before the last batch, or before
 * that step was first planned. Tenants are not monitored. */

#include "engine/events/events.h"
#include "engine/probe/views.h"

/* The modules that it calls. */
typedef struct Monitor {
        const EngineArgs *args;
        const LookMeans *means;
        ResourceCache *cache;
        Observer *observer;
        Emitter *emitter;
} Monitor;

void monitor_track(Monitor *monitor, Tracked *tracked);
void monitor_forget(Tracked *tracked);
/* Both return NULL for a tenant. */
Views *monitor_views(const Tracked *tracked);
const MrTree *monitor_contact(const Tracked *tracked);
/* A batch has ended, so earlier views are outdated. */
void monitor_acted(const Tracked *tracked, bool has_started_node);
/* Whether this process has neither probed nor changed its system. */
bool monitor_is_new(const Tracked *tracked);
/* For how long its nodes and their messages have not changed. */
uint64_t monitor_unchanged_usec(const Tracked *tracked);
/* The age of the oldest observation behind its status. */
uint64_t monitor_age_usec(const Tracked *tracked);
/* Whether its views are older than its last batch. */
bool monitor_is_behind(const Tracked *tracked);
/* Call it with each plan, before its steps begin. */
void monitor_note_plan(const Tracked *tracked, const Plan *plan);
/* The least time that a restart of that plan still waits for its window. */
int64_t monitor_window_sec(const Tracked *tracked);
/* Whether its views are new enough to decide a restart. */
bool monitor_is_fresh(const Tracked *tracked, const Desire *desire, const MrFacts *facts);

/* Whether the running system has not been looked at since a node was started last. */
bool monitor_is_unseen(const Tracked *tracked, const Desire *desire);
/* Probes the running system, or schedules a turn to do so. */
void monitor_probe(Tracked *tracked, const Desire *desire, const Plan *plan, const MrFacts *facts);
/* Probes if the views are some seconds old, although steps are about to begin. */
void monitor_probe_beside_steps(Tracked *tracked, const Desire *desire, const MrFacts *facts);

void monitor_note_contact(Monitor *monitor, Tracked *tracked, const Desire *desire);
/* Adds the results of protocols/ping.h and reach.h as views. */
void monitor_add_views(const Tracked *tracked, MrFacts *facts);
void monitor_export(Monitor *monitor, MrBuf *out);
/* As exporter_traffic(). NULL if the resource has no exporter. */
MrTree *monitor_traffic(const Tracked *tracked);

void monitor_snapshot(Monitor *monitor, Tracked *tracked, const Desire *desire,
                      const MrFacts *facts);

/* A map with the reasons of the last pass's blocking warnings, or NULL; see MR_GATE_SPEC. */
const MrTree *monitor_blocking(const Tracked *tracked);
/* Records how old the observations behind a new status are. `desire` and `facts`
 * are NULL if the status does not depend on the running system. */
void monitor_note_fresh(Monitor *monitor, Tracked *tracked, const Desire *desire,
                        const MrFacts *facts);
/* Returns NULL if the resource's status comes from observations that began at `since` or later.
 * Otherwise it has them made, and says what it waits for. Not for tenants. */
const char *monitor_need_fresh(Monitor *monitor, Tracked *tracked, uint64_t since);
/* Warns if work waits because no view can be fresh. */
void monitor_warn_if_slow(const Tracked *tracked, Desire *desire, const Plan *plan);
/* As ping_response_times(), or NULL. The second is for an id that those have. */
MrTree *monitor_response_times(const Tracked *tracked);
bool monitor_is_slow(const Tracked *tracked, const char *id);
