/* Copies resources from the API server into the store, and their statuses back. */

#include "resources.h"

#include <errno.h>
#include <string.h>

#include "base/clock.h"
#include "base/log.h"
#include "base/message-ids.h"
#include "engine/engine.h"
#include "internal/tenants.h"
#include "model/annotations.h"
#include "model/failed.h"
#include "model/protections.h"
#include "protect.h"
#include "refusal.h"
#include "resources-private.h"
#include "restored.h"
#include "sdk/binding.h"
#include "sdk/str.h"
#include "sdk/take-over.h"
#include "source/reword.h"

static const MrTree *metadata_of(const MrTree *resource) {
        return mr_tree_get(resource, "metadata");
}

static const char *namespace_of(const MrTree *resource) {
        return mr_tree_get_string(metadata_of(resource), "namespace") ?: "default";
}

static const char *name_of(const MrTree *resource) {
        return mr_tree_get_string(metadata_of(resource), "name");
}

static bool is_foreign(const MrTree *resource) {
        return mr_tree_get(mr_tree_get(metadata_of(resource), "annotations"),
                           MR_FOREIGN_ANNOTATION);
}

static char *key_of(const MrKind *kind, const MrTree *resource) {
        return mr_resource_key(kind->name, namespace_of(resource), name_of(resource));
}

/* --- the status, on its way back */

static void write_status(Resources *resources, const MrKind *kind, const char *ns,
                         const char *name) {
        _cleanup_free_ char *key = mr_resource_key(kind->name, ns, name);
        const MrTree *refusal = mr_tree_get(resources->refusals, key);
        MrTree *status = NULL;
        _cleanup_resource_ StoreResource stored = {};
        _cleanup_(mr_tree_freep) MrTree *refused = NULL;

        if (kind->is_data || !resources->is_active)
                return;
        if (store_get(resources->store, kind->name, ns, name, &stored, NULL) >= 0 &&
            mr_streq(stored.source, STORE_SOURCE_PLATFORM))
                status = mr_tree_get(stored.tree, "status");
        if (refusal)
                status = refused = refusal_status(
                        refusal, status, registry_shows_failure(resources->registry, kind));
        if (refusal && !stored.tree && !kind->about_kind)
                protect_warn_of_expiry(resources->store, ns, key, refusal, status);
        status_export(status);
        if (status)
                resources->ops->write_status(resources->platform, kind->name, ns, name, status);
}

/* --- what is refused */

static void tell(const Resources *resources, const MrKind *kind, const char *ns, const char *name,
                 const char *message) {
        if (resources->ops->tell)
                resources->ops->tell(resources->platform, &(MrEvent){
                                                                  .kind = kind->name,
                                                                  .ns = ns,
                                                                  .name = name,
                                                                  .is_warning = true,
                                                                  .reason = REFUSAL_REASON,
                                                                  .action = "Accept",
                                                                  .message = message,
                                                          });
}

/* A refusal that is in the status already gets no new event. */
static void tell_refusal(Resources *resources, const MrKind *kind, const char *key) {
        MrTree *refusal = mr_tree_get(resources->refusals, key);
        _cleanup_free_ char *copy = mr_strdup(key);
        char *ns, *name;

        if (!mr_tree_get_bool(refusal, "is_new", false) || !mr_resource_key_split(copy, &ns, &name))
                return;
        tell(resources, kind, ns, name, mr_tree_get_string(refusal, "message"));
        mr_tree_remove(refusal, "is_new");
}

static bool is_absent(const Resources *resources, const MrKind *kind, const MrTree *resource) {
        _cleanup_resource_ StoreResource stored = {};

        return store_get(resources->store, kind->name, namespace_of(resource), name_of(resource),
                         &stored, NULL) == -ENOENT;
}

