#pragma once

/* Builds the bodies of DescribeConfigs and IncrementalAlterConfigs. */

#include "kafka/trees.h"

#define CONFIGS_OF_TOPIC 2
#define CONFIGS_OF_BROKER 4
#define CONFIGS_OF_LOGGERS 8
#define CONFIGS_OF_GROUP 32

static inline MrTree *configs_add_resource(MrTree *request, int64_t type, const char *name) {
        MrTree *resource = tree_add_named(request, "resources", "resource_name", name);

        mr_tree_set_int(resource, "resource_type", type);
        return resource;
}

/* A NULL value deletes the key. */
static inline void configs_add_change(MrTree *resource, const char *key, const char *value) {
        enum { OPERATION_SET, OPERATION_DELETE };
        MrTree *config = tree_add_named(resource, "configs", "name", key);

        mr_tree_set_int(config, "config_operation", value ? OPERATION_SET : OPERATION_DELETE);
        mr_tree_set(config, "value", mr_tree_new_string(value));
}
