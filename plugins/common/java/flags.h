#pragma once

/* JVM options with which Java does not start. */

#include "facts.h"
#include "part.h"

/* Warns of those among the workload's options that are known here. */
void flags_warn(MrParts *parts, const MrFacts *facts, const MrWorkload *workload);
