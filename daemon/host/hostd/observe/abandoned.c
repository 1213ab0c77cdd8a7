#include "abandoned.h"

#include "host/common/records.h"
#include "sdk/str.h"

void host_abandoned_hide_process(const char *root, const char *unit, const HostUnitState *state,
                                 MrTree *instances, const char *name) {
        MrTree *instance = mr_tree_get(instances, name);

        if (!mr_streq(state->active, "deactivating") ||
            !host_unit_was_killed(root, unit, state->started_usec))
                return;
        const bool has_unit = mr_tree_type(mr_tree_get(instance, "unit")) == MR_TREE_MAP;
        mr_tree_set_string(instance, "state", has_unit ? "stopped" : "absent");
        mr_tree_set_int(instance, "pid", 0);
        mr_tree_set(instance, "running", NULL);
        if (!has_unit && mr_tree_size(mr_tree_get(instance, "files")) == 0)
                mr_tree_remove(instances, name);
}

static bool is_in_use(const MrTree *instances, const char *claim) {
        for (size_t i = 0; i < mr_tree_size(instances); i++)
                if (mr_tree_element(
                            mr_tree_find(mr_tree_at(instances, i), "running.volumes", false),
                            "claim", claim))
                        return true;
        return false;
}

MrTree *host_abandoned_hide_claims(const char *root, const HostDisks *disks, MrTree *answer) {
        MrTree *claims = mr_tree_get(answer, "claims"), *steps = mr_tree_new_list();

        for (size_t i = mr_tree_size(claims); i-- > 0;) {
                const MrTree *claim = mr_tree_at(claims, i);
                const char *name = mr_tree_key(claims, i),
                           *id = mr_tree_get_string(mr_tree_get(claim, "identity"), "cluster_id");
                if (!host_claim_is_abandoned(root, name, id))
                        continue;
                if (id && host_disks_has_answered(disks, mr_tree_get_string(claim, "path")) &&
                    !is_in_use(mr_tree_get(answer, "instances"), name)) {
                        MrTree *step = mr_tree_append(steps, mr_tree_new_map());
                        mr_tree_set_string(step, "op", "claim.remove");
                        mr_tree_set_string(step, "claim", name);
                        mr_tree_set_string(step, "cluster_id", id);
                }
                mr_tree_remove_at(claims, i);
        }
        return steps;
}
