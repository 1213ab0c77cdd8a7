#pragma once

/* One cluster as it should run now: its mode, its identity and its nodes. Everything else in this
 * plugin starts here. */

#include "plugins/kafka/spec/kafka.h"

#include "claim-fact.h"
#include "internal/assumed.h"
#include "plugins/common/nodes/cluster.h"
#include "plugins/common/nodes/holders.h"
#include "plugins/common/nodes/migration.h"
#include "version.h"
#include "view.h"

#define ENDPOINT_CONTROL "tcp-ctrlplane"
#define ENDPOINT_REPLICATION "tcp-replication"
#define MIGRATION_PROBE "kafka-controllers"
#define LISTENER_CONTROL "CONTROLPLANE-9090"
#define LISTENER_REPLICATION "REPLICATION-9091"
#define BOOTSTRAP_SERVERS "controller.quorum.bootstrap.servers"
#define QUORUM_ANNOTATION "millrace.io/quorum"
/* "manual": the user moves the partitions. "automatic": millrace also empties brokers and volumes
 * that it has never seen in the spec. */
#define SCALE_DOWN_ANNOTATION "millrace.io/scale-down"

typedef struct KafkaNode {
        const char *name;
        int64_t id;
        bool is_broker, is_controller;
        MetadataMode mode;
        /* Why the node stays although the spec dropped it: removing it would lose something. */
        const char *kept_because;
        /* A controller that joins a running quorum. It must not be an initial voter. */
        bool joins;
        bool founds;            /* it formats its disk with the list of initial voters */
        bool leaves;            /* a controller that the spec dropped but that still votes */
        bool sheds_broker_role; /* it is a broker only because it hosts partitions */
        bool drops_lost_volume; /* it gives up a lost volume that the spec has dropped */
        const char *pool;       /* NULL without pools */
        const Storage *storage; /* the spec's storage, adjusted to the existing claims */
        size_t metadata;        /* its volume with the metadata log */
        const JavaOptions *jvm;
        const Resources *resources;
        const InheritedNode *entry; /* in spec.inherited, or NULL */
        MrPairs inherited;          /* its options from there */
        MrPairs kept_retention;     /* in place of the spec's values; see frozen.h */
} KafkaNode;

/* Whether it runs as a KRaft node, with process.roles. */
static inline bool kafka_has_roles(const KafkaNode *node) {
        return node->is_controller || node->mode == MODE_KRAFT;
}

/* A node that still exists but is no longer in the spec. */
typedef struct KafkaLeftover {
        const char *name;
        int64_t id;
        bool was_broker, was_controller;
        bool has_data;
        bool has_lost_id; /* another node with its id runs in its place */
} KafkaLeftover;

typedef struct KafkaVoter {
        int64_t id;
        const char *directory; /* NULL in a static quorum */
        bool had_data;
} KafkaVoter;

/* The voters as a leader last reported them; none before that. */
typedef struct KafkaVoters {
        KafkaVoter *items;
        size_t n;
        bool starts_empty; /* every disk was lost, and a user has renewed a node */
        bool has_survivor; /* some node may still have the metadata log */
        const char *loss;  /* says that no majority has that log any more; or NULL */
} KafkaVoters;

/* The listeners between nodes. An adopted cluster passes these stages with one roll each. */
typedef enum Traffic {
        TRAFFIC_INHERITED,
        TRAFFIC_OPENED,   /* millrace's listeners are open too */
        TRAFFIC_SWITCHED, /* nodes connect to those */
        TRAFFIC_OWN,      /* only those are left, as in every cluster that millrace has made */
} Traffic;

