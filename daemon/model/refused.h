#pragma once

/* A platform can store a spec that the daemon does not accept; see source/refusal.h. */

#include "sdk/str.h"
#include "sdk/tree.h"

/* The reason of the Ready condition. */
#define REFUSAL_REASON "InvalidResource"

/* Why the status refuses this generation of the resource, or NULL. */
static inline const char *refusal_message(const MrTree *resource) {
        const MrTree *status = mr_tree_get(resource, "status"),
                     *ready = mr_tree_find(status, "conditions[Ready]", false);

        if (!mr_streq(mr_tree_get_string(ready, "reason"), REFUSAL_REASON) ||
            mr_tree_get_int(status, "observedGeneration", 0) <
                    mr_tree_get_int(mr_tree_get(resource, "metadata"), "generation", 0))
                return NULL;
        return mr_tree_get_string(ready, "message");
}
