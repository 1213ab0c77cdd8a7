#pragma once

/* What only the core asks of manifests. */

#include "../sdk/manifest.h"

/* Iterates over the manifests of one owner, sorted as all are. Start with *cursor 0. Returns NULL
 * at the end. */
const MrManifest *manifests_next_of(const MrManifests *manifests, const char *owner,
                                    size_t *cursor);
/* See sdk/reserved.h. NULL: the endpoint has no reserved host. */
const MrAddress *manifests_find_reserved(const MrManifests *manifests, const char *node,
                                         const char *endpoint);
/* Makes the node at `i` pending, because it lacks an input; see reconcile/inputs.h. */
void manifests_set_lack(MrManifests *manifests, size_t i, const char *why);
/* The same node was lowered without that input. */
void manifests_forget_fingerprint(MrManifests *manifests, size_t i);
const char *manifests_lack(const MrManifests *manifests, const char *node); /* NULL: it has all */
/* See `stops` in MrNotes. */
void manifests_add_stops(MrManifests *manifests, const MrPairs *stops);
