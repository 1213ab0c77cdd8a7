#pragma once

/* A cluster changes its supervisor by an adoption, a take-over or a hand-back. Each may change what
 * the operands are asked, and replace their answer. This is the planner's one hook for all. Pure.
 */

#include "reconcile/desire.h"

/* desire_make(), without the report of long work. */
int transfer_desire(DesireInput input, Desire **ret, MrError *err) _must_check_;
