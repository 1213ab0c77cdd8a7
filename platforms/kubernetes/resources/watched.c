/* Tracks each custom resource, decides whether it is in scope, and reports it to the core. The
 * selector is applied here, not by the server, so that a removed label does not look like a
 * deletion. */

#include "follow.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "binding.h"
#include "kubernetes/foreign/others.h"
#include "pruned.h"
#include "records.h"
#include "str.h"
#include "tenant.h"

/* --- the index */

static size_t place_of(const Followed *kind, const char *ns, const char *name, bool *ret_is_there) {
        size_t low = 0, high = kind->n;

        *ret_is_there = false;
        while (low < high) {
                size_t middle = low + (high - low) / 2;
                int order = strcmp(kind->items[middle]->ns, ns);
                order = order ? order : strcmp(kind->items[middle]->name, name);
                if (order == 0) {
                        *ret_is_there = true;
                        return middle;
                }
                *(order < 0 ? &low : &high) = order < 0 ? middle + 1 : middle;
        }
        return low;
}

static Watched *find(const Followed *kind, const char *ns, const char *name) {
        bool is_there;
        size_t i = place_of(kind, ns, name, &is_there);

        return is_there ? kind->items[i] : NULL;
}

Watched *followed_need(Followed *kind, const char *ns, const char *name) {
        bool is_there;
        size_t i = place_of(kind, ns, name, &is_there);

        if (is_there)
                return kind->items[i];
        size_t ns_size = strlen(ns) + 1, name_size = strlen(name) + 1;
        Watched *watched = mr_calloc(1, sizeof(Watched) + ns_size + name_size);
        watched->of = kind;
        watched->ns = memcpy(watched->texts, ns, ns_size);
        watched->name = memcpy(watched->texts + ns_size, name, name_size);
        MR_GROW(kind->items, kind->n, kind->allocated);
        memmove(&kind->items[i + 1], &kind->items[i], (kind->n++ - i) * sizeof(Watched *));
        return kind->items[i] = watched;
}

void watched_forget_writes(Watched *watched) {
        client_cancel(watched->of->follow->client, TAKE(watched->request));
        writes_remove(watched);
        pruned_free(watched);
        watched->sending = mr_tree_free(watched->sending);
        free(TAKE(watched->wanted));
        watched->wanted_digest = watched->sent = watched->became = 0;
}

void watched_free(Watched *watched) {
        watched_forget_writes(watched);
        mr_tree_free(watched->finalizers);
        mr_tree_free(watched->held);
        mr_tree_free(watched->storages);
        free(watched->uid);
        free(watched->owner);
        free(watched->owner_ns);
        free(watched);
}

Followed *follow_find_kind(const Follow *follow, const char *name) {
        for (size_t i = 0; i < follow->n_kinds; i++)
                if (mr_streq(follow->kinds[i].kind->name, name))
                        return &follow->kinds[i];
        return NULL;
}

Watched *follow_find(const Follow *follow, const char *kind, const char *ns, const char *name) {
        const Followed *followed = follow ? follow_find_kind(follow, kind) : NULL;

        return followed && ns && name ? find(followed, ns, name) : NULL;
}

void watched_own(const Watched *watched, MrTree *metadata) {
        MrTree *owner =
                mr_tree_append(mr_tree_need_list(metadata, "ownerReferences"), mr_tree_new_map());

        mr_tree_set_string(owner, "apiVersion", api_version(&watched->of->api));
        mr_tree_set_string(owner, "kind", watched->of->kind->name);
        mr_tree_set_string(owner, "name", watched->name);
        mr_tree_set_string(owner, "uid", watched->uid);
}

/* --- scope */

/* A resource with a parent is in scope when its parent is. */
bool watched_is_selected(const Watched *watched, const MrTree *resource) {
        const MrKind *kind = watched->of->kind;
        const char *owner_kind = kind->owner_kind ? kind->owner_kind : kind->about_kind;
        const Follow *follow = watched->of->follow;

        if (follow->chosen && (!namespaces_has(follow->chosen, watched->ns) ||
                               !namespaces_has(follow->chosen, watched_owner_ns(watched))))
                return false;
        /* Any cluster may refer to a task without an owner. */
        if (!follow->selector || (kind->is_task && !watched->owner))
                return true;
        if (!owner_kind || !follow_find_kind(follow, owner_kind))
                return mr_labels_match(follow->selector, resource);
        const Watched *owner =
                follow_find(follow, owner_kind, watched_owner_ns(watched), watched->owner);
        return owner && (owner->is_reported || owner->is_shown);
}

