#include "reference.h"

#include <string.h>

#include "binding.h"
#include "internal/tenants.h"
#include "kubernetes/observe/keep.h"
#include "kubernetes/observe/owned.h"
#include "str.h"

/* Tools that copy a Secret to another namespace take its labels along, so those are not enough. */
static bool is_ours(const MrTree *object) {
        const MrTree *metadata = mr_tree_get(object, "metadata"),
                     *annotations = mr_tree_get(metadata, "annotations");

        return mr_streq(mr_tree_get_string(mr_tree_get(metadata, "labels"), MANAGED_BY), MANAGER) &&
               (mr_tree_get(annotations, RESOURCE_ANNOTATION) ||
                mr_tree_get(annotations, KEPT_ANNOTATION) || owned_is_applied(object));
}

static const char *namespace_of(const ReferenceGroup *group) {
        return group->ns ? group->ns : "default";
}

/* --- one object */

static void report_gone(Reference *reference) {
        const MrFollowing *core = reference->group->follow->core;

        reference->is_reported = false;
        core->gone(core->userdata, reference->group->kind, namespace_of(reference->group),
                   reference->name);
}

/* A task knows its own ConfigMap by the owner reference. */
static bool is_of_task(const Reference *reference, const MrTree *metadata) {
        const Followed *owner = follow_find_kind(
                reference->group->follow, mr_tree_find_string(metadata, "ownerReferences[0].kind"));

        return owner && owner->kind->is_task;
}

/* Other annotations may hold a copy of the whole object. */
static void keep_only_consent(MrTree *metadata) {
        _cleanup_free_ char *consent = mr_strdup(
                mr_tree_get_string(mr_tree_get(metadata, "annotations"), MR_CONSENT_ANNOTATION));

        mr_tree_remove(metadata, "annotations");
        if (consent)
                mr_tree_set_string(mr_tree_need_map(metadata, "annotations"), MR_CONSENT_ANNOTATION,
                                   consent);
}

static void on_put(void *userdata, MrTree *object) {
        Reference *reference = userdata;
        const MrFollowing *core = reference->group->follow->core;
        MrTree *metadata = mr_tree_get(object, "metadata");
        uint64_t number = cache_version_of(object);

        /* A fresh list wins even with a lower version, as after an etcd restore. */
        bool is_restored = number < reference->number && !reference->is_seen,
             is_changed = number > reference->number || is_restored;

        reference->is_seen = true;
        if (!is_changed)
                return;
        reference->number = number;
        if (is_ours(object)) {
                if (reference->is_reported)
                        report_gone(reference);
                reference->is_seen = false;
                return;
        }
        mr_tree_remove(metadata, "managedFields");
        /* A finalizer keeps a deleted object for those who use it, and pods can still mount it. */
        mr_tree_remove(metadata, "deletionTimestamp");
        mr_tree_remove(metadata, "deletionGracePeriodSeconds");
        keep_only_consent(metadata);
        if (is_restored)
                mr_tree_set_string(mr_tree_need_map(metadata, "annotations"),
                                   MR_RESTORED_ANNOTATION, "true");
        if (!is_of_task(reference, metadata))
                mr_tree_remove(metadata, "ownerReferences");
        reference->is_reported = true;
        core->seen(core->userdata, reference->group->kind, object);
}

static void on_remove(void *userdata, const MrTree *object _unused_) {
        Reference *reference = userdata;

        if (reference->is_reported)
                report_gone(reference);
}

static void on_begins(void *userdata, const char *ns _unused_) {
        ((Reference *) userdata)->is_seen = false;
}

/* The store may still have the object from an earlier run. */
static void on_ends(void *userdata, const char *ns _unused_) {
        Reference *reference = userdata;

        if (!reference->is_seen)
                report_gone(reference);
}

static const WatchSink sink = {
        .begins = on_begins,
        .put = on_put,
        .remove = on_remove,
        .ends = on_ends,
};

static void on_changed(void *userdata) {
        references_changed(userdata);
}

/* --- the shared watch */

static size_t place_of(const ReferenceGroup *group, const char *name) {
        size_t low = 0, high = group->n;

        while (low < high) {
                size_t middle = low + (high - low) / 2;
                if (strcmp(group->items[middle]->name, name) < 0)
                        low = middle + 1;
                else
                        high = middle;
        }
        return low;
}

Reference *reference_find(const ReferenceGroup *group, const char *name) {
        size_t i = place_of(group, name);

        return i < group->n && mr_streq(group->items[i]->name, name) ? group->items[i] : NULL;
}

static bool is_being_read(const Reference *reference) {
        return reference->watch && watch_state(reference->watch, NULL) <= 0;
}

/* The reference that an event is about, or NULL. A read that is under way is cancelled, because its
 * response could be older than the event. */
static Reference *take_over(const ReferenceGroup *group, const MrTree *object, bool *ret_was_read) {
        const char *name = mr_tree_get_string(mr_tree_get(object, "metadata"), "name");
        Reference *reference = name ? reference_find(group, name) : NULL;

        if (!reference || !reference->is_shared)
                return NULL;
        *ret_was_read = !is_being_read(reference);
        reference->watch = watch_free(reference->watch);
        return reference;
}

