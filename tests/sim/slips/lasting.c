/* Faults that never end, and what a user does about them when the advice says so. The table at the
 * end lists the steps. */

#include <string.h>

#include "sim/world/hung.h"
#include "sim/world/messages/objects.h"
#include "sim/world/millctl.h"
#include "slips.h"

/* The user knows what is broken, but not what to do about it. */
static void tell_user(Slip *slip, const char *fault, const char *subject) {
        slip->lasting = slip->lasting ?: mr_tree_new_map();
        mr_tree_set_string(mr_tree_need_map(slip->lasting, fault), subject, subject);
}

/* The daemon has no standby here, so its host stays. */
SimMachine *slip_lose_host(Sim *sim, const char *node) {
        SimMachine *machine = sim_home_of(sim, node);

        if (!machine || machine->index == 0)
                return NULL;
        sim->is_fault = true;
        sim_machine_power(sim, machine, false);
        sim->is_fault = false;
        SIM_EACH (disk, sim->kafka->disks)
                if (!disk->is_gone && sim_home_of(sim, disk->name) == machine)
                        sim_kafka_wipe(sim, disk);
        return machine;
}

static void lose_host(Slip *slip, const char *node, char *rest _unused_) {
        const SimMachine *machine = slip_lose_host(slip->sim, node);

        if (machine)
                tell_user(slip, "host", machine->name);
}

static void break_disk(Slip *slip, const char *node, char *rest _unused_) {
        SimDisk *disk = sim_kafka_disk(slip->sim, node, 1) ?: sim_kafka_disk(slip->sim, node, 0);

        if (!disk)
                return;
        disk->is_broken = disk->is_offline = true;
        model_fault(slip->sim->kafka, "%s fails for good", disk->name);
        tell_user(slip, "disk", node);
}

static void hang(Slip *slip, const char *node, char *rest _unused_) {
        sim_disk_hang(slip->sim, node);
        if (sim_disk_hangs(slip->sim, node))
                tell_user(slip, "hung", sim_home_of(slip->sim, node)->name);
}

static void answer(Slip *slip, const char *node, char *rest _unused_) {
        sim_disk_answer(slip->sim, node);
}

/* The pod that runs there keeps its room. */
static void crowd_out(Slip *slip, const char *node, char *rest _unused_) {
        SimDisk *disk;

        for (size_t i = 0; node && (disk = sim_kafka_disk(slip->sim, node, i)); i++)
                disk->lacks_room = true;
        if (node)
                tell_user(slip, "machine", node);
        tell_user(slip, "room", "c");
}

static void fix_quota(Slip *slip, const char *size, char *rest _unused_) {
        sim_kubernetes_set_quota(slip->sim, size);
        tell_user(slip, "room", "c");
}

/* --- the way out */

static SimMachine *machine_named(const Sim *sim, const char *name) {
        for (size_t i = 0; i < sim->n_machines; i++)
                if (mr_streq(sim->machines[i]->name, name))
                        return sim->machines[i];
        return NULL;
}

/* `millctl host add` needs ssh, so the machine gets its Host directly. */
static void add_host(Slip *slip, const char *first _unused_, char *rest _unused_) {
        sim_machine_enrol(slip->sim, sim_machine_add(slip->sim));
        sim_run(slip->sim, 10 * SIM_SEC);
}

static void drain_host(Slip *slip, const char *name, char *rest _unused_) {
        sim_machine_drain(slip->sim, machine_named(slip->sim, name), true);
}

static void replace_host(Slip *slip, const char *name, char *rest _unused_) {
        Sim *sim = slip->sim;

        add_host(slip, NULL, NULL);

        SimMachine *lost = machine_named(sim, name), *spare = sim->machines[sim->n_machines - 1];
        _cleanup_free_ char *line = mr_strf("host replace %s %s", name, spare->name),
                            *losing = mr_strf("%s --lose-data", line);
        _cleanup_buf_ MrBuf out = {};

        mr_tree_remove(mr_tree_get(slip->lasting, "host"), name);
        lost->is_replaced = true;
        spare->replaces = lost;
        if (sim_millctl(sim, NULL, line, &out) == 0)
                return;
        if (!strstr(mr_buf_text(&out), "--lose-data") || sim_millctl(sim, NULL, losing, &out) != 0)
                return sim_violated(sim, "Progress: the advised command fails: %s",
                                    mr_buf_text(&out));
        for (size_t i = 0; i < sim->n_nodes; i++)
                if (sim->nodes[i]->machine == lost || sim->nodes[i]->machine == spare)
                        sim_consent_start_empty(sim, sim->nodes[i]->instance, true);
}

static void halve_requests(Slip *slip, const char *first _unused_, char *rest _unused_) {
        for (size_t i = 0; i < mr_tree_size(slip->documents); i++) {
                _cleanup_(mr_tree_freep) MrTree *document =
                        mr_tree_copy(mr_tree_at(slip->documents, i));
                MrTree *spec = mr_tree_get(document, "spec"),
                       *requests = mr_tree_find(mr_tree_get(spec, "kafka") ?: spec,
                                                "resources.requests", false);
                uint64_t bytes;
                if (mr_parse_bytes(mr_tree_get_string(requests, "memory") ?: "", &bytes) < 0)
                        continue;
                _cleanup_free_ char *half = mr_strf("%" PRIu64 "Mi", bytes >> 21);
                mr_tree_set_string(requests, "memory", half);
                slip_apply(slip, document);
        }
}

static void stop_and_start(Slip *slip, const char *first _unused_, char *rest _unused_) {
        slip_step(slip, (char[]){"stop-cluster"});
        slip_step(slip, (char[]){"expect-stopped"});
        slip_step(slip, (char[]){"start-cluster"});
}

const SlipStep slip_lasting[] = {
        {"lose-host", lose_host},   /* NODE: its host goes off, with its disks */
        {"break-disk", break_disk}, /* NODE: a disk fails */
        {"hang", hang},             /* NODE: its disk does not answer */
        {"answer", answer},         /* NODE: it does after all */
        {"crowd-out", crowd_out},   /* [NODE]: no machine grows, and that of its volumes is full */
        {"fixed-quota", fix_quota}, /* SIZE: of the memory that all pods request */
        {"add-host", add_host},
        {"drain-host", drain_host},     /* HOST */
        {"replace-host", replace_host}, /* HOST: by a new one, with --lose-data if millctl asks */
        {"halve-requests", halve_requests}, /* of memory */
        {"stop-and-start", stop_and_start}, /* the cluster */
        {},
};
