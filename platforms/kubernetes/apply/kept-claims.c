/* The garbage collector deletes a claim with its owner, and does not ask. A cluster with an invalid
 * spec may have no plan that could remove the owner, so `deleteClaim: false` is applied here. */

#include "internal/resources.h"
#include "kubernetes/live.h"
#include "timer.h"

#define TIMEOUT_SEC 30
#define RETRY_USEC (5 * UINT64_C(1000000))

static void on_answer(void *userdata, int r, const MrError *err, unsigned status _unused_,
                      MrTree *take_answer) {
        MrPlatform *platform = userdata;
        _cleanup_error_ MrError warning = {};

        mr_tree_free(take_answer);
        if (r >= 0 || !platform->warned)
                return;
        (void) mr_fail(&warning, MR_TRANSIENT, NULL,
                       "deleteClaim: false has not reached a claim yet: %s", err->message);
        platform->warned(platform->userdata, &warning);
}

static void disown(MrPlatform *platform, const Object *claim, const char *owner_uid) {
        _cleanup_free_ char *path = api_path(claim->kind, claim->ns, claim->name);
        _cleanup_(mr_tree_freep) MrTree *patch = mr_tree_new_map();
        MrTree *owner = mr_tree_append(
                mr_tree_need_list(mr_tree_need_map(patch, "metadata"), "ownerReferences"),
                mr_tree_new_map());

        mr_tree_set_string(owner, "$patch", "delete");
        mr_tree_set_string(owner, "uid", owner_uid);
        (void) client_request(platform->client,
                              &(RequestArgs){.method = "PATCH",
                                             .path = path,
                                             .type = "application/strategic-merge-patch+json",
                                             .content = patch,
                                             .timeout_sec = TIMEOUT_SEC,
                                             .done = on_answer,
                                             .userdata = platform});
        timer_after(platform->keep_claims, RETRY_USEC);
}

/* A pool replaces the section of the cluster that has its name. */
static MrTree *storages_of(const Follow *follow, const Watched *cluster) {
        MrTree *all = mr_tree_copy(cluster->storages);

        for (const Followed *kind = follow->kinds; kind < follow->kinds + follow->n_kinds; kind++) {
                if (!mr_streq(kind->kind->owner_kind, cluster->of->kind->name))
                        continue;
                for (size_t i = 0; i < kind->n; i++) {
                        const Watched *pool = kind->items[i];
                        if (mr_tree_size(pool->storages) > 0 && mr_streq(pool->ns, cluster->ns) &&
                            mr_streq(pool->owner, cluster->name))
                                mr_tree_set(all, mr_tree_key(pool->storages, 0),
                                            mr_tree_copy(mr_tree_at(pool->storages, 0)));
                }
        }
        return all;
}

static void keep_claims_of(MrPlatform *platform, const Watched *watched) {
        const char *owner_kind = watched->of->kind->owner_kind;
        const Watched *cluster =
                owner_kind ? follow_find(platform->follow, owner_kind, watched->ns, watched->owner)
                           : watched;

        if (!cluster || !cluster->is_reported || cluster->is_foreign)
                return;
        _cleanup_(mr_tree_freep) MrTree *storages = storages_of(platform->follow, cluster);
        CacheRange claims = cache_range(
                &platform->cache, api_kind_of_manifest("PersistentVolumeClaim"), cluster->ns, "");
        for (size_t i = 0; i < claims.n; i++) {
                const Object *claim = claims.items[i];
                if (mr_tree_element(mr_tree_find(claim->body, "metadata.ownerReferences", false),
                                    "uid", cluster->uid) &&
                    mr_storages_keep(storages, claim->name))
                        disown(platform, claim, cluster->uid);
        }
}

int kept_claims_look(sd_event_source *source _unused_, uint64_t usec _unused_, void *userdata) {
        MrPlatform *platform = userdata;
        const Follow *follow = platform->follow;

        for (const Followed *kind = follow->kinds; kind < follow->kinds + follow->n_kinds; kind++)
                for (size_t i = 0; !kind->kind->about_kind && i < kind->n; i++)
                        if (kind->items[i]->may_lack_plan)
                                keep_claims_of(platform, kind->items[i]);
        return 0;
}

/* The core repeats the status for each new version of a resource. */
void kept_claims_note(MrPlatform *platform, Watched *watched, const MrTree *status) {
        if (!watched->storages)
                return;
        const char *reason = mr_tree_find_string(status, "conditions[Ready].reason");
        watched->may_lack_plan = mr_streq(reason, "InvalidResource") || mr_streq(reason, "Error");
        timer_after(platform->keep_claims, 0);
}
