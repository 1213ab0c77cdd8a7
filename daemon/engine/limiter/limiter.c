#include "limiter.h"

#include <string.h>

#include "base/clock.h"
#include "reconcile/entities.h"
#include "sdk/interim.h"

/* The same content is written BURST times at once, and then once in DELAY_USEC. */
#define DELAY_USEC (30 * SEC)
#define BURST 5
/* After this many undoing steps, the next one waits DELAY_USEC, and each further one twice as
 * long, DOUBLINGS times at most. The count ends after QUIET_USEC without a change. */
#define UNDOINGS 6
#define DOUBLINGS 3
#define QUIET_USEC (600 * SEC)
/* A node that is down after so many starts in a row waits for the next, twice as long each time. */
#define STARTS 3
#define START_DELAY_USEC (4 * SEC)
#define START_DOUBLINGS 4
#define FLAPPING "steps on %s keep undoing each other, so they are slowed"

/* Identifies the state in which a step leaves its subject. It is never 0. */
typedef uint64_t State;

typedef struct History {
        char *subject;
        State states[4];       /* the newest first */
        State written;         /* by the last creation or update */
        uint64_t refill_usec;  /* when `written` has its whole burst again */
        uint64_t changed_usec; /* when the newest state began; 0: it was only created */
        int64_t spec;          /* see spec_version(); -1: not known yet */
        int n_undoings;
        int n_starts; /* of a node, since it was ready or one of its objects changed */
        uint64_t started_usec;
        bool is_flapping_reported;
} History;

typedef struct Limiter {
        History *items; /* sorted by subject */
        size_t n;
        bool is_repair_reported;
} Limiter;

static bool writes(const Step *step) {
        return step->manifest && (step->verb == MR_VERB_CREATE || step->verb == MR_VERB_UPDATE);
}

static State state_after(const Step *step) {
        char digest[MR_DIGEST_MAX];

        if (!writes(step))
                return (State) step->verb + 1;
        mr_tree_digest(step->manifest->body, digest);
        digest[2 * sizeof(State)] = '\0';
        return strtoull(digest, NULL, 16) | 1;
}

/* Whether the subject had this state before its present one. */
static bool undoes(const History *history, State state) {
        for (size_t i = 0; i < MR_ELEMENTS(history->states); i++)
                if (history->states[i] == state)
                        return i > 0;
        return false;
}

static History *find_history(Limiter *limiter, const char *subject, bool may_add) {
        size_t at = mr_sorted_place(limiter->items, limiter->n, sizeof(History),
                                    offsetof(History, subject), subject);

        if (at < limiter->n && mr_streq(limiter->items[at].subject, subject))
                return &limiter->items[at];
        if (!may_add)
                return NULL;
        limiter->items = mr_realloc_array(limiter->items, limiter->n + 1, sizeof(History));
        History *history = &limiter->items[at];
        memmove(history + 1, history, (limiter->n++ - at) * sizeof(History));
        *history = (History){.subject = mr_strdup(subject), .spec = -1};
        return history;
}

static void add_step(History *history, const Step *step, uint64_t now) {
        State state = state_after(step);

        if (writes(step)) {
                bool is_repeated = state == history->written && history->refill_usec > now;
                history->refill_usec = (is_repeated ? history->refill_usec : now) + DELAY_USEC;
                history->written = state;
        }
        if (step->verb == MR_VERB_START) {
                history->n_starts++;
                history->started_usec = now;
        }
        if (state == history->states[0])
                return;
        /* A guard closes and opens again for each node that a drain takes. */
        history->n_undoings += undoes(history, state) && !step->is_of_drain;
        /* Most objects are created once, and their histories should not stay long. */
        if (history->states[0] || step->verb != MR_VERB_CREATE)
                history->changed_usec = now;
        memmove(history->states + 1, history->states, sizeof(history->states) - sizeof(State));
        history->states[0] = state;
}

void limiter_note(Tracked *tracked, const Step *step) {
        /* A procedure undoes its own steps on purpose. */
        if (step->verb == MR_VERB_RESTART || (step->manifest && step->manifest->is_of_procedure))
                return;
        /* So does a remedy, and a delay could cost a node. */
        if (step->manifest && mr_tree_get(step->manifest->body, MR_ENTITY_ENDS_REMEDY))
                return;
        /* A repeated reload reverts nothing, and has its own delay. */
        if (step->manifest && mr_tree_get(step->manifest->body, ENTITY_RELOADS))
                return;
        /* Thousands of tenants write once, and then have no pass that would drop the history. */
        bool is_skipped = tracked->tenant && !tracked->limiter;
        Limiter *limiter = TRACKED_STATE(tracked->limiter);
        if (!is_skipped)
                add_step(find_history(limiter, step->subject, true), step, now_usec());
        History *node = step->node && step->verb != MR_VERB_START && !step->is_memory
                                ? find_history(limiter, step->node, false)
                                : NULL;
        if (node)
                node->n_starts = 0;
}

static void drop_quiet(Limiter *limiter, uint64_t now) {
        size_t n = 0;

        for (size_t i = 0; i < limiter->n; i++) {
                History history = limiter->items[i];
                if (history.refill_usec > now ||
                    (history.n_starts > 0 && history.started_usec + QUIET_USEC > now) ||
                    (history.changed_usec > 0 && history.changed_usec + QUIET_USEC > now))
                        limiter->items[n++] = history;
                else
                        free(history.subject);
        }
        limiter->n = n;
        if (n > 0)
                return;
        free(limiter->items);
        *limiter = (Limiter){};
}

