#pragma once

/* Reads the offsets of partitions and consumer groups, for `millctl kafka` and the exporter:
 *
 *      brokers: [{node_id, host, port, rack}]
 *      topics: {NAME: a topic of layout.h}
 *      oldest, newest, at_time: {TOPIC: {PARTITION: offset}}
 *      times: {TOPIC: {PARTITION: ms}}  the timestamps of the records of at_time
 *      groups: {ID: {state, type, coordinator, members: [{id, client, host}],
 *                    assigned: {TOPIC: {PARTITION: index of the member}},
 *                    committed: {TOPIC: {PARTITION: offset}},
 *                    lags: {TOPIC: {PARTITION: n}}}}  of each share group, and of no other.
 *                                       Its `committed` is the first offset that is not done
 *      disks, space                     with `wants_sizes`, as in view.h
 *      sized_ms                         when those were read, by the monotonic clock
 *      groups_problem                   a problem that may hide a group or its members
 *      problems: {"what could not be read, and why": null}
 *
 * With `wants_transactions` there are only brokers, topics, newest, problems and these:
 *
 *      stable: {TOPIC: {PARTITION: offset}}     where consumers with read_committed stop
 *      transactions: {TOPIC: {PARTITION: {FIRST OFFSET: a producer of DescribeProducers}}}
 *
 * What could not be read is absent. Without `brokers`, the cluster was not reached. */

#include "kafka/client/client.h"

/* Kafka creates it for the first transactional producer. */
#define KAFKA_TRANSACTION_TOPIC "__transaction_state"

typedef struct KafkaSurvey KafkaSurvey;

typedef struct KafkaSurveyArgs {
        bool (*wants_group)(void *userdata, const char *id); /* NULL: none */
        /* NULL: the topics that the wanted groups consume */
        bool (*wants_topic)(void *userdata, const char *name);
        int64_t time_ms; /* above 0: also find the first offsets from this time on; -1 if none */
        bool wants_sizes, wants_transactions;
        bool only_active;       /* leaves out the groups without members */
        const MrTree *metadata; /* used instead of asking for it; may be NULL */
        uint64_t timeout_usec;  /* of each request to a leader or coordinator; 0: the client's */
        /* Called once, from the loop. May free the survey and the client. */
        void (*done)(void *userdata, MrTree *take_result);
        void *userdata;
} KafkaSurveyArgs;

KafkaSurvey *kafka_survey_new(KafkaClient *client, const KafkaSurveyArgs *args);
KafkaSurvey *kafka_survey_free(KafkaSurvey *survey); /* cancels; takes and returns NULL */

/* holder[map][topic][partition], or -1 if it is absent. */
int64_t kafka_survey_number(const MrTree *holder, const char *map, const char *topic,
                            int64_t partition);
/* -1 if an offset is unknown. */
int64_t kafka_survey_lag(const MrTree *result, const MrTree *group, const char *topic,
                         int64_t partition);
/* The same, but a partition without a commit counts in full if the group has commits in its topic.
 * Kafka Exporter leaves those out. */
int64_t kafka_survey_unread(const MrTree *result, const MrTree *group, const char *topic,
                            int64_t partition);
/* The number of offsets that open transactions hold back; -1 if it is unknown. */
int64_t kafka_survey_unstable(const MrTree *result, const char *topic, int64_t partition);
/* The `transactions` of a partition. NULL if nothing is held back, or if they could not be read. */
const MrTree *kafka_survey_open(const MrTree *result, const char *topic, int64_t partition);
