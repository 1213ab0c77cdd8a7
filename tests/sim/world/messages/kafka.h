#pragma once

/* A Kafka that holds messages. Processes run on disks, find a quorum, register and replicate. They
 * know only their files and their disks, and the daemon knows only what their answers say.
 *
 * In such a world one invariant replaces the rules about steps: no acknowledged message disappears
 * through a step of millrace or a start that it allowed, unless the user asked for that loss by
 * name. ledger.c checks it, and wishes.c and consent.c say what counts as asking. A test can also
 * turn on the invariants of restarts.c, service.c and truth.c.
 *
 * Not modelled: the migration from ZooKeeper, the page cache, and retention by size.
 * The name of a cluster must have no dash. */

#include "election.h"
#include "kafka/trees.h"
#include "sim/world/sim.h"

#define SIM_MESSAGES_MAX 512
#define SIM_MESSAGE_BYTES INT64_C(65536)
#define SIM_DIRS_MAX 8

/* An array of pointers. `break` acts like `continue`. */
#define SIM_ARRAY(type)                                                                            \
        struct {                                                                                   \
                type **items;                                                                      \
                size_t n, allocated;                                                               \
        }
#define SIM_EACH(item, array)                                                                      \
        for (size_t item##_at = 0; item##_at < (array).n; item##_at++)                             \
                for (typeof(*(array).items) item = (array).items[item##_at]; item; item = NULL)
#define SIM_APPEND(array, type)                                                                    \
        ({                                                                                         \
                MR_GROW((array).items, (array).n, (array).allocated);                              \
                (array).items[(array).n++] = mr_new(type, 1);                                      \
        })

typedef struct SimCluster SimCluster;
typedef struct SimKafkaTopic SimKafkaTopic;
typedef struct SimProcess SimProcess;

typedef enum SimService { SIM_SERVES_NOTHING, SIM_SERVES_READS, SIM_SERVES_WRITES } SimService;

/* Messages of one partition, by their serial numbers. */
typedef struct SimMessages {
        uint64_t bits[SIM_MESSAGES_MAX / 64];
} SimMessages;

typedef enum SimLoss { SIM_LOST_NOWHERE, SIM_LOST_IN_BROKER, SIM_LOST_IN_SNAPSHOT } SimLoss;

typedef struct SimDisk {
        char *name; /* of its claim; an ephemeral one has the name that a claim would have */
        char *node; /* that last used it; may be NULL */
        bool is_ephemeral;
        bool is_in_pod;
        bool is_gone;      /* deleted or set aside */
        bool is_offline;   /* it fails, and keeps its data */
        bool is_broken;    /* it is offline for good */
        bool lacks_room;   /* it is tied to a machine that no pod fits on */
        bool is_stranded;  /* it is tied to a machine that takes no pod */
        bool is_deletable; /* the user's last word on it was `deleteClaim: true` */
        bool is_given_up;  /* the user has accepted its loss */
        bool is_released;  /* the user lets it go, but wants what is set aside to count */
        bool is_aside;     /* it is gone, and can be undeleted */
        bool is_unlinked;  /* its files are deleted, and last as long as its process */
        int64_t size, foreign_bytes;
        /* What is on it, besides logs: */
        bool is_formatted;
        int node_id;
        char cluster_id[MR_KAFKA_ID_MAX], directory[MR_KAFKA_ID_MAX];
        int level;           /* of the metadata version that it was formatted with */
        MrTree *founders;    /* as SimCluster.voters; may be NULL */
        SimCluster *cluster; /* whose metadata it has */
        bool is_of_voter;    /* a controller or a ZooKeeper server wrote that */
        int64_t clean_epoch; /* of the broker that shut down cleanly on it; 0: none */
        bool needs_recovery; /* see load.c */
        /* See users.c: */
        int64_t passwords_lost_before; /* the serial up to which its snapshot lacks them */
        SimLoss next_loss;
} SimDisk;

typedef struct SimLog {
        SimDisk *disk;   /* NULL: it was deleted */
        SimDisk *future; /* where its broker copies it; may be NULL */
        SimMessages messages;
        int64_t end;
        int epoch;                    /* of the leader that wrote its last message */
        unsigned n_fetches, n_copies; /* progress towards the leader, and towards `future` */
        uint64_t used_usec;
        /* See load.c: */
        uint64_t behind_usec,
                in_sync_usec; /* the span of its catch-up; the second is 0 without one */
        bool lags;            /* it fell behind while its broker ran */
} SimLog;

typedef struct SimPartition {
        SimKafkaTopic *topic;
        int index;
        SimAssignment assignment;
        SIM_ARRAY(SimLog) logs;
        /* The producer's record. */
        int n_acknowledged;
        int64_t times[SIM_MESSAGES_MAX];
        SimMessages owed;
        SimMessages undeletable;      /* what it owed when its cluster was deleted */
        uint64_t sent_at;             /* SimKafka.n_changes at the last message */
        bool is_given_up;             /* the user has accepted that it loses messages */
        const SimDisk *given_up_with; /* of the node that this was asked for; may be NULL */
        /* See service.c: */
        SimService served;         /* before the step */
        const SimProcess *stopped; /* by millrace, although it is needed; may be NULL */
        uint64_t stopped_usec;
} SimPartition;

struct SimKafkaTopic {
        SimCluster *cluster;
        char *name;
        char id[MR_KAFKA_ID_MAX];
        MrTree *config;
        SIM_ARRAY(SimPartition) partitions;
        bool is_deleted;
        bool is_passing;  /* its client deletes it within minutes */
        bool is_given_up; /* the user has deleted its resource */
        /* The user has allowed unclean elections, and no quorum has run since that ended. */
        bool stays_unclean;
        int64_t wished_ms; /* the shortest retention that the user has asked for */
};

typedef struct SimDir {
        char *path;
        SimDisk *disk;
        bool is_offline; /* until the process ends */
} SimDir;

struct SimProcess {
        char *name, *owner, *version;
        int id;
        bool is_broker, is_voter; /* a voter is a controller or a ZooKeeper server */
        bool uses_zookeeper;      /* or is one of its servers */
        MrTree *file, *loggers;
        MrTree *listed; /* the voters of its file, as SimCluster.voters; may be NULL */
        SimDir dirs[SIM_DIRS_MAX];
        size_t n_dirs;
        SimDisk *home;       /* of its metadata */
        SimCluster *cluster; /* that it has joined */
        bool is_ready;       /* its ports are open */
        bool has_ended;
        uint64_t started_usec;
        int64_t fetched_ms;            /* when it last fetched the metadata */
        const char *failure;           /* why it exits by itself; its platform then ends it */
        int64_t passwords_lost_before; /* the serial up to which its broker lacks them */
        /* Its certificate lacks a name; see names.c: */
        bool is_refused;       /* by other nodes and the daemon */
        bool fails_clients;    /* on a listener */
        bool has_bad_listener; /* the same with a certificate of the user */
        /* See faults.c: */
        bool is_stuck;        /* no follower can fetch from it */
        bool is_out_of_reach; /* for the daemon only */
        bool is_frozen, is_cut_off;
        SimCluster *stale;        /* the metadata that it answers with; NULL: the current one */
        uint64_t lost_files_usec; /* 0: it has them */
        int lost_files_epoch;
        /* See restarts.c: */
        bool is_starved;     /* by its limit of CPU time; it is frozen too */
        bool is_interrupted; /* it has ended or starves, and its node is not back */
        /* In the large profile, a stopping broker serves no client until it exits: */
        uint64_t ended_usec, exits_usec;
        bool is_killed;          /* at the timeout of its stop */
        uint64_t recovered_usec; /* when it has loaded its logs after a kill, or 0 */
};

typedef struct SimBroker {
        int id;
        SimProcess *process; /* that registered last; NULL: it was unregistered */
        bool is_fenced;
        int64_t epoch;
        uint64_t heard_usec;
} SimBroker;

/* The metadata of one quorum. Two of them can have the same id. */
struct SimCluster {
        char *owner;
        char id[MR_KAFKA_ID_MAX];
        bool is_zookeeper;
        bool is_cold;   /* its controller has sent the brokers, but no topic yet; set by tests */
        MrTree *voters; /* ID → {directory, address}; NULL: each process goes by its file */
        SimProcess *leader;
        int epoch;
        MrTree *fetched;         /* ID → when that voter last fetched, in milliseconds */
        MrTree *features;        /* NAME → level */
        MrTree *configs;         /* ID → {KEY: VALUE}; "" is for all brokers */
        MrTree *quotas;          /* of the default user */
        MrTree *users;           /* see users.c; may be NULL */
        MrTree *acls;            /* see acls.c; may be NULL */
        size_t n_working_voters; /* before the step; see quorum_count_if_working() */
        SIM_ARRAY(SimBroker) brokers;
        SIM_ARRAY(SimKafkaTopic) topics;
};

/* What Prometheus has seen since all clients fail; see pages.c. */
typedef struct SimOutage {
        MrBuf scrapes;
        int n_scrapes;
        uint64_t next_usec;
} SimOutage;

typedef struct SimKubernetes SimKubernetes;

struct SimKafka {
        Sim *sim;
        SIM_ARRAY(SimDisk) disks;
        SIM_ARRAY(SimProcess) processes;
        SIM_ARRAY(SimCluster) clusters;
        SimKubernetes *kubernetes; /* NULL: the nodes are on hosts */
        MrTree *documents;         /* "KIND/NAME" → as the user last wrote it */
        MrTree *origins;           /* by node; see origins.h */
        MrTree *aside;             /* as in Observe; NULL: the host sets nothing aside */
        MrTree *taken_ports;       /* PORT → the text of its refusal; may be NULL */
        bool fails_own_units;      /* no process starts in a unit of millrace */
        StoreSubscription *subscription;
        /* After the state has gone back, only what the user writes anew is a wish: */
        bool has_old_documents, is_user_writing;
        bool is_slow;      /* no new replica catches up, nor any that its leader throttles */
        bool has_producer; /* it sends to every partition after each change */
        uint64_t n_changes, changed_usec;
        uint64_t busy_usec; /* when a large broker last stopped, recovered or caught up */
        uint64_t stops_until_usec;
        uint64_t request_usec; /* when the user last asked for something */
        uint64_t secret_usec;  /* when a Secret last changed */
        int64_t n_serials;
        size_t n_acknowledged;
        bool checks_service, checks_truth;
        uint64_t slow_ids;    /* a bit for each broker that takes two seconds to answer */
        uint64_t fault_usec;  /* of the last fault; 0: the user has asked for something since */
        uint64_t served_usec; /* when clients last got all that they need */
        SimOutage outage;
        /* Called after each write to Kafka, and before brokers delete old messages. May be NULL. */
        SimFunction observe;
        void *observer;
        /* With two daemons: */
        bool is_split; /* hosts and pods cannot talk */
        void (*on_write)(Sim *daemon, const char *api, const MrTree *body); /* may be NULL */
        MrTree *status; /* of the Kafka "c"; NULL: it must be read again */
};

/* --- For tests. */

typedef enum SimPlatform { SIM_HOSTS, SIM_KUBERNETES, SIM_OPENSHIFT } SimPlatform;

/* kafka.c. Call it before sim_start(). */
void sim_kafka_init(Sim *sim, SimPlatform platform);
/* Lets time pass until nothing has changed for `calm_sec`. False after `sec`, or a violation. */
bool sim_kafka_calm(Sim *sim, int64_t calm_sec, int64_t sec);
/* Faults. A node that is down fails at each start until it is healed. */
void sim_kafka_take_down(Sim *sim, const char *node, bool is_clean);
void sim_kafka_heal(Sim *sim, const char *node); /* its disks, too */
/* The `i`th disk of a node, or NULL. Set `is_offline` or `foreign_bytes` to make it fail. */
SimDisk *sim_kafka_disk(Sim *sim, const char *node, size_t i);
void sim_kafka_wipe(Sim *sim, SimDisk *disk);
/* Of the newest cluster that has the topic, or NULL. */
SimPartition *sim_kafka_partition(Sim *sim, const char *topic, int index);

/* brokers.c: what auto.leader.rebalance.enable does every five minutes. */
void sim_kafka_prefer_leaders(Sim *sim);

/* writes.c: an administrator moves the partitions that have no other replica off a broker. */
void sim_kafka_move_singles(Sim *sim, const char *node);

/* faults.c. The node's process goes on running. All but the last end with sim_kafka_heal(). */
void sim_kafka_make_stale(Sim *sim, const char *node); /* it answers with today's metadata */
void sim_kafka_expire(Sim *sim, const char *node);     /* the same, and it loses its session */
void sim_kafka_freeze(Sim *sim, const char *node);     /* as with SIGSTOP */
void sim_kafka_lose_files(Sim *sim, const char *node);
/* Both last until the process ends. */
void sim_kafka_make_stuck(Sim *sim, const char *node);
void sim_kafka_misname(Sim *sim, const char *node, const char *other); /* names.c; on hosts */

/* consent.c. Call these when the daemon has accepted the command. */
void sim_consent_approve(Sim *sim, const MrTree *approval); /* an entry of status.approvals */
void sim_consent_start_empty(Sim *sim, const char *node, bool loses_data);
void sim_consent_withdraw(Sim *sim, const char *node); /* NULL: for all nodes */

/* These are about the Kafka "c". The caller frees the texts.
 * clients.c: why a new client cannot write and read every partition, or NULL. */
char *sim_clients_obstacle(const Sim *sim, const MrTree *status);
/* The partitions that a new client can write and read, as a list such as ["orders-0"]. Free it. */
MrTree *sim_clients_served(const Sim *sim, const MrTree *status);
/* wishes.c: a topic of the user that is missing, or a retention that a serving broker lacks. */
char *sim_wishes_unmet(const Sim *sim);
/* truth.c: `millctl wait` has just succeeded. */
void sim_truth_of_wait(Sim *sim);
/* pages.c: all clients fail, but not yet for so long that an alert must fire. */
bool sim_outage_is_unjudged(const Sim *sim);

/* hosts.c. The node's user loses the right to what it needs at a start. What hostd cannot repair
 * ends with sim_kafka_heal(). */
void sim_hosts_lock_out(Sim *sim, const char *node, const char *what, bool is_repairable);

/* aside.c. From now on the only host sets removed data aside. */
void sim_aside_begin(Sim *sim);

/* topics.c. With `factor` 0 the topic has no partitions yet. NULL: there are too few brokers. */
SimKafkaTopic *sim_topic_create(SimKafka *kafka, SimCluster *cluster, const char *name, int n,
                                int factor);
void sim_topic_add_partition(SimKafkaTopic *topic, SimIds replicas);
/* Sends one message with acks=all, whose timestamp is so old. True if it was acknowledged. */
bool sim_partition_produce(SimKafka *kafka, SimPartition *partition, int64_t age_sec);

/* kubernetes.c: another client deletes a claim; Argo CD prunes the claims with its label. */
void sim_kubernetes_delete_claim(Sim *sim, const char *claim);
void sim_kubernetes_prune(Sim *sim);
void sim_kubernetes_annotate(Sim *sim, const char *node, const char *annotation); /* its set */
/* pods.c: the user deletes a pod, and so gives up its claims that are being deleted. */
void sim_kubernetes_delete_pod(Sim *sim, const char *name);
/* Its pod ends and its disks are stranded, or with `is_back` no longer. */
void sim_kubernetes_strand(Sim *sim, const char *node, bool is_back);
void sim_kubernetes_scale_down(Sim *sim, const char *node); /* its set, to 0 */
/* kubernetes.c. A neighbour begins to act on a node, or with NULL on all. sim_kafka_heal() ends
 * that.
 *
 *      sidecar   another container of the pod crashes
 *      gate      a readiness gate of the pod is not met
 *      quota     no new pod is admitted
 *      full-quota  a new pod is admitted only in place of another
 *      mirror    a policy rewrites the images of a pod at each write
 *      no-create  a policy lets only the set create the pod
 *      no-patch  the daemon may not patch the pod
 *      silence   the kubelet does not report, and the node goes on
 *      webhook   the pod may not be evicted
 *      throttle  every second request about the node is refused
 *      noise     the node catches up with no partition
 *      router    only a second router admits the node's Route */
void sim_kubernetes_add_neighbour(Sim *sim, const char *neighbour, const char *node);
/* quotas.c. From now on, the pods may request only so much memory in all. Nothing ends that. */
void sim_kubernetes_set_quota(Sim *sim, const char *size);
void sim_kubernetes_set_release(Sim *sim, const char *minor);  /* "34"; at first it is unknown */
void sim_kubernetes_set_launcher(Sim *sim, const char *image); /* of the next daemon */
/* etcd.c. The resources are in the daemon's store, and not in the snapshot. */
MrTree *sim_kubernetes_snapshot(const Sim *sim);
void sim_kubernetes_restore(Sim *sim, const MrTree *snapshot);
/* evictions.c. A drain of the node's machine goes on until its pod is evicted, or it is healed. */
void sim_kubernetes_drain(Sim *sim, const char *node);
const char *sim_kubernetes_held_drain(const Sim *sim); /* a node whose drain waits, or NULL */

/* --- For the rest of the world. */

void sim_kafka_free(SimKafka *kafka);
/* From now on, no change of a document counts as asking for a loss. */
void sim_kafka_add_pods(Sim *peer);
/* hosts.c. Starts the node's process if necessary, and returns whether its ports are open. */
bool sim_hosts_run(Sim *sim, SimNode *node);
void sim_hosts_end(Sim *sim, const SimNode *node, bool is_clean);
bool sim_hosts_is_well(Sim *sim, const SimNode *node);
void sim_hosts_review(SimKafka *kafka);
/* aside.c. The second returns whether that was all of the step. */
void sim_aside_observe(const Sim *sim, MrTree *answer);
bool sim_aside_step(Sim *sim, const MrTree *step);
/* quorum.c */
MrTree *sim_kafka_see_zookeeper(SimKafka *kafka, const MrProbe *probe);
MrTree *sim_kafka_see_znodes(SimKafka *kafka, const MrProbe *probe);
