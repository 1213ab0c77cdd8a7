/* Removes units. A node needs its peers for a clean shutdown, so consecutive removals stop
 * together. The slowest node can still lose its quorum, and would then wait for minutes. Such a
 * node still listens, while one that writes its data to disk does not. Only the first kind is
 * killed. */

#include "base/log.h"
#include "host/common/node.h"
#include "job-private.h"
#include "launch/port-table.h"

#define HANDOVER_SEC 15

static void told(void *userdata _unused_, int r _unused_, const MrError *err _unused_) {
}

static bool still_listens(const HostJob *job, const HostStep *step) {
        _cleanup_(host_digests_freep) HostDigests *digests = host_digests_new();
        _cleanup_(mr_tree_freep) MrTree *running =
                host_node_running(job->args.root, digests, step->class_name, step->instance);
        int64_t port = mr_tree_int(mr_tree_at(mr_tree_get(running, "ready_ports"), 0), 0);

        return port > 0 && port_backlog((uint16_t) port) >= 0;
}

/* If this fails, the unit's own stop timeout still applies. */
static int on_deadline(sd_event_source *source _unused_, uint64_t usec _unused_, void *userdata) {
        HostJob *job = userdata;

        for (size_t i = job->at; i < job->n_told; i++) {
                const HostStep *step = &job->batch->steps[i];
                _cleanup_free_ char *unit = host_unit_name(step->class_name, step->instance);

                if (still_listens(job, step) &&
                    host_units_kill(job->args.units, unit, told, NULL, NULL) >= 0)
                        log_notice(
                                &(LogScope){.node = step->instance}, NULL,
                                "%s is killed: it is being removed, and still listens after %d s",
                                unit, HANDOVER_SEC);
        }
        return 0;
}

/* Each unit's own step reports failures. */
static void stop_together(HostJob *job) {
        size_t i = job->at + 1;

        for (; i < job->batch->n_steps && job->batch->steps[i].op == HOST_UNIT_REMOVE; i++) {
                const HostStep *next = &job->batch->steps[i];
                _cleanup_free_ char *unit = host_unit_name(next->class_name, next->instance);

                if (host_units_begin_stop(job->args.units, unit, told, NULL, NULL) < 0)
                        break;
        }
        job->n_told = i;
        job->deadline = sd_event_source_disable_unref(job->deadline);
        (void) sd_event_add_time_relative(job->args.event, &job->deadline, CLOCK_MONOTONIC,
                                          HANDOVER_SEC * UINT64_C(1000000), 0, on_deadline, job);
}

int job_run_unit_remove(HostJob *job, const HostStep *step, MrError *err) {
        bool dropin = false;
        int r;

        if (job->phase == 0) {
                r = host_units_stop(job->args.units, job->unit, job_part_done, job, err);
                if (step->op == HOST_UNIT_REMOVE && job->at >= job->n_told)
                        stop_together(job);
        } else if (job->phase == 1)
                r = host_units_disable(job->args.units, job->unit, job_part_done, job, err);
        else if (job->phase == 2)
                r = host_units_forget(job->args.units, job->unit, job_part_done, job, err);
        else {
                r = host_node_unit_remove(job->args.root, step, &dropin, err);
                if (dropin)
                        job_stale_add(job, job->unit);
                job_slices_write(job);
                return r < 0 ? r : 0;
        }
        return r < 0 ? r : 1;
}
