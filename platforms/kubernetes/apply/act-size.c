/* Handles the refusal of a bound claim's new size: by its class, a quota, a policy, or a server
 * that cannot lower a request. The claim is written again with its old request, so its other
 * changes and the later steps go on. If that succeeds, the size was the reason. */

#include "act.h"
#include "kubernetes/client/pace.h"
#include "timer.h"

#define REQUESTS "spec.resources.requests"
/* Nothing tells us when the reason is gone, so the size is tried again after growing pauses. */
#define RETRY_USEC (30 * SEC)
#define DOUBLINGS_MAX 4

bool act_may_keep_size(const Act *act, unsigned status) {
        const Object *claim = act_known(act);
        const MrManifest *manifest = action_of(act)->manifest;
        uint64_t size;

        if (act->size_refusal || !manifest || !claim || !mr_tree_get(claim->state, "capacity") ||
            (status != 400 && status != 403 && status != 422))
                return false;
        const char *text = mr_tree_find_string(manifest->body, REQUESTS ".storage");
        return text && mr_parse_bytes(text, &size) >= 0 &&
               (int64_t) size != mr_tree_get_int(claim->state, "size", 0);
}

/* A request that is not in the cached body belongs to another client, and stays without us. */
void act_keep_size(const Act *act, MrTree *object) {
        const Object *claim = act_known(act);

        if (!act->size_refusal || !claim)
                return;
        const char *old = mr_tree_find_string(claim->body, REQUESTS ".storage");
        if (old)
                mr_tree_set_string(mr_tree_find(object, REQUESTS, false), "storage", old);
        else
                mr_tree_remove(mr_tree_get(object, "spec"), "resources");
}

void act_note_size(Act *act) {
        MrPlatform *platform = act->batch->platform;
        Object *claim = act_known(act);

        if (!claim || (!claim->size_refusal && !act->size_refusal))
                return;
        bool is_new = act->size_refusal && !claim->size_refusal;
        free(claim->size_refusal);
        claim->size_refusal = TAKE(act->size_refusal);
        cache_touch(&platform->cache, claim);
        if (is_new)
                platform->n_size_tries = 0;
        if (claim->size_refusal)
                timer_after(platform->retry_sizes, RETRY_USEC << platform->n_size_tries);
}

/* Without the record of what was sent, a claim differs from the wanted one again. */
int sizes_retry(sd_event_source *source _unused_, uint64_t usec _unused_, void *userdata) {
        MrPlatform *platform = userdata;
        CacheRange claims = cache_range(&platform->cache,
                                        api_kind_of_manifest("PersistentVolumeClaim"), NULL, "");

        platform->n_size_tries += platform->n_size_tries < DOUBLINGS_MAX;
        for (size_t i = 0; i < claims.n; i++) {
                Object *claim = claims.items[i];
                if (!claim->size_refusal)
                        continue;
                cache_sent(&platform->cache, claim, claim->body);
                platform->changed(platform->userdata, claim->ns, claim->instance);
        }
        return 0;
}
