#include "migration.h"

#include <string.h>

#include "sdk/str.h"

#define FLAG "zookeeper.metadata.migration.enable"
#define KRAFT_EPOCH 7
#define OFFSET 100

static MrTree *znodes(const Sim *sim) {
        return mr_tree_get(sim->migration, "znodes");
}

static void set_znode(Sim *sim, const char *path, const char *data) {
        MrTree *znode = mr_tree_need_map(znodes(sim), path);

        mr_tree_set_string(znode, "data", data);
        mr_tree_set_int(znode, "version", mr_tree_get_int(znode, "version", -1) + 1);
}

void sim_migration_init(Sim *sim) {
        sim->migration = mr_json_parse("{\"znodes\": {}, \"topics\": {\"orders\": \"1\"}}");
        set_znode(sim, "/controller_epoch", "2");
}

static bool is_copied(const Sim *sim) {
        return mr_tree_get(znodes(sim), "/controller");
}

static bool is_final(const Sim *sim) {
        return mr_tree_get(sim->migration, "final");
}

/* The process counts, or else the unit. */
static bool has(const Sim *sim, const SimNode *node, const char *key) {
        const MrTree *unit = mr_tree_get(mr_tree_get(sim->instances, node->instance), "unit");

        return mr_tree_get(mr_tree_get(node->running ?: unit, "settings"), key);
}

/* Nodes of the role that have the setting; with NULL all of them. */
static size_t count(const Sim *sim, const char *role, const char *key) {
        size_t n = 0;

        for (size_t i = 0; i < sim->n_nodes; i++)
                n += sim_node_has_role(sim, sim->nodes[i], role) &&
                     has(sim, sim->nodes[i], key ?: "log.dirs");
        return n;
}

static const MrTree *unregistered(const Sim *sim) {
        return mr_tree_get(sim->migration, "unregistered");
}

static void try_to_register(Sim *sim, const SimNode *node) {
        MrTree *nodes = mr_tree_need_map(sim->migration, "unregistered");
        int64_t timeouts = mr_tree_get_int(sim->migration, "timeouts", 0);

        mr_tree_remove(nodes, node->instance);
        if (timeouts == 0)
                return;
        mr_tree_set_bool(nodes, node->instance, true);
        mr_tree_set_int(sim->migration, "timeouts", timeouts - 1);
}

static void controller_started(Sim *sim, const SimNode *node) {
        const MrTree *unit = mr_tree_get(mr_tree_get(sim->instances, node->instance), "unit");

        try_to_register(sim, node);
        if (!mr_tree_has_string(mr_tree_get(unit, "prepare_arguments"),
                                "--cluster-id=" SIM_CLUSTER_ID))
                sim_violated(sim, "%s has another cluster id than the brokers", node->instance);
        if (!has(sim, node, FLAG)) {
                if (count(sim, "broker", "zookeeper.connect") > 0)
                        sim_violated(sim, "%s ends the migration while brokers use ZooKeeper",
                                     node->instance);
                mr_tree_set_bool(sim->migration, "final", true);
        } else if (!sim->voters) {
                if (mr_tree_get(znodes(sim), "/migration"))
                        sim_violated(sim, "%s is empty and finds /migration", node->instance);
                set_znode(sim, "/migration", "{\"kraft_metadata_offset\": -1}");
        }
}

void sim_migration_started(Sim *sim, const SimNode *node) {
        if (!sim->migration || mr_streq(node->role, "zookeeper"))
                return;
        if (sim_node_has_role(sim, node, "controller"))
                controller_started(sim, node);
        else if (has(sim, node, "process.roles")
                         ? !is_copied(sim)
                         : is_final(sim) || (is_copied(sim) && !has(sim, node, FLAG)))
                sim_violated(sim, "%s looks for the metadata in the wrong place", node->instance);
}

/* The copy takes its time. */
static void copy(Sim *sim) {
        if (is_copied(sim) || !sim->voters || mr_tree_size(unregistered(sim)) > 0 ||
            count(sim, "broker", FLAG) < count(sim, "broker", NULL) || sim_chance(sim, 60))
                return;
        _cleanup_free_ char *claim = mr_strf("{\"kraftControllerEpoch\": %d}", KRAFT_EPOCH),
                            *progress = mr_strf("{\"kraft_metadata_offset\": %d}", OFFSET);
        set_znode(sim, "/controller", claim);
        set_znode(sim, "/migration", progress);
}

