/* What brokers do with their logs: create, append, fetch, truncate, expire and delete. */

#include "private.h"
#include "sim/world/clocks.h"

/* In ticks. */
#define CATCH_UP 2
#define COPY 8

SimKafkaTopic *topic_find(const SimCluster *cluster, const char *name) {
        SIM_EACH (topic, cluster->topics)
                if (!topic->is_deleted && mr_streq(topic->name, name))
                        return topic;
        return NULL;
}

void sim_topic_add_partition(SimKafkaTopic *topic, SimIds replicas) {
        SimPartition *partition = SIM_APPEND(topic->partitions, SimPartition);

        partition->topic = topic;
        partition->index = (int) topic->partitions.n - 1;
        partition->assignment = (SimAssignment){.replicas = replicas,
                                                .isr = replicas,
                                                .leader = replicas.items[0],
                                                .last_leader = SIM_NOBODY};
}

static int compare_ids(const void *a, const void *b) {
        return *(const int *) a - *(const int *) b;
}

static SimIds unfenced(const SimCluster *cluster) {
        SimIds ids = {};

        SIM_EACH (broker, cluster->brokers)
                if (!broker->is_fenced && !broker_is_cordoned(cluster, broker->id))
                        sim_ids_add(&ids, broker->id);
        qsort(ids.items, ids.n, sizeof(*ids.items), compare_ids);
        return ids;
}

/* Round robin. The first partition begins at the highest id, which a scale-down removes first. */
bool topic_grow(SimKafkaTopic *topic, int n, int factor) {
        const SimIds ids = unfenced(topic->cluster);

        if (ids.n == 0 || (size_t) factor > ids.n)
                return false;
        for (size_t i = topic->partitions.n; i < (size_t) n; i++) {
                SimIds replicas = {};
                for (size_t k = 0; k < (size_t) factor; k++)
                        sim_ids_add(&replicas, ids.items[ids.n - 1 - (i + k) % ids.n]);
                sim_topic_add_partition(topic, replicas);
        }
        return true;
}

SimKafkaTopic *sim_topic_create(SimKafka *kafka, SimCluster *cluster, const char *name, int n,
                                int factor) {
        if ((size_t) factor > unfenced(cluster).n)
                return NULL;
        SimKafkaTopic *topic = SIM_APPEND(cluster->topics, SimKafkaTopic);

        *topic = (SimKafkaTopic){.cluster = cluster,
                                 .name = mr_strdup(name),
                                 .config = mr_tree_new_map(),
                                 .wished_ms = FOREVER};
        model_new_id(kafka, topic->id);
        if (factor > 0)
                (void) topic_grow(topic, n, factor);
        model_changed(kafka, "topic %s is created", name);
        return topic;
}

/* --- where a replica is */

static const SimDir *dir_of(const SimProcess *process, const SimDisk *disk) {
        for (size_t i = 0; i < process->n_dirs; i++)
                if (process->dirs[i].disk == disk)
                        return &process->dirs[i];
        return NULL;
}

/* A volume that returns may have an older copy. The metadata names the newer one. */
SimLog *log_find(const SimPartition *partition, const SimProcess *process) {
        SimLog *newest = NULL;

        SIM_EACH (log, partition->logs)
                if (process && dir_of(process, log->disk) &&
                    (!newest || log->used_usec > newest->used_usec))
                        newest = log;
        return newest;
}

/* While a directory is offline, a broker creates no log that it may have had there. */
bool replica_is_offline(const SimPartition *partition, int id) {
        const SimProcess *process = broker_process(partition->topic->cluster, id);
        const SimLog *log = log_find(partition, process);

        if (log)
                return dir_of(process, log->disk)->is_offline;
        for (size_t i = 0; process && i < process->n_dirs; i++)
                if (process->dirs[i].is_offline && partition->n_acknowledged > 0 &&
                    !sim_ids_has(&partition->assignment.adding, id))
                        return true;
        return false;
}

static SimLog *online_log(const SimPartition *partition, int id) {
        return replica_is_offline(partition, id)
                       ? NULL
                       : log_find(partition, broker_process(partition->topic->cluster, id));
}

SimLog *log_of_leader(const SimPartition *partition) {
        return online_log(partition, partition->assignment.leader);
}

static size_t count_logs(const SimCluster *cluster, const SimDisk *disk) {
        size_t n = 0;

        PARTITION_EACH (partition, cluster)
                SIM_EACH (log, partition->logs)
                        n += log->disk == disk;
        return n;
}

static void create_log(SimPartition *partition, const SimProcess *process) {
        const SimCluster *cluster = partition->topic->cluster;
        SimDisk *best = NULL;

        for (size_t i = 0; i < process->n_dirs; i++) {
                const SimDir *dir = &process->dirs[i];
                if (!dir->is_offline &&
                    (!best || count_logs(cluster, dir->disk) < count_logs(cluster, best)))
                        best = dir->disk;
        }
        SIM_APPEND(partition->logs, SimLog)->disk = best;
}

