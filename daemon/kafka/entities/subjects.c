#include "kafka/entities/subjects.h"

#include <math.h>
#include <string.h>

#include "kafka/configs.h"
#include "kafka/wire/errors.h"

#define MATCH_NAME 0
#define MATCH_DEFAULT 1
#define UPGRADE 1
#define ELECTION_UNCLEAN 1
#define TIMEOUT_MS 15000

/* The first error of the response or of any entry in its lists. */
static int check_all(const MrTree *response, KafkaFailure *failure) {
        int r = kafka_failure_check(response, failure);

        MR_TREE_EACH (list, response)
                for (size_t i = 0; r >= 0 && i < mr_tree_size(list); i++)
                        r = kafka_failure_check(mr_tree_at(list, i), failure);
        return r;
}

static int64_t number_or(const char *text, int64_t otherwise) {
        int64_t number;

        return text && mr_parse_int(text, &number) == 0 ? number : otherwise;
}

/* --- options and logger levels */

static KafkaRequest describe_configs(int64_t type, const char *broker) {
        MrTree *body = mr_tree_new_map();

        configs_add_resource(body, type, broker);
        return (KafkaRequest){KAFKA_DESCRIBE_CONFIGS, (int32_t) number_or(broker, KAFKA_ANY), body,
                              .check = check_all};
}

/* The broker itself gets the request, because it validates the values against its own. */
static KafkaRequest alter_configs(int64_t type, const char *broker, const MrTree *changes) {
        MrTree *body = mr_tree_new_map(), *resource = configs_add_resource(body, type, broker);

        MR_TREE_EACH (value, changes)
                configs_add_change(resource, mr_tree_key(changes, value_at), mr_tree_string(value));
        return (KafkaRequest){KAFKA_INCREMENTAL_ALTER_CONFIGS,
                              (int32_t) number_or(broker, KAFKA_CONTROLLER), body,
                              .check = check_all};
}

static KafkaRequest describe_options(const char *broker) {
        KafkaRequest request = describe_configs(CONFIGS_OF_BROKER, broker);

        /* They show what a broker falls back to without an override. */
        mr_tree_set_bool(request.take_body, "include_synonyms", *broker);
        return request;
}

static void keep_options(const MrTree *response, const char *broker, MrTree *view) {
        const MrTree *configs = mr_tree_find(response, "results[0].configs", false);

        if (*broker)
                kafka_view_configs(configs, broker, view);
        else
                kafka_view_defaults(configs, broker, view);
}

static KafkaRequest alter_options(const char *broker, const MrTree *changes) {
        return alter_configs(CONFIGS_OF_BROKER, broker, changes);
}

static KafkaRequest describe_loggers(const char *broker) {
        return describe_configs(CONFIGS_OF_LOGGERS, broker);
}

static void keep_loggers(const MrTree *response, const char *broker, MrTree *view) {
        kafka_view_loggers(mr_tree_find(response, "results[0].configs", false), broker, view);
}

static KafkaRequest alter_loggers(const char *broker, const MrTree *changes) {
        return alter_configs(CONFIGS_OF_LOGGERS, broker, changes);
}

/* --- quotas of one user. "" is the default user. */

static KafkaRequest describe_quotas(const char *user) {
        MrTree *body = mr_tree_new_map(),
               *component = tree_add_named(body, "components", "entity_type", "user");

        mr_tree_set_int(component, "match_type", *user ? MATCH_NAME : MATCH_DEFAULT);
        mr_tree_set_string(component, "match", *user ? user : NULL);
        mr_tree_set_bool(body, "strict", true);
        return (KafkaRequest){KAFKA_DESCRIBE_CLIENT_QUOTAS, KAFKA_ANY, body, .is_optional = true};
}

static void keep_quotas(const MrTree *response, const char *user, MrTree *view) {
        mr_tree_set(mr_tree_need_map(view, "quotas"), user, kafka_view_quotas(response));
}

/* Without a text, it removes the quota. */
static void add_quota_change(MrTree *entry, const char *key, const char *text) {
        const double number = text ? strtod(text, NULL) : 0;
        MrTree *change = tree_add_named(entry, "ops", "key", key);

        mr_tree_set(change, "value", mr_tree_new_real(isnan(number) ? 0 : number));
        mr_tree_set_bool(change, "remove", !text);
}

