/* The steps of a job that create, remove and restore claims, with their disks. */

#include <errno.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/log.h"
#include "host/common/aside.h"
#include "host/common/claims.h"
#include "host/common/disk.h"
#include "job-private.h"
#include "sdk/str.h"

/* No other cluster acts during a batch, so the purger finishes a deletion that takes longer. */
#define SWEEP_SEC 2U

static int child_ended(sd_event_source *source, const siginfo_t *info, void *userdata) {
        HostJob *job = userdata;
        const HostStep *step = &job->batch->steps[job->at];
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        int r = 0;

        (void) source;
        job->child = sd_event_source_disable_unref(job->child);
        const bool is_slow = info->si_code == CLD_KILLED && info->si_status == SIGALRM;
        job->has_left_data |= is_slow;
        /* An unmounted disk would be out of the purger's reach. */
        if (is_slow && job->mounted)
                r = mr_fail(&err, MR_TRANSIENT, NULL,
                            "the data of %s is still being deleted; its disk is released when the "
                            "removal is repeated after that",
                            step->claim);
        else if (!is_slow && (info->si_code != CLD_EXITED || info->si_status != 0))
                r = mr_fail(&err, MR_TRANSIENT, NULL,
                            "%s was removed, but not all of its data could be deleted; see the "
                            "journal of millrace-hostd",
                            step->claim ? step->claim : step->aside);
        job_part_done(job, r, &err);
        return 0;
}

/* Deleting a broker's data is slow, so a child process does it. */
static int sweep_start(HostJob *job, const HostDir *base, MrError *err) {
        pid_t pid = fork();

        if (pid < 0)
                return mr_fail_errno(err, errno, NULL, "cannot start the deletion");
        if (pid == 0) {
                _cleanup_error_ MrError own = MR_ERROR_INIT;

                (void) alarm(SWEEP_SEC);
                int r = host_claims_sweep(base, &own);
                if (r < 0)
                        log_error(NULL, NULL, "%s", own.message);
                _exit(r < 0 ? 1 : 0);
        }
        int r = sd_event_add_child(job->args.event, &job->child, pid, WEXITED, child_ended, job);
        return r < 0 ? mr_fail_errno(err, -r, NULL, "cannot wait for the deletion") : 1;
}

/* Fails with the message that millrace-disk left, if any. */
static int disk_check(const HostJob *job, const char *claim, MrError *err) {
        _cleanup_dir_ HostDir messages = HOST_DIR_INIT;
        _cleanup_buf_ MrBuf text = {};

        int r = host_dir_open(job->args.root, DISK_MESSAGES_DIRECTORY, false, &messages, err);
        if (r >= 0 && messages.fd >= 0)
                r = host_file_read(&messages, claim, 65536, &text, err);
        return r <= 0 ? r : mr_fail(err, MR_TRANSIENT, "claim", "%s", mr_buf_text(&text));
}

/* mkfs can take minutes. Once millrace-disk says that it has begun, the step fails with that
 * message, and the daemon repeats it. Until then it waits, so that no two claims choose at once. */
static void disk_awaited(void *userdata, int r, const MrError *err) {
        HostJob *job = userdata;
        _cleanup_error_ MrError own = MR_ERROR_INIT;

        if (r <= 0)
                return job_part_done(job, r, err);
        r = disk_check(job, job->batch->steps[job->at].claim, &own);
        if (r < 0)
                job_part_done(job, r, &own);
        else
                job_continue(job);
}

/* Runs millrace-disk, mounts the disk, then creates the claim on it. */
static int disk_turn(HostJob *job, const HostStep *step, MrError *err) {
        _cleanup_free_ char *where = disk_mount_point(step->storage, step->claim),
                            *mount = disk_unit_name(where), *disk = NULL;
        int r = 0;

        switch (job->phase) {
        case 0:
                disk = mr_strf("millrace-disk@%s:%s.service", step->storage_class, step->claim);
                r = host_units_bring_up(job->args.units, disk, disk_awaited, job, err);
                host_units_limit_wait(job->args.units, job);
                break;
        case 1:
                r = disk_check(job, step->claim, err);
                if (r >= 0)
                        r = host_units_reload(job->args.units, job_part_done, job, err);
                break;
        case 2:
                r = host_units_enable(job->args.units, mount, job_part_done, job, err);
                break;
        case 3:
                r = host_units_bring_up(job->args.units, mount, job_part_done, job, err);
                break;
        default:
                return 0;
        }
        return r < 0 ? r : 1;
}

/* Grows the file system of a mounted disk. */
static int grow_turn(HostJob *job, const HostStep *step, MrError *err) {
        _cleanup_free_ char *disk = NULL;

        if (job->phase > 0)
                return disk_check(job, step->claim, err);
        disk = mr_strf("millrace-disk@%s:%s.service", step->storage_class, step->claim);
        int r = host_units_bring_up(job->args.units, disk, job_part_done, job, err);
        return r < 0 ? r : 1;
}