/* A member that has run and cannot be decoded is missing from the spec of its owner. */
static void note_owner(const Resources *resources, const MrKind *kind, const MrTree *resource,
                       MrTree *refusal) {
        const char *name =
                kind->owner_label ? mr_tree_get_string(mr_tree_get(metadata_of(resource), "labels"),
                                                       kind->owner_label)
                                  : NULL;

        if (!name || !kind->owner_kind || kind->is_task || !refusal_has_run(resource) ||
            !is_absent(resources, kind, resource))
                return;
        _cleanup_free_ char *owner =
                mr_resource_key(kind->owner_kind, namespace_of(resource), name);
        mr_tree_set_string(refusal, "missed_by", owner);
}

static void refuse(Resources *resources, const MrKind *kind, const char *key,
                   const MrTree *resource, const MrError *err) {
        const MrTree *before = mr_tree_get(resources->refusals, key);
        _cleanup_resource_ StoreResource stored = {};

        (void) store_get_key(resources->store, key, &stored, NULL);
        _cleanup_(mr_tree_freep) MrTree *refusal =
                refusal_new(resource, stored.tree, err, before, now_realtime_sec());
        const char *message = mr_tree_get_string(refusal, "message");

        if (!mr_streq(mr_tree_get_string(before, "message"), message))
                log_error(NULL, MSG_RESOURCE_REFUSED,
                          "%s from the API server is refused: %s. Its last valid spec stays in "
                          "force.",
                          key, message);
        note_owner(resources, kind, resource, refusal);
        mr_tree_set(resources->refusals, key, TAKE(refusal));
        if (resources->is_active)
                tell_refusal(resources, kind, key);
        write_status(resources, kind, namespace_of(resource), name_of(resource));
}

/* --- into the store */

/* Annotations can confirm or decline a deletion that is under way. */
static void annotate_deleted(Resources *resources, const MrKind *kind, const char *ns,
                             const char *name, const MrTree *annotations, bool is_refused) {
        _cleanup_resource_ StoreResource stored = {};

        if (!kind->finalizer || mr_tree_size(annotations) == 0 ||
            store_get(resources->store, kind->name, ns, name, &stored, NULL) < 0 ||
            !stored.is_deleting || !mr_streq(stored.source, STORE_SOURCE_PLATFORM))
                return;
        _cleanup_(mr_tree_freep) MrTree *before = is_refused ? mr_tree_copy(stored.tree) : NULL;
        mr_tree_set(mr_tree_get(stored.tree, "metadata"), "annotations", mr_tree_copy(annotations));
        (void) protections_add(resources->registry, stored.tree, before);
        (void) store_update(resources->store, stored.tree, NULL, NULL);
}

/* A tenant that vanishes during its deletion had its finalizer removed by hand. That declines the
 * deletion of its entities. */
static void decline_deletion(Resources *resources, const MrKind *kind, const char *ns,
                             const char *name) {
        _cleanup_(mr_tree_freep) MrTree *annotations = mr_tree_new_map();

        mr_tree_set_string(annotations, ANNOTATION_CONFIRM, "false");
        annotate_deleted(resources, kind, ns, name, annotations, false);
}

static int delete_stored(Resources *resources, const MrKind *kind, const char *ns, const char *name,
                         const char *why) {
        _cleanup_error_ MrError err = {};
        int r = store_delete_platform_resource(resources->store, kind->name, ns, name, &err);

        if (r > 0 && !kind->is_data && !kind->is_task && !kind->about_kind)
                log_notice(NULL, MSG_RESOURCE_DELETED,
                           "%s %s/%s %s and is taken down; its storage stays unless the spec says "
                           "deleteClaim.",
                           kind->name, ns, name, why);
        if (r < 0 && r != -ENOENT)
                log_error(NULL, NULL, "%s %s/%s cannot be marked as deleted: %s", kind->name, ns,
                          name, err.message);
        /* A release of ours that is still queued would look like a finalizer removed by hand. */
        _cleanup_free_ char *key = mr_resource_key(kind->name, ns, name);
        if (r > 0 && kind->finalizer && resources->ops->hold &&
            !mr_tree_get(resources->waiting, key))
                resources->ops->hold(resources->platform, kind->name, ns, name);
        return r;
}

