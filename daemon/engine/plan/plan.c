/* Calls the pure code to compute a resource's desired state and plan. */

#include <assert.h>
#include <errno.h>

#include "guards.h"
#include "internal/certificates.h"
#include "model/annotations.h"
#include "private.h"
#include "reconcile/order/renew.h"
#include "reconcile/readiness.h"
#include "reconcile/report/advice.h"

const char *planner_pause_reason(const Planner *planner, const Tracked *tracked) {
        const char *refusal = cache_refusal(planner->cache, tracked);

        if (refusal || !resource_is_paused(&tracked->document->resource))
                return refusal;
        return advice_to_resume(planner->args->platform->platform);
}

/* Returns 1, or 0 while data that the pass looked up is still loading. That data could change the
 * result. */
static int make_desire(Planner *planner, Tracked *tracked, MrFacts *facts, Desire **ret,
                       MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *processes =
                planner_assume_running(planner, tracked, facts);
        _cleanup_error_ MrError why = {};
        int r, more, known;

        do {
                mr_error_done(&why);
                *ret = desire_free(*ret);
                r = desire_make(planner->args->registry, planner->args->platform->platform,
                                tracked->document, facts, observer_last(planner->observer)->found,
                                ret, &why);
                more = planner_complete_facts(planner, tracked, *ret, facts, err);
                if (more == 0)
                        more = planner_check_running(tracked, processes, r < 0 ? NULL : *ret,
                                                     facts);
                known = more < 0 ? more
                                 : planner_follow(planner, tracked, facts, r < 0 ? NULL : *ret,
                                                  more == 0, err);
                if (more > 0)
                        facts_clear_lookups(facts);
        } while (more > 0 && known > 0);
        planner_keep_running(tracked, &processes);
        /* The next tenant has the same authority. */
        if (!tracked->document->resource.kind->about_kind)
                certificate_memo_rest(tracked->certificates);
        if (known <= 0 || r >= 0)
                return known;
        mr_error_move(err, &why);
        return r;
}

static int make_desire_with_claims(Planner *planner, Tracked *tracked, MrFacts *facts, Desire **ret,
                                   MrError *err) {
        bool is_deleted = tracked->document->resource.is_deleted;

        int r = is_deleted ? planner_add_kept_claims(planner, tracked, facts, err) : 0;
        if (r >= 0)
                r = make_desire(planner, tracked, facts, ret, err);
        if (r > 0)
                planner_keep_claims(planner, tracked, facts, *ret);
        else if (r < 0 && !is_deleted)
                planner_note_kept_claims(planner, tracked, facts);
        return r;
}

static int make_plan(Planner *planner, Tracked *tracked, MrFacts *facts, Desire **ret_desire,
                     Plan **ret_plan, MrError *err) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const MrResource *resource = &tracked->document->resource;
        UserRequests requested = {};

        assert(observer_seen(planner->observer) > 0);
        assert(!mr_tree_get(observer_last(planner->observer)->unseen, resource->ns));
        int r = resource->kind->about_kind
                        ? 0
                        : requests_load(planner->requests, resource->ns, arena, &requested, err);
        if (r >= 0)
                r = (resource->kind->about_kind ? make_desire : make_desire_with_claims)(
                        planner, tracked, facts, ret_desire, err);
        if (r <= 0)
                return r;
        planner_note_trials(tracked, *ret_desire, facts);
        const char *waits = tracked->instead ? NULL
                                             : requests_note(planner->requests, tracked, &requested,
                                                             (*ret_desire)->wanted);
        PlanInput input = desire_input(*ret_desire, facts);
        input.platform = planner->args->platform->platform;
        input.holds = &requested.holds;
        input.restarts = &requested.restarts;
        input.discards = &requested.discards;
        input.paused = planner_pause_reason(planner, tracked);
        input.unsaved = waits;
        input.grace_sec = planner->args->grace_sec;
        input.is_deleted = resource->is_deleted && !desire_defers_deletion(*ret_desire);
        r = desire_plan(*ret_desire, &input, ret_plan, err);
        if (r >= 0 && mr_facts_renews_only(facts) && !renew_has_work(&input, *ret_plan)) {
                TRACKED_STATE(tracked->planning)->would_renew = true;
                return -ENODATA;
        }
        if (r >= 0)
                planner_guard(planner, tracked->instead ? IN_PREVIEW : IN_PASS,
                              &(Guarded){tracked, facts, *ret_desire, *ret_plan, &input});
        return r;
}

/* See internal/certificates.h. Without work for certificates, the first error stands. */
int planner_plan(Planner *planner, Tracked *tracked, MrFacts *facts, Desire **ret_desire,
                 Plan **ret_plan, MrError *err) {
        const MrResource *resource = &tracked->document->resource;
        _cleanup_(desire_freep) Desire *desire = NULL;
        _cleanup_(plan_freep) Plan *plan = NULL;
        _cleanup_error_ MrError again = {};

        if (tracked->planning)
                tracked->planning->would_renew = false;
        int r = make_plan(planner, tracked, facts, ret_desire, ret_plan, err);
        if (resource->kind->about_kind || resource->is_deleted || tracked->instead)
                return r;
        TRACKED_STATE(tracked->planning)->has_failed = r < 0;
        if (r >= 0 && *ret_plan)
                planner_keep_spec(planner, tracked);
        if (r >= 0 || !err || !err->message)
                return r;
        _cleanup_free_ char *failure = mr_error_text(err);
        facts_remember(facts, MR_RENEWS_ONLY_FACT, failure);
        if (make_plan(planner, tracked, facts, &desire, &plan, &again) < 0 || !plan) {
                facts_remember(facts, MR_RENEWS_ONLY_FACT, NULL);
                return r;
        }
        mr_error_done(err);
        desire_free(*ret_desire);
        plan_free(*ret_plan);
        *ret_desire = TAKE(desire);
        *ret_plan = TAKE(plan);
        return 0;
}

bool planner_would_renew(const Tracked *tracked) {
        return tracked->planning && tracked->planning->would_renew;
}

void planner_forget(Tracked *tracked) {
        if (!tracked->planning)
                return;
        free(tracked->planning->planned_spec);
        free(tracked->planning->cluster);
        mr_tree_free(tracked->planning->read);
        mr_tree_free(tracked->planning->users);
        mr_tree_free(tracked->planning->namespaces);
        mr_tree_free(tracked->planning->trials);
        mr_tree_free(tracked->planning->proven);
        mr_tree_free(tracked->planning->processes);
        mr_tree_free(tracked->planning->planned);
        documents_done(&tracked->planning->stand_in);
        free(TAKE(tracked->planning));
}