int job_run_claim_create(HostJob *job, const HostStep *step, MrError *err) {
        const char *root = job->args.root;

        if (step->storage->devices.n > 0) {
                if (job->phase == 0) {
                        job->is_there = host_claim_find_mounted(root, step);
                        job->disk = job->is_there ? host_claim_disk_size(root, step) : 0;
                }
                int r = (job->is_there ? grow_turn : disk_turn)(job, step, err);
                if (r != 0)
                        return r;
        }
        HostStep with_disk = *step;
        with_disk.disk = job->disk;
        int r = host_claim_create(root, job->args.config, &with_disk, err);
        return r < 0 ? r : 0;
}

/* Releases the emptied disk. millrace reuses it only after its signature has been wiped. */
static int disk_give_back(HostJob *job, MrError *err) {
        (void) rmdir(job->mounted);
        int r = disk_unit_remove(job->args.root, job->unit, err);
        job->needs_reload = true;
        job_stale_add(job, job->unit);
        free(TAKE(job->mounted));
        return r < 0 ? r : 0;
}

int job_run_claim_remove(HostJob *job, const HostStep *step, MrError *err) {
        _cleanup_dir_ HostDir base = HOST_DIR_INIT;
        int r;

        if (job->phase == 0) {
                r = host_claim_remove(job->args.root, job->args.config, step, &base, err);
                if (r == 2) {
                        job->mounted = mr_strdup(base.path);
                        job->unit = disk_unit_name(base.path + strlen(job->args.root));
                }
                return r <= 0 ? r : sweep_start(job, &base, err);
        }
        if (!job->mounted)
                return 0;
        if (job->phase == 1) {
                r = host_claim_forget(job->args.root, job->mounted, err);
                if (r >= 0)
                        r = host_units_stop(job->args.units, job->unit, job_part_done, job, err);
        } else if (job->phase == 2)
                r = host_units_disable(job->args.units, job->unit, job_part_done, job, err);
        else
                return disk_give_back(job, err);
        return r < 0 ? r : 1;
}

int job_run_claim_purge(HostJob *job, const HostStep *step, MrError *err) {
        _cleanup_dir_ HostDir base = HOST_DIR_INIT;
        _cleanup_aside_ HostAside aside = HOST_ASIDE_INIT;

        int r = job->phase > 0 ? 0 : host_aside_find(job->args.root, step, &base, &aside, err);
        if (r <= 0)
                return r;
        r = host_aside_purge(&aside, err);
        return r < 0 ? r : sweep_start(job, &base, err);
}

bool host_job_has_left_data(const HostJob *job) {
        return job->has_left_data;
}

/* --- restore */

enum {
        RESTORE_BEGIN,
        RESTORE_MOUNT,
        RESTORE_RENAME,
        RESTORE_END,
};

/* A disk that was wiped cannot be mounted. Its unit must go again, so the step goes on. */
static void mount_done(void *userdata, int r, const MrError *err) {
        HostJob *job = userdata;

        if (r < 0)
                (void) mr_fail(&job->failure, MR_INVALID, NULL,
                               "the disk cannot be mounted, and may have been wiped: %s",
                               err->message);
        job_part_done(job, 0, NULL);
}

static int restore_begin(HostJob *job, const HostStep *step, const HostAside *aside, MrError *err) {
        int r = host_aside_prepare(job->args.root, job->args.config, aside, err);
        if (r <= 0)
                return r < 0 ? r : host_aside_restore(aside, err);
        _cleanup_free_ char *where = disk_mount_point(step->storage, aside->claim);
        job->unit = disk_unit_name(where);
        job->mounted = mr_strf("%s%s", job->args.root, where);
        r = host_units_reload(job->args.units, job_part_done, job, err);
        return r < 0 ? r : 1;
}

static int restore_end(HostJob *job, MrError *err) {
        if (!job->failure.message) {
                free(TAKE(job->mounted));
                return 0;
        }
        int r = disk_give_back(job, err);
        return r < 0 ? r : mr_fail(err, job->failure.kind, NULL, "%s", job->failure.message);
}

int job_run_claim_restore(HostJob *job, const HostStep *step, MrError *err) {
        _cleanup_dir_ HostDir base = HOST_DIR_INIT;
        _cleanup_aside_ HostAside aside = HOST_ASIDE_INIT;
        HostUnits *units = job->args.units;

        if (job->phase >= RESTORE_END)
                return restore_end(job, err);
        int r = host_aside_find(job->args.root, step, &base, &aside, err);
        if (r <= 0)
                return r < 0 ? r : mr_fail(err, MR_INVALID, "aside", "it was purged or restored");
        if (job->phase == RESTORE_BEGIN)
                return restore_begin(job, step, &aside, err);
        if (job->phase == RESTORE_MOUNT)
                r = host_units_bring_up(units, job->unit, mount_done, job, err);
        else if (job->failure.message || host_aside_restore(&aside, &job->failure) < 0)
                r = host_units_stop(units, job->unit, job_part_done, job, err);
        else
                r = host_units_enable(units, job->unit, job_part_done, job, err);
        return r < 0 ? r : 1;
}
