/* Restarts a node that serves by evicting its pod. The server then checks the disruption budget,
 * which covers a drain that began after our last observation. */

#include <string.h>

#include "act.h"
#include "kubernetes/client/pace.h"

#define TIMEOUT_SEC 30
/* If a budget refuses this long while all nodes are healthy, it allows no evictions at all, and the
 * pod is deleted. Some users set this up to leave drains to the operator. */
#define REFUSED_USEC (60 * SEC)

/* Our budgets have no other operator than NotIn. */
static bool selects(const Object *budget, const MrTree *labels) {
        const MrTree *selector = mr_tree_find(budget->body, "spec.selector.matchLabels", false),
                     *rules = mr_tree_find(budget->body, "spec.selector.matchExpressions", false);

        MR_TREE_EACH (rule, rules) {
                const char *value =
                        mr_tree_get_string(labels, mr_tree_get_string(rule, "key") ?: "");
                if (value && mr_tree_has_string(mr_tree_get(rule, "values"), value))
                        return false;
        }
        for (size_t i = 0; i < mr_tree_size(selector); i++)
                if (!mr_tree_equal(mr_tree_at(selector, i),
                                   mr_tree_get(labels, mr_tree_key(selector, i))))
                        return false;
        return true;
}

static bool is_closed(const MrTree *budget) {
        return mr_tree_get_int(mr_tree_get(budget, "spec"), "maxUnavailable", 1) == 0 ||
               mr_tree_get(mr_tree_find(budget, "metadata.annotations", false), CLOSED_ANNOTATION);
}

/* Our own closed budget refuses, so do not try. It also keeps drains away, which is what an
 * eviction would check. Each group of nodes in a cluster has its own budget. */
bool budget_forbids_all(const Cache *cache, const char *ns, const char *cluster,
                        const MrTree *labels) {
        for (size_t i = 0; i < cache->n; i++) {
                const Object *budget = cache->items[i];
                if (mr_streq(budget->kind->kind, "PodDisruptionBudget") &&
                    mr_streq(budget->ns, ns) && mr_streq(object_cluster(cache, budget), cluster) &&
                    selects(budget, labels) && is_closed(budget->body))
                        return true;
        }
        return false;
}

static bool is_always_refused(const Act *act, Refusals *refusals) {
        uint64_t now = pace_now(act->batch->platform->event, CLOCK_MONOTONIC);

        if (refusals->last_usec == 0 || now - refusals->last_usec > REFUSED_USEC)
                refusals->first_usec = now;
        refusals->last_usec = now;
        return now - refusals->first_usec >= REFUSED_USEC;
}

typedef enum Verdict {
        EVICTED,
        REFUSED,   /* for now */
        NO_ANSWER, /* the server did not decide */
        NO_SUCH,   /* the server has no evictions, or no such pod */
} Verdict;

/* The status does not tell: the server also throttles with 429, it answers 500 for a pod with
 * several budgets, and a webhook or a policy that leaves the pod to us chooses its own. */
static bool is_refusal(const MrError *err) {
        return err->message && (strstr(err->message, "disruption budget") ||
                                strstr(err->message, "more than one PodDisruptionBudget") ||
                                act_is_denial(err->message));
}

static Verdict verdict_of(int r, const MrError *err, unsigned status) {
        if (r >= 0)
                return EVICTED;
        /* 403: a permission is missing. */
        if (status == 403 || is_refusal(err))
                return REFUSED;
        return status == 404 || status == 405 ? NO_SUCH : NO_ANSWER;
}

/* Any failed eviction may succeed soon, so make the error retryable. */
static int fail_for_now(int r, const MrError *err, MrError *ret) {
        bool is_conflict = mr_error_kind(err, r) == MR_CONFLICT;

        return mr_fail(ret, is_conflict ? MR_CONFLICT : MR_TRANSIENT, NULL, "%s",
                       err->message ? err->message : strerror(-r));
}

/* After a server error no budget was checked, so a DELETE would bypass the budgets. */
int act_judge_eviction(const Act *act, Refusals *refusals, int r, const MrError *answer,
                       unsigned status, MrError *err) {
        Verdict verdict = verdict_of(r, answer, status);

        if (verdict == NO_SUCH ||
            (verdict == REFUSED && refusals && is_always_refused(act, refusals)))
                return 1;
        return r < 0 ? fail_for_now(r, answer, err) : 0;
}

static void on_evicted(void *userdata, int r, const MrError *err, unsigned status,
                       MrTree *take_answer) {
        Act *act = userdata;
        Object *pod = act_known(act);
        _cleanup_error_ MrError own = {};

        mr_tree_free(take_answer);
        act->request = NULL;
        r = act_judge_eviction(act, pod ? &pod->refusals : NULL, r, err, status, &own);
        if (r == 0 && pod) {
                pod->is_deleting = true;
                cache_touch(&act->batch->platform->cache, pod);
        }
        if (r <= 0)
                act_done(act, r, &own);
        else if (act_remove(act) == 0)
                act_done(act, 0, NULL);
}

static bool follows_restart(const Act *act) {
        for (size_t i = 0; i < act->at; i++)
                if (act->batch->actions[i].verb == MR_VERB_RESTART)
                        return true;
        return false;
}

/* Of nodes that restart together, the first uses up the budget, which keeps drains away from all of
 * them. */
int act_evict(Act *act) {
        const Cache *cache = &act->batch->platform->cache;
        const Object *pod = act_known(act);

        if (!pod || pod->is_deleting || follows_restart(act) ||
            budget_forbids_all(cache, pod->ns, object_cluster(cache, pod),
                               mr_tree_find(pod->state, "object.labels", false)))
                return act_remove(act);
        act_send_eviction(act, pod->uid, false, on_evicted);
        return 1;
}

void act_send_eviction(Act *act, const char *uid, bool is_dry_run, ClientDone done) {
        const char *ns = act->batch->actions[act->at].ns;
        _cleanup_(mr_tree_freep) MrTree *eviction = mr_tree_new_map();
        _cleanup_free_ char *path = api_path(act->kind, ns, act->name);
        _cleanup_free_ char *url = mr_strf("%s/eviction%s", path, is_dry_run ? "?dryRun=All" : "");

        mr_tree_set_string(eviction, "apiVersion", "policy/v1");
        mr_tree_set_string(eviction, "kind", "Eviction");
        MrTree *metadata = mr_tree_need_map(eviction, "metadata"),
               *options = mr_tree_need_map(eviction, "deleteOptions");
        mr_tree_set_string(metadata, "name", act->name);
        mr_tree_set_string(metadata, "namespace", ns);
        mr_tree_set_string(mr_tree_need_map(options, "preconditions"), "uid", uid);
        act_set_grace(act, options);
        act->request =
                client_request(act->batch->platform->client, &(RequestArgs){
                                                                     .method = "POST",
                                                                     .path = url,
                                                                     .content = eviction,
                                                                     .takes_429 = true,
                                                                     .timeout_sec = TIMEOUT_SEC,
                                                                     .done = done,
                                                                     .userdata = act,
                                                             });
}