bool followed_knows_scope(const Followed *kind) {
        const char *owner_kind =
                kind->kind->owner_kind ? kind->kind->owner_kind : kind->kind->about_kind;
        const Followed *owner = owner_kind ? follow_find_kind(kind->follow, owner_kind) : NULL;

        if (!others_are_known(kind->follow->others))
                return false;
        if (kind->follow->chosen && namespaces_state(kind->follow->chosen, NULL) <= 0)
                return false;
        return !kind->follow->selector || !owner || owner->is_listed;
}

/* --- reporting */

void watched_each_part(const Watched *owner, void (*found)(Watched *part)) {
        Follow *follow = owner->of->follow;

        for (size_t i = 0; i < follow->n_kinds; i++) {
                const MrKind *kind = follow->kinds[i].kind;
                if (!mr_streq(kind->owner_kind ? kind->owner_kind : kind->about_kind,
                              owner->of->kind->name))
                        continue;
                for (size_t k = 0; k < follow->kinds[i].n; k++) {
                        Watched *part = follow->kinds[i].items[k];
                        if (mr_streq(watched_owner_ns(part), owner->ns) &&
                            mr_streq(part->owner, owner->name))
                                found(part);
                }
        }
}

void followed_list_again(const Followed *kind) {
        (void) sd_event_source_set_time_relative(kind->again, 0);
        (void) sd_event_source_set_enabled(kind->again, SD_EVENT_ONESHOT);
}

/* Its document follows, and the next observation waits for it. */
static bool is_reading(const Watched *watched) {
        return watched->pruned && watched->pruned->waiting;
}

/* Its parent or namespace came into scope. If the document is no longer held, list again. */
static void enter_scope(Watched *watched) {
        _cleanup_(mr_tree_freep) MrTree *held = TAKE(watched->held);

        if (held)
                watched_consider(watched, held);
        else if (!watched->is_reported && !is_reading(watched))
                followed_list_again(watched->of);
}

void watched_move(Watched *watched, bool is_chosen) {
        if (is_chosen)
                enter_scope(watched);
        else
                watched_report_left(watched);
}

void watched_leave(Watched *watched) {
        const MrFollowing *core = watched->of->follow->core;

        watched->is_reported = watched->is_shown = false;
        free(TAKE(watched->wanted));
        watched->wanted_digest = 0;
        watched->adoption.wanted = MR_ADOPTION_NONE;
        core->left(core->userdata, watched->of->kind, watched->ns, watched->name);
}

/* Under a selector, a tenant leaves our scope with its cluster. Its finalizer must still go. The
 * status shows that the finalizer is ours and not another operator's. */
static void release_orphan(Watched *watched) {
        const Followed *kind = watched->of;

        if (watched->is_deleting &&
            mr_tree_find(watched->held, "status." MR_TENANT_CLUSTER, false) &&
            followed_knows_scope(kind) && kind->follow->selector &&
            !follow_find(kind->follow, kind->kind->about_kind, watched->ns, watched->owner))
                watched_release(watched);
}

void watched_report_left(Watched *watched) {
        release_orphan(watched);
        if (!watched->is_reported)
                return;
        watched_leave(watched);
        watched_each_part(watched, watched_report_left);
}

/* The store may have the resource from an earlier run, so report that it left even if this process
 * never reported it. */
static void hold_back(Watched *watched, const MrTree *resource) {
        _cleanup_(mr_tree_freep) MrTree *before = watched->held;

        watched->held = mr_tree_copy(resource);
        if (watched->is_shown)
                return watched_show_change(watched, before);
        watched->is_reported =
                watched->is_reported || (!before && followed_knows_scope(watched->of));
        watched_report_left(watched);
}