/* An earlier resource of this name must be taken down first. */
static void wait_for_former(Resources *resources, const MrKind *kind, const char *key,
                            const MrTree *resource) {
        mr_tree_set(resources->waiting, key, mr_tree_copy(resource));
        (void) delete_stored(resources, kind, namespace_of(resource), name_of(resource),
                             "was deleted and created again");
        /* Its successor takes over the entities, as after a restore from a backup. */
        decline_deletion(resources, kind, namespace_of(resource), name_of(resource));
}

static void take_status(Resources *resources, const MrKind *kind, const MrTree *resource) {
        const MrTree *found = mr_tree_get(resource, "status");
        _cleanup_(mr_tree_freep) MrTree *status = found ? mr_tree_copy(found) : NULL;

        status_reword(status, command_from_cluster);
        if (status && !kind->is_data)
                (void) store_update_status(resources->store, kind->name, namespace_of(resource),
                                           name_of(resource), status, 0, NULL);
}

static void accepted(Resources *resources, const MrKind *kind, const char *key,
                     const MrTree *resource, bool is_new, bool is_old) {
        if (is_new && !kind->is_data && !is_foreign(resource))
                log_notice(NULL, MSG_RESOURCE_ACCEPTED, "Accepted %s from the API server.", key);
        mr_tree_remove(resources->refusals, key);
        if (!resources->is_active || is_old)
                take_status(resources, kind, resource);
        write_status(resources, kind, namespace_of(resource), name_of(resource));
}

static void put(Resources *resources, const MrKind *kind, const char *key, const MrTree *resource) {
        _cleanup_error_ MrError err = {};
        int r = refusal_check(resources->registry, resources->store, resource, &err);

        if (r < 0) {
                if (!is_absent(resources, kind, resource))
                        protect_copy(resources->registry, resources->store, resource);
                else if (!kind->is_task && refusal_has_run(resource))
                        (void) protect_stand_in(resources->registry, resources->store, resource);
                refuse(resources, kind, key, resource, &err);
                return;
        }
        bool is_old = restored_is_older(resources->store, kind, namespace_of(resource), resource);
        r = store_put_platform_resource(resources->store, resource, NULL, &err);
        if (r == -ESTALE)
                wait_for_former(resources, kind, key, resource);
        else if (r < 0) {
                if (r == -EEXIST)
                        mr_tree_set(resources->waiting, key, mr_tree_copy(resource));
                refuse(resources, kind, key, resource, &err);
        } else
                accepted(resources, kind, key, resource, r > 0, is_old);
}

/* A finalizer may keep the resource for us. Its objects must go even if this process has never
 * seen it. */
static void take_down(Resources *resources, const MrKind *kind, const MrTree *resource) {
        const char *ns = namespace_of(resource), *name = name_of(resource);
        bool is_refused = refusal_check(resources->registry, resources->store, resource, NULL) < 0;

        /* After a gap in the watch, a protection arrives together with the deletion. */
        protect_copy(resources->registry, resources->store, resource);
        int r = delete_stored(resources, kind, ns, name, "is being deleted");
        if (r != -ENOENT) {
                annotate_deleted(resources, kind, ns, name,
                                 mr_tree_get(metadata_of(resource), "annotations"), is_refused);
                /* It says whether the deletion waits for an approval. */
                if (!resources->is_active)
                        take_status(resources, kind, resource);
                return;
        }
        const MrTree *finalizers = mr_tree_get(metadata_of(resource), "finalizers");
        if (kind->finalizer && !mr_tree_has_string(finalizers, kind->finalizer) &&
            !mr_tree_has_string(finalizers, MR_RECORD_FINALIZER))
                return;
        r = is_refused ? protect_stand_in(resources->registry, resources->store, resource)
                       : store_put_platform_resource(resources->store, resource, NULL, NULL);
        if (r >= 0)
                (void) delete_stored(resources, kind, ns, name, "is being deleted");
        else if (resources->is_active)
                resources->ops->release(resources->platform, kind->name, ns, name);
}

