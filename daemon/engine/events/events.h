#pragma once

/* The emitter reports steps, errors and warnings to the journal, the platform and its own ring of
 * recent events. It counts the steps and failures.
 *
 * A long wait is reported once for each reason. No event affects a plan, and a preview emits none.
 */

#include "engine/queue/queue.h"
#include "reconcile/desire.h"

typedef struct Emitter Emitter;

typedef struct EmitterCounts {
        uint64_t steps, failures;
} EmitterCounts;

Emitter *emitter_new(const EngineArgs *args, Observer *observer);
void emitter_free(Emitter *emitter);
void emitter_forget(Tracked *tracked);
EmitterCounts emitter_counts(const Emitter *emitter);
/* Its recent events, the newest last. The caller frees the list. */
MrTree *emitter_events(const Emitter *emitter, const Tracked *tracked);
MrTree *emitter_events_after(const Emitter *emitter, int64_t version); /* see events_after() */
/* The warning about a restart that has waited for long, or NULL. */
const char *emitter_held_up(const Tracked *tracked);
/* The caller frees it. */
char *failure_text(const Failure *failure);
void emitter_change(Emitter *emitter, const Tracked *tracked, const char *change);
/* Counts a finished step, and reports it unless `tracked` is NULL. */
void emitter_step(Emitter *emitter, const Tracked *tracked, const Step *step);
void emitter_revival(Emitter *emitter, const Tracked *tracked, const NodeState *node,
                     const char *last);
/* Counts a failure, and reports it unless it equals `tracked->error`. */
void emitter_failure(Emitter *emitter, const Tracked *tracked, const Failure *failure);
/* Reports a restart that waits too long, once per reason. */
void emitter_waiting(Emitter *emitter, Tracked *tracked, const Desire *desire, const Plan *plan,
                     bool makes_progress);
/* Reports each loss that has happened since the last call, once. It reads `tracked->worst`. */
void emitter_losses(Emitter *emitter, Tracked *tracked, const Desire *desire, const Plan *plan);
/* A loss that ends with a change of the spec, even that of a pool, was taken back. */
void emitter_doubt_losses(const Tracked *tracked);
void emitter_notice(Emitter *emitter, const Tracked *tracked, const char *reason,
                    const char *message);
/* Reports a new warning condition. */
void emitter_warning(Emitter *emitter, const Tracked *tracked, const char *reason,
                     const char *message);
