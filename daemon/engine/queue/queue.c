#include <assert.h>

#include "base/clock.h"
#include "private.h"

WorkQueue *workqueue_new(const EngineArgs *args, ResourceCache *cache, Observer *observer,
                         sd_event_source *run) {
        WorkQueue *queue = mr_new(WorkQueue, 1);

        *queue = (WorkQueue){.args = args,
                             .cache = cache,
                             .observer = observer,
                             .run = run,
                             .all_usec = now_usec()};
        return queue;
}

void workqueue_free(WorkQueue *queue) {
        assert(queue->jobs.n == 0 && !workqueue_has_tenants(queue));
        for (ApplyScope scope = 0; scope < _APPLY_SCOPE_MAX; scope++)
                mr_tree_free(queue->applies[scope]);
        free(queue);
}

void workqueue_track(WorkQueue *queue, Tracked *tracked) {
        bool is_tenant = tracked_is_tenant(tracked);

        tracked->work = mr_new(WorkItem, 1);
        *tracked->work = (WorkItem){.queue = queue,
                                    .tracked = tracked,
                                    .needs = is_tenant ? 0 : queue->new_needs,
                                    .priority = is_tenant ? PRIORITY_TENANT : PRIORITY_NORMAL};
}

void workqueue_forget(Tracked *tracked) {
        list_remove(&tracked->work->entry);
        free(TAKE(tracked->work));
}

void workqueue_wake(const WorkQueue *queue) {
        (void) sd_event_source_set_enabled(queue->run, SD_EVENT_ONESHOT);
}

/* --- adding */

static bool needs_observation(const WorkItem *item) {
        return item->needs > observer_seen(item->queue->observer);
}

static List *list_of(const WorkItem *item) {
        WorkQueue *queue = item->queue;

        if (queue_is_in_apply(item))
                return &queue->in_apply;
        if (item->priority != PRIORITY_TENANT)
                return &queue->queued[item->priority];
        if (needs_observation(item))
                return item->is_asked ? &queue->parked_asked : &queue->parked;
        if (item->needs_read)
                return &queue->lanes[LANE_UNREAD];
        return &queue->lanes[item->is_asked ? LANE_ASKED : LANE_ROUTINE];
}

void queue_place(WorkItem *item) {
        List *list = list_of(item);

        if (item->entry.in == list)
                return;
        list_remove(&item->entry);
        list_append(list, &item->entry);
}

static void log_item(const Tracked *tracked, const char *verb, const char *text) {
        LogScope scope = tracked_scope(tracked, "queue", NULL);

        log_debug(&scope, NULL, "%s %s %s.", tracked->key, verb, text);
}

void workqueue_log_wait(const Tracked *tracked, const char *what) {
        if (!mr_streq(what, tracked->work->logged_wait))
                log_item(tracked, "waits for", what);
        tracked->work->logged_wait = what;
}

void workqueue_add(const Tracked *tracked, unsigned flags, const char *why) {
        WorkItem *item = tracked->work;

        assert(tracked->tenant || !(flags & WORK_READ));
        item->queued_at = observer_begun(item->queue->observer);
        if (flags & WORK_OBSERVE)
                item->needs = item->queued_at + 1;
        if (flags & WORK_READ)
                item->needs_read = true;
        if (item->is_suspended)
                return;
        if (!item->entry.in)
                log_item(tracked, "is queued because", why);
        queue_place(item);
        workqueue_wake(item->queue);
}

static bool concerns(const Tracked *tracked, const char *ns, const char *name) {
        const Document *document = tracked->document;

        if (!ns || !document || document->resource.kind->is_global)
                return true;
        if (!mr_streq(document->resource.ns, ns))
                return false;
        return !name || !tracked->cluster || mr_streq(tracked->cluster, name) ||
               mr_streq(document->resource.name, name);
}

void workqueue_add_all(WorkQueue *queue, const char *ns, const char *name, unsigned flags,
                       const char *why) {
        /* The change also matters to a resource that arrives later. */
        if (flags & WORK_OBSERVE)
                queue->new_needs = observer_begun(queue->observer) + 1;
        TRACKED_EACH (tracked, cache_resources(queue->cache))
                if (concerns(tracked, ns, name))
                        workqueue_add(tracked, flags, why);
}

void workqueue_add_tenants(WorkQueue *queue, const char *cluster, const char *why) {
        TRACKED_EACH (tracked, cache_tenants(queue->cache))
                if (!cluster || mr_streq(tracked->cluster, cluster))
                        workqueue_add(tracked, WORK_READ, why);
}

