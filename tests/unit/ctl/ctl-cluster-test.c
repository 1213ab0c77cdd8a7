/* A cluster that runs: it is described, planned and waited for; its nodes are held and restarted,
 * and the daemon leaves it alone for a while. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "ctl-fixture.h"

static void describe_draws_a_tree(void **state) {
        CtlFixture *fixture = *state;

        put(fixture, "u.yaml", USER("c"));
        assert_int_equal(type(fixture, "apply -f @/u.yaml"), CTL_OK);
        assert_int_equal(type(fixture, "describe kafkauser c"), CTL_OK);
        static const char *const words[] = {
                "Kafka default/c  not ready\n",
                "|   reason      c-kafka-0: recovering\n",
                "|   paused      nothing is done for now\n",
                "|   source      /etc/c.yaml\n",
                "|   platform    rhel-baremetal\n",
                "|   listener    tls: h:9093\n",
                "|- c-zookeeper  1 of 1 ready\n",
                "|  `- c-zookeeper-0  running, ready\n",
                "unit         zookeeper@c-zookeeper-0.service, pid 12\n",
                "address      h: tcp-clients 2181\n",
                "storage      data-c-zookeeper-0, 100Gi\n",
                "certificate  until 2100-01-01, ",
                "`- c-kafka  0 of 1 ready\n",
                "   `- c-kafka-0  starting\n",
                "reason       recovering logs\n",
                "behind       42 messages\n",
                "kafka@c-kafka-0.service, 2 automatic restarts\n",
                "\nKept storage; 'millctl delete-data NODE' deletes it\n  NODE ",
                "\n  c-kafka-2   data-c-kafka-2   1Gi    Kafka/default/c\n",
                "\nWarnings\n  OneHost: no high availability\n",
                "\nNext steps\n  restart  c-kafka-0: heap 1g -> 2g\n",
                "2g\n           waits: c-kafka-1 is not in sync\n",
                "\nEvents\n",
                "(x3)",
        };
        for (size_t i = 0; i < MR_ELEMENTS(words); i++)
                assert_says(fixture->out, words[i]);
        assert_int_equal(type(fixture, "describe kafkauser c -o json"), CTL_OK);
        assert_int_equal(*fixture->out, '{');
        assert_int_equal(type(fixture, "describe kafkauser none"), CTL_FAILED);
}

#define TOPIC(name)                                                                                \
        "---\n{apiVersion: kafka.strimzi.io/v1, kind: KafkaTopic, metadata: {name: " name ", "     \
        "labels: {strimzi.io/cluster: c}}, spec: {}}\n"

static void get_and_describe_show_the_verdict(void **state) {
        CtlFixture *fixture = *state;

        put(fixture, "k.yaml", KAFKA("c") TOPIC("gone") TOPIC("new"));
        assert_int_equal(type(fixture, "apply -f @/k.yaml"), CTL_OK);
        assert_int_equal(type(fixture, "describe kafka c"), CTL_OK);
        assert_says(fixture->out, "Kafka default/c  not ready\n"
                                  "|   verdict     Offline: 1 partition of Gone has no leader\n");
        assert_int_equal(type(fixture, "describe kafkatopic gone"), CTL_OK);
        assert_int_equal(type(fixture, "get kafkatopics"), CTL_OK);
        assert_says(fixture->out, " VERDICT\ngone ");
        assert_says(fixture->out, " Offline\nnew ");
        assert_null(strstr(fixture->out, "Healthy"));
}

static void retained_storage_is_listed(void **state) {
        CtlFixture *fixture = *state;

        assert_int_equal(type(fixture, "list retained"), CTL_OK);
        assert_string_equal(fixture->out, "NODE        CLAIM            SIZE   CLUSTER\n"
                                          "c-kafka-2   data-c-kafka-2   1Gi    Kafka/default/c\n");
        assert_int_equal(type(fixture, "list retained -n other"), CTL_OK);
        assert_says(fixture->out, "No storage of removed nodes is kept in namespace other.");
        assert_int_equal(type(fixture, "delete-data a b"), CTL_USAGE);
}

static void top_waits_for_rates_and_prints_tables(void **state) {
        CtlFixture *fixture = *state;

        put(fixture, "c.yaml", KAFKA("c"));
        put(fixture, "down.yaml", KAFKA("down"));
        assert_int_equal(type(fixture, "apply -f @/c.yaml"), CTL_OK);
        assert_int_equal(type(fixture, "top"), CTL_OK);
        assert_says(fixture->out,
                    "BROKER   LEADERS   WRITTEN/S   MESSAGES/S   DATA   DISK   FREE   FULL IN   "
                    "RESPONSE\n"
                    "0        4         1.5 KiB     0.5          -      -      -      5m");
        assert_says(fixture->out, "orders   -            -           120          -\nand 2 more\n");
        assert_says(fixture->out, "a?[2J   -       -         70    -2.5/s\n");
        assert_int_equal(type(fixture, "apply -f @/down.yaml"), CTL_OK);
        assert_int_equal(type(fixture, "top groups"), CTL_FAILED);
        assert_says(fixture->errors, "has 2 Kafka clusters; name one");
        assert_int_equal(type(fixture, "top groups c"), CTL_OK);
        assert_null(strstr(fixture->out, "BROKER"));
        assert_int_equal(type(fixture, "top kafka/c"), CTL_OK);
        assert_int_equal(type(fixture, "top down"), CTL_FAILED);
        assert_says(fixture->errors, "no broker runs");
        assert_int_equal(type(fixture, "top c down"), CTL_USAGE);
}

static void plan_shows_steps_and_what_they_wait_for(void **state) {
        CtlFixture *fixture = *state;

        put(fixture, "u.yaml", USER("c"));
        assert_int_equal(type(fixture, "apply -f @/u.yaml"), CTL_OK);
        assert_int_equal(type(fixture, "plan kafkauser c"), CTL_OK);
        assert_string_equal(fixture->out,
                            "# KafkaUser/default/c\nrestart  c-kafka-0: heap 1g -> 2g\n"
                            "         waits: c-kafka-1 is not in sync\n");
        assert_int_equal(type(fixture, "plan -o json"), CTL_OK);
        assert_int_equal(*fixture->out, '[');
        assert_int_equal(type(fixture, "plan -o manifests"), CTL_USAGE);
        assert_int_equal(type(fixture, "plan --platform nowhere"), CTL_USAGE);
        assert_int_equal(type(fixture, "plan --platform nowhere -f @/u.yaml"), CTL_FAILED);
        assert_says(fixture->errors, "there is no platform plugin nowhere");
}

static void a_file_is_planned_before_it_is_applied(void **state) {
        CtlFixture *fixture = *state;

        put(fixture, "u.yaml", USER("c"));
        assert_int_equal(type(fixture, "plan -f @/u.yaml"), CTL_OK);
        assert_string_equal(fixture->out, "# Kafka/default/c, if that were applied\n"
                                          "restart  c-kafka-0: heap 1g -> 2g\n"
                                          "         waits: c-kafka-1 is not in sync\n"
                                          "warning  c-kafka-2 stays: it hosts 12 partitions\n");
        assert_int_equal(type(fixture, "plan -f @/u.yaml -o json"), CTL_OK);
        assert_int_equal(*fixture->out, '[');
        assert_int_equal(type(fixture, "get kafkauser c"), CTL_FAILED);
        assert_int_equal(type(fixture, "plan -f @/u.yaml kafka c"), CTL_USAGE);
        put(fixture, "u.yaml", USER("refused"));
        assert_int_equal(type(fixture, "plan -f @/u.yaml"), CTL_FAILED);
        assert_says(fixture->errors, "the server dislikes it; choose another");
}

static void a_plan_on_paper_is_the_same_twice_and_needs_no_daemon(void **state) {
        CtlFixture *fixture = *state;
        static const char *const formats[] = {"text", "json", "manifests"};

        put(fixture, "k.yaml",
            "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata:\n  name: c\nspec:\n  "
            "kafka:\n"
            "    replicas: 1\n    listeners:\n    - {name: plain, port: 9092, type: internal, tls: "
            "false}\n"
            "    storage: {type: ephemeral}\n  zookeeper:\n    replicas: 1\n    storage: {type: "
            "ephemeral}\n");
        for (size_t i = 0; i < MR_ELEMENTS(formats); i++) {
                _cleanup_free_ char *line = mr_strf(
                        "--socket /nowhere plan --platform rhel-baremetal -f @/k.yaml -o %s",
                        formats[i]);
                assert_int_equal(type(fixture, line), CTL_OK);
                _cleanup_free_ char *first = mr_strdup(fixture->out);
                assert_int_equal(type(fixture, line), CTL_OK);
                assert_string_equal(fixture->out, first);
                assert_says(first, "c-kafka-0");
                assert_null(strstr(first, "PRIVATE KEY"));
        }
}

static void wait_shows_progress_until_the_condition_holds(void **state) {
        CtlFixture *fixture = *state;

        put(fixture, "u.yaml", USER("soon") "---\n" USER("never"));
        assert_int_equal(type(fixture, "apply -f @/u.yaml"), CTL_OK);
        assert_int_equal(type(fixture, "wait ku/soon --for=condition=Ready --timeout=20s"), CTL_OK);
        assert_says(fixture->out, "c-kafka-0: starting, recovering logs; 42 messages behind\n");
        assert_says(fixture->out, "soon: 1 of 3 nodes done\n");
        assert_says(fixture->out, "kafkauser.kafka.strimzi.io/soon condition met\n");
        assert_null(strstr(strstr(fixture->out, "recovering logs") + 1, "recovering logs"));
        assert_int_equal(type(fixture, "wait ku/never --timeout=1s"), CTL_TIMEOUT);
        assert_says(fixture->errors,
                    "timed out: kafkauser.kafka.strimzi.io/never: the daemon has not processed");
        assert_int_equal(type(fixture, "wait ku/nobody --timeout=1s"), CTL_FAILED);
        assert_int_equal(type(fixture, "wait ku/nobody --for delete"), CTL_OK);
        assert_int_equal(type(fixture, "wait ku/soon --for happiness"), CTL_USAGE);
        assert_int_equal(type(fixture, "wait"), CTL_USAGE);
}

static void nodes_are_held_released_and_restarted(void **state) {
        CtlFixture *fixture = *state;

        assert_int_equal(type(fixture, "hold c-kafka-0 --reason disk"), CTL_OK);
        assert_string_equal(fixture->out, "c-kafka-0 held; millctl release c-kafka-0 ends it\n");
        assert_int_equal(type(fixture, "hold"), CTL_OK);
        assert_string_equal(fixture->out, "c-kafka-0: disk\n");
        assert_int_equal(type(fixture, "release c-kafka-0"), CTL_OK);
        assert_int_equal(type(fixture, "release c-kafka-0"), CTL_FAILED);
        assert_string_equal(fixture->errors, "millctl: c-kafka-0 is not held\n");
        assert_int_equal(type(fixture, "restart c-kafka-0"), CTL_OK);
        assert_int_equal(type(fixture, "restart kafka c"), CTL_OK);
        assert_int_equal(type(fixture, "restart kafka/nobody"), CTL_FAILED);
        assert_int_equal(type(fixture, "restart kafkaconnect c"), CTL_FAILED);
        assert_int_equal(type(fixture, "restart nobody"), CTL_FAILED);
        assert_int_equal(type(fixture, "restart"), CTL_USAGE);
}

static void resources_are_paused_and_resumed(void **state) {
        CtlFixture *fixture = *state;

        put(fixture, "u.yaml",
            "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaUser\nmetadata:\n  name: soon\n"
            "  labels: {strimzi.io/cluster: c}\nspec: {}\n");
        assert_int_equal(type(fixture, "apply -f @/u.yaml"), CTL_OK);
        assert_int_equal(type(fixture, "pause ku/soon"), CTL_OK);
        assert_says(fixture->out, "/soon paused; millctl resume ends it\n");
        assert_int_equal(type(fixture, "get ku soon -o yaml"), CTL_OK);
        assert_says(fixture->out, "strimzi.io/pause-reconciliation: \"true\"");
        assert_null(strstr(fixture->out, "managedFields"));
        assert_int_equal(type(fixture, "get ku"), CTL_OK);
        assert_says(fixture->out, " READY   PAUSED   AGE\n");
        assert_says(fixture->out, "   True     ");
        assert_int_equal(type(fixture, "apply -f @/u.yaml"), CTL_OK);
        assert_string_equal(fixture->out, "kafkauser.kafka.strimzi.io/soon unchanged\n");
        assert_int_equal(type(fixture, "get ku soon"), CTL_OK);
        assert_says(fixture->out, "   True     ");
        assert_int_equal(type(fixture, "resume ku/soon"), CTL_OK);
        assert_int_equal(type(fixture, "get ku soon -o yaml"), CTL_OK);
        assert_null(strstr(fixture->out, "pause-reconciliation"));
        assert_int_equal(type(fixture, "get ku"), CTL_OK);
        assert_null(strstr(fixture->out, "PAUSED"));
        assert_int_equal(type(fixture, "pause ku/nobody"), CTL_FAILED);
        assert_int_equal(type(fixture, "pause knp/pool"), CTL_FAILED);
        assert_says(fixture->errors, "a pause of the KafkaNodePool pool has no effect");
        assert_int_equal(type(fixture, "pause"), CTL_USAGE);
        assert_int_equal(type(fixture, "resume"), CTL_USAGE);
}

static void approve_says_that_a_proposal_is_pending(void **state) {
        CtlFixture *fixture = *state;

        put(fixture, "k.yaml", KAFKA("c"));
        assert_int_equal(type(fixture, "apply -f @/k.yaml"), CTL_OK);
        assert_int_equal(type(fixture, "rebalance c approve"), CTL_FAILED);
        assert_says(fixture->errors, "there is no proposal to approve");
        assert_int_equal(type(fixture, "rebalance c --timeout 1s"), CTL_TIMEOUT);
        assert_int_equal(type(fixture, "describe kafkarebalance c-rebalance"), CTL_OK);
        assert_int_equal(type(fixture, "rebalance c approve"), CTL_FAILED);
        assert_says(fixture->errors, "the proposal is not ready yet");
}

#define WORST                                                                                      \
        "losses: [{reason: Downgrade, message: back}], risks: [{reason: SharedHost, message: "     \
        "voters}], steps: [{verb: restart, subject: a, reason: heap}]"
#define WORST_LINES "loss     back\nwarning  voters\nrestart  a: heap\n"

static void plan_begins_with_the_worst(void **state) {
        CtlFixture *fixture = *state;

        put(fixture, "k.yaml", KAFKA("c"));
        assert_int_equal(type(fixture, "apply -f @/k.yaml"), CTL_OK);
        put(fixture, "plan", "{" WORST ", waits: [voters]}");
        assert_int_equal(type(fixture, "plan kafka c"), CTL_OK);
        assert_string_equal(fixture->out, "# Kafka/default/c\n" WORST_LINES);
        assert_int_equal(type(fixture, "plan kafka c -o wide"), CTL_OK);
        assert_string_equal(fixture->out, "# Kafka/default/c\n" WORST_LINES);
}

static void other_waits_hide_no_approval(void **state) {
        CtlFixture *fixture = *state;

        put(fixture, "k.yaml", KAFKA("c"));
        assert_int_equal(type(fixture, "apply -f @/k.yaml"), CTL_OK);
        put(fixture, "plan",
            "steps: [{verb: stop, subject: a, reason: gone, waitsFor: [{message: b}, {message: c}, "
            "{message: d}, {message: e}, {kind: approval, message: loses data}]}]");
        assert_int_equal(type(fixture, "plan kafka c"), CTL_OK);
        assert_says(fixture->out, "a: gone\n         waits: loses data\n");
        assert_says(fixture->out, "waits: d\n         and 1 more");
}

static void review_begins_with_the_worst(void **state) {
        CtlFixture *fixture = *state;

        put(fixture, "review", "items: [{resource: mild}, {resource: grave, " WORST "}]");
        assert_int_equal(type(fixture, "review"), CTL_OK);
        assert_says(fixture->out, "# grave\n" WORST_LINES "# mild\n");
        assert_says(fixture->out, "apply a spec that matches it.\nTo carry out one plan");
        put(fixture, "review", "items: [{resource: Kafka/default/c}]");
        assert_int_equal(type(fixture, "review"), CTL_OK);
        assert_says(fixture->out, "'millctl host add' for them before you accept");
}

static void review_says_how_to_keep_a_newer_ca(void **state) {
        CtlFixture *fixture = *state;

        put(fixture, "review",
            "items: [{resource: a}, {resource: b, losses: [{reason: Downgrade, message: back}, "
            "{reason: Trust, message: CA}]}]");
        assert_int_equal(type(fixture, "review"), CTL_OK);
        assert_says(fixture->out, "restore a newer backup");
        assert_says(fixture->out, "state.db.before-restore");
        put(fixture, "review",
            "{wentBack: true, items: [{resource: b, losses: [{reason: Trust, message: CA}]}]}");
        assert_int_equal(type(fixture, "review"), CTL_OK);
        assert_says(fixture->out, "has gone back in time");
        assert_says(fixture->out, "'millctl host promote' on a standby");
        assert_says(fixture->out, "is a clone of the control host");
}

static void wait_warns_of_the_worst_once_also_if_it_times_out(void **state) {
        CtlFixture *fixture = *state;

        put(fixture, "plan", "{" WORST "}");
        put(fixture, "u.yaml", USER("soon"));
        assert_int_equal(type(fixture, "apply -f @/u.yaml"), CTL_OK);
        assert_int_equal(type(fixture, "wait ku/soon --for condition=Ready"), CTL_OK);
        assert_string_equal(fixture->errors, "warning: soon: back\nwarning: soon: voters\n");
        assert_int_equal(type(fixture, "wait ku/soon --for condition=Other --timeout 0"),
                         CTL_TIMEOUT);
        assert_says(fixture->errors, "warning: soon: voters\nmillctl: timed out");
}

static void plan_begins_with_the_worst_resource(void **state) {
        CtlFixture *fixture = *state;

        put(fixture, "k.yaml", KAFKA("mild") "\n---\n" USER("u"));
        assert_int_equal(type(fixture, "apply -f @/k.yaml"), CTL_OK);
        put(fixture, "plan", "{" WORST "}");
        assert_int_equal(type(fixture, "plan"), CTL_OK);
        assert_says(fixture->out, "# KafkaUser/default/u\n" WORST_LINES "# Kafka/default/mild\n");
        put(fixture, "preview", "[{resource: mild}, {resource: grave, " WORST "}]");
        assert_int_equal(type(fixture, "plan -f @/k.yaml"), CTL_OK);
        assert_says(fixture->out, WORST_LINES "# mild, if that were applied\n");
}

static void a_proposal_warns_of_a_certificate_that_lacks_a_name(void **state) {
        CtlFixture *fixture = *state;

        put(fixture, "k.yaml", KAFKA("c"));
        assert_int_equal(type(fixture, "apply -f @/k.yaml"), CTL_OK);
        put(fixture, "proposal",
            "{state: ProposalReady, conditions: [{type: Warning, reason: ListenerCertificateNames, "
            "message: it lacks h4}]}");
        assert_int_equal(type(fixture, "rebalance c --timeout 30s"), CTL_OK);
        assert_says(fixture->out, "\nWarning: it lacks h4\n");
}

#define TEST(function) cmocka_unit_test_setup_teardown(function, ctl_fixture_begin, ctl_fixture_end)

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST(plan_begins_with_the_worst),
                TEST(other_waits_hide_no_approval),
                TEST(review_begins_with_the_worst),
                TEST(review_says_how_to_keep_a_newer_ca),
                TEST(wait_warns_of_the_worst_once_also_if_it_times_out),
                TEST(describe_draws_a_tree),
                TEST(get_and_describe_show_the_verdict),
                TEST(top_waits_for_rates_and_prints_tables),
                TEST(plan_shows_steps_and_what_they_wait_for),
                TEST(a_file_is_planned_before_it_is_applied),
                TEST(a_plan_on_paper_is_the_same_twice_and_needs_no_daemon),
                TEST(wait_shows_progress_until_the_condition_holds),
                TEST(nodes_are_held_released_and_restarted),
                TEST(resources_are_paused_and_resumed),
                TEST(approve_says_that_a_proposal_is_pending),
                TEST(retained_storage_is_listed),
                TEST(plan_begins_with_the_worst_resource),
                TEST(a_proposal_warns_of_a_certificate_that_lacks_a_name),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
