/* When a controller counts as ready, and when it may be stopped: the others must remain a majority
 * that votes. */

#include "operand-health.h"
#include "sdk/restart.h"

static void a_controller_may_lose_its_log_while_others_are_a_majority(void **state _unused_) {
        static const char pools[] = KRAFT_CLUSTER(POOL("p", "3", "controller, broker")),
                          nodes[] = "{\"c-p-0\": " RUNNING ", \"c-p-1\": " RUNNING
                                    ", \"c-p-2\": " RUNNING "}";
        static const char *const lags[] = {"0", "100"};

        for (size_t i = 0; i < MR_ELEMENTS(lags); i++) {
                _cleanup_free_ char *view =
                        mr_strf("{" REGISTERED ", \"partitions\": {}, \"quorum\": {\"leader\": 0, "
                                "\"voters\": {\"0\": {\"lag\": 0}, \"1\": {\"lag\": 0}, \"2\": "
                                "{\"lag\": %s}}}}",
                                lags[i]);
                _cleanup_(case_freep) Case *c = judge(pools, nodes, view, NULL);
                assert_int_equal(of(c, "c-p-1")->may_lose_data, i == 0);
                assert_true(of(c, "c-p-2")->may_lose_data);
        }
}

static void controllers_that_caught_up_can_spare_one(void **state _unused_) {
        _cleanup_(case_freep) Case *c = judge(
                KRAFT_CLUSTER(POOL("a", "1", "broker") POOL("b", "3", "controller")), CONTROLLERS,
                QUORUM("\"1\": {\"lag\": 3, \"last_caught_up_ms\": 99000}, \"2\": {\"lag\": 0, "
                       "\"last_caught_up_ms\": "
                       "100000}, \"3\": {\"lag\": 0}"),
                NULL);

        for (int i = 1; i <= 3; i++) {
                _cleanup_free_ char *node = mr_strf("c-b-%d", i);
                assert_true(of(c, node)->may_stop);
                assert_true(of(c, node)->is_ready);
        }
        assert_true(of(c, "c-b-2")->order > of(c, "c-a-0")->order);
}

static void a_controller_that_lags_keeps_the_others_up(void **state _unused_) {
        _cleanup_(case_freep) Case *c = judge(
                KRAFT_CLUSTER(POOL("a", "1", "broker") POOL("b", "3", "controller")), CONTROLLERS,
                QUORUM("\"1\": {\"lag\": 30, \"last_caught_up_ms\": 90000}, \"2\": {\"lag\": 0, "
                       "\"last_caught_up_ms\": "
                       "100000}, \"3\": {\"lag\": 0}"),
                NULL);

        assert_true(of(c, "c-b-1")->may_stop);
        assert_false(of(c, "c-b-3")->may_stop);
        assert_says(of(c, "c-b-3")->stop_blocker, "only 1 of the other controllers");
}

#define SINCE(sec) "{\"state\": \"running\", \"since\": " #sec "}"

/* It runs long before it has what the others have; once it had, others may go on. */
static void a_controller_is_ready_when_it_has_caught_up(void **state _unused_) {
        _cleanup_(case_freep) Case *c = judge(
                KRAFT_CLUSTER(POOL("a", "1", "broker") POOL("b", "3", "controller")),
                "{\"c-a-0\": " RUNNING ", \"c-b-1\": " SINCE(1000) ", \"c-b-2\": " SINCE(
                        1000) ", \"c-b-3\": " SINCE(1000) "}",
                QUORUM("\"1\": {\"lag\": 9, \"last_caught_up_ms\": 1001000}, \"2\": {\"lag\": -1}, "
                       "\"3\": {\"lag\": 9, \"last_caught_up_ms\": 999000}"),
                NULL);

        assert_true(of(c, "c-b-1")->is_ready);
        assert_true(of(c, "c-b-2")->is_ready); /* it leads */
        assert_false(of(c, "c-b-3")->is_ready);
        assert_says(of(c, "c-b-3")->waits, "has not caught up with the other controllers");
}

/* Else the next restart would find fewer voters than there seem to be. */
static void a_controller_that_joins_is_ready_when_it_votes(void **state _unused_) {
        _cleanup_(case_freep) Case *c =
                judge(KRAFT_CLUSTER(POOL("a", "1", "broker") POOL("b", "3", "controller")),
                      CONTROLLERS, QUORUM("\"1\": {\"lag\": 0}, \"2\": {\"lag\": 0}"), NULL);

        assert_true(of(c, "c-b-1")->is_ready);
        assert_false(of(c, "c-b-3")->is_ready);
        assert_says(of(c, "c-b-3")->waits, "is not a voter of the controller quorum yet");
}

