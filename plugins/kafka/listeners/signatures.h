#pragma once

#include "plugins/kafka/cluster/cluster.h"

/* Refuses a listener that accepts unsigned tokens, unless `stored` has it just so. That may be
 * NULL. */
int signatures_admit(const MrResource *kafka, const MrResource *stored, MrError *err) _must_check_;
