#pragma once

/* The cache owns the resources that the engine manages, each with the result of its last pass.
 *
 * A key is in the cache at most once. There may be tens of thousands of tenants, so they have a
 * list of their own, and a tenant has its document only during a pass. */

#include "base/deadline.h"
#include "base/log.h"
#include "crypto/certificate-memo.h"
#include "engine/args.h"
#include "io/documents.h"
#include "model/conditions.h"
#include "reconcile/status/nodes.h"

#define SEC UINT64_C(1000000)

typedef struct ResourceCache ResourceCache;
typedef struct System System;
typedef struct Tenant Tenant;

/* See entities/arrival.h. */
typedef struct TrackedArrival {
        int64_t generation; /* of the last edit that a pass has seen */
        Deadline end;       /* of the time for the rest of that commit */
        MrTree *unwritten;  /* the set of MrNotes.unwritten; may be NULL */
        bool is_unplanned;  /* a tenant that had no pass over the newest specs */
} TrackedArrival;

typedef struct Tracked {
        ResourceCache *cache;
        char *key;          /* "Kafka/default/my-cluster" */
        const MrKind *kind; /* NULL: no plugin knows it */
        char *ns;
        const char *name;
        char *cluster; /* its cluster's name; NULL: it may affect any in its namespace */
        /* It has the status that was saved last, but see Engine.new_statuses. NULL while what is
         * stored cannot be decoded. */
        Document *document;
        const Documents *instead; /* in a preview, what replaces the stored documents */
        uint64_t arrived_usec;    /* when it appeared, or one of its members changed */
        TrackedArrival arrival;
        char *deleted_copy; /* see secret_sync_follow_tenant(); may be NULL */

        /* What its passes have read. */
        MrTree *followed; /* map "Secret/NS/NAME" → null: data of users */
        MrTree *secrets;  /* map NAME → null: generated secrets */
        CertificateMemo *certificates;
        bool has_hand_over; /* see sdk/relocation.h */

        /* The result of its last pass. */
        MrTree *steps;
        MrTree *worst;     /* of those steps, as in reconcile/report/worst.h; NULL: nothing */
        MrTree *losses;    /* that become events; see events/losses.c. May be NULL */
        NodeStates *nodes; /* NULL before its first plan */
        MrTree *snapshot;  /* the same with details, only to be shown by describe and metrics */
        MrTree *findings;  /* of its operands; see sdk/verdict.h */
        char *error;       /* NULL: it did not fail */
        bool is_settled;   /* nothing is left to do; see tracked_set_settled() */
        bool is_in_force;  /* it was settled once with this spec, so any difference is drift */
        bool is_inherited; /* in force under an earlier version, and not planned since */

        /* The state of other modules. Only the named module knows the struct. */
        struct WorkItem *work;            /* queue */
        struct RestartWait *wait;         /* events */
        struct Limiter *limiter;          /* limiter */
        struct PendingRequests *requests; /* requests */
        struct Probing *probing;          /* monitor */
        struct MeterNotes *metrics;       /* metrics */
        struct ProcedureState *procedure; /* procedures */
        Tenant *tenant;                   /* entities; NULL: it is not a tenant */
        System *system;                   /* entities */
        struct HostState *hosts;          /* hosts */
        struct PlanState *planning;       /* plan */
        struct ApplyState *applying;      /* apply */
} Tracked;

/* A module's state of a resource, allocated on first use. */
#define TRACKED_STATE(slot) ((slot) ? (slot) : ((slot) = mr_calloc(1, sizeof(*(slot)))))

typedef struct TrackedList {
        Tracked **items; /* sorted by key */
        size_t n, allocated;
} TrackedList;

/* The keys of Secrets lie between these, because '0' follows '/'. */
#define SECRETS_BEGIN "Secret/"
#define SECRETS_END "Secret0"

