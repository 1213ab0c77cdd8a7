#pragma once

/* The cells of `millctl get` and `kubectl get`. */

#include "sdk/tree.h"

/* What stands at a column's path: "status.conditions[Ready].status" (the element of that type or
 * name), "metadata.labels.strimzi\\.io/cluster". Lists are joined with commas; nothing is "". The
 * caller frees it. */
char *column_value(const MrTree *object, const char *path);
/* Formats an age like kubectl: "42s", "5m3s", "3h", "12d". The caller frees it. */
char *age_text(int64_t seconds);
