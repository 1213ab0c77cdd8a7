#pragma once

#include "engine/cache/cache.h"

/* Whether its last pass has left a note for its cluster. Takes NULL. */
bool tenant_has_note(const Tracked *tracked);
