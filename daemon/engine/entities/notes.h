#pragma once

#include "engine/cache/cache.h"

/* What its last pass has left for its cluster, or NULL. Takes NULL. */
const MrTree *tenant_last_note(const Tracked *tracked);
