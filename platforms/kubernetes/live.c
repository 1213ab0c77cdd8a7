/* Opens and closes the platform, and observes. An observation is delivered only when every kind is
 * listed and no watch is broken. Optional kinds that fail are named in it instead. */

#include "live.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "kubernetes/apply/olm.h"
#include "kubernetes/client/pace.h"
#include "kubernetes/events/recorder.h"
#include "kubernetes/foreign/others.h"
#include "kubernetes/foreign/shown.h"
#include "kubernetes/lower/environment.h"
#include "kubernetes/observe/keep.h"
#include "kubernetes/observe/observe.h"
#include "kubernetes/observe/stranded.h"
#include "kubernetes/resources/records.h"
#include "timer.h"
#include "unreadable.h"

#define OBSERVE_TIMEOUT_USEC (60 * SEC)

static void finish(MrPlatform *platform, int r, const MrError *err, MrObservation *observation) {
        MrObserved done = platform->observed;

        platform->observed = NULL;
        (void) sd_event_source_set_enabled(platform->deadline, SD_EVENT_OFF);
        if (done)
                done(platform->observed_userdata, r, err, observation);
}

/* Returns 1 when everything that we may read is listed, 0 while listing. */
static int check_watches(const MrPlatform *platform, MrTree *unseen, MrError *err) {
        if (platform->lease) {
                int r = lease_state(platform->lease, err);
                if (r <= 0)
                        return r;
        }
        int known = follow_state(platform->follow, unseen, err);
        if (known > 0 && platform->follow)
                known = records_state(platform->follow->records, err);
        if (known < 0)
                return known;
        int r = watches_state(platform->watches, platform->n_watches, unseen, err);
        return r < 0 ? r : r && known && discovery_is_done(platform->discovery);
}

/* A binding grants many rights at once. So when a namespace opens, the optional kinds are asked for
 * before any plan, or a new cluster there would get no aliases. Returns as check_watches(). */
static int follow_rights(MrPlatform *platform, int r, const MrTree *unseen, const MrError *err) {
        const size_t n = r < 0 && err->kind == MR_DENIED ? SIZE_MAX : mr_tree_size(unseen);

        if (n > platform->n_denied)
                platform->n_denied = n;
        if (r <= 0 || n == platform->n_denied)
                return r;
        platform->n_denied = n;
        watches_retry_forbidden(platform->watches, platform->n_watches);
        return watches_state(platform->watches, platform->n_watches, NULL, NULL) > 0;
}

/* Logs each kind once for each outage, also one that no resource uses. */
static void note_unreadable(MrPlatform *platform, MrTree *host) {
        MrTree *all = watches_unreadable(platform->watches, platform->n_watches);

        for (size_t i = 0; platform->warned && i < mr_tree_size(all); i++) {
                _cleanup_error_ MrError warning = {};
                if (mr_tree_get(platform->unreadable, mr_tree_key(all, i)))
                        continue;
                (void) mr_fail(&warning, MR_TRANSIENT, NULL, "what needs the kind %s waits: %s",
                               mr_tree_key(all, i),
                               mr_tree_string(mr_tree_at(mr_tree_at(all, i), 0)));
                platform->warned(platform->userdata, &warning);
        }
        mr_tree_free(platform->unreadable);
        platform->unreadable = all;
        mr_tree_set(host, MR_ENVIRONMENT_KEY(unreadable), mr_tree_share(all));
}

static void take_last(const MrPlatform *platform, MrObservation *ret) {
        MrObservation *last = platform->last;

        if (last)
                *ret = (MrObservation){.found = TAKE(last->found),
                                       .nodes = TAKE(last->nodes),
                                       .claims = TAKE(last->claims),
                                       .host = TAKE(last->host)};
}

