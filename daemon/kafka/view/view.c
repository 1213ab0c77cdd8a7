/* Reads a view: Metadata first, then all subjects side by side, then each topic's minimum.
 * Reassignments and the ends of logs follow if a replica is out of sync. */

#include "base/clock.h"
#include "kafka/client/job.h"
#include "kafka/configs.h"
#include "kafka/entities/subjects.h"
#include "kafka/entities/topic.h"
#include "kafka/view/hanging.h"
#include "kafka/view/layout.h"
#include "kafka/view/stranded.h"
#include "kafka/view/survey.h"
#include "kafka/view/writes.h"
#include "kafka/wire/errors.h"

#define ENDPOINT_OF_CONTROLLERS 2
#define TOPICS_A_REQUEST 500U
#define BROKER_TIMEOUT_USEC 3000000U
#define WRITES_WINDOW_MS (INT64_C(24) * 3600 * 1000)
#define MINIMUM "min.insync.replicas"
#define REMOTE "remote.storage.enable"

struct KafkaView {
        KafkaJob job;
        unsigned also;
        KafkaSeen seen;
        void *userdata;
        MrTree *metadata, *minimums, *lagging, *users, *tree;
        KafkaSurvey *survey;
        KafkaWindow window;
        char *error;
};

static void finish(KafkaJob *job) {
        KafkaView *view = job->owner;
        MrTree *tree = view->error ? mr_tree_new_map() : TAKE(view->tree);
        _cleanup_(mr_tree_freep) MrTree *behind = kafka_view_behind(view->lagging);

        if (view->error)
                mr_tree_set_string(tree, "error", view->error);
        else if (view->also & KAFKA_ASK_REPLICAS)
                kafka_view_replicas(view->metadata, view->minimums, tree);
        if (!view->error && view->also & KAFKA_ASK_LEADERS)
                mr_tree_set(tree, "leaders", kafka_view_leaders(view->metadata));
        if (!view->error && mr_tree_size(behind) > 0)
                mr_tree_set(tree, "behind", TAKE(behind));
        view->seen(view->userdata, tree);
}

static bool has_failed(KafkaView *view, const MrError *err) {
        if (err && !view->error) {
                view->error = mr_error_text(err);
                kafka_job_stop(&view->job);
        }
        return err;
}

static void on_aborted(KafkaJob *job, const MrError *err) {
        (void) has_failed(job->owner, err);
        finish(job);
}

static const MrTree *set_partitions(KafkaView *view, const MrTree *reassignments) {
        MrTree *partitions = kafka_view_partitions(view->metadata, view->minimums, reassignments);

        mr_tree_set(view->tree, "partitions", partitions);
        return partitions;
}

/* Without an answer, a new replica counts as out of sync. */
static void on_reassignments(KafkaJob *job, const KafkaAnswer *answer) {
        _cleanup_(mr_tree_freep) MrTree *seen = mr_tree_new_map();

        kafka_view_reassignments(answer->response, "", seen);
        if (tree_count(seen, "reassignments") > 0)
                set_partitions(job->owner, mr_tree_get(seen, "reassignments"));
}

/* In Metadata, a replica that an administrator is adding looks like one that fell behind. */
static void count_partitions(KafkaJob *job) {
        KafkaView *view = job->owner;
        const MrTree *known = mr_tree_get(view->tree, "reassignments"),
                     *behind = mr_tree_get(set_partitions(view, known), "not_in_sync");

        for (size_t i = 0; !known && i < mr_tree_size(behind); i++)
                if (mr_tree_get(mr_tree_get(view->tree, "brokers"), mr_tree_key(behind, i)))
                        return kafka_job_ask(job,
                                             (KafkaRequest){KAFKA_LIST_PARTITION_REASSIGNMENTS,
                                                            KAFKA_CONTROLLER,
                                                            .timeout_usec = BROKER_TIMEOUT_USEC},
                                             on_reassignments);
}

/* Without a topic's minimum any broker would seem free to stop, so an error fails the whole view.
 * Only a topic that was just deleted may be missing. */
