/* One commit moves an option between a topic and the brokers' defaults. The oracle reads what each
 * broker's process applies to the topic. */

#include "played.h"

#include <stdlib.h>
#include <unistd.h>

#include "io/documents.h"
#include "reconcile/before/before.h"
#include "sim/world/millctl.h"

#define POOL                                                                                       \
        "---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\n"                              \
        "metadata: {name: dual, labels: {strimzi.io/cluster: c}}\n"                                \
        "spec: {replicas: 3, roles: [controller, broker], "                                        \
        "storage: {type: persistent-claim, size: 1Gi}}\n"
#define KAFKA(config) KAFKA_WITH("", config)
#define KAFKA_WITH(more, config)                                                                   \
        "---\napiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata: {name: c}\n"                 \
        "spec: {entityOperator: {topicOperator: {}, userOperator: {}}, kafka: {version: "          \
        "4.3.1, " more "config: {" config                                                          \
        "}, listeners: [{name: plain, port: 9092, type: internal, tls: false}]}}\n"
#define TOPIC(config)                                                                              \
        "---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\n"                                 \
        "metadata: {name: t, labels: {strimzi.io/cluster: c}}\n"                                   \
        "spec: {partitions: 1, replicas: 3, config: {" config "}}\n"
#define ANNOTATION(key, value) "metadata: {annotations: {" key ": " value "}}"
#define WINDOWS(value) ANNOTATION("millrace.io/roll-windows", value)
#define PAUSE(value) ANNOTATION("strimzi.io/pause-reconciliation", value)

#define DAY_MS INT64_C(86400000)
#define MONTH "retention.ms: 2592000000"
#define MONTH_IN_HOURS "log.retention.hours: 720"

typedef struct World {
        Sim *sim;
        int64_t shortest_ms; /* that any broker has applied to the topic */
        size_t lowest_minimum, highest_minimum;
} World;

static void look(World *w) {
        const SimKafkaTopic *topic = sim_kafka_partition(w->sim, "t", 0)->topic;

        SIM_EACH (process, w->sim->kafka->processes) {
                if (process->has_ended || !process->cluster)
                        continue;
                const int64_t ms = options_retention_ms(options_of(process, topic));
                const size_t minimum = options_minimum(options_of(process, topic));
                w->shortest_ms = ms < w->shortest_ms ? ms : w->shortest_ms;
                w->lowest_minimum = minimum < w->lowest_minimum ? minimum : w->lowest_minimum;
                w->highest_minimum = minimum > w->highest_minimum ? minimum : w->highest_minimum;
        }
}

/* Writes of a commit follow each other within milliseconds. */
static void run(World *w, int64_t sec) {
        for (int64_t msec = 0; msec < sec * 1000; msec += msec < 1000 ? 1 : 200) {
                sim_run(w->sim, (msec < 1000 ? 1 : 200) * SIM_MSEC);
                look(w);
        }
        CHECK(w->sim, true);
}

static void forget(World *w) {
        *w = (World){w->sim, INT64_MAX, SIZE_MAX};
        look(w);
}

static World start(void **state, const char *yaml) {
        World w = {sim_new(5)};

        sim_kafka_init(w.sim, *state ? SIM_KUBERNETES : SIM_HOSTS);
        sim_start(w.sim);
        sim_apply(w.sim, POOL);
        sim_apply(w.sim, yaml);
        CHECK(w.sim, sim_kafka_calm(w.sim, 35, 900));
        forget(&w);
        return w;
}

static void world_done(World *w) {
        sim_free(w->sim);
}
#define _cleanup_world_ _cleanup_(world_done) World

static bool has(MrTree *take_tree, const char *words) {
        _cleanup_(mr_tree_freep) MrTree *tree = take_tree;
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(tree, 0, &text);
        return strstr(mr_buf_text(&text), words);
}

static bool has_own(const World *w, const char *key) {
        return mr_tree_get(sim_kafka_partition(w->sim, "t", 0)->topic->config, key);
}

static void check_done(World *w) {
        _cleanup_free_ char *unmet = sim_wishes_unmet(w->sim);
        _cleanup_(mr_tree_freep) MrTree *kafka = sim_status(w->sim, "Kafka", "c"),
                                        *topic = sim_status(w->sim, "KafkaTopic", "t");

        CHECK(w->sim, !unmet && slip_is_ready(kafka) && slip_is_ready(topic));
        CHECK(w->sim, plan_says(w->sim, "\"steps\":[]"));
}

