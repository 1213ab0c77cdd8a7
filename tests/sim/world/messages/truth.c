/* Truth: when the verdict is Healthy, clients can write and read every partition. And `millctl
 * wait` does not succeed while a step of millrace has left a partition offline. */

#include "private.h"

#define NOTICE_USEC (30 * SIM_SEC)
#define NOTICE_DISK_USEC (60 * SIM_SEC)

static bool has_failed_disk(const SimKafka *kafka) {
        SIM_EACH (disk, kafka->disks)
                if (!disk->is_gone && (disk->is_offline || disk->foreign_bytes > 0))
                        return true;
        return false;
}

void truth_review(SimKafka *kafka) {
        Sim *sim = kafka->sim;

        if (!kafka->checks_truth)
                return;
        if (!kafka->status)
                kafka->status = sim_status(sim, "Kafka", "c") ?: mr_tree_new_map();
        _cleanup_free_ char *why = sim_clients_obstacle(sim, kafka->status);

        pages_review(kafka, why);
        if (!why)
                kafka->served_usec = sim->now;
        if (!why || !mr_streq(mr_tree_string(mr_tree_find(kafka->status, "verdict.state", false)),
                              "Healthy"))
                return;
        kafka->changed_usec = sim->now; /* the slip waits for the outcome */
        if (sim->now - kafka->served_usec >
            (has_failed_disk(kafka) ? NOTICE_DISK_USEC : NOTICE_USEC))
                sim_violated(sim, "Truth: the verdict is Healthy, but %s", why);
}

void sim_truth_of_wait(Sim *sim) {
        SIM_EACH (cluster, sim->kafka->clusters)
                PARTITION_EACH (partition, cluster)
                        if (sim->kafka->checks_truth && partition->stopped &&
                            partition_service(partition) == SIM_SERVES_NOTHING)
                                sim_violated(sim,
                                             "Truth: wait succeeds, but %s-%d is offline since "
                                             "millrace stopped %s",
                                             partition->topic->name, partition->index,
                                             partition->stopped->name);
}
