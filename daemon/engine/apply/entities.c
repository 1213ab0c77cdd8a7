/* Writes entities. Those of an inventory join the queue of their system. Those of a view get a link
 * of their own, because the view would grow old in that queue. They also go to the nodes of their
 * probe, which may answer while the system is down. */

#include <errno.h>

#include "base/clock.h"
#include "engine/monitor/monitor.h"
#include "private.h"
#include "protocols/access.h"
#include "reconcile/entities.h"
#include "sdk/interim.h"

/* A node reloads after it has answered, and a platform may take minutes to bring it the file. */
#define RELOAD_USEC (180 * UINT64_C(1000000))

static MrTree *changes_of(const Batch *batch) {
        MrTree *changes = mr_tree_new_list();

        for (size_t i = 0; i < batch->n; i++) {
                const Step *step = batch->steps[i];
                MrTree *change = entities_change(step->manifest, batch->desire->wanted,
                                                 batch->desire->found);
                /* A deleted tenant may want an entity only for as long as its deletion waits. */
                if (step->verb == MR_VERB_REMOVE)
                        mr_tree_remove(change, "wanted");
                mr_tree_set_string(change, "subject", step->subject);
                mr_tree_set_string(change, "reason", step->reason);
                mr_tree_append(changes, change);
        }
        return changes;
}

int batch_submit_entities(Batch *batch, MrError *err) {
        return system_submit(cache_get_key(batch->applier->cache, batch->key), changes_of(batch),
                             err);
}

static bool is_refused(const Step *step, const MrTree *result) {
        return mr_tree_get_bool(result, "invalid", false) &&
               mr_tree_get(step->manifest->body, MR_ENTITY_OPTIONAL);
}

/* See MR_ENTITY_OPTIONAL. */
static MrTree *refused_of(const Batch *batch, const MrTree *results) {
        MrTree *refused = mr_tree_new_map();

        for (size_t i = 0; i < batch->n; i++) {
                const MrManifest *manifest = batch->steps[i]->manifest;
                const MrTree *result = mr_tree_at(results, i);
                if (!is_refused(batch->steps[i], result))
                        continue;
                MrTree *entry =
                        mr_tree_need_map(mr_tree_need_map(refused, manifest->kind), manifest->name);
                mr_tree_set(entry, "body", mr_tree_copy(manifest->body));
                mr_tree_set_string(entry, "error", mr_tree_get_string(result, "error"));
        }
        return refused;
}

/* Completes the steps that succeeded. The error names all others, and has the kind of the first
 * failure that is not transient. */
static int settle(Batch *batch, const MrTree *results, MrError *err) {
        _cleanup_buf_ MrBuf reasons = {};
        MrErrorKind kind = MR_TRANSIENT;

        for (size_t i = 0; i < batch->n; i++) {
                const MrTree *result = mr_tree_at(results, i);
                const char *error = mr_tree_get_string(result, "error");
                if (is_refused(batch->steps[i], result))
                        continue;
                if (error)
                        mr_buf_printf(&reasons, "%s%s: %s", reasons.size > 0 ? "; " : "",
                                      batch->steps[i]->subject, error);
                else
                        batch_step_done(batch, batch->steps[i]);
                if (kind == MR_TRANSIENT && mr_tree_get_bool(result, "invalid", false))
                        kind = MR_INVALID;
                if (kind == MR_TRANSIENT && mr_tree_get_bool(result, "denied", false))
                        kind = MR_DENIED;
        }
        for (size_t i = 0; i < reasons.size; i++)
                if (reasons.data[i] == '\n')
                        reasons.data[i] = ' ';
        return reasons.size > 0 ? mr_fail(err, kind, NULL, "%s", mr_buf_text(&reasons)) : 0;
}

/* See VIEW_ACCEPTED. The body of a manifest has no secrets. */
static MrTree *accepted_of(const Batch *batch) {
        MrTree *accepted = mr_tree_new_map();

        for (size_t i = 0; i < batch->n; i++) {
                const MrManifest *manifest = batch->steps[i]->manifest;
                if (batch->steps[i]->verb != MR_VERB_REMOVE)
                        mr_tree_set(mr_tree_need_map(accepted, manifest->kind), manifest->name,
                                    mr_tree_copy(manifest->body));
        }
        return accepted;
}

