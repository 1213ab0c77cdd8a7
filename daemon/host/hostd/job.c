#include "host/common/reserve.h"
#include "job-private.h"

#include <grp.h>
#include <string.h>

#include "base/log.h"
#include "host/common/artifacts.h"
#include "host/common/disk.h"
#include "host/common/distribution.h"
#include "host/common/node.h"
#include "host/common/peers.h"
#include "host/common/permissions.h"
#include "host/common/private-ports.h"
#include "host/common/slices.h"
#include "sdk/str.h"

static int job_fail(HostJob *job, int r, MrError *err) {
        r = mr_error_within(err, r, "steps[%zu]", job->at);
        mr_error_move(&job->error, err);
        job->is_ending = true;
        return r;
}

static void stale_clear(HostJob *job) {
        for (size_t i = 0; i < job->n_stale; i++)
                free(job->stale[i]);
        job->n_stale = job->stale_asked = 0;
        job->needs_reload = false;
}

void job_stale_add(HostJob *job, const char *unit) {
        MR_GROW(job->stale, job->n_stale, job->stale_allocated);
        job->stale[job->n_stale++] = mr_strdup(unit);
}

/* Nodes can run without this protection, so a failure does not end the job. */
void job_slices_write(HostJob *job) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        int r = host_slices_write(job->args.root, job->args.config, &err);

        if (r < 0)
                log_warning(NULL, NULL, "Memory requests are not protected: %s", err.message);
        if (r > 0) {
                job->needs_reload = true;
                job_stale_add(job, job->unit);
        }
}

void host_peers_told(void *userdata _unused_, int r, const MrError *err) {
        if (r < 0)
                log_warning(NULL, NULL, "The ports of nodes are not restricted: %s", err->message);
}

static void reload_told(void *userdata _unused_, int r, const MrError *err) {
        if (r < 0)
                log_warning(NULL, NULL, "Reload of systemd failed: %s", err->message);
}

void host_mounts_upgrade(const char *root, HostUnits *units) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (disk_units_upgrade(root, &err) > 0)
                (void) !host_units_reload(units, reload_told, NULL, NULL);
        if (err.message)
                log_warning(NULL, NULL, "A disk does not wait for the network: %s", err.message);
}

static void peers_told(void *userdata, int r, const MrError *err) {
        host_peers_told(NULL, r, err);
        job_continue(userdata);
}

/* Reloads the packet filter. Returns 1 if the job must wait, or 0 if nothing changed. */
static int peers_flush(HostJob *job, MrError *err) {
        if (!job->has_new_peers)
                return 0;
        job->has_new_peers = false;
        int r = host_units_refresh(job->args.units, PEERS_UNIT, peers_told, job, err);
        return r < 0 ? r : 1;
}

static void ports_told(void *userdata, int r, const MrError *err) {
        if (r < 0)
                log_warning(NULL, NULL, "Ports are not opened in firewalld: %s", err->message);
        job_continue(userdata);
}

/* Starts the unit that updates firewalld. Returns as peers_flush() does. */
static int ports_flush(HostJob *job, MrError *err) {
        if (!job->has_new_ports)
                return 0;
        job->has_new_ports = false;
        int r = host_units_restart(job->args.units, "millrace-firewall.service", ports_told, job,
                                   err);
        return r < 0 ? r : 1;
}

/* Called when an asynchronous part succeeds or fails. */
void job_part_done(void *userdata, int r, const MrError *err) {
        HostJob *job = userdata;
        _cleanup_error_ MrError own = MR_ERROR_INIT;

        if (r < 0) {
                r = mr_fail(&own, mr_error_kind(err, r), err->path, "%s",
                            err->message ? err->message : strerror(-r));
                (void) job_fail(job, r, &own);
        }
        job->phase++;
        job_continue(job);
}

void job_stop_done(void *userdata, int r, const MrError *err) {
        HostJob *job = userdata;

        job->is_stopping = r > 0;
        job_part_done(job, r, err);
}

int job_await_node(HostJob *job, int r) {
        host_units_limit_wait(job->args.units, job);
        return r < 0 ? r : 1;
}

