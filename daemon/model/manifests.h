#pragma once

/* What only the core asks of manifests. */

#include "../sdk/manifest.h"

/* Iterates over the manifests of one owner, sorted as all are. Start with *cursor 0. Returns NULL
 * at the end. */
const MrManifest *manifests_next_of(const MrManifests *manifests, const char *owner,
                                    size_t *cursor);
