/* The certificates that nodes show each other: when they are looked at, and who may restart when
 * one has ended while it was in use. */

#include "operand-health.h"

/* Three nodes that are brokers and controllers; `shown`: until when each shows a certificate. */
static Case *judge_shown(const char *nodes, const char *kafka, const int64_t shown[3]) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        Case *result =
                judge(KRAFT_CLUSTER(POOL("p", "3", "controller, broker")), nodes, kafka, NULL);
        _cleanup_free_ char *tls =
                mr_strf("{\"c-p-0\": {\"tcp-ctrlplane\": {\"not_after\": %lld}}, "
                        "\"c-p-1\": {\"tcp-replication\": {\"not_after\": %lld}}, "
                        "\"c-p-2\": {\"tcp-ctrlplane\": {\"not_after\": %lld}}}",
                        (long long) shown[0], (long long) shown[1], (long long) shown[2]);

        world_see_view(result->world, "tls", tls);
        result->health = (JudgedNodes){};
        if (world_health(result->world, world_find(result->world, "Kafka", "c"), &result->health,
                         &err) < 0)
                fail_msg("%s", err.message);
        return result;
}

#define THREE_NODES "{\"c-p-0\": " RUNNING ", \"c-p-1\": " RUNNING ", \"c-p-2\": " RUNNING "}"
#define ENDED 1
#define GOOD INT64_MAX

/* Neither is known: they may be the very ones that would tell. */
static void what_is_unknown_keeps_nobody_whose_certificate_has_ended(void **state _unused_) {
        _cleanup_(case_freep) Case *c =
                judge_shown(THREE_NODES, "{\"error\": \"certificate has expired\"}",
                            (const int64_t[]){ENDED, ENDED, GOOD});
        _cleanup_(case_freep) Case *alone = judge_shown(
                "{\"c-p-0\": " RUNNING
                ", \"c-p-1\": {\"state\": \"failed\"}, \"c-p-2\": {\"state\": \"starting\"}}",
                NULL, (const int64_t[]){ENDED, 0, 0});

        assert_true(of(c, "c-p-0")->has_expired && of(c, "c-p-0")->may_stop);
        assert_true(of(c, "c-p-1")->has_expired && of(c, "c-p-1")->may_stop);
        assert_false(of(c, "c-p-2")->has_expired || of(c, "c-p-2")->may_stop);
        assert_false(of(alone, "c-p-0")->may_stop);
        assert_says(of(alone, "c-p-0")->stop_blocker, "only 1 of the other controllers run");
}

static void a_node_that_stops_among_refused_voters_says_how_long(void **state _unused_) {
        _cleanup_(case_freep) Case *c = judge_shown("{\"c-p-0\": " RUNNING ", \"c-p-1\": " RUNNING
                                                    ", \"c-p-2\": {\"state\": \"stopping\"}}",
                                                    NULL, (const int64_t[]){ENDED, ENDED, 0});

        assert_says(of(c, "c-p-2")->waits, "up to 5 minutes");
}

#define REFUSED(leaders)                                                                           \
        "{" REGISTERED ", \"partitions\": {\"not_in_sync\": {\"1\": 4}, \"blocked_counts\": "      \
        "{\"0\": 4, \"2\": 4}, \"blocked_led_by\": {\"0\": {" leaders "}, \"2\": {\"0\": 4}}}, "   \
        "\"quorum\": {\"leader\": 0, \"voters\": {\"0\": {\"lag\": 0}, \"1\": {\"lag\": 90}, "     \
        "\"2\": {\"lag\": 0}}}}"
#define BY_ITSELF "\"0\": 3, \"-1\": 1"
#define BY_ANOTHER "\"0\": 2, \"2\": 1, \"-1\": 1"