static void stale_answered(void *userdata, int r, const MrError *err) {
        HostJob *job = userdata;

        (void) err;
        job->stale_asked++;
        if (r != 0)
                job->needs_reload = true;
        job_continue(job);
}

static void stale_reloaded(void *userdata, int r, const MrError *err) {
        HostJob *job = userdata;

        stale_clear(job);
        if (r < 0 && !job->is_ending) {
                job_part_done(job, r, err);
                return;
        }
        reload_told(NULL, r, err);
        job_continue(job);
}

/* Makes systemd read changed drop-ins. Returns 1 if the job must wait, or 0 when done. */
int job_stale_flush(HostJob *job, MrError *err) {
        int r;

        if (job->n_stale == 0)
                return 0;
        if (job->needs_reload)
                r = host_units_reload(job->args.units, stale_reloaded, job, err);
        else if (job->stale_asked < job->n_stale)
                r = host_units_is_outdated(job->args.units, job->stale[job->stale_asked],
                                           stale_answered, job, err);
        else {
                stale_clear(job);
                return 0;
        }
        return r < 0 ? r : 1;
}

/* Until a reload, 'systemctl isolate' would stop a unit that was enabled, and start one that was
 * disabled. No step needs that reload, so it comes last. Returns as job_stale_flush() does. */
static int links_flush(HostJob *job, MrError *err) {
        if (!host_units_have_unread_links(job->args.units))
                return 0;
        int r = host_units_reload(job->args.units, stale_reloaded, job, err);
        return r < 0 ? r : 1;
}

static int unit_write(const HostJob *job, const HostStep *step, MrTree *out _unused_,
                      MrError *err) {
        return host_node_unit_write(job->args.root, job->args.config, step, err);
}

static int reserve_free(const HostJob *job, const HostStep *step, MrTree *out _unused_,
                        MrError *err) {
        return host_reserve_free(job->args.root, step, err);
}

static int permissions_repair(const HostJob *job, const HostStep *step, MrTree *out _unused_,
                              MrError *err) {
        return host_permissions_repair(job->args.root, job->args.config, step, err);
}

/* Each of these returns 1 when it waits for an asynchronous part, 0 when the step is over. */

static int run_unit_write(HostJob *job, const HostStep *step, MrError *err) {
        if (job->phase > 0)
                return 0;
        const char *set = step->properties->artifacts;
        if (set && !host_artifacts_are_ready(job->args.root, set))
                return mr_fail(err, MR_CONFLICT, "properties.artifacts",
                               "this host does not have the set; fetch it first");
        int r = job_on_disk(job, unit_write, err);
        if (job->on_disk.running)
                return r;
        /* An earlier job may have written the drop-in, and died before systemd could read it. */
        job_stale_add(job, job->unit);
        if (r < 0)
                return r;
        job_slices_write(job);
        r = host_units_enable(job->args.units, job->unit, job_part_done, job, err);
        return r < 0 ? r : 1;
}

static void stop_told(void *userdata _unused_, int r, const MrError *err) {
        if (r < 0)
                log_warning(NULL, NULL, "A stop did not end: %s", err->message);
}

/* A node needs its peers for a clean shutdown, and disabling a unit is slow. So consecutive stops
 * all begin first. The daemon observes their ends. */
static int run_lasting_stop(HostJob *job, MrError *err) {
        const HostStep *steps = job->batch->steps;
        int r = 0;

        job->n_told = job->n_told > job->at ? job->n_told : job->at;
        for (; r >= 0 && job->n_told < job->batch->n_steps && steps[job->n_told].is_lasting;
             job->n_told++) {
                _cleanup_free_ char *unit =
                        host_unit_name(steps[job->n_told].class_name, steps[job->n_told].instance);
                r = host_units_stop(job->args.units, unit, stop_told, NULL, err);
        }
        if (r >= 0)
                r = host_units_disable(job->args.units, job->unit, job_part_done, job, err);
        return r < 0 ? r : 1;
}

