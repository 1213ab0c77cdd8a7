/* Decides which custom resource is written next. Thousands of tenants may wait, so only a few
 * requests are handed to the client. The others then take no memory, do not delay other requests,
 * and are sent with their newest status. */

#include "follow.h"
#include "kubernetes/client/pace.h"

/* Enough to keep the client busy. */
#define REQUESTS_MAX 64U
/* A long list of delayed writes is searched less often. */
#define SEARCH_EACH_USEC 10U

static uint64_t moment(const Follow *follow) {
        return pace_now(follow->event, CLOCK_MONOTONIC);
}

static void wake(Follow *follow, uint64_t at_usec) {
        uint64_t known = UINT64_MAX;
        int enabled = SD_EVENT_OFF;

        (void) sd_event_source_get_enabled(follow->writes.timer, &enabled);
        (void) sd_event_source_get_time(follow->writes.timer, &known);
        if (enabled != SD_EVENT_OFF && known <= at_usec)
                return;
        (void) sd_event_source_set_time(follow->writes.timer, at_usec);
        (void) sd_event_source_set_enabled(follow->writes.timer, SD_EVENT_ONESHOT);
}

void writes_add(Watched *watched, WriteRank rank) {
        Follow *follow = watched->of->follow;
        WriteQueue *queue = &follow->writes;
        /* A finalizer does not wait for the time of the status that follows it. */
        bool is_due = watched->not_before_usec <= moment(follow) ||
                      (rank == WRITE_FINALIZER && !watched->failures);
        List *list = is_due ? &queue->due[rank] : &queue->delayed;

        if (watched->write.in != list) {
                list_remove(&watched->write);
                list_append(list, &watched->write);
        }
        if (!is_due && watched->not_before_usec < queue->search_usec)
                queue->search_usec = watched->not_before_usec;
        wake(follow, is_due ? 0 : watched->not_before_usec);
}

void writes_remove(Watched *watched) {
        Follow *follow = watched->of->follow;

        if (watched->write.in == &follow->writes.sent)
                wake(follow, 0);
        list_remove(&watched->write);
}

static void search_delayed(WriteQueue *queue, uint64_t now) {
        uint64_t earliest = now + queue->delayed.n * SEARCH_EACH_USEC;

        queue->search_usec = UINT64_MAX;
        for (ListEntry *entry = queue->delayed.first, *next; entry; entry = next) {
                Watched *watched = LIST_ITEM(Watched, write, entry);
                next = entry->next;
                if (watched->not_before_usec <= now)
                        watched_check(watched);
                else if (watched->not_before_usec < queue->search_usec)
                        queue->search_usec = watched->not_before_usec;
        }
        if (queue->search_usec < earliest)
                queue->search_usec = earliest;
}

static int on_timer(sd_event_source *source _unused_, uint64_t usec _unused_, void *userdata) {
        Follow *follow = userdata;
        WriteQueue *queue = &follow->writes;

        if (moment(follow) >= queue->search_usec)
                search_delayed(queue, moment(follow));
        for (WriteRank rank = 0; rank < _WRITE_RANK_MAX; rank++)
                while (queue->due[rank].first &&
                       (rank == WRITE_AT_ONCE || queue->sent.n < REQUESTS_MAX)) {
                        Watched *watched = LIST_ITEM(Watched, write, queue->due[rank].first);
                        list_remove(&watched->write);
                        if (watched_begin_write(watched))
                                list_append(&queue->sent, &watched->write);
                }
        if (queue->search_usec < UINT64_MAX)
                wake(follow, queue->search_usec);
        return 0;
}

int writes_new(Follow *follow, MrError *err) {
        WriteQueue *queue = &follow->writes;
        int r = sd_event_add_time(follow->event, &queue->timer, CLOCK_MONOTONIC, UINT64_MAX, 1000,
                                  on_timer, follow);

        queue->search_usec = UINT64_MAX;
        if (r >= 0)
                r = sd_event_source_set_enabled(queue->timer, SD_EVENT_OFF);
        return r < 0 ? mr_fail_errno(err, -r, NULL, "cannot set up the event loop") : 0;
}