static bool is_back(const Sim *sim) {
        return sim->migration && !is_final(sim) && count(sim, "broker", "process.roles") == 0;
}

bool sim_migration_spares(const Sim *sim, const SimNode *node) {
        if (mr_streq(node->role, "zookeeper"))
                return is_final(sim) && count(sim, "controller", FLAG) == 0;
        return is_back(sim) && sim_node_has_role(sim, node, "controller");
}

bool sim_migration_spares_claim(const Sim *sim, const char *claim) {
        return is_back(sim) && strstr(claim, "-controller-");
}

void sim_migration_removed(Sim *sim) {
        if (is_back(sim) && count(sim, "controller", NULL) == 0)
                sim_quorum_forget(sim);
}

static void see_controllers(const Sim *sim, MrTree *view) {
        MrTree *registered = mr_tree_need_map(mr_tree_need_map(view, "controllers"), "");

        for (size_t i = 0; i < sim->n_nodes; i++)
                if (sim_node_has_role(sim, sim->nodes[i], "controller") &&
                    !mr_tree_get(unregistered(sim), sim->nodes[i]->instance))
                        mr_tree_set_string(registered, strrchr(sim->nodes[i]->instance, '-') + 1,
                                           "registered");
        sim_quorum_see(sim, view);
        mr_tree_set_int(mr_tree_get(view, "quorum"), "high_watermark",
                        OFFSET + mr_tree_get_int(sim->migration, "lag", 1));
        for (size_t i = 0; i < sim->n_nodes; i++)
                if (sim_node_answers(sim->nodes[i]))
                        mr_tree_set_bool(mr_tree_need_map(view, "migrating"),
                                         sim->nodes[i]->instance, has(sim, sim->nodes[i], FLAG));
}

MrTree *sim_migration_see(Sim *sim, const MrProbe *probe) {
        _cleanup_(mr_tree_freep) MrTree *view = mr_tree_new_map();

        if (!sim->migration)
                return NULL;
        if (mr_streq(probe->protocol, "znodes")) {
                copy(sim);
                MrTree *all = mr_tree_set(view, "znodes", mr_tree_copy(znodes(sim)));
                if (!is_copied(sim))
                        mr_tree_set_string(mr_tree_need_map(all, "/controller"), "data",
                                           "{\"brokerid\": 0, \"kraftControllerEpoch\": -1}");
        }
        if (mr_streq(probe->protocol, "kafka-metadata") && mr_tree_get(sim->migration, "unlisted"))
                mr_tree_set_string(view, "error", "it does not answer");
        else if (mr_streq(probe->protocol, "kafka-metadata"))
                mr_tree_set(mr_tree_need_map(view, "digests"), "topic",
                            mr_tree_copy(mr_tree_get(sim->migration, "topics")));
        if (mr_streq(probe->protocol, "kafka-controllers"))
                see_controllers(sim, view);
        return mr_tree_size(view) > 0 ? TAKE(view) : NULL;
}

MrTree *sim_write_znodes(Sim *sim, const MrTree *changes) {
        MrTree *results = mr_tree_new_list();

        for (size_t i = 0; i < mr_tree_size(changes); i++) {
                const MrTree *change = mr_tree_at(changes, i);
                const char *path = mr_tree_get_string(change, "name"),
                           *data = mr_tree_get_string(mr_tree_get(change, "wanted"), "data"),
                           *epoch = mr_tree_get_string(
                                   mr_tree_get(znodes(sim), "/controller_epoch"), "data");
                sim_note(sim, "znode %s = %s", path, data ?: "(deleted)");
                if (!is_back(sim) || count(sim, "controller", NULL) > 0)
                        sim_violated(sim, "%s is written while the controllers own it", path);
                if (mr_streq(path, "/controller") && strtol(epoch, NULL, 10) <= KRAFT_EPOCH)
                        sim_violated(sim, "the next controller gets an epoch that brokers ignore");
                if (data)
                        set_znode(sim, path, data);
                else
                        mr_tree_remove(znodes(sim), path);
                mr_tree_append(results, mr_tree_new_map());
        }
        return results;
}
