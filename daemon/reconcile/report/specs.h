#pragma once

#include "model/registry.h"

/* NULL if such a cluster has no pools. */
const MrKind *specs_pool_kind(const Registry *registry, const MrKind *cluster);
/* The spec of the resource, with those of its pools under "pools". The caller frees it. */
MrTree *specs_of(const Registry *registry, const MrResource *resource, const MrFacts *facts);
/* Whether a part of a change waits for an approval. The steps then carry out only the rest, so
 * their own reasons are more exact than the difference of the specs. */
bool specs_are_held(MrParts *parts);