void limiter_forget(Tracked *tracked) {
        if (tracked->limiter)
                drop_quiet(tracked->limiter, UINT64_MAX);
        free(TAKE(tracked->limiter));
}

/* Changes with the spec of the resource or of a member. */
static int64_t spec_version(const Tracked *tracked) {
        const MrResource *resource = &tracked->document->resource;
        int64_t sum = resource->generation + resource->is_deleted;
        const Tracked *member;

        for (size_t i = 0;
             !tracked->tenant && (member = cache_next_member(tracked->cache, resource, &i));)
                sum += member->document->resource.generation;
        return sum;
}

/* A user who changes a spec back and forth undoes nothing by mistake. A tenant has its document
 * only during a pass, so this cannot wait until the step is done. */
static void follow_spec(History *history, int64_t version) {
        if (history->spec >= 0 && history->spec != version) {
                history->n_undoings = 0;
                history->is_flapping_reported = false;
        }
        history->spec = version;
}

/* The later steps of the same node rely on this one, so they wait with it. */
static void slow_undoing(Emitter *emitter, Tracked *tracked, History *history, Plan *plan,
                         size_t at) {
        const Step *step = plan_at(plan, at);
        int over = history->n_undoings - UNDOINGS;

        if (over < 0 || step->waits || step->verb == MR_VERB_START || step->is_lasting ||
            !undoes(history, state_after(step)))
                return;
        _cleanup_free_ char *message =
                mr_strf(FLAPPING "; see 'millctl plan' for their reason", step->subject);
        if (!history->is_flapping_reported)
                emitter_warning(emitter, tracked, "Flapping", message);
        history->is_flapping_reported = true;
        uint64_t now = now_usec(), until = history->changed_usec +
                                           (DELAY_USEC << (over < DOUBLINGS ? over : DOUBLINGS));
        if (until <= now)
                return;
        workqueue_add_after(tracked, until - now);
        const Wait *why = plan_waitf(plan, (Wait){WAIT_TIME, "Flapping", step->subject}, FLAPPING,
                                     step->subject);
        for (size_t i = at; i < plan_size(plan); i++)
                if (i == at || (step->node && mr_streq(plan_at(plan, i)->node, step->node)))
                        plan_hold_step(plan, i, why);
}

static void slow_repair(Tracked *tracked, const History *history, Plan *plan, size_t at) {
        uint64_t allowed = now_usec() + (BURST - 1) * DELAY_USEC;
        const Step *step = plan_at(plan, at);

        if (history->refill_usec <= allowed || step->waits || state_after(step) != history->written)
                return;
        if (!tracked->limiter->is_repair_reported)
                log_warning(NULL, NULL,
                            "%s: another client keeps changing %s (%s); it is reverted at most "
                            "every 30 s.",
                            tracked->key, step->subject, step->reason);
        tracked->limiter->is_repair_reported = true;
        workqueue_add_after(tracked, history->refill_usec - allowed);
        plan_hold_step(
                plan, at,
                plan_waitf(plan, (Wait){WAIT_TIME, "RepairLimit"},
                           "another client keeps changing it; it is reverted at most every 30 s"));
}

static void slow_start(Tracked *tracked, const History *history, Plan *plan, size_t at) {
        const Step *step = plan_at(plan, at);
        const int over = history->n_starts - STARTS;

        if (step->verb != MR_VERB_START || step->begins_anew || step->waits || over < 0)
                return;
        const uint64_t now = now_usec(),
                       until = history->started_usec +
                               (START_DELAY_USEC
                                << (over < START_DOUBLINGS ? over : START_DOUBLINGS));
        if (until <= now)
                return;
        workqueue_add_after(tracked, until - now);
        plan_hold_step(plan, at,
                       plan_waitf(plan, (Wait){WAIT_TIME, "StartLimit", step->node},
                                  "%s, so up to a minute passes between its starts",
                                  step->is_repair ? "it keeps failing"
                                                  : "the platform accepts each start, but reports "
                                                    "no running node of this name"));
}

static void forget_starts_of_ready(Tracked *tracked) {
        Limiter *limiter = tracked->limiter;

        for (size_t i = 0; i < limiter->n; i++) {
                History *history = &limiter->items[i];
                const NodeState *node =
                        history->n_starts > 0
                                ? node_states_find(tracked_nodes(tracked), history->subject)
                                : NULL;
                if (node && node->is_ready)
                        history->n_starts = 0;
        }
}

void limiter_guard(Emitter *emitter, Tracked *tracked, Plan *plan) {
        if (!tracked->limiter)
                return;
        forget_starts_of_ready(tracked);
        drop_quiet(tracked->limiter, now_usec());
        for (size_t i = 0; i < plan_size(plan); i++) {
                History *history = find_history(tracked->limiter, plan_at(plan, i)->subject, false);
                if (!history)
                        continue;
                if (history->n_undoings > 0)
                        follow_spec(history, spec_version(tracked));
                slow_undoing(emitter, tracked, history, plan, i);
                slow_repair(tracked, history, plan, i);
                slow_start(tracked, history, plan, i);
        }
}
