/* What the hostd of one among several machines does with a step. Here a node outlives its unit,
 * because the cluster still counts on it while it moves. */

#include "machines.h"

#include "sdk/str.h"

static const char *text(const MrTree *step, const char *key) {
        return mr_tree_get_string(step, key);
}

static bool is_op(const MrTree *step, const char *op) {
        return mr_streq(text(step, "op"), op);
}

/* The name of a claim ends with that of its node. */
static SimNode *node_of(Sim *sim, const char *name) {
        for (size_t i = 0; i < sim->n_nodes; i++)
                if (mr_ends_with(name, sim->nodes[i]->instance))
                        return sim->nodes[i];
        return NULL;
}

const char *sim_claim_of(const Sim *sim, const SimNode *node) {
        for (size_t i = 0; i < mr_tree_size(sim->claims); i++)
                if (mr_ends_with(mr_tree_key(sim->claims, i), node->instance))
                        return mr_tree_key(sim->claims, i);
        return NULL;
}

bool sim_node_has_data(const Sim *sim, const SimNode *node) {
        const char *name = sim_claim_of(sim, node);
        const MrTree *claim = name ? mr_tree_get(sim->claims, name) : NULL;

        return mr_tree_get_bool(claim, "prepared", false) &&
               !mr_tree_get_bool(claim, "lost", false);
}

/* --- relics */

static void make_relic(Sim *sim, SimMachine *machine, const char *borrowed) {
        _cleanup_free_ char *name = mr_strdup(borrowed);
        const MrTree *claim = mr_tree_get(sim->claims, name);

        if (claim)
                mr_tree_set(mr_tree_get(machine->relics, "claims"), name, mr_tree_copy(claim));
        else
                sim_host_observe_instance(sim, name, mr_tree_get(machine->relics, "instances"));
        mr_tree_remove(claim ? sim->claims : sim->instances, name);
        mr_tree_remove(sim->homes, name);
}

/* Something of a node appears on `machine`. Only a replaced host may still have parts of it. */
static void arrive(Sim *sim, SimMachine *machine, const char *name) {
        for (size_t i = mr_tree_size(sim->homes); i-- > 0;) {
                const char *other = mr_tree_key(sim->homes, i);
                SimMachine *home = sim_home_of(sim, other);
                if (home == machine || (!mr_ends_with(name, other) && !mr_ends_with(other, name)))
                        continue;
                SimNode *node = node_of(sim, other);
                if (!home->is_replaced)
                        sim_violated(sim, "%s is made on %s while %s is on %s", name, machine->name,
                                     other, home->name);
                make_relic(sim, home, other);
                if (node && node->machine == home) {
                        node->machine = NULL;
                        sim_node_down(sim, node, SIM_DOWN);
                }
        }
        mr_tree_set_int(sim->homes, name, (int64_t) machine->index);
}

/* A relic may lose its unit and files. Its data stays, and it does not start. */
static void change_relic(Sim *sim, SimMachine *machine, const MrTree *step, const char *name) {
        if (is_op(step, "unit.remove"))
                mr_tree_remove(mr_tree_get(machine->relics, "instances"), name);
        else if (!is_op(step, "file.remove") && !is_op(step, "stop"))
                sim_violated(sim, "%s for %s on %s, which was replaced", text(step, "op"), name,
                             machine->name);
}

/* --- steps */

static void make(Sim *sim, SimMachine *machine, const MrTree *step, const char *name) {
        arrive(sim, machine, name);
        if (is_op(step, "file.write"))
                sim_rule_write(sim, text(step, "content"));
        sim_host_carry_out(sim, step);

        SimNode *node = sim_node(sim, name);
        if (node) {
                node->machine = machine;
                node->is_isolated = machine->is_isolated;
        }
}

static void fetch(Sim *sim, SimMachine *machine, const MrTree *step) {
        MrTree *common = sim->distributions;

        sim->distributions = machine->distributions;
        sim_host_carry_out(sim, step);
        sim->distributions = common;
}

static void remove_claim(Sim *sim, SimNode *node, const char *name) {
        /* A node that does not exist yet has no data. */
        if (node)
                sim_rule_remove(sim, node, true);
        mr_tree_remove(sim->claims, name);
        mr_tree_remove(sim->homes, name);
        sim_happened(sim, "remove", "Volume");
}

