/* millctl adopt against the local API. The test writes the status, in place of the daemon. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "ctl-fixture.h"
#include "ctl/ctl-api.h"
#include "sdk/str.h"

#define PHASE(name) "procedure: {kind: Adoption, phase: " name ", progress: {message: 0 of 1}}"

static void expect(CtlFixture *fixture, const char *line, int code, const char *words) {
        if (type(fixture, line) != code)
                fail_msg("%s: exit code %d: %s", line, fixture->code, fixture->errors);
        assert_says(code == CTL_OK ? fixture->out : fixture->errors, words);
}

/* The broker has no address, so nothing connects to it. */
static void run_broker(CtlFixture *fixture, const char *unit, const char *version) {
        static const char options[] =
                "broker.id=1\nlog.dirs=/"
                "d\nzookeeper.connect=z:2181\nssl.key.password=hush\nlog.retention.hours=168";
        _cleanup_buf_ MrBuf encoded = {}, meta = {};

        mr_base64(options, strlen(options), &encoded);
        mr_base64("cluster.id=a", strlen("cluster.id=a"), &meta);
        _cleanup_free_ char *text =
                mr_strf("processes: [{program: kafka, unit: %s, uid: 9, arguments: [/k], jars: "
                        "[kafka_2.13-%s.jar], files: {/k: {content: %s}, /d/meta.properties: "
                        "{content: %s}}}]",
                        unit, version, encoded.data, meta.data);
        put(fixture, "inspected", text);
}

static void set_status(CtlFixture *fixture, const char *members) {
        _cleanup_free_ char *text = mr_strf("status: {%s}", members);
        _cleanup_(ctl_done) Ctl ctl = {.socket = fixture->socket};
        _cleanup_(mr_tree_freep) MrTree *list = NULL;
        _cleanup_reply_ ApiReply reply = {};

        assert_int_equal(mr_yaml_read(text, strlen(text), NULL, &list, NULL, NULL), 0);
        assert_true(api_call(&ctl, "PUT",
                             "/apis/kafka.strimzi.io/v1beta2/namespaces/default/kafkas/c/status",
                             "application/json", mr_tree_at(list, 0), &reply, NULL) >= 0);
}

static CtlFixture *inspected(CtlFixture *fixture) {
        run_broker(fixture, "k.service", "3.9.1");
        expect(fixture, "adopt inspect --name c", CTL_OK, "ssl.key.password");
        put(fixture, "c.yaml", fixture->out);
        return fixture;
}

static CtlFixture *started(CtlFixture *fixture) {
        expect(inspected(fixture), "adopt start -f @/c.yaml --no-wait", CTL_OK, "is requested");
        return fixture;
}

static void start_copies_passwords_and_its_request_survives_an_apply(void **state) {
        CtlFixture *fixture = started(*state);

        expect(fixture, "secret get c-inherited -o yaml", CTL_OK, "aHVzaA==");
        expect(fixture, "adopt start c --no-wait", CTL_OK, "copied from the hosts");
        expect(fixture, "apply -f @/c.yaml", CTL_OK, "c unchanged");
        expect(fixture, "get kafka c -o yaml", CTL_OK, "take-over: start");
}

static void start_keeps_a_secret_of_the_user(void **state) {
        put(*state, "s.yaml",
            "{apiVersion: v1, kind: Secret, metadata: {name: c-inherited}, data: "
            "{ssl.key.password: b3du}}");
        expect(*state, "apply -f @/s.yaml", CTL_OK, "created");
        expect(started(*state), "secret get c-inherited -o yaml", CTL_OK, "b3du");
}

static void a_refused_start_and_a_dry_run_write_nothing(void **state) {
        CtlFixture *fixture = inspected(*state);

        expect(fixture, "adopt start -f @/c.yaml --dry-run", CTL_OK, "would stop");
        run_broker(fixture, "other.service", "3.9.1");
        expect(fixture, "adopt start -f @/c.yaml", CTL_FAILED, "another service");
        run_broker(fixture, "null", "3.3.1");
        expect(fixture, "adopt start -f @/c.yaml", CTL_FAILED, "no systemd service");
        expect(fixture, "adopt inspect", CTL_FAILED, "3.3.1 is too old");
        put(fixture, "other.yaml", KAFKA("c"));
        expect(fixture, "apply -f @/other.yaml", CTL_OK, "created");
        expect(fixture, "adopt start -f @/c.yaml", CTL_FAILED, "another cluster is named c");
        assert_int_equal(type(fixture, "secret get c-inherited"), CTL_FAILED);
        assert_int_equal(type(fixture, "get knp kafka"), CTL_FAILED);
}

