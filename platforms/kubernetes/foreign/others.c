#include "others.h"

#include <string.h>

#include "binding.h"
#include "foreign-names.h"
#include "kubernetes/client/pace.h"
#include "kubernetes/live.h"
#include "shown.h"
#include "timer.h"

#define SELECTOR                                                                                   \
        "labelSelector=" MR_FOREIGN_KIND_LABEL "%2C" MR_FOREIGN_CLUSTER_LABEL "%2C" MANAGED_BY     \
        "%21%3D" MANAGER
#define SHOWN_USEC (2 * SEC)

/* Pods show that a cluster runs. The other kinds outlast them. */
static const char *const kinds[] = {"Pod", "PersistentVolumeClaim", "Service"};

/* The foreign objects of one kind. */
typedef struct Index {
        Others *others;
        MrTree *owners;   /* map: "NS/NAME" of an object → key of its cluster */
        MrTree *clusters; /* map: key of a cluster → set of "NS/NAME" */
        MrTree *unlisted; /* set of "NS/NAME" that the current list has not shown yet */
        MrTree *listed;   /* set of namespaces; "" stands for all */
} Index;

struct Others {
        MrPlatform *platform;
        Index indexes[MR_ELEMENTS(kinds)];
        Watch **watches;
        size_t n_watches;
        bool is_known;
        sd_event_source *review;
        MrTree *events; /* map: key of a cluster → {message, usec} */
};

void others_review(Others *others) {
        if (!others)
                return;
        timer_at(others->review, 0);
}

/* --- foreign objects */

bool others_watch(const ApiKind *kind) {
        return mr_is_among(kind->kind, kinds, MR_ELEMENTS(kinds));
}

/* A NULL `owner` removes the object. */
static void set_owner(Index *index, const char *object, const char *owner) {
        const char *before = mr_tree_get_string(index->owners, object);

        mr_tree_remove(index->unlisted, object);
        if (mr_streq(before, owner))
                return;
        if (before) {
                MrTree *objects = mr_tree_get(index->clusters, before);
                mr_tree_remove(objects, object);
                if (mr_tree_size(objects) == 0)
                        mr_tree_remove(index->clusters, before);
                mr_tree_remove(index->owners, object);
        }
        if (owner)
                mr_tree_set(mr_tree_need_map(index->clusters, owner), object, NULL);
        mr_tree_set_string(index->owners, object, owner);
        others_review(index->others);
}

static void note_object(Index *index, const MrTree *object, const char *owner) {
        const MrTree *metadata = mr_tree_get(object, "metadata");
        const char *ns = mr_tree_get_string(metadata, "namespace"),
                   *name = mr_tree_get_string(metadata, "name");
        _cleanup_free_ char *key = ns && name ? mr_strf("%s/%s", ns, name) : NULL;

        if (key)
                set_owner(index, key, owner);
}

static void on_put(void *userdata, MrTree *object) {
        _cleanup_free_ char *owner = mr_foreign_owner(object);

        note_object(userdata, object, owner);
}

static void on_remove(void *userdata, const MrTree *object) {
        note_object(userdata, object, NULL);
}

static void on_begins(void *userdata, const char *ns) {
        Index *index = userdata;

        for (size_t i = 0; i < mr_tree_size(index->owners); i++)
                if (!ns || mr_below(mr_tree_key(index->owners, i), ns))
                        mr_tree_set(index->unlisted, mr_tree_key(index->owners, i), NULL);
}

static void on_ends(void *userdata, const char *ns) {
        Index *index = userdata;

        for (size_t i = mr_tree_size(index->unlisted); i-- > 0;) {
                _cleanup_free_ char *object = mr_strdup(mr_tree_key(index->unlisted, i));
                if (!ns || mr_below(object, ns))
                        set_owner(index, object, NULL);
        }
        mr_tree_set(index->listed, ns ? ns : "", NULL);
}

static void on_changed(void *userdata) {
        const Follow *follow = ((Index *) userdata)->others->platform->follow;

        follow->changed(follow->userdata);
}

