/* The refusals in a broker's log. scenarios/denied.sh has the lines of real brokers. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "ctl/verbs/kafka/denials.h"
#include "sdk/alloc.h"
#include "sdk/part.h"
#include "sdk/str.h"

static void deny(Denials *denials, const char *resource, const char *rest) {
        _cleanup_free_ char *line = mr_strf("2026-01-31T12:00:05,123 INFO Principal = User:ann is "
                                            "Denied operation = DESCRIBE_CONFIGS "
                                            "from host = 10.0.0.1 on resource = %s for request = "
                                            "Metadata with resourceRefCount = 1%s",
                                            resource, rest);

        denials_add(denials, line);
}

static const char *text_at(const Denials *denials, const char *path) {
        return mr_tree_string(mr_tree_find(mr_tree_at(denials->rows, 0), path, false)) ?: "";
}

static void equal_denials_make_one_row_with_a_rule(void **state _unused_) {
        _cleanup_(denials_done) Denials denials = {};

        deny(&denials, "Group:LITERAL:a: b", " based on rule DefaultDeny");
        deny(&denials, "Group:LITERAL:a: b", " based on rule DefaultDeny");
        assert_int_equal(mr_tree_size(denials.rows), 1);
        assert_int_equal(mr_tree_get_int(mr_tree_at(denials.rows, 0), "count", 0), 2);
        assert_string_equal(text_at(&denials, "last"), "2026-01-31T12:00:05");
        assert_string_equal(text_at(&denials, "rule.resource.name"), "a: b");
        assert_string_equal(text_at(&denials, "rule.operations[0]"), "DescribeConfigs");
}

static void a_wildcard_or_a_changed_name_gets_no_rule(void **state _unused_) {
        static const MrPair names[] = {{"Group:LITERAL:*", "*"},
                                       {"Group:LITERAL:", ""},
                                       {"Group:LITERAL:\\x1b", "\\x5cx1b"},
                                       {"Group:LITERAL:\x1b[2J\xff", "\\x1b[2J\\xff"}};

        for (size_t i = 0; i < MR_ELEMENTS(names); i++) {
                _cleanup_(denials_done) Denials denials = {};
                deny(&denials, names[i].key, "");
                assert_string_equal(text_at(&denials, "name"), names[i].value);
                assert_null(mr_tree_get(mr_tree_at(denials.rows, 0), "rule"));
        }
}

static void a_flood_keeps_the_newest_rows(void **state _unused_) {
        _cleanup_(denials_done) Denials denials = {};

        for (unsigned i = 0; i < 3 * DENIALS_MAX; i++) {
                _cleanup_free_ char *resource = mr_strf("Topic:LITERAL:%u", i);
                deny(&denials, resource, "");
        }
        assert_true(denials.has_dropped);
        assert_int_equal(mr_tree_size(denials.rows), DENIALS_MAX);
        assert_string_equal(text_at(&denials, "name"), "2000");
}

static void add_request(Denials *denials, const char *time, const char *what, const char *rule) {
        _cleanup_free_ char *line = mr_strf("2026-01-31 %s,123 INFO Principal = User:CN=Doe\\, Jo "
                                            "is Denied operation = %s with resourceRefCount = 1%s",
                                            time, what, rule);

        denials_add(denials, line);
}

#define ON " from host = 10.0.0.1 on resource = "
#define WRITE "Write" ON "Topic:LITERAL:t for request = Produce"

static void check_advice(Denials *denials, const char *acls_json, const char *end) {
        _cleanup_(mr_tree_freep) MrTree *acls = NULL,
                                        *row = mr_tree_copy(mr_tree_at(denials->rows, 0));
        _cleanup_buf_ MrBuf advice = {};

        assert_int_equal(mr_json_read(acls_json, strlen(acls_json), NULL, &acls, NULL), 0);
        denials_advise(row, acls, &advice);
        if (!mr_ends_with(mr_buf_text(&advice), end))
                fail_msg("%s", mr_buf_text(&advice));
}

static void an_older_flood_of_another_node_keeps_a_newer_row(void **state _unused_) {
        _cleanup_(denials_done) Denials denials = {};
        size_t kept = 0;

        add_request(&denials, "12:30:00", WRITE, "");
        for (unsigned i = 0; i <= DENIALS_MAX; i++) {
                _cleanup_free_ char *resource = mr_strf("Topic:LITERAL:%u", i);
                deny(&denials, resource, "");
        }
        for (size_t i = 0; i < mr_tree_size(denials.rows); i++)
                kept += mr_streq(mr_tree_get_string(mr_tree_at(denials.rows, i), "name"), "t");
        assert_int_equal(kept, 1);
}

static void the_newest_line_says_whether_a_deny_rule_matches(void **state _unused_) {
        _cleanup_(denials_done) Denials denials = {};

        add_request(&denials, "12:30:00", WRITE, " based on rule MatchingAcl(acl=a)");
        add_request(&denials, "12:00:00", WRITE, " based on rule DefaultDeny");
        check_advice(&denials, "[]", "a deny rule matches");
        add_request(&denials, "12:40:00", WRITE, " based on rule DefaultDeny");
        check_advice(&denials, "[]", "}}");
}

#define DENY_FOR(host)                                                                             \
        "[{\"type\":\"deny\",\"principal\":\"User:CN=Doe\\\\, "                                    \
        "Jo\",\"operation\":\"All\",\"resource\":\"topic\",\"name\":\"t\",\"host\":\"" host "\"}]"

static void with_zookeeper_a_deny_rule_matches_by_principal_and_host(void **state _unused_) {
        _cleanup_(denials_done) Denials denials = {};

        add_request(&denials, "12:30:00", WRITE, "");
        assert_string_equal(text_at(&denials, "user"), "User:CN=Doe\\, Jo");
        check_advice(&denials, DENY_FOR("*"), "a deny rule matches");
        check_advice(&denials, DENY_FOR("10.0.0.1"), "a deny rule matches");
        check_advice(&denials, DENY_FOR("10.0.0.2"), "}}");
}

static void a_rule_says_what_else_it_grants(void **state _unused_) {
        static const MrPair cases[] = {
                {"ALTER" ON "Cluster:LITERAL:kafka-cluster for request = ElectLeaders",
                 "any other right"},
                {"CLUSTER_ACTION" ON "Cluster:LITERAL:kafka-cluster for request = Fetch",
                 "every topic"},
                {"CREATE" ON "Topic:LITERAL:ordres for request = Metadata", "check the name"},
                {"DESCRIBE" ON "Group:LITERAL:console-consumer-7 for request = FindCoordinator",
                 "a new group in each run"},
                {"DESCRIBE" ON "Group:LITERAL:g for request = FindCoordinator",
                 "needs only Describe"},
                {"DESCRIBE" ON "Topic:LITERAL:t for request = Metadata", "monitor only Describe"},
                {"DESCRIBE" ON "Topic:LITERAL:t for request = ListOffsets", "}}"}};

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(denials_done) Denials denials = {};
                add_request(&denials, "12:30:00", cases[i].key, "");
                check_advice(&denials, "[]", cases[i].value);
        }
}

#define PEER "/10.0.0.1 (channelId=10.0.0.2:9092-10.0.0.1:5000-0)"
#define FAILED "2026-01-31T12:00:05,123 INFO Failed authentication with " PEER
#define CLOSED "Unexpected error from " PEER "; closing connection"

static void each_failed_login_has_its_cause(void **state _unused_) {
        static const MrPair cases[] = {
                {FAILED " (due to invalid credentials with SASL mechanism SCRAM-SHA-512)",
                 "wrong password"},
                {FAILED " (due to invalid credentials with SASL mechanism GSSAPI)", "failed login"},
                {FAILED " (Failing SASL authentication due to invalid receive size)",
                 "TLS without a TLS listener"},
                {FAILED " (Failed to process post-handshake messages)", "failed TLS handshake"},
                {FAILED " (Unsupported SASL mechanism a is Denied b)", "wrong SASL mechanism"},
                {"[2026-01-31 12:00:05,123] WARN " CLOSED
                 "\nInvalidRequestException: Invalid request, potential reasons: kafka client "
                 "configured with the wrong security protocol, it",
                 "no SASL login"},
                {"{\"time\":\"2026-01-31T12:00:05.123Z\",\"message\":\"" CLOSED
                 "\",\"error\":\"Invalid receive (size = 369295617 larger than 104857600)\"}",
                 "TLS without a TLS listener"},
                {"2026-01-31T12:00:05,123 INFO Rejected connection from /10.0.0.1, address already "
                 "has the configured maximum of 2 connections.",
                 "too many connections"}};

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(denials_done) Denials denials = {};
                _cleanup_free_ char *text = mr_strdup(cases[i].key);
                for (char *rest = text, *line; (line = strsep(&rest, "\n"));)
                        denials_add(&denials, line);
                assert_string_equal(text_at(&denials, "refused"), cases[i].value);
                assert_string_equal(text_at(&denials, "addresses[0]"), "10.0.0.1");
                assert_string_equal(text_at(&denials, "last"), "2026-01-31T12:00:05");
        }
}

static void a_connection_of_the_node_itself_is_no_client(void **state _unused_) {
        _cleanup_(denials_done) Denials denials = {};

        denials_add(&denials,
                    "Failed authentication with b/10.0.0.3 (channelId=2) (SSL handshake failed)");
        assert_int_equal(mr_tree_size(denials.rows), 0);
}

static void the_times_of_a_pod_count_in_their_zone(void **state _unused_) {
        _cleanup_(denials_done) Denials denials = {};
        PodLog pod = {.denials = &denials};
        static const char summer[] = " 2026-10-25T02:59:59.000000001+02:00 " FAILED " (a)";

        denials_add_of_pod(summer, &pod);
        pod.before_nsec = pod.newest_nsec;
        denials_add_of_pod(summer, &pod);
        denials_add_of_pod(" 2026-10-25T02:00:01+01:00 " FAILED " (a)", &pod);
        assert_int_equal(mr_tree_get_int(mr_tree_at(denials.rows, 0), "count", 0), 2);
        assert_string_equal(text_at(&denials, "last"), "2026-10-25T01:00:01");
        denials_add_of_pod(" 1970-01-01T00:01:40.000000000Z 7", &pod);
        assert_int_equal(pod.first_sec, 100);
        assert_int_equal(pod.lines, 7);
        denials_add_of_pod("  0", &pod);
        assert_int_equal(pod.first_sec, 0);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(equal_denials_make_one_row_with_a_rule),
                cmocka_unit_test(a_wildcard_or_a_changed_name_gets_no_rule),
                cmocka_unit_test(a_flood_keeps_the_newest_rows),
                cmocka_unit_test(an_older_flood_of_another_node_keeps_a_newer_row),
                cmocka_unit_test(the_newest_line_says_whether_a_deny_rule_matches),
                cmocka_unit_test(with_zookeeper_a_deny_rule_matches_by_principal_and_host),
                cmocka_unit_test(a_rule_says_what_else_it_grants),
                cmocka_unit_test(each_failed_login_has_its_cause),
                cmocka_unit_test(a_connection_of_the_node_itself_is_no_client),
                cmocka_unit_test(the_times_of_a_pod_count_in_their_zone),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
