#pragma once

/* Entities of a running system, and edits of the resource itself, as manifests. */

#include "loaded.h"

/* A key that the core adds to a view: {KIND: {NAME: body}} of the writes that succeeded a moment
 * ago. The plan waits for them to propagate. */
#define VIEW_ACCEPTED "accepted"
/* Another such key; see MR_ENTITY_OPTIONAL. */
#define VIEW_REFUSED "refused"
/* A key that the core adds to a wanted body: MrEntity.reloads. */
#define ENTITY_RELOADS "reloads"

void entities_lower(const Loading *loading, MrManifests *wanted, MrManifests *found);
/* What a carrier gets for one step: a map {kind, name, found, wanted}, with the secret values. */
MrTree *entities_change(const MrManifest *manifest, const MrManifests *wanted,
                        const MrManifests *found);