/* The packet filter and the drop-in must be loaded before a start, but not before a stop. */
static int run_unit_verb(HostJob *job, const HostStep *step, MrError *err) {
        int r;

        if (step->is_kill)
                return job_run_kill(job, err);
        if (job->phase > 0)
                return 0;
        if (step->is_lasting)
                return run_lasting_stop(job, err);
        if (step->op != HOST_STOP) {
                r = peers_flush(job, err) ?: job_stale_flush(job, err);
                if (r != 0)
                        return r;
        }
        if (step->is_final)
                job_begin_removal(job, step);
        if (step->op == HOST_START)
                r = host_units_start(job->args.units, job->unit, job_part_done, job, err);
        else if (step->op == HOST_RESTART)
                r = host_units_restart(job->args.units, job->unit, job_part_done, job, err);
        else
                r = job_await_node(
                        job, host_units_stop(job->args.units, job->unit, job_stop_done, job, err));
        return r < 0 ? r : 1;
}

static int run_boot(HostJob *job, const HostStep *step, MrError *err) {
        if (job->phase > 0)
                return 0;
        int r = (step->op == HOST_UNIT_ENABLE ? host_units_enable : host_units_disable)(
                job->args.units, job->unit, job_part_done, job, err);
        return r < 0 ? r : 1;
}

static int run_distribution(HostJob *job, const HostStep *step, MrError *err) {
        if (job->phase > 0 || host_distribution_is_complete(job->args.root, step->distribution))
                return 0;
        _cleanup_free_ char *unit = host_distribution_unit(step->distribution);
        int r = host_units_start(job->args.units, unit, job_part_done, job, err);
        return r < 0 ? r : 1;
}

static int run_artifacts(HostJob *job, const HostStep *step, MrError *err) {
        if (job->phase > 0)
                return 0;
        const struct group *group = getgrnam(HOST_ARTIFACTS_GROUP);
        if (!group)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "the group " HOST_ARTIFACTS_GROUP
                               " is missing; run systemd-sysusers");
        _cleanup_free_ char *unit = host_artifacts_unit(step->artifacts);
        int r = host_artifacts_request(job->args.root, step->artifacts, step->content,
                                       group->gr_gid, err);
        if (r >= 0)
                r = host_units_start(job->args.units, unit, job_part_done, job, err);
        return r < 0 ? r : 1;
}

static void prune_told(void *userdata, int r, const MrError *err) {
        if (r < 0)
                log_warning(NULL, NULL, "Unused artifacts are not removed: %s", err->message);
        job_continue(userdata);
}

/* Has the fetcher remove unused sets of artifacts. Returns as peers_flush() does. */
static int artifacts_flush(HostJob *job, MrError *err) {
        if (job->has_released || !host_artifacts_release(job->args.root, job->args.config))
                return 0;
        job->has_released = true;
        _cleanup_free_ char *unit = host_artifacts_unit(HOST_ARTIFACTS_PRUNE);
        int r = host_units_restart(job->args.units, unit, prune_told, job, err);
        return r < 0 ? r : 1;
}

static int run_file(HostJob *job, const HostStep *step, MrError *err) {
        int r = step->op == HOST_FILE_WRITE ? host_node_file_write(job->args.root, step, err)
                                            : host_node_file_remove(job->args.root, step, err);

        /* Set even if the file was already removed with its node. */
        job->has_new_peers = job->has_new_peers || mr_streq(step->name, PEERS_NAME) ||
                             mr_streq(step->name, PEERS_PRIVATE_NAME) ||
                             mr_streq(step->name, PEERS_FENCE_NAME);
        job->has_new_ports = job->has_new_ports || mr_streq(step->name, "ports");
        return r < 0 ? r : 0;
}

