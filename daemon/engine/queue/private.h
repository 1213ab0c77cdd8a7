#pragma once

#include "queue.h"

/* Batches are limited because each keeps its plan in memory. A batch older than HANGING_USEC may
 * never end, so it does not count. */
#define BATCHES_MAX 16
#define HANGING_USEC (2 * SEC)
/* Batches of tenants that make keys or objects of the platform at the same time. */
#define TENANT_BATCHES_MAX 32U
/* Waits are logged after each time slice, which must not walk over thousands of tenants. */
#define LOGGED_TENANTS_MAX 100U

/* While both wait, one routine check follows so many passes that users asked for. */
#define ASKED_IN_A_ROW 3U

/* The order of tenants. */
typedef enum Lane {
        /* Its pass only names its entities. Until then another tenant of the same entity would take
         * itself for the only owner, so none may overtake it. */
        LANE_UNREAD,
        LANE_ASKED,
        LANE_ROUTINE,
        _LANE_MAX,
} Lane;

typedef struct WorkItem {
        ListEntry entry; /* in a list while it is queued */
        WorkQueue *queue;
        Tracked *tracked;
        const char *logged_wait;
        uint64_t needs;      /* the oldest observation that it may use */
        uint64_t queued_at;  /* the last observation that had begun when it was queued */
        uint64_t retry_usec; /* it gets no pass before */
        uint64_t timer_usec; /* it is queued then; 0: never */
        unsigned failures;
        Priority priority;
        bool needs_read, is_suspended, is_asked;
} WorkItem;

struct WorkQueue {
        const EngineArgs *args;
        ResourceCache *cache;
        Observer *observer;
        sd_event_source *run;
        List queued[_PRIORITY_MAX]; /* without tenants */
        List lanes[_LANE_MAX];
        /* Tenants that need an observation: too many to skip for each pass. */
        List parked, parked_asked;
        List in_apply;                     /* resources that wait for the end of an apply */
        MrTree *applies[_APPLY_SCOPE_MAX]; /* namespace → id → its deadline; may be NULL */
        unsigned n_asked;                  /* passes of LANE_ASKED since the last routine check */
        List jobs;
        size_t n_tenant_jobs;
        uint64_t tenant_timer_usec; /* the earliest timer of a tenant; 0: none */
        uint64_t observed_usec;     /* when the last observation ended */
        uint64_t all_usec;          /* when all resources were last queued */
        uint64_t new_needs;         /* the oldest observation that a new resource may use */
};

/* queue.c: moves a resource into the list that it waits in. */
void queue_place(WorkItem *item);

/* applies.c */
bool queue_is_in_apply(const WorkItem *item);
uint64_t queue_next_apply_usec(const WorkQueue *queue); /* 0: none is open */
void queue_expire_applies(WorkQueue *queue);