/* The name of one foreign object of the cluster, a pod if it has any. NULL: it has none. */
static const char *object_of(const Others *others, const char *key, const char **ret_kind) {
        for (size_t i = 0; i < MR_ELEMENTS(kinds); i++) {
                const MrTree *objects = mr_tree_get(others->indexes[i].clusters, key);
                *ret_kind = kinds[i];
                if (objects)
                        return strchr(mr_tree_key(objects, 0), '/') + 1;
        }
        return NULL;
}

/* --- scope */

static bool is_listed(const Others *others, const char *ns) {
        for (size_t i = 0; i < MR_ELEMENTS(kinds); i++)
                if (!mr_tree_get(others->indexes[i].listed, "") &&
                    !mr_tree_get(others->indexes[i].listed, ns))
                        return false;
        return true;
}

/* Whether a foreign cluster in another namespace has this tenant, or may. */
static bool is_served_elsewhere(const Index *index, const Watched *tenant) {
        const Follow *follow = tenant->of->follow;
        const Followed *clusters = follow_find_kind(follow, tenant->of->kind->about_kind);

        for (size_t i = 0; clusters && i < mr_tree_size(index->clusters); i++) {
                _cleanup_free_ char *kind = mr_strdup(mr_tree_key(index->clusters, i));
                char *ns, *name;
                if (!mr_resource_key_split(kind, &ns, &name) || !mr_streq(name, tenant->owner) ||
                    !mr_streq(kind, clusters->kind->name))
                        continue;
                const Watched *cluster = follow_find(follow, kind, ns, name);
                if (cluster ? !cluster->held || mr_foreign_serves(cluster->held, tenant->ns)
                            : !clusters->is_listed && !clusters->error)
                        return true;
        }
        return false;
}

static const char *cluster_kind(const MrKind *kind) {
        return kind->owner_kind ? kind->owner_kind : kind->about_kind;
}

static bool has_our_tenants(const Watched *cluster) {
        MrAdoptionPhase phase = watched_adoption_phase(cluster);

        return cluster->is_shown &&
               (phase == MR_ADOPTION_ADOPTED || phase == MR_ADOPTION_FINISHING);
}

bool others_have(const Others *others, const Watched *watched) {
        const MrKind *kind = watched->of->kind;
        const char *parent = cluster_kind(kind), *name = parent ? watched->owner : watched->name,
                   *ns = watched_owner_ns(watched), *found;

        if (!others || !name)
                return false;
        _cleanup_free_ char *key = mr_resource_key(parent ? parent : kind->name, ns, name);
        const Watched *cluster =
                parent ? follow_find(watched->of->follow, parent, ns, name) : watched;
        if (watched_adoption_phase(cluster))
                return !kind->about_kind || !has_our_tenants(cluster) ||
                       mr_streq(kind->name, MR_FOREIGN_UNPAUSED_KIND);
        if (!is_listed(others, ns) || object_of(others, key, &found))
                return true;
        if (!kind->about_kind || cluster || mr_kind_is_binding(kind))
                return false;
        for (size_t i = 0; i < MR_ELEMENTS(kinds); i++)
                if (is_served_elsewhere(&others->indexes[i], watched))
                        return true;
        return false;
}

/* --- events and requests */

static int64_t moment(const Others *others) {
        return (int64_t) pace_now(others->platform->event, CLOCK_MONOTONIC);
}

static void tell(Others *others, const char *key, const char *message) {
        MrPlatform *platform = others->platform;
        MrTree *last = mr_tree_need_map(others->events, key);
        bool is_new = !mr_streq(mr_tree_get_string(last, "message"), message);
        _cleanup_free_ char *kind = mr_strdup(key);
        _cleanup_error_ MrError warning = {};
        char *ns, *name;

        if (!mr_resource_key_split(kind, &ns, &name) ||
            (!is_new &&
             moment(others) < mr_tree_get_int(last, "usec", 0) + (int64_t) OTHERS_REPEAT_USEC))
                return;
        mr_tree_set_string(last, "message", message);
        mr_tree_set_int(last, "usec", moment(others));
        kubernetes_tell(platform, &(MrEvent){.kind = kind,
                                             .ns = ns,
                                             .name = name,
                                             .is_warning = true,
                                             .reason = "OtherOperator",
                                             .action = "Accept",
                                             .message = message});
        (void) mr_fail(&warning, MR_CONFLICT, NULL, "%s: %s", key, message);
        if (is_new && platform->warned)
                platform->warned(platform->userdata, &warning);
}

