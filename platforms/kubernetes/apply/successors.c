/* A drain or a user may delete a pod at any time, and nothing announces that a quota, a policy or a
 * dead webhook would refuse the next one. So where that matters most, the dry run of admission.c is
 * repeated. Its result is Object.no_successor. The writes of drain-refusal.c are tried with it. */

#include "act.h"
#include "kubernetes/client/pace.h"
#include "timer.h"

#define PERIOD_USEC (30 * SEC)

/* A safe drain counts on the pod, or its successor differs from it. */
static bool is_worth_trying(const Object *set, const Object *pod) {
        return !pod->is_deleting && mr_tree_get_bool(pod->state, "serves", false) &&
               (pod->no_successor || mr_tree_get(pod->state, "still_holds") ||
                mr_tree_get(mr_tree_find(pod->state, "object.labels", false), CAUGHT_UP_LABEL) ||
                !mr_streq(mr_tree_get_string(pod->state, "fingerprint"),
                          mr_tree_get_string(set->state, "fingerprint")));
}

static void ignore_end(void *userdata _unused_, int r _unused_, const MrError *err _unused_,
                       MrResults results _unused_) {
}

static MrAction trial_of_refusal(MrArena *arena, const Object *object) {
        MrManifest *manifest = mr_arena_new_array(arena, MrManifest, 1);

        *manifest = (MrManifest){.kind = object->kind->manifest,
                                 .name = mr_arena_strdup(arena, object->name)};
        return (MrAction){.verb = MR_VERB_UPDATE,
                          .ns = mr_arena_strdup(arena, object->ns),
                          .manifest = manifest};
}

/* One batch tries one pod after the other, so a webhook that hangs takes only one request. */
void successors_try(MrPlatform *platform) {
        const Cache *cache = &platform->cache;
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        MrAction *actions = NULL;
        size_t n = 0;

        for (const Batch *batch = platform->batches; batch; batch = batch->following)
                if (batch->trials)
                        return;
        for (size_t i = 0; i < cache->n; i++) {
                const Object *object = cache->items[i],
                             *pod = object->revision ? cache_pod(cache, object->ns, object->name)
                                                     : NULL;
                if (!object->drain_refusal && (!pod || !is_worth_trying(object, pod)))
                        continue;
                actions = actions ?: mr_arena_new_array(arena, MrAction, cache->n - i);
                actions[n++] = object->drain_refusal
                                       ? trial_of_refusal(arena, object)
                                       : (MrAction){.verb = MR_VERB_START,
                                                    .ns = mr_arena_strdup(arena, object->ns),
                                                    .node = mr_arena_strdup(arena, object->name)};
        }
        if (n > 0 && kubernetes_apply(platform, actions, n, ignore_end, NULL, NULL) >= 0)
                platform->batches->trials = TAKE(arena);
}

int successors_on_time(sd_event_source *source, uint64_t usec _unused_, void *userdata) {
        MrPlatform *platform = userdata;

        if (platform->has_observed)
                successors_try(platform);
        timer_after(source, PERIOD_USEC);
        return 0;
}

void successors_note(const Act *act, const char *refusal) {
        Cache *cache = &act->batch->platform->cache;
        Object *pod = act_known(act);

        if (!pod || mr_streq(pod->no_successor, refusal))
                return;
        free(pod->no_successor);
        pod->no_successor = refusal ? mr_strdup(refusal) : NULL;
        pod->is_next_denied = refusal && act_is_denial(refusal);
        cache_touch(cache, pod);
        if (cache->changed)
                cache->changed(cache->userdata, pod);
}
