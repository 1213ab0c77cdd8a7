/* Requests that change the cluster. They arrive only while its quorum has a leader. */

#include "kafka/configs.h"
#include "kafka/wire/errors.h"
#include "private.h"

#define REPLICA_NOT_AVAILABLE 9
#define TIMED_OUT 7
#define UNSUPPORTED_VERSION 35
#define INVALID_ASSIGNMENT 39
#define LOG_DIR_NOT_FOUND 57
#define DUPLICATE_VOTER 126
#define VOTER_NOT_FOUND 127

static const char *text(const MrTree *map, const char *key) {
        return mr_tree_get_string(map, key);
}

static void fail(MrTree *result, int code) {
        mr_tree_set_int(result, "error_code", code);
}

static SimPartition *partition_of(const SimRequest *r, const char *name, const MrTree *index) {
        const SimKafkaTopic *topic = topic_find(r->cluster, name);
        const size_t i = (size_t) mr_tree_int(index, -1);

        return topic && i < topic->partitions.n ? topic->partitions.items[i] : NULL;
}

/* --- options */

/* Eligible replicas are complete only up to the former minimum. */
static void clear_elr(const SimRequest *r, const SimKafkaTopic *topic) {
        PARTITION_EACH (partition, r->cluster)
                if (!topic || partition->topic == topic) {
                        partition->assignment.elr = (SimIds){};
                        partition->assignment.last_leader = SIM_NOBODY;
                }
}

static void set_options(const SimRequest *r, const MrTree *changes, MrTree *options) {
        MR_TREE_EACH (change, changes) {
                const char *key = text(change, "name"), *value = text(change, "value");
                if (!mr_streq(value, text(options, key)))
                        model_changed(r->kafka, "option %s = %s", key, value ?: "(deleted)");
                mr_tree_remove(options, key);
                mr_tree_set_string(options, key, value);
        }
}

static void alter_configs(const SimRequest *r) {
        MR_TREE_EACH_IN (resource, r->body, "resources") {
                const char *name = text(resource, "resource_name");
                const int64_t type = mr_tree_get_int(resource, "resource_type", 0);
                const MrTree *changes = mr_tree_get(resource, "configs");
                SimKafkaTopic *topic =
                        type == CONFIGS_OF_TOPIC ? topic_find(r->cluster, name) : NULL;
                MrTree *result = tree_add_named(r->response, "responses", "resource_name", name);
                if (type == CONFIGS_OF_TOPIC && !topic) {
                        fail(result, KAFKA_UNKNOWN_TOPIC);
                        continue;
                }
                sim_note(r->kafka->sim, "alter the options of \"%s\"", name);
                set_options(r, changes,
                            topic ? topic->config
                            : type == CONFIGS_OF_LOGGERS
                                    ? r->process->loggers
                                    : mr_tree_need_map(r->cluster->configs, name));
                if (mr_tree_element(changes, "name", MINIMUM))
                        clear_elr(r, topic);
                /* Setting the location of a key store makes a broker read it again. */
                SimNode *node = sim_node(r->kafka->sim, r->process->name);
                if (node && !topic &&
                    mr_ends_with(text(mr_tree_at(changes, 0), "name") ?: "", "store.location")) {
                        sim_tls_reload(r->kafka->sim, node);
                        names_review(r->kafka, r->process);
                }
        }
}

static void alter_quotas(const SimRequest *r) {
        MR_TREE_EACH_IN (entry, r->body, "entries") {
                tree_carry(tree_add(r->response, "entries"), "entity", entry, "entity");
                MR_TREE_EACH_IN (op, entry, "ops") {
                        mr_tree_remove(r->cluster->quotas, text(op, "key"));
                        if (!mr_tree_get_bool(op, "remove", false))
                                tree_carry(r->cluster->quotas, text(op, "key"), op, "value");
                }
        }
}

/* --- topics */

static void create_topics(const SimRequest *r) {
        MR_TREE_EACH_IN (wanted, r->body, "topics") {
                const char *name = text(wanted, "name");
                const int n = abs((int) mr_tree_get_int(wanted, "num_partitions", 1)),
                          factor = abs((int) mr_tree_get_int(wanted, "replication_factor", 1));
                MrTree *result = tree_add_named(r->response, "topics", "name", name);
                const bool exists = topic_find(r->cluster, name);
                SimKafkaTopic *topic =
                        exists ? NULL : sim_topic_create(r->kafka, r->cluster, name, n, factor);
                if (!topic) {
                        fail(result,
                             exists ? KAFKA_TOPIC_EXISTS : KAFKA_INVALID_REPLICATION_FACTOR);
                        continue;
                }
                set_options(r, mr_tree_get(wanted, "configs"), topic->config);
                mr_tree_set_string(result, "topic_id", topic->id);
        }
}