static int check_minimums(const MrTree *response, KafkaFailure *failure) {
        MR_TREE_EACH_IN (result, response, "results")
                if (kafka_error_code(result) != KAFKA_OK &&
                    kafka_error_code(result) != KAFKA_UNKNOWN_TOPIC)
                        return kafka_failure_check(result, failure);
        return 0;
}

static const char *value_of(const MrTree *result, const char *option) {
        return mr_tree_get_string(mr_tree_element(mr_tree_get(result, "configs"), "name", option),
                                  "value");
}

static void on_minimums(KafkaJob *job, const KafkaAnswer *answer) {
        KafkaView *view = job->owner;

        (void) has_failed(view, answer->err);
        MR_TREE_EACH_IN (result, answer->response, "results") {
                const char *topic = mr_tree_get_string(result, "resource_name"),
                           *value = value_of(result, MINIMUM);
                int64_t minimum;
                if (view->also & KAFKA_ASK_REPLICAS)
                        kafka_view_topic_options(result, view->tree);
                if (value && mr_parse_int(value, &minimum) == 0)
                        mr_tree_set_int(view->minimums, topic, minimum);
                if (mr_streq(value_of(result, REMOTE), "true"))
                        mr_tree_set_bool(mr_tree_need_map(view->tree, "remote_topics"), topic,
                                         true);
        }
}

/* The next topics of a stage, which repeats until it has had all. NULL if there are none. */
static MrTree *next_topics(KafkaJob *job) {
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map();
        const MrTree *topics = mr_tree_get(((KafkaView *) job->owner)->metadata, "topics");

        for (size_t n = 0; n < TOPICS_A_REQUEST && job->cursor < mr_tree_size(topics); n++) {
                const char *name = mr_tree_get_string(mr_tree_at(topics, job->cursor++), "name");
                if (name)
                        configs_add_resource(body, CONFIGS_OF_TOPIC, name);
        }
        if (job->cursor < mr_tree_size(topics))
                kafka_job_repeat(job, 0);
        return mr_tree_size(body) > 0 ? TAKE(body) : NULL;
}

static void add_keys(const KafkaView *view, MrTree *resource) {
        MrTree *keys = mr_tree_need_list(resource, "configuration_keys");

        mr_tree_append(keys, mr_tree_new_string(MINIMUM));
        mr_tree_append(keys, mr_tree_new_string(REMOTE));
        if (!(view->also & KAFKA_ASK_REPLICAS))
                return;
        mr_tree_append(keys, mr_tree_new_string("leader.replication.throttled.replicas"));
        mr_tree_append(keys, mr_tree_new_string("follower.replication.throttled.replicas"));
}

static void ask_minimums(KafkaJob *job) {
        MrTree *body = next_topics(job);
        const MrTree *resources = mr_tree_get(body, "resources");

        for (size_t i = 0; i < mr_tree_size(resources); i++)
                add_keys(job->owner, mr_tree_at(resources, i));
        if (body)
                kafka_job_ask(job,
                              (KafkaRequest){KAFKA_DESCRIBE_CONFIGS, KAFKA_ANY, body,
                                             .check = check_minimums},
                              on_minimums);
}

static void on_stored(KafkaJob *job, const KafkaAnswer *answer) {
        KafkaView *view = job->owner;

        (void) has_failed(view, answer->err);
        MR_TREE_EACH_IN (result, answer->response, "results")
                MR_TREE_EACH_IN (entry, result, "configs")
                        tree_carry(mr_tree_need_map(mr_tree_get(view->tree, "stored"),
                                                    mr_tree_get_string(result, "resource_name")),
                                   mr_tree_get_string(entry, "name"), entry, "value");
}

static void ask_stored(KafkaJob *job) {
        const KafkaView *view = job->owner;

        if (!(view->also & KAFKA_ASK_STORED))
                return;
        MrTree *body = next_topics(job);
        mr_tree_need_map(view->tree, "stored");
        if (body)
                kafka_job_ask(job,
                              (KafkaRequest){KAFKA_DESCRIBE_CONFIGS, KAFKA_ANY, body,
                                             .check = check_minimums, .filter = &topic_own_configs},
                              on_stored);
}

