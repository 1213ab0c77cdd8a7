#pragma once

/* The work queue decides which resource gets the next pass. It owns priorities, timers and backoff,
 * and knows the jobs that are under way.
 *
 * A resource is queued at most once. It gets no pass while it has a job, is suspended, or needs a
 * newer observation. Resources of one priority run in the order of their arrival, and one that
 * waits does not block the others. Each `why` and `what` is a literal for the debug log. */

#include "engine/cache/cache.h"
#include "engine/observe/observe.h"
#include "sdk/list.h"

typedef struct WorkQueue WorkQueue;

typedef enum Priority {
        PRIORITY_TENANT, /* of every tenant, and of nothing else */
        PRIORITY_NORMAL,
        PRIORITY_UNREADY, /* its spec is not in force */
        PRIORITY_NEW,     /* its spec has not been planned yet, or lacks its secrets */
        _PRIORITY_MAX,
} Priority;

/* What must happen before the pass. */
enum {
        WORK_OBSERVE = 1 << 0, /* the platform is observed again */
        WORK_READ = 1 << 1,    /* a tenant's entities are read again */
};

typedef enum ApplyScope { APPLY_OF_ALL, APPLY_OF_TENANTS, _APPLY_SCOPE_MAX } ApplyScope;

/* Steps that run in the background. A job may outlive its resource. */
typedef struct WorkJob {
        ListEntry entry;
        const char *key; /* borrowed */
        bool is_of_platform, is_of_tenant;
        uint64_t begun_usec;
        void (*cancel)(struct WorkJob *job); /* ends and frees it when the engine ends */
} WorkJob;

typedef struct Failure {
        int r;
        const MrError *err;
        const char *reason; /* for the Ready condition; NULL: "Error" */
        const char *node;   /* may be NULL */
        bool is_of_steps;   /* its plan was made, so probes go on */
} Failure;

/* The steps of a resource have ended, and it is queued again. `failure` is NULL after success. */
typedef void (*StepsEnded)(void *userdata, Tracked *tracked, const Failure *failure);

/* `run` is a borrowed defer source. The queue enables it when there may be work. */
WorkQueue *workqueue_new(const EngineArgs *args, ResourceCache *cache, Observer *observer,
                         sd_event_source *run);
void workqueue_free(WorkQueue *queue);
void workqueue_track(WorkQueue *queue, Tracked *tracked);
void workqueue_forget(Tracked *tracked);
/* Has the loop look for work as soon as it is idle. */
void workqueue_wake(const WorkQueue *queue);
/* Logs a wait at debug level, unless it is the same as the last one. */
void workqueue_log_wait(const Tracked *tracked, const char *what);
/* `flags` has WORK_OBSERVE, WORK_READ, both or neither. */
void workqueue_add(const Tracked *tracked, unsigned flags, const char *why);
/* Queues the resources of a cluster, without its tenants. A NULL `name` means the whole namespace,
 * a NULL `ns` all namespaces. */
void workqueue_add_all(WorkQueue *queue, const char *ns, const char *name, unsigned flags,
                       const char *why);
/* Queues the tenants of a cluster with WORK_READ. NULL means any cluster. */
void workqueue_add_tenants(WorkQueue *queue, const char *cluster, const char *why);
/* Has everything observed, read and planned again. */
void workqueue_resync(WorkQueue *queue, const char *why);
/* Keeps it out of the queue until workqueue_resume(). */
void workqueue_suspend(const Tracked *tracked, const char *what);
void workqueue_resume(const Tracked *tracked, unsigned flags, const char *why);
/* The namespace gets no pass until the apply ends, or until it has not been begun again for 30
 * seconds. Returns false if the namespace has too many applies. */
bool workqueue_begin_apply(WorkQueue *queue, ApplyScope scope, const char *ns, const char *id);
void workqueue_end_apply(WorkQueue *queue, ApplyScope scope, const char *ns, const char *id);
Priority workqueue_priority(const Tracked *tracked);
/* Does nothing for a tenant. */
void workqueue_set_priority(const Tracked *tracked, Priority priority);
/* Whether a user waits for this tenant. It then goes before the routine checks of others. */
bool workqueue_is_asked(const Tracked *tracked);
void workqueue_set_asked(const Tracked *tracked, bool is_asked);
/* Whether all tenants that could run now are routine checks. */
bool workqueue_has_only_routine(const WorkQueue *queue);
/* An observation is complete. */
void workqueue_observed(WorkQueue *queue);
void workqueue_begin_job(WorkQueue *queue, WorkJob *job);
void workqueue_end_job(WorkQueue *queue, WorkJob *job);
const List *workqueue_jobs(const WorkQueue *queue);
/* The next resource that may run now, or NULL. One that needs an observation holds back those of a
 * lower priority, except for tenants. */
Tracked *workqueue_peek(const WorkQueue *queue);
/* Whether it is queued, and nothing of its own delays its pass. */
bool workqueue_is_ready(const Tracked *tracked);
/* Takes a ready resource out of the queue, for its pass. */
void workqueue_take(const Tracked *tracked);
/* Whether another pass is sure to follow. */
bool workqueue_is_pending(const Tracked *tracked);
/* Whether any tenant is queued or has a job, or an apply may still bring one. */
bool workqueue_has_tenants(const WorkQueue *queue);
/* Whether the last observation began after it was queued. */
bool workqueue_is_observed(const Tracked *tracked);
/* Whether it was queued with WORK_READ since workqueue_clear_read(). */
bool workqueue_needs_read(const Tracked *tracked);
void workqueue_clear_read(const Tracked *tracked);
/* Whether an observation is needed and may start now. */
bool workqueue_wants_observation(const WorkQueue *queue);
/* Logs at debug level what the queued resources wait for. Of many tenants it takes the first. */
void workqueue_log_waits(const WorkQueue *queue);

/* The earlier of two times, where 0 means never. */
uint64_t earlier_usec(uint64_t a, uint64_t b);
/* Queues it at most `usec` from now. */
void workqueue_add_after(const Tracked *tracked, uint64_t usec);
/* The same for the retry of a tenant, which comes later the more tenants are unsettled. */
void workqueue_retry_after(const Tracked *tracked, uint64_t usec);
void workqueue_cancel_timer(const Tracked *tracked);
/* It gets no pass before this time; 0: any time. Not for tenants. */
void workqueue_delay(const Tracked *tracked, uint64_t until_usec);
/* Counts a failure and arranges the retry. Any event ends the backoff of a tenant. */
void workqueue_back_off(const Tracked *tracked);
void workqueue_reset_backoff(const Tracked *tracked);
unsigned workqueue_failures(const Tracked *tracked);
/* The deadline for the next workqueue_expire(). */
uint64_t workqueue_next_usec(const WorkQueue *queue);
/* Queues the resources whose time has come. */
void workqueue_expire(WorkQueue *queue);
