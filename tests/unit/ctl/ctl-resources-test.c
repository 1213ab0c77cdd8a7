/* Resources as a user types and reads them: applied, printed, watched and deleted. */

#include <poll.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "ctl-fixture.h"

static void apply_says_what_it_did(void **state) {
        CtlFixture *fixture = *state;

        put(fixture, "u.yaml", USER("a") "---\n" USER("b"));
        assert_int_equal(type(fixture, "apply -f @/u.yaml"), CTL_OK);
        assert_string_equal(
                fixture->out,
                "kafkauser.kafka.strimzi.io/a created\nkafkauser.kafka.strimzi.io/b created\n");
        assert_int_equal(type(fixture, "apply -f @/u.yaml"), CTL_OK);
        assert_string_equal(
                fixture->out,
                "kafkauser.kafka.strimzi.io/a unchanged\nkafkauser.kafka.strimzi.io/b unchanged\n");
        put(fixture, "u.yaml", USER("a") "  quotas:\n    producerByteRate: 1000\n");
        assert_int_equal(type(fixture, "apply --filename @/u.yaml"), CTL_OK);
        assert_string_equal(fixture->out, "kafkauser.kafka.strimzi.io/a configured\n");
        assert_int_equal(type(fixture, "apply -n team -f @"), CTL_OK);
        assert_string_equal(fixture->out, "kafkauser.kafka.strimzi.io/a created\n");
}

static void an_error_names_file_line_column_field_and_what_to_do(void **state) {
        CtlFixture *fixture = *state;
        _cleanup_free_ char *place =
                mr_strf("%s/u.yaml:19:11: spec.authentication.type: ", fixture->folder);

        put(fixture, "u.yaml",
            USER("a") "---\n"
                      "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaUser\nmetadata:\n  name: "
                      "b\n  labels:\n"
                      "    strimzi.io/cluster: c\nspec:\n  authentication:\n    type: nonsense\n");
        assert_int_equal(type(fixture, "apply -f @/u.yaml"), CTL_FAILED);
        assert_ptr_equal(strstr(fixture->errors, place), fixture->errors);
        assert_string_equal(fixture->out, "");
        assert_int_equal(type(fixture, "get kafkauser a"), CTL_FAILED);
}

#define NAMESPACE "apiVersion: v1\nkind: Namespace\nmetadata: {name: n}\n---\n"
#define POD_SET                                                                                    \
        "apiVersion: core.strimzi.io/v1beta2\nkind: StrimziPodSet\n"                               \
        "metadata: {name: t}\nspec: {}\n---\n"

static void what_is_for_others_is_passed_over_by_every_verb(void **state) {
        static const char *const lines[] = {
                "apply -f @/u.yaml", "plan -f @/u.yaml", "plan --platform rhel-baremetal -f @",
                "plan --platform kubernetes -o manifests -f @/u.yaml", "delete -f @/u.yaml"};
        CtlFixture *fixture = *state;

        put(fixture, "u.yaml", NAMESPACE POD_SET USER("a") "---\n" NAMESPACE);
        for (size_t i = 0; i < MR_ELEMENTS(lines); i++) {
                assert_int_equal(type(fixture, lines[i]), CTL_OK);
                assert_non_null(
                        strstr(fixture->errors,
                               "millctl: warning: skipped: 2 Namespace, 1 StrimziPodSet\n"));
        }
        put(fixture, "u.yaml", NAMESPACE);
        for (size_t i = 0; i < MR_ELEMENTS(lines); i++) {
                assert_int_equal(type(fixture, lines[i]), CTL_FAILED);
                assert_non_null(strstr(fixture->errors, "; skipped: 1 Namespace\n"));
                assert_string_equal(fixture->out, "");
        }
}

static void each_file_has_to_hold_something(void **state) {
        CtlFixture *fixture = *state;
        _cleanup_free_ char *expected =
                mr_strf("millctl: there is nothing in %s/e.yaml, or only comments; check the "
                        "program that wrote it\n"
                        "%s/x.yaml:2:7: kind: \"KafkaUsr\" is not known; did you mean KafkaUser? "
                        "'millctl explain' lists the kinds\n",
                        fixture->folder, fixture->folder);

        put(fixture, "u.yaml", USER("a"));
        put(fixture, "e.yaml", "# later\n");
        put(fixture, "x.yaml", "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaUsr\n");
        assert_int_equal(type(fixture, "apply -f @/u.yaml -f @/e.yaml -f @/x.yaml"), CTL_FAILED);
        assert_string_equal(fixture->errors, expected);
        assert_int_equal(type(fixture, "get kafkauser a"), CTL_FAILED);
}

