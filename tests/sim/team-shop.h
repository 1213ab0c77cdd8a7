#pragma once

/* The resources of the team shop, and what their conditions say. */

#include "teams.h"

#define KAFKA "Kafka/default/c"
#define T(name) "KafkaTopic/shop/" name
#define U(name) "KafkaUser/shop/" name
#define SHOP(limits) "{shop: {prefixes: [shop.], " limits "}}"

#define assert_accepted(key) assert_has(part_of(sim, key, "status.conditions[Ready]"), "\"True\"")
#define assert_says(key, words) assert_has(part_of(sim, key, "status.conditions"), words)
#define assert_refused(key, words)                                                                 \
        do {                                                                                       \
                assert_has(part_of(sim, key, "status.conditions[Ready]"),                          \
                           "\"reason\":\"TeamRule\",\"status\":\"False\"");                        \
                assert_has(part_of(sim, key, "status.conditions[Ready]"), words);                  \
        } while (0)
