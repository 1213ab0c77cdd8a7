#pragma once

/* The resources of one commit arrive one by one and in any order, unless `millctl apply` brings
 * them. The core tells operands what may still be on its way. */

#include "facts.h"
#include "part.h"

#define MR_ARRIVAL_FACT "arrival"
#define MR_ARRIVAL_SEC 30

typedef struct MrArrival {
        /* What is left of MR_ARRIVAL_SEC since the last edit of the resource or of its cluster. The
         * clock is monotonic, and a new daemon starts it again. */
        int64_t seconds;
        /* For a tenant: */
        bool is_cluster_refused; /* the cluster's newest spec is not the one in the facts */
        /* For a cluster. The strings are keys of tenants. */
        const char *unplanned;   /* one that had no pass over the newest specs; may be NULL */
        const MrTree *unwritten; /* a map from the subjects below; may be NULL */
} MrArrival;

/* All is zero in a pass without a daemon. */
MrArrival mr_arrival(const MrFacts *facts);

/* Of a tenant: the subjects that its cluster must not change until the tenant's spec is written. */
MrStrings *mr_parts_unwritten(MrParts *parts);

/* Warns that `first` must arrive before `second`. `harm` is a clause: "messages are deleted". Only
 * `plan --before` and the preview of an edited cluster show it, because both have arrived in any
 * other pass. */
void mr_arrives_first(MrParts *parts, const MrFacts *facts, const MrResource *first,
                      const MrResource *second, const char *harm);
