#pragma once

/* Some safe defaults could cut off a client of a running resource, or restart its nodes. They apply
 * only to a resource that millrace has created empty since 0.9. Any other keeps the former
 * behaviour, and gets one warning with the lines that its spec should have. */

#include "facts.h"
#include "part.h"

/* For a resource with nodes: a cluster, workers or a bridge. The answer never changes during its
 * life. It is false after an adoption or a relocation. */
bool safe_defaults_apply(const MrResource *resource, const MrFacts *facts);

/* Adds to the warning FormerDefaults. `risk` says what can happen, such as "new topics have one
 * replica". `line` is what ends it: "spec.kafka.config.default.replication.factor: 3". */
void safe_defaults_advise(MrParts *parts, const char *risk, const char *line);