static void on_subject(KafkaJob *job, const KafkaAnswer *answer) {
        const KafkaSubjectRow *row = answer->context;
        KafkaView *view = job->owner;

        if (answer->response)
                row->keep(answer->response, answer->target < 0 ? "" : NUMBER_KEY(answer->target),
                          view->tree);
        if (!row->is_of_broker)
                (void) has_failed(view, answer->err);
}

static void ask_subject(KafkaJob *job, const KafkaSubjectRow *row, const char *broker) {
        KafkaRequest request = row->describe(broker);

        if (row->is_of_broker)
                request.timeout_usec = BROKER_TIMEOUT_USEC;
        kafka_job_ask_with(job, request, on_subject, row);
}

static void on_user(KafkaJob *job, const KafkaAnswer *answer) {
        KafkaView *view = job->owner;

        if (!has_failed(view, answer->err) && answer->response)
                kafka_subject_of_scope("quota/")->keep(answer->response, answer->context,
                                                       view->tree);
}

/* Requests with a short timeout go first, so that they do not queue behind forwarded ones. */
static void ask_subjects(KafkaJob *job) {
        const KafkaView *view = job->owner;
        const MrTree *brokers = mr_tree_get(view->tree, "brokers");
        const KafkaSubjectRow *row;

        for (size_t k = 0; k < mr_tree_size(brokers); k++)
                for (size_t i = 0; (row = kafka_subject_at(i)); i++)
                        if (row->is_of_broker && (view->also & row->flag) == row->flag)
                                ask_subject(job, row, mr_tree_key(brokers, k));
        ask_subject(job, kafka_subject_of_scope("broker/"), "");
        for (size_t i = 0; (row = kafka_subject_at(i)); i++)
                if (row->describe && !row->is_of_broker && (view->also & row->flag) == row->flag)
                        ask_subject(job, row, "");
        for (size_t i = 0; i < mr_tree_size(view->users); i++)
                kafka_job_ask_with(
                        job,
                        kafka_subject_of_scope("quota/")->describe(mr_tree_key(view->users, i)),
                        on_user, mr_tree_key(view->users, i));
}

static void on_ends(KafkaJob *job, const KafkaAnswer *answer) {
        const KafkaView *view = job->owner;

        kafka_view_ends(answer->response, answer->target, mr_tree_get(view->tree, "stranded"));
}

static void on_epochs(KafkaJob *job, const KafkaAnswer *answer) {
        const KafkaView *view = job->owner;

        kafka_view_epochs(answer->response, answer->target, mr_tree_get(view->tree, "stranded"));
}

static KafkaRequest request_of_copies(int64_t broker, MrTree *take_body) {
        return (KafkaRequest){KAFKA_LIST_OFFSETS, (int32_t) broker, take_body,
                              .timeout_usec = BROKER_TIMEOUT_USEC};
}

static void ask_ends(KafkaJob *job) {
        const KafkaView *view = job->owner;

        if (!(view->also & KAFKA_ASK_STRANDED))
                return;
        const MrTree *stranded =
                mr_tree_set(view->tree, "stranded", kafka_view_stranded(view->metadata));
        MR_TREE_EACH_IN (broker, view->metadata, "brokers") {
                int64_t id = mr_tree_get_int(broker, "node_id", -1);
                MrTree *body = kafka_ends_request(stranded, id, KAFKA_LOG_END);
                if (!body)
                        continue;
                kafka_job_ask(job, request_of_copies(id, body), on_ends);
                body = kafka_ends_request(stranded, id, KAFKA_NEWEST_RECORD);
                kafka_job_ask(job, request_of_copies(id, body), on_epochs);
        }
}

static void on_lagging(KafkaJob *job, const KafkaAnswer *answer) {
        kafka_view_ends(answer->response, answer->target, ((KafkaView *) job->owner)->lagging);
}

