/* Runs a batch. Writes of the same rank run in parallel; all other steps run in order. The first
 * failure ends the batch. */

#include "act.h"

#include <string.h>

#include "kubernetes/client/pace.h"
#include "pod-write.h"
#include "timer.h"

#define CONTROLLER_USEC (15 * SEC)
/* The maximum of parallel requests per batch. */
#define TOGETHER_MAX 8

static void unlink_batch(Batch *batch) {
        for (Batch **at = &batch->platform->batches; *at; at = &(*at)->following)
                if (*at == batch) {
                        *at = batch->following;
                        return;
                }
}

static Batch *batch_free(Batch *batch) {
        unlink_batch(batch);
        for (size_t i = 0; i < batch->n; i++) {
                client_cancel(batch->platform->client, batch->acts[i].request);
                pod_write_cancel(batch->acts[i].write);
                free(batch->acts[i].name);
                free(batch->acts[i].size_refusal);
                mr_tree_free(batch->acts[i].trial);
        }
        free(batch->acts);
        mr_arena_free(batch->trials);
        sd_event_source_disable_unref(batch->go);
        sd_event_source_disable_unref(batch->timeout);
        mr_error_done(&batch->err);
        free(batch);
        return NULL;
}

static void go_on(Batch *batch) {
        (void) sd_event_source_set_enabled(batch->go, SD_EVENT_ONESHOT);
}

void batches_look(const MrPlatform *platform) {
        for (Batch *batch = platform->batches; batch; batch = batch->following)
                go_on(batch);
}

void batches_done(MrPlatform *platform) {
        while (platform->batches)
                batch_free(platform->batches);
}

static void note_failure(Act *act, int r, const MrError *err) {
        Batch *batch = act->batch;

        if (act->at >= batch->failed)
                return;
        batch->failed = act->at;
        batch->r = r;
        mr_error_done(&batch->err);
        (void) mr_fail(&batch->err, mr_error_kind(err, r), NULL, "%s",
                       err->message ? err->message : strerror(-r));
}

void act_done(Act *act, int r, const MrError *err) {
        if (r < 0)
                note_failure(act, r, err);
        act->batch->n_running--;
        act->batch->n_done++;
        go_on(act->batch);
}

/* --- the batch */

static bool is_write(const MrAction *action) {
        return action->verb == MR_VERB_CREATE || action->verb == MR_VERB_UPDATE;
}

/* Slow start: each response allows one more parallel request. A batch stuck behind a hanging
 * admission webhook then occupies only one slot of the client. */
static bool is_full(const Batch *batch) {
        return batch->n_running > batch->n_done || batch->n_running >= TOGETHER_MAX;
}

/* Whether the next step may start before the previous one ends. */
static bool may_join(const Batch *batch) {
        const MrAction *action = &batch->actions[batch->next], *before = action - 1;

        return batch->n_running == 0 || (!is_full(batch) && is_write(action) && is_write(before) &&
                                         action->manifest->rank == before->manifest->rank);
}

/* Until the StatefulSet controller has observed a change, it would recreate the pod from the old
 * template. */
static bool waits_for_controller(const Batch *batch) {
        const MrAction *action = &batch->actions[batch->next];
        const Cache *cache = &batch->platform->cache;

        if (action->verb != MR_VERB_RESTART && action->verb != MR_VERB_START)
                return false;
        const Object *set = cache_set(cache, action->ns, action->node),
                     *pod = cache_pod(cache, action->ns, action->node);
        return set && pod && !pod->is_deleting && !set->is_taken;
}

static void wait_for_controller(Batch *batch) {
        int enabled = SD_EVENT_OFF;

        (void) sd_event_source_get_enabled(batch->timeout, &enabled);
        if (enabled != SD_EVENT_OFF)
                return;
        timer_after(batch->timeout, CONTROLLER_USEC);
}

static int on_timeout(sd_event_source *source, uint64_t usec, void *userdata) {
        Batch *batch = userdata;
        _cleanup_error_ MrError err = {};

        (void) source;
        (void) usec;
        int r = mr_fail(&err, MR_TRANSIENT, NULL,
                        "StatefulSet %s was changed, and its controller has not seen it yet; is "
                        "kube-controller-manager running?",
                        batch->actions[batch->next].node);
        note_failure(&batch->acts[batch->next], r, &err);
        go_on(batch);
        return 0;
}

static void finish(Batch *batch) {
        MrApplied done = batch->done;
        void *userdata = batch->userdata;
        _cleanup_error_ MrError err = {};
        int r = batch->r;
        size_t n_done = batch->failed;

        mr_error_move(&err, &batch->err);
        batch_free(batch);
        done(userdata, r, &err, mr_results_after(n_done));
}

static int on_go(sd_event_source *source, void *userdata) {
        Batch *batch = userdata;

        (void) source;
        while (batch->next < batch->n && batch->failed == batch->n && may_join(batch) &&
               !batch->platform->is_over) {
                if (waits_for_controller(batch)) {
                        wait_for_controller(batch);
                        return 0;
                }
                (void) sd_event_source_set_enabled(batch->timeout, SD_EVENT_OFF);
                Act *act = &batch->acts[batch->next++];
                _cleanup_error_ MrError err = {};
                batch->n_running++;
                int r = act_begin(act, &err);
                if (r <= 0)
                        act_done(act, r, &err);
        }
        if (batch->n_running == 0 && (batch->next == batch->n || batch->failed < batch->n))
                finish(batch);
        return 0;
}

/* All requests of a new cluster have one place in the queue. So many new clusters are completed one
 * after the other, and the controllers create the first pods while we write the rest. */
static uint64_t place_of(const MrPlatform *platform, const MrAction *actions, size_t n) {
        for (size_t i = 0; i < n; i++)
                if (actions[i].verb != MR_VERB_CREATE && actions[i].verb != MR_VERB_START)
                        return 0;
        return n > TOGETHER_MAX ? client_later(platform->client) : 0;
}

int kubernetes_apply(MrPlatform *platform, const MrAction *actions, size_t n, MrApplied done,
                     void *userdata, MrError *err) {
        Batch *batch;

        if (platform->is_over)
                return mr_fail(err, MR_TRANSIENT, NULL, "another replica may lead");
        batch = mr_new(Batch, 1);
        *batch = (Batch){
                .platform = platform,
                .following = platform->batches,
                .actions = actions,
                .acts = mr_new(Act, n),
                .n = n,
                .failed = n,
                .place_usec = place_of(platform, actions, n),
                .done = done,
                .userdata = userdata,
        };
        platform->batches = batch;
        for (size_t i = 0; i < n; i++)
                batch->acts[i] = (Act){.batch = batch, .at = i};
        int r = sd_event_add_defer(platform->event, &batch->go, on_go, batch);
        if (r >= 0)
                r = timer_add_off(platform->event, &batch->timeout, 0, on_timeout, batch);
        if (r < 0) {
                batch_free(batch);
                return mr_fail_errno(err, -r, NULL, "cannot set up the event loop");
        }
        return 0;
}