static KafkaRequest alter_quotas(const char *user, const MrTree *changes) {
        MrTree *body = mr_tree_new_map(), *entry = tree_add(body, "entries");

        mr_tree_set(tree_add_named(entry, "entity", "entity_type", "user"), "entity_name",
                    *user ? mr_tree_new_string(user) : NULL);
        MR_TREE_EACH (value, changes)
                add_quota_change(entry, mr_tree_key(changes, value_at), mr_tree_string(value));
        return (KafkaRequest){KAFKA_ALTER_CLIENT_QUOTAS, KAFKA_CONTROLLER, body,
                              .check = check_all};
}

/* --- the rates of all producers. A key is an entity, as in the view. */

static KafkaRequest describe_producers(const char *broker _unused_) {
        return (KafkaRequest){KAFKA_DESCRIBE_CLIENT_QUOTAS, KAFKA_ANY};
}

static void keep_producers(const MrTree *response, const char *broker _unused_, MrTree *view) {
        mr_tree_set(view, "producers", kafka_view_producers(response));
}

/* A broker without an authorizer must not fail the view. */
static int accept_any(const MrTree *response _unused_, KafkaFailure *failure _unused_) {
        return 0;
}

/* The rules that allow any operation on any topic. */
static KafkaRequest describe_writers(const char *broker _unused_) {
        return (KafkaRequest){
                KAFKA_DESCRIBE_ACLS, KAFKA_ANY,
                mr_json_parse("{\"resource_type_filter\": 2, \"pattern_type_filter\": 1, "
                              "\"operation\": 1, \"permission_type\": 3, "
                              "\"resource_name_filter\": null, \"principal_filter\": null, "
                              "\"host_filter\": null}"),
                .check = accept_any};
}

static void keep_writers(const MrTree *response, const char *broker _unused_, MrTree *view) {
        if (mr_tree_get_int(response, "error_code", 0) == 0)
                mr_tree_set(view, "writers", kafka_view_writers(response));
}

static KafkaRequest alter_producers(const char *broker _unused_, const MrTree *changes) {
        MrTree *body = mr_tree_new_map();

        MR_TREE_EACH (value, changes) {
                _cleanup_(mr_tree_freep) MrTree *entity =
                        mr_json_parse(mr_tree_key(changes, value_at));
                MrTree *entry = tree_add(body, "entries");
                MR_TREE_EACH (name, entity)
                        mr_tree_set(tree_add_named(entry, "entity", "entity_type",
                                                   mr_tree_key(entity, name_at)),
                                    "entity_name", mr_tree_copy(name));
                add_quota_change(entry, "producer_byte_rate", mr_tree_string(value));
        }
        return (KafkaRequest){KAFKA_ALTER_CLIENT_QUOTAS, KAFKA_CONTROLLER, body,
                              .check = check_all};
}

/* --- features */

static KafkaRequest describe_features(const char *broker _unused_) {
        MrTree *body = mr_tree_new_map();

        mr_tree_set_string(body, "client_software_name", "millrace");
        mr_tree_set_string(body, "client_software_version", MILLRACE_VERSION);
        return (KafkaRequest){KAFKA_API_VERSIONS, KAFKA_ANY, body};
}

static void keep_features(const MrTree *response, const char *broker _unused_, MrTree *view) {
        mr_tree_set(view, "features", kafka_view_features(response));
}

/* A removed controller stays registered with its last release, and that caps every feature. */
static int explain_feature(int r, MrError *err) {
        const char *at = err && err->message ? strstr(err->message, ". Controller ") : NULL;
        size_t n = at ? strspn(at + strlen(". Controller "), "0123456789") : 0;

        if (r >= 0 || n == 0 || !strstr(at, "only supports versions"))
                return r;
        _cleanup_error_ MrError before = MR_ERROR_INIT;
        mr_error_move(&before, err);
        return mr_fail(err, before.kind, NULL,
                       "%s; controller %.*s is still registered with an older release: run it with "
                       "the current release until the feature is raised, then remove it",
                       before.message, (int) n, at + strlen(". Controller "));
}

static int check_features(const MrTree *response, KafkaFailure *failure) {
        return explain_feature(check_all(response, failure), &failure->err);
}

static KafkaRequest alter_features(const char *broker _unused_, const MrTree *changes) {
        MrTree *body = mr_tree_new_map();

        mr_tree_set_int(body, "timeout_ms", TIMEOUT_MS);
        MR_TREE_EACH (level, changes) {
                MrTree *update = tree_add_named(body, "feature_updates", "feature",
                                                mr_tree_key(changes, level_at));
                mr_tree_set_int(update, "max_version_level", number_or(mr_tree_string(level), 0));
                mr_tree_set_int(update, "upgrade_type", UPGRADE);
        }
        return (KafkaRequest){KAFKA_UPDATE_FEATURES, KAFKA_CONTROLLER, body,
                              .check = check_features};
}

