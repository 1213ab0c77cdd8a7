#pragma once

#include "tree.h"

/* Whether a container's `resources` have a limit that only stands in for a removed one. */
bool sizes_are_ample(const MrTree *resources);