static void on_shared_put(void *userdata, MrTree *object) {
        bool was_read;
        Reference *reference = take_over(userdata, object, &was_read);

        if (!reference)
                return;
        on_put(reference, object);
        if (!was_read)
                references_changed(reference);
}

/* The read may have found a newer object of this name. */
static void on_shared_remove(void *userdata, const MrTree *object) {
        bool was_read;
        Reference *reference = take_over(userdata, object, &was_read);

        if (!reference || cache_version_of(object) < reference->number)
                return;
        report_gone(reference);
        if (!was_read)
                references_changed(reference);
}

static void on_shared_begins(void *userdata, const char *ns) {
        const ReferenceGroup *group = userdata;

        for (size_t i = 0; i < group->n; i++)
                if (group->items[i]->is_shared)
                        on_begins(group->items[i], ns);
}

static void on_shared_ends(void *userdata, const char *ns) {
        const ReferenceGroup *group = userdata;

        for (size_t i = 0; i < group->n; i++)
                if (group->items[i]->is_shared && !is_being_read(group->items[i]))
                        on_ends(group->items[i], ns);
}

static void on_shared_changed(void *userdata) {
        const ReferenceGroup *group = userdata;

        for (size_t i = 0; i < group->n; i++)
                if (group->items[i]->is_shared)
                        references_changed(group->items[i]);
}

/* --- lifecycle */

static WatchArgs watch_args(const ReferenceGroup *group) {
        return (WatchArgs){.event = group->follow->event,
                           .client = group->follow->client,
                           .kind = &group->api,
                           .ns = group->ns};
}

static int begin_shared(ReferenceGroup *group, MrError *err) {
        static const WatchSink shared = {.begins = on_shared_begins,
                                         .put = on_shared_put,
                                         .remove = on_shared_remove,
                                         .ends = on_shared_ends};
        WatchArgs args = watch_args(group);

        args.sink = &shared;
        args.selector = "";
        args.changed = on_shared_changed;
        args.userdata = group;
        return group->watch ? 0 : watch_new(&args, &group->watch, err);
}

static void reference_free(Reference *reference) {
        watch_free(reference->watch);
        mr_tree_free(reference->referrers);
        free(reference->name);
        free(reference);
}

int reference_add(ReferenceGroup *group, const char *name, Reference **ret, MrError *err) {
        Reference *reference = mr_new(Reference, 1);
        WatchArgs args = watch_args(group);

        *reference = (Reference){.group = group,
                                 .name = mr_strdup(name),
                                 .referrers = mr_tree_new_map(),
                                 .is_shared = group->watch || group->n >= OWN_WATCHES_MAX};
        args.sink = &sink;
        args.name = name;
        args.is_once = reference->is_shared;
        args.changed = on_changed;
        args.userdata = reference;
        int r = reference->is_shared ? begin_shared(group, err) : 0;
        if (r >= 0)
                r = watch_new(&args, &reference->watch, err);
        if (r < 0) {
                reference_free(reference);
                return r;
        }
        size_t i = place_of(group, name);
        MR_GROW(group->items, group->n, group->allocated);
        memmove(&group->items[i + 1], &group->items[i], (group->n++ - i) * sizeof(Reference *));
        *ret = group->items[i] = reference;
        return 0;
}

int reference_state(const Reference *reference, MrError *err) {
        int r = reference->watch ? watch_state(reference->watch, err) : 1;

        return r > 0 && reference->is_shared ? watch_state(reference->group->watch, err) : r;
}

ReferenceGroup *reference_group_new(Follow *follow, const MrKind *kind, const char *ns) {
        ReferenceGroup *group = mr_new(ReferenceGroup, 1);

        group->follow = follow;
        group->kind = kind;
        group->ns = kind->is_global ? NULL : mr_strdup(ns);
        group->path = *kind->group ? mr_strf("/apis/%s/%s", kind->group, kind->versions[0])
                                   : mr_strf("/api/%s", kind->versions[0]);
        group->api = (ApiKind){.kind = kind->name,
                               .manifest = kind->name,
                               .group = group->path,
                               .plural = kind->plural,
                               .is_global = kind->is_global};
        return group;
}

void reference_group_sweep(ReferenceGroup *group) {
        const MrFollowing *core = group->follow->core;

        for (size_t i = group->n; i-- > 0;) {
                Reference *reference = group->items[i];
                if (mr_tree_size(reference->referrers) > 0)
                        continue;
                memmove(&group->items[i], &group->items[i + 1],
                        (--group->n - i) * sizeof(Reference *));
                if (reference->is_reported)
                        core->left(core->userdata, group->kind, namespace_of(group),
                                   reference->name);
                reference_free(reference);
        }
}

void reference_group_free(ReferenceGroup *group) {
        for (size_t i = 0; i < group->n; i++)
                reference_free(group->items[i]);
        watch_free(group->watch);
        free(group->items);
        free(group->path);
        free(group->ns);
        free(group);
}