/* --- voters */

/* A partition with an error has zeros in its other fields, which would look like leader 0. */
static int check_quorum(const MrTree *response, KafkaFailure *failure) {
        const MrTree *topic = mr_tree_at(mr_tree_get(response, "topics"), 0);
        const MrTree *partition = mr_tree_at(mr_tree_get(topic, "partitions"), 0);

        int r = kafka_failure_check(response, failure);
        if (r >= 0 && !partition)
                r = mr_fail(&failure->err, MR_TRANSIENT, NULL,
                            "the broker does not report the quorum");
        return r < 0 ? r : kafka_failure_check(partition, failure);
}

KafkaRequest kafka_quorum_request(void) {
        MrTree *body = mr_tree_new_map();
        MrTree *topic = tree_add_named(body, "topics", "topic_name", "__cluster_metadata");

        mr_tree_set_int(tree_add(topic, "partitions"), "partition_index", 0);
        return (KafkaRequest){KAFKA_DESCRIBE_QUORUM, KAFKA_ANY, body, .is_optional = true,
                              .check = check_quorum};
}

static KafkaRequest describe_voters(const char *broker _unused_) {
        return kafka_quorum_request();
}

static void keep_voters(const MrTree *response, const char *broker _unused_, MrTree *view) {
        mr_tree_set(view, "quorum", kafka_view_quorum(response));
        kafka_view_members(response, view);
}

/* "LISTENER://HOST:PORT" */
static void add_listener(MrTree *body, const char *text) {
        MrTree *listener = mr_tree_append(mr_tree_need_list(body, "listeners"), mr_tree_new_map());
        const char *host = strstr(text, "://"), *colon = strrchr(text, ':');
        int64_t port = 0;

        if (!host || colon < host + 3 || mr_parse_int(colon + 1, &port) < 0)
                return;
        _cleanup_free_ char *name = mr_strndup(text, (size_t) (host - text)),
                            *address = mr_strndup(host + 3, (size_t) (colon - host - 3));
        mr_tree_set_string(listener, "name", name);
        mr_tree_set_string(listener, "host", address);
        mr_tree_set_int(listener, "port", port);
}

/* "ID/DIRECTORY" */
static MrTree *voter_body(const char *key) {
        _cleanup_free_ char *id = mr_strndup(key, strcspn(key, "/"));
        const char *slash = strchr(key, '/');
        MrTree *body = mr_tree_new_map();

        mr_tree_set_int(body, "voter_id", number_or(id, -1));
        mr_tree_set_string(body, "voter_directory_id", slash ? slash + 1 : "");
        return body;
}

static KafkaRequest add_voter(const char *key, const char *listener) {
        MrTree *body = voter_body(key);

        mr_tree_set_int(body, "timeout_ms", TIMEOUT_MS);
        add_listener(body, listener);
        return (KafkaRequest){KAFKA_ADD_RAFT_VOTER, KAFKA_CONTROLLER, body};
}

static KafkaRequest remove_voter(const char *key) {
        return (KafkaRequest){KAFKA_REMOVE_RAFT_VOTER, KAFKA_CONTROLLER, voter_body(key)};
}

/* --- registrations */

static KafkaRequest describe_registrations(const char *broker _unused_) {
        MrTree *body = mr_tree_new_map();

        mr_tree_set_bool(body, "include_fenced_brokers", true);
        return (KafkaRequest){KAFKA_DESCRIBE_CLUSTER, KAFKA_ANY, body};
}

static void keep_registrations(const MrTree *response, const char *broker _unused_, MrTree *view) {
        mr_tree_set(view, "registrations", kafka_view_registrations(response));
}

/* Kafka 3 does not list fenced brokers, so one may be unregistered twice. */
static int check_unregistered(const MrTree *response, KafkaFailure *failure) {
        return kafka_error_code(response) == KAFKA_NOT_REGISTERED
                       ? 0
                       : kafka_failure_check(response, failure);
}

/* The key is "3" for a broker and "controller-3" for a controller. */
static KafkaRequest unregister(const char *key) {
        const char *dash = strrchr(key, '-');
        MrTree *body = mr_tree_new_map();

        mr_tree_set_int(body, dash ? "controller_id" : "broker_id",
                        number_or(dash ? dash + 1 : key, -1));
        return (KafkaRequest){dash ? KAFKA_UNREGISTER_CONTROLLER : KAFKA_UNREGISTER_BROKER,
                              KAFKA_CONTROLLER, body, .check = check_unregistered};
}