static int on_look(sd_event_source *source, void *userdata) {
        MrPlatform *platform = userdata;
        MrObservation observation = {};
        _cleanup_(mr_tree_freep) MrTree *unseen = mr_tree_new_map();
        _cleanup_error_ MrError err = {};

        (void) source;
        int r = platform->observed ? check_watches(platform, unseen, &err) : 0;
        r = follow_rights(platform, r, unseen, &err);
        if (r < 0)
                finish(platform, r, &err, NULL);
        else if (r > 0) {
                take_last(platform, &observation);
                observation_update(&platform->cache, platform->host, &observation);
                mr_tree_set(observation.host, KUBE_KEY(absent),
                            watches_absent(platform->watches, platform->n_watches));
                mr_tree_set_int(observation.host, MR_MACHINE_KEY(clock_sec),
                                client_clock_sec(platform->client));
                note_unreadable(platform, observation.host);
                if (platform->follow)
                        shown_observe(platform, &observation);
                observation.unseen = TAKE(unseen);
                platform->has_observed = true;
                revisions_update(platform);
                finish(platform, 0, NULL, &observation);
        }
        return 0;
}

const char *kubernetes_waits_for(const MrPlatform *platform) {
        return platform->lease ? lease_leader(platform->lease) : NULL;
}

static void arm_timer(MrPlatform *platform) {
        timer_after(platform->deadline, OBSERVE_TIMEOUT_USEC);
}

static int on_deadline(sd_event_source *source, uint64_t usec, void *userdata) {
        MrPlatform *platform = userdata;
        _cleanup_error_ MrError err = {};

        (void) source;
        (void) usec;
        if (kubernetes_waits_for(platform)) {
                arm_timer(platform);
                return 0;
        }
        int r = mr_fail(&err, MR_TRANSIENT, NULL, "the API server %s does not answer",
                        platform->config.server);
        finish(platform, r, &err, NULL);
        return 0;
}

static void on_seen(void *userdata, const Object *object, const MrTree *whole) {
        MrPlatform *platform = userdata;

        if (!platform->kept || !mr_streq(object->kind->kind, "Secret"))
                return;
        _cleanup_(mr_tree_freep) MrTree *kept = whole ? keep_read(whole) : NULL;
        /* A restore of etcd brings back a Secret whose successor we know. Our values are newer. */
        if (cache_version_of(whole) >= object->version)
                keep_note_arrival(kept, whole, object->uid, platform->has_observed);
        if (kept || !whole)
                platform->kept(platform->userdata, object->ns, object->name, kept);
}

static void on_object(void *userdata, const Object *object) {
        MrPlatform *platform = userdata;

        batches_look(platform);
        unseen_look(platform->unseen, object);
        orphans_look(platform, object);
        /* Until the first observation, every resource waits for it anyway. */
        if (platform->has_observed)
                platform->changed(platform->userdata, object->ns,
                                  object_cluster(&platform->cache, object));
}

/* A plan depends on a set's revision only if the pod has lost its fingerprint. The next
 * observation also updates the revisions of pods. */
static void on_progress(void *userdata, const Object *set) {
        MrPlatform *platform = userdata;
        const Object *pod = cache_pod(&platform->cache, set->ns, set->name);

        if ((pod && !mr_tree_get(pod->state, "fingerprint")) || pod_lacks_revision(set, pod))
                on_object(platform, set);
        else
                batches_look(platform);
}

/* A watch or the lease changed state, so a pending observation may now be complete. */
static void on_changed(void *userdata) {
        MrPlatform *platform = userdata;

        if (platform->follow)
                others_review(platform->follow->others);
        if (platform->follow && platform->follow->has_new_kind) {
                platform->follow->has_new_kind = false;
                discovery_repeat(platform->discovery);
        }
        if (platform->observed)
                (void) sd_event_source_set_enabled(platform->look, SD_EVENT_ONESHOT);
        platform->changed(platform->userdata, NULL, NULL);
}

