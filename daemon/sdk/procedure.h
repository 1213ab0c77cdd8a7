#pragma once

/* A procedure is work that takes many passes, such as a scale-down. A resource has at most one, and
 * its record is status.procedure.
 *
 * The operand reads the record from the facts. It returns the next record, and the entities of the
 * current phase with `is_of_procedure`. The core guarantees:
 *
 * - No such entity is written before the record is on disk, or in the platform's API server.
 * - The record changes only on a fresh view. The next step or change needs a later view.
 * - The record does not take the disruption lock while a node is due to restart. While it has the
 *   lock, no ready node is stopped.
 *
 * An operand may have several kinds. It reads the record with the kind that the record names, and
 * the others wait.
 *
 * The core may drop a change of the record, and the operand then proposes it again.
 *
 * Kinds use the tables and the driver of work.h. */

#include "annotation.h"
#include "facts.h"
#include "part.h"

/* Fields of a status. */
#define MR_PROCEDURE_KEY "procedure"
#define MR_SPECIFIED_KEY "specifiedNodes"

/* The values of MR_PROCEDURE_ANNOTATION. */
typedef enum MrWorkRequest {
        MR_WORK_GO,    /* no annotation */
        MR_WORK_PAUSE, /* finish what has the lock, and do not take it again */
        MR_WORK_FINISH,
        MR_WORK_UNDO, /* undo what is unfinished, and end */
} MrWorkRequest;

/* The member `kind` of an MrWork. */
typedef struct MrProcedureKind {
        const char *name;
        int64_t version; /* of its phases and data */
} MrProcedureKind;

typedef struct MrProcedure {
        const MrProcedureKind *kind; /* NULL: there is none, or it ends with this pass */
        size_t phase;
        int64_t since; /* when the phase began, in seconds since the epoch */
        MrTree *data;  /* a map with what it does and how to undo that; not for progress */
        /* Instead of the above: a record that this version cannot read. It is kept as it is. */
        const MrTree *foreign;

        /* The rest holds for one pass. */
        MrWorkRequest request;
        const char *activity; /* what it does or waits for */
        int64_t bytes_done, bytes_left, bytes_per_sec;
        bool is_blocked; /* only a user can help, so the resource does not count as changing */
        bool lacks_view; /* its probe asks for more than the view has, so it adds no step */
} MrProcedure;

/* The stored record as a tree, or NULL. A tenant gets that of its cluster. The caller frees it. */
MrTree *mr_procedure_stored(const MrFacts *facts);
/* Its memory belongs to `parts`, which gets a warning about a foreign record. */
MrProcedure mr_procedure_read(const MrProcedureKind *kind, const MrResource *resource,
                              const MrFacts *facts, MrParts *parts);
void mr_procedure_enter(MrProcedure *procedure, size_t phase, const MrFacts *facts);
/* The record for a status, or NULL. The caller frees it. */
MrTree *mr_procedure_record(const MrProcedure *procedure);
/* These take a record or NULL. */
bool mr_procedure_locks(const MrTree *record);
/* Its progress in words. NULL if it is blocked. */
const char *mr_procedure_progress(const MrTree *record);
/* Refuses an unknown value of the annotation that steers procedures. */
int mr_procedure_admit(const MrResource *resource, MrError *err);

/* A rounded size for people: "1.5 GiB". */
const char *mr_size_text(MrArena *arena, int64_t bytes);
