#pragma once

/* The topics in which Kafka keeps its own state. */

#include "str.h"

typedef struct OwnTopic {
        const char *name;
        /* Broker options that Kafka reads when it creates the topic. */
        const char *factor_option, *partitions_option;
        const char *policy; /* with "delete", Kafka also sets an unlimited retention */
} OwnTopic;

/* Only brokers with this option create OWN_TOPIC_REMOTE. */
#define TIERED_STORAGE_OPTION "remote.log.storage.system.enable"
#define OWN_TOPIC_REMOTE "__remote_log_metadata"
#define OWN_TOPIC_OPTIONS(prefix) prefix ".replication.factor", prefix ".num.partitions"

/* NULL beyond the last. */
static inline const OwnTopic *own_topic_at(size_t i) {
        static const OwnTopic topics[] = {
                {"__consumer_offsets", OWN_TOPIC_OPTIONS("offsets.topic"), "compact"},
                {"__transaction_state", OWN_TOPIC_OPTIONS("transaction.state.log"), "compact"},
                {"__share_group_state", OWN_TOPIC_OPTIONS("share.coordinator.state.topic"),
                 "delete"},
                /* Kafka does not mark this one as internal. */
                {OWN_TOPIC_REMOTE, OWN_TOPIC_OPTIONS("rlmm.config.remote.log.metadata.topic"),
                 "delete"},
        };

        return i < MR_ELEMENTS(topics) ? &topics[i] : NULL;
}

/* NULL for any other topic. */
static inline const OwnTopic *own_topic_find(const char *name) {
        for (size_t i = 0; own_topic_at(i); i++)
                if (mr_streq(own_topic_at(i)->name, name))
                        return own_topic_at(i);
        return NULL;
}
