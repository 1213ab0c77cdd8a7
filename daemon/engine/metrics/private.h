#pragma once

#include "metrics.h"

struct Meter {
        const EngineArgs *args;
        ResourceCache *cache;
        Observer *observer;
        MrTree *passes; /* kind → {successful, failed} */
};

/* What a status says, in numbers. */
typedef struct StatusCounts {
        uint32_t unready, warnings, failed_connectors, failed_tasks;
} StatusCounts;

typedef struct MeterNotes {
        StatusCounts counts; /* of a tenant */
        int64_t expiry;      /* of a user's certificate; 0 or less: it has none */
        char *cluster_ns;    /* of a tenant whose cluster is in another namespace; else NULL */
        bool tenants_wait;   /* of a cluster; see meter_note_transfer() */
        /* Of other resources; NULL before the first pass:
         *      authorities: {SECRET: null}
         *      issuer: {issuer, state, message, expires}
         *      claims: {CLAIM: {used, capacity, available}}
         *      targets: as for meter_targets()
         *      needs: {KEY OF A RESOURCE: null}
         *      partitions: {total, …}
         *      certificates: {NODE: {ENDPOINT: expiry}} */
        MrTree *pass;
} MeterNotes;

typedef enum Family {
        FAMILY_RESOURCES,
        FAMILY_UNREADY,
        FAMILY_WARNED,
        FAMILY_STATE,
        FAMILY_VERDICT,
        FAMILY_AFFECTED,
        FAMILY_DRAINABLE,
        FAMILY_WARNINGS,
        FAMILY_PASSES,
        FAMILY_SUCCESSFUL,
        FAMILY_FAILED,
        FAMILY_NODES,
        FAMILY_NODES_READY,
        FAMILY_STEPS,
        FAMILY_PROGRESSING,
        FAMILY_MUTED,
        FAMILY_ROLL_STALLED,
        FAMILY_NODE_PROGRESSING,
        FAMILY_NODE_READY,
        FAMILY_NODE_RESTARTS,
        FAMILY_PARTITIONS,
        FAMILY_UNDER_REPLICATED,
        FAMILY_UNDER_MINIMUM,
        FAMILY_OFFLINE,
        FAMILY_CA_EXPIRY,
        FAMILY_EXPIRY,
        FAMILY_USER_EXPIRY,
        FAMILY_ISSUER,
        FAMILY_REQUESTED,
        FAMILY_USED,
        FAMILY_CAPACITY,
        FAMILY_AVAILABLE,
        FAMILY_SLOWED,
        FAMILY_RESPONSE,
        FAMILY_SLOW,
        FAMILY_HOST,
        FAMILY_STANDBY,
        FAMILY_BACKUP,
        FAMILY_CONNECTORS,
        FAMILY_TASKS,
        FAMILY_PROCEDURE,
        FAMILY_TEAM_USAGE,
        FAMILY_TEAM_LIMIT,
        _FAMILY_MAX,
} Family;

/* One scrape. The format wants the samples of a family together. */
typedef struct Samples {
        MrArena *arena;
        MrBuf lines[_FAMILY_MAX];
} Samples;

/* Returns `labels` with one more, unless `value` is NULL. */
const char *samples_label(Samples *samples, const char *labels, const char *name,
                          const char *value);
/* The labels of the resource's kind, namespace and cluster. */
const char *samples_group(Samples *samples, const Tracked *tracked, const char *cluster);
/* A negative value is unknown, and left out. */
void samples_put(Samples *samples, Family family, const char *labels, int64_t value);
/* Appends the samples to `out` and frees them. */
void samples_finish(Samples *samples, MrBuf *out);

/* Whether it, or a cluster that it relies on, is down on request. `tracked` may be NULL. */
bool meter_is_muted(const Tracked *tracked);
StatusCounts meter_counts_of(const MrTree *status);
MrTree *meter_targets_of(const MrResource *resource, const Desire *desire);
void meter_export_tenants(const Meter *meter, Samples *samples);
