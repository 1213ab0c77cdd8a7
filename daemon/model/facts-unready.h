#pragma once

#include "../sdk/facts.h"

/* Why the platform calls the node unready, or NULL; see sdk/unready.h. */
const char *facts_node_unready(const MrFacts *facts, const char *node);
