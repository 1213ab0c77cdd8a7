/* The garbage collector deletes all pods of a cluster at once. A node that has lost its quorum then
 * uses its whole grace period. A kubelet never shortens a running grace period, so we try to delete
 * the pod first, with a short one. */

#include "kubernetes/live.h"

#define TIMEOUT_SEC 30

static bool is_cluster_gone(const MrPlatform *platform, const Object *set) {
        _cleanup_(mr_tree_freep) MrTree *body = mr_body_unpack(set->body);
        const MrTree *owner =
                mr_tree_at(mr_tree_get(mr_tree_get(body, "metadata"), "ownerReferences"), 0);
        const Watched *watched = follow_find(platform->follow, mr_tree_get_string(owner, "kind"),
                                             set->ns, mr_tree_get_string(owner, "name"));

        /* At startup the owner may just not be listed yet. */
        if (!watched)
                return follow_state(platform->follow, NULL, NULL) > 0;
        return !mr_streq(watched->uid, mr_tree_get_string(owner, "uid")) ||
               watched_is_collected(watched);
}

static void on_answer(void *userdata _unused_, int r _unused_, const MrError *err _unused_,
                      unsigned status _unused_, MrTree *take_answer) {
        mr_tree_free(take_answer);
}

static void end(const MrPlatform *platform, const Object *set, const Object *pod) {
        _cleanup_(mr_tree_freep) MrTree *body = mr_body_unpack(set->body);
        const MrTree *template = mr_tree_get(mr_tree_get(body, "spec"), "template");
        int64_t grace = mr_tree_get_int(mr_tree_get(template, "spec"),
                                        "terminationGracePeriodSeconds", GRACE_SEC);
        _cleanup_free_ char *path = api_path(pod->kind, pod->ns, pod->name);
        _cleanup_(mr_tree_freep) MrTree *options = removal_of(pod);

        mr_tree_set_int(options, "gracePeriodSeconds", grace < GRACE_SEC ? grace : GRACE_SEC);
        (void) client_request(platform->client, &(RequestArgs){
                                                        .method = "DELETE",
                                                        .path = path,
                                                        .content = options,
                                                        .timeout_sec = TIMEOUT_SEC,
                                                        .done = on_answer,
                                                });
}

void orphans_look(const MrPlatform *platform, const Object *set) {
        if (!mr_streq(set->kind->kind, "StatefulSet") || !platform->follow ||
            !mr_tree_get_bool(set->state, "collected", false) ||
            (!set->is_deleting && cache_set(&platform->cache, set->ns, set->name)))
                return;
        const Object *pod = cache_pod(&platform->cache, set->ns, set->name);
        if (pod && (!pod->is_deleting || mr_tree_get_int(pod->state, "grace", 0) > GRACE_SEC) &&
            is_cluster_gone(platform, set))
                end(platform, set, pod);
}

/* The garbage collector must delete the sets first, so this has a head start. */
void orphans_expect(void *userdata, const Watched *cluster) {
        const MrPlatform *platform = userdata;
        CacheRange sets =
                cache_range(&platform->cache, api_kind_of_manifest("StatefulSet"), cluster->ns, "");

        for (size_t i = 0; i < sets.n; i++) {
                const Object *set = sets.items[i],
                             *pod = cache_pod(&platform->cache, set->ns, set->name);
                _cleanup_(mr_tree_freep) MrTree *body = mr_body_unpack(set->body);
                if (pod && !pod->is_deleting && mr_tree_get_bool(set->state, "collected", false) &&
                    mr_tree_element(mr_tree_find(body, "metadata.ownerReferences", false), "uid",
                                    cluster->uid))
                        end(platform, set, pod);
        }
}