static void what_the_server_dislikes_is_shown_at_its_line(void **state) {
        CtlFixture *fixture = *state;
        _cleanup_free_ char *expected = mr_strf("%s/u.yaml:9:11: spec.authentication.type: the "
                                                "server dislikes it; choose another\n",
                                                fixture->folder);

        put(fixture, "u.yaml", USER("refused"));
        assert_int_equal(type(fixture, "apply -f @/u.yaml"), CTL_FAILED);
        assert_string_equal(fixture->errors, expected);
        put(fixture, "u.yaml", USER("odd") "  nonsense: 1\n");
        assert_int_equal(type(fixture, "apply -f @/u.yaml"), CTL_OK);
        assert_says(fixture->errors, "warning: the server finds it odd");
        assert_says(fixture->errors, "u.yaml:10:3: warning: spec.nonsense: ");
        assert_null(strstr(strstr(fixture->errors, "spec.nonsense") + 1, "spec.nonsense"));
}

static void get_prints_tables(void **state) {
        CtlFixture *fixture = *state;

        put(fixture, "u.yaml", USER("a") "---\n" USER("longer"));
        assert_int_equal(type(fixture, "apply -f @/u.yaml"), CTL_OK);
        assert_int_equal(type(fixture, "get ku"), CTL_OK);
        assert_ptr_equal(strstr(fixture->out,
                                "NAME     CLUSTER   AUTHENTICATION   AUTHORIZATION   READY   AGE\n"
                                "a        c         tls                                      "),
                         fixture->out);
        assert_int_equal(type(fixture, "get kafkausers/a -A"), CTL_USAGE);
        assert_int_equal(type(fixture, "get kafkausers -A"), CTL_OK);
        assert_int_equal(strncmp(fixture->out, "NAMESPACE   NAME ", 17), 0);
        assert_int_equal(type(fixture, "get kafkauser.kafka.strimzi.io a longer -o name"), CTL_OK);
        assert_string_equal(fixture->out,
                            "kafkauser.kafka.strimzi.io/a\nkafkauser.kafka.strimzi.io/longer\n");
        assert_int_equal(type(fixture, "get all"), CTL_OK);
        assert_says(fixture->out, "kafkauser.kafka.strimzi.io/a ");
        assert_int_equal(type(fixture, "get kafkas"), CTL_OK);
        assert_string_equal(fixture->errors, "No resources found in namespace default.\n");
        put(fixture, "k.yaml", KAFKA("b"));
        assert_int_equal(type(fixture, "apply -f @/k.yaml"), CTL_OK);
        assert_int_equal(type(fixture, "get kafkas"), CTL_OK);
        assert_null(strstr(fixture->out, "CLUSTER ID"));
        assert_int_equal(type(fixture, "get kafkas -o wide"), CTL_OK);
        assert_says(fixture->out, "WARNINGS   CLUSTER ID   AGE   VERDICT\nb ");
        assert_int_equal(type(fixture, "get ku none"), CTL_FAILED);
        assert_string_equal(fixture->errors,
                            "millctl: there is no KafkaUser none in namespace default\n");
        assert_int_equal(type(fixture, "get ku -l strimzi.io/cluster=d"), CTL_OK);
        assert_string_equal(fixture->out, "");
        assert_int_equal(type(fixture, "get ku -l strimzi.io/cluster=c -o name"), CTL_OK);
        assert_says(fixture->out, "longer");
}

static void get_prints_objects(void **state) {
        CtlFixture *fixture = *state;
        _cleanup_(mr_tree_freep) MrTree *object = NULL, *list = NULL;

        put(fixture, "u.yaml", USER("a"));
        assert_int_equal(type(fixture, "apply -f @/u.yaml"), CTL_OK);
        assert_int_equal(type(fixture, "get ku a -o json"), CTL_OK);
        assert_int_equal(mr_json_read(fixture->out, strlen(fixture->out), NULL, &object, NULL), 0);
        assert_string_equal(mr_tree_get_string(object, "kind"), "KafkaUser");
        assert_int_equal(type(fixture, "get ku -o yaml"), CTL_OK);
        assert_int_equal(mr_yaml_read(fixture->out, strlen(fixture->out), NULL, &list, NULL, NULL),
                         0);
        assert_string_equal(mr_tree_get_string(mr_tree_at(list, 0), "kind"), "List");
        assert_int_equal(type(fixture, "get ku -o table"), CTL_USAGE);
}

