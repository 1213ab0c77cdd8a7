#pragma once

/* What the observation alone says of a cluster that may not run. It needs no plan and no status. */

#include "engine/cache/cache.h"
#include "reconcile/status/judge.h"

/* `status` is the last one, and may be NULL. */
Presence presence_of(const MrObservation *seen, const Tracked *tracked, const MrTree *status);
