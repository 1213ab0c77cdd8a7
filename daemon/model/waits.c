/* Collects the waits of operands. reconcile/order/gate-table.c says which steps they hold. */

#include "waits.h"

#include <assert.h>

#include "operand.h"
#include "str.h"

/* More messages than this are counted, not shown. */
#define SHOWN_MAX 3

typedef struct Entry {
        MrWait wait;
        struct Entry *next;
} Entry;

typedef struct WaitSubject {
        Entry *entries[_MR_GATE_MAX]; /* the most pressing first, and otherwise the oldest */
        const MrWait *summaries[_MR_GATE_MAX];
        bool grants[_MR_GATE_MAX];
} WaitSubject;

static WaitSubject *find_subject(const MrParts *parts, const char *name) {
        const Waits *waits = parts ? waits_of_parts(parts) : &(Waits){};
        const int64_t i = mr_tree_get_int(waits->places, name ?: "", -1);

        return i < 0 ? NULL : &waits->subjects[i];
}

static WaitSubject *need_subject(MrParts *parts, MrGate gate, const char *name) {
        WaitSubject *subject = find_subject(parts, name);
        Waits *waits = waits_of_parts(parts);

        assert(gate > 0 && gate < _MR_GATE_MAX);
        if (subject)
                return subject;
        waits->places = waits->places ?: mr_parts_own(parts, mr_tree_new_map());
        mr_tree_set_int(waits->places, name ?: "", (int64_t) waits->n);
        MR_GROW(waits->subjects, waits->n, waits->allocated);
        waits->subjects[waits->n] = (WaitSubject){};
        return &waits->subjects[waits->n++];
}

/* The end is known only if that of each wait is. */
static const MrWait *summarize(MrArena *arena, const Entry *first) {
        MrWait *all = mr_arena_new_array(arena, MrWait, 1);
        size_t n = 1;

        *all = first->wait;
        for (const Entry *entry = first->next; entry; entry = entry->next) {
                if (n++ < SHOWN_MAX)
                        all->message =
                                mr_arena_strf(arena, "%s; %s", all->message, entry->wait.message);
                if (all->seconds > 0 &&
                    (entry->wait.seconds == 0 || entry->wait.seconds > all->seconds))
                        all->seconds = entry->wait.seconds;
        }
        if (n > SHOWN_MAX)
                all->message =
                        mr_arena_strf(arena, "%s; and %zu more", all->message, n - SHOWN_MAX);
        return all;
}

void mr_wait(MrParts *parts, MrWait wait) {
        if (!wait.message)
                return;
        WaitSubject *subject = need_subject(parts, wait.gate, wait.subject);
        MrArena *arena = mr_parts_arena(parts);
        Entry **place = &subject->entries[wait.gate];

        for (Entry *other = *place; other; other = other->next) {
                if (mr_streq(other->wait.message, wait.message) && other->wait.ends >= wait.ends)
                        return;
                if (other->wait.ends >= wait.ends)
                        place = &other->next;
        }
        wait.subject = mr_arena_strdup(arena, wait.subject);
        wait.reason = mr_arena_strdup(arena, wait.reason);
        wait.message = mr_arena_strdup(arena, wait.message);
        Entry *entry = mr_arena_new_array(arena, Entry, 1);
        *entry = (Entry){wait, *place};
        *place = entry;
        subject->summaries[wait.gate] = summarize(arena, subject->entries[wait.gate]);
        if (wait.gate == MR_GATE_SPEC)
                parts_show_wait(parts, &entry->wait);
}

void mr_waitf(MrParts *parts, MrWait wait, const char *format, ...) {
        va_list args;

        va_start(args, format);
        _cleanup_free_ char *message = mr_vstrf(format, args);
        va_end(args);
        wait.message = message;
        mr_wait(parts, wait);
}

void mr_grant(MrParts *parts, MrGate gate, const char *subject) {
        need_subject(parts, gate, subject)->grants[gate] = true;
}

bool mr_is_granted(const MrParts *parts, MrGate gate, const char *subject) {
        const WaitSubject *found = find_subject(parts, subject);

        return found && found->grants[gate];
}

const MrWait *mr_waiting(const MrParts *parts, MrGate gate, const char *subject) {
        const WaitSubject *found = find_subject(parts, subject);

        return found ? found->summaries[gate] : NULL;
}

MrNodeHealth *mr_health_add(MrParts *parts, MrHealth *health, const char *node) {
        if (health->n >= health->allocated) {
                health->allocated = 2 * health->n + 8;
                MrNodeHealth *items =
                        mr_arena_new_array(mr_parts_arena(parts), MrNodeHealth, health->allocated);
                for (size_t i = 0; i < health->n; i++)
                        items[i] = health->items[i];
                health->items = items;
        }
        health->items[health->n] = (MrNodeHealth){.node = node};
        return &health->items[health->n++];
}
