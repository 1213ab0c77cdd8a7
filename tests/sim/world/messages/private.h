#pragma once

/* What the files of the model share. */

#include <string.h>

#include "kafka.h"
#include "kafka/wire/messages.h"

#define ELR_FEATURE "eligible.leader.replicas.version"
#define MINIMUM "min.insync.replicas"
#define UNCLEAN "unclean.leader.election.enable"
#define FOREVER INT64_MAX
/* While only the slow work of large brokers goes on. It is shorter than any calm. */
#define LONG_TICK_USEC (3 * SIM_SEC)

#define RUNNING_EACH(process, kafka)                                                               \
        SIM_EACH (process, (kafka)->processes)                                                     \
                if (!process->has_ended)
#define PARTITION_EACH(partition, cluster)                                                         \
        SIM_EACH (partition##_topic, (cluster)->topics)                                            \
                SIM_EACH (partition, partition##_topic->partitions)                                \
                        if (!partition##_topic->is_deleted)

/* kafka.c */
void model_changed(SimKafka *kafka, const char *format, ...) _printf_(2, 3);
void model_fault(SimKafka *kafka, const char *format, ...) _printf_(2, 3);
SimCluster *cluster_free(SimCluster *cluster);
void model_new_id(SimKafka *kafka, char ret[MR_KAFKA_ID_MAX]);

/* processes.c */
typedef struct SimLaunch {
        const char *name, *version;
        bool is_zookeeper;
        const char *properties;
        const MrTree *arguments; /* of the storage tool; may be NULL */
        SimDir mounts[SIM_DIRS_MAX];
        size_t n_mounts;
} SimLaunch;

SimDisk *disk_new(SimKafka *kafka, const char *name, bool is_ephemeral);
int64_t disk_used(const SimKafka *kafka, const SimDisk *disk);
void disk_erase(SimKafka *kafka, SimDisk *disk);
SimProcess *process_find(const SimKafka *kafka, const char *name);
SimProcess *process_start(SimKafka *kafka, const SimLaunch *launch);
bool process_is_in_pod(const SimProcess *process);
void process_end(SimKafka *kafka, SimProcess *process, bool is_clean);
void process_check_disks(SimKafka *kafka, SimProcess *process);
bool process_listens(const SimProcess *process, const char *address);

/* faults.c */
SimCluster *process_metadata(const SimProcess *process, KafkaApi api); /* for its answer */
void process_check_files(const SimKafka *kafka, SimProcess *process);
void process_heal(SimKafka *kafka, SimProcess *process);

/* names.c. Call one of them whenever a process has read its certificates. */
void names_review(SimKafka *kafka, SimProcess *process);
void names_check_start(SimKafka *kafka, SimProcess *process);

/* quorum.c */
void quorum_review(SimKafka *kafka);
/* The number of all its voters, or 0 if those that run and have their log are no majority. */
size_t quorum_count_if_working(const SimKafka *kafka, const SimCluster *cluster);
const MrTree *quorum_voters(const SimProcess *process);
/* The process that has this vote and follows the leader, or NULL. */
SimProcess *quorum_voter(const SimKafka *kafka, const SimCluster *cluster, const char *id);

/* brokers.c */
SimBroker *broker_find(const SimCluster *cluster, int id);
SimProcess *broker_process(const SimCluster *cluster, int id); /* NULL unless it serves */
void broker_fence(SimKafka *kafka, SimCluster *cluster, SimBroker *broker);
void brokers_review(SimKafka *kafka, SimCluster *cluster);
bool broker_is_cordoned(const SimCluster *cluster, int id);
bool cluster_has_elr(const SimCluster *cluster);
/* The change that only elects a leader, for the caller to adjust. */
SimChange partition_unchanged(const SimPartition *partition);
void partition_change(SimKafka *kafka, SimPartition *partition, SimChange change);

/* topics.c */
SimKafkaTopic *topic_find(const SimCluster *cluster, const char *name);
bool topic_grow(SimKafkaTopic *topic, int n, int factor);
SimLog *log_find(const SimPartition *partition, const SimProcess *process);
SimLog *log_of_leader(const SimPartition *partition);
bool replica_is_offline(const SimPartition *partition, int id);
void partition_review(SimKafka *kafka, SimPartition *partition);

/* options.c. The layers are maps, by falling precedence; each may be NULL. */
typedef struct SimOptions {
        const MrTree *topic, *broker, *cluster, *file;
} SimOptions;

SimOptions options_of(const SimProcess *process, const SimKafkaTopic *topic);
int64_t options_retention_ms(SimOptions options);
int64_t options_message_bytes(SimOptions options);
size_t options_minimum(SimOptions options);
bool options_allow_unclean(SimOptions options);
/* Adds the entries of a DescribeConfigs result: of the topic if there is one. */
void options_describe(SimOptions options, const MrTree *resource, bool with_synonyms,
                      MrTree *result);

/* service.c. Call the first two around each step that can take something from clients. `stopped`
 * may be NULL. */
void service_before(SimKafka *kafka);
void service_after(SimKafka *kafka, const SimProcess *stopped, const char *step);
void service_review(SimKafka *kafka);
bool node_is_to_run(const SimKafka *kafka, const char *name);
size_t partition_count_copies(const SimPartition *partition); /* that are in sync and alive */
SimService partition_service(const SimPartition *partition);  /* once Kafka knows who is alive */

/* restarts.c */
bool process_serves(const SimProcess *process); /* no fault has touched it */
void process_limit(SimKafka *kafka, SimProcess *process, int64_t milli); /* of CPU; 0: none */
void restarts_note(const SimKafka *kafka, SimProcess *process);          /* it is about to end */
void restarts_review(SimKafka *kafka);

/* load.c */
void load_begin(SimKafka *kafka);
bool load_is_on(const SimKafka *kafka, const SimProcess *process); /* it is a large broker */
void load_start(SimKafka *kafka, SimProcess *process);
void load_end(SimKafka *kafka, const SimProcess *process, bool is_clean);
void load_review(SimKafka *kafka);
/* A follower that is out of sync fetches. Returns whether it stays behind. */
bool load_holds_back(SimKafka *kafka, const SimPartition *partition, SimLog *log);
void log_end_catch_up(SimLog *log);
int64_t log_bytes(const SimPartition *partition, const SimLog *log);
bool process_recovers(const SimProcess *process);
bool process_catches_up(const SimKafka *kafka, const SimProcess *process);

/* patience.c. Call it before a large broker ends. It also works in a world without messages. */
void patience_check_stop(Sim *sim, const char *node, bool is_killed);

/* clients.c. Whether the host of "HOST:PORT" leads to the process. */
bool address_leads_to(const SimKafka *kafka, const char *address, const SimProcess *process);

/* truth.c */
void truth_review(SimKafka *kafka);
/* pages.c. `why` is what keeps some client from its service, or NULL. */
void pages_review(SimKafka *kafka, const char *why);

/* ledger.c */
void messages_add(SimMessages *messages, int serial);
void messages_drop_older(SimMessages *messages, const SimPartition *partition, int64_t age_ms);
int messages_count(const SimMessages *messages);
void ledger_forgive(SimKafka *kafka);
void ledger_owe_again(SimKafka *kafka); /* all that was set aside is back */
void ledger_check(SimKafka *kafka);

/* wishes.c */
MrTree *wishes_as_text(const MrTree *config);
void wishes_follow(void *userdata, const StoreEvent *event);
void wishes_review(SimKafka *kafka);
bool wishes_delete(const SimKafka *kafka, const SimCluster *cluster);
bool wishes_stop(const SimKafka *kafka, const SimCluster *cluster);
bool wishes_batches(const SimKafka *kafka, const SimCluster *cluster);
bool wishes_no_user(const SimKafka *kafka, const char *name); /* its resource was deleted */
bool wishes_hold(const SimKafka *kafka, const char *node);
/* The user has drained a host, and the spec ties the node to it or leaves it no free host. The
 * manual says that this holds it down. */
bool wishes_rest(const SimKafka *kafka, const SimProcess *process);
bool wishes_resize_zookeeper(const SimKafka *kafka, const SimCluster *cluster);
bool wishes_skip_check(const SimKafka *kafka); /* the one before a scale-down */
bool wishes_allow_unclean(const SimKafka *kafka, const SimKafkaTopic *topic);

/* reads.c and writes.c fill in responses. */
typedef struct SimRequest {
        SimKafka *kafka;
        SimProcess *process;
        SimCluster *cluster;
        const MrTree *body;
        MrTree *response;
} SimRequest;

typedef void (*SimHandler)(const SimRequest *request);
SimHandler reads_handler(KafkaApi api);
SimHandler writes_handler(KafkaApi api);
/* users.c */
void users_describe(const SimRequest *r);
void users_alter(const SimRequest *r);
void users_load(SimKafka *kafka, SimProcess *process); /* it starts */
bool users_accept(const SimProcess *process, const char *name, const char *password);
/* acls.c */
void acls_describe(const SimRequest *r);
void acls_create(const SimRequest *r);
void acls_delete(const SimRequest *r);
bool acls_allow(const SimProcess *process, const char *principal, const char *topic, bool reads);
MrTree *ids_tree(const SimIds *ids);

/* hosts.c and kubernetes.c */
void hosts_take_down(Sim *sim, const char *name, bool is_clean);
void hosts_heal(Sim *sim, const char *name);
void kubernetes_init(Sim *daemon, const char *platform);
void kubernetes_free(SimKubernetes *kubernetes);
void kubernetes_review(SimKafka *kafka);
bool kubernetes_wants_pod(const SimKafka *kafka, const char *node);
void kubernetes_collect(SimKafka *kafka, const char *owner_uid);
void kubernetes_take_down(SimKafka *kafka, const char *name, bool is_clean);
void kubernetes_heal(SimKafka *kafka, const char *name);
bool has_neighbour(const SimKafka *kafka, const char *node, const char *neighbour);

/* processes.c. The highest metadata level of a release such as "4.3". */
int level_of(const char *release);
/* reads.c. Whether Kafka still has the registration of this controller, which has ended. */
bool controller_is_remembered(const SimKafka *kafka, const SimCluster *cluster,
                              const SimProcess *process);
