#include "frozen.h"

#include "claim-fact.h"
#include "sdk/adoption.h"

static void need_node(const KafkaCluster *cluster, const char *id, bool votes, MrParts *parts) {
        for (const KafkaNode *node = cluster->nodes; node < cluster->nodes + cluster->n_nodes;
             node++)
                if (mr_streq(ID_KEY(node->id), id) &&
                    (votes ? node->is_controller : node->is_broker))
                        return;
        mr_adoption_refuse(parts,
                           "the cluster has the %s %s, which the spec leaves out; add it to a node "
                           "pool with that role",
                           votes ? "controller" : "broker", id);
}

void frozen_report(const KafkaCluster *cluster, MrParts *parts) {
        const char *id = cluster->raw_view->cluster_id;

        mr_parts_warn(parts, "AdoptionFreeze",
                      "until the adoption has finished, millrace changes no version, feature, "
                      "voter, dynamic option or default quota, and moves no replica");
        /* With ZooKeeper, claims have an id of millrace's own. */
        if (id && (cluster->is_kraft || cluster->spec->inherited) && !mr_streq(id, cluster->id))
                mr_adoption_refuse(parts,
                                   "the brokers belong to the cluster %s, not to %s; inspect the "
                                   "cluster again",
                                   id, cluster->id);
        MR_EACH (broker, cluster->view->brokers)
                need_node(cluster, broker->key, false, parts);
        /* A broker that is down shows only in its partitions. */
        MR_EACH (broker, cluster->view->partitions.hosted)
                if (mr_number_or(broker->n, 0) > 0 && !MR_FIND(cluster->view->brokers, broker->key))
                        need_node(cluster, broker->key, false, parts);
        MR_EACH (voter, cluster->quorum->voters)
                need_node(cluster, voter->key, true, parts);
}

bool frozen_has_control_plane(const KafkaCluster *cluster) {
        return cluster->is_adopting && !cluster->is_kraft && !cluster->spec->inherited;
}

bool frozen_may_format(const KafkaCluster *cluster, const KafkaNode *node) {
        if (!cluster->is_adopting || !node->entry)
                return true;
        for (size_t i = 0; i < storage_volumes(node->storage); i++) {
                MrClaimFact claim = mr_claim_fact(cluster->facts, kafka_claim(cluster, node, i));
                if (claim.is_seen && !mr_claim_has_data(claim))
                        return true;
        }
        return false;
}