static void delete_topics(const SimRequest *r) {
        MR_TREE_EACH_IN (wanted, r->body, "topics") {
                const char *id = text(wanted, "topic_id");
                MrTree *result = tree_add_named(r->response, "responses", "topic_id", id);
                fail(result, KAFKA_UNKNOWN_TOPIC_ID);
                SIM_EACH (topic, r->cluster->topics) {
                        if (topic->is_deleted || !mr_streq(topic->id, id))
                                continue;
                        topic->is_deleted = true;
                        fail(result, KAFKA_OK);
                        model_changed(r->kafka, "topic %s is deleted", topic->name);
                }
        }
}

static void create_partitions(const SimRequest *r) {
        MR_TREE_EACH_IN (wanted, r->body, "topics") {
                SimKafkaTopic *topic = topic_find(r->cluster, text(wanted, "name"));
                const int n = (int) mr_tree_get_int(wanted, "count", 0);
                MrTree *result =
                        tree_add_named(r->response, "results", "name", text(wanted, "name"));
                if (!topic)
                        fail(result, KAFKA_UNKNOWN_TOPIC);
                else if (n <= (int) topic->partitions.n)
                        fail(result, KAFKA_INVALID_PARTITIONS);
                else if (!topic_grow(topic, n,
                                     (int) topic->partitions.items[0]->assignment.replicas.n))
                        fail(result, KAFKA_INVALID_REPLICATION_FACTOR);
        }
}

/* --- replicas */

static int cancel(SimAssignment *a, SimChange *change) {
        if (a->adding.n + a->removing.n == 0)
                return KAFKA_NO_REASSIGNMENT;
        change->isr = sim_ids_minus(&a->isr, &a->adding);
        if (change->isr.n == 0 && a->isr.n > 0)
                return INVALID_ASSIGNMENT;
        a->replicas = sim_ids_minus(&a->replicas, &a->adding);
        a->adding = a->removing = (SimIds){};
        return KAFKA_OK;
}

/* Kafka 4.3.0 and 4.3.1 accept a cordoned broker. */
static int begin(const SimRequest *r, SimAssignment *a, const MrTree *list) {
        const bool checks_cordons = strcmp(r->process->version, "4.3.2") >= 0;
        SimIds target = {};

        MR_TREE_EACH (id, list) {
                if (!broker_find(r->cluster, (int) mr_tree_int(id, -1)) ||
                    (checks_cordons && broker_is_cordoned(r->cluster, (int) mr_tree_int(id, -1))))
                        return INVALID_ASSIGNMENT;
                sim_ids_add(&target, (int) mr_tree_int(id, -1));
        }
        a->adding = sim_ids_minus(&target, &a->replicas);
        a->removing = sim_ids_minus(&a->replicas, &target);
        a->replicas = target;
        for (size_t i = 0; i < a->removing.n; i++)
                sim_ids_add(&a->replicas, a->removing.items[i]);
        return KAFKA_OK;
}

static int reassign(const SimRequest *r, SimPartition *partition, const MrTree *list) {
        if (!partition)
                return KAFKA_UNKNOWN_TOPIC;
        SimChange change = partition_unchanged(partition);

        int code = mr_tree_size(list) > 0 ? begin(r, &partition->assignment, list)
                                          : cancel(&partition->assignment, &change);
        if (code != KAFKA_OK)
                return code;
        model_changed(r->kafka, "%s-%d is reassigned", partition->topic->name, partition->index);
        partition_change(r->kafka, partition, change);
        return KAFKA_OK;
}

static int other_broker(const SimCluster *cluster, int id) {
        SIM_EACH (broker, cluster->brokers)
                if (broker->id != id && broker_process(cluster, broker->id))
                        return broker->id;
        return SIM_NOBODY;
}

