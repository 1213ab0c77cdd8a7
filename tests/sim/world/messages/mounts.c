#include "mounts.h"

#include "private.h"

void sim_mounts_remove(Sim *sim, const char *node) {
        sim_kafka_take_down(sim, node, true);
        SIM_EACH (disk, sim->kafka->disks) {
                const MrTree *claim = mr_tree_get(sim->claims, disk->name);
                if (!claim || disk->is_gone || !mr_streq(disk->node, node))
                        continue;
                mr_tree_set(sim->away, disk->name, mr_tree_copy(claim));
                mr_tree_remove(sim->claims, disk->name);
                model_fault(sim->kafka, "%s is unmounted", disk->name);
        }
        sim_host_changed(sim);
}

void sim_mounts_restore(Sim *sim, const char *node) {
        SIM_EACH (disk, sim->kafka->disks) {
                const MrTree *claim = mr_tree_get(sim->away, disk->name);
                if (mr_tree_get_int(claim, "disk", -1) != (int64_t) disk_at ||
                    !mr_streq(disk->node, node))
                        continue;
                if (mr_tree_get(sim->claims, disk->name))
                        return sim_violated(sim, "claim %s was made under the empty mount point",
                                            disk->name);
                mr_tree_set(sim->claims, disk->name, mr_tree_copy(claim));
                mr_tree_remove(sim->away, disk->name);
                model_changed(sim->kafka, "%s is mounted", disk->name);
                sim_host_changed(sim);
        }
}

bool sim_mounts_cluster_serves(const Sim *sim) {
        const SimCluster *cluster = sim->kafka->clusters.items[sim->kafka->clusters.n - 1];

        PARTITION_EACH (partition, cluster)
                if (partition->assignment.replicas.n >= 3 &&
                    partition_service(partition) != SIM_SERVES_WRITES)
                        return false;
        return cluster->leader;
}
