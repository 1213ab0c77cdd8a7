/* Decides whether a resource that is not ready has failed; see model/failed.h. The reason of Ready
 * cannot tell: a healthy roll of a single node has the same one as a crash. */

#include "model/failed.h"
#include "engine/entities/stalled.h"
#include "engine/monitor/progress.h"
#include "model/annotations.h"
#include "model/file-grace.h"
#include "private.h"
#include "reconcile/readiness.h"

static const char *lack_reason(const Desire *desire) {
        const MrNodeHealth *lack = desire ? desire_health_of(desire, NULL) : NULL;

        return lack ? lack->reason : NULL;
}

/* A crash loop never has the reason "Creating", which Argo CD takes for progress. */
const char *failed_cluster(const Tracked *tracked, const Desire *desire) {
        if (tracked->document && cache_refusal(tracked->cache, tracked))
                return REASON_INVALID;
        if (progress_has_crash_loop(tracked))
                return NOT_READY;
        if (mr_ends_with(lack_reason(desire) ?: "", "Failed"))
                return lack_reason(desire);
        return progress_is_stalled(tracked) ? REASON_TIMEOUT : NULL;
}

/* The reason of its last NotReady, unless that was about an invalid spec. */
static const char *last_failure(const Tracked *tracked) {
        const char *reason = mr_tree_string(
                mr_tree_find(tracked->document->resource.tree,
                             "status.conditions[" CONDITION_NOT_READY "].reason", false));

        return mr_streq(reason, REASON_INVALID) ? NULL : reason;
}

/* A resource that is missing may arrive in a moment. */
const char *failed_tenant(const Reporter *reporter, const Tracked *tracked, const Desire *desire,
                          const Plan *plan) {
        if (!registry_shows_failure(reporter->args->registry, tracked->kind))
                return NULL;
        const char *reason = tracked->error ? last_failure(tracked) : lack_reason(desire);
        const bool has_failed = reason && !mr_starts_with(reason, "Missing"),
                   waits = plan_ready(plan) == 0 &&
                           (plan_size(plan) > 0 || desire_health_of(desire, NULL)),
                   rests = resource_is_paused(&tracked->document->resource) ||
                           file_grace_end(tracked->document->resource.tree);

        if (tenant_is_stalled(tracked->tenant, (waits || tracked->error) && !has_failed && !rests))
                return REASON_TIMEOUT;
        return has_failed ? reason : NULL;
}

/* A single request of a tenant can fail at any time, and more of them while its cluster restarts.
 */
const char *failed_pass(const Reporter *reporter, const Tracked *tracked, const Failure *failure) {
        const bool is_invalid = mr_error_kind(failure->err, failure->r) == MR_INVALID;

        if (!registry_shows_failure(reporter->args->registry, tracked->kind))
                return NULL;
        if (is_invalid && !failure->is_of_steps)
                return REASON_INVALID;
        if (!tracked->tenant)
                return failed_cluster(tracked, NULL);
        if (is_invalid || (tracked->error && !tenant_awaits_cluster(tracked->tenant)))
                return failure->reason ?: "Error";
        return tracked->document ? last_failure(tracked) : NULL;
}
