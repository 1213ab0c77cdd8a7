/* Watches each kind of custom resource in the first of its versions that the server has. A missing
 * kind is reported once and retried; the other kinds continue. */

#include "follow.h"

#include <errno.h>
#include <string.h>

#include "binding.h"
#include "foreign.h"
#include "kubernetes/client/pace.h"
#include "kubernetes/foreign/others.h"
#include "kubernetes/lower/lower.h"
#include "pruned.h"
#include "records.h"
#include "str.h"
#include "timer.h"

/* Retry interval for a kind that the server does not have. */
#define ABSENT_USEC (10 * SEC)

/* --- kinds */

void followed_report(Followed *kind, int r, const MrError *err) {
        const MrFollowing *core = kind->follow->core;
        const char *message = err && err->message ? err->message : NULL;

        if (mr_streq(kind->error, message))
                return;
        free(kind->error);
        kind->error = mr_strdup(message);
        core->failed(core->userdata, kind->kind, message ? r : 0, err);
}

/* While the watches switch to another version, the state of the old ones is ignored. */
static bool is_changing(const Followed *kind) {
        int enabled = SD_EVENT_OFF;

        (void) sd_event_source_get_enabled(kind->again, &enabled);
        return enabled != SD_EVENT_OFF;
}

static size_t n_versions(const MrKind *kind) {
        size_t n = 0;

        while (kind->versions[n])
                n++;
        return n;
}

/* Whether a cluster may have parts of this kind. Only a missing CRD shows that it has none. */
static bool may_hide_parts(const Followed *kind) {
        const char *name = kind->kind->is_task ? NULL : kind->kind->owner_kind;
        const Followed *owners = name ? follow_find_kind(kind->follow, name) : NULL;

        return owners && owners->n > 0 && kind->n_missing < n_versions(kind->kind);
}

/* Whether plans of other kinds depend on this kind. A missing right for any other kind must not
 * stop the clusters. */
static bool is_needed(const Followed *kind) {
        const Follow *follow = kind->follow;
        const char *name = kind->kind->name;

        for (size_t i = 0; i < follow->n_kinds; i++)
                if (mr_streq(follow->kinds[i].kind->owner_kind, name) ||
                    (mr_streq(follow->kinds[i].kind->about_kind, name) && follow->kinds[i].n > 0))
                        return true;
        return kind->kind->owner_kind && !kind->kind->is_task;
}

/* Returns 1 if planning need not wait for this kind, 0 while listing, or a negative errno. After an
 * outage the watches return one by one, and an old spec must not meet the objects of a restore. */
static int kind_state(const Followed *kind, MrError *err) {
        _cleanup_error_ MrError own = {};

        if (kind->n_reading > 0)
                return pruned_state(kind, err);
        if (kind->is_listed && watches_state(kind->watches, kind->n_watches, NULL, NULL) > 0)
                return 1;
        /* Planning from a partial list would remove the nodes of the missing resources. */
        if (kind->error && is_needed(kind) && kind->n > 0)
                return mr_fail(err, MR_TRANSIENT, NULL, "%s", kind->error);
        if (kind->error && !may_hide_parts(kind))
                return 1;
        int r = is_changing(kind) ? 0 : watches_state(kind->watches, kind->n_watches, NULL, &own);
        if (r >= 0 || r == -ENOENT)
                return 0;
        /* No resource can cause -EBADMSG, so the way to the server is at fault. */
        if (r != -EBADMSG && !is_needed(kind) && !(kind->is_listed && kind->n > 0))
                return 1;
        mr_error_move(err, &own);
        return r;
}

int follow_state(const Follow *follow, MrTree *unseen, MrError *err) {
        int r = follow && follow->chosen ? namespaces_state(follow->chosen, err) : 1;

        if (r > 0 && follow)
                r = others_state(follow->others, unseen, err);
        for (size_t i = 0; r > 0 && follow && i < follow->n_kinds; i++) {
                const Followed *kind = &follow->kinds[i];
                r = kind_state(kind, err);
                /* No other plan depends on a binding. */
                if (!mr_kind_is_binding(kind->kind))
                        (void) watches_state(kind->watches, kind->n_watches, unseen, NULL);
        }
        return r;
}

/* The server may serve the kind in another version, or its CRD may not be installed yet. */
static void try_next_version(Followed *kind) {
        size_t n = n_versions(kind->kind);
        _cleanup_error_ MrError err = {};

        bool is_absent = ++kind->n_missing >= n;
        kind->is_sure = kind->is_sure && !is_absent;
        kind->version = kind->version + 1 < n ? kind->version + 1 : 0;
        timer_after(kind->again, kind->version > 0 ? 0 : ABSENT_USEC);
        if (!is_absent)
                return;
        int r = mr_fail(&err, MR_INVALID, NULL,
                        "the API server does not know %s.%s; install the CRDs: kubectl apply "
                        "--server-side -f packaging/kubernetes/crds",
                        kind->kind->plural, kind->kind->group);
        /* The other operator's CRDs lack the kinds that ended before v1, and bindings. That is no
         * fault. */
        if (!kind->error && !mr_is_among("v1", kind->kind->versions, n) &&
            (mr_foreign_may_run(kind->kind) || mr_kind_is_binding(kind->kind)))
                kind->error = mr_strdup(err.message);
        followed_report(kind, r, &err);
}