static void a_file_with_another_retention_needs_a_confirmation(void **state) {
        CtlFixture *fixture = inspected(*state);
        _cleanup_free_ char *text = mr_strdup(fixture->out);

        *strstr(text, "168") = ' ';
        put(fixture, "c.yaml", text);
        expect(fixture, "adopt start -f @/c.yaml --no-wait", CTL_FAILED,
               "differ in log.retention.hours;");
        expect(fixture, "adopt start -f @/c.yaml --no-wait --yes", CTL_OK, "is requested");
}

static void steps_in_the_wrong_order_are_refused(void **state) {
        CtlFixture *fixture = started(*state);

        set_status(fixture, PHASE("Moving"));
        expect(fixture, "adopt start c --timeout 0s", CTL_TIMEOUT, "the daemon goes on");
        assert_says(fixture->out, "0 of 1");
        set_status(fixture, PHASE("Adopted"));
        expect(fixture, "adopt start c", CTL_OK, "millctl procedure finish kafka c");
        set_status(fixture, "clusterId: a");
        expect(fixture, "adopt start c", CTL_FAILED, "runs c already");
        expect(fixture, "adopt start", CTL_USAGE, "-f FILE");
}

static void start_without_waiting_prints_no_refusal_from_before_its_request(void **state) {
        CtlFixture *fixture = started(*state);

        set_status(fixture,
                   "conditions: [{type: Warning, reason: AdoptionWaits, message: no consent}]");
        expect(fixture, "adopt start c --no-wait", CTL_OK, "is requested");
        assert_null(strstr(fixture->out, "no consent"));
}

static void start_approves_a_retry_and_nothing_else(void **state) {
        CtlFixture *fixture = started(*state);

        set_status(fixture, PHASE("Failed") ", approvals: [{reason: Other, token: Finishing}, "
                                            "{reason: RetryAdoption, token: Adopted}]");
        expect(fixture, "adopt start c --timeout 1m", CTL_OK, "millrace runs all nodes");
}

static void a_cluster_and_its_pools_cannot_be_deleted_in_an_adoption(void **state) {
        CtlFixture *fixture = started(*state);

        set_status(fixture, PHASE("Adopted"));
        expect(fixture, "delete kafka c", CTL_FAILED, "millctl procedure undo");
        expect(fixture, "delete knp kafka", CTL_FAILED, "millctl procedure undo");
        set_status(fixture, "");
        expect(fixture, "delete -f @/c.yaml", CTL_OK, "deleted");
}

static void resume_is_refused_only_if_the_pause_is_for_strimzi(void **state) {
        CtlFixture *fixture = started(*state);

        set_status(fixture, PHASE("Moving"));
        expect(fixture, "resume kafka c", CTL_OK, "resumed");
        expect(fixture, "pause kafka c", CTL_OK, "paused");
        expect(fixture, "annotate kafka c millrace.io/foreign=adopting", CTL_OK, "annotated");
        expect(fixture, "resume kafka c", CTL_FAILED, "keeps Strimzi away");
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, ctl_fixture_begin, ctl_fixture_end)

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST(start_copies_passwords_and_its_request_survives_an_apply),
                TEST(a_file_with_another_retention_needs_a_confirmation),
                TEST(start_keeps_a_secret_of_the_user),
                TEST(a_refused_start_and_a_dry_run_write_nothing),
                TEST(steps_in_the_wrong_order_are_refused),
                TEST(start_without_waiting_prints_no_refusal_from_before_its_request),
                TEST(start_approves_a_retry_and_nothing_else),
                TEST(a_cluster_and_its_pools_cannot_be_deleted_in_an_adoption),
                TEST(resume_is_refused_only_if_the_pause_is_for_strimzi),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
