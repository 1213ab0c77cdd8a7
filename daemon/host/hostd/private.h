#pragma once

/* The service's state, shared by its methods and its queue of batches. */

#include <sys/stat.h>

#include "config.h"
#include "hold.h"
#include "host/common/batch.h"
#include "host/hostd/observe/observe.h"
#include "hostd.h"
#include "inhibit.h"
#include "job.h"
#include "purger.h"
#include "sign.h"
#include "watch.h"

#define QUEUE_MAX 16U

/* A queued or running batch. */
typedef struct Queued {
        char *path;
        HostBatch *batch; /* NULL once it runs */
} Queued;

struct Hostd {
        HostdArgs args;
        HostConfig *config; /* NULL until it is needed */
        struct stat config_stat;
        HostUnits *units;
        HostDisks *disks;
        HostGrowth *growth;
        HostObserver *observer;
        HostWatch *watch;
        HostHold *hold;
        HostInhibitor *inhibitor;
        HostPurger *purger;
        HostSignings signings;
        sd_bus_track *subscribers;
        bool has_subscribers;
        sd_bus_slot *object, *released;
        sd_event_source *idle;
        Queued queue[QUEUE_MAX]; /* the first one runs while `job` is set */
        size_t n_queued;
        HostJob *job;
        sd_event_source
                *next; /* starts the next job, and frees the last one, outside of its callback */
        uint64_t removal_usec; /* when the next removal of abandoned claims may begin */
        uint64_t last_id;      /* seeded with the time, so job paths differ across restarts */
};

/* hostd.c */
void hostd_idle_arm(Hostd *hostd);
int hostd_call_read(Hostd *hostd, sd_bus_message *m, const char **ret_text, MrError *err);
int hostd_brain_admit(Hostd *hostd, const MrTree *brain, MrError *err);

/* queue.c */
int hostd_method_apply(sd_bus_message *m, void *userdata, sd_bus_error *ret_error);
/* The handler of `next`. */
int hostd_job_next(sd_event_source *source, void *userdata);
void hostd_queue_drop_first(Hostd *hostd);
/* Removes the abandoned claims that the last observation has found on disks that answer. */
void hostd_queue_removals(Hostd *hostd);
