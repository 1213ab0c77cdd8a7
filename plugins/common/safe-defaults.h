#pragma once

/* Some safe defaults could cut off a client of a running resource, or restart its nodes. They apply
 * only to a resource that millrace has created empty since the release that added them. Any other
 * keeps the former behaviour, and gets one warning with the lines that its spec should have. */

#include "defaults-mark.h"
#include "operand.h"

#define JOIN_ANNOTATION "millrace.io/join"

#define SAFE_DEFAULTS_KEY "safeDefaults"
#define GENERATION_KEY "defaultsGeneration"
/* clang-format off */
#define SAFE_DEFAULTS_ROWS                                                                         \
        MR_BOOL(SAFE_DEFAULTS_KEY, MrUnread, word, .if_lost = MR_LOST_OBSERVED_AGAIN,              \
                .doc = "It was created empty by millrace 0.9 or later, so the safe defaults of "   \
                       "0.9 apply."),                                                              \
        MR_INT(GENERATION_KEY, MrUnread, integer, .if_lost = MR_LOST_OBSERVED_AGAIN,               \
               .doc = "2 if it was created by millrace 0.10 or later, so the safe defaults of "    \
                      "0.10 apply too."),                                                          \
        MR_TREE("admits", MrUnread, tree, .flags = MR_ONLY_MAP,                                    \
                .doc = "Who may connect, by the name of a listener or port.")
/* clang-format on */

/* For a resource with nodes: a cluster, workers or a bridge. The answer never changes during its
 * life. It is false after an adoption, a relocation, or a restore from volumes. */
bool safe_defaults_apply(const MrResource *resource, const MrFacts *facts, MrDefaults since);
/* Its nodes or its data are elsewhere, so nothing may be observed yet. */
bool safe_defaults_is_from_elsewhere(const MrResource *resource, const MrFacts *facts);
/* Keeps that answer for later passes. Call it when the status is complete. */
void safe_defaults_mark(const MrResource *resource, const MrFacts *facts, MrDesired *out);

/* Adds to the warning FormerDefaults. `risk` says what can happen, such as "new topics have one
 * replica". `line` is what ends it: "spec.kafka.config.default.replication.factor: 3". */
void safe_defaults_advise(MrParts *parts, const char *risk, const char *line);