void sim_kafka_move_singles(Sim *sim, const char *node) {
        SimProcess *process = process_find(sim->kafka, node);
        SimCluster *cluster = process ? process->cluster : NULL;

        if (!cluster || !cluster->leader)
                return;
        _cleanup_(mr_tree_freep) MrTree *target =
                ids_tree(&(SimIds){{other_broker(cluster, process->id)}, 1});
        PARTITION_EACH (partition, cluster)
                if (partition->assignment.replicas.n == 1 &&
                    partition->assignment.replicas.items[0] == process->id)
                        (void) reassign(&(SimRequest){sim->kafka, process, cluster}, partition,
                                        target);
}

static void alter_reassignments(const SimRequest *r) {
        MR_TREE_EACH_IN (topic, r->body, "topics") {
                const char *name = text(topic, "name");
                MrTree *results = tree_add_named(r->response, "responses", "name", name);
                MR_TREE_EACH_IN (wanted, topic, "partitions") {
                        const MrTree *index = mr_tree_get(wanted, "partition_index");
                        MrTree *result = tree_add(results, "partitions");
                        mr_tree_set(result, "partition_index", mr_tree_copy(index));
                        fail(result, reassign(r, partition_of(r, name, index),
                                              mr_tree_get(wanted, "replicas")));
                }
        }
}

static void elect_leaders(const SimRequest *r) {
        MR_TREE_EACH_IN (topic, r->body, "topic_partitions")
                MR_TREE_EACH_IN (index, topic, "partitions") {
                        SimPartition *partition = partition_of(r, text(topic, "topic"), index);
                        if (!partition)
                                continue;
                        SimChange change = partition_unchanged(partition);
                        change.election = mr_tree_get_int(r->body, "election_type", 0) == 1
                                                  ? SIM_ELECT_UNCLEAN
                                                  : SIM_ELECT_PREFERRED;
                        partition_change(r->kafka, partition, change);
                }
}

static int move_log(const SimRequest *r, const SimPartition *partition, const char *path) {
        SimLog *log = partition ? log_find(partition, r->process) : NULL;

        if (!log || replica_is_offline(partition, r->process->id))
                return REPLICA_NOT_AVAILABLE;
        for (size_t i = 0; i < r->process->n_dirs; i++) {
                const SimDir *dir = &r->process->dirs[i];
                if (!mr_streq(dir->path, path) || dir->is_offline)
                        continue;
                log->n_copies = log->future == dir->disk ? log->n_copies : 0;
                log->future = dir->disk == log->disk ? NULL : dir->disk;
                return KAFKA_OK;
        }
        return LOG_DIR_NOT_FOUND;
}

static void alter_log_dirs(const SimRequest *r) {
        MR_TREE_EACH_IN (dir, r->body, "dirs")
                MR_TREE_EACH_IN (topic, dir, "topics") {
                        const char *name = text(topic, "name");
                        MrTree *result = tree_add_named(r->response, "results", "topic_name", name);
                        MR_TREE_EACH_IN (index, topic, "partitions")
                                fail(tree_add(result, "partitions"),
                                     move_log(r, partition_of(r, name, index), text(dir, "path")));
                }
}

/* --- members */

static void make_dynamic(const SimRequest *r) {
        MrTree *voters = mr_tree_copy(r->cluster->leader->listed);

        MR_TREE_EACH (voter, voters) {
                const SimProcess *process =
                        quorum_voter(r->kafka, r->cluster, mr_tree_key(voters, voter_at));
                mr_tree_set_string(voter, "directory", process ? process->home->directory : NULL);
        }
        r->cluster->voters = voters;
}

/* As Kafka's FeatureControlManager. */
static bool refuse_level(const SimRequest *r, int64_t level) {
        enum { INVALID_UPDATE_VERSION = 95 };

        SIM_EACH (process, r->kafka->processes) {
                if (!controller_is_remembered(r->kafka, r->cluster, process))
                        continue;
                _cleanup_free_ char
                        *release = mr_strf("%.3s", process->version),
                        *why = mr_strf("Invalid update version %d for feature metadata.version. "
                                       "Controller %d only supports versions 7-%d",
                                       (int) level, process->id, level_of(release));
                if (level <= level_of(release))
                        continue;
                fail(r->response, INVALID_UPDATE_VERSION);
                mr_tree_set_string(r->response, "error_message", why);
                return true;
        }
        return false;
}

