#pragma once

/* Debezium's connectors keep the history of a database's schema in a topic. They read all of it at
 * each start, in order, and its messages have no keys. */

#include "alloc.h"
#include "resource.h"
#include "str.h"

/* `option` is "topic" or "bootstrap.servers". Debezium 2 has renamed both. */
static inline const char *history_option(const MrResource *connector, const char *option) {
        static const char *const prefixes[] = {"schema.history.internal.kafka.",
                                               "database.history.kafka."};
        const MrTree *config = mr_tree_find(connector->tree, "spec.config", false);
        const char *value = NULL;

        for (size_t i = 0; !value && i < MR_ELEMENTS(prefixes); i++) {
                _cleanup_free_ char *key = mr_strf("%s%s", prefixes[i], option);
                value = mr_tree_get_string(config, key);
        }
        return value;
}

/* The topic that a KafkaConnector names, or NULL. */
static inline const char *history_topic(const MrResource *connector) {
        return history_option(connector, "topic");
}
