/* Requests for the offsets of partitions and of consumer groups. */

#include "kafka/wire/messages-tables.h"

static const CodecField list_offsets_partition[] = {
        {INT32("partition_index")},
        {INT32("current_leader_epoch"), FALLBACK(-1)},
        {INT64("timestamp")},
        {},
};

static const CodecField list_offsets_topic[] = {
        {STRING("name")},
        {STRUCTS("partitions", list_offsets_partition)},
        {},
};

const CodecField list_offsets_request[] = {
        {INT32("replica_id")},
        {INT8("isolation_level")},
        {STRUCTS("topics", list_offsets_topic)},
        {},
};

static const CodecField list_offsets_partition_response[] = {
        {INT32("partition_index")}, {INT16("error_code")},   {INT64("timestamp")},
        {INT64("offset")},          {INT32("leader_epoch")}, {},
};

static const CodecField list_offsets_topic_response[] = {
        {STRING("name")},
        {STRUCTS("partitions", list_offsets_partition_response)},
        {},
};

const CodecField list_offsets_response[] = {
        {INT32("throttle_time_ms")},
        {STRUCTS("topics", list_offsets_topic_response)},
        {},
};

static const CodecField offset_commit_request_partition[] = {
        {INT32("partition_index")},
        {INT64("committed_offset")},
        {INT32("committed_leader_epoch"), FALLBACK(-1)},
        {STRING("committed_metadata"), NULLABLE(0)},
        {},
};

static const CodecField offset_commit_request_topic[] = {
        {STRING("name")},
        {STRUCTS("partitions", offset_commit_request_partition)},
        {},
};

const CodecField offset_commit_request[] = {
        {STRING("group_id"), LENIENT},
        {INT32("generation_id_or_member_epoch"), FALLBACK(-1)},
        {STRING("member_id"), LENIENT},
        {STRING("group_instance_id"), LENIENT, NULLABLE(0)},
        {STRUCTS("topics", offset_commit_request_topic)},
        {},
};

static const CodecField offset_commit_response_partition[] = {
        {INT32("partition_index")},
        {INT16("error_code")},
        {},
};

static const CodecField offset_commit_response_topic[] = {
        {STRING("name")},
        {STRUCTS("partitions", offset_commit_response_partition)},
        {},
};

const CodecField offset_commit_response[] = {
        {INT32("throttle_time_ms")},
        {STRUCTS("topics", offset_commit_response_topic)},
        {},
};

static const CodecField offset_fetch_request_topics[] = {
        {STRING("name")},
        {INT32S("partition_indexes")},
        {},
};

static const CodecField offset_fetch_request_group[] = {
        {STRING("group_id"), LENIENT},
        {STRUCTS("topics", offset_fetch_request_topics), NULLABLE(0)},
        {},
};

const CodecField offset_fetch_request[] = {
        {STRUCTS("groups", offset_fetch_request_group)},
        {BOOL("require_stable")},
        {},
};

static const CodecField offset_fetch_response_partitions[] = {
        {INT32("partition_index")},
        {INT64("committed_offset")},
        {INT32("committed_leader_epoch")},
        {STRING("metadata"), LENIENT, NULLABLE(0)},
        {INT16("error_code")},
        {},
};

static const CodecField offset_fetch_response_topics[] = {
        {STRING("name")},
        {STRUCTS("partitions", offset_fetch_response_partitions)},
        {},
};

static const CodecField offset_fetch_response_group[] = {
        {STRING("group_id"), LENIENT},
        {STRUCTS("topics", offset_fetch_response_topics)},
        {INT16("error_code")},
        {},
};

const CodecField offset_fetch_response[] = {
        {INT32("throttle_time_ms")},
        {STRUCTS("groups", offset_fetch_response_group)},
        {},
};

static const CodecField share_request_topic[] = {
        {STRING("topic_name")},
        {INT32S("partitions")},
        {},
};

static const CodecField share_request_group[] = {
        {STRING("group_id"), LENIENT},
        {STRUCTS("topics", share_request_topic), NULLABLE(0)},
        {},
};

const CodecField describe_share_group_offsets_request[] = {
        {STRUCTS("groups", share_request_group)},
        {},
};

static const CodecField share_response_partition[] = {
        {INT32("partition_index")},
        {INT64("start_offset")},
        {INT32("leader_epoch")},
        {INT64("lag"), FALLBACK(-1)},
        {INT16("error_code")},
        {STRING("error_message"), NULLABLE(0)},
        {},
};

static const CodecField share_response_topic[] = {
        {STRING("topic_name")},
        {UUID("topic_id")},
        {STRUCTS("partitions", share_response_partition)},
        {},
};

static const CodecField share_response_group[] = {
        {STRING("group_id"), LENIENT},
        {STRUCTS("topics", share_response_topic)},
        {INT16("error_code")},
        {STRING("error_message"), NULLABLE(0)},
        {},
};

const CodecField describe_share_group_offsets_response[] = {
        {INT32("throttle_time_ms")},
        {STRUCTS("groups", share_response_group)},
        {},
};

static const CodecField share_start[] = {
        {INT32("partition_index")},
        {INT64("start_offset")},
        {},
};

static const CodecField share_starts[] = {
        {STRING("topic_name")},
        {STRUCTS("partitions", share_start)},
        {},
};

const CodecField alter_share_group_offsets_request[] = {
        {STRING("group_id"), LENIENT},
        {STRUCTS("topics", share_starts)},
        {},
};

static const CodecField share_altered_partition[] = {
        {INT32("partition_index")},
        {INT16("error_code")},
        {STRING("error_message"), NULLABLE(0)},
        {},
};

static const CodecField share_altered_topic[] = {
        {STRING("topic_name")},
        {UUID("topic_id")},
        {STRUCTS("partitions", share_altered_partition)},
        {},
};

const CodecField alter_share_group_offsets_response[] = {
        {INT32("throttle_time_ms")},
        {INT16("error_code")},
        {STRING("error_message"), NULLABLE(0)},
        {STRUCTS("responses", share_altered_topic)},
        {},
};
