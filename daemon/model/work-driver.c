/* The driver of all work that has a record: it begins, pauses, turns back, blocks and reports. */

#include "core-work.h"
#include "stored.h"
#include "str.h"

static const MrStage *current(const MrRun *run) {
        return &run->driver->work->stages[run->procedure->phase];
}

MrRun mr_run_make(const MrDriver *driver, const MrResource *resource, const MrFacts *facts,
                  MrParts *parts, MrProcedure *procedure, void *own) {
        MrWorkRequest request = mr_work_request(driver->work, resource);

        return (MrRun){driver,
                       resource,
                       facts,
                       parts,
                       procedure,
                       own,
                       .finishes = request == MR_WORK_FINISH,
                       .undoes = request == MR_WORK_UNDO};
}

const char *mr_run_obstacle(const MrRun *run) {
        const MrWork *work = run->driver->work;
        const MrTree *record = mr_facts_stored(run->facts, MR_PROCEDURE_KEY);
        const char *why =
                mr_work_request_waits(work, run->resource)
                        ?: mr_forbidden(run->facts, mr_work_declared(run->parts), work->changes);

        /* A resource has only one record. Its kind or its version may be unknown here. */
        if (!why && record && run->procedure->kind != &work->kind)
                return "the procedure in status.procedure ends first";
        return why;
}

void mr_run_enter(MrRun *run, size_t stage) {
        const MrWork *work = run->driver->work;
        MrProcedure *procedure = run->procedure;

        run->has_entered = true;
        procedure->kind = stage == MR_STAGE_END ? NULL : &work->kind;
        if (!procedure->kind)
                return;
        procedure->data = procedure->data ?: mr_parts_own(run->parts, mr_tree_new_map());
        mr_procedure_enter(procedure, stage, run->facts);
        (void) mr_work_declare(run->parts, run->resource, work, stage);
}

const char *mr_run_block(const MrRun *run, const char *why) {
        run->procedure->is_blocked = true;
        return why;
}

const char *mr_run_go(MrRun *run, size_t stage) {
        const char *waits = mr_work_pause(run->driver->work, run->resource);

        if (waits && current(run)->flags & MR_STAGE_PAUSES)
                return mr_run_block(run, waits);
        waits = run->driver->before ? run->driver->before(run, stage) : NULL;
        if (!waits)
                mr_run_enter(run, stage);
        return waits;
}

size_t mr_work_steer(const MrWork *work, size_t stage, MrWorkRequest request) {
        const MrStage *row = &work->stages[stage];

        if (request == MR_WORK_UNDO && !row->no_way_back)
                return row->back;
        return request == MR_WORK_FINISH && row->flags & MR_STAGE_NEEDS_FINISH ? row->next : stage;
}

const char *mr_run_stage(MrRun *run) {
        const size_t back = mr_work_steer(run->driver->work, run->procedure->phase, MR_WORK_UNDO);
        const MrStage *stage = current(run);

        run->has_entered = false;
        if (run->undoes && back != run->procedure->phase)
                return mr_run_go(run, back);
        if (stage->flags & MR_STAGE_NEEDS_FINISH && !run->finishes)
                return mr_run_block(run, run->driver->ask_to_finish(run));
        const char *waits = run->driver->stages[run->procedure->phase](run);
        if (!waits && !run->has_entered)
                return mr_run_go(run, stage->next);
        return mr_is_empty(waits) ? NULL : waits;
}

void mr_run_report(const MrRun *run, const char *waits) {
        const MrWork *work = run->driver->work;
        const char *activity = current(run)->activity ?: current(run)->name;

        run->procedure->activity =
                waits ? mr_arena_strf(mr_parts_arena(run->parts), "%s: %s", activity, waits)
                      : activity;
        if (run->procedure->is_blocked && waits)
                mr_waitf(run->parts, (MrWait){MR_GATE_SPEC, .reason = work->kind.name},
                         "%s waits: %s", work->title, waits);
}
