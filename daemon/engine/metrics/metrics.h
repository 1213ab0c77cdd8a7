#pragma once

/* Metrics of each resource, and the scrape targets of its nodes. The module owns its notes of the
 * last pass, and the counts of passes.
 *
 * A scrape writes nothing, starts no probe and loads no tenant. Only the replica that leads has
 * these series. The number of series does not grow with the number of tenants. */

#include "engine/monitor/monitor.h"

typedef struct Meter Meter;

Meter *meter_new(const EngineArgs *args, ResourceCache *cache, Observer *observer);
void meter_free(Meter *meter);
void meter_track(Tracked *tracked);
void meter_forget(Tracked *tracked);
void meter_count_pass(Meter *meter, const MrKind *kind, bool has_failed);
/* Not for tenants. */
void meter_note_pass(const Tracked *tracked, const Desire *desire, const MrFacts *facts);
/* Whether the tenants of a cluster are left alone until its nodes have been moved. */
void meter_note_transfer(const Tracked *cluster, bool tenants_wait);
/* Call it whenever a tenant's status is loaded or written. `status` may be NULL. */
void meter_note_status(const Tracked *tracked, const MrTree *status);
/* Adds `used`, `capacity` and `available`, where known, to the storage of a snapshot's node. */
void meter_add_usage(const Tracked *tracked, MrTree *node);
/* Appends Prometheus' text format. */
void meter_export(const Meter *meter, MrBuf *out);
/* The list for Prometheus' HTTP service discovery. The caller frees it. */
MrTree *meter_targets(const Meter *meter);
