/* What the controller does when brokers come and go, after ReplicationControlManager. */

#include "private.h"
#include "sim/world/hung.h"

#define SESSION_USEC (9 * SIM_SEC)
#define ZOOKEEPER_SESSION_USEC (18 * SIM_SEC)

SimBroker *broker_find(const SimCluster *cluster, int id) {
        if (!cluster)
                return NULL;
        SIM_EACH (broker, cluster->brokers)
                if (broker->id == id && broker->process)
                        return broker;
        return NULL;
}

static bool sends_heartbeats(const SimBroker *broker) {
        const SimProcess *process = broker->process;

        return process && process->is_ready && !process->has_ended && !process->is_frozen &&
               !process->is_cut_off;
}

SimProcess *broker_process(const SimCluster *cluster, int id) {
        const SimBroker *broker = broker_find(cluster, id);

        return broker && !broker->is_fenced && sends_heartbeats(broker) ? broker->process : NULL;
}

/* The option outlasts the broker. Single directories are not modelled. */
bool broker_is_cordoned(const SimCluster *cluster, int id) {
        return mr_streq(mr_tree_get_string(mr_tree_get(cluster->configs, NUMBER_KEY(id)),
                                           "cordoned.log.dirs"),
                        "*");
}

bool cluster_has_elr(const SimCluster *cluster) {
        return mr_tree_get_int(cluster->features, ELR_FEATURE, 0) > 0;
}

/* A KRaft controller does not see the options of single brokers. With ZooKeeper, the controller is
 * one of the brokers. */
static SimOptions options_of_controller(const SimKafkaTopic *topic) {
        const SimCluster *cluster = topic->cluster;

        SIM_EACH (broker, cluster->brokers)
                if (cluster->is_zookeeper && broker_process(cluster, broker->id))
                        return options_of(broker->process, topic);
        return (SimOptions){topic->config, NULL, mr_tree_get(cluster->configs, ""),
                            cluster->leader ? cluster->leader->file : NULL};
}

SimChange partition_unchanged(const SimPartition *partition) {
        const SimCluster *cluster = partition->topic->cluster;
        const SimOptions options = options_of_controller(partition->topic);
        const size_t minimum = options_minimum(options), n = partition->assignment.replicas.n;
        SimChange change = {
                .isr = partition->assignment.isr,
                .election = options_allow_unclean(options) ? SIM_ELECT_UNCLEAN : SIM_ELECT_ONLINE,
                .minimum = minimum < n ? minimum : n,
                .has_elr = cluster_has_elr(cluster),
        };

        SIM_EACH (broker, cluster->brokers)
                if (!broker->is_fenced && !replica_is_offline(partition, broker->id))
                        sim_ids_add(&change.acceptable, broker->id);
        return change;
}

static char *ids_text(const SimIds *ids) {
        MrBuf text = {};

        mr_buf_putc(&text, '[');
        for (size_t i = 0; i < ids->n; i++)
                mr_buf_printf(&text, "%s%d", i > 0 ? "," : "", ids->items[i]);
        mr_buf_putc(&text, ']');
        return mr_buf_take(&text);
}

static bool is_same(const SimIds *a, const SimIds *b) {
        return a->n == b->n && sim_ids_minus(a, b).n == 0;
}

void partition_change(SimKafka *kafka, SimPartition *partition, SimChange change) {
        SimAssignment *now = &partition->assignment;
        const SimAssignment before = *now;

        if (sim_assignment_change(now, change) && change.election == SIM_ELECT_UNCLEAN &&
            wishes_allow_unclean(kafka, partition->topic))
                partition->owed = (SimMessages){};
        if (now->leader == before.leader && is_same(&now->isr, &before.isr) &&
            is_same(&now->elr, &before.elr) && is_same(&now->replicas, &before.replicas))
                return;
        _cleanup_free_ char *replicas = ids_text(&now->replicas), *isr = ids_text(&now->isr),
                            *elr = ids_text(&now->elr);
        model_changed(kafka, "%s-%d on %s: leader %d, in sync %s, eligible %s",
                      partition->topic->name, partition->index, replicas, now->leader, isr, elr);
}

static void drop_replica(SimKafka *kafka, SimPartition *partition, int id, bool is_unclean) {
        SimChange change = partition_unchanged(partition);

        change.isr = sim_ids_without(&change.isr, id);
        change.acceptable = sim_ids_without(&change.acceptable, id);
        if (is_unclean)
                sim_ids_add(&change.unclean, id);
        partition_change(kafka, partition, change);
}