void workqueue_resync(WorkQueue *queue, const char *why) {
        observer_refresh(queue->observer);
        observer_retry_now(queue->observer);
        workqueue_add_all(queue, NULL, NULL, WORK_OBSERVE, why);
        workqueue_add_tenants(queue, NULL, why);
        workqueue_wake(queue);
}

void workqueue_suspend(const Tracked *tracked, const char *what) {
        list_remove(&tracked->work->entry);
        tracked->work->is_suspended = true;
        workqueue_log_wait(tracked, what);
}

void workqueue_resume(const Tracked *tracked, unsigned flags, const char *why) {
        tracked->work->is_suspended = false;
        workqueue_add(tracked, flags, why);
}

Priority workqueue_priority(const Tracked *tracked) {
        return tracked->work->priority;
}

void workqueue_set_priority(const Tracked *tracked, Priority priority) {
        assert(priority > PRIORITY_TENANT);
        if (!tracked->tenant)
                tracked->work->priority = priority;
        if (tracked->work->entry.in)
                queue_place(tracked->work);
}

bool workqueue_is_asked(const Tracked *tracked) {
        return tracked->work->is_asked;
}

void workqueue_set_asked(const Tracked *tracked, bool is_asked) {
        tracked->work->is_asked = is_asked;
        if (tracked->work->entry.in)
                queue_place(tracked->work);
}

void workqueue_observed(WorkQueue *queue) {
        queue->observed_usec = now_usec();
        LIST_EACH (WorkItem, item, &queue->parked_asked)
                queue_place(item);
        LIST_EACH (WorkItem, item, &queue->parked)
                queue_place(item);
        workqueue_wake(queue);
}

/* --- jobs */

void workqueue_begin_job(WorkQueue *queue, WorkJob *job) {
        LIST_EACH (WorkJob, other, &queue->jobs)
                assert(!mr_streq(other->key, job->key));
        job->begun_usec = now_usec();
        queue->n_tenant_jobs += job->is_of_tenant;
        list_append(&queue->jobs, &job->entry);
}

void workqueue_end_job(WorkQueue *queue, WorkJob *job) {
        assert(job->entry.in == &queue->jobs);
        queue->n_tenant_jobs -= job->is_of_tenant;
        list_remove(&job->entry);
}

const List *workqueue_jobs(const WorkQueue *queue) {
        return &queue->jobs;
}

static bool has_job(const WorkItem *item) {
        LIST_EACH (WorkJob, job, &item->queue->jobs)
                if (mr_streq(job->key, item->tracked->key))
                        return true;
        return false;
}

/* A platform that carries out one batch at a time is left alone meanwhile. */
static bool is_busy(const WorkQueue *queue) {
        uint64_t now = now_usec();
        size_t n = 0;

        LIST_EACH (WorkJob, job, &queue->jobs) {
                if (job->is_of_platform && !queue->args->platform->platform->is_parallel)
                        return true;
                n += !job->is_of_tenant && now < job->begun_usec + HANGING_USEC;
        }
        return n >= BATCHES_MAX;
}

/* --- choosing the next resource */

/* What all resources of this priority wait for, or NULL. */
static const char *common_wait(const WorkQueue *queue, Priority priority) {
        if (observer_trouble(queue->observer))
                return "the platform to answer";
        if (priority == PRIORITY_TENANT)
                return queue->n_tenant_jobs >= TENANT_BATCHES_MAX ? "the steps of others" : NULL;
        if (observer_is_busy(queue->observer))
                return "the observation that is under way";
        return is_busy(queue) ? "the steps of others" : NULL;
}

static const char *own_wait(const WorkItem *item) {
        if (item->entry.in == &item->queue->in_apply)
                return "the rest of an apply";
        if (item->retry_usec > 0 && now_usec() < item->retry_usec)
                return "its backoff to end";
        return has_job(item) ? "its steps to end" : NULL;
}

/* The observation has only an old answer of one of its machines. The platform reports when that
 * machine has answered or is offline. */
static bool has_late_machine(const WorkQueue *queue, const Tracked *tracked) {
        return mr_tree_get(observer_environment(queue->observer)->late, tracked->key);
}

static Tracked *first_in(const WorkQueue *queue, Lane lane) {
        LIST_EACH (WorkItem, item, &queue->lanes[lane])
                if (!own_wait(item))
                        return item->tracked;
        return NULL;
}

