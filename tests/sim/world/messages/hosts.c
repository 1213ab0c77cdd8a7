/* Runs the units of the simulated hosts as processes of the model. A claim has the number of its
 * disk under the key "disk", so the disk follows wherever the host puts the claim. */

#include "mounts.h"
#include "objects.h"
#include "origins.h"

#define START_FAULTS "start_faults"

static SimDisk *disk_of(SimKafka *kafka, const char *name, MrTree *claim) {
        if (!mr_tree_get(claim, "disk")) {
                mr_tree_set_int(claim, "disk", (int64_t) kafka->disks.n);
                disk_new(kafka, name, mr_tree_get_bool(claim, "ephemeral", false));
                model_changed(kafka, "claim %s is new", name);
        }
        return kafka->disks.items[mr_tree_get_int(claim, "disk", 0)];
}

/* As hostd does, it remembers that the marker was there. */
static void review_claim(SimKafka *kafka, const char *name, MrTree *claim) {
        SimDisk *disk = disk_of(kafka, name, claim);
        const bool was_lost = mr_tree_get_bool(claim, "lost", false),
                   was_prepared = mr_tree_get_bool(claim, "prepared", false);

        if (was_lost && disk->is_formatted && !disk->is_unlinked)
                sim_kafka_wipe(kafka->sim, disk);
        const bool has_marker = disk->is_formatted && !disk->is_unlinked;

        disk->size = mr_tree_get_int(claim, "size", 0) ?: disk->size;
        if (has_marker)
                mr_tree_set_bool(claim, "prepared", true);
        else if (was_prepared)
                mr_tree_set_bool(claim, "lost", true);
        if (has_marker ? !was_prepared : was_prepared && !was_lost)
                sim_host_changed(kafka->sim);
}

static bool has_disk(const MrTree *claims, size_t number) {
        MR_TREE_EACH (claim, claims)
                if (mr_tree_get_int(claim, "disk", -1) == (int64_t) number)
                        return true;
        return false;
}

void sim_hosts_review(SimKafka *kafka) {
        Sim *sim = kafka->sim;

        MR_TREE_EACH (claim, sim->claims)
                review_claim(kafka, mr_tree_key(sim->claims, claim_at), claim);
        SIM_EACH (disk, kafka->disks) {
                const bool is_gone = disk->is_in_pod ? disk->is_gone
                                                     : !has_disk(sim->claims, disk_at) &&
                                                               !has_disk(sim->away, disk_at) &&
                                                               !has_disk(kafka->origins, disk_at);
                if (is_gone != disk->is_gone)
                        model_changed(kafka, "claim %s is %s", disk->name,
                                      is_gone ? "gone" : "back");
                disk->is_gone = is_gone;
        }
        /* systemd gives a running unit its new CPUQuota at once. */
        RUNNING_EACH (process, kafka)
                if (!process_is_in_pod(process))
                        process_limit(
                                kafka, process,
                                mr_tree_int(mr_tree_find(mr_tree_get(sim->instances, process->name),
                                                         "unit.cpu_limit", false),
                                            0));
        RUNNING_EACH (process, kafka)
                if (process->failure && !process_is_in_pod(process))
                        sim_node_down(sim, sim_node(sim, process->name), SIM_FAILED);
}

/* NULL: the launcher refuses. */
static SimProcess *launch(Sim *sim, const SimNode *node) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const bool is_zookeeper = mr_streq(node->role, "zookeeper");
        SimLaunch launch = {
                .name = node->instance,
                .version = mr_tree_get_string(node->running, "version"),
                .is_zookeeper = is_zookeeper,
                .properties = mr_tree_get_string(
                        sim->contents,
                        mr_arena_strf(arena, "%s/%s", node->instance,
                                      is_zookeeper ? "zoo.cfg" : "server.properties")),
                .arguments = mr_tree_get(node->running, "prepare_arguments"),
        };

        sim_hosts_review(sim->kafka);
        if (!files_suffice_on_host(sim, node, launch.properties) ||
            tree_count(mr_tree_get(sim->instances, node->instance), START_FAULTS) > 0)
                return NULL;
        MR_TREE_EACH_IN (volume, node->running, "volumes") {
                const char *name = mr_tree_get_string(volume, "claim");
                MrTree *claim = mr_tree_get(sim->claims, name);
                if (!claim || mr_tree_get_bool(claim, "lost", false) ||
                    launch.n_mounts == SIM_DIRS_MAX)
                        return NULL;
                launch.mounts[launch.n_mounts++] = (SimDir){
                        mr_arena_strdup(arena, mr_tree_get_string(claim, "directory")
                                                       ?: mr_tree_get_string(claim, "path")),
                        disk_of(sim->kafka, name, claim)};
        }
        return process_start(sim->kafka, &launch);
}

