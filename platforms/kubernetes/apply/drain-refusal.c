/* Safe drains need a label on each pod, and a second budget. A missing right, a quota or a policy
 * may refuse either. That fails no pass: lower/budget.c keeps the plain budget, and successors.c
 * repeats the write as a dry run until the server accepts it.
 *
 * Object.drain_refusal is {why, name, body} of that write. The pod has it, or the first budget. */

#include <string.h>

#include "act.h"

bool act_is_refusal(unsigned status) {
        return status >= 400 && status < 500 && status != 401 && status != 409 && status != 429;
}

static void set_refusal(Cache *cache, Object *object, MrTree *take_refusal) {
        mr_tree_free(object->drain_refusal);
        object->drain_refusal = take_refusal;
        cache_touch(cache, object);
        if (cache->changed)
                cache->changed(cache->userdata, object);
}

/* The object that records a refusal of this write, or NULL if safe drains do not need it. */
static Object *holder_of(const Cache *cache, const ApiKind *kind, const char *ns, const char *name,
                         const MrTree *body) {
        Object *own = cache_find(cache, kind, ns, name);

        if (mr_streq(kind->kind, "Pod"))
                return mr_tree_get(mr_tree_find(body, "metadata.labels", false), CAUGHT_UP_LABEL)
                               ? own
                               : NULL;
        if (own || !mr_streq(kind->kind, "PodDisruptionBudget") ||
            !mr_ends_with(name, RETURNING_SUFFIX))
                return NULL;
        _cleanup_free_ char *first = mr_strndup(name, strlen(name) - strlen(RETURNING_SUFFIX));
        return cache_find(cache, kind, ns, first);
}

bool drain_refusal_note(Cache *cache, const ApiKind *kind, const char *ns, const char *name,
                        const MrTree *body, unsigned status, const MrError *err) {
        Object *holder = act_is_refusal(status) && status != 404
                                 ? holder_of(cache, kind, ns, name, body)
                                 : NULL;

        if (!holder)
                return false;
        MrTree *refusal = mr_tree_new_map();
        mr_tree_set_string(refusal, "why", err->message ?: "the API server refuses it");
        mr_tree_set_string(refusal, "name", name);
        mr_tree_set(refusal, "body", mr_tree_copy(body));
        set_refusal(cache, holder, refusal);
        return true;
}

static Object *holder_in_trial(const Act *act) {
        return cache_find(&act->batch->platform->cache, act->kind, action_of(act)->ns,
                          action_of(act)->manifest->name);
}

static void on_tried(void *userdata, int r, const MrError *err _unused_, unsigned status _unused_,
                     MrTree *take_answer) {
        Act *act = userdata;
        Object *holder = holder_in_trial(act);

        mr_tree_free(take_answer);
        act->request = NULL;
        if (r >= 0 && holder)
                set_refusal(&act->batch->platform->cache, holder, NULL);
        act_done(act, 0, NULL);
}

int drain_refusal_try(Act *act) {
        act->kind = api_kind_of_manifest(action_of(act)->manifest->kind);
        const Object *holder = holder_in_trial(act);

        if (!holder || !holder->drain_refusal)
                return 0;
        act->name = mr_strdup(mr_tree_get_string(holder->drain_refusal, "name"));
        act_send(act, "PATCH", "?dryRun=All&fieldManager=" MANAGER,
                 mr_streq(act->kind->kind, "Pod") ? MERGE_TYPE : APPLY_TYPE,
                 mr_tree_get(holder->drain_refusal, "body"), on_tried);
        return 1;
}
