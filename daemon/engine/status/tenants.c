/* How a tenant stands, what its cluster's verdict learns of it, and the verdicts of entities. */

#include "engine/entities/entities.h"
#include "engine/entities/stalled.h"
#include "engine/monitor/progress.h"
#include "model/annotations.h"
#include "model/failed.h"
#include "model/file-grace.h"
#include "private.h"
#include "reconcile/readiness.h"

/* The reason of its last NotReady, unless that was about an invalid spec. */
static const char *last_failure(const Tracked *tracked) {
        const char *reason = mr_tree_find_string(mr_resource_status(&tracked->document->resource),
                                                 "conditions[" CONDITION_NOT_READY "].reason");

        return mr_streq(reason, REASON_INVALID) ? NULL : reason;
}

/* A resource that is missing may arrive in a moment. */
static const char *failed_tenant(const Reporter *reporter, const Tracked *tracked,
                                 const Desire *desire, const Plan *plan) {
        if (!registry_shows_failure(reporter->args->registry, tracked->kind))
                return NULL;
        const char *reason = tracked->error ? last_failure(tracked) : desire_lack(desire).reason;
        const bool has_failed = reason && !mr_starts_with(reason, "Missing"),
                   waits = plan_ready(plan) == 0 &&
                           (plan_size(plan) > 0 || desire_lack(desire).message),
                   rests = resource_is_paused(&tracked->document->resource) ||
                           file_grace_end(tracked->document->resource.tree);

        if (tenant_is_stalled(tracked->tenant, (waits || tracked->error) && !has_failed && !rests))
                return REASON_TIMEOUT;
        return has_failed ? reason : NULL;
}

/* A single request of a tenant can fail at any time, and more of them while its cluster restarts.
 */
const char *status_tenant_failure(const Reporter *reporter, const Tracked *tracked,
                                  const Failure *failure) {
        const bool is_invalid = mr_error_kind(failure->err, failure->r) == MR_INVALID;

        if (!registry_shows_failure(reporter->args->registry, tracked->kind))
                return NULL;
        if (is_invalid && !failure->is_of_steps)
                return REASON_INVALID;
        if (is_invalid || (tracked->error && !tenant_awaits_cluster(tracked->tenant)))
                return failure->reason ?: "Error";
        return tracked->document ? last_failure(tracked) : NULL;
}

/* A failure stands until its steps succeed. */
Standing status_tenant_standing(const Reporter *reporter, const Tracked *tracked,
                                const Desire *desire, const Plan *plan, const MrFacts *facts,
                                const char *reason) {
        const MrResource *resource = &tracked->document->resource;
        const MrWait lack = desire_lack(desire);
        const MrTree *old = mr_resource_status(resource);
        bool is_new = !old || mr_streq(resource_last_reason(resource), CREATING);
        Standing standing = {.missing = status_missing(desire, plan, tracked_nodes(tracked)),
                             .reason = resource->is_deleted ? "Deleting"
                                       : is_new             ? CREATING
                                                            : UPDATING};

        if (reason)
                standing = (Standing){.missing = plan_at(plan, 0)->waits, .reason = reason};
        else if (tracked->error)
                standing = (Standing){.missing = tracked->error,
                                      .reason = resource_last_reason(resource)};
        else if (lack.message)
                standing = (Standing){.missing = lack.message, .reason = lack.reason ?: NOT_READY};
        /* Strimzi's clients read Ready=False of a topic as a failure. */
        standing.is_under_way = !registry_shows_failure(reporter->args->registry, tracked->kind) &&
                                !mr_streq(reason, REASON_FILE_REMOVED) && !tracked->error &&
                                status_is_under_way(desire, plan, facts);
        standing.failure = failed_tenant(reporter, tracked, desire, plan);
        return standing;
}

void status_note_tenant(const Tracked *tracked, const MrTree *status) {
        const char *reason = mr_tree_find_string(status, "conditions[Ready].reason");
        const MrTree *approvals = mr_tree_get(status, MR_APPROVALS_KEY);
        unsigned needs = reason && mr_ends_with(reason, "Failed") ? TENANT_FAILED : 0;

        for (size_t i = 0; i < mr_tree_size(approvals); i++)
                needs |= approval_is_awaited(mr_tree_at(approvals, i)) ? TENANT_AWAITS_APPROVAL : 0;
        if (tracked->tenant)
                tenant_set_needs(tracked->tenant, needs);
}

MrTree *status_tenants_in_need(const Tracked *cluster, MrParts *owner, unsigned need) {
        MrTree *names = mr_parts_own(owner, mr_tree_new_map());
        const Tracked *tenant;

        for (size_t i = 0; (tenant = system_next_in_need(cluster->system, need, &i));) {
                _cleanup_free_ char *name = mr_strf("%s/%s", tenant->kind->name, tenant->name);
                mr_tree_set(names, name, NULL);
        }
        return names;
}

MrTree *status_entity_verdicts(const Tracked *tracked) {
        MrTree *answer = mr_tree_new_map(), *entities = mr_tree_need_map(answer, "entities");

        mr_tree_set_string(answer, "others",
                           progress_is_planned_outage(tracked)
                                   ? MR_STOPPED
                                   : mr_verdict_name(MR_VERDICT_UNKNOWN));
        for (MrVerdict verdict = MR_VERDICT_HEALTHY; verdict <= MR_VERDICT_OFFLINE; verdict++)
                MR_TREE_EACH (finding, tracked->findings) {
                        const MrTree *names = mr_tree_get(finding, "entities");
                        if (mr_tree_get_int(finding, "verdict", MR_VERDICT_UNKNOWN) != verdict)
                                continue;
                        if (mr_tree_get(finding, "of_all"))
                                mr_tree_set_string(answer, "others", mr_verdict_name(verdict));
                        for (size_t k = 0; k < mr_tree_size(names); k++)
                                mr_tree_set_string(entities, mr_tree_key(names, k),
                                                   mr_verdict_name(verdict));
                }
        return answer;
}
