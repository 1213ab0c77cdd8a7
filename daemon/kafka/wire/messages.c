#include "kafka/wire/messages.h"

#include <stdio.h>

#include "kafka/wire/messages-tables.h"
#include "kafka/wire/wire.h"

#define NEVER INT16_MAX
#define TABLES(name) .request = name##_request, .response = name##_response

static const KafkaMessage messages[] = {
        {KAFKA_LIST_OFFSETS, "ListOffsets", 6, 7, 6, TABLES(list_offsets)},
        {KAFKA_METADATA, "Metadata", 4, 13, 9, TABLES(metadata)},
        {KAFKA_OFFSET_COMMIT, "OffsetCommit", 8, 9, 8, TABLES(offset_commit)},
        {KAFKA_OFFSET_FETCH, "OffsetFetch", 8, 8, 6, TABLES(offset_fetch)},
        {KAFKA_FIND_COORDINATOR, "FindCoordinator", 4, 4, 3, TABLES(find_coordinator)},
        {KAFKA_DESCRIBE_GROUPS, "DescribeGroups", 5, 5, 5, TABLES(describe_groups)},
        {KAFKA_LIST_GROUPS, "ListGroups", 4, 5, 3, TABLES(list_groups)},
        {KAFKA_SASL_HANDSHAKE, "SaslHandshake", 1, 1, NEVER, TABLES(sasl_handshake)},
        {KAFKA_API_VERSIONS, "ApiVersions", 3, 4, 3, TABLES(api_versions)},
        {KAFKA_CREATE_TOPICS, "CreateTopics", 7, 7, 5, TABLES(create_topics)},
        {KAFKA_DELETE_TOPICS, "DeleteTopics", 6, 6, 4, TABLES(delete_topics)},
        {KAFKA_DESCRIBE_ACLS, "DescribeAcls", 2, 3, 2, TABLES(describe_acls)},
        {KAFKA_CREATE_ACLS, "CreateAcls", 2, 3, 2, TABLES(create_acls)},
        {KAFKA_DELETE_ACLS, "DeleteAcls", 2, 3, 2, TABLES(delete_acls)},
        {KAFKA_DESCRIBE_CONFIGS, "DescribeConfigs", 1, 4, 4, TABLES(describe_configs)},
        {KAFKA_DESCRIBE_LOG_DIRS, "DescribeLogDirs", 1, 5, 2, TABLES(describe_log_dirs)},
        {KAFKA_SASL_AUTHENTICATE, "SaslAuthenticate", 0, 2, 2, TABLES(sasl_authenticate)},
        {KAFKA_CREATE_PARTITIONS, "CreatePartitions", 3, 3, 2, TABLES(create_partitions)},
        {KAFKA_DELETE_GROUPS, "DeleteGroups", 2, 2, 2, TABLES(delete_groups)},
        {KAFKA_ELECT_LEADERS, "ElectLeaders", 2, 2, 2, TABLES(elect_leaders)},
        {KAFKA_INCREMENTAL_ALTER_CONFIGS, "IncrementalAlterConfigs", 0, 1, 1,
         TABLES(incremental_alter_configs)},
        {KAFKA_ALTER_PARTITION_REASSIGNMENTS, "AlterPartitionReassignments", 0, 0, 0,
         TABLES(alter_partition_reassignments)},
        {KAFKA_LIST_PARTITION_REASSIGNMENTS, "ListPartitionReassignments", 0, 0, 0,
         TABLES(list_partition_reassignments)},
        {KAFKA_DESCRIBE_CLIENT_QUOTAS, "DescribeClientQuotas", 0, 1, 1,
         TABLES(describe_client_quotas)},
        {KAFKA_ALTER_CLIENT_QUOTAS, "AlterClientQuotas", 0, 1, 1, TABLES(alter_client_quotas)},
        {KAFKA_DESCRIBE_USER_SCRAM_CREDENTIALS, "DescribeUserScramCredentials", 0, 0, 0,
         TABLES(describe_user_scram_credentials)},
        {KAFKA_ALTER_USER_SCRAM_CREDENTIALS, "AlterUserScramCredentials", 0, 0, 0,
         TABLES(alter_user_scram_credentials)},
        {KAFKA_DESCRIBE_QUORUM, "DescribeQuorum", 0, 2, 0, TABLES(describe_quorum)},
        {KAFKA_UPDATE_FEATURES, "UpdateFeatures", 1, 2, 0, TABLES(update_features)},
        {KAFKA_DESCRIBE_CLUSTER, "DescribeCluster", 0, 2, 0, TABLES(describe_cluster)},
        {KAFKA_UNREGISTER_BROKER, "UnregisterBroker", 0, 0, 0, TABLES(unregister_broker)},
        {KAFKA_CONSUMER_GROUP_DESCRIBE, "ConsumerGroupDescribe", 0, 0, 0,
         TABLES(consumer_group_describe)},
        {KAFKA_DESCRIBE_TOPIC_PARTITIONS, "DescribeTopicPartitions", 0, 0, 0,
         TABLES(describe_topic_partitions)},
        {KAFKA_ADD_RAFT_VOTER, "AddRaftVoter", 0, 0, 0, TABLES(add_raft_voter)},
        {KAFKA_REMOVE_RAFT_VOTER, "RemoveRaftVoter", 0, 0, 0, TABLES(remove_raft_voter)},
        {KAFKA_UNREGISTER_CONTROLLER, "UnregisterController", 0, 0, 0,
         TABLES(unregister_controller)},
        /* New rows go last: a seed of the fuzzer names its message by position. */
        {KAFKA_ALTER_REPLICA_LOG_DIRS, "AlterReplicaLogDirs", 2, 2, 2, TABLES(alter_log_dirs)},
        {KAFKA_DESCRIBE_PRODUCERS, "DescribeProducers", 0, 0, 0, TABLES(describe_producers)},
        {KAFKA_LIST_TRANSACTIONS, "ListTransactions", 0, 0, 0, TABLES(list_transactions)},
        {KAFKA_DESCRIBE_TRANSACTIONS, "DescribeTransactions", 0, 0, 0,
         TABLES(describe_transactions)},
        {KAFKA_WRITE_TXN_MARKERS, "WriteTxnMarkers", 1, 1, 1, TABLES(write_txn_markers)},
        {KAFKA_DESCRIBE_SHARE_GROUP_OFFSETS, "DescribeShareGroupOffsets", 1, 1, 0,
         TABLES(describe_share_group_offsets)},
        {KAFKA_SHARE_GROUP_DESCRIBE, "ShareGroupDescribe", 1, 1, 0, consumer_group_describe_request,
         share_group_describe_response},
        {KAFKA_ALTER_SHARE_GROUP_OFFSETS, "AlterShareGroupOffsets", 0, 0, 0,
         TABLES(alter_share_group_offsets)},
};