static void a_topic_keeps_its_retention_until_the_roll_has_ended(void **state) {
        _cleanup_world_ w = start(state, KAFKA("") TOPIC(MONTH));

        sim_apply(w.sim, TOPIC(""));
        run(&w, 20);
        sim_apply(w.sim, KAFKA(MONTH_IN_HOURS));
        sim_patch(w.sim, "Kafka", "c", WINDOWS("'* * * * * ? 2199'"));
        run(&w, 60);
        sim_crash(w.sim);
        run(&w, 60);
        CHECK(w.sim, has(sim_status(w.sim, "KafkaTopic", "t"), "until all brokers run with"));
        sim_patch(w.sim, "Kafka", "c", WINDOWS("null"));
        run(&w, 70);
        CHECK(w.sim, w.shortest_ms == 30 * DAY_MS && !has_own(&w, "retention.ms"));
        check_done(&w);

        /* The commit is reverted, and the Kafka arrives first. */
        const size_t n_starts = count_starts(w.sim, "c-dual-0");
        sim_apply(w.sim, KAFKA(""));
        run(&w, 25);
        CHECK(w.sim, plan_says(w.sim, "waits 30 seconds"));
        sim_apply(w.sim, TOPIC(MONTH));
        run(&w, 70);
        CHECK(w.sim, w.shortest_ms == 30 * DAY_MS);
        CHECK(w.sim, count_starts(w.sim, "c-dual-0") == n_starts + 1);
        check_done(&w);
}

static void a_new_daemon_begins_the_wait_again_and_writes_nothing_back(void **state) {
        _cleanup_world_ w = start(state, KAFKA("log.retention.ms: 864000000") TOPIC(MONTH));
        _cleanup_resource_ StoreResource stored = {};

        sim_apply(w.sim, TOPIC("") KAFKA("log.retention.ms: 86400000"));
        run(&w, 25);
        CHECK(w.sim, has(sim_status(w.sim, "Kafka", "c"), "\"state\":\"Changing\""));
        sim_crash(w.sim);
        run(&w, 25);
        CHECK(w.sim, w.shortest_ms == 30 * DAY_MS);
        CHECK(w.sim,
              options_retention_ms(options_of(process_of(w.sim, "c-dual-0"), NULL)) == 10 * DAY_MS);
        run(&w, 30);
        CHECK(w.sim, store_get(w.sim->store, "KafkaTopic", "default", "t", &stored, NULL) >= 0);
        CHECK(w.sim, mr_tree_size(mr_tree_find(stored.tree, "spec.config", false)) == 0);
        CHECK(w.sim, w.shortest_ms == DAY_MS);
        check_done(&w);
}

/* The topic has waited for longer than 30 seconds when the revert of its Kafka arrives. */
static void a_reverted_default_waits_for_the_revert_of_the_topic(void **state) {
        _cleanup_world_ w = start(state, KAFKA("") TOPIC(MONTH));

        sim_patch(w.sim, "Kafka", "c", WINDOWS("'* * * * * ? 2199'"));
        sim_apply(w.sim, KAFKA(MONTH_IN_HOURS) TOPIC(""));
        run(&w, 60);
        sim_apply(w.sim, KAFKA(""));
        run(&w, 25);
        sim_apply(w.sim, TOPIC(MONTH));
        run(&w, 40);
        CHECK(w.sim, w.shortest_ms == 30 * DAY_MS);
        check_done(&w);
}

static void a_default_stays_while_a_topic_lacks_its_own_value(void **state) {
        static const char *const commits[][2] = {
                {KAFKA(MONTH_IN_HOURS) TOPIC(""), KAFKA("log.retention.hours: 1") TOPIC(MONTH)},
                {KAFKA("log." MONTH) TOPIC(""), KAFKA("") TOPIC(MONTH)},
        };

        for (size_t i = 0; i < MR_ELEMENTS(commits); i++) {
                _cleanup_world_ w = start(state, commits[i][0]);
                sim_apply(w.sim, commits[i][1]);
                sim_patch(w.sim, "KafkaTopic", "t", PAUSE("'true'"));
                run(&w, 5);
                sim_kafka_take_down(w.sim, "c-dual-1", false);
                run(&w, 5);
                sim_kafka_heal(w.sim, "c-dual-1");
                run(&w, 60);
                CHECK(w.sim, plan_says(w.sim, "until KafkaTopic/default/t is applied"));
                /* Other changes go on. */
                const size_t n_starts = count_starts(w.sim, "c-dual-0");
                sim_patch(w.sim, "Kafka", "c", "spec: {kafka: {config: {num.partitions: 2}}}");
                run(&w, 70);
                CHECK(w.sim, count_starts(w.sim, "c-dual-0") == n_starts + 1);
                sim_patch(w.sim, "KafkaTopic", "t", PAUSE("null"));
                run(&w, 70);
                CHECK(w.sim, w.shortest_ms == 30 * DAY_MS);
                check_done(&w);
                CHECK(w.sim, i > 0 || options_retention_ms(options_of(process_of(w.sim, "c-dual-0"),
                                                                      NULL)) == DAY_MS / 24);
        }
}

