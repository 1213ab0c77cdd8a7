/* Keeps the changes of one commit in one write, if the cluster asks for that; see MR_TOGETHER. */

#include "internal/tenant-notes.h"
#include "private.h"

/* Longer than the delay of a deletion; see deletions.c. Later changes do not extend it. */
#define GATHER_USEC (3 * SEC)

/* Returns whether any change has that kind. */
static bool mark_changes(MrTree *changes, const char *kind) {
        bool any = false;

        for (size_t i = 0; kind && i < mr_tree_size(changes); i++) {
                MrTree *change = mr_tree_at(changes, i);
                if (!mr_streq(mr_tree_get_string(change, "kind"), kind))
                        continue;
                mr_tree_set_bool(change, MR_TOGETHER, true);
                any = true;
        }
        return any;
}

/* A deletion has had its own delay, so it only joins changes that wait already. */
void tenant_await_write(Tenant *tenant) {
        System *system = tenant->system;

        if (!mark_changes(tenant->changes, mr_tree_get_string(system->notice, MR_TOGETHER)) ||
            (tenant->is_deleted && system->gathering.n == 0))
                return tenant_suspend(tenant, &system->to_write, "the next write to its cluster");
        if (system->gathering.n == 0)
                system->gathered = deadline_in(GATHER_USEC);
        tenant_suspend(tenant, &system->gathering, "other changes that may belong to its commit");
}

void system_end_gathering(System *system) {
        if (!deadline_is_due(system->gathered))
                return;
        system->gathered = (Deadline){};
        LIST_EACH (Tenant, tenant, &system->gathering)
                tenant_suspend(tenant, &system->to_write, "the next write to its cluster");
}
