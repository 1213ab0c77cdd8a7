/* Machines: their Hosts, their power and network, and what their hostd sees. */

#include "machines.h"

#include <stdio.h>

#include "clocks.h"
#include "hung.h"
#include "messages/origins.h"
#include "ports.h"
#include "rhel-baremetal/fleet/batch.h"
#include "sdk/str.h"
#include "serial.h"

SimMachine *sim_machine_add(Sim *sim) {
        SimMachine *machine = mr_new(SimMachine, 1);

        if (sim->n_machines == 0) {
                sim_fleet_init(sim);
                sim->homes = mr_tree_new_map();
        }
        machine->index = sim->n_machines;
        machine->protocol = PROTOCOL;
        MR_GROW(sim->machines, sim->n_machines, sim->allocated_machines);
        sim->machines[sim->n_machines++] = machine;
        (void) snprintf(machine->name, sizeof(machine->name), "h%u", (unsigned) sim->n_machines);
        (void) snprintf(machine->id, sizeof(machine->id), "%032zx", sim->n_machines);
        machine->distributions = mr_tree_copy(sim->distributions);
        machine->relics = mr_tree_new_map();
        mr_tree_need_map(machine->relics, "instances");
        mr_tree_need_map(machine->relics, "claims");
        return machine;
}

void sim_machines_free(Sim *sim) {
        for (size_t i = 0; i < sim->n_machines; i++) {
                mr_tree_free(sim->machines[i]->distributions);
                mr_tree_free(sim->machines[i]->relics);
                free(sim->machines[i]);
        }
        free(sim->machines);
        mr_tree_free(sim->homes);
}

/* --- what a user does */

void sim_machine_enrol(Sim *sim, SimMachine *machine) {
        _cleanup_free_ char *address = mr_strf(", nodeAddress: %s.new.example.com", machine->name);
        _cleanup_free_ char *text = mr_strf(
                "apiVersion: millrace.io/v1alpha1\nkind: Host\n"
                "metadata: {name: %s, labels: {topology.kubernetes.io/zone: %c}}\n"
                "spec: {address: %s, hostKey: ssh-ed25519 %s, machineId: '%s', drain: %s%s%s%s}\n",
                machine->name, "abc"[machine->index % 3], machine -> name, machine -> id,
                machine -> id, machine -> is_drained ? "true" : "false",
                machine->replaces ? ", replaces: " : "",
                machine->replaces ? machine->replaces->name : "",
                machine->is_readdressed ? address : "");

        machine->is_enrolled = true;
        sim_apply(sim, text);
}

void sim_machine_drain(Sim *sim, SimMachine *machine, bool is_drained) {
        sim_note(sim, "user: %s is %s", machine->name, is_drained ? "drained" : "in service again");
        machine->is_drained = is_drained;
        machine->undrained_usec = sim->now;
        sim_machine_enrol(sim, machine);
}

SimMachine *sim_machine_replace(Sim *sim, SimMachine *machine) {
        SimMachine *successor = sim_machine_add(sim);

        sim_note(sim, "user: %s replaces %s", successor->name, machine->name);
        machine->is_replaced = true;
        successor->replaces = machine;
        sim_machine_enrol(sim, successor);
        return successor;
}

/* --- power and network */

bool sim_machine_is_reachable(const Sim *sim, const SimMachine *machine) {
        return machine->index == 0 || (!machine->is_off && !machine->is_cut &&
                                       !machine->is_isolated && !sim->machines[0]->is_isolated);
}

/* Enabled units start with the machine. The launcher refuses a disk that has lost its data. */
static void boot_node(Sim *sim, SimNode *node) {
        const char *claim = sim_claim_of(sim, node);

        if (!mr_tree_get_bool(mr_tree_get(sim->instances, node->instance), "enabled", false))
                return;
        if (!claim || mr_tree_get_bool(mr_tree_get(sim->claims, claim), "lost", false)) {
                sim_node_down(sim, node, SIM_FAILED);
                return;
        }
        sim_rule_start(sim, node);
        sim_node_start(sim, node);
}

void sim_machine_power(Sim *sim, SimMachine *machine, bool is_on) {
        sim_note(sim, "fault: %s %s", machine->name, is_on ? "boots" : "loses power");
        machine->is_off = !is_on;
        machine->boots += !is_on;
        for (size_t i = 0; i < sim->n_nodes; i++) {
                SimNode *node = sim->nodes[i];
                if (node->machine != machine)
                        continue;
                if (is_on) {
                        boot_node(sim, node);
                        continue;
                }
                sim_node_down(sim, node, SIM_DOWN);
                node->since = 0;
        }
        sim_nodes_review(sim);
        if (machine->index > 0)
                sim_wire_review(sim, machine);
        else if (is_on)
                sim_start(sim);
        else
                sim_stop(sim);
}

void sim_machine_connect(Sim *sim, SimMachine *machine, bool is_cut, bool is_isolated) {
        sim_note(sim, "fault: %s is %s", machine->name,
                 is_isolated ? "off the network"
                 : is_cut    ? "cut off from the daemon"
                             : "connected again");
        machine->is_cut = is_cut;
        machine->is_isolated = is_isolated;
        for (size_t i = 0; i < sim->n_nodes; i++)
                if (sim->nodes[i]->machine == machine)
                        sim->nodes[i]->is_isolated = is_isolated;
        if (machine->index == 0)
                sim->look_fails = is_isolated ? 100 : 0;
        sim_nodes_review(sim);
        for (size_t i = 1; i < sim->n_machines; i++)
                if (machine->index == 0 || machine->index == i)
                        sim_wire_review(sim, sim->machines[i]);
}

/* --- Observe */

SimMachine *sim_home_of(const Sim *sim, const char *name) {
        int64_t index = mr_tree_get_int(sim->homes, name, -1);

        return index < 0 ? NULL : sim->machines[index];
}

size_t sim_machine_count(const Sim *sim, const SimMachine *machine) {
        size_t n = 0;

        for (size_t i = 0; i < sim->n_nodes; i++)
                n += sim->nodes[i]->machine == machine;
        return n;
}

MrTree *sim_machine_observe(Sim *sim, SimMachine *machine) {
        MrTree *answer = mr_tree_copy(machine->relics);
        MrTree *host = sim_host_describe(answer, machine->name, machine->distributions);

        machine->n_observed++;
        sim_ports_observe(sim, machine, host);
        sim_serial_observe(machine, host);
        mr_tree_set_string(host, "machine_id", machine->id);
        mr_tree_set_int(host, "time",
                        sim_world_sec() * 1000 + (int64_t) (sim->now % SIM_SEC / SIM_MSEC));
        for (size_t i = 0; i < mr_tree_size(sim->homes); i++) {
                if (mr_tree_int(mr_tree_at(sim->homes, i), -1) != (int64_t) machine->index)
                        continue;
                const char *name = mr_tree_key(sim->homes, i);
                const MrTree *claim = mr_tree_get(sim->claims, name);
                if (claim)
                        mr_tree_set(mr_tree_get(answer, "claims"), name, mr_tree_copy(claim));
                else
                        sim_host_observe_instance(sim, name, mr_tree_get(answer, "instances"));
        }
        if (sim->kafka && machine->index == 0)
                sim_origins_observe(sim, answer);
        mr_tree_set_int(answer, "version", machine->protocol);
        sim_hung_observe(sim, machine, answer);
        return answer;
}
