#pragma once

#include "facts.h"

/* Whether the platform has the node. A pod without its set does not count, because a restore of
 * etcd can leave one behind. `fact` may be NULL. */
static inline bool mr_node_exists(const MrNodeFact *fact) {
        return fact && (!fact->object || fact->applied);
}