static void tell_left_alone(Others *others, const char *key) {
        const char *kind, *object = object_of(others, key, &kind);
        _cleanup_free_ char *message =
                mr_strf("millrace leaves it alone, because " MR_FOREIGN_OPERATOR
                        " made its %s %s; to see whether it can move to millrace, annotate "
                        "it with " MR_TAKE_OVER_ANNOTATION "=" MR_TAKE_OVER_INSPECT,
                        kind, object);

        tell(others, key, message);
}

static MrTree *pods_of(const Others *others, const char *key) {
        const MrTree *pods = mr_tree_get(others->indexes[0].clusters, key);
        MrTree *names = mr_tree_new_list();

        for (size_t i = 0; i < mr_tree_size(pods); i++)
                mr_tree_append(names, mr_tree_new_string(strchr(mr_tree_key(pods, i), '/') + 1));
        return names;
}

static bool has_own(const Others *others, const Watched *cluster, const char *key,
                    const char *kind) {
        CacheRange range =
                cache_range(&others->platform->cache, api_kind_of_manifest(kind), cluster->ns, "");

        for (size_t i = 0; i < range.n; i++)
                if (mr_streq(range.items[i]->resource, key))
                        return true;
        return false;
}

/* A hand-back is over once the other operator runs pods. */
static bool has_request(const Watched *cluster, const MrTree *pods) {
        const char *request = watched_request(cluster);

        return mr_streq(request, MR_TAKE_OVER_STOPPED) || mr_streq(request, MR_TAKE_OVER_INSPECT) ||
               mr_streq(watched_annotation(cluster, MR_TAKE_OVER_ANNOTATION), MR_TAKE_OVER_START) ||
               (mr_streq(request, MR_TAKE_OVER_UNDO) && mr_tree_size(pods) == 0);
}

/* On the tenants of any other foreign cluster, our finalizers are those of a standalone daemon. */
static bool was_ours(const Watched *cluster) {
        return mr_streq(watched_request(cluster), MR_TAKE_OVER_UNDO) ||
               watched_adoption_phase(cluster) == MR_ADOPTION_RELEASING ||
               watched_annotation(cluster, MR_REVERSIBLE_ANNOTATION);
}

/* The core sees a foreign cluster on request, and while both operators have a part in it. */
static void attend(Others *others, Watched *cluster, bool leads) {
        _cleanup_free_ char *key =
                mr_resource_key(cluster->of->kind->name, cluster->ns, cluster->name);
        _cleanup_(mr_tree_freep) MrTree *pods = pods_of(others, key);
        bool is_adopted = watched_adoption_phase(cluster);
        const char *kind;

        if (!(is_adopted || object_of(others, key, &kind)) ||
            !watched_is_selected(cluster, cluster->held))
                return watched_hide(cluster);
        bool is_shared = has_own(others, cluster, key, "StatefulSet") ||
                         has_own(others, cluster, key, MR_FOREIGN_BINDING);
        if (leads && ((was_ours(cluster) && !is_shared) || cluster->is_deleting))
                watched_disown(cluster);
        if (cluster->is_deleting)
                return watched_hide(cluster);
        if (leads && !is_adopted && !has_request(cluster, pods))
                tell_left_alone(others, key);
        if (is_shared || is_adopted || has_request(cluster, pods) ||
            (mr_tree_size(pods) > 0 && watched_annotation(cluster, MR_REVERSIBLE_ANNOTATION)))
                shown_keep(others->platform, cluster, TAKE(pods), leads, is_shared);
        else
                watched_hide(cluster);
}

static void attend_all(Others *others) {
        MrPlatform *platform = others->platform;
        bool leads = !platform->is_over && (!platform->lease || lease_is_valid(platform->lease));

        for (size_t i = 0; i < platform->follow->n_kinds; i++) {
                const Followed *kind = &platform->follow->kinds[i];
                for (size_t k = 0; mr_foreign_may_run(kind->kind) && k < kind->n; k++)
                        if (kind->items[k]->is_foreign && kind->items[k]->held)
                                attend(others, kind->items[k], leads);
        }
        shown_sweep(platform);
        for (size_t i = mr_tree_size(others->events); i-- > 0;) {
                const char *found;
                if (!object_of(others, mr_tree_key(others->events, i), &found))
                        mr_tree_remove_at(others->events, i);
        }
}