void broker_fence(SimKafka *kafka, SimCluster *cluster, SimBroker *broker) {
        if (broker->is_fenced)
                return;
        broker->is_fenced = true;
        model_changed(kafka, "broker %d is fenced", broker->id);
        PARTITION_EACH (partition, cluster)
                if (sim_ids_has(&partition->assignment.isr, broker->id))
                        drop_replica(kafka, partition, broker->id, false);
}

/* Every directory must have the mark of the broker's last shutdown. A start removes the marks. */
static bool take_clean_marks(const SimProcess *process, int64_t epoch) {
        bool is_clean = true;

        for (size_t i = 0; i < process->n_dirs; i++) {
                SimDisk *disk = process->dirs[i].disk;
                is_clean = is_clean && (process->dirs[i].is_offline || disk->clean_epoch == epoch);
                disk->clean_epoch = 0;
        }
        return is_clean;
}

/* Kafka gives an id to any process that asks, as soon as no other has a session for it. While it
 * recovers its logs, its ports are closed. With KRaft it is registered and fenced by then. */
static void enrol(SimKafka *kafka, SimCluster *cluster, SimProcess *process) {
        SimBroker *broker = broker_find(cluster, process->id);

        if ((broker && !broker->is_fenced) || (cluster->is_zookeeper && process_recovers(process)))
                return;
        process->is_ready = !process_recovers(process);
        if (broker && broker->process == process)
                return;
        if (!take_clean_marks(process, broker ? broker->epoch : -1) && cluster_has_elr(cluster))
                PARTITION_EACH (partition, cluster)
                        if (sim_ids_has(&partition->assignment.elr, process->id))
                                drop_replica(kafka, partition, process->id, true);
        broker = broker ?: SIM_APPEND(cluster->brokers, SimBroker);
        *broker = (SimBroker){.id = process->id,
                              .process = process,
                              .is_fenced = !process->is_ready,
                              .epoch = ++kafka->n_serials,
                              .heard_usec = kafka->sim->now};
        model_changed(kafka, "%s registers as broker %d", process->name, process->id);
}

static void elect(SimKafka *kafka, SimPartition *partition) {
        const SimIds isr = partition->assignment.isr;

        for (size_t i = 0; i < isr.n; i++)
                if (replica_is_offline(partition, isr.items[i]))
                        drop_replica(kafka, partition, isr.items[i], false);
        if (partition->assignment.leader == SIM_NOBODY)
                partition_change(kafka, partition, partition_unchanged(partition));
}

/* The thread that sends heartbeats needs no disk. A voter loses its quorum. */
static bool only_hangs(const SimKafka *kafka, const SimProcess *process) {
        return process && !process->has_ended && !process->is_voter &&
               sim_disk_hangs(kafka->sim, process->name);
}

void brokers_review(SimKafka *kafka, SimCluster *cluster) {
        const uint64_t now = kafka->sim->now,
                       session = cluster->is_zookeeper ? ZOOKEEPER_SESSION_USEC : SESSION_USEC;

        if (!cluster->leader)
                return;
        SIM_EACH (broker, cluster->brokers) {
                if (broker->is_fenced && sends_heartbeats(broker)) {
                        broker->is_fenced = false;
                        model_changed(kafka, "broker %d is back", broker->id);
                }
                if (broker_process(cluster, broker->id) || only_hangs(kafka, broker->process))
                        broker->heard_usec = now;
                else if (now - broker->heard_usec >= session)
                        broker_fence(kafka, cluster, broker);
                else if (!broker->is_fenced)
                        kafka->changed_usec = now; /* a session is running out */
        }
        RUNNING_EACH (process, kafka)
                if (process->is_broker && process->cluster == cluster && !process->failure &&
                    !process->is_ready && !process->is_frozen)
                        enrol(kafka, cluster, process);
        PARTITION_EACH (partition, cluster)
                elect(kafka, partition);
}

void sim_kafka_prefer_leaders(Sim *sim) {
        SIM_EACH (cluster, sim->kafka->clusters)
                PARTITION_EACH (partition, cluster) {
                        SimChange change = partition_unchanged(partition);
                        change.election = SIM_ELECT_PREFERRED;
                        if (cluster->leader)
                                partition_change(sim->kafka, partition, change);
                }
}
