/* The answers of a broker to requests that change nothing. */

#include "base/clock.h"
#include "kafka/configs.h"
#include "kafka/wire/errors.h"
#include "private.h"

#define LEADER_NOT_AVAILABLE 5
#define NOT_LEADER 6
#define STORAGE_ERROR 56
#define OF_CONTROLLERS 2
#define METADATA_END 100000

MrTree *ids_tree(const SimIds *ids) {
        MrTree *list = mr_tree_new_list();

        for (size_t i = 0; i < ids->n; i++)
                mr_tree_append(list, mr_tree_new_int(ids->items[i]));
        return list;
}

/* As the listener for replication advertises it. */
static char *host_of(const SimProcess *process) {
        static const char prefix[] = "REPLICATION-9091://";
        const char *item =
                strstr(mr_tree_get_string(process->file, "advertised.listeners") ?: "", prefix);

        if (!item)
                return mr_strdup(process->name);
        item += strlen(prefix);
        return mr_strndup(item, strcspn(item, ":"));
}

static MrTree *add_broker(MrTree *response, const char *key, const SimProcess *process) {
        _cleanup_free_ char *host = host_of(process);
        MrTree *entry = tree_add_named(response, "brokers", "host", host);

        mr_tree_set_int(entry, key, process->id);
        tree_carry(entry, "rack", process->file, "broker.rack");
        return entry;
}

static void add_partition(const SimPartition *partition, MrTree *topic) {
        const SimAssignment *a = &partition->assignment;
        MrTree *entry = tree_add(topic, "partitions");
        SimIds offline = {};

        for (size_t i = 0; i < a->replicas.n; i++) {
                const SimBroker *broker =
                        broker_find(partition->topic->cluster, a->replicas.items[i]);
                if (!broker || broker->is_fenced || replica_is_offline(partition, broker->id))
                        sim_ids_add(&offline, a->replicas.items[i]);
        }
        mr_tree_set_int(entry, "error_code", a->leader == SIM_NOBODY ? LEADER_NOT_AVAILABLE : 0);
        mr_tree_set_int(entry, "partition_index", partition->index);
        mr_tree_set_int(entry, "leader_id", a->leader);
        mr_tree_set_int(entry, "leader_epoch", a->epoch);
        mr_tree_set(entry, "replica_nodes", ids_tree(&a->replicas));
        mr_tree_set(entry, "isr_nodes", ids_tree(&a->isr));
        mr_tree_set(entry, "offline_replicas", ids_tree(&offline));
        mr_tree_set(entry, "eligible_leader_replicas", ids_tree(&a->elr));
        mr_tree_set(entry, "last_known_elr",
                    ids_tree(&(SimIds){{a->last_leader}, a->last_leader != SIM_NOBODY}));
}

static void add_topics(const SimRequest *r) {
        const MrTree *wanted = mr_tree_get(r->body, "topics");

        SIM_EACH (topic, r->cluster->topics) {
                if (topic->is_deleted ||
                    (mr_tree_size(wanted) > 0 && !mr_tree_element(wanted, "name", topic->name)))
                        continue;
                MrTree *entry = tree_add_named(r->response, "topics", "name", topic->name);
                mr_tree_set_string(entry, "topic_id", topic->id);
                SIM_EACH (partition, topic->partitions)
                        add_partition(partition, entry);
        }
        MR_TREE_EACH (topic, wanted) {
                const char *name = mr_tree_get_string(topic, "name");
                if (!topic_find(r->cluster, name))
                        mr_tree_set_int(tree_add_named(r->response, "topics", "name", name),
                                        "error_code", KAFKA_UNKNOWN_TOPIC);
        }
}

static void metadata(const SimRequest *r) {
        mr_tree_set_string(r->response, "cluster_id", r->cluster->id);
        SIM_EACH (broker, r->cluster->brokers) {
                if (broker->is_fenced)
                        continue;
                add_broker(r->response, "node_id", broker->process);
                mr_tree_set_int(r->response, "controller_id", broker->id);
        }
        if (!r->cluster->is_cold)
                add_topics(r);
}

/* The model has this only where a cluster can move between daemons. */
bool controller_is_remembered(const SimKafka *kafka, const SimCluster *cluster,
                              const SimProcess *process) {
        const SimProcess *last = NULL;

        if (!kafka->sim->peer || !process->has_ended ||
            mr_tree_get_int(cluster->features, "metadata.version", 0) >= level_of("4.4"))
                return false;
        SIM_EACH (other, kafka->processes)
                if (other->is_voter && other->cluster == cluster && other->id == process->id)
                        last = other;
        return last == process;
}

