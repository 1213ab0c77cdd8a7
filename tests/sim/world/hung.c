#include "hung.h"

#include "messages/private.h"
#include "rhel-baremetal/fleet/batch.h"
#include "store/records.h"

#define SILENT_USEC (20 * SIM_SEC)
/* In the relics of a machine: claim → since when its disk hangs. */
#define HUNG "hung"

static const char *text(const MrTree *step, const char *key) {
        return mr_tree_get_string(step, key);
}

/* The name of a claim ends with that of its node. */
static bool hangs_on(const SimMachine *machine, const char *name) {
        const MrTree *all = machine ? mr_tree_get(machine->relics, HUNG) : NULL;

        for (size_t i = 0; name && i < mr_tree_size(all); i++)
                if (mr_ends_with(mr_tree_key(all, i), name))
                        return true;
        return false;
}

bool sim_disk_hangs(Sim *sim, const char *node) {
        return sim->n_machines > 0 && hangs_on(sim_home_of(sim, node), node);
}

static void signal_silence(Sim *sim, void *data _unused_) {
        if (!sim->is_ending)
                sim_host_changed(sim);
}

void sim_disk_hang(Sim *sim, const char *node) {
        SimMachine *machine = sim->n_machines > 0 ? sim_home_of(sim, node) : NULL;

        if (!machine || hangs_on(machine, node))
                return;
        for (size_t i = 0; i < mr_tree_size(sim->claims); i++)
                if (mr_ends_with(mr_tree_key(sim->claims, i), node))
                        mr_tree_set_int(mr_tree_need_map(machine->relics, HUNG),
                                        mr_tree_key(sim->claims, i), (int64_t) sim->now);
        model_fault(sim->kafka, "the disk of %s hangs", node);
        sim_kafka_freeze(sim, node);
        sim_at(sim, SILENT_USEC, signal_silence, NULL);
}

void sim_disk_answer(Sim *sim, const char *node) {
        const bool was_its_own = sim_disk_hangs(sim, node);

        for (size_t i = 0; i < sim->n_machines; i++) {
                MrTree *all = mr_tree_get(sim->machines[i]->relics, HUNG);
                for (size_t k = mr_tree_size(all); k-- > 0;)
                        if (mr_ends_with(mr_tree_key(all, k), node))
                                mr_tree_remove_at(all, k);
        }
        sim_host_changed(sim);
        if (!was_its_own)
                return;
        process_heal(sim->kafka, process_find(sim->kafka, node));
        if (sim_node(sim, node)->state == SIM_STOPPING)
                sim_node_down(sim, sim_node(sim, node), SIM_DOWN);
}

/* --- hostd */

static bool is_silent(const Sim *sim, const MrTree *since) {
        return since && sim->now - (uint64_t) mr_tree_int(since, 0) >= SILENT_USEC;
}

void sim_hung_observe(const Sim *sim, const SimMachine *machine, MrTree *answer) {
        const MrTree *all = mr_tree_get(machine->relics, HUNG);
        MrTree *host = mr_tree_get(answer, "host"), *instances = mr_tree_get(answer, "instances"),
               *places = mr_tree_need_list(host, "silent");

        MR_TREE_EACH (since, all) {
                const char *claim = mr_tree_key(all, since_at);
                if (!is_silent(sim, since))
                        continue;
                _cleanup_free_ char *path = mr_strf("/var/lib/millrace-data/%s", claim),
                                    *message = mr_strf("the disk of %s on %s does not answer; thaw "
                                                       "or repair it",
                                                       path, machine->name);
                mr_tree_append(places, mr_tree_new_string(path));
                for (size_t i = 0; i < mr_tree_size(instances); i++) {
                        if (!mr_ends_with(claim, mr_tree_key(instances, i)))
                                continue;
                        MrTree *fault = tree_add_named(mr_tree_at(instances, i), "start_faults",
                                                       "message", message);
                        mr_tree_set_string(fault, "claim", claim);
                        mr_tree_set_bool(fault, "silent", true);
                }
        }
}

static void kill_node(Sim *sim, const SimMachine *machine, SimNode *node) {
        _cleanup_free_ char *move = NULL;

        (void) store_record_get(sim->store, MR_RECORD_MOVE, "default", node->instance, &move, NULL);
        if (!move && !machine->is_drained && !machine->is_replaced &&
            sim->now - machine->undrained_usec > SIM_SEC)
                sim_violated(sim, "%s is killed, and nobody has asked for that", node->instance);
        sim_hosts_end(sim, node, false);
}

static void check_fenced(Sim *sim, const char *claim) {
        SIM_EACH (cluster, sim->kafka->clusters)
                SIM_EACH (broker, cluster->brokers)
                        if (broker->process && !broker->is_fenced &&
                            mr_ends_with(claim, broker->process->name))
                                sim_violated(sim, "%s is given up, and Kafka has not fenced %s",
                                             claim, broker->process->name);
}

SimHungStep sim_hung_step(Sim *sim, SimMachine *machine, const MrTree *step) {
        const char *op = text(step, "op"), *claim = text(step, "claim");

        if (!hangs_on(machine, claim ?: text(step, "instance")) || mr_starts_with(op, "file.") ||
            mr_streq(op, "unit.enable") || mr_streq(op, "unit.disable"))
                return SIM_HUNG_UNTOUCHED;
        if (claim && mr_tree_get(step, "abandon") &&
            is_silent(sim, mr_tree_get(mr_tree_get(machine->relics, HUNG), claim))) {
                check_fenced(sim, claim);
                return SIM_HUNG_UNTOUCHED;
        }
        if (claim || mr_streq(op, "unit.write"))
                return SIM_HUNG_FAILS;
        SimNode *node = sim_node(sim, text(step, "instance"));
        if (mr_tree_get(step, "kill"))
                kill_node(sim, machine, node);
        if (mr_tree_get(step, "kill") || mr_streq(op, "start") || node->pid == 0)
                return SIM_HUNG_UNTOUCHED;
        sim_note(sim, "%s: %s %s hangs", machine->name, op, node->instance);
        node->epoch++;
        node->state = SIM_STOPPING;
        sim_wire_signal(sim, machine);
        return SIM_HUNG_STOPS;
}