/* Large partitions all get in sync near the end of a catch-up, so only offsets show its progress.
 * A broker that has not answered so far would cost another timeout. */
static void ask_lagging(KafkaJob *job) {
        KafkaView *view = job->owner;
        const MrTree *answered = mr_tree_get(view->tree, "configs");

        if (tree_count(mr_tree_get(view->tree, "partitions"), "not_in_sync") == 0)
                return;
        view->lagging = kafka_view_lagging(view->metadata, answered);
        MR_TREE_EACH_IN (broker, view->metadata, "brokers") {
                int64_t id = mr_tree_get_int(broker, "node_id", -1);
                MrTree *body = mr_tree_get(answered, NUMBER_KEY(id))
                                       ? kafka_ends_request(view->lagging, id, KAFKA_LOG_END)
                                       : NULL;
                if (body)
                        kafka_job_ask(job, request_of_copies(id, body), on_lagging);
        }
}

static void on_survey(void *userdata, MrTree *take_result) {
        _cleanup_(mr_tree_freep) MrTree *survey = take_result;
        KafkaView *view = userdata;

        view->survey = kafka_survey_free(view->survey);
        mr_tree_set(view->tree, "writes",
                    kafka_view_writes(survey, view->window, mr_tree_get(view->tree, "disks")));
        kafka_job_release(&view->job);
}

static bool any_topic(void *userdata _unused_, const char *name _unused_) {
        return true;
}

static void ask_writes(KafkaJob *job) {
        KafkaView *view = job->owner;

        if (!(view->also & KAFKA_ASK_WRITES))
                return;
        view->window = (KafkaWindow){now_realtime_sec() * 1000, WRITES_WINDOW_MS};
        view->survey = kafka_survey_new(
                job->client, &(KafkaSurveyArgs){.wants_topic = any_topic,
                                                .time_ms = view->window.now_ms - WRITES_WINDOW_MS,
                                                .done = on_survey,
                                                .userdata = view});
        kafka_job_hold(job);
}

static KafkaHanging hanging_of(const KafkaView *view) {
        return (KafkaHanging){
                mr_tree_need_map(kafka_client_unseen(view->job.client), "transactions"), view->tree,
                view->metadata, (int64_t) (now_usec() / 1000)};
}

static void on_transactions(void *userdata, MrTree *take_result) {
        _cleanup_(mr_tree_freep) MrTree *survey = take_result;
        KafkaView *view = userdata;
        const KafkaHanging hanging = hanging_of(view);

        view->survey = kafka_survey_free(view->survey);
        kafka_hanging_note(&hanging, survey);
        kafka_view_hanging(hanging.memory, view->tree);
        kafka_job_release(&view->job);
}

static void ask_transactions(KafkaJob *job) {
        KafkaView *view = job->owner;
        const KafkaHanging hanging = hanging_of(view);
        _cleanup_(mr_tree_freep) MrTree *chosen = kafka_hanging_choose(&hanging);

        if (!chosen)
                return kafka_view_hanging(hanging.memory, view->tree);
        view->survey = kafka_survey_new(job->client,
                                        &(KafkaSurveyArgs){.wants_transactions = true,
                                                           .metadata = chosen,
                                                           .timeout_usec = BROKER_TIMEOUT_USEC,
                                                           .done = on_transactions,
                                                           .userdata = view});
        kafka_job_hold(job);
}

static void on_controllers(KafkaJob *job, const KafkaAnswer *answer) {
        KafkaView *view = job->owner;

        if (!has_failed(view, answer->err))
                mr_tree_set(view->tree, "controllers", kafka_view_controllers(answer->response));
}

KafkaRequest kafka_controllers_request(void) {
        MrTree *body = mr_tree_new_map();

        mr_tree_set_int(body, "endpoint_type", ENDPOINT_OF_CONTROLLERS);
        return (KafkaRequest){KAFKA_DESCRIBE_CLUSTER, KAFKA_ANY, body};
}

