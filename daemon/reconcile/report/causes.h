#pragma once

#include "reconcile/desire.h"

/* Some steps of `plan` have `change`, which names all differences from `old`, a result of
 * specs_of(). If the plan restarts nodes, each restart keeps only the differences that cause it. */
void causes_narrow(const DesireInput *input, const MrTree *old, const char *change, Plan *plan);
