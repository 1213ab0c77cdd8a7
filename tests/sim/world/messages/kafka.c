/* The model as a whole: its clock, and its faults. */

#include "private.h"
#include "sim/world/hung.h"

#define TICK_USEC (500 * SIM_MSEC)

void model_changed(SimKafka *kafka, const char *format, ...) {
        va_list args;

        va_start(args, format);
        _cleanup_free_ char *text = mr_vstrf(format, args);
        va_end(args);
        sim_note(kafka->sim, "  %s", text);
        kafka->n_changes++;
        kafka->changed_usec = kafka->sim->now;
}

void model_fault(SimKafka *kafka, const char *format, ...) {
        va_list args;

        va_start(args, format);
        _cleanup_free_ char *text = mr_vstrf(format, args);
        va_end(args);
        model_changed(kafka, "fault: %s", text);
        kafka->fault_usec = kafka->sim->now;
}

void model_new_id(SimKafka *kafka, char ret[MR_KAFKA_ID_MAX]) {
        mr_derived_id(NUMBER_KEY(++kafka->n_serials), ret);
}

static void produce(SimKafka *kafka, SimPartition *partition) {
        if (kafka->has_producer && partition->sent_at != kafka->n_changes &&
            sim_partition_produce(kafka, partition, 0))
                partition->sent_at = kafka->n_changes;
}

static void tick(Sim *sim, void *data _unused_) {
        SimKafka *kafka = sim->kafka;

        if (sim->is_ending)
                return;
        RUNNING_EACH (process, kafka)
                process_check_disks(kafka, process);
        if (kafka->kubernetes)
                kubernetes_review(kafka);
        if (!kafka->kubernetes || sim->peer)
                sim_hosts_review(kafka);
        wishes_review(kafka);
        ledger_forgive(kafka);
        quorum_review(kafka);
        SIM_EACH (cluster, kafka->clusters) {
                brokers_review(kafka, cluster);
                if (kafka->observe)
                        kafka->observe(sim, kafka->observer);
                PARTITION_EACH (partition, cluster) {
                        partition_review(kafka, partition);
                        produce(kafka, partition);
                }
        }
        ledger_check(kafka);
        restarts_review(kafka);
        service_review(kafka);
        truth_review(kafka);
        load_review(kafka);
        sim_at(sim,
               kafka->busy_usec > kafka->changed_usec + LONG_TICK_USEC ? LONG_TICK_USEC : TICK_USEC,
               tick, NULL);
}

void sim_kafka_init(Sim *sim, SimPlatform platform) {
        SimKafka *kafka = sim->kafka = mr_new(SimKafka, 1);

        *kafka = (SimKafka){.sim = sim,
                            .documents = mr_tree_new_map(),
                            .origins = mr_tree_new_map(),
                            .has_producer = true};
        kafka->subscription = store_subscribe(sim->store, wishes_follow, kafka);
        if (platform != SIM_HOSTS)
                kubernetes_init(sim, platform == SIM_OPENSHIFT ? "openshift" : "kubernetes");
        sim_at(sim, TICK_USEC, tick, NULL);
}

static void collect(void *userdata, const StoreEvent *event) {
        _cleanup_(mr_tree_freep) MrTree *resource = event->json ? mr_json_parse(event->json) : NULL;

        if (!event->is_status_only && mr_tree_find(resource, "metadata.deletionTimestamp", false))
                kubernetes_collect(userdata,
                                   mr_tree_string(mr_tree_find(resource, "metadata.uid", false)));
}

void sim_kafka_add_pods(Sim *peer) {
        store_unsubscribe(TAKE(peer->kafka->subscription));
        peer->subscription = store_subscribe(peer->store, collect, peer->kafka);
        kubernetes_init(peer, "openshift");
}

static bool is_in_pod(Sim *sim, const char *node) {
        return sim->kafka->kubernetes && !sim_node(sim, node);
}

bool sim_kafka_calm(Sim *sim, int64_t calm_sec, int64_t sec) {
        const uint64_t limit = sim->now + (uint64_t) sec * SIM_SEC;

        sim->kafka->changed_usec = sim->now;
        while (!sim->violation && sim->now < limit) {
                sim_run(sim, SIM_SEC);
                if (sim->now - sim->kafka->changed_usec >= (uint64_t) calm_sec * SIM_SEC &&
                    sim->now - sim->kafka->busy_usec >= (uint64_t) calm_sec * SIM_SEC)
                        return !sim->violation;
        }
        return false;
}

