#pragma once

/* Empties the brokers that a lower `replicas` has dropped. It never removes one: cluster/nodes.c
 * does that, and only when Kafka shows it empty. */

#include "moves.h"

extern const Purpose scale_down_purpose;

int scale_down_admit(const MrResource *resource, MrError *err);