static Tracked *first_tenant(const WorkQueue *queue) {
        Tracked *unread = first_in(queue, LANE_UNREAD), *asked = first_in(queue, LANE_ASKED),
                *routine = first_in(queue, LANE_ROUTINE);

        if (unread)
                return unread;
        return asked && (!routine || queue->n_asked < ASKED_IN_A_ROW) ? asked : routine;
}

bool workqueue_has_only_routine(const WorkQueue *queue) {
        return !first_in(queue, LANE_UNREAD) && !first_in(queue, LANE_ASKED);
}

Tracked *workqueue_peek(const WorkQueue *queue) {
        bool is_held = common_wait(queue, PRIORITY_NORMAL);

        for (Priority priority = PRIORITY_NEW; !is_held && priority > PRIORITY_TENANT; priority--)
                LIST_EACH (WorkItem, item, &queue->queued[priority]) {
                        if (own_wait(item) || has_late_machine(queue, item->tracked))
                                continue;
                        if (!needs_observation(item))
                                return item->tracked;
                        is_held = true;
                }
        return common_wait(queue, PRIORITY_TENANT) ? NULL : first_tenant(queue);
}

bool workqueue_is_ready(const Tracked *tracked) {
        return tracked->work->entry.in && !own_wait(tracked->work) &&
               !needs_observation(tracked->work);
}

void workqueue_take(const Tracked *tracked) {
        WorkQueue *queue = tracked->work->queue;

        assert(!observer_trouble(queue->observer));
        assert(workqueue_is_ready(tracked) && !tracked->work->is_suspended);
        if (tracked->tenant && !tracked->work->needs_read)
                queue->n_asked = tracked->work->is_asked ? queue->n_asked + 1 : 0;
        list_remove(&tracked->work->entry);
        tracked->work->logged_wait = NULL;
}

bool workqueue_is_pending(const Tracked *tracked) {
        return tracked->work->entry.in || tracked->work->is_suspended || has_job(tracked->work);
}

bool workqueue_has_tenants(const WorkQueue *queue) {
        size_t n =
                queue->parked.n + queue->parked_asked.n + queue->in_apply.n + queue->n_tenant_jobs;

        for (Lane lane = 0; lane < _LANE_MAX; lane++)
                n += queue->lanes[lane].n;
        return n > 0;
}

bool workqueue_is_observed(const Tracked *tracked) {
        return observer_seen(tracked->work->queue->observer) > tracked->work->queued_at;
}

bool workqueue_needs_read(const Tracked *tracked) {
        return tracked->work->needs_read;
}

void workqueue_clear_read(const Tracked *tracked) {
        tracked->work->needs_read = false;
}

bool workqueue_wants_observation(const WorkQueue *queue) {
        if (observer_is_busy(queue->observer) || is_busy(queue) ||
            now_usec() < observer_retry_usec(queue->observer))
                return false;
        /* An observation costs as much as all objects, so one serves many tenants. */
        if (observer_trouble(queue->observer) || observer_is_wanted(queue->observer) ||
            (queue->parked.n > 0 && !first_tenant(queue)) ||
            (queue->parked_asked.n > 0 && workqueue_has_only_routine(queue)))
                return true;
        for (Priority priority = PRIORITY_NORMAL; priority < _PRIORITY_MAX; priority++)
                LIST_EACH (WorkItem, item, &queue->queued[priority])
                        if (needs_observation(item) && !own_wait(item))
                                return true;
        return false;
}

static void log_waits(const WorkQueue *queue, const List *list) {
        size_t n_tenants = 0;

        LIST_EACH (WorkItem, item, list) {
                if (item->priority == PRIORITY_TENANT && n_tenants++ == LOGGED_TENANTS_MAX)
                        return;
                const char *what = own_wait(item);
                what = what ? what : common_wait(queue, item->priority);
                if (!what && has_late_machine(queue, item->tracked))
                        what = "one of its hosts to answer";
                if (!what && needs_observation(item))
                        what = "a new observation";
                if (what)
                        workqueue_log_wait(item->tracked, what);
        }
}

void workqueue_log_waits(const WorkQueue *queue) {
        if (log_level() < LOG_DEBUG)
                return;
        for (Priority priority = 0; priority < _PRIORITY_MAX; priority++)
                log_waits(queue, &queue->queued[priority]);
        for (Lane lane = 0; lane < _LANE_MAX; lane++)
                log_waits(queue, &queue->lanes[lane]);
        log_waits(queue, &queue->parked_asked);
        log_waits(queue, &queue->parked);
        log_waits(queue, &queue->in_apply);
}