/* The user formats the disks only once. */
static SimProcess *launch_foreign(SimKafka *kafka, const char *name, const MrTree *origin) {
        _cleanup_free_ char *directory = mr_strdup(mr_tree_get_string(origin, "directory"));

        return process_start(
                kafka,
                &(SimLaunch){.name = name,
                             .version = mr_tree_get_string(origin, "version"),
                             .properties = mr_tree_get_string(origin, "properties"),
                             .arguments = kafka->n_acknowledged == 0
                                                  ? mr_tree_get(origin, "arguments")
                                                  : NULL,
                             .mounts = {{directory,
                                         kafka->disks.items[mr_tree_get_int(origin, "disk", 0)]}},
                             .n_mounts = 1});
}

bool sim_hosts_run(Sim *sim, SimNode *node) {
        const SimProcess *process = process_find(sim->kafka, node->instance);
        const MrTree *origin = sim_origin_running(sim, node->instance);

        if (!process && !node->is_broken && origin)
                process = sim_origin_has_vanished(sim, node->instance)
                                  ? NULL
                                  : launch_foreign(sim->kafka, node->instance, origin);
        else if (!process && !node->is_broken && !sim->kafka->fails_own_units)
                process = launch(sim, node);
        if (!process || process->failure) {
                sim_node_down(sim, node, SIM_FAILED);
                return false;
        }
        return process->is_ready;
}

void sim_hosts_end(Sim *sim, const SimNode *node, bool is_clean) {
        process_end(sim->kafka, process_find(sim->kafka, node->instance), is_clean);
}

bool sim_hosts_is_well(Sim *sim, const SimNode *node) {
        const SimProcess *process = process_find(sim->kafka, node->instance);

        if (!process || !process->cluster || !process->cluster->leader)
                return false;
        PARTITION_EACH (partition, process->cluster)
                if (process->is_broker &&
                    sim_ids_has(&partition->assignment.replicas, process->id) &&
                    !sim_ids_has(&partition->assignment.isr, process->id))
                        return false;
        return true;
}

void hosts_take_down(Sim *sim, const char *name, bool is_clean) {
        SimNode *node = sim_node(sim, name);

        if (!node)
                return;
        node->is_broken = true;
        sim_node_down(sim, node, is_clean ? SIM_DOWN : SIM_FAILED);
}

void sim_hosts_lock_out(Sim *sim, const char *node, const char *what, bool is_repairable) {
        MrTree *instance = mr_tree_get(sim->instances, node);
        _cleanup_free_ char *message = mr_strf("the user kafka has no right to %s", what);

        if (!mr_tree_get(instance, "unit"))
                return;
        mr_tree_set_bool(tree_add_named(instance, START_FAULTS, "message", message), "repairable",
                         is_repairable);
        model_fault(sim->kafka, "%s: %s", node, message);
}

static void let_in(Sim *sim, const char *node) {
        MrTree *faults = mr_tree_get(mr_tree_get(sim->instances, node), START_FAULTS);

        for (size_t i = mr_tree_size(faults); i-- > 0;)
                if (!mr_tree_get_bool(mr_tree_at(faults, i), "repairable", false))
                        mr_tree_remove_at(faults, i);
}

/* The service manager starts it again. */
void hosts_heal(Sim *sim, const char *name) {
        SimNode *node = sim_node(sim, name);

        sim_origin_restore(sim, name);
        sim_mounts_restore(sim, name);
        if (!node)
                return;
        node->is_broken = false;
        let_in(sim, name);
        if (sim->is_large && node->state == SIM_STARTING && !process_find(sim->kafka, name))
                sim_node_restart(sim, node, 0); /* without the delay after a failure */
        if (node->state == SIM_FAILED || (node->state == SIM_DOWN && sim_origin_running(sim, name)))
                sim_node_start(sim, node);
}
