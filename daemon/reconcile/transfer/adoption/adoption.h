#pragma once

/* The procedure that takes a running cluster from another supervisor; see sdk/adoption.h. Pure. */

#include "reconcile/desire.h"

/* Whether the resource is deleted, and its nodes go back to the other supervisor first. The
 * operands then treat it as not deleted. */
bool adoption_precedes_deletion(const MrResource *resource, const MrFacts *facts);
/* Whether the platform's objects are still another supervisor's, or are so again. */
bool adoption_is_unprepared(const MrParts *parts, const MrFacts *facts);
/* Adds the procedure to the operands' desire, or replaces that. After their failure it returns
 * true if the pass must go on all the same. */
bool adoption_desire(const MrResource *resource, const MrFacts *facts, bool has_failed,
                     Desire **desire);
/* plan_make() for a desire with an adoption. */
int adoption_plan(const PlanInput *input, Desire *desire, Plan **ret, MrError *err) _must_check_;
