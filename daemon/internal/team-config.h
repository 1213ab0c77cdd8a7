#pragma once

/* Where a team reads its rules and usage. Its role has this one ConfigMap by name. */

#include "str.h"
#include "tree.h"

/* The ConfigMap in a team's namespace. It has the summary of each cluster as NAMESPACE.NAME. */
#define MR_TEAM_CONFIG "millrace-team"
/* The label of that ConfigMap. Only one with this label is deleted when it has no summary left. */
#define MR_TEAM_CONFIG_LABEL "app.kubernetes.io/created-by"

/* Whether this is the ConfigMap of a team, made by millrace, and has nothing left. */
static inline bool team_config_is_empty(const MrTree *map) {
        const MrTree *metadata = mr_tree_get(map, "metadata");

        return mr_streq(mr_tree_get_string(metadata, "name"), MR_TEAM_CONFIG) &&
               mr_streq(mr_tree_get_string(mr_tree_get(metadata, "labels"), MR_TEAM_CONFIG_LABEL),
                        "millrace") &&
               mr_tree_size(mr_tree_get(map, "data")) +
                               mr_tree_size(mr_tree_get(map, "binaryData")) ==
                       0;
}
