#pragma once

/* Facts that are trees. All results are borrowed from the facts, and NULL if there is nothing. */

#include "procedure.h"

/* By a key such as MR_PROCEDURE_KEY. */
const MrTree *mr_facts_stored(const MrFacts *facts, const char *key);
/* The data of the stored procedure if it has this kind, in any version. */
const MrTree *mr_procedure_data(const MrFacts *facts, const MrProcedureKind *kind);
/* What the annotation asks of the resource's procedure. */
MrWorkRequest mr_procedure_request(const MrResource *resource);
