#pragma once

#include "reconcile/desire.h"

/* Some steps of `plan` have `change`, which names all differences from `old`, a result of
 * specs_of(). Each restart, and each change of a running node, keeps only the differences that
 * cause it. */
void causes_narrow(const DesireInput *input, const MrTree *old, const char *change, Plan *plan);
