/* Gives a pod another grace period than its own, as the annotations of its set say. */

#include "act.h"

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
static void on_pod_ended(void *userdata, int r _unused_, const MrError *err _unused_,
                         unsigned status _unused_, MrTree *take_answer) {
        Act *act = userdata;

        mr_tree_free(take_answer);
        act->request = NULL;
        if (act_remove(act) == 0)
                act_done(act, 0, NULL);
}

/* A kubelet never shortens a running grace period, so this must precede the garbage collector. A
 * pod without a machine would be gone at once, and its set would create another. */
int act_end_pod_first(Act *act) {
        const MrPlatform *platform = act->batch->platform;
        const Object *set = act->kind && mr_streq(act->kind->kind, "StatefulSet") ? act_known(act)
                                                                                  : NULL,
                     *pod = set ? cache_pod(&platform->cache, set->ns, set->name) : NULL;

        if (!pod || pod->is_deleting || !mr_tree_get(pod->state, "machine"))
                return 0;
        _cleanup_(mr_tree_freep) MrTree *options = removal_of(pod);
        if (!set_grace(set, REMOVAL_ANNOTATION, options))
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
