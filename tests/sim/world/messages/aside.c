/* The only host sets the data of removed claims aside, as daemon/host/README.md describes. */

#include "private.h"
#include "sim/world/clocks.h"

#define HOURS 24

static const char *text(const MrTree *map, const char *key) {
        return mr_tree_get_string(map, key);
}

static SimDisk *disk_of(const SimKafka *kafka, const MrTree *claim) {
        const int64_t number = mr_tree_get_int(claim, "disk", -1);

        return number < 0 ? NULL : kafka->disks.items[number];
}

void sim_aside_begin(Sim *sim) {
        if (sim->kafka->kubernetes || sim->n_machines > 0 || sim->kafka->aside)
                return;
        sim->kafka->aside = mr_tree_new_list();
        sim_host_changed(sim);
}

void sim_aside_observe(const Sim *sim, MrTree *answer) {
        MrTree *host = mr_tree_get(answer, "host");

        if (!sim->kafka->aside)
                return;
        mr_tree_set_int(host, "set_aside_hours", HOURS);
        mr_tree_set(host, "aside", mr_tree_copy(sim->kafka->aside));
}

static void put(SimKafka *kafka, const MrTree *step) {
        const MrTree *claim = mr_tree_get(kafka->sim->claims, text(step, "claim"));
        SimDisk *disk = disk_of(kafka, claim);

        if (!disk || !disk->is_formatted || disk->is_ephemeral || mr_tree_get(step, "purge") ||
            (!text(step, "group") && disk_used(kafka, disk) == disk->foreign_bytes))
                return;
        _cleanup_free_ char *name = mr_strf("v%07" PRIx64, (uint64_t) ++kafka->n_serials);
        MrTree *entry = mr_tree_append(kafka->aside, mr_tree_new_map());

        mr_tree_set_string(entry, "name", name);
        mr_tree_set_string(entry, "id", text(step, "group") ?: name);
        mr_tree_set_string(entry, "claim", text(step, "claim"));
        mr_tree_set_int(entry, "used", disk_used(kafka, disk));
        mr_tree_set_int(entry, "since", sim_world_sec());
        mr_tree_set_int(entry, "until", sim_world_sec() + INT64_C(3600) * HOURS);
        tree_carry(entry, "identity", claim, "identity");
        tree_carry(entry, "storage_class", claim, "storage_class");
        mr_tree_set(entry, "saved", mr_tree_copy(claim));
        disk->is_aside = true;
        disk->is_released |= wishes_skip_check(kafka);
        model_changed(kafka, "claim %s is set aside", disk->name);
}

static void restore(SimKafka *kafka, const MrTree *entry) {
        const char *name = text(entry, "claim");

        if (mr_tree_get(kafka->sim->claims, name))
                return sim_violated(kafka->sim, "%s is restored over another claim", name);
        MrTree *claim =
                mr_tree_set(kafka->sim->claims, name, mr_tree_copy(mr_tree_get(entry, "saved")));

        mr_tree_set_bool(claim, "delete", false);
        mr_tree_set_bool(claim, "restored", true);
        disk_of(kafka, claim)->is_given_up = disk_of(kafka, claim)->is_released = false;
}

static void take(SimKafka *kafka, const MrTree *step) {
        for (size_t i = mr_tree_size(kafka->aside); i-- > 0;) {
                const MrTree *entry = mr_tree_at(kafka->aside, i);
                if (!mr_streq(text(entry, "name"), text(step, "aside")))
                        continue;
                disk_of(kafka, mr_tree_get(entry, "saved"))->is_aside = false;
                if (mr_streq(text(step, "op"), "claim.restore"))
                        restore(kafka, entry);
                mr_tree_remove_at(kafka->aside, i);
        }
        sim_hosts_review(kafka);
        if (mr_streq(text(step, "op"), "claim.restore") && mr_tree_size(kafka->aside) == 0)
                ledger_owe_again(kafka);
        sim_host_changed(kafka->sim);
}

bool sim_aside_step(Sim *sim, const MrTree *step) {
        if (!sim->kafka->aside)
                return false;
        if (mr_streq(text(step, "op"), "claim.remove"))
                put(sim->kafka, step);
        else if (mr_streq(text(step, "op"), "claim.create"))
                mr_tree_remove(mr_tree_get(sim->claims, text(step, "claim")), "restored");
        else if (text(step, "aside"))
                take(sim->kafka, step);
        return text(step, "aside");
}
