#pragma once

/* Everything about Hosts: their status, what resources take of them, whether they may shut down,
 * and the copies of the state on standbys.
 *
 * An inhibitor is lifted only after all resources with a node on that host were planned. */

#include "engine/monitor/monitor.h"
#include "engine/review/review.h"
#include "engine/status/status.h"

typedef struct Standbys Standbys;

/* The modules that it calls. */
typedef struct Hosts {
        const EngineArgs *args;
        ResourceCache *cache;
        Observer *observer;
        Emitter *emitter;
        Monitor *monitor;
        Reporter *reporter;
        Standbys *standbys;
} Hosts;

/* Gives the platform the current Hosts. */
void hosts_send(Hosts *hosts);
/* Adds to the facts of each machine "taken_ports", "9092" → "NS/NODE/ENDPOINT", and "traits",
 * "NS/NODE" → text. */
int hosts_add_taken(Hosts *hosts, MrError *err) _must_check_;
/* Writes the status of a Host, or ends its deletion, which frees `tracked`. */
void hosts_reconcile(Hosts *hosts, Tracked *tracked);

/* Warns if the control host or a standby lacks an issuer of the cluster. */
void hosts_check_issuers(Hosts *hosts, Tracked *tracked, const Desire *desire);

void hosts_forget(Tracked *tracked);
/* Keeps a resource's result of machine_stops(). It outlasts failed passes. */
void hosts_note_stops(Hosts *hosts, Tracked *tracked, MrTree *take_stops);
/* Adds to the map `waits` what the stop of each node on the machine waits for. */
void hosts_add_stop_waits(const Hosts *hosts, const char *machine, MrTree *waits);
/* See engine_ok_to_stop(). */
int hosts_ok_to_stop(Hosts *hosts, const char *kind, const char *ns, const char *name,
                     uint64_t since, MrTree **ret, MrError *err);

/* Holds the step that gives a dead host's place to a spare, until each cluster with nodes there
 * plans it too, and none of those nodes is held. See internal/spares.h. */
void hosts_guard_replacement(const Hosts *hosts, const Tracked *tracked, Plan *plan);
/* Carries that step out. */
int hosts_replace(Store *store, const MrManifest *wanted, MrError *err) _must_check_;

Standbys *standbys_new(const EngineArgs *args, ResourceCache *cache, Observer *observer,
                       WorkQueue *queue, const Review *review, const Serial *serial);
/* Reads that file and the Hosts again, if the daemon has a state file. */
void standbys_load(Standbys *standbys);
/* The platform must be closed first. */
void standbys_free(Standbys *standbys);
/* Says that the daemon's state has neither a standby nor a recent backup. NULL if it has one. */
const char *standbys_risk(Standbys *standbys);
/* Warns if the cluster is on several hosts, and neither a standby nor a recent backup exists. While
 * an old state is under review, it names a standby to take over. */
void standby_warn(Standbys *standbys, const Desire *desire);