static void keep_log(SimKafka *kafka, SimPartition *partition, const SimProcess *process) {
        SimLog *log = log_find(partition, process);

        if (replica_is_offline(partition, process->id))
                return;
        if (!sim_ids_has(&partition->assignment.replicas, process->id)) {
                if (log)
                        log->disk = NULL;
                return;
        }
        if (!log)
                return create_log(partition, process);
        log->used_usec = kafka->sim->now;
        messages_drop_older(&log->messages, partition,
                            options_retention_ms(options_of(process, partition->topic)));
        if (!log->future || !dir_of(process, log->future) || ++log->n_copies < COPY)
                return;
        log->disk = TAKE(log->future);
        model_changed(kafka, "%s-%d is on %s now", partition->topic->name, partition->index,
                      log->disk->name);
}

/* --- replication */

/* A leader throttles every replica that is out of sync, whether it is new or not. */
static bool is_starved(const SimKafka *kafka, const SimPartition *partition, int id) {
        _cleanup_free_ char *list = mr_strf(",%s,", mr_tree_get_string(
                                                            partition->topic->config,
                                                            "leader.replication.throttled.replicas")
                                                            ?: ""),
                            *pair = mr_strf(",%d:%d,", partition->index,
                                            partition->assignment.leader);
        const SimProcess *follower = broker_process(partition->topic->cluster, id);

        if (follower && kafka->kubernetes && has_neighbour(kafka, follower->name, "noise"))
                return true;
        return kafka->is_slow &&
               (sim_ids_has(&partition->assignment.adding, id) || strstr(list, pair));
}

/* A follower truncates to where its leader epochs agree with the leader's, and fetches the rest.
 * So it ends as a copy of the leader, even of an empty one. */
static void fetch(SimKafka *kafka, SimPartition *partition, const SimLog *leading, int id) {
        SimAssignment *assignment = &partition->assignment;
        SimLog *log = online_log(partition, id);
        const bool is_in_sync = sim_ids_has(&assignment->isr, id);

        if (!log)
                return;
        if (!is_in_sync && is_starved(kafka, partition, id))
                return log_end_catch_up(log);
        if (!is_in_sync &&
            ++log->n_fetches < (sim_ids_has(&assignment->adding, id) ? COPY : CATCH_UP))
                return;
        if (!is_in_sync && load_holds_back(kafka, partition, log))
                return;
        log_end_catch_up(log);
        log->messages = leading->messages;
        log->end = leading->end;
        log->epoch = leading->epoch;
        log->n_fetches = 0;
        if (is_in_sync || !partition->topic->cluster->leader)
                return;

        SimChange change = partition_unchanged(partition);
        sim_ids_add(&change.isr, id);
        partition_change(kafka, partition, change);
}

/* Returns whether no follower can fetch. The leader then drops them from the in-sync set. */
static bool shed_followers(SimKafka *kafka, SimPartition *partition) {
        const SimCluster *cluster = partition->topic->cluster;
        const SimProcess *leader = broker_process(cluster, partition->assignment.leader);

        if (!leader || (!leader->is_refused && !leader->is_stuck))
                return false;
        SimChange change = partition_unchanged(partition);
        change.isr = (SimIds){};
        sim_ids_add(&change.isr, leader->id);
        if (cluster->leader && partition->assignment.isr.n > 1)
                partition_change(kafka, partition, change);
        return true;
}

void partition_review(SimKafka *kafka, SimPartition *partition) {
        const SimCluster *cluster = partition->topic->cluster;

        SIM_EACH (broker, cluster->brokers)
                if (!broker->is_fenced && broker_process(cluster, broker->id))
                        keep_log(kafka, partition, broker->process);
        if (shed_followers(kafka, partition))
                return;
        for (size_t i = 0; i < partition->assignment.replicas.n; i++) {
                const SimLog *leading = log_of_leader(partition);
                const int id = partition->assignment.replicas.items[i];
                if (leading && id != partition->assignment.leader)
                        fetch(kafka, partition, leading, id);
        }
}

static bool can_append(const SimKafka *kafka, const SimLog *log) {
        if (log && disk_used(kafka, log->disk) + SIM_MESSAGE_BYTES > log->disk->size)
                log->disk->is_offline = true;
        return log && !log->disk->is_offline && !log->disk->is_gone;
}

bool sim_partition_produce(SimKafka *kafka, SimPartition *partition, int64_t age_sec) {
        const SimAssignment *a = &partition->assignment;
        const SimProcess *leader = broker_process(partition->topic->cluster, a->leader);
        const int serial = partition->n_acknowledged;

        if (!leader || serial == SIM_MESSAGES_MAX)
                return false;
        const size_t minimum = options_minimum(options_of(leader, partition->topic));
        if (a->isr.n < minimum && a->isr.n < a->replicas.n)
                return false;
        for (size_t i = 0; i < a->isr.n; i++)
                if (!can_append(kafka, online_log(partition, a->isr.items[i])))
                        return false;
        for (size_t i = 0; i < a->isr.n; i++) {
                SimLog *log = online_log(partition, a->isr.items[i]);
                messages_add(&log->messages, serial);
                log->end++;
                log->epoch = a->epoch;
        }
        partition->times[serial] = sim_true_sec() - age_sec;
        messages_add(&partition->owed, serial);
        partition->n_acknowledged++;
        kafka->n_acknowledged++;
        return true;
}
