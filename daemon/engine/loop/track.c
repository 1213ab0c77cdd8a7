/* Tracks the resources in the store and their changes. */

#include <string.h>

#include "attempts.h"
#include "base/clock.h"
#include "private.h"
#include "tree/json-read.h"

/* Members and referenced data count as part of their owner's spec. */
static void note_new_spec(Tracked *tracked, const Document *before) {
        const MrResource *resource = &tracked->document->resource;

        if (!before)
                tracked->is_in_force = resource_is_said_in_force(resource);
        else if (before->resource.generation != resource->generation)
                tracked->is_in_force = tracked->is_inherited = false;
}

static const char *cluster_of(const MrResource *resource) {
        const char *label = resource->kind->owner_label;

        return label ? mr_pairs_get(&resource->labels, label) : resource->name;
}

static void note_urgent(Tracked *tracked, Priority priority) {
        tracked->is_in_force = tracked->is_inherited = false;
        if (priority > workqueue_priority(tracked))
                workqueue_set_priority(tracked, priority);
        workqueue_delay(tracked, 0);
}

/* A user's Secret may override a generated one, which any resource may use. */
static bool stands_for_ours(const Engine *engine, const MrResource *data) {
        return mr_streq(data->kind->name, "Secret") &&
               store_has_secret(engine->args.store, data->ns, data->name);
}

/* Queues the resources that refer to this data, because they may have failed without it. A change
 * counts as a new spec. Data that existed at startup is no change, and neither is its first arrival
 * for an inherited resource. A difference from its previous version always is. */
static void queue_readers(Engine *engine, const MrResource *data, const Document *before) {
        bool is_news = engine->first_round_done ||
                       (before && !mr_tree_equal(before->resource.tree, data->tree));
        /* A resource's references are unknown before its first pass. */
        bool is_for_all = stands_for_ours(engine, data) || (is_news && !engine->first_round_done);

        tenants_data_changed(engine->tenants, data);
        TRACKED_EACH (tracked, cache_resources(engine->cache)) {
                const Document *document = tracked->document;
                if (!tracked_follows(tracked, data) &&
                    !(is_for_all && document && mr_streq(document->resource.ns, data->ns)))
                        continue;
                if (is_news && (before || !tracked->is_inherited))
                        note_urgent(tracked, PRIORITY_NEW);
                workqueue_add(tracked, 0, "data that it reads changed");
        }
}

/* `before` is the previous version, or NULL. */
static void queue_dependents(Engine *engine, const Tracked *tracked, const Document *before) {
        const MrResource *resource = &tracked->document->resource;
        Tracked *owner = resource->kind->owner_kind
                                 ? cache_get(engine->cache, resource->kind->owner_kind,
                                             resource->ns, tracked->cluster)
                                 : NULL;

        if (resource->kind->is_task)
                return workqueue_add_all(engine->queue, resource->ns, tracked->cluster, 0,
                                         "a task changed");
        if (resource->kind->is_data) {
                queue_readers(engine, resource, before);
        } else if (resource->kind->is_machine) {
                engine_kick(engine);
        } else {
                workqueue_add_tenants(engine->queue, tracked->cluster, "its cluster changed");
                applier_queue_related(&engine->applier, tracked);
        }
        /* Without the subscription, the daemon is starting and nothing has changed. */
        if (engine->subscription)
                attempts_reset(&engine->args, owner ? owner : tracked);
        if (owner)
                owner->arrived_usec = now_usec();
        if (owner && workqueue_priority(tracked) > PRIORITY_NORMAL)
                note_urgent(owner, workqueue_priority(tracked));
}

/* Takes a new version of a resource. What cannot be decoded any more (a newer program wrote it) is
 * kept and reported. */
static void take(Engine *engine, Tracked *tracked, MrTree *take_tree) {
        _cleanup_error_ MrError err = {};
        Document *document = NULL;

        int r = document_read(engine->args.registry, take_tree, NULL, &document, &err);
        /* Its status stays as it is, because that tells later whether its spec was in force. */
        if (r < 0 && !tracked->kind) {
                log_warning(NULL, NULL,
                            "No plugin for %s is loaded, so it and its nodes are left unchanged; "
                            "install or rebuild the plugin, and restart millraced.",
                            tracked->key);
                return;
        }
        if (r < 0) {
                status_report_failure(&engine->reporter, tracked, &(Failure){.r = r, .err = &err},
                                      false, NULL, NULL);
                return;
        }
        _cleanup_(document_freep) Document *before = tracked->document;
        tracked->document = document;
        mr_tree_remove(engine->new_statuses, tracked->key);
        free(tracked->cluster);
        tracked->cluster = mr_strdup(cluster_of(&document->resource));
        note_new_spec(tracked, before);
        workqueue_reset_backoff(tracked);
        workqueue_set_priority(tracked, tracked->is_in_force ? PRIORITY_NORMAL
                                        : resource_is_said_seen(&document->resource)
                                                ? PRIORITY_UNREADY
                                                : PRIORITY_NEW);
        tracked_set_settled(tracked, document->resource.kind->is_data);
        workqueue_add(tracked, 0, "it was stored");
        queue_dependents(engine, tracked, before);
        system_sweep_soon(tracked->system);
}

void engine_load_statuses(Engine *engine) {
        _cleanup_(mr_tree_freep) MrTree *all = TAKE(engine->new_statuses);

        for (size_t i = 0; i < mr_tree_size(all); i++) {
                const Tracked *tracked = cache_get_key(engine->cache, mr_tree_key(all, i));
                if (tracked && tracked->document)
                        document_set_status(tracked->document,
                                            mr_tree_get(mr_tree_at(all, i), "status"));
        }
}

