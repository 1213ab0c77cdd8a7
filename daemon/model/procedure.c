/* Reads and writes the record of a procedure. */

#include "procedure.h"

#include <inttypes.h>
#include <stddef.h>

#include "core-work.h"
#include "quantity.h"
#include "stored.h"
#include "str.h"

MrTree *mr_procedure_stored(const MrFacts *facts) {
        const MrTree *record = mr_facts_stored(facts, MR_PROCEDURE_KEY);

        return record ? mr_tree_copy(record) : NULL;
}

const MrTree *mr_procedure_data(const MrFacts *facts, const MrProcedureKind *kind) {
        const MrTree *record = mr_facts_stored(facts, MR_PROCEDURE_KEY);

        return mr_streq(mr_tree_get_string(record, "kind"), kind->name)
                       ? mr_tree_get(record, "data")
                       : NULL;
}

MrWorkRequest mr_procedure_request(const MrResource *resource) {
        return mr_work_request(&(MrWork){.cancel = MR_WORK_UNDO}, resource);
}

int mr_procedure_admit(const MrResource *resource, MrError *err) {
        const char *value = mr_pairs_get(&resource->annotations, MR_PROCEDURE_ANNOTATION);

        if (!value || mr_matches(value, "pause|finish|undo|cancel"))
                return 0;
        return mr_fail(err, MR_INVALID, "metadata.annotations",
                       MR_PROCEDURE_ANNOTATION " has an unknown value; use pause, finish or undo");
}

const MrWork *work_of_kind(const MrProcedureKind *kind) {
        return (const void *) ((const char *) kind - offsetof(MrWork, kind));
}

static bool take_record(MrProcedure *procedure, const MrProcedureKind *kind, const MrTree *record) {
        const MrStage *stages = work_of_kind(kind)->stages;

        if (!mr_streq(mr_tree_get_string(record, "kind"), kind->name) ||
            mr_tree_get_int(record, "version", 0) != kind->version ||
            mr_tree_get_int(record, "since", -1) < 0 ||
            mr_tree_type(mr_tree_get(record, "data")) != MR_TREE_MAP)
                return false;
        for (size_t i = 0; stages[i].name; i++)
                if (mr_streq(mr_tree_get_string(record, "phase"), stages[i].name)) {
                        procedure->kind = kind;
                        procedure->phase = i;
                        procedure->since = mr_tree_get_int(record, "since", 0);
                        procedure->data = mr_tree_get(record, "data");
                        return true;
                }
        return false;
}

MrProcedure mr_procedure_read(const MrProcedureKind *kind, const MrResource *resource,
                              const MrFacts *facts, MrParts *parts) {
        MrProcedure procedure = {.request = mr_procedure_request(resource)};
        MrTree *record = mr_procedure_stored(facts);

        if (!record || take_record(&procedure, kind, mr_parts_own(parts, record)))
                return procedure;
        /* The core runs an adoption, and the operand's procedures wait for its end. */
        if (kind != &adoption_work.kind && mr_adoption_phase_of(record) != MR_ADOPTION_NONE)
                return (MrProcedure){.foreign = record};
        /* An undo promises a cleanup, which this version cannot do. */
        if (mr_streq(mr_pairs_get(&resource->annotations, MR_PROCEDURE_ANNOTATION), "cancel"))
                return procedure;
        procedure.foreign = record;
        mr_waitf(parts, (MrWait){MR_GATE_SPEC, .reason = "UnknownProcedure"},
                 "this version of millrace cannot continue status.procedure; run the version "
                 "that began it, or drop it without cleanup by the "
                 "annotation " MR_PROCEDURE_ANNOTATION "=cancel");
        return procedure;
}

void mr_procedure_enter(MrProcedure *procedure, size_t phase, const MrFacts *facts) {
        procedure->phase = phase;
        procedure->since = mr_facts_now(facts);
}

const char *mr_size_text(MrArena *arena, int64_t bytes) {
        return mr_arena_strdup(arena,
                               MR_FORMAT_SIZE(bytes > 0 ? (uint64_t) bytes : 0, MR_SIZE_PROSE));
}

static void add_progress(const MrProcedure *procedure, MrTree *progress, MrArena *arena) {
        int64_t total = procedure->bytes_done + procedure->bytes_left;
        _cleanup_buf_ MrBuf text = {};

        mr_buf_puts(&text, procedure->activity);
        if (total > 0) {
                mr_tree_set_int(progress, "bytesDone", procedure->bytes_done);
                mr_tree_set_int(progress, "bytesTotal", total);
                mr_buf_printf(&text, "; %s of %s done", mr_size_text(arena, procedure->bytes_done),
                              mr_size_text(arena, total));
        }
        if (procedure->bytes_per_sec > 0) {
                int64_t sec = procedure->bytes_left / procedure->bytes_per_sec;
                mr_tree_set_int(progress, "secondsLeft", sec);
                mr_buf_printf(&text, ", about %" PRId64 " min left", sec / 60 + 1);
        }
        mr_tree_set_string(progress, "message", mr_buf_text(&text));
}

MrTree *mr_procedure_record(const MrProcedure *procedure) {
        if (!procedure->kind)
                return procedure->foreign ? mr_tree_copy(procedure->foreign) : NULL;
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const MrStage *phase = &work_of_kind(procedure->kind)->stages[procedure->phase];
        MrTree *record = mr_tree_new_map();

        mr_tree_set_string(record, "kind", procedure->kind->name);
        mr_tree_set_int(record, "version", procedure->kind->version);
        mr_tree_set_string(record, "phase", phase->name);
        mr_tree_set_int(record, "since", procedure->since);
        mr_tree_set_bool(record, "locked", phase->flags & MR_STAGE_LOCKS);
        if (phase->flags & MR_STAGE_CHANGES_NODES)
                mr_tree_set_bool(record, "changesNodes", true);
        mr_tree_set(record, "data", mr_tree_copy(procedure->data));
        if (!procedure->is_blocked)
                add_progress(procedure, mr_tree_need_map(record, "progress"), arena);
        return record;
}

bool mr_procedure_locks(const MrTree *record) {
        return mr_tree_get_bool(record, "locked", false);
}

const char *mr_procedure_progress(const MrTree *record) {
        return mr_tree_get_string(mr_tree_get(record, "progress"), "message");
}
