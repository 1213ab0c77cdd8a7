#pragma once

/* References the core resolves itself, from the addresses a platform has given: "@{addr:NODE}",
 * "@{host:NODE/ENDPOINT}", "@{port:NODE/ENDPOINT}", and "@{secret:NAME/KEY}" from the facts. */

#include "facts.h"
#include "manifest.h"

/* Returns 1 when something is not known yet; *ret (in the arena) is then incomplete. `facts` may be
 * NULL. */
int reference_text(const char *text, const MrManifests *manifests, const MrFacts *facts,
                   MrArena *arena, const char **ret, MrError *err) _must_check_;
/* The host that is advertised now, even a temporary one. NULL if it is not known yet. */
const char *reference_host(const char *text, const MrManifests *manifests, MrArena *arena);
/* Resolves every string of a tree in place. Unknown values are omitted, also within a text "A,B".
 * List elements with nothing else left are dropped, and so are duplicates. */
int reference_tree(MrTree *tree, const MrManifests *manifests, MrError *err) _must_check_;