static void take_status(Engine *engine, const StoreEvent *event) {
        _cleanup_free_ char *key = mr_resource_key(event->kind, event->ns, event->name);
        MrTree *stored = read_stored_json(event->json);

        if (!stored)
                return;
        engine->new_statuses = engine->new_statuses ?: mr_tree_new_map();
        mr_tree_set(engine->new_statuses, key, stored);
        if (!engine->current)
                engine_load_statuses(engine);
}

/* A tenant is decoded only for its passes. */
static void take_tenant(Engine *engine, Tracked *tracked) {
        tenants_stored(engine->tenants, tracked);
        tracked->arrival.is_unplanned = true;
        planner_binding_stored(&engine->planner, tracked);
        engine_clear_failure(tracked);
        tracked_set_settled(tracked, false);
        workqueue_add(tracked, WORK_READ, "it was stored");
}

static Tracked *track(Engine *engine, const char *kind, const char *ns, const char *name) {
        Tracked *tracked = cache_get(engine->cache, kind, ns, name);

        if (tracked)
                return tracked;
        tracked = cache_add(engine->cache, kind, ns, name);
        workqueue_track(engine->queue, tracked);
        meter_track(tracked);
        if (!tracked_is_tenant(tracked))
                monitor_track(&engine->monitor, tracked);
        return tracked;
}

/* The documents of thousands of tenants are never in memory at once. */
int engine_track_all(Engine *engine, MrError *err) {
        _cleanup_resources_ StoreResources all = {};

        int r = store_list_names(engine->args.store, NULL, &all, err);
        for (size_t i = 0; r >= 0 && i < all.n; i++) {
                const StoreResource *named = &all.items[i];
                Tracked *tracked = track(engine, named->kind, named->ns, named->name);
                _cleanup_resource_ StoreResource stored = {};
                if (tracked_is_tenant(tracked)) {
                        take_tenant(engine, tracked);
                        continue;
                }
                r = store_get(engine->args.store, named->kind, named->ns, named->name, &stored,
                              err);
                if (r >= 0)
                        take(engine, tracked, TAKE(stored.tree));
        }
        return r;
}

/* Each module drops its state, from the top down. */
static void release(Tracked *tracked) {
        applier_forget(tracked);
        planner_forget(tracked);
        hosts_forget(tracked);
        tenants_forget(tracked);
        procedures_forget(tracked);
        meter_forget(tracked);
        monitor_forget(tracked);
        requests_forget(tracked);
        limiter_forget(tracked);
        emitter_forget(tracked);
        workqueue_forget(tracked);
        tracked_free(tracked);
}

static void forget(Engine *engine, Tracked *tracked) {
        if (!tracked)
                return;
        planner_unfollow(&engine->planner, tracked);
        planner_binding_planned(&engine->planner, tracked, NULL);
        cache_delete(tracked);
        if (!tracked->tenant && tracked->document)
                queue_dependents(engine, tracked, NULL);
        if (engine->current == tracked)
                engine->current = NULL;
        release(tracked);
}

static void release_all(const TrackedList *list) {
        while (list->n > 0) {
                Tracked *tracked = list->items[list->n - 1];
                cache_delete(tracked);
                release(tracked);
        }
}

void engine_forget_all(Engine *engine) {
        release_all(cache_tenants(engine->cache));
        release_all(cache_resources(engine->cache));
}

/* Queues the tenants that read a secret which was deleted or replaced. */
static void queue_secret_readers(Engine *engine, const char *ns, const char *name) {
        const TrackedList *all = cache_tenants(engine->cache);

        /* A pass that removes its own secrets needs no search through all tenants. */
        if (engine->current)
                return;
        TRACKED_EACH (tracked, all)
                if (mr_tree_get(tracked->secrets, name) && mr_streq(tracked->ns, ns))
                        workqueue_add(tracked, 0, "a Secret that it reads was deleted");
}

void engine_store_changed(void *userdata, const StoreEvent *event) {
        Engine *engine = userdata;
        const MrKind *kind = registry_find(engine->args.registry, event->kind);
        bool is_tenant = kind && kind->about_kind;
        MrTree *tree = NULL;

        planner_store_changed(&engine->planner, event);
        if (!is_tenant && event->json)
                tenants_cluster_written(engine->tenants);
        if (event->is_status_only && !is_tenant)
                take_status(engine, event);
        if (event->is_status_only && is_tenant)
                tenants_status_written(engine->tenants, event);
        if (event->is_status_only)
                return;
        if (!is_tenant && !event->json) {
                /* Only the engine writes secrets without a document, and it queues their users
                 * itself. An administrator can delete one. */
                if (!mr_streq(event->kind, "Secret"))
                        workqueue_add_all(engine->queue, event->ns, NULL, 0, "a hold changed");
                else if (event->change == STORE_DELETED)
                        queue_secret_readers(engine, event->ns, event->name);
        } else if (event->change == STORE_DELETED)
                forget(engine, cache_get(engine->cache, event->kind, event->ns, event->name));
        else if (is_tenant)
                take_tenant(engine, track(engine, event->kind, event->ns, event->name));
        else if ((tree = read_stored_json(event->json)))
                take(engine, track(engine, event->kind, event->ns, event->name), tree);
}
