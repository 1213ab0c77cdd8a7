/* Gives a pod another grace period than its own, as the annotations of its set say. */

#include "act.h"
#include "restart.h"

#define TIMEOUT_SEC 30

/* Returns false if there is no such set or annotation. */
static bool set_grace(const Object *set, const char *annotation, MrTree *options) {
        _cleanup_(mr_tree_freep) MrTree *body = set ? mr_body_unpack(set->body) : NULL;
        const char *text = mr_tree_get_string(
                mr_tree_get(mr_tree_get(body, "metadata"), "annotations"), annotation);
        int64_t seconds;

        if (!text || mr_parse_int(text, &seconds) < 0)
                return false;
        mr_tree_set_int(options, "gracePeriodSeconds", seconds);
        return true;
}

void act_set_grace(const Act *act, MrTree *options) {
        const MrAction *action = action_of(act);

        if (action->verb == MR_VERB_RESTART && action->node)
                (void) set_grace(cache_set(&act->batch->platform->cache, action->ns, action->node),
                                 STOP_ANNOTATION, options);
}

/* After a failure, the pod only has more time. */
static void on_pod_ended(void *userdata, int r, const MrError *err _unused_,
                         unsigned status _unused_, MrTree *take_answer) {
        Act *act = userdata;
        _cleanup_error_ MrError why = {};

        mr_tree_free(take_answer);
        act->request = NULL;
        act->stage++;
        r = act_begin(act, &why);
        if (r <= 0)
                act_done(act, r, &why);
}

/* A stop has a manifest only as MR_FINAL_STOP or MR_LASTING_STOP. */
static bool is_final(const MrAction *action) {
        return action->node && action->manifest &&
               (action->verb == MR_VERB_STOP || (action->verb == MR_VERB_REMOVE &&
                                                 mr_streq(action->manifest->kind, "StatefulSet")));
}

/* A kubelet never shortens a running grace period, so this must precede the controllers. A
 * pod without a machine would be gone at once, and its set would create another. */
int act_end_pod_first(Act *act) {
        const MrPlatform *platform = act->batch->platform;
        const MrAction *action = action_of(act);

        if (act->stage > 0 || !is_final(action))
                return 0;
        const Object *set = cache_set(&platform->cache, action->ns, action->node),
                     *pod = cache_pod(&platform->cache, action->ns, action->node);
        if (!pod || pod->is_deleting || !mr_tree_get(pod->state, "machine"))
                return 0;
        _cleanup_(mr_tree_freep) MrTree *options = removal_of(pod);
        const bool lasts = mr_streq(action->manifest->kind, MR_LASTING_STOP);
        if (!set_grace(set, lasts ? STOP_ANNOTATION : REMOVAL_ANNOTATION, options))
                return 0;
        _cleanup_free_ char *path = api_path(pod->kind, pod->ns, pod->name);
        act->request = client_request(platform->client, &(RequestArgs){
                                                                .method = "DELETE",
                                                                .path = path,
                                                                .content = options,
                                                                .timeout_sec = TIMEOUT_SEC,
                                                                .done = on_pod_ended,
                                                                .userdata = act,
                                                        });
        return 1;
}