int kubernetes_observe(MrPlatform *platform, MrObserved done, void *userdata, MrError *err) {
        if (platform->observed)
                return mr_fail(err, MR_BUG, NULL, "an observation is under way already");
        platform->observed = done;
        platform->observed_userdata = userdata;
        arm_timer(platform);
        (void) sd_event_source_set_enabled(platform->look, SD_EVENT_ONESHOT);
        return 0;
}

static int add_watch(MrPlatform *platform, const ApiKind *kind, const char *ns, MrError *err) {
        WatchArgs args = {
                .event = platform->event,
                .client = platform->client,
                .cache = &platform->cache,
                .kind = kind,
                .selector = kind->selector,
                .is_expected = platform->flavor->has_routes && mr_streq(kind->kind, "Route"),
                .ns = ns,
                .changed = on_changed,
                .userdata = platform,
        };

        int r = watch_new(&args, &platform->watches[platform->n_watches], err);
        platform->n_watches += r >= 0;
        return r;
}

/* Starts one watch per namespace, or one for all namespaces. */
static int watch_kind(MrPlatform *platform, const ApiKind *kind, const MrTree *namespaces,
                      MrError *err) {
        size_t n = kind->is_global ? 0 : mr_tree_size(namespaces);
        int r = n == 0 ? add_watch(platform, kind, NULL, err) : 0;

        for (size_t i = 0; r >= 0 && i < n; i++)
                r = add_watch(platform, kind, mr_tree_string(mr_tree_at(namespaces, i)), err);
        return r;
}

static bool is_of_builds(const ApiKind *kind) {
        return mr_streq(kind->group, BUILDS) || mr_streq(kind->group, IMAGES);
}

/* Planning waits for all lists, so request the largest first: the objects of nodes. */
static int add_watches(MrPlatform *platform, const MrTree *config, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *namespaces = NULL, *selector = NULL;
        int r = kubernetes_scope(config, &namespaces, &selector, err);
        size_t n = mr_tree_size(namespaces), n_kinds = api_kinds_size();

        platform->watches = mr_new(Watch *, n_kinds * (n > 0 ? n : 1));
        for (int rank = RANK_SET; rank >= RANK_SHARED; rank--)
                for (size_t i = 0; r >= 0 && i < n_kinds; i++)
                        if (api_kinds[i].rank == rank &&
                            (platform->flavor->has_builds || !is_of_builds(&api_kinds[i])))
                                r = watch_kind(platform, &api_kinds[i], namespaces, err);
        return r;
}

/* A daemon in a pod is there also if it logs in with a kubeconfig. */
static void note_namespace(MrTree *host) {
        KubeConfig pod = {};

        if (!mr_tree_get(host, KUBE_KEY(daemon_namespace)) &&
            kubeconfig_of_pod(getenv("KUBERNETES_SERVICE_HOST"), NULL, ACCOUNT_DIRECTORY, &pod,
                              NULL) >= 0)
                mr_tree_set_string(host, KUBE_KEY(daemon_namespace), pod.ns);
        kubeconfig_done(&pod);
}

static int read_config(MrPlatform *platform, const MrPlatformOps *ops, const MrTree *config,
                       MrError *err) {
        const char *path = mr_tree_get_string(config, "kubeconfig");

        platform->host = mr_tree_new_map();
        int r = kubernetes_settings(ops, config, platform->host, err);
        if (r < 0)
                return r;
        note_namespace(platform->host);
        if (path)
                return kubeconfig_read(path, mr_tree_get_string(config, "context"),
                                       &platform->config, err);
        return kubeconfig_of_pod(getenv("KUBERNETES_SERVICE_HOST"),
                                 getenv("KUBERNETES_SERVICE_PORT"), ACCOUNT_DIRECTORY,
                                 &platform->config, err);
}

