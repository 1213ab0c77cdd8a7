#pragma once

/* Reads `deleteClaim` from a resource that may be invalid. A platform needs that if it deletes
 * claims by itself, because no plan tells it to keep one while a spec is refused. */

#include "resource.h"

/* The storage of a cluster or pool, as a map "CLUSTER-GROUP" → storage. A group is a pool, or a
 * section of the cluster's spec. The caller frees the map. */
MrTree *mr_storages_of(const MrKind *kind, const MrTree *resource);
/* Whether such a map asks to keep the claim "data[-VOLUME]-CLUSTER-GROUP-NUMBER". */
bool mr_storages_keep(const MrTree *storages, const char *claim);
