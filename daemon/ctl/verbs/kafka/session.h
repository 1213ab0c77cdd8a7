#pragma once

/* A librdkafka client for the topic that `produce` or `consume` names. It has the credentials of
 * the admin client. */

#include <librdkafka/rdkafka.h>

#include "ctl/verbs/kafka/kafka.h"

#define SESSION_PATIENCE_SEC 30
#define SESSION_MESSAGE_MAX (16U << 20)

typedef struct Session {
        Admin *admin; /* borrowed */
        rd_kafka_t *client;
        rd_kafka_topic_t *topic;
        MrTree *metadata; /* the last answer about the topic */
        int32_t n_partitions;
        int32_t partition; /* of --partition, or RD_KAFKA_PARTITION_UA */
        char *trouble;     /* the last error of a connection, or NULL */
        bool is_open, is_refused;
        int64_t n_delivered;
        rd_kafka_resp_err_t undelivered; /* why the first message failed */
} Session;

/* Set `admin` first. Fails if the topic does not exist. */
int session_open(Session *session, rd_kafka_type_t type, MrError *err) _must_check_;
void session_done(Session *session);
/* Renews `metadata`. */
int session_look_up(Session *session, MrError *err) _must_check_;
/* The partitions in `metadata`, in any order. */
const MrTree *session_partitions(const Session *session);

/* offsets.c: as `metadata` has it; -1: none. */
int32_t session_leader(const Session *session, int32_t partition);
/* Where the committed messages of a partition start and end. Waits for a leader. */
int session_offsets(Session *session, int32_t partition, int64_t *ret_start, int64_t *ret_end,
                    MrError *err) _must_check_;