static void note_served(Followed *kind) {
        kind->follow->has_new_kind |= kind->n_missing >= n_versions(kind->kind);
        kind->n_missing = 0;
}

/* The CRD may have been installed while we tried its versions. Owner references contain the
 * version, so start over once to get the preferred one. */
static void restart_versions(Followed *kind) {
        note_served(kind);
        kind->is_sure = true;
        kind->version = 0;
        timer_after(kind->again, 0);
}

/* All parents are known now, so a resource that is still held back is out of scope. */
static void report_held(const Followed *kind) {
        for (size_t i = 0; i < kind->n; i++)
                if (kind->items[i]->held && !kind->items[i]->is_shown) {
                        kind->items[i]->is_reported = true;
                        watched_report_left(kind->items[i]);
                }
}

/* NULL means all namespaces, and stays NULL. */
static MrTree *without(const MrTree *namespaces, const MrTree *unseen) {
        MrTree *rest = namespaces ? mr_tree_new_list() : NULL;

        for (size_t i = 0; i < mr_tree_size(namespaces); i++) {
                const char *ns = mr_tree_string(mr_tree_at(namespaces, i));
                if (!mr_tree_get(unseen, ns))
                        mr_tree_append(rest, mr_tree_new_string(ns));
        }
        return rest;
}

/* If no kind can be read, the server is at fault. The observation reports that. */
static void report_unread(Followed *kind, int r, const MrError *err) {
        const Follow *follow = kind->follow;
        bool is_any_listed = false;

        for (size_t i = 0; i < follow->n_kinds; i++)
                is_any_listed = is_any_listed || follow->kinds[i].is_listed;
        if (r != -ENOENT && r != -EBADMSG && is_any_listed && !kind->is_listed && !is_needed(kind))
                followed_report(kind, r, err);
}

/* Resources in a forbidden namespace are reported once access returns. */
static void note_listed(Followed *kind) {
        const MrFollowing *core = kind->follow->core;
        Follow *follow = kind->follow;
        _cleanup_(mr_tree_freep) MrTree *unseen = mr_tree_new_map();
        _cleanup_error_ MrError err = {};

        if (kind->is_listed || kind->n_reading > 0 || !followed_knows_scope(kind))
                return;
        int r = watches_state(kind->watches, kind->n_watches, unseen, &err);
        if (r < 0)
                report_unread(kind, r, &err);
        if (r <= 0)
                return;
        _cleanup_(mr_tree_freep) MrTree *seen = without(follow->namespaces, unseen);
        report_held(kind);
        core->listed(core->userdata, kind->kind, seen);
        kind->is_listed = true;
        for (size_t i = 0; i < follow->n_kinds; i++)
                note_listed(&follow->kinds[i]);
}

static void on_changed(void *userdata) {
        Followed *kind = userdata;
        _cleanup_error_ MrError err = {};

        if (is_changing(kind))
                return;
        int r = watches_state(kind->watches, kind->n_watches, NULL, &err);
        if (r == -ENOENT)
                try_next_version(kind);
        else if (r < 0 && mr_error_kind(&err, r) == MR_DENIED)
                followed_report(kind, r, &err);
        else if (r < 0)
                report_unread(kind, r, &err);
        else if (r > 0 && kind->version > 0 && !kind->is_sure)
                restart_versions(kind);
        else if (r > 0) {
                note_served(kind);
                followed_report(kind, 0, NULL);
                note_listed(kind);
        }
        kind->follow->changed(kind->follow->userdata);
}

static void drop_watches(Followed *kind) {
        for (size_t i = 0; i < kind->n_watches; i++)
                watch_free(kind->watches[i]);
        kind->n_watches = 0;
}

static int add_watch(Followed *kind, const char *ns, MrError *err) {
        WatchArgs args = {
                .event = kind->follow->event,
                .client = kind->follow->client,
                .sink = &watched_sink,
                .kind = &kind->api,
                .selector = "",
                .ns = ns,
                .changed = on_changed,
                .userdata = kind,
        };

        int r = watch_new(&args, &kind->watches[kind->n_watches], err);
        kind->n_watches += r >= 0;
        return r;
}

