#pragma once

/* The procedures that take a stopped cluster from the other operator, and hand it back. While one
 * runs, or the cluster is foreign, their steps replace those of the operands. Pure. */

#include "reconcile/desire.h"

bool take_over_is_foreign(const MrResource *resource, const MrFacts *facts);
/* Whether the operands are asked. For a foreign cluster they only check the spec. */
bool take_over_asks_operands(const MrResource *resource, const MrFacts *facts);
/* Whether the other operator made this Secret for the resource. It must not pass for a user's. */
bool take_over_has_secret(const MrResource *resource, const MrFacts *facts, const char *name);
/* Whether a Secret of the cluster itself is foreign, or that is not known yet. */
bool take_over_may_lack_keys(const MrResource *resource, const MrFacts *facts);
/* The desire that replaces the operands' `usual` one, with its plan; or NULL. `failure` is their
 * error, or NULL. */
Desire *take_over_desire(const MrResource *resource, const MrFacts *facts,
                         const MrManifests *observed, Desire *usual, const MrError *failure);
bool take_over_is_irreversible(const Step *step, const Desire *desire, const MrFacts *facts);
/* Makes a plan with an irreversible step wait until MR_REVERSIBLE_ANNOTATION is removed. */
void take_over_guard(const MrResource *resource, const MrFacts *facts, Desire *desire, Plan *plan);