/* A follower that was refused gets no better; one of a leader that others may follow does. */
static void a_leader_nobody_can_follow_is_not_waited_for(void **state _unused_) {
        _cleanup_(case_freep) Case *c = judge_shown(THREE_NODES, REFUSED(BY_ITSELF),
                                                    (const int64_t[]){ENDED, GOOD, GOOD}),
                                   *other = judge_shown(THREE_NODES, REFUSED(BY_ANOTHER),
                                                        (const int64_t[]){ENDED, GOOD, GOOD}),
                                   *both = judge_shown(THREE_NODES, REFUSED(BY_ANOTHER),
                                                       (const int64_t[]){ENDED, GOOD, ENDED}),
                                   *good = judge_shown(THREE_NODES, REFUSED(BY_ITSELF),
                                                       (const int64_t[]){GOOD, GOOD, GOOD});

        assert_true(of(c, "c-p-0")->may_stop);
        assert_false(of(c, "c-p-2")->may_stop); /* it can wait until the first has restarted */
        assert_false(of(other, "c-p-0")->may_stop);
        assert_says(of(other, "c-p-0")->stop_blocker, "1 partitions would lose");
        assert_true(of(both, "c-p-0")->may_stop && of(both, "c-p-2")->may_stop);
        assert_false(of(good, "c-p-0")->has_expired || of(good, "c-p-0")->may_stop);
        assert_says(of(good, "c-p-0")->stop_blocker, "4 partitions would lose");
}

static Case *judge_members(const char *nodes, const int64_t shown[3]) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        Case *result = judge(ZOOKEEPER_CLUSTER("1", "3"), nodes, NULL,
                             "{\"members\": {\"c-zookeeper-0\": {\"error\": \"expired\"}, "
                             "\"c-zookeeper-1\": {\"error\": \"expired\"}, "
                             "\"c-zookeeper-2\": {\"state\": \"none\"}}}");
        _cleanup_free_ char *tls =
                mr_strf("{\"c-zookeeper-0\": {\"tcp-clients\": {\"not_after\": %lld}}, "
                        "\"c-zookeeper-1\": {\"tcp-clients\": {\"not_after\": %lld}}, "
                        "\"c-zookeeper-2\": {\"tcp-clients\": {\"not_after\": %lld}}}",
                        (long long) shown[0], (long long) shown[1], (long long) shown[2]);

        world_see_view(result->world, "tls", tls);
        result->health = (JudgedNodes){};
        if (world_health(result->world, world_find(result->world, "Kafka", "c"), &result->health,
                         &err) < 0)
                fail_msg("%s", err.message);
        return result;
}

/* A member that has a good one cannot follow those, and cannot be asked to wait for them. */
static void members_whose_certificates_have_ended_wait_for_those_that_run(void **state _unused_) {
        static const int64_t two[] = {ENDED, ENDED, GOOD}, none[] = {GOOD, GOOD, GOOD};
        _cleanup_(case_freep)
                Case *c = judge_members("{" THREE_MEMBERS "}", two),
                     *good = judge_members("{" THREE_MEMBERS "}", none),
                     *alone = judge_members("{\"c-zookeeper-0\": " RUNNING
                                            ", \"c-zookeeper-1\": {\"state\": \"starting\"}, "
                                            "\"c-zookeeper-2\": {\"state\": \"failed\"}}",
                                            two);

        assert_true(of(c, "c-zookeeper-0")->has_expired && of(c, "c-zookeeper-0")->may_stop);
        assert_true(of(c, "c-zookeeper-1")->has_expired && of(c, "c-zookeeper-1")->may_stop);
        assert_false(of(c, "c-zookeeper-2")->has_expired);
        assert_false(of(good, "c-zookeeper-0")->has_expired || of(good, "c-zookeeper-0")->may_stop);
        assert_false(of(alone, "c-zookeeper-0")->may_stop);
        assert_says(of(alone, "c-zookeeper-0")->stop_blocker,
                    "only 1 of the other 2 members run, the quorum needs 2");
}

static MrStrings looked_at(const char *yaml, const char *nodes, const char *view, MrArena *arena) {
        _cleanup_(case_freep) Case *c = judge(yaml, nodes, view, NULL);
        const Document *document = world_find(c->world, "Kafka", "c");
        MrStrings result = {};
        MrDesired all = {};

        assert_int_equal(world_desire(c->world, document, &all, NULL), 0);
        for (size_t k = 0; k < all.probes.n; k++)
                for (size_t e = 0; e < all.probes.items[k].endpoints.n; e++)
                        mr_strings_add(
                                arena, &result,
                                mr_arena_strdup(arena, all.probes.items[k].endpoints.items[e]));
        return result;
}