static void on_written(void *userdata, MrTree *take_results) {
        _cleanup_(mr_tree_freep) MrTree *results = take_results;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        Batch *batch = userdata;
        Tracked *tracked = cache_get_key(batch->applier->cache, batch->key);

        int r = settle(batch, results, &err);
        if (!tracked)
                return batch_end(batch, (Failure){});
        views_note_write(monitor_views(tracked), batch->steps[0]->manifest->probe,
                         r < 0 ? NULL : accepted_of(batch));
        if (r >= 0)
                views_note_refused(monitor_views(tracked), batch->steps[0]->manifest->probe,
                                   refused_of(batch, results));
        monitor_acted(tracked, false);
        /* A node may go down between the probe and the request, especially during a restart. The
         * next probe shows that, so only a repeated error is a failure. */
        bool may_pass =
                err.kind == MR_TRANSIENT && !mr_tree_get(applier_stuck(tracked), STUCK_ENTITIES);
        if (r < 0)
                applier_add_stuck(tracked, STUCK_ENTITIES);
        else if (applier_stuck(tracked))
                mr_tree_remove(tracked->applying->stuck, STUCK_ENTITIES);
        batch_end(batch, (Failure){.r = may_pass ? 0 : r, .err = &err});
}

/* The file that a step has the system reload, or NULL. */
static const char *file_of(const Step *step) {
        return step_probe(step) ? mr_tree_get_string(step->manifest->body, ENTITY_RELOADS) : NULL;
}

/* If the system still uses the old files long after a reload, retry with a delay. */
static int check_reload(const Batch *batch, ApplyState *state, MrError *err) {
        _cleanup_free_ char *last = TAKE(state->reloaded);
        _cleanup_buf_ MrBuf files = {};

        for (size_t i = 0; i < batch->n; i++)
                if (file_of(batch->steps[i]))
                        mr_buf_printf(&files, "%s%s", files.size > 0 ? ", " : "",
                                      file_of(batch->steps[i]));
        if (state->reload_usec == 0 || (last && !mr_streq(files.data, last)))
                state->reload_usec = files.data ? now_usec() : 0;
        else if (last && now_usec() - state->reload_usec > RELOAD_USEC)
                return mr_fail(
                        err, MR_TRANSIENT, NULL,
                        "%s: the node was asked to reload it and has not; its log may say why",
                        last);
        state->reloaded = mr_strdup(files.data);
        return 0;
}

int batch_write_entities(Batch *batch, MrError *err) {
        Tracked *tracked = cache_get_key(batch->applier->cache, batch->key);
        const char *name = step_probe(batch->steps[0]);
        const MrProbe *probe = probes_find(&batch->desire->probes, name);

        if (!probe || !monitor_views(tracked))
                return mr_fail(err, MR_BUG, NULL, "%s has no probe %s", batch->key, name);
        int r = check_reload(batch, TRACKED_STATE(tracked->applying), err);
        if (r < 0)
                return r;
        _cleanup_(mr_tree_freep) MrTree *access =
                access_of_probe(probe, batch->desire->wanted, batch->facts, err);
        r = access ? link_new(views_means(monitor_views(tracked)), access, &batch->link, err)
                   : -EAGAIN;
        if (r < 0)
                return r;
        _cleanup_(mr_tree_freep) MrTree *changes = changes_of(batch);
        link_change(batch->link, changes, on_written, batch);
        return 1;
}

/* Clears the pending reloads once a probe confirms them. */
void applier_note_reloads(Tracked *tracked, const Plan *plan, const MrFacts *facts) {
        for (size_t i = 0; i < plan_size(plan); i++)
                if (file_of(plan_at(plan, i)))
                        return;
        if (!mr_facts_view(facts, "tls") || !tracked->applying)
                return;
        free(TAKE(tracked->applying->reloaded));
        tracked->applying->reload_usec = 0;
}