/* A compacted topic ignores its retention, so the policy must not come before or after it. */
static void a_cleanup_policy_moves_together_with_its_limits(void **state) {
        static const char *const commits[] = {
                KAFKA("") TOPIC("cleanup.policy: compact, retention.ms: 1"),
                TOPIC("") KAFKA(MONTH_IN_HOURS),
                KAFKA(MONTH_IN_HOURS ", log.cleanup.policy: compact") TOPIC("retention.ms: 1"),
                KAFKA(MONTH_IN_HOURS ", log.cleanup.policy: delete") TOPIC(""),
                KAFKA("log.retention.hours: 1") TOPIC("cleanup.policy: compact"),
        };
        _cleanup_world_ w = start(state, commits[0]);

        for (size_t i = 1; i < MR_ELEMENTS(commits); i++) {
                sim_apply(w.sim, commits[i]);
                run(&w, 70);
                CHECK(w.sim, w.shortest_ms == 30 * DAY_MS);
                check_done(&w);
        }
}

static void apply_with_millctl(World *w, const char *yaml) {
        char path[] = "/tmp/millrace-defaults-XXXXXX";
        const int fd = mkstemp(path);
        _cleanup_free_ char *line = mr_strf("apply -f %s", path);
        _cleanup_buf_ MrBuf out = {};

        assert_int_equal(write(fd, yaml, strlen(yaml)), strlen(yaml));
        const int code = sim_millctl(w->sim, NULL, line, &out);
        (void) close(fd);
        (void) unlink(path);
        look(w);
        CHECK(w->sim, code == 0 && !strstr(mr_buf_text(&out), "in topic t"));
}

/* Many documents lie between the two, and the daemon runs between the requests. */
static char *far_apart(const char *first, const char *second) {
        MrBuf yaml = {};

        mr_buf_puts(&yaml, first);
        for (int i = 0; i < 50; i++)
                mr_buf_printf(&yaml,
                              "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: m%d}\n", i);
        mr_buf_puts(&yaml, second);
        return mr_buf_take(&yaml);
}

static void one_apply_is_safe_in_any_order(void **state) {
        static const char *const commits[][2] = {
                {TOPIC(""), KAFKA("min.insync.replicas: 2, log." MONTH)},
                {KAFKA("min.insync.replicas: 3"), TOPIC("min.insync.replicas: 2, " MONTH)},
                {TOPIC(""), KAFKA("min.insync.replicas: 2, log." MONTH)},
        };
        _cleanup_world_ w = start(state, KAFKA("") TOPIC("min.insync.replicas: 2, " MONTH));

        for (size_t i = 0; i < MR_ELEMENTS(commits); i++) {
                _cleanup_free_ char *yaml = far_apart(commits[i][0], commits[i][1]);
                apply_with_millctl(&w, yaml);
                run(&w, 45);
                CHECK(w.sim, w.lowest_minimum == 2 && w.highest_minimum == 2);
                CHECK(w.sim, w.shortest_ms == 30 * DAY_MS);
                CHECK(w.sim, has_own(&w, "min.insync.replicas") == (i == 1));
                check_done(&w);
        }
}

static void an_abandoned_apply_ends_by_itself(void **state) {
        _cleanup_world_ w = start(state, KAFKA("") TOPIC(""));

        CHECK(w.sim, engine_set_applying(w.sim->engine, "default", "one", false, true));
        CHECK(w.sim, engine_set_applying(w.sim->engine, "default", "two", false, true));
        CHECK(w.sim, engine_set_applying(w.sim->engine, "default", "two", false, false));
        sim_apply(w.sim, TOPIC(MONTH));
        run(&w, 25);
        CHECK(w.sim, !has_own(&w, "retention.ms"));
        run(&w, 10);
        CHECK(w.sim, has_own(&w, "retention.ms"));
}

static MrTree *review(Sim *sim, const char *old, const char *next) {
        const MrPlugin *platform = plugins_find_platform(&sim->plugins, "hosts");
        _cleanup_(mr_tree_freep) MrTree *host = mr_tree_new_map();
        _cleanup_documents_ Documents from = {}, to = {};

        assert_int_equal(
                documents_read_text(sim->registry, old, strlen(old), "old", NULL, &from, NULL), 0);
        assert_int_equal(
                documents_read_text(sim->registry, next, strlen(next), "new", NULL, &to, NULL), 0);
        return before_plan(&(OfflineArgs){sim->registry, platform, to.items, to.n, .host = host},
                           &(BeforeInput){from.items, from.n}, NULL);
}

