#pragma once

/* Facts are the input of the pure stages, gathered before they run. These functions do no I/O, and
 * the same facts always give the same results. */

#include "resource.h"

/* Labels of a machine that have the same meaning on every platform. */
#define MR_HOSTNAME_LABEL "kubernetes.io/hostname"
#define MR_ZONE_LABEL "topology.kubernetes.io/zone"

typedef struct MrFacts MrFacts;

/* What a platform saw of one node. */
typedef enum MrNodeState {
        MR_NODE_ABSENT,  /* nothing there */
        MR_NODE_STOPPED, /* not running, and not because of a failure */
        MR_NODE_STARTING,
        MR_NODE_RUNNING, /* its port is bound */
        MR_NODE_STOPPING,
        MR_NODE_FAILED,  /* does not run, and nothing restarts it */
        MR_NODE_HELD,    /* an administrator keeps it down (systemctl mask, a hold) */
        MR_NODE_UNKNOWN, /* its machine cannot be observed; the other facts are old or missing */
        _MR_NODE_STATE_MAX,
} MrNodeState;

typedef struct MrNodeFact {
        const char *node;
        MrNodeState state;
        int64_t since; /* seconds since the epoch the state has lasted; 0 unknown */
        const char
                *message; /* what the node itself says it is doing, or why it failed; may be NULL */
        const char *fingerprint; /* of the configuration the running process was started with; NULL
                                    when not running */
        const MrTree *settings;  /* static settings the running process was started with, a map; may
                                    be NULL */
        const char *address;     /* host name or address */
        const char *machine;     /* where it runs, when that has an address of its own */
        const char *host;        /* its entry in the host fact "machines"; NULL without those */
        const MrTree *learned;   /* map: values the node got from its machine; may be NULL */
        const char *where;       /* unit or pod, for people: "kafka@my-cluster-kafka-0.service" */
        int64_t restarts;        /* automatic restarts the service manager has made */
        int64_t pid;
        const char *owner;   /* "Kafka/default/my-cluster"; may be NULL */
        const char *role;    /* its class: "kafka", "zookeeper"; may be NULL */
        const char *version; /* of the software the running process was started with; NULL when not
                                running */
        const MrTree *applied; /* static settings last applied, running or not; may be NULL */
        int order;             /* last applied position in a cold start */
        const char *unresized; /* the platform's reason for a pending live resize; may be NULL */
        const MrTree *object; /* map: the object that runs it, if other clients can change that; may
                                 be NULL */
        int64_t moved; /* epoch seconds when its previous address went away; 0: the address is
                          stable */
        /* Its machine reported no change and was not asked, so it may have failed silently. */
        bool is_cached;
} MrNodeFact;

/* The static settings last applied to a node, running or not. Falls back to the settings it runs
 * with. NULL if unknown. */
const MrTree *mr_node_told(const MrNodeFact *fact);
const char *mr_node_state_name(MrNodeState state);
int mr_node_state_from_name(const char *name); /* -EINVAL when unknown */

int64_t mr_facts_now(const MrFacts *facts);          /* seconds since the epoch */
const char *mr_facts_platform(const MrFacts *facts); /* "rhel-baremetal" */
/* The resources of a kind that belong to the one called `owner` in the same namespace, sorted by
 * name. One that is being deleted is among them only while its owner is deleted with it. */
size_t mr_facts_members(const MrFacts *facts, const char *kind, const char *owner,
                        const MrResource *const **ret);
/* The other resource of this kind and name in the same namespace, with its current status. NULL
 * when there is none, or it is a tenant such as a topic. A resource with nodes is planned again
 * when the other one or its status changes. */
const MrResource *mr_facts_resource(const MrFacts *facts, const char *kind, const char *name);
/* A value of a secret in the namespace. A user's Secret takes precedence over a generated one. NULL
 * if absent or not text. Keys ending in ".p12" hold base64. Never print the value. */
const char *mr_facts_secret(const MrFacts *facts, const char *name, const char *key);
/* The sorted keys of both the user's and the generated secret of this name. */
MrStrings mr_facts_secret_keys(const MrFacts *facts, const char *name, MrArena *arena);
/* The annotations of a generated secret, sorted. */
MrPairs mr_facts_secret_notes(const MrFacts *facts, const char *name, MrArena *arena);
/* The value of a key of a ConfigMap, NULL when there is none. */
const char *mr_facts_config(const MrFacts *facts, const char *name, const char *key);
const MrNodeFact *mr_facts_node(const MrFacts *facts, const char *node); /* NULL: never seen */
/* All nodes of the namespace that were seen, NULL beyond the last. */
const MrNodeFact *mr_facts_node_at(const MrFacts *facts, size_t i);
/* Iterates over the nodes named "CLUSTER-…", at a cost that does not grow with other clusters. The
 * caller checks the owner, because "a-b-0" may belong to "a" or "a-b". Start with *cursor 0. */
const MrNodeFact *mr_facts_next_node(const MrFacts *facts, const char *cluster, size_t *cursor);
/* What a probe found, NULL while nothing is known; see operand.h. */
const MrTree *mr_facts_view(const MrFacts *facts, const char *probe);
/* The map that the platform has reported, for its own members. mr_environment() has the others. */
const MrTree *mr_facts_host(const MrFacts *facts);
/* The DNS domain of services. The default is "cluster.local". */
const char *mr_facts_domain(const MrFacts *facts);
/* A stored value by its key, or NULL. For a record, use mr_record_get(). */
const char *mr_facts_remembered(const MrFacts *facts, const char *key);