typedef struct KafkaCluster {
        const MrResource *resource;
        const KafkaSpec *spec;
        const MrFacts *facts;
        MrParts *parts; /* for approvals */
        MrArena *arena;
        const KafkaVersion *version;
        const KafkaVersion *stays_on; /* in place of the spec's release, or NULL; see refusals.h */
        const char *image;            /* NULL: the platform's choice */
        const MrTree *kept_tiers;     /* a broker's settings, or NULL; see tiered-change.h */
        /* None of these is NULL. `view` has only an error if the probe's result is missing or
         * unreliable. The options and the cluster id in `raw_view` hold even then. */
        const ClusterView *view, *raw_view;
        const ClusterView *migration_view; /* from the controllers, during a migration */
        const SeenQuorum *quorum;
        Migration migration;
        unsigned effects; /* of the declared work; ask kafka_has_effect() */
        bool is_adopting; /* its nodes may be foreign; kafka_forbidden() says what must wait */
        struct Relocation *relocation; /* NULL until its nodes are known */
        struct AclRollout *acls;       /* likewise */
        struct Undo *undo;             /* NULL: its formats are those of its release */
        Traffic traffic;
        const char *replication_listener, *control_listener; /* the names of millrace's own */
        MrPairs inherited;                                   /* the options of an adopted broker */
        MrPairs chosen;          /* the safe defaults that were added to the options of `spec` */
        bool is_minimum_unknown; /* the chosen min.insync.replicas is a guess */
        const char *idle_pool;   /* of controllers that wait for a migration, or NULL */
        bool idle_pool_is_ephemeral;
        const char *zookeeper_id; /* the id on claims that were made with ZooKeeper */
        bool is_kraft;    /* it has controllers; during a migration, see the mode of a node */
        bool is_dynamic;  /* KRaft: voters can be changed by command */
        const char *id;   /* 22 characters */
        KafkaNode *nodes; /* in the order of names and ids */
        size_t n_nodes;
        IdHolders holders;
        const char *lacks;    /* why nodes of the spec are not created; may be NULL */
        const char *founders; /* directory ids of the initial voters, or NULL */
        KafkaVoters voters;
        KafkaLeftover *leftovers;
        size_t n_leftovers;
        MrWait *notes; /* one without a gate is only a warning */
        size_t n_notes, allocated_notes;
        bool needs_log_dirs;          /* to decide whether a volume can be removed */
        const char *protocol;         /* inter.broker.protocol.version; NULL in KRaft mode */
        const char *metadata_version; /* of a KRaft cluster: "4.3-IV0" */
} KafkaCluster;

/* Adds a warning, or a wait of MR_GATE_SPEC, once. They reach the parts when the cluster is made.
 */
void kafka_add_note(KafkaCluster *cluster, MrGate gate, MrWaitEnd ends, const char *reason,
                    const char *format, ...) _printf_(5, 6);
#define kafka_note(cluster, ...) kafka_add_note((cluster), 0, 0, __VA_ARGS__)
#define kafka_wait(cluster, ...) kafka_add_note((cluster), MR_GATE_SPEC, __VA_ARGS__)
/* Whether the node has no wait of MR_GATE_READY so far. */
static inline bool kafka_is_ready(const KafkaCluster *cluster, const char *node) {
        return !mr_waiting(cluster->parts, MR_GATE_READY, node);
}
/* Whether the view has no partitions, and a node has started within `sec`. */
bool kafka_view_is_early(const KafkaCluster *cluster, const ClusterView *view, int64_t sec);
/* Whether a view without partitions may come from a broker that does not know them yet. */
bool kafka_may_lack_topics(const KafkaCluster *cluster);
/* Partitions on a broker; -1 while that is not known. */
int64_t kafka_hosted(const KafkaCluster *cluster, int64_t id);
/* The number of partitions that block a broker's removal. It is 0 if the user gives them up; see
 * give-up.c. */
int64_t kafka_kept_by(const KafkaCluster *cluster, int64_t id);
/* "it hosts 12 partitions of orders" */
const char *kafka_hosted_topics(const KafkaCluster *cluster, int64_t id);
const char *kafka_id_text(const KafkaCluster *cluster, int64_t id);
const char *kafka_claim(const KafkaCluster *cluster, const KafkaNode *node, size_t volume);

/* mr_forbidden() for this cluster. Do not ask before kafka_work_settle(). */
const char *kafka_forbidden(const KafkaCluster *cluster, unsigned changes);
/* Before kafka_work_settle(), it knows only the work that decides which nodes there are. */
bool kafka_has_effect(const KafkaCluster *cluster, KafkaEffect effect);
/* Whether ZooKeeper has its metadata, alone or beside the controllers. */
bool kafka_uses_zookeeper(const KafkaCluster *cluster);
/* mr_work_declare() for it. Outside work.c, it only gives a phase its own words. */
MrUnderWay *kafka_declare(const KafkaCluster *cluster, const MrWork *work, size_t stage);

