/* A namespace gets no pass while `millctl apply` writes several resources into it. */

#include "base/clock.h"
#include "private.h"

/* The client renews an apply, so this ends only that of a client that has died. */
#define APPLY_USEC (30 * SEC)
#define APPLIES_MAX 32U

bool queue_is_in_apply(const WorkItem *item) {
        const WorkQueue *queue = item->queue;

        return mr_tree_get(queue->applies[APPLY_OF_ALL], item->tracked->ns) ||
               (item->priority == PRIORITY_TENANT &&
                mr_tree_get(queue->applies[APPLY_OF_TENANTS], item->tracked->ns));
}

static void place_again(WorkQueue *queue) {
        LIST_EACH (WorkItem, item, &queue->in_apply)
                queue_place(item);
        workqueue_wake(queue);
}

static void hold_queued(const TrackedList *list) {
        TRACKED_EACH (tracked, list)
                if (tracked->work->entry.in)
                        queue_place(tracked->work);
}

bool workqueue_begin_apply(WorkQueue *queue, ApplyScope scope, const char *ns, const char *id) {
        MrTree *all = queue->applies[scope] = queue->applies[scope] ?: mr_tree_new_map(),
               *ends = mr_tree_need_map(all, ns);
        const size_t n = mr_tree_size(ends);

        if (n >= APPLIES_MAX && !mr_tree_get(ends, id))
                return false;
        mr_tree_set_int(ends, id, (int64_t) (now_usec() + APPLY_USEC));
        if (n == 0) {
                hold_queued(cache_resources(queue->cache));
                hold_queued(cache_tenants(queue->cache));
        }
        workqueue_wake(queue);
        return true;
}

void workqueue_end_apply(WorkQueue *queue, ApplyScope scope, const char *ns, const char *id) {
        MrTree *ends = mr_tree_get(queue->applies[scope], ns);

        if (!ends)
                return;
        mr_tree_remove(ends, id);
        if (mr_tree_size(ends) > 0)
                return;
        mr_tree_remove(queue->applies[scope], ns);
        place_again(queue);
}

uint64_t queue_next_apply_usec(const WorkQueue *queue) {
        uint64_t next = 0;

        for (ApplyScope scope = 0; scope < _APPLY_SCOPE_MAX; scope++)
                for (size_t i = 0; i < mr_tree_size(queue->applies[scope]); i++) {
                        const MrTree *ends = mr_tree_at(queue->applies[scope], i);
                        for (size_t k = 0; k < mr_tree_size(ends); k++)
                                next = earlier_usec(next,
                                                    (uint64_t) mr_tree_int(mr_tree_at(ends, k), 0));
                }
        return next;
}

void queue_expire_applies(WorkQueue *queue) {
        for (ApplyScope scope = 0; scope < _APPLY_SCOPE_MAX; scope++)
                for (size_t i = mr_tree_size(queue->applies[scope]); i-- > 0;) {
                        MrTree *ends = mr_tree_at(queue->applies[scope], i);
                        for (size_t k = mr_tree_size(ends); k-- > 0;)
                                if ((uint64_t) mr_tree_int(mr_tree_at(ends, k), 0) <= now_usec())
                                        mr_tree_remove_at(ends, k);
                        if (mr_tree_size(ends) > 0)
                                continue;
                        log_warning(NULL, NULL,
                                    "An apply in namespace %s has not ended, so only a part of it "
                                    "may be stored; apply the files again.",
                                    mr_tree_key(queue->applies[scope], i));
                        mr_tree_remove_at(queue->applies[scope], i);
                        place_again(queue);
                }
}