const KafkaMessage *kafka_message_at(size_t i) {
        return i < MR_ELEMENTS(messages) ? &messages[i] : NULL;
}

const KafkaMessage *kafka_message(KafkaApi api) {
        for (size_t i = 0; i < MR_ELEMENTS(messages); i++)
                if (messages[i].api == api)
                        return &messages[i];
        return NULL;
}

CodecForm kafka_message_form(const KafkaMessage *message, int16_t version) {
        return (CodecForm){.version = version, .is_flexible = version >= message->flexible_since};
}

/* The client id keeps its old form in every version, so that any broker can read the header. */
static int header_encode(const KafkaMessage *message, CodecForm form, int32_t correlation,
                         const char *client_id, MrBuf *out, MrError *err) {
        static const CodecField client_id_fields[] = {{.name = "client_id", .type = CODEC_STRING},
                                                      {}};
        _cleanup_(mr_tree_freep) MrTree *tree = mr_tree_new_map();

        wire_write_int(out, 2, message->api);
        wire_write_int(out, 2, form.version);
        wire_write_int(out, 4, correlation);
        mr_tree_set_string(tree, "client_id", client_id);
        int r = codec_encode(client_id_fields, (CodecForm){}, tree, out, err);
        if (r >= 0 && form.is_flexible)
                wire_write_varuint(out, 0);
        return r;
}

int kafka_request_encode(const KafkaMessage *message, int16_t version, int32_t correlation,
                         const char *client_id, const MrTree *body, MrBuf *out, MrError *err) {
        _cleanup_(mr_buf_wipe) MrBuf frame = {};
        CodecForm form = kafka_message_form(message, version);

        int r = header_encode(message, form, correlation, client_id, &frame, err);
        if (r >= 0)
                r = codec_encode(message->request, form, body, &frame, err);
        if (r < 0)
                return mr_error_within(err, r, "%s", message->name);
        if (frame.size > WIRE_MESSAGE_MAX)
                return mr_fail(err, MR_INVALID, message->name, "is larger than %u bytes",
                               WIRE_MESSAGE_MAX);
        wire_write_int(out, 4, (int64_t) frame.size);
        mr_buf_append(out, frame.data, frame.size);
        return 0;
}

/* This client uses no tagged field of a header. */
static int header_skip_tags(WireReader *reader, MrError *err) {
        uint32_t n = 0, number = 0;
        WireReader span;

        int r = wire_read_varuint(reader, &n, err);
        for (uint32_t i = 0; r >= 0 && i < n; i++) {
                r = wire_read_varuint(reader, &number, err);
                if (r >= 0)
                        r = wire_read_varuint(reader, &number, err);
                if (r >= 0)
                        r = wire_read_span(reader, number, &span, err);
        }
        return r;
}

static int header_decode(const KafkaMessage *message, CodecForm form, int32_t correlation,
                         WireReader *reader, MrError *err) {
        int64_t number = 0;

        int r = wire_read_int(reader, 4, &number, err);
        if (r < 0)
                return r;
        if (number != correlation)
                return mr_fail(err, MR_INVALID, NULL, "answers request %lld instead of %d",
                               (long long) number, correlation);
        /* A client asks for versions before it knows any, so this header never changes. */
        if (!form.is_flexible || message->api == KAFKA_API_VERSIONS)
                return 0;
        return header_skip_tags(reader, err);
}

int kafka_response_decode(const KafkaMessage *message, int16_t version, int32_t correlation,
                          const void *data, size_t size, MrTree **ret, MrError *err) {
        CodecForm form = kafka_message_form(message, version);
        WireReader reader = WIRE_READER(data, size);

        int r = header_decode(message, form, correlation, &reader, err);
        if (r >= 0)
                r = codec_decode_filtered(message->response, form, message->filter, reader.at,
                                          reader.left, ret, err);
        return mr_error_within(err, r, "%s", message->name);
}
