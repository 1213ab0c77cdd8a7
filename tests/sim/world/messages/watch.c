#include "watch.h"

#include <string.h>

#include "kubernetes/live.h"
#include "kubernetes/lower/lower.h"
#include "kubernetes/observe/owned.h"
#include "kubernetes/variables.h"

struct SimWatch {
        MrPlatform platform;
        SimServe serve;
        const char *lost_machine;
        MrTree *lost;         /* "NS/KIND" → null */
        SimRequests *refused; /* the client of platform.watches, which has only those kinds */
};

SimWatch *sim_watch_new(const MrPlatformOps *ops) {
        SimWatch *watch = mr_new(SimWatch, 1);

        watch->platform.host = mr_tree_new_map();
        watch->platform.flavor = ops->flavor;
        watch->lost = mr_tree_new_map();
        if (ops->settings(ops, NULL, watch->platform.host, NULL) < 0)
                abort();
        mr_tree_set_bool(watch->platform.host, KUBE_KEY(aliases), false);
        return watch;
}

void sim_watch_begin_anew(SimWatch *watch) {
        mr_tree_free(TAKE(watch->platform.cache.observed.changes));
}

void sim_watch_forget(SimWatch *watch) {
        cache_done(&watch->platform.cache);
}

void sim_watch_free(SimWatch *watch) {
        sim_watch_forget(watch);
        mr_tree_free(watch->platform.host);
        mr_tree_free(watch->lost);
        free(watch);
}

void sim_watch_allow_hand_back(SimWatch *watch) {
        mr_tree_need_map(watch->platform.host, "foreign");
}

void sim_watch_use_aliases(SimWatch *watch) {
        mr_tree_set_bool(watch->platform.host, KUBE_KEY(aliases), true);
}

void sim_watch_set_release(SimWatch *watch, const char *minor) {
        variable_note_release(watch->platform.host, "1", minor);
}

void sim_watch_set_launcher(SimWatch *watch, const char *image) {
        mr_tree_set_string(watch->platform.host, KUBE_KEY(launcher_image), image);
        kubernetes_check_launcher(watch->platform.host);
}

MrTree *sim_watch_object(const MrManifest *manifest, const MrTree *former) {
        MrTree *object = NULL;

        if (owned_object(manifest->body, manifest->payload, true, &object, NULL) < 0 ||
            (manifest->pending && !owned_keep_values(manifest->body, former, object)))
                abort();
        return object;
}

/* --- rights. A real watch gets the answer 403. */

static bool is_lost(const SimWatch *watch, const char *kind) {
        _cleanup_free_ char *key = mr_strf("default/%s", kind);

        return mr_tree_get(watch->lost, key);
}

static unsigned forbid(const char *method _unused_, const char *path _unused_,
                       const MrTree *content _unused_, MrTree **ret) {
        *ret = mr_json_parse("{\"message\": \"forbidden\"}");
        return 403;
}

static void ignore_change(void *userdata _unused_) {
}

static void end_watches(SimWatch *watch) {
        while (watch->platform.n_watches > 0)
                watch_free(watch->platform.watches[--watch->platform.n_watches]);
        free(TAKE(watch->platform.watches));
        watch->refused = client_free(watch->refused);
}

/* A new daemon has never seen the objects. */
static void begin_watches(SimWatch *watch, bool is_new) {
        MrPlatform *platform = &watch->platform;

        end_watches(watch);
        if (!platform->event)
                return;
        watch->refused = sim_requests_new();
        platform->watches = mr_new(Watch *, mr_tree_size(watch->lost) + 1);
        for (size_t i = 0; i < mr_tree_size(watch->lost); i++) {
                _cleanup_free_ char *ns = mr_strdup(mr_tree_key(watch->lost, i));
                char *name = ns;
                (void) strsep(&name, "/");
                const ApiKind *kind = api_kind_of_manifest(name);
                WatchArgs args = {platform->event,
                                  watch->refused,
                                  &platform->cache,
                                  .kind = kind,
                                  .ns = ns,
                                  .is_once = true,
                                  .is_expected = mr_streq(name, "Route"),
                                  .changed = ignore_change};
                if (watch_new(&args, &platform->watches[platform->n_watches++], NULL) < 0)
                        abort();
                if (is_new) /* the watch has begun a list */
                        cache_list_ends(&platform->cache, kind, ns);
        }
        while (sim_requests_serve(watch->refused, forbid))
                ;
}

void sim_watch_lose_right(SimWatch *watch, const char *kind, const char *ns) {
        _cleanup_free_ char *key = mr_strf("%s/%s", ns, kind);

        mr_tree_set(watch->lost, key, mr_tree_new_null());
        begin_watches(watch, false);
}