static int on_review(sd_event_source *source _unused_, uint64_t usec _unused_, void *userdata) {
        Others *others = userdata;
        const MrPlatform *platform = others->platform;
        bool is_current = watches_state(others->watches, others->n_watches, NULL, NULL) > 0;

        follow_exclude_foreign(platform->follow);
        if (!is_current)
                return 0;
        follow_include_own(platform->follow);
        if (others->is_known &&
            watches_state(platform->watches, platform->n_watches, NULL, NULL) > 0)
                attend_all(others);
        if (platform->shown.n > 0)
                timer_after(others->review, SHOWN_USEC);
        else if (mr_tree_size(others->events) > 0)
                timer_after(others->review, OTHERS_REPEAT_USEC / 2);
        if (!others->is_known) {
                others->is_known = true;
                follow_check_lists(platform->follow);
                others_review(others);
        }
        return 0;
}

/* --- lifecycle */

int others_state(const Others *others, MrTree *unseen, MrError *err) {
        int r = others ? watches_state(others->watches, others->n_watches, unseen, err) : 1;

        return r > 0 ? others_are_known(others) : r;
}

bool others_are_known(const Others *others) {
        return !others || others->is_known;
}

static int add_watches(Others *others, size_t at, MrError *err) {
        static const WatchSink sink = {
                .begins = on_begins, .put = on_put, .remove = on_remove, .ends = on_ends};
        const Follow *follow = others->platform->follow;
        WatchArgs args = {.event = follow->event,
                          .client = follow->client,
                          .sink = &sink,
                          .kind = api_kind_of_manifest(kinds[at]),
                          .selector = SELECTOR,
                          .changed = on_changed,
                          .userdata = &others->indexes[at]};
        size_t n = follow->namespaces ? mr_tree_size(follow->namespaces) : 1;
        int r = 0;

        others->indexes[at] = (Index){.others = others,
                                      .owners = mr_tree_new_map(),
                                      .clusters = mr_tree_new_map(),
                                      .unlisted = mr_tree_new_map(),
                                      .listed = mr_tree_new_map()};
        for (size_t i = 0; r >= 0 && i < n; i++) {
                args.ns = mr_tree_string(mr_tree_at(follow->namespaces, i));
                r = watch_new(&args, &others->watches[others->n_watches], err);
                others->n_watches += r >= 0;
        }
        return r;
}

int others_open(MrPlatform *platform, MrError *err) {
        Follow *follow = platform->follow;
        bool has_clusters = false;

        for (size_t i = 0; i < follow->n_kinds; i++)
                has_clusters |= mr_foreign_may_run(follow->kinds[i].kind);
        if (!has_clusters)
                return 0;
        Others *others = follow->others = mr_new(Others, 1);
        others->platform = platform;
        others->events = mr_tree_new_map();
        others->watches =
                mr_new(Watch *, MR_ELEMENTS(kinds) * (mr_tree_size(follow->namespaces) + 1));
        int r = sd_event_add_time(follow->event, &others->review, CLOCK_MONOTONIC, UINT64_MAX, 1,
                                  on_review, others);
        if (r < 0)
                return mr_fail_errno(err, -r, NULL, "cannot set up the event loop");
        for (size_t i = 0; r >= 0 && i < MR_ELEMENTS(kinds); i++)
                r = add_watches(others, i, err);
        return r;
}

Others *others_free(Others *others) {
        if (!others)
                return NULL;
        shown_done(others->platform);
        for (size_t i = 0; i < others->n_watches; i++)
                watch_free(others->watches[i]);
        for (size_t i = 0; i < MR_ELEMENTS(kinds); i++) {
                mr_tree_free(others->indexes[i].owners);
                mr_tree_free(others->indexes[i].clusters);
                mr_tree_free(others->indexes[i].unlisted);
                mr_tree_free(others->indexes[i].listed);
        }
        sd_event_source_disable_unref(others->review);
        mr_tree_free(others->events);
        free(others->watches);
        free(others);
        return NULL;
}