/* The body must not change the list. */
#define TRACKED_EACH(item, list)                                                                   \
        for (Tracked * item, **item##_at = (list)->items;                                          \
             item##_at && item##_at < (list)->items + (list)->n && (item = *item##_at);            \
             item##_at++)

typedef struct CacheCounts {
        size_t resources, settled, nodes, ready_nodes;
} CacheCounts;

ResourceCache *cache_new(const EngineArgs *args);
/* The cache must be empty. */
void cache_free(ResourceCache *cache);
bool tracked_is_tenant(const Tracked *tracked);
Tracked *cache_add(ResourceCache *cache, const char *kind, const char *ns, const char *name);
/* The caller then has the other modules drop their state, and calls tracked_free(). */
void cache_delete(Tracked *tracked);
void tracked_free(Tracked *tracked);
void tracked_set_settled(Tracked *tracked, bool is_settled);
/* All resources but tenants. */
const TrackedList *cache_resources(const ResourceCache *cache);
const TrackedList *cache_tenants(const ResourceCache *cache);
/* The tenants of sdk/binding.h. */
const TrackedList *cache_bindings(const ResourceCache *cache);
size_t cache_unsettled_tenants(const ResourceCache *cache);
CacheCounts cache_count(const ResourceCache *cache);
/* Returns an equal map, shared with other tenants where possible. */
MrTree *cache_share_followed(ResourceCache *cache, MrTree *take_names);
Tracked *cache_get_key(const ResourceCache *cache, const char *key);
Tracked *cache_get(const ResourceCache *cache, const char *kind, const char *ns, const char *name);
/* Gives a proposed or earlier version of a resource the status of the cached one, or none. */
void cache_give_status(const ResourceCache *cache, Document *other);
/* The next member of `owner`, or NULL. Begin with a cursor of 0. */
Tracked *cache_next_member(const ResourceCache *cache, const MrResource *owner, size_t *cursor);
/* A member that is deleted with its owner stays until the owner is gone. The owner's parts cannot
 * be computed without it. */
bool cache_lasts_with_owner(const ResourceCache *cache, const MrResource *member);
/* Appends a value of the user's Secret, or else of the generated one, to `out`. Returns 1, or 0 if
 * there is none. */
int cache_secret(ResourceCache *cache, const char *ns, const char *name, const char *key,
                 MrBuf *out);
/* Why nothing is done for a resource that has a refused spec or member, or NULL. */
const char *cache_refusal(const ResourceCache *cache, const Tracked *tracked);

/* The nodes of its last plan. The list is empty without a plan, or for NULL. */
const NodeStates *tracked_nodes(const Tracked *tracked);
bool tracked_has_node(const Tracked *tracked, const char *ns, const char *node);
/* The subject of log entries about it. `node` may be NULL. */
LogScope tracked_scope(const Tracked *tracked, const char *station, const char *node);
/* A copy of the steps of its last plan: a list. */
MrTree *tracked_steps(const Tracked *tracked);
/* Whether it waits for its first pass. Until then its steps and nodes are unknown. */
bool tracked_is_unplanned(const Tracked *tracked);
/* Whether the resource's last pass looked up this data. */
bool tracked_follows(const Tracked *tracked, const MrResource *data);
/* Whether a resource, of a kind whose owner reports for it, belongs to this one. */
bool resource_is_member(const MrResource *resource, const MrResource *owner);
/* These three read the stored status: whether it is of this spec, the reason of its Ready
 * condition, and whether the spec is in force. */
bool resource_is_said_seen(const MrResource *resource);
const char *resource_last_reason(const MrResource *resource);
bool resource_is_said_in_force(const MrResource *resource);

/* The index of the first key that is not less than `key`. */
size_t tracked_list_place(const TrackedList *list, const char *key);
Tracked *tracked_list_find(const TrackedList *list, const char *key);
void tracked_list_add(TrackedList *list, Tracked *tracked);
void tracked_list_remove(TrackedList *list, const Tracked *tracked);
