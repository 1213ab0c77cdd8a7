#pragma once

/* What the files of a job share. */

#include "job.h"

/* A part of a step that touches a data disk. It runs as `run` of a HostWork does. */
typedef int (*JobDiskPart)(const HostJob *job, const HostStep *step, MrTree *out, MrError *err);

typedef struct JobDiskResult {
        JobDiskPart part;
        int r;
        MrError error;
} JobDiskResult;

typedef struct JobOnDisk {
        JobDiskPart running;
        JobDiskResult *results; /* of the current step */
        size_t n, allocated;
        MrTree *out; /* of the last part */
} JobOnDisk;

struct HostJob {
        HostJobArgs args;
        HostBatch *batch;
        size_t at;      /* index of the current step */
        unsigned phase; /* completed asynchronous parts of the step */
        char *unit;     /* the step's unit */
        char *mounted;  /* the mount point that the step releases */
        bool is_there;  /* the step's disk was already mounted */
        int64_t disk;   /* its size then; further growth is handled later */
        /* Units whose drop-in was written. If systemd has loaded any of them, one reload covers
         * all. */
        char **stale;
        size_t n_stale, stale_allocated, stale_asked;
        /* Why the restore of a claim failed. The step reports it after it has released the disk. */
        MrError failure;
        size_t n_told; /* steps before this index have had their early stop */
        bool is_bound; /* the service of an origin.prepare; see HostOrigin */
        bool needs_reload;
        bool has_new_ports; /* a ports file was written or removed */
        bool has_new_peers; /* a peers file was written or removed */
        bool has_released;  /* the removal of unused artifacts was started */
        bool has_left_data; /* a deletion was too slow to wait for */
        bool is_stopping;   /* a unit still stops, so no further step runs */
        bool is_ending;     /* all steps are over, or one failed: only the reload is left */
        MrError error;
        sd_event_source *turn;
        JobOnDisk on_disk;
        HostChild *sweep;
        sd_event_source *sweep_timer;
};

/* Runs the current part of the step in the next turn of the loop. */
void job_continue(HostJob *job);
/* The callback for an asynchronous part of a step. */
void job_part_done(void *userdata, int r, const MrError *err);
/* The same for a stop. A slow one ends a brief batch, because later steps may rely on it. */
void job_stop_done(void *userdata, int r, const MrError *err);
/* Takes the result of a call that waits for a node's unit, and returns that of its step. */
int job_await_node(HostJob *job, int r);
void job_stale_add(HostJob *job, const char *unit);
int job_stale_flush(HostJob *job, MrError *err);
/* Updates the slices after a node was written or removed. */
void job_slices_write(HostJob *job);

/* job-disks.c. Starts the part and returns -EINPROGRESS, which the caller passes on. When the part
 * has ended, the same phase of the step runs again, and this returns the part's result. */
int job_on_disk(HostJob *job, JobDiskPart part, MrError *err) _must_check_;
void job_on_disk_done(JobOnDisk *all);

/* job-claims.c: each returns 1 while it waits for a part, and 0 when the step is over. */
int job_run_claim_create(HostJob *job, const HostStep *step, MrError *err);
int job_run_claim_remove(HostJob *job, const HostStep *step, MrError *err);
int job_run_claim_restore(HostJob *job, const HostStep *step, MrError *err);
int job_run_claim_purge(HostJob *job, const HostStep *step, MrError *err);
/* job-remove.c: these return as those do. */
int job_run_kill(HostJob *job, MrError *err);
int job_run_unit_remove(HostJob *job, const HostStep *step, MrError *err);
/* Stops the unit, and kills it when the time of a removal is over. Reports no failure. */
void job_begin_removal(const HostJob *job, const HostStep *step);
/* adopt/steps.c: the same. */
int job_run_origin(HostJob *job, const HostStep *step, MrError *err);
/* Completes any step with the origin of its instance, and refuses what that forbids. */
int job_origin_resolve(HostJob *job, HostStep *step, MrError *err);