/* Pending writes are dropped. That keeps the finalizer of a topic, which both operators use. */
static void set_foreign(Watched *watched, bool is_foreign) {
        if (!is_foreign) {
                watched_hide(watched);
                watched->adoption.is_active = false;
        }
        if (!watched->is_shown)
                free(TAKE(watched->wanted));
        watched->is_foreign = is_foreign;
        watched->needs_finalizer = watched->is_released = watched->is_disowned = false;
        watched_check(watched);
}

static bool lacks_document(const Watched *watched) {
        return watched->is_foreign && !watched->held && !watched->orphans_objects &&
               !is_reading(watched);
}

bool follow_lacks_member(const Follow *follow, const char *ns) {
        for (size_t i = 0; i < follow->n_kinds; i++)
                for (size_t k = 0; follow->kinds[i].kind->owner_kind && k < follow->kinds[i].n; k++)
                        if (lacks_document(follow->kinds[i].items[k]) &&
                            mr_streq(follow->kinds[i].items[k]->ns, ns))
                                return true;
        return false;
}

void follow_exclude_foreign(Follow *follow) {
        for (size_t i = 0; i < follow->n_kinds; i++)
                for (size_t k = 0; k < follow->kinds[i].n; k++) {
                        Watched *watched = follow->kinds[i].items[k];
                        if (watched->is_foreign || !others_have(follow->others, watched))
                                continue;
                        set_foreign(watched, true);
                        watched_report_left(watched);
                        if (lacks_document(watched))
                                followed_list_again(watched->of);
                }
}

/* A cluster must return together with all its pools and tenants. Otherwise the core would remove
 * the nodes and entities of the missing ones. */
void follow_include_own(Follow *follow) {
        _cleanup_(mr_tree_freep) MrTree *incomplete = mr_tree_new_map();
        _cleanup_free_ Watched **own = NULL;
        size_t n = 0, allocated = 0;

        for (size_t i = 0; i < follow->n_kinds; i++)
                for (size_t k = 0; k < follow->kinds[i].n; k++)
                        if (lacks_document(follow->kinds[i].items[k]) &&
                            !mr_kind_is_binding(follow->kinds[i].kind))
                                mr_tree_set(incomplete, follow->kinds[i].items[k]->ns, NULL);
        for (size_t i = 0; i < follow->n_kinds; i++)
                for (size_t k = 0; k < follow->kinds[i].n; k++) {
                        Watched *watched = follow->kinds[i].items[k];
                        if (!watched->is_foreign ||
                            mr_tree_get(incomplete, watched_owner_ns(watched)) ||
                            others_have(follow->others, watched))
                                continue;
                        set_foreign(watched, false);
                        MR_GROW(own, n, allocated);
                        own[n++] = watched;
                }
        for (size_t i = 0; i < n; i++)
                enter_scope(own[i]);
}

void watched_consider(Watched *watched, const MrTree *resource) {
        Others *others = watched->of->follow->others;
        const MrFollowing *core = watched->of->follow->core;

        /* Its children stay for the next resource of this name. */
        if (watched->orphans_objects) {
                watched_leave(watched);
                /* The core cannot release a resource that it never saw. */
                watched_release(watched);
                return;
        }
        if (watched->is_foreign || others_have(others, watched)) {
                set_foreign(watched, true);
                others_review(others);
        }
        if (watched->is_foreign || !watched_is_selected(watched, resource)) {
                hold_back(watched, resource);
                return;
        }
        bool is_new = !watched->is_reported;
        watched->held = mr_tree_free(watched->held);
        watched->is_reported = true;
        core->seen(core->userdata, watched->of->kind, resource);
        watched_check(watched);
        if (is_new && watched->of->follow->selector)
                watched_each_part(watched, enter_scope);
}

void watched_drop(Watched *watched) {
        Followed *kind = watched->of;
        const MrFollowing *core = kind->follow->core;
        bool is_there;
        size_t i = place_of(kind, watched->ns, watched->name, &is_there);

        if (watched->record)
                return record_report_gone(watched, NULL);
        watched_hide(watched);
        if (watched->is_foreign)
                others_review(kind->follow->others);
        memmove(&kind->items[i], &kind->items[i + 1], (--kind->n - i) * sizeof(Watched *));
        if (watched->is_reported)
                core->gone(core->userdata, kind->kind, watched->ns, watched->name);
        watched_free(watched);
}