static int watch_all(Followed *kind, MrError *err) {
        const MrTree *namespaces = kind->follow->namespaces;

        drop_watches(kind);
        free(kind->group);
        kind->group =
                mr_strf("/apis/%s/%s", kind->kind->group, kind->kind->versions[kind->version]);
        kind->api = (ApiKind){.kind = kind->kind->name,
                              .manifest = kind->kind->name,
                              .group = kind->group,
                              .plural = kind->kind->plural};
        int r = namespaces ? 0 : add_watch(kind, NULL, err);
        for (size_t i = 0; r >= 0 && i < mr_tree_size(namespaces); i++)
                r = add_watch(kind, mr_tree_string(mr_tree_at(namespaces, i)), err);
        return r;
}

static int on_again(sd_event_source *source, uint64_t usec, void *userdata) {
        Followed *kind = userdata;
        _cleanup_error_ MrError err = {};

        (void) source;
        (void) usec;
        int r = watch_all(kind, &err);
        if (r < 0)
                followed_report(kind, r, &err);
        return 0;
}

static int add_kind(Follow *follow, const MrKind *kind, MrError *err) {
        Followed *followed = &follow->kinds[follow->n_kinds++];

        *followed = (Followed){.follow = follow, .kind = kind};
        followed->watches = mr_new(Watch *, mr_tree_size(follow->namespaces) + 1);
        int r = timer_add_off(follow->event, &followed->again, 1, on_again, followed);
        if (r < 0)
                return mr_fail_errno(err, -r, NULL, "cannot set up the event loop");
        return watch_all(followed, err);
}

static int add_kinds(Follow *follow, MrError *err) {
        const MrKind *const *kinds = follow->core->kinds;
        size_t n = 0;
        int r = 0;

        while (kinds[n])
                n++;
        follow->kinds = mr_new(Followed, n);
        for (size_t i = 0; r >= 0 && i < n; i++)
                if (!kinds[i]->is_data)
                        r = add_kind(follow, kinds[i], err);
        return r;
}

static void on_moved(void *userdata, const char *ns, bool is_chosen) {
        const Follow *follow = userdata;

        for (size_t i = 0; i < follow->n_kinds; i++)
                for (size_t k = 0; k < follow->kinds[i].n; k++)
                        if (mr_streq(follow->kinds[i].items[k]->ns, ns) ||
                            mr_streq(follow->kinds[i].items[k]->owner_ns, ns))
                                watched_move(follow->kinds[i].items[k], is_chosen);
}

void follow_check_lists(Follow *follow) {
        for (size_t i = 0; i < follow->n_kinds; i++)
                on_changed(&follow->kinds[i]);
}

static void on_chosen(void *userdata) {
        follow_check_lists(userdata);
}

static int choose_namespaces(Follow *follow, const MrTree *config, MrError *err) {
        int r = kubernetes_chosen_by(config, &follow->chosen_by, err);
        NamespacesArgs args = {
                .event = follow->event,
                .client = follow->client,
                .selector = follow->chosen_by,
                .moved = on_moved,
                .changed = on_chosen,
                .userdata = follow,
        };

        return r < 0 || !follow->chosen_by ? r : namespaces_new(&args, &follow->chosen, err);
}

int follow_new(sd_event *event, Client *client, const MrPlatformArgs *args,
               void (*changed)(void *userdata), void *userdata, Follow **ret, MrError *err) {
        Follow *follow = mr_new(Follow, 1);

        *follow = (Follow){
                .event = event,
                .client = client,
                .core = args->following,
                .changed = changed,
                .userdata = userdata,
                .concerns = args->changed,
                .concerned = args->userdata,
        };
        int r = kubernetes_scope(args->config, &follow->namespaces, &follow->selector, err);
        if (r >= 0)
                r = choose_namespaces(follow, args->config, err);
        if (r >= 0)
                r = writes_new(follow, err);
        if (r >= 0)
                r = references_new(follow, err);
        if (r >= 0)
                r = add_kinds(follow, err);
        if (r < 0)
                follow_free(follow);
        else
                *ret = follow;
        return r;
}

static void followed_done(Followed *kind) {
        closings_done(kind);
        drop_watches(kind);
        for (size_t i = 0; i < kind->n; i++)
                watched_free(kind->items[i]);
        free(kind->items);
        free(kind->watches);
        free(kind->group);
        mr_tree_free(kind->finalizers);
        free(kind->error);
        sd_event_source_disable_unref(kind->again);
}

Follow *follow_free(Follow *follow) {
        if (!follow)
                return NULL;
        records_free(follow->records);
        references_done(follow);
        edits_done(follow);
        namespaces_free(follow->chosen);
        mr_tree_free(follow->chosen_by);
        for (size_t i = 0; i < follow->n_kinds; i++)
                followed_done(&follow->kinds[i]);
        free(follow->kinds);
        mr_tree_free(follow->namespaces);
        mr_tree_free(follow->selector);
        sd_event_source_disable_unref(follow->writes.timer);
        sd_event_source_disable_unref(follow->sweep);
        free(follow);
        return NULL;
}