static int step_run(HostJob *job, MrError *err) {
        const HostStep *step = &job->batch->steps[job->at];

        switch (step->op) {
        case HOST_CLAIM_CREATE:
                return job_run_claim_create(job, step, err);
        case HOST_CLAIM_REMOVE:
                return job_run_claim_remove(job, step, err);
        case HOST_CLAIM_RESTORE:
                return job_run_claim_restore(job, step, err);
        case HOST_CLAIM_PURGE:
                return job_run_claim_purge(job, step, err);
        case HOST_RESERVE_FREE:
                return job_on_disk(job, reserve_free, err);
        case HOST_FILE_WRITE:
        case HOST_FILE_REMOVE:
                return run_file(job, step, err);
        case HOST_PRIVATE_PORTS_SET:
                job->has_new_peers = true;
                return host_private_ports_set(job->args.root, step, err);
        case HOST_PERMISSIONS_REPAIR:
                return job_on_disk(job, permissions_repair, err);
        case HOST_UNIT_WRITE:
                return run_unit_write(job, step, err);
        case HOST_UNIT_REMOVE:
                return job_run_unit_remove(job, step, err);
        case HOST_UNIT_ENABLE:
        case HOST_UNIT_DISABLE:
                return run_boot(job, step, err);
        case HOST_START:
        case HOST_STOP:
        case HOST_RESTART:
                return run_unit_verb(job, step, err);
        case HOST_DISTRIBUTION_ENSURE:
                return run_distribution(job, step, err);
        case HOST_ARTIFACTS_ENSURE:
                return run_artifacts(job, step, err);
        default:
                return job_run_origin(job, step, err);
        }
}

static void step_log(const HostJob *job) {
        const HostStep *step = &job->batch->steps[job->at];
        const char *what = step->instance    ? step->instance
                           : step->claim     ? step->claim
                           : step->aside     ? step->aside
                           : step->artifacts ? step->artifacts
                                             : step->software;

        log_info(&(LogScope){.node = step->instance}, NULL, "%s %s%s%s", host_op_name(step->op),
                 what, step->name ? "/" : "", step->name ? step->name : "");
}

static void job_end(HostJob *job) {
        _cleanup_error_ MrError error = MR_ERROR_INIT;
        bool failed = job->error.message != NULL;

        mr_error_move(&error, &job->error);
        job->args.done(job->args.userdata, job->at, job->is_stopping, failed ? &error : NULL);
}

/* Continues the current step or starts the next. */
static int job_turn(sd_event_source *source, void *userdata) {
        HostJob *job = userdata;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        int r;

        (void) sd_event_source_set_enabled(source, SD_EVENT_OFF);
        if (job->at >= job->batch->n_steps)
                job->is_ending = true;
        if (job->is_ending) {
                if (peers_flush(job, &err) <= 0 && ports_flush(job, &err) <= 0 &&
                    links_flush(job, &err) <= 0 && job_stale_flush(job, &err) <= 0 &&
                    artifacts_flush(job, &err) <= 0)
                        job_end(job);
                return 0;
        }
        HostStep *step = &job->batch->steps[job->at];
        r = job->phase == 0 ? job_origin_resolve(job, step, &err) : 0;
        if (!job->unit && step->class_name)
                job->unit = host_unit_name(step->class_name, step->instance);
        if (r >= 0)
                r = step_run(job, &err);
        if (r > 0 || job->on_disk.running)
                return 0;
        job_on_disk_done(&job->on_disk);
        if (r < 0)
                (void) job_fail(job, r, &err);
        else {
                step_log(job);
                job->at++;
                job->is_ending = job->is_stopping;
        }
        job->phase = 0;
        free(TAKE(job->unit));
        job_continue(job);
        return 0;
}

void job_continue(HostJob *job) {
        (void) sd_event_source_set_enabled(job->turn, SD_EVENT_ONESHOT);
}

int host_job_new(const HostJobArgs *args, HostBatch *take_batch, HostJob **ret, MrError *err) {
        _cleanup_(host_job_freep) HostJob *job = mr_new(HostJob, 1);

        job->args = *args;
        job->batch = take_batch;
        int r = sd_event_add_defer(args->event, &job->turn, job_turn, job);
        if (r < 0)
                return mr_fail_errno(err, -r, NULL, "cannot start a job");
        *ret = TAKE(job);
        return 0;
}

HostJob *host_job_free(HostJob *job) {
        if (!job)
                return NULL;
        sd_event_source_disable_unref(job->turn);
        sd_event_source_disable_unref(job->sweep_timer);
        host_child_free(job->sweep);
        job_on_disk_done(&job->on_disk);
        stale_clear(job);
        free(job->stale);
        free(job->unit);
        free(job->mounted);
        mr_error_done(&job->error);
        mr_error_done(&job->failure);
        host_batch_free(job->batch);
        free(job);
        return NULL;
}
