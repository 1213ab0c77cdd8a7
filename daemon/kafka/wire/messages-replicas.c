/* Requests that move replicas and leaders. */

#include "kafka/wire/messages-tables.h"

static const CodecField reassignable_partition[] = {
        {INT32("partition_index")},
        {INT32S("replicas"), EXPLICIT_NULL}, /* null: cancels */
        {},
};

static const CodecField reassignable_topic[] = {
        {STRING("name")},
        {STRUCTS("partitions", reassignable_partition)},
        {},
};

const CodecField alter_partition_reassignments_request[] = {
        {INT32("timeout_ms"), FALLBACK(KAFKA_WRITE_TIMEOUT_MS)},
        {STRUCTS("topics", reassignable_topic)},
        {},
};

static const CodecField reassignable_partition_response[] = {
        {INT32("partition_index")},
        {INT16("error_code")},
        {STRING("error_message"), NULLABLE(0)},
        {},
};

static const CodecField reassignable_topic_response[] = {
        {STRING("name")},
        {STRUCTS("partitions", reassignable_partition_response)},
        {},
};

const CodecField alter_partition_reassignments_response[] = {
        {INT32("throttle_time_ms")},
        {INT16("error_code")},
        {STRING("error_message"), NULLABLE(0)},
        {STRUCTS("responses", reassignable_topic_response)},
        {},
};

static const CodecField list_partition_reassignments_topics[] = {
        {STRING("name")},
        {INT32S("partition_indexes")},
        {},
};

const CodecField list_partition_reassignments_request[] = {
        {INT32("timeout_ms"), FALLBACK(KAFKA_WRITE_TIMEOUT_MS)},
        {STRUCTS("topics", list_partition_reassignments_topics), NULLABLE(0)},
        {},
};

static const CodecField ongoing_partition_reassignment[] = {
        {INT32("partition_index")},
        {INT32S("replicas")},
        {INT32S("adding_replicas")},
        {INT32S("removing_replicas")},
        {},
};

static const CodecField ongoing_topic_reassignment[] = {
        {STRING("name")},
        {STRUCTS("partitions", ongoing_partition_reassignment)},
        {},
};

const CodecField list_partition_reassignments_response[] = {
        {INT32("throttle_time_ms")},
        {INT16("error_code")},
        {STRING("error_message"), NULLABLE(0)},
        {STRUCTS("topics", ongoing_topic_reassignment)},
        {},
};

static const CodecField topic_partitions[] = {
        {STRING("topic")},
        {INT32S("partitions")},
        {},
};

const CodecField elect_leaders_request[] = {
        {INT8("election_type")},
        {STRUCTS("topic_partitions", topic_partitions), EXPLICIT_NULL}, /* null: all */
        {INT32("timeout_ms"), FALLBACK(KAFKA_WRITE_TIMEOUT_MS)},
        {},
};

static const CodecField partition_result[] = {
        {INT32("partition_id")},
        {INT16("error_code")},
        {STRING("error_message"), NULLABLE(0)},
        {},
};

static const CodecField replica_election_result[] = {
        {STRING("topic")},
        {STRUCTS("partition_result", partition_result)},
        {},
};

const CodecField elect_leaders_response[] = {
        {INT32("throttle_time_ms")},
        {INT16("error_code")},
        {STRUCTS("replica_election_results", replica_election_result)},
        {},
};

static const CodecField log_dir_topic[] = {
        {STRING("name")},
        {INT32S("partitions")},
        {},
};

static const CodecField log_dir[] = {
        {STRING("path")},
        {STRUCTS("topics", log_dir_topic)},
        {},
};

const CodecField alter_log_dirs_request[] = {
        {STRUCTS("dirs", log_dir)},
        {},
};

static const CodecField log_dir_partition_result[] = {
        {INT32("partition_index")},
        {INT16("error_code")},
        {},
};

static const CodecField log_dir_topic_result[] = {
        {STRING("topic_name")},
        {STRUCTS("partitions", log_dir_partition_result)},
        {},
};

const CodecField alter_log_dirs_response[] = {
        {INT32("throttle_time_ms")},
        {STRUCTS("results", log_dir_topic_result)},
        {},
};
