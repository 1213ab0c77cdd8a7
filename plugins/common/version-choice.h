#pragma once

/* Which release runs for a spec. */

#include "facts.h"
#include "part.h"
#include "version.h"

/* The release called `name`, or NULL if it is like no known one. Without a name:
 * - A new resource gets the default. If the platform offers only other releases, it gets the newest
 *   suitable one that is known.
 * - On hosts, an existing resource keeps its release.
 * - In containers it follows the configured images, but a newer default of millrace does not move
 *   it. */
const KafkaVersion *kafka_version_wanted(MrArena *arena, const char *name, bool with_zookeeper,
                                         const MrResource *resource, const MrFacts *facts);

/* What the node runs, or else would start with. NULL if that is unknown. `node` may be NULL. */
const char *kafka_release_of(const MrFacts *facts, const MrNodeFact *node);
/* For nodes that stay on a release while the spec's image may hold the next one. Replaces *image,
 * which is the spec's or NULL, with the former one. Returns false if that is not known. */
bool kafka_release_image(MrArena *arena, const MrResource *resource, const MrFacts *facts,
                         const char *release, const char **image);

typedef struct VersionUse {
        const KafkaVersion *version;
        const MrResource *resource;
        const char *field, *image_field; /* paths in the resource */
} VersionUse;

/* An unknown release may be a typo, so this fails unless something shows that it exists. It warns
 * of a newer minor. */
int kafka_version_check(VersionUse use, const MrFacts *facts, MrParts *parts,
                        MrError *err) _must_check_;