void sim_watch_regain_rights(SimWatch *watch) {
        while (mr_tree_size(watch->lost) > 0)
                mr_tree_remove_at(watch->lost, 0);
        end_watches(watch);
}

int sim_watch_state(const SimWatch *watch, MrError *err) {
        return watches_state(watch->platform.watches, watch->platform.n_watches, NULL, err);
}

/* --- objects */

void sim_watch_put(SimWatch *watch, const char *kind, const MrTree *object, const MrTree *sent) {
        if (!sent && is_lost(watch, kind))
                return;
        cache_written(&watch->platform.cache, api_kind_of_manifest(kind), object, sent);
}

void sim_watch_drop(SimWatch *watch, const char *kind, const char *name) {
        cache_drop(&watch->platform.cache, api_kind_of_manifest(kind), "default", name);
}

void sim_watch_find_machine(SimWatch *watch, const char *lost_machine) {
        watch->lost_machine = lost_machine;
}

/* Stands in for observe/stranded.c, because the model has no Nodes. */
static void note_lost_machine(SimWatch *watch) {
        Cache *cache = &watch->platform.cache;

        for (size_t i = 0; watch->lost_machine && i < cache->n; i++) {
                Object *pod = cache->items[i];
                if (!mr_tree_get(pod->state, "tied") ||
                    mr_streq(pod->lost_machine, watch->lost_machine))
                        continue;
                free(pod->lost_machine);
                pod->lost_machine = mr_strdup(watch->lost_machine);
                cache_touch(cache, pod);
        }
}

void sim_watch_observe(SimWatch *watch, MrObservation *last, MrObservation *ret) {
        note_lost_machine(watch);
        if (last)
                *ret = (MrObservation){.found = TAKE(last->found),
                                       .nodes = TAKE(last->nodes),
                                       .claims = TAKE(last->claims),
                                       .host = TAKE(last->host)};
        observation_update(&watch->platform.cache, watch->platform.host, ret);
        mr_tree_set(ret->host, KUBE_KEY(absent),
                    watches_absent(watch->platform.watches, watch->platform.n_watches));
        mr_tree_set(ret->host, MR_ENVIRONMENT_KEY(unreadable),
                    watches_unreadable(watch->platform.watches, watch->platform.n_watches));
        if (watch->platform.client)
                revisions_update(&watch->platform);
}

/* --- steps. They have a loop of their own, which runs only during these calls. */

void sim_watch_open(SimWatch *watch, const MrPlatformArgs *args, SimServe serve) {
        if (sd_event_new(&watch->platform.event) < 0)
                abort();
        watch->platform.client = sim_requests_new();
        watch->platform.changed = args->changed;
        watch->platform.warned = args->warned;
        watch->platform.userdata = args->userdata;
        watch->serve = serve;
        begin_watches(watch, true);
}

void sim_watch_close(SimWatch *watch) {
        annotation_patches_done(&watch->platform);
        batches_done(&watch->platform);
        end_watches(watch);
        watch->platform.client = client_free(watch->platform.client);
        watch->platform.event = sd_event_unref(watch->platform.event);
}

bool sim_watch_has_requests(const SimWatch *watch) {
        return sim_requests_wait(watch->platform.client);
}

void sim_watch_serve(SimWatch *watch) {
        while (watch->platform.client && (sd_event_run(watch->platform.event, 0) > 0 ||
                                          sim_requests_serve(watch->platform.client, watch->serve)))
                ;
}

void sim_watch_try_pods(SimWatch *watch) {
        successors_try(&watch->platform);
        sim_watch_serve(watch);
}

typedef struct Outcome {
        int r; /* 1: the step has not ended */
        MrError *err;
        size_t n_done;
} Outcome;

static void on_applied(void *userdata, int r, const MrError *err, MrResults results) {
        Outcome *outcome = userdata;

        if (r < 0 && err->message)
                (void) mr_fail(outcome->err, mr_error_kind(err, r), NULL, "%s", err->message);
        outcome->n_done = results.n_done;
        outcome->r = r < 0 ? r : 0;
}

int sim_watch_act(SimWatch *watch, const MrAction *action, size_t *n_done, MrError *err) {
        Outcome outcome = {1, err};

        int r = kubernetes_apply(&watch->platform, action, 1, on_applied, &outcome, err);
        if (r < 0)
                return r;
        sim_watch_serve(watch);
        if (outcome.r > 0)
                abort(); /* it waits for a real timer */
        *n_done += outcome.n_done;
        return outcome.r;
}

void sim_watch_count_as(SimWatch *watch, const char *node, const char *fingerprint) {
        kubernetes_count_as(&watch->platform, "default", node, fingerprint);
}
