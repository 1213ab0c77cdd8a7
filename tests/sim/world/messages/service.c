/* Service: no step of millrace, and no "ok to stop", makes a working quorum or partition
 * unavailable. A request to restart is no consent to that. Where too few replicas leave no choice,
 * or a fault came too late to be seen, the node must start again. */

#include "origins.h"
#include "private.h"
#include "sim/world/hung.h"

/* A fault after the user's last request may stay unseen for so long. */
#define UNSEEN_USEC (10 * SIM_SEC)
/* A broker's session must end before a second check can fail. */
#define START_AGAIN_USEC (45 * SIM_SEC)

size_t partition_count_copies(const SimPartition *partition) {
        const SimIds *isr = &partition->assignment.isr;
        size_t n = 0;

        for (size_t i = 0; i < isr->n; i++) {
                const SimProcess *process =
                        broker_process(partition->topic->cluster, isr->items[i]);
                n += process && !process->failure && !replica_is_offline(partition, process->id);
        }
        return n;
}

static size_t minimum_of(const SimPartition *partition) {
        const SimAssignment *a = &partition->assignment;
        const SimBroker *leader = broker_find(partition->topic->cluster, a->leader);
        const size_t minimum =
                leader ? options_minimum(options_of(leader->process, partition->topic)) : 1;

        return minimum < a->replicas.n ? minimum : a->replicas.n;
}

/* Only a controller can replace a leader or shrink an in-sync set. */
SimService partition_service(const SimPartition *partition) {
        const SimCluster *cluster = partition->topic->cluster;
        const size_t n = partition_count_copies(partition);

        if (n == 0 || (!cluster->leader && !log_of_leader(partition)))
                return SIM_SERVES_NOTHING;
        return n < minimum_of(partition) || (!cluster->leader && n < partition->assignment.isr.n)
                       ? SIM_SERVES_READS
                       : SIM_SERVES_WRITES;
}

/* --- a step */

void service_before(SimKafka *kafka) {
        if (!kafka->checks_service)
                return;
        SIM_EACH (cluster, kafka->clusters) {
                cluster->n_working_voters = quorum_count_if_working(kafka, cluster);
                PARTITION_EACH (partition, cluster)
                        partition->served = partition_service(partition);
        }
}

static bool needs_restart(const SimProcess *process) {
        for (size_t i = 0; process && i < process->n_dirs; i++)
                if (process->dirs[i].is_offline)
                        return true;
        return process && process->is_refused;
}

static bool is_stopped_by_hand(const SimKafka *kafka, const SimProcess *process) {
        const SimNode *node = sim_node(kafka->sim, process->name);

        return node && node->is_broken;
}

static bool is_fault_unseen(const SimKafka *kafka) {
        return kafka->fault_usec > 0 && kafka->sim->now - kafka->fault_usec < UNSEEN_USEC;
}

static bool has_choice(const SimPartition *partition, SimService now) {
        const SimAssignment *a = &partition->assignment;

        return a->replicas.n - a->adding.n >
               (now == SIM_SERVES_NOTHING ? 1 : minimum_of(partition));
}

/* Such a replica stays in sync by Kafka's account, so its partition has taken no write before. */
static bool hangs(SimKafka *kafka, const SimPartition *partition) {
        SIM_EACH (broker, partition->topic->cluster->brokers)
                if (broker->process && sim_ids_has(&partition->assignment.isr, broker->id) &&
                    sim_disk_hangs(kafka->sim, broker->process->name))
                        return true;
        return false;
}

static void check_partition(SimKafka *kafka, SimPartition *partition, const SimProcess *stopped,
                            const char *step) {
        const SimService now = partition_service(partition);

        if (now >= partition->served || partition->is_given_up || partition->topic->is_given_up ||
            wishes_skip_check(kafka) || (stopped && !stopped->is_broker && hangs(kafka, partition)))
                return;
        if (has_choice(partition, now) && !needs_restart(stopped) && !is_fault_unseen(kafka))
                sim_violated(kafka->sim, "Service: after %s, %s-%d %s", step,
                             partition->topic->name, partition->index,
                             now == SIM_SERVES_READS ? "takes no writes" : "has no leader");
        partition->stopped = stopped;
        partition->stopped_usec = kafka->sim->now;
}

void service_after(SimKafka *kafka, const SimProcess *stopped, const char *step) {
        if (!kafka->checks_service)
                return;
        SIM_EACH (cluster, kafka->clusters) {
                if (wishes_delete(kafka, cluster) || wishes_stop(kafka, cluster))
                        continue;
                if (stopped && stopped->cluster == cluster && wishes_hold(kafka, stopped->name) &&
                    !is_stopped_by_hand(kafka, stopped))
                        sim_violated(kafka->sim, "Service: %s is held, and yet stopped",
                                     stopped->name);
                const bool has_lost_quorum = cluster->n_working_voters > 0 &&
                                             quorum_count_if_working(kafka, cluster) == 0;
                if (has_lost_quorum && cluster->n_working_voters > 2 && !is_fault_unseen(kafka) &&
                    !wishes_resize_zookeeper(kafka, cluster))
                        sim_violated(kafka->sim, "Service: after %s, the quorum has no majority",
                                     step);
                if (has_lost_quorum)
                        continue;
                PARTITION_EACH (partition, cluster)
                        check_partition(kafka, partition, stopped, step);
        }
}

/* --- afterwards */

bool node_is_to_run(const SimKafka *kafka, const char *name) {
        const SimNode *node = sim_node(kafka->sim, name);

        if (sim_origin_has_vanished(kafka->sim, name))
                return false;
        return kafka->kubernetes && !node ? kubernetes_wants_pod(kafka, name)
                                          : node && (node->state != SIM_DOWN || node->is_broken);
}

static void review_partition(SimKafka *kafka, SimPartition *partition) {
        const char *name = partition->stopped->name;

        if (kafka->sim->now < partition->stopped->exits_usec) {
                partition->stopped_usec = kafka->sim->now;
                return;
        }
        if (node_is_to_run(kafka, name) || partition->is_given_up ||
            partition->topic->is_given_up || partition_service(partition) == SIM_SERVES_WRITES ||
            wishes_delete(kafka, partition->topic->cluster) || wishes_hold(kafka, name)) {
                partition->stopped = NULL;
                return;
        }
        if (wishes_rest(kafka, partition->stopped) ||
            wishes_stop(kafka, partition->topic->cluster)) {
                partition->stopped_usec = kafka->sim->now;
                return;
        }
        kafka->changed_usec = kafka->sim->now; /* the slip waits for the outcome */
        if (kafka->sim->now - partition->stopped_usec > START_AGAIN_USEC)
                sim_violated(
                        kafka->sim,
                        "Service: %s-%d needs %s, which millrace has stopped and does not start",
                        partition->topic->name, partition->index, name);
}

void service_review(SimKafka *kafka) {
        SIM_EACH (cluster, kafka->clusters)
                PARTITION_EACH (partition, cluster)
                        if (partition->stopped)
                                review_partition(kafka, partition);
}