/* Handshakes cost, so what nodes show each other is looked at only when somebody waits for long. */
static void what_nodes_show_is_looked_at_when_one_is_late(void **state _unused_) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const char *view = QUORUM("\"1\": {\"lag\": 0}, \"2\": {\"lag\": 0}, \"3\": {\"lag\": 0}");
        const char *yaml = KRAFT_CLUSTER(POOL("a", "1", "broker") POOL("b", "3", "controller"));

        assert_int_equal(looked_at(yaml, CONTROLLERS, view, arena).n, 0);
        for (int late = 0; late < 2; late++) {
                _cleanup_free_ char *nodes = mr_strf(
                        "{\"c-a-0\": " RUNNING ", \"c-b-1\": " RUNNING ", \"c-b-2\": " RUNNING
                        ", \"c-b-3\": {\"state\": \"starting\", \"since\": %lld}}",
                        (long long) (WORLD_NOW - 29 - late));
                MrStrings endpoints = looked_at(yaml, nodes, view, arena);
                /* Two of each of the four nodes. */
                assert_int_equal(endpoints.n, late ? 8 : 0);
        }
}

static void so_is_what_members_show(void **state _unused_) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();

        for (int late = 0; late < 2; late++) {
                _cleanup_free_ char *nodes =
                        mr_strf("{\"c-kafka-0\": " RUNNING ", \"c-zookeeper-0\": " RUNNING
                                ", \"c-zookeeper-1\": {\"state\": \"running\", \"since\": %lld}}",
                                (long long) (WORLD_NOW - 9 - late));
                MrStrings endpoints = looked_at(
                        ZOOKEEPER_CLUSTER("1", "3"), nodes,
                        "{\"controller\": 0, \"brokers\": {\"0\": {}}, \"partitions\": {}}", arena);
                /* Beside what brokers show, who are told to read theirs again. */
                assert_true(mr_strings_has(&endpoints, "c-kafka-0/tcp-replication"));
                assert_int_equal(mr_strings_has(&endpoints, "c-zookeeper-1/tcp-clients"), late);
                /* A listener without TLS has that name, too, and would warn of who greets it so. */
                assert_false(mr_strings_has(&endpoints, "c-kafka-0/tcp-clients"));
        }
}

/* A broker that has just started is not ready either, and has other things to do. */
static void what_brokers_show_is_looked_at_when_all_are_ready(void **state _unused_) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();

        for (int ready = 0; ready < 2; ready++) {
                MrStrings endpoints =
                        looked_at(ZOOKEEPER_CLUSTER("3", "1"), "{" THREE_BROKERS "}",
                                  ready ? "{\"controller\": 1, " REGISTERED ", \"partitions\": {}}"
                                        : "{\"controller\": 1, \"brokers\": {\"0\": {}}, "
                                          "\"partitions\": {}}",
                                  arena);
                assert_int_equal(mr_strings_has(&endpoints, "c-kafka-0/tcp-replication"), ready);
        }
}

static void probes_ask_with_the_operators_certificate(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_new();
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        size_t n_probes = 0;

        assert_int_equal(world_read(world, ZOOKEEPER_CLUSTER("2", "3"), &err), 0);
        const Document *document = world_find(world, "Kafka", "c");
        MrDesired all = {};
        assert_int_equal(world_desire(world, document, &all, &err), 0);
        for (size_t i = 0; i < all.probes.n; i++) {
                const MrProbe *probe = &all.probes.items[i];
                assert_string_equal(probe->secret, "c-cluster-operator-certs");
                assert_string_equal(probe->secret_prefix, "cluster-operator");
                assert_string_equal(probe->authority, "c-trustbundle");
                assert_string_equal(probe->authority_key, "cluster-ca.crt");
                assert_int_equal(probe->nodes.n, mr_streq(probe->name, "kafka") ? 2 : 3);
                assert_string_equal(probe->endpoint, mr_streq(probe->name, "kafka")
                                                             ? "tcp-replication"
                                                             : "tcp-clients");
                n_probes++;
        }
        assert_int_equal(n_probes, 2);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(what_is_unknown_keeps_nobody_whose_certificate_has_ended),
                cmocka_unit_test(a_leader_nobody_can_follow_is_not_waited_for),
                cmocka_unit_test(a_node_that_stops_among_refused_voters_says_how_long),
                cmocka_unit_test(what_nodes_show_is_looked_at_when_one_is_late),
                cmocka_unit_test(so_is_what_members_show),
                cmocka_unit_test(members_whose_certificates_have_ended_wait_for_those_that_run),
                cmocka_unit_test(what_brokers_show_is_looked_at_when_all_are_ready),
                cmocka_unit_test(probes_ask_with_the_operators_certificate),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
