/* What a user gives up with a command. An approval covers what its text shows, and no more. */

#include <ctype.h>

#include "objects.h"

static bool is_on(const SimPartition *partition, const char *node) {
        return sim_ids_has(&partition->assignment.replicas, atoi(strrchr(node, '-') + 1));
}

static bool is_named(const SimPartition *partition, const char *text) {
        _cleanup_free_ char *name = mr_strf(" %s-%d", partition->topic->name, partition->index);

        for (const char *at = text; (at = strstr(at, name)); at++)
                if (!isdigit((unsigned char) at[strlen(name)]))
                        return true;
        return false;
}

/* With a text, only the partitions that it names. */
static void give_up_partitions(SimKafka *kafka, const char *node, const char *text) {
        SIM_EACH (cluster, kafka->clusters)
                PARTITION_EACH (partition, cluster)
                        if (is_on(partition, node) && (!text || is_named(partition, text))) {
                                partition->is_given_up = true;
                                partition->given_up_with = sim_kafka_disk(kafka->sim, node, 0);
                        }
}

static void give_up_offline(SimKafka *kafka) {
        SIM_EACH (cluster, kafka->clusters)
                PARTITION_EACH (partition, cluster)
                        partition->is_given_up |= partition->assignment.leader == SIM_NOBODY;
}

void sim_consent_approve(Sim *sim, const MrTree *approval) {
        const char *reason = mr_tree_get_string(approval, "reason"),
                   *subject = mr_tree_get_string(approval, "subject"),
                   *loss = mr_tree_get_string(approval, "loss");
        const bool is_of_all =
                strstr(loss, "every message of its partitions") || strstr(loss, " and others");

        if (mr_streq(reason, "LoseMessages"))
                give_up_partitions(sim->kafka, subject, is_of_all ? NULL : loss);
        else if (mr_streq(reason, "RemoveBroker"))
                give_up_partitions(sim->kafka, subject, NULL);
        else if (mr_streq(reason, "EligibleLeaders"))
                give_up_offline(sim->kafka);
        else if (mr_streq(reason, "DeleteClaim"))
                SIM_EACH (disk, sim->kafka->disks)
                        disk->is_released |= !disk->is_gone && (mr_streq(disk->name, subject) ||
                                                                mr_streq(disk->node, subject));
}

/* A restore of etcd leaves such disks. */
static bool has_no_claim(const SimKafka *kafka, const SimDisk *disk) {
        return kafka->kubernetes && disk->is_in_pod && !disk->is_ephemeral && !disk->is_gone &&
               !mr_tree_get(objects_of(kafka, CLAIM), disk->name);
}

void sim_consent_start_empty(Sim *sim, const char *node, bool loses_data) {
        SIM_EACH (disk, sim->kafka->disks)
                disk->is_given_up |= (disk->is_aside || has_no_claim(sim->kafka, disk)) &&
                                     mr_streq(disk->node, node);
        if (loses_data)
                give_up_partitions(sim->kafka, node, NULL);
}

/* What was done stays done, so the node must still have its data. */
void sim_consent_withdraw(Sim *sim, const char *node) {
        SIM_EACH (cluster, sim->kafka->clusters)
                PARTITION_EACH (partition, cluster) {
                        const SimDisk *disk = partition->given_up_with;
                        if (disk && !disk->is_gone && (!node || mr_streq(disk->node, node)))
                                SIM_EACH (log, partition->logs)
                                        if (log->disk && mr_streq(log->disk->node, disk->node) &&
                                            !log->disk->is_gone)
                                                partition->is_given_up = false;
                }
}
