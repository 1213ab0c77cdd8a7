/* The carrier of resources: writes a change of the running system back to where the tenant is
 * kept, in the store or on the platform. It also writes the results of requests. */

#include "engine/hosts/hosts.h"
#include "internal/spares.h"
#include "model/annotations.h"
#include "model/overrides.h"
#include "private.h"

MrTree *config_map_of(const char *ns, const char *name, const MrTree *data) {
        MrTree *map = mr_tree_new_map(), *metadata = mr_tree_need_map(map, "metadata");

        mr_tree_set_string(map, "apiVersion", "v1");
        mr_tree_set_string(map, "kind", "ConfigMap");
        mr_tree_set_string(metadata, "name", name);
        mr_tree_set_string(metadata, "namespace", ns);
        mr_tree_set(map, "data", mr_tree_copy(data));
        return map;
}

/* Other keys of the ConfigMap stay. Returns 1 if `done` will be called. */
static int write_config(Applier *applier, const MrTree *map, MrApplied done, void *userdata,
                        MrError *err) {
        const MrPlatformOps *ops = applier->args->platform->platform;
        const MrTree *metadata = mr_tree_get(map, "metadata");
        _cleanup_resource_ StoreResource stored = {};

        int r = store_get(applier->args->store, "ConfigMap",
                          mr_tree_get_string(metadata, "namespace"),
                          mr_tree_get_string(metadata, "name"), &stored, NULL);
        if (ops->edit && applier->args->following) {
                r = ops->edit(observer_platform(applier->observer),
                              r < 0 ? MR_VERB_CREATE : MR_VERB_UPDATE, map, done, userdata, err);
                return r < 0 ? r : 1;
        }
        if (r < 0) {
                r = store_create(applier->args->store, map, NULL, err);
        } else {
                stored.tree = mr_tree_merge_patch(stored.tree, map);
                r = store_update(applier->args->store, stored.tree, NULL, err);
        }
        return r < 0 ? r : 0;
}

static int set_config_keys(Batch *batch, const Step *step, MrError *err) {
        const MrManifest *manifest = step->manifest;
        _cleanup_(mr_tree_freep) MrTree *map =
                config_map_of(manifest->ns, manifest->name, manifest->body);

        int r = write_config(batch->applier, map, batch_applied, batch, err);
        if (r == 0)
                batch_step_done(batch, step);
        return r;
}

static int replace_host(Batch *batch, const Step *step, MrError *err) {
        int r = hosts_replace(batch->applier->args->store, step->manifest, err);

        if (r >= 0)
                batch_step_done(batch, step);
        return r < 0 ? r : 0;
}

int batch_begin_edit(Batch *batch, MrError *err) {
        Applier *applier = batch->applier;
        const Step *step = batch->steps[0];
        const MrManifest *manifest = step->manifest;
        _cleanup_resource_ StoreResource stored = {};

        if (mr_streq(manifest->kind, "ConfigMap"))
                return set_config_keys(batch, step, err);
        if (mr_streq(manifest->kind, MR_REPLACEMENT_KIND))
                return replace_host(batch, step, err);
        int r = store_get(applier->args->store, manifest->kind, manifest->ns, manifest->name,
                          &stored, err);
        if (r < 0)
                return r;
        if (step->verb == MR_VERB_UPDATE)
                mr_tree_set(stored.tree, "spec", mr_tree_copy(manifest->body));
        if (mr_streq(stored.source, STORE_SOURCE_PLATFORM)) {
                r = applier->args->platform->platform->edit(observer_platform(applier->observer),
                                                            step->verb, stored.tree, batch_applied,
                                                            batch, err);
                return r < 0 ? r : 1;
        }
        r = step->verb == MR_VERB_UPDATE
                    ? store_update(applier->args->store, stored.tree, NULL, err)
                    : store_delete(applier->args->store, stored.kind, stored.ns, stored.name, err);
        if (r < 0)
                return r;
        batch_step_done(batch, step);
        return 0;
}

/* After a failure the annotation stays, and the next pass tries again. */
static void remove_annotations(Applier *applier, const MrResource *resource, MrStrings answered) {
        _cleanup_resource_ StoreResource stored = {};

        if (answered.n == 0 ||
            !review_may_act(applier->review, cache_get(applier->cache, resource->kind->name,
                                                       resource->ns, resource->name)) ||
            store_get(applier->args->store, resource->kind->name, resource->ns, resource->name,
                      &stored, NULL) < 0)
                return;
        bool is_of_platform = mr_streq(stored.source, STORE_SOURCE_PLATFORM);
        for (size_t i = 0; i < answered.n; i++) {
                const char *annotation = answered.items[i];
                if (is_of_platform)
                        applier->args->platform->platform->answer(
                                observer_platform(applier->observer), stored.kind, stored.ns,
                                stored.name, annotation);
                mr_tree_remove(mr_tree_find(stored.tree, "metadata.annotations", false),
                               annotation);
        }
        if (!is_of_platform)
                (void) store_update(applier->args->store, stored.tree, NULL, NULL);
}

void applier_remove_answered(Applier *applier, const Tracked *tracked, const Desire *desire) {
        remove_annotations(applier, &tracked->document->resource, desire->answered);
}

/* --- tasks */

static void config_written(void *userdata _unused_, int r, const MrError *err,
                           MrResults results _unused_) {
        if (r < 0)
                log_warning(NULL, NULL, "Cannot write the ConfigMap of a task: %s", err->message);
}

static void write_task_config(Applier *applier, const MrResource *task, const MrTree *data) {
        _cleanup_(mr_tree_freep) MrTree *map = config_map_of(task->ns, task->name, data);
        MrTree *owner =
                mr_tree_append(mr_tree_need_list(mr_tree_get(map, "metadata"), "ownerReferences"),
                               mr_tree_new_map());
        _cleanup_error_ MrError err = {};

        mr_tree_set_string(owner, "apiVersion", task->api_version);
        mr_tree_set_string(owner, "kind", task->kind->name);
        mr_tree_set_string(owner, "name", task->name);
        mr_tree_set_string(owner, "uid", task->uid);
        config_written(NULL, write_config(applier, map, config_written, NULL, &err), &err,
                       mr_results_after(0));
}

void applier_serve_tasks(Applier *applier, Tracked *tracked, const Desire *desire) {
        for (const MrTaskReport *report = desire->tasks; report; report = report->next) {
                const MrResource *task = report->resource;
                const char *answered = report->answered;
                if (report->config)
                        write_task_config(applier, task, report->config);
                /* The file's own value would come back, and count as a new request. */
                if (!answered || mr_tree_string(override_of(task->tree, answered)))
                        continue;
                if (!observer_has_status(applier->observer, task))
                        workqueue_add_after(tracked, SEC);
                else
                        remove_annotations(applier, task, (MrStrings){&answered, 1});
        }
}

void applier_end_task(Applier *applier, const MrResource *task) {
        _cleanup_resource_ StoreResource stored = {};

        if (store_get(applier->args->store, "ConfigMap", task->ns, task->name, &stored, NULL) >=
                    0 &&
            !mr_streq(stored.source, STORE_SOURCE_PLATFORM) && mr_task_owns(task, stored.tree))
                (void) store_delete(applier->args->store, stored.kind, stored.ns, stored.name,
                                    NULL);
}
