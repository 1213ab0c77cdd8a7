/* A ring of events. */

#include "ring.h"

#include "base/clock.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

#define EVENTS_MAX 1000

typedef struct Event {
        int64_t first_time, time;
        int64_t id, version; /* the ring's version when it was added, and when it last changed */
        char *resource, *node, *type, *reason, *message;
        int64_t count;
} Event;

struct Events {
        Event ring[EVENTS_MAX];
        int64_t version;
        size_t n; /* how many were ever stored: the newest is ring[(n - 1) % EVENTS_MAX] */
};

Events *events_new(void) {
        Events *events = mr_new(Events, 1);

        /* Versions keep rising across a restart, so a watch can resume. */
        events->version = now_realtime_sec() * 1000000;
        return events;
}

static void event_done(Event *event) {
        free(event->resource);
        free(event->node);
        free(event->type);
        free(event->reason);
        free(event->message);
        *event = (Event){};
}

Events *events_free(Events *events) {
        if (!events)
                return NULL;
        for (size_t i = 0; i < EVENTS_MAX; i++)
                event_done(&events->ring[i]);
        free(events);
        return NULL;
}

static Event *event_at(Events *events, size_t i) {
        return &events->ring[i % EVENTS_MAX];
}

/* The index of the newest event of this resource and node, or events->n. */
static size_t newest_of(Events *events, const char *resource, const char *node) {
        size_t first = events->n > EVENTS_MAX ? events->n - EVENTS_MAX : 0;

        for (size_t i = events->n; i-- > first;)
                if (mr_streq(event_at(events, i)->resource, resource) &&
                    mr_streq(event_at(events, i)->node, node))
                        return i;
        return events->n;
}

/* Counts a repeated event and moves it to the end. */
static void count_again(Events *events, size_t i) {
        Event event = *event_at(events, i);

        for (; i + 1 < events->n; i++)
                *event_at(events, i) = *event_at(events, i + 1);
        event.time = now_realtime_sec();
        event.version = events->version;
        event.count++;
        *event_at(events, i) = event;
}

void events_add(Events *events, const char *resource, const char *node, const char *type,
                const char *reason, const char *message) {
        size_t i = newest_of(events, resource, node);

        events->version++;
        if (i < events->n && mr_streq(event_at(events, i)->reason, reason) &&
            mr_streq(event_at(events, i)->message, message)) {
                count_again(events, i);
                return;
        }
        Event *event = event_at(events, events->n++);
        event_done(event);
        *event = (Event){
                .id = events->version,
                .version = events->version,
                .first_time = now_realtime_sec(),
                .time = now_realtime_sec(),
                .resource = mr_strdup(resource),
                .node = mr_strdup(node),
                .type = mr_strdup(type),
                .reason = mr_strdup(reason),
                .message = mr_strdup(message),
                .count = 1,
        };
}

static MrTree *add_entry(MrTree *list, const Event *event) {
        MrTree *entry = mr_tree_append(list, mr_tree_new_map());

        mr_tree_set_int(entry, "time", event->time);
        mr_tree_set_string(entry, "node", event->node);
        mr_tree_set_string(entry, "type", event->type);
        mr_tree_set_string(entry, "reason", event->reason);
        mr_tree_set_string(entry, "message", event->message);
        mr_tree_set_int(entry, "count", event->count);
        return entry;
}

MrTree *events_of(const Events *events, const char *resource) {
        size_t first = events->n > EVENTS_MAX ? events->n - EVENTS_MAX : 0;
        MrTree *list = mr_tree_new_list();

        for (size_t i = first; i < events->n; i++) {
                const Event *event = &events->ring[i % EVENTS_MAX];
                if (!mr_streq(event->resource, resource))
                        continue;
                add_entry(list, event);
        }
        return list;
}

MrTree *events_after(const Events *events, int64_t version) {
        size_t first = events->n > EVENTS_MAX ? events->n - EVENTS_MAX : 0;
        MrTree *list = mr_tree_new_list();

        for (size_t i = first; i < events->n; i++) {
                const Event *event = &events->ring[i % EVENTS_MAX];
                if (event->version <= version)
                        continue;
                MrTree *entry = add_entry(list, event);
                mr_tree_set_string(entry, "resource", event->resource);
                mr_tree_set_int(entry, "id", event->id);
                mr_tree_set_int(entry, "version", event->version);
                mr_tree_set_int(entry, "firstTime", event->first_time);
        }
        return list;
}