void sim_kafka_take_down(Sim *sim, const char *node, bool is_clean) {
        sim_note(sim, "fault: %s is %s", node, is_clean ? "stopped" : "killed");
        sim->kafka->fault_usec = sim->now;
        sim->is_fault = true;
        if (is_in_pod(sim, node))
                kubernetes_take_down(sim->kafka, node, is_clean);
        else
                hosts_take_down(sim, node, is_clean);
        sim->is_fault = false;
}

void sim_kafka_heal(Sim *sim, const char *node) {
        SIM_EACH (disk, sim->kafka->disks)
                if (mr_streq(disk->node, node)) {
                        disk->is_offline = disk->is_broken;
                        disk->foreign_bytes = 0;
                }
        if (!sim_disk_hangs(sim, node))
                process_heal(sim->kafka, process_find(sim->kafka, node));
        if (is_in_pod(sim, node))
                kubernetes_heal(sim->kafka, node);
        else
                hosts_heal(sim, node);
}

SimDisk *sim_kafka_disk(Sim *sim, const char *node, size_t i) {
        SIM_EACH (disk, sim->kafka->disks)
                if (!disk->is_gone && mr_streq(disk->node, node) && i-- == 0)
                        return disk;
        return NULL;
}

/* What only this disk had is lost through the fault, and not through millrace. */
void sim_kafka_wipe(Sim *sim, SimDisk *disk) {
        const bool was_given_up = disk->is_given_up;

        model_fault(sim->kafka, "%s loses its data", disk->name);
        disk->is_given_up = true;
        ledger_forgive(sim->kafka);
        disk->is_given_up = was_given_up;
        disk_erase(sim->kafka, disk);
}

SimPartition *sim_kafka_partition(Sim *sim, const char *topic, int index) {
        SimPartition *found = NULL;

        SIM_EACH (cluster, sim->kafka->clusters)
                PARTITION_EACH (partition, cluster)
                        if (partition->index == index && mr_streq(partition->topic->name, topic))
                                found = partition;
        return found;
}

static void topic_free(SimKafkaTopic *topic) {
        SIM_EACH (partition, topic->partitions) {
                SIM_EACH (log, partition->logs)
                        free(log);
                free(partition->logs.items);
                free(partition);
        }
        free(topic->partitions.items);
        mr_tree_free(topic->config);
        free(topic->name);
        free(topic);
}

SimCluster *cluster_free(SimCluster *cluster) {
        if (!cluster)
                return NULL;
        SIM_EACH (topic, cluster->topics)
                topic_free(topic);
        SIM_EACH (broker, cluster->brokers)
                free(broker);
        free(cluster->topics.items);
        free(cluster->brokers.items);
        mr_tree_free(cluster->voters);
        mr_tree_free(cluster->fetched);
        mr_tree_free(cluster->features);
        mr_tree_free(cluster->configs);
        mr_tree_free(cluster->quotas);
        mr_tree_free(cluster->users);
        mr_tree_free(cluster->acls);
        free(cluster->owner);
        free(cluster);
        return NULL;
}

static void process_free(SimProcess *process) {
        for (size_t i = 0; i < process->n_dirs; i++)
                free(process->dirs[i].path);
        cluster_free(process->stale);
        mr_tree_free(process->file);
        mr_tree_free(process->loggers);
        mr_tree_free(process->listed);
        free(process->name);
        free(process->owner);
        free(process->version);
        free(process);
}

void sim_kafka_free(SimKafka *kafka) {
        if (!kafka)
                return;
        SIM_EACH (cluster, kafka->clusters)
                cluster_free(cluster);
        SIM_EACH (process, kafka->processes)
                process_free(process);
        SIM_EACH (disk, kafka->disks) {
                mr_tree_free(disk->founders);
                free(disk->name);
                free(disk->node);
                free(disk);
        }
        free(kafka->clusters.items);
        free(kafka->processes.items);
        free(kafka->disks.items);
        kubernetes_free(kafka->kubernetes);
        store_unsubscribe(kafka->subscription);
        mr_tree_free(kafka->documents);
        mr_tree_free(kafka->origins);
        mr_tree_free(kafka->aside);
        mr_tree_free(kafka->taken_ports);
        mr_tree_free(kafka->status);
        mr_buf_done(&kafka->outage.scrapes);
        free(kafka);
}