static void describe_cluster(const SimRequest *r) {
        const bool of_controllers = mr_tree_get_int(r->body, "endpoint_type", 0) == OF_CONTROLLERS,
                   with_fenced = mr_tree_get_bool(r->body, "include_fenced_brokers", false) &&
                                 !mr_starts_with(r->process->version, "3.");

        mr_tree_set_string(r->response, "cluster_id", r->cluster->id);
        RUNNING_EACH (process, r->kafka)
                if (of_controllers && process->is_voter && process->cluster == r->cluster)
                        add_broker(r->response, "broker_id", process);
        SIM_EACH (process, r->kafka->processes)
                if (of_controllers && controller_is_remembered(r->kafka, r->cluster, process))
                        add_broker(r->response, "broker_id", process);
        SIM_EACH (broker, r->cluster->brokers)
                if (!of_controllers && broker->process && (with_fenced || !broker->is_fenced))
                        mr_tree_set_bool(add_broker(r->response, "broker_id", broker->process),
                                         "is_fenced", broker->is_fenced);
}

static void add_fetcher(MrTree *entry, int id, const char *directory, bool is_there, int64_t ms) {
        mr_tree_set_int(entry, "replica_id", id);
        mr_tree_set_string(entry, "replica_directory_id", directory);
        mr_tree_set_int(entry, "log_end_offset", is_there ? METADATA_END : ms < 0 ? -1 : 1);
        mr_tree_set_int(entry, "last_fetch_timestamp", ms);
        mr_tree_set_int(entry, "last_caught_up_timestamp", ms);
}

static void describe_quorum(const SimRequest *r) {
        const SimCluster *cluster = r->cluster;
        MrTree *entry = tree_add(tree_add_named(r->response, "topics", "topic_name", "metadata"),
                                 "partitions");

        if (!cluster->leader)
                return (void) mr_tree_set_int(entry, "error_code", NOT_LEADER);
        const MrTree *voters = quorum_voters(cluster->leader);

        mr_tree_set_int(entry, "leader_id", cluster->leader->id);
        mr_tree_set_int(entry, "leader_epoch", cluster->epoch);
        mr_tree_set_int(entry, "high_watermark", METADATA_END);
        MR_TREE_EACH (voter, voters) {
                const char *id = mr_tree_key(voters, voter_at);
                add_fetcher(tree_add(entry, "current_voters"), atoi(id),
                            mr_tree_get_string(voter, "directory"),
                            quorum_voter(r->kafka, cluster, id),
                            mr_tree_get_int(cluster->fetched, id, -1));
        }
        RUNNING_EACH (process, r->kafka)
                if (process->cluster == cluster &&
                    quorum_voter(r->kafka, cluster, NUMBER_KEY(process->id)) != process)
                        add_fetcher(
                                tree_add(entry, "observers"), process->id, process->home->directory,
                                !process->is_frozen && !process->is_cut_off, process->fetched_ms);
}

static void api_versions(const SimRequest *r) {
        mr_tree_set_int(r->response, "finalized_features_epoch", 0);
        MR_TREE_EACH (level, r->cluster->features)
                mr_tree_set(tree_add_named(r->response, "finalized_features", "name",
                                           mr_tree_key(r->cluster->features, level_at)),
                            "max_version_level", mr_tree_copy(level));
}

static void describe_configs(const SimRequest *r) {
        MR_TREE_EACH_IN (resource, r->body, "resources") {
                const char *name = mr_tree_get_string(resource, "resource_name");
                const int64_t type = mr_tree_get_int(resource, "resource_type", 0);
                const SimKafkaTopic *topic =
                        type == CONFIGS_OF_TOPIC ? topic_find(r->cluster, name) : NULL;
                MrTree *result = tree_add_named(r->response, "results", "resource_name", name);
                SimOptions options = options_of(r->process, topic);
                mr_tree_set_int(result, "resource_type", type);
                if (type == CONFIGS_OF_LOGGERS)
                        options = (SimOptions){.broker = r->process->loggers};
                else if (mr_is_empty(name))
                        options = (SimOptions){.cluster = options.cluster};
                if (type == CONFIGS_OF_TOPIC && !topic)
                        mr_tree_set_int(result, "error_code", KAFKA_UNKNOWN_TOPIC);
                else
                        options_describe(options, resource,
                                         mr_tree_get_bool(r->body, "include_synonyms", false),
                                         result);
        }
}

static MrTree *add_entry(MrTree *holder, const SimPartition *partition) {
        const char *name = partition->topic->name;
        MrTree *entry = tree_add(mr_tree_element(mr_tree_get(holder, "topics"), "name", name)
                                         ?: tree_add_named(holder, "topics", "name", name),
                                 "partitions");

        mr_tree_set_int(entry, "partition_index", partition->index);
        return entry;
}