static int make_sources(MrPlatform *platform, MrError *err) {
        int r = defer_add_off(platform->event, &platform->look, on_look, platform);
        if (r >= 0)
                r = timer_add_off(platform->event, &platform->deadline, 0, on_deadline, platform);
        if (r >= 0)
                r = timer_add_off(platform->event, &platform->keep_claims, 1, kept_claims_look,
                                  platform);
        if (r >= 0)
                r = timer_add_off(platform->event, &platform->retry_sizes, 0, sizes_retry,
                                  platform);
        if (r >= 0)
                r = timer_add_off(platform->event, &platform->try_pods, 0, successors_on_time,
                                  platform);
        if (r >= 0)
                r = stranded_start(platform);
        if (r >= 0)
                timer_after(platform->try_pods, 10 * SEC);
        return r < 0 ? mr_fail_errno(err, -r, NULL, "cannot set up the event loop") : 0;
}

static void on_lost(void *userdata, const MrError *err) {
        MrPlatform *platform = userdata;

        platform->is_over = true;
        if (platform->ended)
                platform->ended(platform->userdata, err);
}

static bool may_write(void *userdata) {
        const MrPlatform *platform = userdata;

        /* Work that began before the lease was lost must never resume. */
        return !platform->is_over && lease_is_valid(platform->lease);
}

static int open_lease(MrPlatform *platform, const MrTree *config, MrError *err) {
        int r = lease_settings_read(config, platform->config.ns, &platform->lease_settings, err);

        if (r <= 0)
                return r;
        LeaseArgs args = {
                .event = platform->event,
                .client = platform->client,
                .settings = &platform->lease_settings,
                .changed = on_changed,
                .lost = on_lost,
                .userdata = platform,
        };
        r = lease_new(&args, &platform->lease, err);
        if (r >= 0)
                client_guard_writes(platform->client, may_write, platform);
        return r;
}

static int open_discovery(MrPlatform *platform, const MrFollowing *following, MrError *err) {
        DiscoveryArgs args = {
                .event = platform->event,
                .client = platform->client,
                .host = platform->host,
                .kinds = following ? following->kinds : NULL,
                .answered = on_changed,
                .userdata = platform,
        };

        return discovery_new(&args, &platform->discovery, err);
}

static int open_records(MrPlatform *platform, MrError *err) {
        const char *ns = mr_tree_get_string(platform->host, KUBE_KEY(daemon_namespace));
        const LeaseSettings *settings = &platform->lease_settings;

        if (!platform->follow || !platform->lease || !ns)
                return 0;
        _cleanup_free_ char *lease = mr_strf("%s/%s", settings->ns, settings->name);
        return records_new(platform->follow, ns, lease, platform->warned, err);
}

int kubernetes_open(const MrPlatformOps *ops, const MrPlatformArgs *args, MrPlatform **ret,
                    MrError *err) {
        MrPlatform *platform = mr_new(MrPlatform, 1);

        platform->flavor = ops->flavor;
        platform->event = sd_event_ref(args->event);
        platform->changed = args->changed;
        platform->kept = args->kept;
        platform->ended = args->ended;
        platform->warned = args->warned;
        platform->last = args->last;
        platform->cache.seen = on_seen;
        platform->cache.changed = on_object;
        platform->cache.progressed = on_progress;
        platform->cache.userdata = platform;
        platform->userdata = args->userdata;
        int r = read_config(platform, ops, args->config, err);
        if (r >= 0)
                r = make_sources(platform, err);
        if (r >= 0)
                r = client_new(platform->event, &platform->config, &platform->client, err);
        if (r >= 0)
                r = unseen_new(platform->event, platform->client, &platform->cache,
                               &platform->unseen, err);
        if (r >= 0)
                r = recorder_new(platform, &platform->recorder, err);
        if (r >= 0)
                r = olm_open(platform, err);
        if (r >= 0)
                r = open_discovery(platform, args->following, err);
        if (r >= 0)
                r = open_lease(platform, args->config, err);
        if (r >= 0)
                r = add_watches(platform, args->config, err);
        if (r >= 0 && args->following)
                r = follow_new(platform->event, platform->client, args, on_changed, platform,
                               &platform->follow, err);
        if (r >= 0 && platform->follow) {
                platform->follow->collects = orphans_expect;
                platform->follow->stored = discovery_stored(platform->discovery);
                r = others_open(platform, err);
        }
        if (r >= 0)
                r = open_records(platform, err);
        if (r < 0)
                kubernetes_close(platform);
        else
                *ret = platform;
        return r;
}

