#include "kafka/view/migration.h"

#include "internal/frozen-text.h"
#include "kafka/client/job.h"
#include "kafka/entities/entities.h"
#include "kafka/entities/subjects.h"
#include "kafka/trees.h"

#define SHORT_DIGEST 8
#define CONTROLLER_TIMEOUT_USEC 3000000U

struct KafkaCensus {
        KafkaJob job;
        KafkaEntities *entities;
        MrTree *input, *tree;
        KafkaSeen seen;
        void *userdata;
};

/* --- metadata */

/* Kafka's lists have no fixed order. */
static void digest_unordered(const MrTree *list, char ret[MR_DIGEST_MAX]) {
        _cleanup_(mr_tree_freep) MrTree *sorted = mr_tree_new_map();

        MR_TREE_EACH (item, list) {
                mr_tree_digest(item, ret);
                mr_tree_set(sorted, ret, NULL);
        }
        mr_tree_digest(sorted, ret);
}

static void add(KafkaCensus *census, const char *kind, const char *name, const MrTree *value) {
        char digest[MR_DIGEST_MAX];

        if (!name || !value)
                return;
        if (mr_tree_type(value) == MR_TREE_LIST)
                digest_unordered(value, digest);
        else
                mr_tree_digest(value, digest);
        mr_tree_set(mr_tree_need_map(mr_tree_need_map(census->tree, "digests"), kind), name,
                    mr_tree_new_string_n(digest, SHORT_DIGEST));
}

static KafkaCensus *answered(KafkaJob *job, const KafkaAnswer *answer) {
        KafkaCensus *census = job->owner;

        if (answer->err)
                tree_set_error(census->tree, "error", answer->err);
        return census;
}

static void on_entities(void *userdata, MrTree *take_result) {
        _cleanup_(mr_tree_freep) MrTree *result = take_result;
        const MrTree *topics = mr_tree_find(result, "found.Topic", false),
                     *acls = mr_tree_find(result, "found.ACL", false);
        KafkaCensus *census = userdata;

        tree_carry(census->tree, "error", result, "error");
        MR_TREE_EACH_IN (error, result, "errors")
                mr_tree_set_string(census->tree, "error", mr_tree_string(error));
        MR_TREE_EACH (topic, topics) {
                tree_carry(census->tree, "error", topic, "error");
                if (mr_tree_get(topic, "moving"))
                        mr_tree_set_string(census->tree, "moving", mr_tree_key(topics, topic_at));
                add(census, FROZEN_LISTED_CONFIG, mr_tree_key(topics, topic_at),
                    mr_tree_get(topic, "config"));
        }
        MR_TREE_EACH (acl, acls) {
                tree_carry(census->tree, "error", acl, "error");
                add(census, FROZEN_LISTED_ACL, mr_tree_key(acls, acl_at),
                    mr_tree_get(acl, "rules"));
        }
        kafka_job_release(&census->job);
}

/* Keeps the name, and a digest of the id and the replicas. Leaders change with each restart. */
static MrTree *reduce_topic(const MrTree *topic) {
        _cleanup_(mr_tree_freep) MrTree *lasting = mr_tree_new_map();
        MrTree *reduced = mr_tree_new_map();
        char digest[MR_DIGEST_MAX];

        tree_carry(lasting, "id", topic, "topic_id");
        MR_TREE_EACH_IN (partition, topic, "partitions")
                tree_carry(lasting, NUMBER_KEY(mr_tree_get_int(partition, "partition_index", 0)),
                           partition, "replica_nodes");
        mr_tree_digest(lasting, digest);
        tree_carry(reduced, "name", topic, "name");
        mr_tree_set_string(reduced, "digest", digest);
        return reduced;
}

static void on_topics(KafkaJob *job, const KafkaAnswer *answer) {
        KafkaCensus *census = answered(job, answer);

        add(census, FROZEN_LISTED_CLUSTER, "id", mr_tree_get(answer->response, "cluster_id"));
        MR_TREE_EACH_IN (topic, answer->response, "topics")
                add(census, FROZEN_LISTED_TOPIC, mr_tree_get_string(topic, "name"), topic);
}

static void on_passwords(KafkaJob *job, const KafkaAnswer *answer) {
        KafkaCensus *census = answered(job, answer);

        MR_TREE_EACH_IN (result, answer->response, "results")
                if (tree_count(result, "credential_infos") > 0)
                        add(census, FROZEN_LISTED_SCRAM, mr_tree_get_string(result, "user"),
                            mr_tree_get(result, "credential_infos"));
}

static void add_quota(KafkaCensus *census, const MrTree *entry) {
        static const char *const types[] = {"user", "client-id", "ip"};
        _cleanup_buf_ MrBuf name = {};

        for (size_t i = 0; i < MR_ELEMENTS(types); i++) {
                const MrTree *part =
                        mr_tree_element(mr_tree_get(entry, "entity"), "entity_type", types[i]);
                if (part)
                        mr_buf_printf(&name, "%s%s %.200s", name.size > 0 ? " with " : "", types[i],
                                      mr_tree_get_string(part, "entity_name") ?: "(default)");
        }
        add(census, FROZEN_LISTED_QUOTA, mr_buf_text(&name), mr_tree_get(entry, "values"));
}