#define ORDER(first, second) first " must arrive before " second
#define KAFKA_FIRST(other) ORDER("Kafka/c", other)
#define BEFORE_KAFKA(other) ORDER(other, "Kafka/c")
#define BIG "max.message.bytes: 5000000"
#define BIG_DEFAULT "message.max.bytes: 5000000"
#define WITH_ACLS(super) KAFKA_WITH("authorization: {type: simple, superUsers: [" super "]}, ", "")
#define USER(more)                                                                                 \
        "---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaUser\n"                                  \
        "metadata: {name: u, labels: {strimzi.io/cluster: c}}\n"                                   \
        "spec: {authentication: {type: scram-sha-512}" more "}\n"
#define RULES                                                                                      \
        ", authorization: {type: simple, acls: [{resource: {type: topic, name: t}, "               \
        "operations: [Write]}]}"

static void check_order(Sim *sim, MrTree *take_plans, const char *order) {
        _cleanup_(mr_tree_freep) MrTree *plans = take_plans;
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(plans, 0, &text);
        const char *first = strstr(mr_buf_text(&text), ORDER("", ""));
        sim_note(sim, "%s", mr_buf_text(&text));
        CHECK(sim, order ? first && strstr(text.data, order) : !first);
        CHECK(sim, !first || !strstr(first + 1, ORDER("", "")));
        CHECK(sim, !strstr(mr_buf_text(&text), "in topic t,"));
}

/* Each row is applied after its plans, so it is the old side of the next row. */
static void a_plan_names_the_resource_that_must_arrive_first(void **state) {
        static const char *const commits[][2] = {
                {POOL KAFKA("") TOPIC(MONTH) USER("")},
                {POOL KAFKA(MONTH_IN_HOURS) TOPIC("") USER(""), KAFKA_FIRST("KafkaTopic/t")},
                {POOL KAFKA("") TOPIC(MONTH) USER(""), BEFORE_KAFKA("KafkaTopic/t")},
                {POOL KAFKA("num.partitions: 2") TOPIC(MONTH ", " BIG) USER("")},
                {POOL KAFKA(BIG_DEFAULT) TOPIC(MONTH) USER(""), KAFKA_FIRST("KafkaTopic/t")},
                {POOL KAFKA("") TOPIC(MONTH ", " BIG) USER(""), BEFORE_KAFKA("KafkaTopic/t")},
                {POOL WITH_ACLS("") TOPIC(MONTH ", " BIG) USER(RULES), BEFORE_KAFKA("KafkaUser/u")},
                {POOL WITH_ACLS("u") TOPIC(MONTH ", " BIG) USER(""), KAFKA_FIRST("KafkaUser/u")},
                {POOL WITH_ACLS("") TOPIC(MONTH ", " BIG) USER(RULES), BEFORE_KAFKA("KafkaUser/u")},
                {POOL KAFKA("") TOPIC(MONTH ", " BIG) USER(""), KAFKA_FIRST("KafkaUser/u")},
        };
        _cleanup_world_ w = start(state, commits[0][0]);

        for (size_t i = 1; i < MR_ELEMENTS(commits); i++) {
                check_order(w.sim, sim_preview(w.sim, commits[i][0]), commits[i][1]);
                check_order(w.sim, review(w.sim, commits[i - 1][0], commits[i][0]), commits[i][1]);
                sim_apply(w.sim, commits[i][0]);
                CHECK(w.sim, sim_kafka_calm(w.sim, 35, 900));
        }
}

#define IN_PODS(f)                                                                                 \
        { #f " in pods", f, .initial_state = pods }

int main(void) {
        static char pods[] = "pods";
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_topic_keeps_its_retention_until_the_roll_has_ended),
                IN_PODS(a_topic_keeps_its_retention_until_the_roll_has_ended),
                cmocka_unit_test(a_new_daemon_begins_the_wait_again_and_writes_nothing_back),
                cmocka_unit_test(a_reverted_default_waits_for_the_revert_of_the_topic),
                cmocka_unit_test(a_default_stays_while_a_topic_lacks_its_own_value),
                IN_PODS(a_default_stays_while_a_topic_lacks_its_own_value),
                cmocka_unit_test(a_cleanup_policy_moves_together_with_its_limits),
                cmocka_unit_test(one_apply_is_safe_in_any_order),
                cmocka_unit_test(an_abandoned_apply_ends_by_itself),
                cmocka_unit_test(a_plan_names_the_resource_that_must_arrive_first),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests_name("defaults", tests, NULL, NULL);
}
