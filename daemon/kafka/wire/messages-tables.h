#pragma once

/* The field tables of the messages, and the macros that write them. */

#include "kafka/wire/messages.h"

/* clang-format off */
#define FIELD(n, t) .name = (n), .type = (t)
#define BOOL(n) FIELD(n, CODEC_BOOL)
#define INT8(n) FIELD(n, CODEC_INT8)
#define INT16(n) FIELD(n, CODEC_INT16)
#define UINT16(n) FIELD(n, CODEC_UINT16)
#define INT32(n) FIELD(n, CODEC_INT32)
#define INT64(n) FIELD(n, CODEC_INT64)
#define FLOAT64(n) FIELD(n, CODEC_FLOAT64)
#define UUID(n) FIELD(n, CODEC_UUID)
#define STRING(n) FIELD(n, CODEC_STRING)
#define BYTES(n) FIELD(n, CODEC_BYTES)
#define INT32S(n) INT32(n), .is_list = true
#define STRINGS(n) STRING(n), .is_list = true
#define STRUCTS(n, f) FIELD(n, CODEC_STRUCT), .is_list = true, .fields = (f)
#define STRUCT(n, f) FIELD(n, CODEC_STRUCT), .fields = (f)
#define EXPLICIT_NULL .is_nullable = true, .is_required = true
#define LENIENT .is_lenient = true
#define SINCE(v) .since = (v)
#define UNTIL(v) .until = (v)
#define NULLABLE(v) .is_nullable = true, .null_since = (v)
#define TAG(n) .is_tagged = true, .tag = (n)
#define FALLBACK(v) .fallback = (v)
/* clang-format on */

extern const CodecField metadata_request[], metadata_response[];
extern const CodecField sasl_handshake_request[], sasl_handshake_response[];
extern const CodecField api_versions_request[], api_versions_response[];
extern const CodecField describe_configs_request[], describe_configs_response[];
extern const CodecField alter_log_dirs_request[], alter_log_dirs_response[];
extern const CodecField describe_log_dirs_request[], describe_log_dirs_response[];
extern const CodecField sasl_authenticate_request[], sasl_authenticate_response[];
extern const CodecField incremental_alter_configs_request[], incremental_alter_configs_response[];
extern const CodecField describe_client_quotas_request[], describe_client_quotas_response[];
extern const CodecField alter_client_quotas_request[], alter_client_quotas_response[];
extern const CodecField describe_user_scram_credentials_request[],
        describe_user_scram_credentials_response[];
extern const CodecField alter_user_scram_credentials_request[],
        alter_user_scram_credentials_response[];
extern const CodecField describe_quorum_request[], describe_quorum_response[];
extern const CodecField update_features_request[], update_features_response[];
extern const CodecField add_raft_voter_request[], add_raft_voter_response[];
extern const CodecField remove_raft_voter_request[], remove_raft_voter_response[];
extern const CodecField unregister_broker_request[], unregister_broker_response[];
extern const CodecField unregister_controller_request[], unregister_controller_response[];
extern const CodecField describe_cluster_request[], describe_cluster_response[];
extern const CodecField create_topics_request[], create_topics_response[];
extern const CodecField delete_topics_request[], delete_topics_response[];
extern const CodecField create_partitions_request[], create_partitions_response[];
extern const CodecField describe_topic_partitions_request[], describe_topic_partitions_response[];
extern const CodecField alter_partition_reassignments_request[],
        alter_partition_reassignments_response[];
extern const CodecField list_partition_reassignments_request[],
        list_partition_reassignments_response[];
extern const CodecField elect_leaders_request[], elect_leaders_response[];
extern const CodecField describe_acls_request[], describe_acls_response[];
extern const CodecField create_acls_request[], create_acls_response[];
extern const CodecField delete_acls_request[], delete_acls_response[];
extern const CodecField find_coordinator_request[], find_coordinator_response[];
extern const CodecField list_groups_request[], list_groups_response[];
extern const CodecField describe_groups_request[], describe_groups_response[];
extern const CodecField consumer_group_describe_request[], consumer_group_describe_response[];
extern const CodecField delete_groups_request[], delete_groups_response[];
extern const CodecField list_offsets_request[], list_offsets_response[];
extern const CodecField offset_commit_request[], offset_commit_response[];
extern const CodecField offset_fetch_request[], offset_fetch_response[];
extern const CodecField describe_producers_request[], describe_producers_response[];
extern const CodecField list_transactions_request[], list_transactions_response[];
extern const CodecField describe_transactions_request[], describe_transactions_response[];
extern const CodecField write_txn_markers_request[], write_txn_markers_response[];
extern const CodecField describe_share_group_offsets_request[],
        describe_share_group_offsets_response[];
extern const CodecField share_group_describe_response[];
extern const CodecField alter_share_group_offsets_request[], alter_share_group_offsets_response[];
