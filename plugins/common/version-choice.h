#pragma once

/* Which release runs for a spec that names none. */

#include "facts.h"
#include "version.h"

/* The release called `name`, or NULL if that is unknown. Without a name:
 * - A new resource gets the default. If the platform offers only other releases, it gets the newest
 *   suitable one.
 * - On hosts, an existing resource keeps its release.
 * - In containers it follows the configured images, but a newer default of millrace does not move
 *   it. */
const KafkaVersion *kafka_version_wanted(const char *name, bool with_zookeeper,
                                         const MrResource *resource, const MrFacts *facts);
