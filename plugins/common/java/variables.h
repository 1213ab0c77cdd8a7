#pragma once

/* The JVM variables of Kafka's start scripts. Nodes start without those scripts, so millrace
 * applies the variables itself. */

#include "java.h"

/* Turns these variables of the user's container template into JVM options, and warns if the heap
 * does not fit the memory limit. Call it after java_apply(). `options` may be NULL. */
void java_apply_variables(MrParts *parts, const MrFacts *facts, const JavaOptions *options,
                          const MrTree *container, MrWorkload *workload);
/* Warns once, although each node has the same cause. */
void java_warn(MrParts *parts, const char *reason, const char *format, ...) _printf_(3, 4);