static void ask_controllers(KafkaJob *job) {
        kafka_job_ask(job, kafka_controllers_request(), on_controllers);
}

/* A broker that has just started knows nothing yet. That is not an empty cluster. */
static int check_metadata(const MrTree *response, KafkaFailure *failure) {
        const MrTree *topics = mr_tree_get(response, "topics");

        int r = kafka_failure_check(response, failure);
        if (r >= 0 && mr_tree_size(mr_tree_get(response, "brokers")) == 0)
                r = mr_fail(&failure->err, MR_TRANSIENT, NULL,
                            "no broker is registered with the cluster");
        for (size_t i = 0; r >= 0 && i < mr_tree_size(topics); i++) {
                const MrTree *topic = mr_tree_at(topics, i);
                if (mr_tree_get_int(topic, "error_code", 0) != KAFKA_UNKNOWN_TOPIC)
                        r = mr_error_within(&failure->err, kafka_failure_check(topic, failure),
                                            "%s", mr_tree_get_string(topic, "name"));
        }
        return r;
}

static void on_metadata(KafkaJob *job, const KafkaAnswer *answer) {
        KafkaView *view = job->owner;

        if (has_failed(view, answer->err))
                return;
        if (tree_count(answer->response, "topics") == 0)
                view->also |= KAFKA_ASK_LOG_DIRS;
        view->metadata = mr_tree_new_map();
        mr_tree_set(view->metadata, "topics",
                    mr_tree_share(mr_tree_get(answer->response, "topics")));
        tree_carry(view->metadata, "brokers", answer->response, "brokers");
        tree_carry(view->tree, "cluster_id", answer->response, "cluster_id");
        tree_carry(view->tree, "controller", answer->response, "controller_id");
        MR_TREE_EACH_IN (broker, answer->response, "brokers") {
                MrTree *entry =
                        mr_tree_need_map(mr_tree_need_map(view->tree, "brokers"),
                                         NUMBER_KEY(mr_tree_get_int(broker, "node_id", -1)));
                tree_carry(entry, "host", broker, "host");
                tree_carry(entry, "port", broker, "port");
                tree_carry(entry, "rack", broker, "rack");
        }
}

/* With ZooKeeper the controller has the newest in-sync sets. */
static void ask_metadata(KafkaJob *job) {
        kafka_job_ask(job,
                      (KafkaRequest){KAFKA_METADATA, KAFKA_CONTROLLER, .check = check_metadata,
                                     .filter = &kafka_layout_filter, .starts_afresh = true},
                      on_metadata);
}

KafkaView *kafka_view_new(KafkaClient *client, unsigned also, KafkaSeen seen, void *userdata) {
        static const KafkaStage of_brokers[] = {
                {ask_metadata},     {ask_subjects}, {ask_minimums}, {ask_stored},       {ask_ends},
                {count_partitions}, {ask_lagging},  {ask_writes},   {ask_transactions}, {}};
        static const KafkaStage of_controllers[] = {{ask_controllers}, {}};
        KafkaView *view = mr_new(KafkaView, 1);

        *view = (KafkaView){
                .job = {.client = client, .owner = view, .finished = finish, .aborted = on_aborted},
                .also = also,
                .seen = seen,
                .userdata = userdata,
                .tree = mr_tree_new_map(),
                .minimums = mr_tree_new_map(),
                .users = mr_tree_new_map(),
        };
        kafka_job_start(&view->job, also == KAFKA_ASK_CONTROLLERS ? of_controllers : of_brokers);
        return view;
}

void kafka_view_add_user(KafkaView *view, const char *user) {
        mr_tree_set(view->users, user, NULL);
}

KafkaView *kafka_view_free(KafkaView *view) {
        if (!view)
                return NULL;
        kafka_survey_free(view->survey);
        kafka_job_done(&view->job);
        mr_tree_free(view->metadata);
        mr_tree_free(view->minimums);
        mr_tree_free(view->lagging);
        mr_tree_free(view->users);
        mr_tree_free(view->tree);
        free(view->error);
        free(view);
        return NULL;
}
