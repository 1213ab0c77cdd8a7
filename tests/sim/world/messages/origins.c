#include "origins.h"

#include <string.h>

#include "private.h"
#include "sim/world/machines.h"
#include "sim/world/migration.h"

#define FOUNDER(id) id "@h1.example.com:920" id ":ZGlyZWN0b3J5LW9mLW5" id "ZA"
#define FOUNDERS "--initial-controllers=" FOUNDER("0") "," FOUNDER("1") "," FOUNDER("2")

static const char *text(const MrTree *map, const char *key) {
        return mr_tree_get_string(map, key);
}

static bool is(const MrTree *origin, const char *flag) {
        return mr_tree_get_bool(origin, flag, false);
}

/* NULL in a world that has neither messages nor migrations. */
static MrTree *all_origins(const Sim *sim) {
        return sim->kafka ? sim->kafka->origins : mr_tree_get(sim->migration, "origins");
}

static MrTree *origin_of(const Sim *sim, const char *node) {
        return node ? mr_tree_get(all_origins(sim), node) : NULL;
}

static bool is_well(Sim *sim, const SimNode *node) {
        return sim->kafka ? sim_hosts_is_well(sim, node) : node->unwell_since == 0;
}

static void add_disk(Sim *sim, MrTree *origin, const char *claim) {
        /* The metadata version is old, so that millrace has a reason to raise it. */
        mr_tree_set(origin, "arguments",
                    mr_json_parse("[\"-t=" SIM_ORIGIN_CLUSTER_ID "\", \"-r=3.8\"]"));
        if (!strstr(text(origin, "properties"), "quorum.voters"))
                mr_tree_append(mr_tree_get(origin, "arguments"), mr_tree_new_string(FOUNDERS));
        mr_tree_set_int(origin, "disk", (int64_t) sim->kafka->disks.n);
        disk_new(sim->kafka, claim, false);
}

void sim_origin_add(Sim *sim, const char *node, const char *version, const char *properties) {
        _cleanup_free_ char *directory = mr_strf("/srv/%s", node),
                            *claim = mr_strf("data-%s", node),
                            *service = mr_strf("%s.service", node);
        MrTree *origin = mr_tree_need_map(all_origins(sim), node);

        mr_tree_set_string(origin, "service", service);
        mr_tree_set_string(origin, "version", version);
        mr_tree_set_string(origin, "properties", properties);
        mr_tree_set_string(origin, "directory", directory);
        if (sim->kafka)
                add_disk(sim, origin, claim);
        sim_need_node(sim, node, strstr(node, "-zookeeper-") ? "zookeeper" : "kafka")->machine =
                sim->n_machines > 0 ? sim->machines[0] : NULL;
        sim_node_start(sim, sim_node(sim, node));
}

const MrTree *sim_origin_running(const Sim *sim, const char *node) {
        return is(origin_of(sim, node), "taken") ? NULL : origin_of(sim, node);
}

void sim_origin_block(Sim *sim, const char *node) {
        mr_tree_set_bool(origin_of(sim, node), "taken", true);
}

void sim_origin_vanish(Sim *sim, const char *node) {
        if (!origin_of(sim, node))
                return;
        mr_tree_set_string(origin_of(sim, node), "unit", "missing");
        model_fault(sim->kafka, "the old unit of %s is removed", node);
        sim_host_changed(sim);
}

void sim_origin_restore(Sim *sim, const char *node) {
        if (!text(origin_of(sim, node), "unit"))
                return;
        mr_tree_remove(origin_of(sim, node), "unit");
        sim_host_changed(sim);
}

bool sim_origin_has_vanished(const Sim *sim, const char *node) {
        return text(sim_origin_running(sim, node), "unit");
}

size_t sim_origins_count(const Sim *sim, const char *flag) {
        size_t n = 0;

        MR_TREE_EACH (origin, all_origins(sim))
                n += is(origin, flag);
        return n;
}

void sim_origins_observe(Sim *sim, MrTree *answer) {
        if (!all_origins(sim))
                return;
        MrTree *all = mr_tree_need_map(mr_tree_get(answer, "host"), "origins");

        MR_TREE_EACH (origin, all_origins(sim)) {
                const char *name = mr_tree_key(all_origins(sim), origin_at);
                mr_tree_set_bool(mr_tree_need_map(mr_tree_get(answer, "host"), "consents"),
                                 mr_tree_get_string(origin, "service"), true);
                if (!is(origin, "recorded"))
                        continue;
                MrTree *out = mr_tree_set(all, name, mr_tree_copy(origin));
                if (is(origin, "finished") || mr_tree_get(sim->instances, name))
                        continue;
                const SimNode *node = sim_node(sim, name);
                MrTree *instance = mr_tree_need_map(mr_tree_get(answer, "instances"), name);
                mr_tree_set_string(instance, "state", "absent");
                mr_tree_set_string(instance, "class", node->role);
                if (sim->now < node->exits_usec)
                        mr_tree_set_bool(out, "stopping", true);
                if (sim_node_is_up(node) || sim->now < node->exits_usec) {
                        mr_tree_set_int(out, "pid", node->pid);
                        mr_tree_set_int(out, "since", node->since);
                }
        }
}