static void on_quotas(KafkaJob *job, const KafkaAnswer *answer) {
        KafkaCensus *census = answered(job, answer);

        MR_TREE_EACH_IN (entry, answer->response, "entries")
                if (tree_count(entry, "values") > 0)
                        add_quota(census, entry);
}

static void on_options(KafkaJob *job, const KafkaAnswer *answer) {
        const MrTree *options = mr_tree_find(answer->response, "results[0].configs", false);
        KafkaCensus *census = answered(job, answer);

        MR_TREE_EACH (option, options)
                add(census, FROZEN_LISTED_OPTION, mr_tree_get_string(option, "name"),
                    mr_tree_get(option, "value"));
}

static void ask_metadata(KafkaJob *job) {
        static const CodecFilter filter = {.list = "topics", .reduce = reduce_topic};
        KafkaCensus *census = job->owner;

        kafka_job_ask(job, (KafkaRequest){KAFKA_METADATA, KAFKA_ANY, .filter = &filter}, on_topics);
        kafka_job_ask(job, (KafkaRequest){KAFKA_DESCRIBE_USER_SCRAM_CREDENTIALS, KAFKA_ANY},
                      on_passwords);
        kafka_job_ask(job, (KafkaRequest){KAFKA_DESCRIBE_CLIENT_QUOTAS, KAFKA_ANY}, on_quotas);
        kafka_job_ask(job, kafka_subject_of_scope("broker/")->describe(""), on_options);
        kafka_job_hold(job);
        census->entities = kafka_entities_describe(job->client, census->input, on_entities, census);
}

/* --- controllers */

static void on_versions(KafkaJob *job, const KafkaAnswer *answer) {
        const KafkaCensus *census = job->owner;

        if (answer->response)
                mr_tree_set_bool(mr_tree_need_map(census->tree, "migrating"), answer->context,
                                 mr_tree_get_bool(answer->response, "zk_migration_ready", false));
}

/* Only the leader answers without an error. */
static void on_quorum(KafkaJob *job, const KafkaAnswer *answer) {
        const KafkaCensus *census = job->owner;

        if (answer->response)
                tree_carry(mr_tree_set(census->tree, "quorum", kafka_view_quorum(answer->response)),
                           "high_watermark",
                           mr_tree_find(answer->response, "topics[0].partitions[0]", false),
                           "high_watermark");
}

static void on_registrations(KafkaJob *job, const KafkaAnswer *answer) {
        const KafkaCensus *census = job->owner;

        if (answer->response)
                mr_tree_set(census->tree, "controllers", kafka_view_controllers(answer->response));
}

static KafkaRequest to_controller(size_t index, KafkaRequest request) {
        request.target = (int32_t) index;
        request.timeout_usec = CONTROLLER_TIMEOUT_USEC;
        return request;
}

static void ask_controllers(KafkaJob *job) {
        const KafkaCensus *census = job->owner;

        MR_TREE_EACH (address, census->input) {
                KafkaRequest versions = kafka_subject_of_scope("feature/")->describe("");
                kafka_job_ask_with(job, to_controller(address_at, versions), on_versions,
                                   mr_tree_get_string(address, "node"));
                kafka_job_ask(job, to_controller(address_at, kafka_quorum_request()), on_quorum);
                kafka_job_ask(job, to_controller(address_at, kafka_controllers_request()),
                              on_registrations);
        }
}

/* --- both */

static void finish(KafkaJob *job) {
        KafkaCensus *census = job->owner;

        census->seen(census->userdata, TAKE(census->tree));
}

static KafkaCensus *begin(KafkaClient *client, const KafkaStage *stages, MrTree *take_input,
                          KafkaSeen seen, void *userdata) {
        KafkaCensus *census = mr_new(KafkaCensus, 1);

        *census = (KafkaCensus){
                .job = {.client = client, .owner = census, .finished = finish},
                .input = take_input,
                .tree = mr_tree_new_map(),
                .seen = seen,
                .userdata = userdata,
        };
        kafka_job_start(&census->job, stages);
        return census;
}

KafkaCensus *kafka_census_of_metadata(KafkaClient *client, bool with_acls, KafkaSeen seen,
                                      void *userdata) {
        static const KafkaStage stages[] = {{ask_metadata}, {}};
        MrTree *query = mr_tree_new_map();

        mr_tree_set_bool(query, "Topic", true);
        if (with_acls)
                mr_tree_set_bool(query, "ACL", true);
        return begin(client, stages, query, seen, userdata);
}

KafkaCensus *kafka_census_of_controllers(KafkaClient *client, const MrTree *addresses,
                                         KafkaSeen seen, void *userdata) {
        static const KafkaStage stages[] = {{ask_controllers}, {}};

        return begin(client, stages, mr_tree_copy(addresses), seen, userdata);
}

KafkaCensus *kafka_census_free(KafkaCensus *census) {
        if (!census)
                return NULL;
        kafka_entities_free(census->entities);
        kafka_job_done(&census->job);
        mr_tree_free(census->input);
        mr_tree_free(census->tree);
        free(census);
        return NULL;
}