static void forget(Resources *resources, const char *key) {
        mr_tree_remove(resources->refusals, key);
        mr_tree_remove(resources->waiting, key);
}

static bool remove_stored(Resources *resources, const MrKind *kind, const char *ns,
                          const char *name, StoreResource *ret) {
        return store_get(resources->store, kind->name, ns, name, ret, NULL) >= 0 &&
               mr_streq(ret->source, STORE_SOURCE_PLATFORM) &&
               store_remove(resources->store, kind->name, ns, name, NULL) >= 0;
}

static void on_gone(void *userdata, const MrKind *kind, const char *ns, const char *name) {
        Resources *resources = userdata;
        _cleanup_free_ char *key = mr_resource_key(kind->name, ns, name);
        _cleanup_resource_ StoreResource stored = {};

        forget(resources, key);
        /* Only the leader knows whether the deletion of a tenant is done, waits or was declined. */
        if (kind->finalizer && !resources->is_active && !mr_tree_get(resources->seen, kind->name)) {
                (void) remove_stored(resources, kind, ns, name, &stored);
                return;
        }
        if (restored_has_vanished(resources->store, kind, ns, name))
                (void) delete_stored(resources, kind, ns, name, "has vanished");
        decline_deletion(resources, kind, ns, name);
        (void) delete_stored(resources, kind, ns, name, "was deleted");
}

/* Its objects stay, because another operator may manage it now. */
static void on_left(void *userdata, const MrKind *kind, const char *ns, const char *name) {
        Resources *resources = userdata;
        _cleanup_free_ char *key = mr_resource_key(kind->name, ns, name);
        _cleanup_resource_ StoreResource stored = {};

        forget(resources, key);
        if (remove_stored(resources, kind, ns, name, &stored) && !kind->is_data &&
            !is_foreign(stored.tree))
                log_notice(NULL, NULL, "%s is no longer selected; its objects are left unchanged.",
                           key);
}

static void on_seen(void *userdata, const MrKind *kind, const MrTree *found) {
        Resources *resources = userdata;
        _cleanup_(mr_tree_freep) MrTree *imported = status_import(found);
        const MrTree *resource = imported ?: found;
        _cleanup_free_ char *key = key_of(kind, resource);
        MrTree *seen = mr_tree_get(resources->seen, kind->name);

        if (seen)
                mr_tree_set(seen, key, mr_tree_new_null());
        mr_tree_remove(resources->waiting, key);
        if (kind->about_kind &&
            !mr_labels_match(mr_tree_get(resources->standalone, "labels"), resource))
                on_left(resources, kind, namespace_of(resource), name_of(resource));
        else if (mr_tree_get_string(metadata_of(resource), "deletionTimestamp"))
                take_down(resources, kind, resource);
        else
                put(resources, kind, key, resource);
}

/* Finds the resources that were deleted while the daemon was down. */
static void on_listed(void *userdata, const MrKind *kind, const MrTree *namespaces) {
        Resources *resources = userdata;
        _cleanup_resources_ StoreResources stored = {};
        const MrTree *seen = mr_tree_get(resources->seen, kind->name);

        if (!seen || store_list_names(resources->store, kind->name, &stored, NULL) < 0)
                return;
        for (size_t i = 0; i < stored.n; i++) {
                const StoreResource *resource = &stored.items[i];
                _cleanup_free_ char *key =
                        mr_resource_key(kind->name, resource->ns, resource->name);
                if (!mr_streq(resource->source, STORE_SOURCE_PLATFORM) || mr_tree_get(seen, key))
                        continue;
                if (!namespaces || mr_tree_has_string(namespaces, resource->ns))
                        on_gone(resources, kind, resource->ns, resource->name);
                else
                        on_left(resources, kind, resource->ns, resource->name);
        }
        mr_tree_remove(resources->seen, kind->name);
}

