/* Kills and removes units. A node needs its peers for a clean shutdown, so consecutive removals
 * stop together. The slowest node can still lose its quorum, and would then wait for minutes. Such
 * a node still listens, while one that writes its data to disk does not. Only the first kind is
 * killed early. */

#include "base/log.h"
#include "host/common/node.h"
#include "host/common/records.h"
#include "job-private.h"
#include "launch/port-table.h"

#define HANDOVER_SEC 15
/* The long default protects the next start, and a removed node has none. */
#define REMOVAL_SEC 300
#define SEC UINT64_C(1000000)

/* The stop of a unit that is being removed. It may outlast its job. */
typedef struct Removal {
        HostUnits *units;
        char *unit, *instance;
        uint16_t port; /* 0: it is not killed early */
        bool is_overdue;
        sd_event_source *deadline;
} Removal;

static void told(void *userdata _unused_, int r _unused_, const MrError *err _unused_) {
}

static uint16_t first_port(const HostJob *job, const HostStep *step) {
        _cleanup_(host_digests_freep) HostDigests *digests = host_digests_new();
        _cleanup_(mr_tree_freep) MrTree *running =
                host_node_running(job->args.root, digests, step->class_name, step->instance);

        return (uint16_t) mr_tree_int(mr_tree_at(mr_tree_get(running, "ready_ports"), 0), 0);
}

static void removal_kill(const Removal *removal, const char *does, int sec) {
        if (host_units_kill(removal->units, removal->unit, "main", told, NULL, NULL) >= 0)
                log_notice(&(LogScope){.node = removal->instance}, NULL,
                           "%s is killed: it is being removed, and still %s after %d s",
                           removal->unit, does, sec);
}

/* If this fails, the unit's own stop timeout still applies. */
static int on_deadline(sd_event_source *source, uint64_t usec, void *userdata) {
        Removal *removal = userdata;
        uint64_t sec;

        if (removal->is_overdue)
                removal_kill(removal, "runs", REMOVAL_SEC);
        else if (removal->port > 0 && port_backlog(removal->port) >= 0)
                removal_kill(removal, "listens", HANDOVER_SEC);
        else if (host_units_stop_timeout(removal->units, removal->unit, &sec, NULL) >= 0 &&
                 sec == HOST_LONG_STOP_SEC) {
                removal->is_overdue = true;
                (void) sd_event_source_set_time(source, usec + (REMOVAL_SEC - HANDOVER_SEC) * SEC);
                (void) sd_event_source_set_enabled(source, SD_EVENT_ONESHOT);
        }
        return 0;
}

/* A start also ends systemd's job, so the deadline never hits a later process. */
static void removal_end(void *take_removal, int r _unused_, const MrError *err _unused_) {
        Removal *removal = take_removal;

        sd_event_source_disable_unref(removal->deadline);
        free(removal->unit);
        free(removal->instance);
        free(removal);
}

void job_begin_removal(const HostJob *job, const HostStep *step) {
        Removal *removal = mr_new(Removal, 1);

        *removal = (Removal){.units = job->args.units,
                             .unit = host_unit_name(step->class_name, step->instance),
                             .instance = mr_strdup(step->instance),
                             .port = step->op == HOST_UNIT_REMOVE ? first_port(job, step) : 0};
        (void) sd_event_add_time_relative(job->args.event, &removal->deadline, CLOCK_MONOTONIC,
                                          HANDOVER_SEC * SEC, 0, on_deadline, removal);
        if (host_units_stop(removal->units, removal->unit, removal_end, removal, NULL) < 0)
                removal_end(removal, 0, NULL);
}

/* The stop comes first, or systemd would start the node again. The process may stay in the kernel
 * for good, but it never runs its own code again. */
int job_run_kill(HostJob *job, MrError *err) {
        HostUnits *units = job->args.units;
        uint64_t started;
        int r;

        if (job->phase == 0) {
                r = host_units_stop(units, job->unit, told, NULL, err);
                if (r >= 0)
                        r = host_units_kill(units, job->unit, "all", job_part_done, job, err);
                return r < 0 ? r : 1;
        }
        r = host_units_started(units, job->unit, &started, err);
        if (r < 0)
                return r;
        _cleanup_(mr_tree_freep) MrTree *record = mr_tree_new_map();
        mr_tree_set_int(record, "started_usec", (int64_t) started);
        return host_record_write(job->args.root, HOST_RECORDS_KILLED, job->unit, record, err);
}

static bool was_killed(const HostJob *job) {
        uint64_t started;

        return host_units_started(job->args.units, job->unit, &started, NULL) >= 0 &&
               host_unit_was_killed(job->args.root, job->unit, started);
}

static void stop_together(HostJob *job) {
        const HostStep *steps = job->batch->steps;
        size_t end = job->at;

        for (; end < job->batch->n_steps && steps[end].op == HOST_UNIT_REMOVE; end++)
                job_begin_removal(job, &steps[end]);
        /* This shows the daemon that their removal has begun. It is slow, so the stops come first.
         */
        for (size_t i = job->at; i < end; i++) {
                _cleanup_free_ char *unit = host_unit_name(steps[i].class_name, steps[i].instance);

                (void) !host_units_disable(job->args.units, unit, told, NULL, NULL);
        }
        job->n_told = end;
}

/* A unit that still stops stays, so its step is not done. */
static void stopped(void *userdata, int r, const MrError *err) {
        HostJob *job = userdata;

        job->is_ending = r > 0;
        job_stop_done(job, r, err);
}

int job_run_unit_remove(HostJob *job, const HostStep *step, MrError *err) {
        bool dropin = false;
        int r;

        if (job->phase == 0 && job->at >= job->n_told)
                stop_together(job);
        if (job->phase == 0 && was_killed(job))
                job->phase++;
        if (job->phase == 0)
                r = job_await_node(job,
                                   host_units_stop(job->args.units, job->unit, stopped, job, err));
        else if (job->phase == 1)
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
