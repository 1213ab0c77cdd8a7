#pragma once

/* The size of a cluster's ZooKeeper ensemble, on which brokers and members must agree. The server
 * lists of the members record it, also in the middle of a change. */

#include "facts.h"

#define ENSEMBLE_OBSERVER ":observer"
/* A field of status.quorum: the least and the greatest size in the spec since the ensemble last
 * matched it. A status lists equal values once. */
#define ENSEMBLE_SIZES_KEY "zookeeperSizes"

typedef struct EnsemblePlan {
        int64_t size;  /* between two sizes, the smaller one */
        int64_t asked; /* 0 without spec.zookeeper */
        bool is_between;
        bool is_changing; /* it is between two sizes, or may leave this one */
        const char *hold; /* why it does not go on to `asked`, or NULL */
        bool is_paused;   /* that is the only reason */
        int64_t sizes[2]; /* the next value of ENSEMBLE_SIZES_KEY; zeros for none */
} EnsemblePlan;

EnsemblePlan ensemble_plan(const MrResource *resource, const MrFacts *facts);
/* The number of members that clients can count on. */
int64_t ensemble_members(const MrResource *resource, const MrFacts *facts);
/* The number of voters in a member's settings, which may be NULL. */
int64_t ensemble_listed(const MrTree *settings);
/* The ordinal of a member of this cluster, or -1 for any other node. */
int64_t ensemble_ordinal(const MrResource *resource, const MrNodeFact *fact);
/* Whether the member has a configuration, or may have one. `fact` may be NULL. */
bool ensemble_is_made(const MrNodeFact *fact);