static void update_features(const SimRequest *r) {
        MR_TREE_EACH_IN (update, r->body, "feature_updates") {
                const char *name = text(update, "feature");
                if (mr_streq(name, "metadata.version") &&
                    refuse_level(r, mr_tree_get_int(update, "max_version_level", 0)))
                        return;
                tree_carry(r->cluster->features, name, update, "max_version_level");
                if (mr_streq(name, "kraft.version") && !r->cluster->voters)
                        make_dynamic(r);
                model_changed(r->kafka, "feature %s is raised", name);
        }
}

static void add_voter(const SimRequest *r) {
        const int id = (int) mr_tree_get_int(r->body, "voter_id", -1);
        const char *directory = text(r->body, "voter_directory_id");
        const MrTree *listener = mr_tree_at(mr_tree_get(r->body, "listeners"), 0);
        bool follows = false;

        RUNNING_EACH (process, r->kafka)
                follows |= process->cluster == r->cluster && process->is_voter &&
                           process->id == id && mr_streq(process->home->directory, directory);
        if (!r->cluster->voters || mr_tree_get(r->cluster->voters, NUMBER_KEY(id)))
                return fail(r->response,
                            r->cluster->voters ? DUPLICATE_VOTER : UNSUPPORTED_VERSION);
        if (!follows)
                return fail(r->response, TIMED_OUT);

        MrTree *voter = mr_tree_need_map(r->cluster->voters, NUMBER_KEY(id));
        _cleanup_free_ char *address = mr_strf("%s:%" PRId64, text(listener, "host"),
                                               mr_tree_get_int(listener, "port", 0));
        mr_tree_set_string(voter, "directory", directory);
        mr_tree_set_string(voter, "address", address);
        model_changed(r->kafka, "controller %d gets a vote", id);
}

/* Kafka removes any voter, also one that the majority needs. */
static void remove_voter(const SimRequest *r) {
        const int id = (int) mr_tree_get_int(r->body, "voter_id", -1);

        if (!mr_streq(text(mr_tree_get(r->cluster->voters, NUMBER_KEY(id)), "directory"),
                      text(r->body, "voter_directory_id")))
                return fail(r->response, VOTER_NOT_FOUND);
        mr_tree_remove(r->cluster->voters, NUMBER_KEY(id));
        model_changed(r->kafka, "controller %d loses its vote", id);
}

/* Its partitions keep the id among their replicas, but not as an eligible leader. */
static void unregister_broker(const SimRequest *r) {
        SimBroker *broker =
                broker_find(r->cluster, (int) mr_tree_get_int(r->body, "broker_id", -1));

        if (!broker)
                return fail(r->response, KAFKA_NOT_REGISTERED);
        broker_fence(r->kafka, r->cluster, broker);
        PARTITION_EACH (partition, r->cluster)
                partition->assignment.elr = sim_ids_without(&partition->assignment.elr, broker->id);
        if (!broker->process->has_ended)
                broker->process->failure = "it was unregistered";
        broker->process = NULL;
        model_changed(r->kafka, "broker %d is unregistered", broker->id);
}

static void accept_it(const SimRequest *r _unused_) {
}

SimHandler writes_handler(KafkaApi api) {
        static const SimHandler handlers[] = {
                [KAFKA_ADD_RAFT_VOTER] = add_voter,
                [KAFKA_ALTER_CLIENT_QUOTAS] = alter_quotas,
                [KAFKA_ALTER_PARTITION_REASSIGNMENTS] = alter_reassignments,
                [KAFKA_ALTER_REPLICA_LOG_DIRS] = alter_log_dirs,
                [KAFKA_ALTER_USER_SCRAM_CREDENTIALS] = users_alter,
                [KAFKA_CREATE_ACLS] = acls_create,
                [KAFKA_CREATE_PARTITIONS] = create_partitions,
                [KAFKA_CREATE_TOPICS] = create_topics,
                [KAFKA_DELETE_ACLS] = acls_delete,
                [KAFKA_DELETE_TOPICS] = delete_topics,
                [KAFKA_ELECT_LEADERS] = elect_leaders,
                [KAFKA_INCREMENTAL_ALTER_CONFIGS] = alter_configs,
                [KAFKA_REMOVE_RAFT_VOTER] = remove_voter,
                [KAFKA_UNREGISTER_BROKER] = unregister_broker,
                [KAFKA_UNREGISTER_CONTROLLER] = accept_it,
                [KAFKA_UPDATE_FEATURES] = update_features,
        };

        return api < MR_ELEMENTS(handlers) ? handlers[api] : NULL;
}