static void describe_dir(const SimRequest *r, const SimDir *dir) {
        MrTree *result = tree_add_named(r->response, "results", "log_dir", dir->path);
        const int64_t usable = dir->disk->size - disk_used(r->kafka, dir->disk);

        if (dir->is_offline)
                return (void) mr_tree_set_int(result, "error_code", STORAGE_ERROR);
        mr_tree_set_bool(result, "is_cordoned", broker_is_cordoned(r->cluster, r->process->id));
        mr_tree_set_int(result, "total_bytes", dir->disk->size);
        mr_tree_set_int(result, "usable_bytes", usable > 0 ? usable : 0);
        PARTITION_EACH (partition, r->cluster) {
                const SimLog *log = log_find(partition, r->process);
                if (mr_tree_get(r->body, "topics") || !log ||
                    (log->disk != dir->disk && log->future != dir->disk))
                        continue;
                MrTree *entry = add_entry(result, partition);
                mr_tree_set_int(entry, "partition_size", log_bytes(partition, log));
                mr_tree_set_bool(entry, "is_future_key", log->disk != dir->disk);
        }
}

static void describe_log_dirs(const SimRequest *r) {
        for (size_t i = 0; i < r->process->n_dirs; i++)
                describe_dir(r, &r->process->dirs[i]);
}

static void list_reassignments(const SimRequest *r) {
        PARTITION_EACH (partition, r->cluster) {
                const SimAssignment *a = &partition->assignment;
                if (a->adding.n + a->removing.n == 0)
                        continue;
                MrTree *entry = add_entry(r->response, partition);
                mr_tree_set(entry, "replicas", ids_tree(&a->replicas));
                mr_tree_set(entry, "adding_replicas", ids_tree(&a->adding));
                mr_tree_set(entry, "removing_replicas", ids_tree(&a->removing));
        }
}

/* A log starts at 0. Of a time, it tells only whether the last message is as new. */
static int64_t offset_at(const SimPartition *partition, const SimLog *log, int64_t time) {
        const int last = partition->n_acknowledged - 1;

        if (time < 0)
                return time == -2 ? 0 : log->end;
        return last >= 0 && last < SIM_MESSAGES_MAX && partition->times[last] * 1000 >= time
                       ? log->end - 1
                       : -1;
}

/* Any replica answers, as for a debugging client. */
static void list_offsets(const SimRequest *r) {
        PARTITION_EACH (partition, r->cluster) {
                const MrTree *topic = mr_tree_element(mr_tree_get(r->body, "topics"), "name",
                                                      partition->topic->name);
                const SimLog *log = log_find(partition, r->process);
                MR_TREE_EACH_IN (asked, topic, "partitions") {
                        if (mr_tree_get_int(asked, "partition_index", -1) != partition->index)
                                continue;
                        MrTree *entry = add_entry(r->response, partition);
                        if (replica_is_offline(partition, r->process->id))
                                mr_tree_set_int(entry, "error_code", STORAGE_ERROR);
                        else if (!log)
                                mr_tree_set_int(entry, "error_code", NOT_LEADER);
                        else
                                mr_tree_set_int(entry, "offset",
                                                offset_at(partition, log,
                                                          mr_tree_get_int(asked, "timestamp", -1)));
                        /* Only the record with the newest timestamp comes with its own epoch. */
                        mr_tree_set_int(entry, "leader_epoch",
                                        log && mr_tree_get_int(asked, "timestamp", -1) == -3
                                                ? log->epoch
                                                : partition->assignment.epoch);
                }
        }
}

static void describe_quotas(const SimRequest *r) {
        MrTree *entry = tree_add(r->response, "entries");

        mr_tree_set(tree_add_named(entry, "entity", "entity_type", "user"), "entity_name", NULL);
        MR_TREE_EACH (value, r->cluster->quotas)
                mr_tree_set(tree_add_named(entry, "values", "key",
                                           mr_tree_key(r->cluster->quotas, value_at)),
                            "value", mr_tree_copy(value));
}

/* No client has a group. */
static void list_groups(const SimRequest *r _unused_) {
}

SimHandler reads_handler(KafkaApi api) {
        static const SimHandler handlers[] = {
                [KAFKA_API_VERSIONS] = api_versions,
                [KAFKA_DESCRIBE_ACLS] = acls_describe,
                [KAFKA_DESCRIBE_CLIENT_QUOTAS] = describe_quotas,
                [KAFKA_DESCRIBE_CLUSTER] = describe_cluster,
                [KAFKA_DESCRIBE_CONFIGS] = describe_configs,
                [KAFKA_DESCRIBE_LOG_DIRS] = describe_log_dirs,
                [KAFKA_DESCRIBE_QUORUM] = describe_quorum,
                [KAFKA_DESCRIBE_TOPIC_PARTITIONS] = add_topics,
                [KAFKA_DESCRIBE_USER_SCRAM_CREDENTIALS] = users_describe,
                [KAFKA_LIST_GROUPS] = list_groups,
                [KAFKA_LIST_OFFSETS] = list_offsets,
                [KAFKA_LIST_PARTITION_REASSIGNMENTS] = list_reassignments,
                [KAFKA_METADATA] = metadata,
        };

        return api < MR_ELEMENTS(handlers) ? handlers[api] : NULL;
}
