#pragma once

/* What both millctl and the operands know about Kafka. */

#include <arpa/inet.h>
#include <string.h>

#include "alloc.h"
#include "buf.h"
#include "str.h"

/* --- The topics in which Kafka keeps its own state. */

typedef struct OwnTopic {
        const char *name;
        /* Broker options that Kafka reads when it creates the topic. */
        const char *factor_option, *partitions_option;
        const char *policy; /* with "delete", Kafka also sets an unlimited retention */
} OwnTopic;

/* In the status of a Kafka: the options that millrace has added to spec.kafka.config. */
#define KAFKA_CHOSEN_KEY "defaultConfig"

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

/* Kafka compares a rule's host as text with the result of Java's getHostAddress(). Returns that
 * form, or NULL if the host is no address. */
static inline const char *mr_java_address(MrArena *arena, const char *host) {
        _cleanup_buf_ MrBuf out = {};
        struct in6_addr address;
        const uint8_t *bytes = address.s6_addr;

        if (host[0] == '[' && mr_ends_with(host, "]"))
                host = mr_arena_strndup(arena, host + 1, strlen(host) - 2);
        if (inet_pton(AF_INET, host, &address) == 1)
                return host;
        size_t n = strcspn(host, "%");
        if (inet_pton(AF_INET6, mr_arena_strndup(arena, host, n), &address) != 1)
                return NULL;
        if (IN6_IS_ADDR_V4MAPPED(&address))
                return mr_arena_strf(arena, "%d.%d.%d.%d", bytes[12], bytes[13], bytes[14],
                                     bytes[15]);
        for (size_t i = 0; i < sizeof(address); i += 2)
                mr_buf_printf(&out, "%s%x", i > 0 ? ":" : "", bytes[i] * 256U + bytes[i + 1]);
        /* Only a link-local client has a zone. */
        return mr_arena_strf(arena, "%s%s", mr_buf_text(&out),
                             IN6_IS_ADDR_LINKLOCAL(&address) ? host + n : "");
}

/* Until this time, in seconds since the epoch, brokers log the requests that the next major release
 * refuses. millctl renews it while it reads their logs. */
#define MR_REQUEST_WATCH_ANNOTATION "millrace.io/log-old-clients-until"

/* The releases that can log only those requests. */
#define MR_REQUEST_WATCH_RELEASES "3[.]9[.][1-9].*"