static void what_get_prints_can_be_applied_again(void **state) {
        CtlFixture *fixture = *state;

        put(fixture, "u.yaml", USER("a"));
        assert_int_equal(type(fixture, "apply -f @/u.yaml"), CTL_OK);
        assert_int_equal(type(fixture, "get ku a -o yaml"), CTL_OK);
        put(fixture, "u.yaml", fixture->out);
        assert_int_equal(type(fixture, "apply -f @/u.yaml"), CTL_OK);
        assert_string_equal(fixture->out, "kafkauser.kafka.strimzi.io/a unchanged\n");
        assert_string_equal(fixture->errors, "");
}

static void delete_waits_until_it_is_gone(void **state) {
        CtlFixture *fixture = *state;

        put(fixture, "u.yaml", USER("a") "---\n" USER("b") "---\n" USER("stuck"));
        assert_int_equal(type(fixture, "apply -f @/u.yaml"), CTL_OK);
        assert_int_equal(type(fixture, "delete kafkauser a"), CTL_OK);
        assert_string_equal(fixture->out, "kafkauser.kafka.strimzi.io/a deleted\n");
        assert_int_equal(type(fixture, "delete kafkauser a"), CTL_FAILED);
        assert_int_equal(type(fixture, "delete ku/stuck --timeout 0"), CTL_TIMEOUT);
        assert_says(fixture->errors, "still being deleted");
        assert_int_equal(type(fixture, "delete ku/stuck --timeout 4"), CTL_TIMEOUT);
        assert_says(fixture->errors, "kafkauser.kafka.strimzi.io/stuck is being deleted");
        assert_int_equal(type(fixture, "apply -f @/u.yaml"), CTL_FAILED);
        assert_says(fixture->errors,
                    "KafkaUser default/stuck is being deleted; wait until it is gone");
        assert_int_equal(type(fixture, "delete -f @/u.yaml --no-wait"), CTL_OK);
        assert_string_equal(
                fixture->out,
                "kafkauser.kafka.strimzi.io/stuck deleted\nkafkauser.kafka.strimzi.io/b deleted\n"
                "kafkauser.kafka.strimzi.io/a deleted\n");
        assert_int_equal(type(fixture, "delete kafkauser"), CTL_FAILED);
        assert_int_equal(type(fixture, "delete"), CTL_USAGE);
}

static void get_watches(void **state) {
        CtlFixture *fixture = *state;
        int pair[2];
        _cleanup_buf_ MrBuf seen = {};

        put(fixture, "u.yaml", USER("a"));
        assert_int_equal(type(fixture, "apply -f @/u.yaml"), CTL_OK);
        assert_int_equal(pipe(pair), 0);
        pid_t pid = fork();
        if (pid == 0) {
                (void) prctl(PR_SET_PDEATHSIG, SIGKILL);
                Ctl ctl = {
                        .out = fdopen(pair[1], "w"), .errors = stderr, .socket = fixture->socket};
                char *argv[] = {(char[]){"millctl"}, (char[]){"get"}, (char[]){"ku"},
                                (char[]){"-w"}, NULL};
                _exit(ctl_main(&ctl, 4, argv));
        }
        close(pair[1]);
        put(fixture, "b.yaml", USER("b"));
        for (int i = 0; i < 100 && !strstr(mr_buf_text(&seen), "\nb "); i++) {
                struct pollfd pfd = {.fd = pair[0], .events = POLLIN};
                char chunk[512];
                if (poll(&pfd, 1, 100) == 1)
                        mr_buf_append(&seen, chunk, (size_t) read(pair[0], chunk, sizeof(chunk)));
                if (strstr(mr_buf_text(&seen), "\na "))
                        assert_int_equal(type(fixture, "apply -f @/b.yaml"), CTL_OK);
        }
        assert_says(mr_buf_text(&seen), "\nb ");
        (void) kill(pid, SIGKILL);
        (void) waitpid(pid, NULL, 0);
        close(pair[0]);
}

#define TEST(function) cmocka_unit_test_setup_teardown(function, ctl_fixture_begin, ctl_fixture_end)

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST(apply_says_what_it_did),
                TEST(an_error_names_file_line_column_field_and_what_to_do),
                TEST(what_is_for_others_is_passed_over_by_every_verb),
                TEST(each_file_has_to_hold_something),
                TEST(what_the_server_dislikes_is_shown_at_its_line),
                TEST(get_prints_tables),
                TEST(get_prints_objects),
                TEST(what_get_prints_can_be_applied_again),
                TEST(get_watches),
                TEST(delete_waits_until_it_is_gone),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