void kubernetes_close(MrPlatform *platform) {
        stranded_done(platform);
        batches_done(platform);
        annotation_patches_done(platform);
        signings_done(platform);
        recorder_free(platform->recorder);
        olm_free(platform->olm);
        unseen_free(platform->unseen);
        discovery_free(platform->discovery);
        lease_free(platform->lease);
        lease_settings_done(&platform->lease_settings);
        for (size_t i = 0; i < platform->n_watches; i++)
                watch_free(platform->watches[i]);
        free(platform->watches);
        if (platform->follow)
                others_free(TAKE(platform->follow->others));
        follow_free(platform->follow);
        client_free(platform->client);
        platform->kept = NULL;
        platform->cache.changed = NULL;
        cache_done(&platform->cache);
        sd_event_source_disable_unref(platform->look);
        sd_event_source_disable_unref(platform->deadline);
        sd_event_source_disable_unref(platform->keep_claims);
        sd_event_source_disable_unref(platform->retry_sizes);
        sd_event_source_disable_unref(platform->try_pods);
        sd_event_unref(platform->event);
        kubeconfig_done(&platform->config);
        mr_tree_free(platform->unreadable);
        mr_tree_free(platform->host);
        free(platform);
}

void kubernetes_write_status(MrPlatform *platform, const char *kind, const char *ns,
                             const char *name, const MrTree *status) {
        Watched *watched = follow_find(platform->follow, kind, ns, name);

        if (!watched)
                return;
        kept_claims_note(platform, watched, status);
        watched_want_status(watched, status);
}

bool kubernetes_has_status(const MrPlatform *platform, const char *kind, const char *ns,
                           const char *name) {
        Watched *watched = follow_find(platform->follow, kind, ns, name);

        return !watched || watched_await_status(watched);
}

void kubernetes_hold(MrPlatform *platform, const char *kind, const char *ns, const char *name) {
        Watched *watched = follow_find(platform->follow, kind, ns, name);

        if (watched)
                watched_hold(watched);
}

int kubernetes_record(MrPlatform *platform, const MrTree *resource) {
        const MrTree *metadata = mr_tree_get(resource, "metadata");
        Watched *watched = follow_find(platform->follow, mr_tree_get_string(resource, "kind"),
                                       mr_tree_get_string(metadata, "namespace"),
                                       mr_tree_get_string(metadata, "name"));

        return watched ? watched_record(watched, resource) : -ENOENT;
}

bool kubernetes_find_closing(MrPlatform *platform, const char *kind, const char *ns,
                             uint64_t since_usec, const char **ret) {
        Followed *followed = platform->follow ? follow_find_kind(platform->follow, kind) : NULL;

        *ret = NULL;
        return !followed || closing_find(followed, ns, since_usec, ret);
}

int kubernetes_edit(MrPlatform *platform, MrVerb verb, const MrTree *resource, MrApplied done,
                    void *userdata, MrError *err) {
        return edit_begin(platform->follow, verb, resource, done, userdata, err);
}

void kubernetes_release(MrPlatform *platform, const char *kind, const char *ns, const char *name) {
        Watched *watched = follow_find(platform->follow, kind, ns, name);

        if (watched)
                watched_release(watched);
}

int kubernetes_follow(MrPlatform *platform, const char *referrer, const MrStrings *names,
                      MrError *err) {
        return platform->follow ? references_set(platform->follow, referrer, names, err) : 1;
}