static void remove_instance(Sim *sim, SimNode *node) {
        mr_tree_remove(sim->instances, node->instance);
        mr_tree_remove(sim->homes, node->instance);
        sim_node_down(sim, node, SIM_DOWN);
        node->since = 0;
        node->machine = NULL;
}

static void remove_file(Sim *sim, SimNode *node, const char *file) {
        MrTree *instance = mr_tree_get(sim->instances, node->instance);

        mr_tree_remove(mr_tree_get(instance, "files"), file);
        if (mr_tree_size(mr_tree_get(instance, "files")) == 0 && !mr_tree_get(instance, "unit"))
                remove_instance(sim, node);
        sim_happened(sim, "remove", "File");
}

/* The daemon could not know of this loss when it decided on the batch. */
static bool has_just_lost_its_disk(const Sim *sim, const SimNode *node) {
        return sim->lost_usec >= sim->batch_seen_usec &&
               mr_tree_get_bool(mr_tree_get(sim->claims, sim_claim_of(sim, node)), "lost", false);
}

static void change_node(Sim *sim, SimNode *node, const MrTree *step) {
        if (is_op(step, "file.remove")) {
                remove_file(sim, node, text(step, "name"));
        } else if (is_op(step, "unit.remove")) {
                sim_rule_take_down(sim, node, false);
                sim_rule_remove(sim, node, false);
                remove_instance(sim, node);
                sim_happened(sim, "remove", "Unit");
        } else if (mr_tree_get(step, "lasting") || is_op(step, "unit.enable") ||
                   is_op(step, "unit.disable")) {
                sim_host_carry_out(sim, step);
        } else if (is_op(step, "stop")) {
                sim_rule_take_down(sim, node, false);
                sim_node_down(sim, node, SIM_DOWN);
                sim_happened(sim, "stop", NULL);
        } else if (has_just_lost_its_disk(sim, node)) {
                sim_note(sim, "the launcher of %s refuses the empty disk", node->instance);
                sim_node_down(sim, node, SIM_FAILED);
        } else if (is_op(step, "restart")) {
                sim_rule_take_down(sim, node, true);
                sim_rule_start(sim, node);
                node->by_us = true;
                sim_node_restart(sim, node, SIM_MSEC * (100 + sim_random(sim, 900)));
                sim_happened(sim, "restart", NULL);
        } else {
                sim_rule_start(sim, node);
                /* A discard applies once. */
                if (mr_streq(sim->discarded, node->instance) && !sim_node_has_data(sim, node))
                        sim->discarded = NULL;
                sim_host_carry_out(sim, step);
        }
        sim_nodes_review(sim);
}

static void set_private_ports(SimMachine *machine, const MrTree *step, const char *name) {
        MrTree *files =
                mr_tree_need_map(mr_tree_need_map(machine->relics, "host"), "private_ports");

        mr_tree_set(files, name, mr_tree_copy(step));
        if (!text(step, "content"))
                mr_tree_remove(files, name);
}

void sim_step(Sim *sim, SimMachine *machine, const MrTree *step) {
        const char *name = text(step, "claim") ?: text(step, "instance");

        sim_note(sim, "%s: %s %s %s", machine->name, text(step, "op"), name ? name : "",
                 text(step, "name") ? text(step, "name") : "");
        sim->n_muted += !!sim->kafka;
        if (!name)
                fetch(sim, machine, step);
        else if (is_op(step, "private-ports.set"))
                set_private_ports(machine, step, name);
        else if (mr_starts_with(text(step, "op"), "origin."))
                sim_host_carry_out(sim, step);
        else if (mr_tree_get(mr_tree_get(machine->relics, "instances"), name) ||
                 mr_tree_get(mr_tree_get(machine->relics, "claims"), name))
                change_relic(sim, machine, step, name);
        else if (is_op(step, "claim.create") || mr_ends_with(text(step, "op"), ".write"))
                make(sim, machine, step, name);
        else if (sim_home_of(sim, name) != machine) {
                if (!mr_ends_with(text(step, "op"), ".remove"))
                        sim_violated(sim, "%s is not on %s", name, machine->name);
        } else if (is_op(step, "reserve.free"))
                sim_host_carry_out(sim, step);
        else if (is_op(step, "claim.remove"))
                remove_claim(sim, node_of(sim, name), name);
        else
                change_node(sim, sim_node(sim, name), step);
        sim->n_muted -= !!sim->kafka;
}

int sim_review(Sim *sim, const MrTree *accepted, MrTree **ret) {
        return engine_review(sim->engine, accepted, ret, NULL);
}