static void a_controller_the_platform_saw_stop_does_not_count(void **state _unused_) {
        _cleanup_(case_freep) Case *c = judge(
                KRAFT_CLUSTER(POOL("a", "1", "broker") POOL("b", "3", "controller")),
                "{\"c-a-0\": " RUNNING ", \"c-b-1\": " RUNNING ", \"c-b-2\": " RUNNING
                ", \"c-b-3\": {\"state\": \"stopped\"}}",
                QUORUM("\"1\": {\"lag\": 0}, \"2\": {\"lag\": 0}, \"3\": {\"lag\": 0}"), NULL);

        assert_false(of(c, "c-b-1")->may_stop);
        assert_false(of(c, "c-b-1")->may_lose_data);
        assert_says(of(c, "c-b-1")->stop_blocker, "only 1 of the other controllers");
        assert_true(of(c, "c-b-3")->may_lose_data);
}

static void without_a_view_no_controller_is_stopped(void **state _unused_) {
        _cleanup_(case_freep) Case *c =
                judge(KRAFT_CLUSTER(POOL("a", "1", "broker") POOL("b", "3", "controller")),
                      CONTROLLERS, "{\"brokers\": {\"0\": {}}, \"partitions\": {}}", NULL);

        assert_false(of(c, "c-b-1")->may_stop);
        assert_false(of(c, "c-b-1")->is_ready);
        assert_says(of(c, "c-b-1")->waits, "no leader");
}

#define STARTING "{\"state\": \"starting\", \"since\": 1}"

static bool refuses_restart(const char *third, const char *lag_of_first) {
        _cleanup_free_ char *nodes = mr_strf("{\"c-a-0\": " RUNNING ", \"c-b-1\": " STARTING
                                             ", \"c-b-2\": " RUNNING ", \"c-b-3\": %s}",
                                             third),
                            *view = mr_strf(QUORUM("\"1\": {\"lag\": %s}, \"2\": {\"lag\": 0}, "
                                                   "\"3\": {\"lag\": 0}"),
                                            lag_of_first);
        _cleanup_(case_freep) Case *c =
                judge(KRAFT_CLUSTER(POOL("a", "1", "broker") POOL("b", "3", "controller")), nodes,
                      view, NULL);

        return parts_wait(c->world->parts[0], MR_GATE_INTERRUPT, "c-b-1");
}

static void a_starting_voter_stays_up_while_the_majority_needs_it(void **state _unused_) {
        assert_true(refuses_restart("{\"state\": \"failed\"}", "0"));
        assert_false(refuses_restart("{\"state\": \"failed\"}", "90"));
        assert_false(refuses_restart(RUNNING, "0"));
        assert_false(refuses_restart(STARTING, "0"));
}

static bool first_broker_may_stop(const char *observers) {
        _cleanup_free_ char *view =
                mr_strf("{\"brokers\": {\"0\": {}, \"1\": {}}, \"partitions\": {}, \"quorum\": "
                        "{\"leader\": 2, \"voters\": {\"2\": {\"lag\": 0}}}, \"observers\": {%s}}",
                        observers);
        _cleanup_(case_freep) Case *c =
                judge(KRAFT_CLUSTER(POOL("a", "2", "broker") POOL("b", "1", "controller")),
                      "{\"c-a-0\": " RUNNING ", \"c-a-1\": " RUNNING ", \"c-b-2\": " RUNNING "}",
                      view, NULL);

        return of(c, "c-a-0")->may_stop;
}

/* A new leader lists only the observers that have fetched from it. */
static void no_broker_stops_while_a_new_controller_has_not_heard_from_another(
        void **state _unused_) {
        assert_false(first_broker_may_stop("\"0\": {\"lag\": 0}"));
        assert_true(first_broker_may_stop("\"0\": {\"lag\": 0}, \"1\": {\"lag\": 0}"));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(no_broker_stops_while_a_new_controller_has_not_heard_from_another),
                cmocka_unit_test(a_starting_voter_stays_up_while_the_majority_needs_it),
                cmocka_unit_test(a_controller_may_lose_its_log_while_others_are_a_majority),
                cmocka_unit_test(controllers_that_caught_up_can_spare_one),
                cmocka_unit_test(a_controller_is_ready_when_it_has_caught_up),
                cmocka_unit_test(a_controller_that_joins_is_ready_when_it_votes),
                cmocka_unit_test(a_controller_that_lags_keeps_the_others_up),
                cmocka_unit_test(a_controller_the_platform_saw_stop_does_not_count),
                cmocka_unit_test(without_a_view_no_controller_is_stopped),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
