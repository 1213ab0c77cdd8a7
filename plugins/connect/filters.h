#pragma once

/* Kafka 4 ignores the former names of some filters, and a connector then passes on what they
 * excluded. So workers stay on Kafka 3 until each connector runs with the new name. millrace never
 * renames a user's option. */

#include "plugins/connect/workers/workers.h"

/* A connector of the spec. */
typedef struct Filtered {
        const char *name, *class;
        MrPairs config;
        const struct Filtered *next;
} Filtered;

void filters_add(MrArena *arena, const Filtered **list, Filtered connector);
/* Call it between workers_choose_kafka() and workers_begin(). It may put the present release back.
 * `has_others`: connectors may also come through the REST API. */
int filters_guard_upgrade(Workers *workers, const Filtered *connectors, bool has_others,
                          MrError *err) _must_check_;