/* --- the steps of an adoption */

const char *sim_origins_refusal(const Sim *sim, const MrTree *step) {
        const MrTree *origin = origin_of(sim, text(step, "instance")),
                     *volume = mr_tree_at(mr_tree_get(step, "volumes"), 0);

        if (!mr_streq(text(step, "op"), "origin.prepare") ||
            (origin && mr_streq(text(step, "service"), text(origin, "service")) &&
             mr_streq(text(step, "cluster_id"),
                      sim->kafka ? SIM_ORIGIN_CLUSTER_ID : SIM_CLUSTER_ID) &&
             mr_streq(text(volume, "directory"), text(origin, "directory"))))
                return NULL;
        return "the service does not run this node";
}

static void prepare(MrTree *origin, const MrTree *step) {
        mr_tree_set_bool(origin, "recorded", true);
        mr_tree_set_string(origin, "owner", text(step, "owner"));
        mr_tree_set_string(origin, "cluster_id", text(step, "cluster_id"));
        MR_TREE_EACH_IN (volume, step, "volumes")
                mr_tree_set_string(mr_tree_need_map(origin, "directories"), text(volume, "claim"),
                                   text(volume, "directory"));
}

/* A fault counts only if it came before the view that decided the stop. */
static void stop(Sim *sim, SimNode *node) {
        for (size_t i = 0; is_well(sim, node) && i < sim->n_nodes; i++) {
                const SimNode *other = sim->nodes[i];
                if (!is_well(sim, other) && other->unwell_since > 0 &&
                    (other->by_us || other->unwell_since < sim->batch_seen_usec))
                        sim_violated(sim, "%s is stopped while %s is not in sync", node->instance,
                                     other->instance);
        }
        node->by_us = true;
        sim_node_down(sim, node, SIM_DOWN);
        node->since = 0;
}

static void give_back(Sim *sim, MrTree *origin, SimNode *node) {
        if (!is(origin, "taken"))
                return;
        if (mr_tree_get(mr_tree_get(sim->instances, node->instance), "unit"))
                sim_violated(sim, "two units can start %s", node->instance);
        mr_tree_remove(sim->instances, node->instance);
        mr_tree_remove(origin, "taken");
        sim_node_start(sim, node);
}

static void move(Sim *sim, MrTree *origin, SimNode *node, const char *op) {
        if (mr_streq(op, "take") && !is(origin, "taken")) {
                stop(sim, node);
                mr_tree_set_bool(origin, "taken", true);
        } else if (mr_streq(op, "withdraw") && is(origin, "taken")) {
                stop(sim, node);
                mr_tree_remove(sim->instances, node->instance);
        } else if (mr_streq(op, "return")) {
                give_back(sim, origin, node);
        } else if (mr_streq(op, "release")) {
                give_back(sim, origin, node);
                mr_tree_remove(sim->claims, mr_tree_key(mr_tree_get(origin, "directories"), 0));
                mr_tree_remove(origin, "recorded");
        } else if (mr_streq(op, "finish")) {
                if (!is(origin, "taken"))
                        sim_violated(sim, "the adoption finishes without %s", node->instance);
                mr_tree_set_bool(origin, "finished", true);
        }
}

/* --- other steps */

/* Until the adoption has finished, the old units must be able to run the cluster again. */
static void check_reversible(Sim *sim, const MrTree *origin, const MrTree *step) {
        const char *op = text(step, "op"), *claim = text(step, "claim"),
                   *name = claim ?: text(step, "instance"),
                   *version = text(mr_tree_get(step, "properties"), "version");

        if (sim_origins_count(sim, "recorded") == sim_origins_count(sim, "finished") || !name ||
            !(mr_starts_with(name, "c-") || strstr(name, "-c-")))
                return;
        if (!origin || (claim ? !text(step, "directory") : !is(origin, "taken")) ||
            mr_streq(op, "unit.remove") || (version && !mr_streq(version, text(origin, "version"))))
                sim_violated(sim, "%s for %s during an adoption", op, name);
}

bool sim_origins_step(Sim *sim, const MrTree *step) {
        const char *op = text(step, "op"), *name = text(step, "instance");
        MrTree *origin = origin_of(sim, name);

        if (mr_starts_with(op, "origin.")) {
                if (sim->kafka)
                        model_changed(sim->kafka, "%s %s", op, name);
                if (mr_streq(op, "origin.prepare"))
                        prepare(origin, step);
                else
                        move(sim, origin, sim_node(sim, name), strchr(op, '.') + 1);
                sim->n_actions++;
                return true;
        }
        check_reversible(sim, origin, step);
        if (text(step, "directory") && !mr_tree_get(sim->claims, text(step, "claim"))) {
                MrTree *claim = mr_tree_need_map(sim->claims, text(step, "claim"));
                mr_tree_set_string(claim, "directory", text(origin, "directory"));
                mr_tree_set_int(claim, "disk", mr_tree_get_int(origin, "disk", 0));
                mr_tree_set_bool(claim, "prepared", true);
        }
        return false;
}