/* Explains why a pool that was probably meant for this cluster does not belong to it, or NULL. */
const char *kafka_orphan_pool(const KafkaCluster *cluster);
/* leftovers.c: the nodes that exist outside the spec. */
void kafka_leftovers_find(KafkaCluster *cluster);
/* Name, id and roles of a leftover, for the rules that count nodes. */
KafkaNode kafka_leftover_node(const KafkaLeftover *leftover);
/* The nodes, and then the leftovers. Returns false beyond the last. */
bool kafka_member_at(const KafkaCluster *cluster, size_t i, KafkaNode *ret);
/* The node that shows what a change of the spec starts from. That is the node itself, or a leftover
 * if all brokers of the spec are new. */
KafkaNode kafka_predecessor(const KafkaCluster *cluster, const KafkaNode *node);
/* What a leftover broker advertises for a listener, such as "REPLICATION-9091". Returns false if
 * that is not known. */
bool kafka_leftover_address(const KafkaCluster *cluster, const KafkaLeftover *leftover,
                            const char *listener, const char **ret_host, int64_t *ret_port);
/* The host that a node advertises now, or NULL. It may be a variable. `fact` may be NULL. */
const char *kafka_advertised(MrArena *arena, const MrNodeFact *fact, const char *listener,
                             int64_t *ret_port);

/* look.c: whether the caught-up voters form a majority while this node is down. */
bool kafka_majority_without(const KafkaCluster *cluster, const KafkaNode *node);
/* Whether they form a majority of the smaller quorum after this voter is removed. With two voters,
 * the remaining one is enough. */
bool kafka_majority_after(const KafkaCluster *cluster, const KafkaNode *node);

/* Refuses spec.zookeeper with a Kafka release that no longer supports ZooKeeper. */
int kafka_check_mode(const MrResource *resource, const KafkaSpec *spec, MrError *err);
/* Gives the cluster a copy of spec.kafka that the caller may change. */
KafkaServer *kafka_edit_server(KafkaCluster *cluster);
/* "my-cluster-kafka": name of the group, common name of the certificates. */
const char *kafka_group(const KafkaCluster *cluster);
size_t kafka_brokers(const KafkaCluster *cluster);
size_t kafka_controllers(const KafkaCluster *cluster);
/* These four return NULL if there is no such node. */
const KafkaNode *kafka_node_named(const KafkaCluster *cluster, const char *name);
const KafkaNode *kafka_node_of_holder(const KafkaCluster *cluster, const IdHolder *holder);
const KafkaNode *kafka_node_of_id(const KafkaCluster *cluster, int64_t id);
const KafkaNode *kafka_broker_of_id(const KafkaCluster *cluster, int64_t id);
/* The settings that a node was last given; see mr_node_told(). May be NULL. */
const MrTree *kafka_node_settings(const KafkaCluster *cluster, const char *node);
/* The options that a broker has reported. May be NULL. */
const MrTree *kafka_reported_options(const KafkaCluster *cluster, const KafkaNode *node);
MrClaimFact kafka_metadata_claim(const KafkaCluster *cluster, const KafkaNode *node);
/* The id of the directory in which a controller keeps the metadata log. */
const char *kafka_directory_id(const KafkaCluster *cluster, const KafkaNode *node);
/* "@{dir:data}/kafka-log0" */
const char *kafka_log_dir(const KafkaCluster *cluster, const KafkaNode *node, size_t volume);
/* A file of the node; `content` may hold references. */
void kafka_add_file(const KafkaNode *node, const char *name, const char *content,
                    MrFileEffect effect, MrParts *parts);
void kafka_add_endpoint(const KafkaCluster *cluster, const KafkaNode *node, MrEndpoint endpoint,
                        MrParts *parts);
/* Whether the node ran before millrace came, or still does. */
bool kafka_is_adopted(const KafkaCluster *cluster, const KafkaNode *node);

/* inherited_path() by the volume's index. */
const char *inherited_directory(const KafkaNode *node, size_t volume);
/* The endpoint to probe to learn whether the image can serve metrics. NULL if that is known already
 * or metrics are off. */
const char *kafka_metrics_looked_at(const KafkaCluster *cluster);

/* missing.c: why a resource cannot be ready, and what to do. The first may return NULL. */
const char *kafka_missing_authorities(const MrResource *resource, const KafkaSpec *spec,
                                      const MrFacts *facts, MrArena *arena);
const char *kafka_missing_cluster(const char *name, const MrFacts *facts, const char *ns,
                                  MrArena *arena);
