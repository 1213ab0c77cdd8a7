/* Queues the batches of Apply, and runs them one at a time. */

#include <malloc.h>
#include <string.h>

#include "base/clock.h"
#include "base/log.h"
#include "base/message-ids.h"
#include "call.h"
#include "private.h"
#include "sdk/str.h"

/* A removal that fails must not run again with each observation. */
#define REMOVAL_PAUSE_USEC UINT64_C(30000000)

static char *outcome_text(size_t n_done, bool is_stopping, const MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *outcome = mr_tree_new_map();
        _cleanup_buf_ MrBuf text = {};

        mr_tree_set_int(outcome, "done", (int64_t) n_done);
        mr_tree_set(outcome, "error", NULL);
        if (is_stopping)
                mr_tree_set_bool(outcome, "stopping", true);
        if (err) {
                MrTree *error = mr_tree_set(outcome, "error", mr_tree_new_map());
                mr_tree_set_string(error, "kind", mr_error_kind_name(err->kind));
                mr_tree_set_string(error, "path", err->path ? err->path : "");
                mr_tree_set_string(error, "message", err->message);
        }
        mr_json_write(outcome, 0, &text);
        return mr_buf_take(&text);
}

void hostd_queue_drop_first(Hostd *hostd) {
        free(hostd->queue[0].path);
        host_batch_free(hostd->queue[0].batch);
        memmove(&hostd->queue[0], &hostd->queue[1], (hostd->n_queued - 1) * sizeof(Queued));
        hostd->n_queued--;
}

static void job_tell(Hostd *hostd, size_t n_done, bool is_stopping, const MrError *err) {
        _cleanup_free_ char *outcome = outcome_text(n_done, is_stopping, err);

        if (err)
                log_warning(NULL, MSG_HOSTD_REFUSED, "%s: %s", err->path ? err->path : "batch",
                            err->message);
        (void) sd_bus_emit_signal(hostd->args.bus, HOSTD_PATH, HOSTD_NAME, "JobDone", "os",
                                  hostd->queue[0].path, outcome);
        hostd_queue_drop_first(hostd);
        (void) sd_event_source_set_enabled(hostd->next, SD_EVENT_ONESHOT);
}

static void job_done(void *userdata, size_t n_done, bool is_stopping, const MrError *err) {
        Hostd *hostd = userdata;

        job_tell(hostd, n_done, is_stopping, err);
        if (host_job_has_left_data(hostd->job))
                host_purger_sweep(hostd->purger);
        host_purger_wake(hostd->purger);
        if (hostd->has_subscribers)
                host_watch_refresh(hostd->watch, hostd->config);
}

int hostd_job_next(sd_event_source *source, void *userdata) {
        Hostd *hostd = userdata;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        (void) source;
        if (hostd->job && hostd->n_queued > 0 && !hostd->queue[0].batch)
                return 0;
        hostd->job = host_job_free(hostd->job);
        hostd_idle_arm(hostd);
        (void) malloc_trim(0);
        if (hostd->n_queued == 0)
                return 0;
        HostJobArgs args = {.event = hostd->args.event,
                            .units = hostd->units,
                            .disks = hostd->disks,
                            .config = hostd->config,
                            .root = hostd->args.root,
                            .done = job_done,
                            .userdata = hostd};
        if (host_job_new(&args, TAKE(hostd->queue[0].batch), &hostd->job, &err) < 0)
                job_tell(hostd, 0, false, &err);
        return 0;
}

/* Returns the job's path. It starts in a later turn, so JobDone never arrives before the reply. */
static const char *queue_add(Hostd *hostd, HostBatch *take_batch) {
        Queued *queued = &hostd->queue[hostd->n_queued++];

        *queued = (Queued){
                .path = mr_strf(HOSTD_PATH "/job/%llu", (unsigned long long) ++hostd->last_id),
                .batch = take_batch};
        hostd_idle_arm(hostd);
        if (!hostd->job)
                (void) sd_event_source_set_enabled(hostd->next, SD_EVENT_ONESHOT);
        return queued->path;
}

static int apply_check(Hostd *hostd, sd_bus_message *m, const char **ret_text, MrError *err) {
        int r = hostd_call_read(hostd, m, ret_text, err);
        if (r >= 0)
                r = host_config_check(hostd->config, err);
        if (r < 0)
                return r;
        if (hostd->n_queued >= QUEUE_MAX)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "%u batches are queued already; try again later", QUEUE_MAX);
        return 0;
}

int hostd_method_apply(sd_bus_message *m, void *userdata, sd_bus_error *ret_error) {
        Hostd *hostd = userdata;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_(host_batch_freep) HostBatch *batch = NULL;
        const char *text = "";

        (void) ret_error;
        int r = apply_check(hostd, m, &text, &err);
        if (r >= 0)
                r = host_batch_parse(text, strlen(text), hostd->config, &batch, &err);
        if (r >= 0)
                r = hostd_brain_admit(hostd, batch->brain, &err);
        if (r < 0)
                return reply_error(m, r, &err);
        return sd_bus_reply_method_return(m, "o", queue_add(hostd, TAKE(batch)));
}

/* With another batch in the queue, the observation may be old when these steps run. */
void hostd_queue_removals(Hostd *hostd) {
        _cleanup_(mr_tree_freep) MrTree *document = mr_tree_new_map(),
                                        *steps = host_observer_take_removals(hostd->observer);
        _cleanup_buf_ MrBuf text = {};
        HostBatch *batch;

        if (mr_tree_size(steps) == 0 || hostd->n_queued > 0 || now_usec() < hostd->removal_usec)
                return;
        hostd->removal_usec = now_usec() + REMOVAL_PAUSE_USEC;
        mr_tree_set_int(document, "version", HOST_PROTOCOL);
        mr_tree_set(document, "steps", TAKE(steps));
        mr_json_write(document, 0, &text);
        if (host_batch_parse(text.data, text.size, hostd->config, &batch, NULL) >= 0)
                (void) queue_add(hostd, batch);
}
