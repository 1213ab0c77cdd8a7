#include "stalled.h"

#include "engine/monitor/progress.h"
#include "private.h"
#include "reconcile/readiness.h"

#define UNSAVED_USEC (10 * SEC)

bool tenant_awaits_cluster(const Tenant *tenant) {
        const Tracked *cluster = tenant->system ? tenant->system->cluster : NULL;
        const NodeStates *nodes = tracked_nodes(cluster);

        return node_states_ready(nodes) < nodes->n && !progress_is_stalled(cluster);
}

void tenant_await_nodes(const Tenant *tenant, Plan *plan) {
        const System *system = tenant->system;

        for (size_t i = 0; system && system->is_new && i < plan_size(plan); i++) {
                const Step *step = plan_at(plan, i);
                if (!step->waits && step->verb == MR_VERB_CREATE && step->manifest &&
                    mr_streq(step->manifest->kind, system->ops->data_entity))
                        plan_hold_step(plan, i,
                                       plan_waitf(plan, (Wait){WAIT_HEALTH, "NodeNotReady"},
                                                  "all nodes of the new cluster %s get ready "
                                                  "first, for up to %d minutes",
                                                  system->cluster->name,
                                                  PROGRESS_PATIENCE_SEC / 60));
        }
}

bool tenant_await_record(Tenant *tenant, Plan *plan, bool is_unsaved) {
        if (!deadline_watch(&tenant->unsaved, is_unsaved, UNSAVED_USEC))
                return is_unsaved;
        for (size_t i = 0; i < plan_size(plan); i++) {
                const Step *step = plan_at(plan, i);
                if (!step->waits && step->verb == MR_VERB_CREATE &&
                    step_carrier(step) == MR_CARRIER_SYSTEM)
                        plan_hold_step(plan, i,
                                       plan_waitf(plan, (Wait){WAIT_SAVE, "UnsavedStatus"},
                                                  "the status must record it first; the daemon's "
                                                  "log says why that is not written"));
        }
        return false;
}

bool tenant_is_stalled(Tenant *tenant, bool is_stuck) {
        /* A roll of the cluster does not take back a timeout. */
        if (is_stuck && tenant->has_timed_out)
                return true;
        const bool counts = is_stuck && !tenant_awaits_cluster(tenant);
        tenant->has_timed_out = deadline_watch(&tenant->stuck, counts, PROGRESS_PATIENCE_USEC);
        if (is_stuck && !tenant->has_timed_out)
                workqueue_retry_after(tenant->tracked, counts ? deadline_left_usec(tenant->stuck)
                                                              : PROGRESS_PATIENCE_USEC);
        return tenant->has_timed_out;
}