/* --- log directories */

static KafkaRequest describe_log_dirs(const char *broker) {
        return (KafkaRequest){KAFKA_DESCRIBE_LOG_DIRS, (int32_t) number_or(broker, KAFKA_ANY)};
}

static void keep_log_dirs(const MrTree *response, const char *broker, MrTree *view) {
        mr_tree_set(mr_tree_need_map(view, "log_dirs"), broker, kafka_view_log_dirs(response));
}

/* With an empty list of topics, the response has only the directories. */
static KafkaRequest describe_space(const char *broker) {
        MrTree *body = mr_tree_new_map();

        mr_tree_need_list(body, "topics");
        return (KafkaRequest){KAFKA_DESCRIBE_LOG_DIRS, (int32_t) number_or(broker, KAFKA_ANY),
                              body};
}

/* --- moving replicas */

/* The name of a topic may look like the id of a broker. */
static KafkaRequest alter_topic(const char *topic, const MrTree *changes) {
        KafkaRequest request = alter_configs(CONFIGS_OF_TOPIC, topic, changes);

        request.target = KAFKA_CONTROLLER;
        return request;
}

static KafkaRequest describe_reassignments(const char *broker _unused_) {
        return (KafkaRequest){KAFKA_LIST_PARTITION_REASSIGNMENTS, KAFKA_CONTROLLER};
}

/* A move may end just before it is cancelled. */
static int check_reassignments(const MrTree *response, KafkaFailure *failure) {
        int r = kafka_failure_check(response, failure);

        MR_TREE_EACH_IN (topic, response, "responses")
                MR_TREE_EACH_IN (partition, topic, "partitions")
                        if (r >= 0 && kafka_error_code(partition) != KAFKA_NO_REASSIGNMENT)
                                r = kafka_failure_check(partition, failure);
        return r;
}

static KafkaRequest alter_reassignments(const char *name, const MrTree *changes) {
        MrTree *body = mr_tree_new_map(), *topic = tree_add_named(body, "topics", "name", name);

        MR_TREE_EACH (value, changes) {
                MrTree *partition = tree_add(topic, "partitions");
                mr_tree_set_int(partition, "partition_index",
                                number_or(mr_tree_key(changes, value_at), -1));
                mr_tree_set(partition, "replicas", mr_json_parse(mr_tree_string(value)));
        }
        return (KafkaRequest){KAFKA_ALTER_PARTITION_REASSIGNMENTS, KAFKA_CONTROLLER, body,
                              .check = check_reassignments};
}

/* The result for a partition is not checked: its preferred leader may lead by now, or be down. */
static KafkaRequest elect_leaders(const char *name, const MrTree *changes) {
        MrTree *body = mr_tree_new_map(),
               *topic = tree_add_named(body, "topic_partitions", "topic", name);

        for (size_t i = 0; i < mr_tree_size(changes); i++)
                mr_tree_append(mr_tree_need_list(topic, "partitions"),
                               mr_tree_new_int(number_or(mr_tree_key(changes, i), -1)));
        return (KafkaRequest){KAFKA_ELECT_LEADERS, KAFKA_CONTROLLER, body};
}

/* The same for many topics. The value is {TOPIC: [INDEX…]} as JSON. */
static KafkaRequest elect_in_topics(const char *broker _unused_, const MrTree *changes) {
        _cleanup_(mr_tree_freep) MrTree *topics =
                mr_json_parse(mr_tree_get_string(changes, "preferred"));
        MrTree *body = mr_tree_new_map();

        /* Without a list, Kafka would elect in all topics. */
        (void) mr_tree_need_list(body, "topic_partitions");
        MR_TREE_EACH (indexes, topics)
                mr_tree_set(tree_add_named(body, "topic_partitions", "topic",
                                           mr_tree_key(topics, indexes_at)),
                            "partitions", mr_tree_copy(indexes));
        return (KafkaRequest){KAFKA_ELECT_LEADERS, KAFKA_CONTROLLER, body};
}

/* Kafka takes the first replica that runs. A partition that still has no leader is asked again. */
static KafkaRequest elect_survivors(const char *name, const MrTree *changes) {
        KafkaRequest request = elect_leaders(name, changes);

        mr_tree_set_int(request.take_body, "election_type", ELECTION_UNCLEAN);
        return request;
}

