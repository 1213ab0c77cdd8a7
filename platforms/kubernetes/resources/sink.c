/* Takes the lists and events of a kind of custom resource into the state of each one. */

#include <stdlib.h>

#include "binding.h"
#include "follow.h"
#include "internal/resources.h"
#include "pruned.h"
#include "records.h"
#include "str.h"
#include "take-over.h"

#define LAST_APPLIED "kubectl.kubernetes.io/last-applied-configuration"
/* The finalizer of --cascade=orphan. The garbage collector then removes owner references. */
#define ORPHAN "orphan"

static void set_text(char **text, const char *value) {
        free(*text);
        *text = mr_strdup(value);
}

bool watched_has_finalizer(const Watched *watched, const char *name) {
        return mr_tree_has_string(watched->finalizers, name);
}

bool watched_is_collected(const Watched *watched) {
        return watched->is_deleting && watched_has_finalizer(watched, "foregroundDeletion");
}

static void tell_collection(const Watched *watched) {
        const Follow *follow = watched->of->follow;

        if (follow->collects && watched->is_reported && !watched->owner &&
            !watched->orphans_objects)
                follow->collects(follow->userdata, watched);
}

static MrTree *share_finalizers(Followed *kind, const MrTree *finalizers) {
        return mr_tree_size(finalizers) > 0
                       ? mr_tree_share_equal(&kind->finalizers, mr_tree_copy(finalizers))
                       : NULL;
}

static void note_owner(Watched *watched, const MrTree *resource) {
        const MrKind *kind = watched->of->kind;
        const char *label = kind->owner_kind ? kind->owner_label : kind->about_label;
        const MrTree *labels = mr_tree_find(resource, "metadata.labels", false);
        MrBoundName owner = {.name = label ? mr_tree_get_string(labels, label) : NULL};

        if (mr_kind_is_binding(kind))
                owner = mr_bound_name(mr_tree_find(resource, label, false), watched->ns);
        set_text(&watched->owner, owner.name);
        set_text(&watched->owner_ns, owner.ns);
}

static void fill(Watched *watched, const MrTree *resource) {
        const MrTree *metadata = mr_tree_get(resource, "metadata"),
                     *status = mr_tree_get(resource, "status");
        const MrKind *kind = watched->of->kind;
        const MrTree *finalizers = mr_tree_get(metadata, "finalizers");
        const char *label = kind->owner_kind ? kind->owner_label : kind->about_label;
        const char *uid = mr_tree_get_string(metadata, "uid");

        if (!mr_streq(watched->uid, uid)) {
                watched_forget_writes(watched);
                watched->orphans_objects = false;
        }
        set_text(&watched->uid, uid);
        watched->number = cache_version_of(resource);
        watched->generation = mr_tree_get_int(metadata, "generation", 0);
        watched->is_seen = true;
        watched->is_deleting = mr_tree_get_string(metadata, "deletionTimestamp") != NULL;
        mr_tree_free(watched->finalizers);
        watched->finalizers = share_finalizers(watched->of, finalizers);
        if (watched->is_deleting && !label && watched_has_finalizer(watched, ORPHAN))
                watched->orphans_objects = true;
        watched->has_status =
                status &&
                !mr_streq(mr_tree_find_string(status, "conditions[Ready].reason"), "Creating");
        watched->status = status_digest(status);
        mr_tree_free(watched->storages);
        watched->storages =
                kind->about_kind || kind->is_task ? NULL : mr_storages_of(kind, resource);
}

/* These fields are large and unused. */
static void strip(MrTree *resource) {
        MrTree *metadata = mr_tree_get(resource, "metadata");

        mr_tree_remove(metadata, "managedFields");
        if (!mr_tree_get(metadata, "annotations"))
                return;
        mr_tree_remove(mr_tree_get(metadata, "annotations"), LAST_APPLIED);
        /* A user may have applied what `millctl get` printed. */
        mr_tree_remove(mr_tree_get(metadata, "annotations"), MR_FOREIGN_ANNOTATION);
}

void watched_take(Watched *watched, MrTree *resource) {
        watched_read_adoption(watched, resource);
        note_owner(watched, resource);
        fill(watched, resource);
        if (watched_is_collected(watched))
                tell_collection(watched);
        strip(resource);
        if (watched->record)
                record_merge(watched, resource);
        if (pruned_merge(watched, resource))
                watched_consider(watched, resource);
}

static void on_put(void *userdata, MrTree *resource) {
        Followed *kind = userdata;
        const MrTree *metadata = mr_tree_get(resource, "metadata");
        const char *ns = mr_tree_get_string(metadata, "namespace"),
                   *name = mr_tree_get_string(metadata, "name");

        if (!ns || !name)
                return;
        Watched *watched = followed_need(kind, ns, name);
        uint64_t number = cache_version_of(resource);

        /* A fresh list wins even with a lower version, as after an etcd restore. */
        if (watched->is_seen && watched->number >= number && !watched_is_gone(watched))
                return;
        if (watched->record && !record_matches(watched, resource))
                record_report_gone(watched, resource);
        if (!watched_is_gone(watched))
                watched_take(watched, resource);
}

void follow_take(Watched *watched, const MrTree *answer) {
        _cleanup_(mr_tree_freep) MrTree *resource = mr_tree_copy(answer);

        /* Another version would count as a change, and would reach owner references. */
        mr_tree_set_string(resource, "apiVersion", api_version(&watched->of->api));
        on_put(watched->of, resource);
}

static void on_remove(void *userdata, const MrTree *resource) {
        Followed *kind = userdata;
        const MrTree *metadata = mr_tree_get(resource, "metadata");
        const char *ns = mr_tree_get_string(metadata, "namespace"),
                   *name = mr_tree_get_string(metadata, "name");
        Watched *watched = follow_find(kind->follow, kind->kind->name, ns, name);

        /* A new resource of this name may exist already. */
        if (!watched || watched->number > cache_version_of(resource))
                return;
        /* Only a watch can tell this. A list may have missed that the objects were orphaned. */
        tell_collection(watched);
        watched_take_deleted(watched, resource);
        watched_drop(watched);
}

static void on_begins(void *userdata, const char *ns) {
        Followed *kind = userdata;

        for (size_t i = 0; i < kind->n; i++)
                if (!ns || mr_streq(kind->items[i]->ns, ns))
                        kind->items[i]->is_seen = false;
}

static void on_ends(void *userdata, const char *ns) {
        Followed *kind = userdata;

        for (size_t i = kind->n; i-- > 0;)
                if ((!ns || mr_streq(kind->items[i]->ns, ns)) && !kind->items[i]->is_seen)
                        watched_drop(kind->items[i]);
}

const WatchSink watched_sink = {
        .begins = on_begins,
        .put = on_put,
        .remove = on_remove,
        .ends = on_ends,
};
