/* Timers, backoff and the periodic resync. */

#include <assert.h>

#include "base/clock.h"
#include "model/annotations.h"
#include "private.h"

/* Unsettled resources poll the platform, in case a change is not reported. The interval grows with
 * the number of resources. */
#define UNSETTLED_USEC (5 * SEC)
#define UNSETTLED_EACH_USEC (SEC / 5)
/* Timers of tenants that are this close share one walk over all tenants. */
#define TIMER_GRAIN_USEC (SEC / 10)
/* Retries are spread out, so their cost stays flat with many tenants. */
#define RETRY_EACH_USEC (SEC / 100)

uint64_t earlier_usec(uint64_t a, uint64_t b) {
        return a == 0 || (b > 0 && b < a) ? b : a;
}

void workqueue_add_after(const Tracked *tracked, uint64_t usec) {
        WorkItem *item = tracked->work;

        item->timer_usec = earlier_usec(item->timer_usec, now_usec() + usec);
        if (tracked->tenant)
                item->queue->tenant_timer_usec =
                        earlier_usec(item->queue->tenant_timer_usec, item->timer_usec);
}

void workqueue_retry_after(const Tracked *tracked, uint64_t usec) {
        workqueue_add_after(tracked,
                            usec + cache_unsettled_tenants(tracked->cache) * RETRY_EACH_USEC);
}

void workqueue_cancel_timer(const Tracked *tracked) {
        tracked->work->timer_usec = 0;
}

void workqueue_delay(const Tracked *tracked, uint64_t until_usec) {
        assert(!tracked->tenant);
        tracked->work->retry_usec = until_usec;
}

void workqueue_back_off(const Tracked *tracked) {
        uint64_t usec = backoff_usec(++tracked->work->failures);

        if (tracked->tenant) {
                list_remove(&tracked->work->entry);
                workqueue_set_asked(tracked, false);
                workqueue_retry_after(tracked, usec);
                workqueue_log_wait(tracked, "its backoff to end");
                return;
        }
        workqueue_set_priority(tracked, PRIORITY_NORMAL);
        workqueue_delay(tracked, now_usec() + usec);
        workqueue_add(tracked, WORK_OBSERVE, "its pass failed");
}

void workqueue_reset_backoff(const Tracked *tracked) {
        tracked->work->failures = 0;
        tracked->work->retry_usec = 0;
}

unsigned workqueue_failures(const Tracked *tracked) {
        return tracked->work->failures;
}

static bool is_unsettled(const Tracked *tracked) {
        const Document *document = tracked->document;

        return !tracked->is_settled && document && mr_kind_is_planned(document->resource.kind) &&
               !resource_is_paused(&document->resource);
}

static uint64_t unsettled_usec(const WorkQueue *queue) {
        return queue->observed_usec + UNSETTLED_USEC +
               cache_resources(queue->cache)->n * UNSETTLED_EACH_USEC;
}

static uint64_t resync_usec(const WorkQueue *queue) {
        return queue->all_usec + (uint64_t) queue->args->resync_sec * SEC;
}

/* A deadline in the past needs no timer: the resource waits for something else. */
static uint64_t future(uint64_t usec, uint64_t now) {
        return usec > now ? usec : 0;
}

uint64_t workqueue_next_usec(const WorkQueue *queue) {
        uint64_t now = now_usec(),
                 next = earlier_usec(resync_usec(queue), queue->tenant_timer_usec);

        LIST_EACH (WorkJob, job, &queue->jobs)
                next = earlier_usec(next, future(job->begun_usec + HANGING_USEC, now));
        TRACKED_EACH (tracked, cache_resources(queue->cache)) {
                next = earlier_usec(next, tracked->work->timer_usec);
                if (tracked->work->entry.in)
                        next = earlier_usec(next, future(tracked->work->retry_usec, now));
                else if (is_unsettled(tracked))
                        next = earlier_usec(next, unsettled_usec(queue));
        }
        next = earlier_usec(next, queue_next_apply_usec(queue));
        return earlier_usec(next, future(observer_retry_usec(queue->observer), now));
}

/* Returns the earliest timer that is left. */
static uint64_t expire_timers(const TrackedList *list, unsigned flags, uint64_t now) {
        uint64_t next = 0;

        TRACKED_EACH (tracked, list) {
                if (tracked->work->timer_usec > 0 && tracked->work->timer_usec <= now) {
                        workqueue_cancel_timer(tracked);
                        workqueue_add(tracked, flags, "its timer expired");
                }
                next = earlier_usec(next, tracked->work->timer_usec);
        }
        return next;
}

void workqueue_expire(WorkQueue *queue) {
        uint64_t now = now_usec(), soonest = now + TIMER_GRAIN_USEC;

        queue_expire_applies(queue);
        if (now >= resync_usec(queue)) {
                queue->all_usec = now;
                observer_refresh(queue->observer);
                workqueue_add_all(queue, NULL, NULL, WORK_OBSERVE, "the periodic resync is due");
        }
        TRACKED_EACH (tracked, cache_resources(queue->cache))
                if (now >= unsettled_usec(queue) && is_unsettled(tracked)) {
                        observer_refresh(queue->observer);
                        workqueue_add(tracked, WORK_OBSERVE, "it is not settled yet");
                }
        (void) expire_timers(cache_resources(queue->cache), 0, now);
        if (queue->tenant_timer_usec > 0 && now >= queue->tenant_timer_usec) {
                uint64_t next = expire_timers(cache_tenants(queue->cache), WORK_READ, now);
                queue->tenant_timer_usec = next > 0 && next < soonest ? soonest : next;
        }
        workqueue_wake(queue);
}