static void on_failed(void *userdata _unused_, const MrKind *kind, int r, const MrError *err) {
        if (r < 0 && mr_kind_is_binding(kind))
                log_warning(NULL, NULL, "Resources of kind %s: %s; other kinds are not affected",
                            kind->name, err->message ? err->message : strerror(-r));
        else if (r < 0)
                log_error(NULL, MSG_RESOURCE_REFUSED, "Resources of kind %s: %s", kind->name,
                          err->message ? err->message : strerror(-r));
        else
                log_notice(NULL, NULL, "Resources of kind %s are followed.", kind->name);
}

/* --- what the store tells */

static void on_removed(Resources *resources, const MrKind *kind, const StoreEvent *event,
                       const char *key) {
        _cleanup_(mr_tree_freep) MrTree *next = NULL;
        const MrTree *waiting = mr_tree_get(resources->waiting, key);

        if (!waiting && resources->is_active)
                resources->ops->release(resources->platform, event->kind, event->ns, event->name);
        if (!waiting)
                return;
        next = mr_tree_copy(waiting);
        mr_tree_remove(resources->waiting, key);
        put(resources, kind, key, next);
}

static void on_store_changed(void *userdata, const StoreEvent *event) {
        Resources *resources = userdata;
        const MrKind *kind = registry_find(resources->registry, event->kind);
        _cleanup_free_ char *key = mr_resource_key(event->kind, event->ns, event->name);

        if (!resources->platform || !kind || !event->json)
                return;
        if (event->change == STORE_DELETED)
                on_removed(resources, kind, event, key);
        else if (event->is_status_only)
                write_status(resources, kind, event->ns, event->name);
}

/* --- life */

Resources *resources_new(const Registry *registry, Store *store, const MrTree *standalone) {
        Resources *resources = mr_new(Resources, 1);
        const MrKind **kinds = registry_watched_kinds(registry, standalone);

        *resources = (Resources){
                .following = {.kinds = kinds,
                              .seen = on_seen,
                              .gone = on_gone,
                              .left = on_left,
                              .listed = on_listed,
                              .failed = on_failed,
                              .userdata = resources},
                .registry = registry,
                .store = store,
                .standalone = standalone,
                .kinds = kinds,
                .seen = mr_tree_new_map(),
                .refusals = mr_tree_new_map(),
                .waiting = mr_tree_new_map(),
        };
        for (size_t i = 0; kinds[i]; i++)
                if (!kinds[i]->is_data)
                        mr_tree_need_map(resources->seen, kinds[i]->name);
        resources->subscription = store_subscribe(store, on_store_changed, resources);
        return resources;
}

Resources *resources_free(Resources *resources) {
        if (!resources)
                return NULL;
        store_unsubscribe(resources->subscription);
        mr_tree_free(resources->seen);
        mr_tree_free(resources->refusals);
        mr_tree_free(resources->waiting);
        free(resources->kinds);
        free(resources);
        return NULL;
}

const MrFollowing *resources_following(const Resources *resources) {
        return &resources->following;
}

void resources_attach(Resources *resources, const MrPlatformOps *ops, MrPlatform *platform) {
        resources->ops = ops;
        resources->platform = platform;
}

/* A standby replica does not report refusals, so report them now. */
void resources_activate(Resources *resources) {
        _cleanup_(mr_tree_freep) MrTree *refusals = mr_tree_copy(resources->refusals);

        if (resources->is_active)
                return;
        resources->is_active = true;
        for (size_t i = 0; i < mr_tree_size(refusals); i++) {
                _cleanup_free_ char *kind = mr_strdup(mr_tree_key(refusals, i));
                char *ns, *name;
                if (!mr_resource_key_split(kind, &ns, &name))
                        continue;
                tell_refusal(resources, registry_find(resources->registry, kind),
                             mr_tree_key(refusals, i));
                write_status(resources, registry_find(resources->registry, kind), ns, name);
        }
}
