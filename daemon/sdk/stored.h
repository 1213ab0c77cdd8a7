#pragma once

/* Parts of stored statuses among the facts. They are newer than those in a resource's tree. All
 * results are borrowed from the facts, and NULL if there is nothing. */

#include "procedure.h"

/* By a key such as MR_PROCEDURE_KEY. mr_facts_remembered() has the same value as JSON. */
const MrTree *mr_facts_stored(const MrFacts *facts, const char *key);
/* The status of a resource that can have a procedure, or of one of its tasks. */
const MrTree *mr_facts_status(const MrFacts *facts, const MrResource *resource);
/* The data of the stored procedure if it has this kind, in any version. */
const MrTree *mr_procedure_data(const MrFacts *facts, const MrProcedureKind *kind);
/* What the annotation asks of the resource's procedure. */
MrProcedureRequest mr_procedure_request(const MrResource *resource);
