/* Reports a failed pass or batch, and goes on looking at a cluster that cannot be planned. */

#include "base/clock.h"
#include "internal/tenants.h"
#include "private.h"

/* The longest backoff of a cluster whose failed passes still bring its verdict up to date. */
#define WATCHED_USEC (4 * SEC)

static void note_running(Engine *engine, Tracked *tracked, const Desire *stand_in,
                         const MrFacts *facts) {
        monitor_note_contact(&engine->monitor, tracked, stand_in);
        monitor_snapshot(&engine->monitor, tracked, stand_in, facts);
        meter_note_pass(tracked, stand_in, facts);
}

static void look_again(Tracked *tracked, const Desire *stand_in, const MrFacts *facts) {
        _cleanup_(plan_freep) Plan *empty = plan_new();

        monitor_probe(tracked, stand_in, empty, facts);
        if (backoff_usec(workqueue_failures(tracked)) > WATCHED_USEC)
                workqueue_delay(tracked, now_usec() + WATCHED_USEC);
}

void engine_fail(Engine *engine, Tracked *tracked, Failure failure) {
        _cleanup_(facts_freep) MrFacts *facts = NULL;
        _cleanup_(desire_freep) Desire *stand_in =
                failure.is_of_steps ? NULL : planner_stand_in(&engine->planner, tracked, &facts);

        if (stand_in)
                note_running(engine, tracked, stand_in, facts);
        (void) engine_load(engine, tracked, NULL);
        if (tracked->document && mr_deletion_waits(&tracked->document->resource))
                failure.reason = MR_UNCONFIRMED_DELETION;
        meter_count_pass(engine->meter, tracked->kind, true);
        emitter_failure(engine->emitter, tracked, &failure);
        status_report_failure(&engine->reporter, tracked, &failure, planner_would_renew(tracked),
                              stand_in, facts);
        engine_unload(tracked);
        tracked_set_settled(tracked, false);
        workqueue_back_off(tracked);
        tenant_reset_writes(tracked->tenant);
        if (!tracked->tenant)
                monitor_note_fresh(&engine->monitor, tracked, NULL, NULL);
        if (stand_in)
                look_again(tracked, stand_in, facts);
}

void engine_steps_ended(void *userdata, Tracked *tracked, const Failure *failure) {
        /* A failure of steps for an older spec says nothing about the new one. A tenant's failure
         * stands until all its steps have succeeded. */
        if (failure && !workqueue_needs_read(tracked)) {
                Failure of_steps = *failure;
                of_steps.is_of_steps = true;
                engine_fail(userdata, tracked, of_steps);
        } else if (!tracked->tenant) {
                engine_clear_failure(tracked);
        }
}
