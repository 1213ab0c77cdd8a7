#pragma once

/* Time in pure code. */

#include "facts.h"

/* --- If two clocks differ, the daemon cannot tell which is right. mr_facts_now() is then the
 * earlier one, so a time has passed only if it has by both. Whether a time is still to come is a
 * question for the later one. */

/* Clocks that are so close agree. */
#define MR_CLOCK_TOLERANCE_SEC 300

/* Remembered while the daemon doubts its clock: the warning, and the seconds between the two. */
#define MR_CLOCK_WARNING_FACT "clock-warning"
#define MR_CLOCK_SPREAD_FACT "clock-spread"
#define MR_CLOCK_JUMP_FACT "clock-jump"

/* The time by the later clock. Normally that is mr_facts_now(). */
int64_t mr_facts_latest(const MrFacts *facts);
/* How many seconds all clocks have jumped ahead together within the last day. No clock is left to
 * contradict them, so only steps that cannot be undone heed this. */
int64_t mr_facts_jump(const MrFacts *facts);
/* Whether this time is still to come by all clocks, and by more than the tolerance. */
bool mr_facts_is_future(const MrFacts *facts, int64_t sec);
/* The length of so many days, which are shorter in a rehearsal. */
int64_t mr_facts_days_sec(const MrFacts *facts, int64_t days);
/* The seconds since a time that either clock may have recorded. */
int64_t mr_facts_age(const MrFacts *facts, int64_t sec);
/* Whether an endpoint of the view "tls" presents a certificate that has expired or is not valid
 * yet. `shown` may be NULL. */
bool mr_facts_is_out_of_date(const MrFacts *facts, const MrTree *shown);

/* --- Rules that tell whether something stands still. */

/* The seconds since the time under `key` in the stored record `old`. Without that record or key,
 * the clock starts now. Writes its start to `next`, which may be `old`. A system clock that is set
 * back prolongs the wait. */
static inline int64_t standstill_clock_sec(const MrFacts *facts, const MrTree *old, MrTree *next,
                                           const char *key) {
        const int64_t now = mr_facts_now(facts), since = mr_tree_get_int(old, key, now);

        mr_tree_set_int(next, key, since);
        return now - since;
}

/* What a node lacks while it catches up. The two rules below watch it, and differ on purpose. */
typedef struct Lag {
        int64_t entities; /* such as partitions */
        int64_t messages; /* -1: unknown */
} Lag;

typedef struct BestLag {
        int64_t entities, messages; /* 0: none yet */
        bool has_gained;            /* `messages` has fallen once */
} BestLag;

/* The rule of the status. Only a new best is progress, so a node that goes in circles raises an
 * alert. Updates `best`, and returns whether this is one. */
static inline bool lag_note_best(BestLag *best, Lag lag) {
        const bool has_fewer = best->entities == 0 || lag.entities < best->entities;
        const bool gains = lag.messages > 0 && lag.messages < best->messages;

        if (has_fewer)
                best->entities = lag.entities;
        /* A backlog grows until its cause has ended, so the first gain counts from its peak. */
        if (gains || (lag.messages > 0 && !best->has_gained))
                best->messages = lag.messages;
        best->has_gained |= gains;
        return has_fewer || gains;
}

/* The rule of a repair. Any other number of entities is progress, so a slow node is not restarted.
 * So are fewer messages, because large entities catch up side by side and end together. */
static inline bool lag_has_moved(Lag last, Lag lag) {
        return lag.entities != last.entities ||
               (lag.messages >= 0 && (last.messages < 0 || lag.messages < last.messages));
}