/* A broker that does not have the replica yet says so, but creates it in that directory later. */
static int check_directories(const MrTree *response, KafkaFailure *failure) {
        int r = 0;

        MR_TREE_EACH_IN (topic, response, "results")
                MR_TREE_EACH_IN (partition, topic, "partitions")
                        if (r >= 0 && kafka_error_code(partition) != KAFKA_REPLICA_NOT_AVAILABLE)
                                r = kafka_failure_check(partition, failure);
        return r;
}

static MrTree *need_named(MrTree *map, const char *list, const char *key, const char *name) {
        return mr_tree_element(mr_tree_get(map, list), key, name)
                       ?: tree_add_named(map, list, key, name);
}

/* A key is "TOPIC-PARTITION", and its value is a log directory. */
static KafkaRequest alter_directories(const char *broker, const MrTree *changes) {
        MrTree *body = mr_tree_new_map();

        MR_TREE_EACH (path, changes) {
                const char *key = mr_tree_key(changes, path_at), *dash = strrchr(key, '-');
                if (!dash || !mr_tree_string(path))
                        continue;
                _cleanup_free_ char *name = mr_strndup(key, (size_t) (dash - key));
                MrTree *dir = need_named(body, "dirs", "path", mr_tree_string(path));
                mr_tree_append(
                        mr_tree_need_list(need_named(dir, "topics", "name", name), "partitions"),
                        mr_tree_new_int(number_or(dash + 1, -1)));
        }
        return (KafkaRequest){KAFKA_ALTER_REPLICA_LOG_DIRS, (int32_t) number_or(broker, KAFKA_ANY),
                              body, .check = check_directories};
}

static const KafkaSubjectRow rows[] = {
        {"broker", NULL, 0, true, describe_options, keep_options, alter_options},
        {"logger", "loggers", KAFKA_ASK_LOGGERS, true, describe_loggers, keep_loggers,
         alter_loggers},
        {"quota", "quotas", KAFKA_ASK_QUOTAS, false, describe_quotas, keep_quotas, alter_quotas},
        {"producers", "producers", KAFKA_ASK_PRODUCERS, false, describe_producers, keep_producers,
         alter_producers},
        {"feature", "features", KAFKA_ASK_FEATURES, false, describe_features, keep_features,
         alter_features},
        {"voter", NULL, 0, false, describe_voters, keep_voters, .create = add_voter,
         .remove = remove_voter},
        {"registration", "registrations", KAFKA_ASK_REGISTRATIONS, false, describe_registrations,
         keep_registrations, .remove = unregister},
        {NULL, "log_dirs", KAFKA_ASK_LOG_DIRS, true, describe_log_dirs, keep_log_dirs},
        {NULL, "space", KAFKA_ASK_SPACE, true, describe_space, kafka_view_space},
        {NULL, "topic_bytes", KAFKA_ASK_TOPIC_BYTES, true, describe_log_dirs,
         kafka_view_topic_bytes},
        {NULL, "replicas", KAFKA_ASK_REPLICAS, true, describe_log_dirs, kafka_view_sizes},
        {"reassignment", "replicas", KAFKA_ASK_REPLICAS, false, describe_reassignments,
         kafka_view_reassignments, alter_reassignments},
        {"directory", "replicas", KAFKA_ASK_REPLICAS, .alter = alter_directories},
        {"leader", "replicas", KAFKA_ASK_REPLICAS, .alter = elect_leaders},
        {"leaders", "leaders", KAFKA_ASK_LEADERS, .alter = elect_in_topics},
        {NULL, "writers", KAFKA_ASK_WRITERS, false, describe_writers, keep_writers},
        {NULL, "writes", KAFKA_ASK_WRITES},
        {NULL, "stored", KAFKA_ASK_STORED},
        {"survivor", "stranded", KAFKA_ASK_STRANDED, .alter = elect_survivors},
        {"topic", "replicas", KAFKA_ASK_REPLICAS, .alter = alter_topic},
};

const KafkaSubjectRow *kafka_subject_at(size_t i) {
        return i < MR_ELEMENTS(rows) ? &rows[i] : NULL;
}

unsigned kafka_question_flag(const char *question) {
        for (size_t i = 0; i < MR_ELEMENTS(rows); i++)
                if (mr_streq(rows[i].question, question))
                        return rows[i].flag;
        return 0;
}

const KafkaSubjectRow *kafka_subject_of_scope(const char *scope) {
        for (size_t i = 0; scope && i < MR_ELEMENTS(rows); i++)
                if (rows[i].scope && mr_starts_with(scope, rows[i].scope) &&
                    scope[strlen(rows[i].scope)] == '/')
                        return &rows[i];
        return NULL;
}
