#pragma once

/* Owns the entities of running systems: an inventory for each system, the tenants (sdk/tenant.h)
 * that own its entries, and the requests that read and write them. A change takes a tenant through
 * these stages:
 *
 *      pass → to_read → reading → pass → to_write → writing → pass
 *     (index)      (one request) (plan)        (one request) (status)
 *
 * Between the passes the tenant is suspended in the work queue, and is in exactly one list of its
 * system. A system sends one request for a whole list. From time to time it lists all entities.
 * Such a sweep queues only the tenants whose entities have changed. With a parallel protocol each
 * tenant has a write of its own, and reads go on meanwhile. */

#include "engine/events/events.h"
#include "engine/review/review.h"
#include "protocols/look.h"

#define REASON_STRAYS "UnmanagedEntries"

typedef struct Tenants Tenants;

Tenants *tenants_new(const EngineArgs *args, const LookMeans *means, ResourceCache *cache,
                     Observer *observer, WorkQueue *queue, Emitter *emitter, Review *review,
                     StepsEnded written, void *userdata);
/* All resources must be forgotten first. */
void tenants_free(Tenants *tenants);
/* A new version of a tenant was stored. */
void tenants_stored(Tenants *tenants, Tracked *tracked);
/* Keeps the status current in the copy of a tenant that clusters see. */
void tenants_status_written(Tenants *tenants, const StoreEvent *event);
/* The spec or status of a resource that is no tenant was written. */
void tenants_cluster_written(Tenants *tenants);
/* Drops the state of a tenant, or the system of a cluster. */
void tenants_forget(Tracked *tracked);
/* Queues the tenants with a certificate of this cluster. NULL means any cluster. */
void tenants_authority_changed(Tenants *tenants, const char *cluster);
void tenants_data_changed(Tenants *tenants, const MrResource *data);
void tenants_platform_changed(Tenants *tenants, const char *ns, const char *name);
/* When the next sweep is due; 0: none is. */
uint64_t tenants_next_usec(const Tenants *tenants);
/* Sends the requests that passes have prepared. Small ones wait while more passes follow, unless
 * those are routine checks. */
void tenants_send(Tenants *tenants, bool has_more);

/* Sets tracked->document; the caller frees it before the loop goes on. */
int tenant_load(Tracked *tracked, MrError *err);
/* Known even if its document cannot be decoded. */
bool tenant_is_deleted(const Tenant *tenant);
/* Ends the count of writes in a row that did not settle it. Takes NULL. */
void tenant_reset_writes(Tenant *tenant);
/* Queues a list of changes for the system of a tenant or a cluster. */
int system_submit(const Tracked *tracked, MrTree *take_changes, MrError *err);
/* Replaces its timer after a new plan. */
void tenant_schedule(Tenant *tenant, const Desire *desire, const MrFacts *facts);
/* Whether this pass must leave its status as it is. */
bool tenant_keeps_status(const Tenant *tenant, const MrFacts *facts, const MrTree *status,
                         const Plan *plan);
/* Asks the platform to add or remove its finalizer. Creations of entities wait until it is there,
 * unless the platform records the tenant with this status. Returns as MrPlatformOps.record. */
int tenant_set_finalizer(const Tenant *tenant, const MrTree *status, Plan *plan);
/* See `needs_secret_first` in MrNotes. */
void tenant_await_secret(const Tenant *tenant, Desire *desire, Plan *plan);
/* Returns whether the tenant now waits for its entities to be read. A new owner always queues once
 * more, so that other owners in the queue are known before its first pass. */
bool tenant_read_first(Tenant *tenant);
/* As monitor_need_fresh(), for a tenant. */
const char *tenant_need_fresh(Tenant *tenant, const MrTree *status, uint64_t *since);

/* Why the verdict of a cluster names a tenant. */
enum {
        TENANT_FAILED = 1U << 0,
        TENANT_AWAITS_APPROVAL = 1U << 1,
};

/* A change queues its cluster. */
void tenant_set_needs(Tenant *tenant, unsigned needs);
/* The next tenant of the system with that need, or NULL. Begin with a cursor of 0. Takes NULL. */
const Tracked *system_next_in_need(const System *system, unsigned need, size_t *cursor);

/* See internal/tenant-notes.h. A new string, or NULL. */
MrTree *note_of(const MrResource *tenant, MrParts *parts);
void tenant_set_note(Tenant *tenant, MrTree *take_note);
/* Its pass has failed. The last note stays if a retry may succeed. */
void tenant_note_failure(Tenant *tenant, bool will_pass);
/* In a pass over a cluster. `system` may be NULL. */
void system_follow_notes(System *system, const Desire *desire, const MrFacts *facts, Plan *plan);

void tenant_add_facts(Tenants *tenants, const MrResource *resource, MrFacts *facts);
/* For a preview. Returns false while the entities of the resource are being read. */
bool tenant_look_again(Tenants *tenants, const MrResource *resource);

/* Holds back a plan that deletes. Returns the reason for its status, or NULL. */
const char *tenant_guard_deletion(Tenant *tenant, const Desire *desire, const MrFacts *facts,
                                  Plan *plan);

/* Warns if the deletion in a preview would wait. */
void tenant_preview_deletion(Tenants *tenants, const Tracked *trial, const Desire *desire,
                             const MrFacts *facts, Plan *plan);

/* For a deleted tenant: adds the steps that save its kept secrets from a garbage collector. */
void tenant_keep_secrets(Tenant *tenant, const Desire *desire, const MrFacts *facts, Plan *plan);

/* After each pass over a cluster. */
void system_follow_cluster(Tenants *tenants, Tracked *cluster, const Desire *desire,
                           const MrFacts *facts);
/* Takes NULL. */
void system_sweep_soon(System *system);

/* For a cluster: adds the tenants that concern it, and the view of the entities that it owns. */
void system_add_facts(Tenants *tenants, const MrResource *resource, MrFacts *facts);

/* Follows the settings and Secrets of the standalone cluster, if there is one. */
void standalone_connect(Tenants *tenants);

/* In a pass over a cluster: asks for the approval that a pruning waits for. `system` may be NULL.
 */
void system_ask_pruning(System *system, const MrFacts *facts, Plan *plan);
/* Likewise: counts what its teams use, and removes their excess rights once that is approved. */
void system_follow_teams(System *system, const Desire *desire, const MrFacts *facts, Plan *plan);
/* The warning about entities without a resource, or NULL. Takes NULL. */
const char *system_strays(const System *system);
/* See MR_WRITTEN_ENTITIES. `system` may be NULL. */
void system_note_written(System *system, const char *kind, const char *name);
