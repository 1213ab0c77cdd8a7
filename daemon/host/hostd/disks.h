#pragma once

/* hostd's own process never touches a data disk, because any call may hang there. Child processes
 * do that work, one at a time. Others probe each disk, so that work can avoid one that does not
 * answer. See "A disk that does not answer" in ../README.md. */

#include "child.h"
#include "host/common/config.h"

#define HOST_SILENT_SEC 20

typedef struct HostDisks HostDisks;

typedef struct HostDisksCalls {
        const HostConfig *(*config)(void *userdata);
        /* A disk has fallen silent, or one that was avoided has answered. */
        void (*changed)(void *userdata);
        void *userdata;
} HostDisksCalls;

typedef enum HostWorkKind {
        HOST_WORK_STEP,    /* waits for a slow disk, and fails on a silent one */
        HOST_WORK_OBSERVE, /* starts again without a slow disk, unless a step has run since the last
                            */
        HOST_WORK_TEND,    /* starts again without a slow disk */
} HostWorkKind;

/* `args` is borrowed. */
int host_disks_new(const HostdArgs *args, HostDisksCalls calls, HostDisks **ret);
/* Drops all work without calling it back. */
HostDisks *host_disks_free(HostDisks *disks);

void host_disks_queue(HostDisks *disks, HostWorkKind kind, HostWork work);
/* Starts long work beside the queue. The caller limits its time. */
int host_disks_spawn(const HostDisks *disks, HostWork work, HostChild **ret,
                     MrError *err) _must_check_;
/* Whether the path's disk has not answered for HOST_SILENT_SEC. The path is without the root.
 * With `is_mount`, the disks of the directories above it do not count. */
bool host_disks_is_silent(const HostDisks *disks, const char *path, bool is_mount);
/* Whether each probe of the path's disk has come back. A frozen disk can still be read. */
bool host_disks_has_answered(const HostDisks *disks, const char *path);
/* The list of the directories on silent disks. The caller frees it. */
MrTree *host_disks_list_silent(const HostDisks *disks);
/* Whether no step has run since the last observation. */
bool host_disks_is_observed(const HostDisks *disks);
/* Call it before a disk is unmounted, because a probe would keep it busy. */
void host_disks_postpone(HostDisks *disks);
