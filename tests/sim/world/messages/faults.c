/* Faults of a process that goes on running, so that its platform sees nothing wrong. */

#include "private.h"

/* replica.high.watermark.checkpoint.interval.ms */
#define CHECKPOINT_USEC (5 * SIM_SEC)
/* broker.session.timeout.ms */
#define SESSION_MS 9000

/* --- stale metadata */

static void copy_topic(const SimKafkaTopic *topic, SimCluster *cluster) {
        SimKafkaTopic *copy = SIM_APPEND(cluster->topics, SimKafkaTopic);

        *copy = (SimKafkaTopic){.cluster = cluster, .name = mr_strdup(topic->name)};
        memcpy(copy->id, topic->id, sizeof(copy->id));
        SIM_EACH (partition, topic->partitions) {
                sim_topic_add_partition(copy, partition->assignment.replicas);
                copy->partitions.items[partition_at]->assignment = partition->assignment;
        }
}

/* Only the brokers and the partitions. */
static SimCluster *copy_metadata(const SimCluster *cluster) {
        SimCluster *copy = mr_new(SimCluster, 1);

        copy->is_zookeeper = cluster->is_zookeeper;
        memcpy(copy->id, cluster->id, sizeof(copy->id));
        SIM_EACH (broker, cluster->brokers)
                *SIM_APPEND(copy->brokers, SimBroker) = *broker;
        SIM_EACH (topic, cluster->topics)
                if (!topic->is_deleted)
                        copy_topic(topic, copy);
        return copy;
}

void sim_kafka_make_stale(Sim *sim, const char *node) {
        SimProcess *process = process_find(sim->kafka, node);

        if (!process || !process->is_broker || !process->cluster || process->stale)
                return;
        process->stale = copy_metadata(process->cluster);
        model_fault(sim->kafka, "%s gets no more metadata", node);
}

SimCluster *process_metadata(const SimProcess *process, KafkaApi api) {
        const bool is_cached = api == KAFKA_METADATA || api == KAFKA_DESCRIBE_CLUSTER ||
                               api == KAFKA_DESCRIBE_TOPIC_PARTITIONS;

        return is_cached && process->stale ? process->stale : process->cluster;
}

/* --- sessions */

static SimBroker *registration_of(const SimProcess *process) {
        SimBroker *broker = broker_find(process->cluster, process->id);

        return broker && broker->process == process ? broker : NULL;
}

void sim_kafka_expire(Sim *sim, const char *node) {
        SimProcess *process = process_find(sim->kafka, node);

        if (!process || !registration_of(process) || !process->cluster->leader)
                return;
        sim_kafka_make_stale(sim, node);
        process->is_cut_off = true;
        process->fetched_ms -= SESSION_MS; /* it has been silent for as long */
        model_fault(sim->kafka, "the session of %s expires", node);
        broker_fence(sim->kafka, process->cluster, registration_of(process));
}

void sim_kafka_freeze(Sim *sim, const char *node) {
        SimProcess *process = process_find(sim->kafka, node);

        if (!process)
                return;
        process->is_frozen = true;
        model_fault(sim->kafka, "%s is frozen", node);
}

void process_heal(SimKafka *kafka, SimProcess *process) {
        if (!process || !(process->is_frozen || process->stale))
                return;
        process->is_frozen = process->is_starved;
        process->is_cut_off = false;
        process->stale = cluster_free(process->stale);
        model_changed(kafka, "%s works again", process->name);
}

/* --- lost files */

void sim_kafka_lose_files(Sim *sim, const char *node) {
        SimProcess *process = process_find(sim->kafka, node);

        if (!process || !process->cluster || process->lost_files_usec > 0)
                return;
        process->lost_files_usec = sim->now;
        process->lost_files_epoch = process->cluster->epoch;
        for (size_t i = 0; i < process->n_dirs; i++)
                process->dirs[i].disk->is_unlinked = true;
        model_fault(sim->kafka, "%s loses its files", node);
}

/* Open files go on working. A broker fails at its next checkpoint, and a voter when it must record
 * an election. */
void process_check_files(const SimKafka *kafka, SimProcess *process) {
        if (process->lost_files_usec == 0)
                return;
        if (process->is_broker ? kafka->sim->now - process->lost_files_usec >= CHECKPOINT_USEC
                               : !process->cluster->leader ||
                                         process->cluster->epoch != process->lost_files_epoch)
                process->failure = "its files are gone";
}

void sim_kafka_make_stuck(Sim *sim, const char *node) {
        SimProcess *process = process_find(sim->kafka, node);

        if (!process)
                return;
        process->is_stuck = true;
        model_fault(sim->kafka, "%s serves no follower", node);
}
