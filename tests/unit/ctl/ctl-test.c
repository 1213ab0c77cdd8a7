/* How millctl is used: its help, its words for a shell, and what it says when it is used wrongly or
 * nobody answers. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "base/file.h"
#include "ctl-fixture.h"
#include "ctl/verbs/backup/backup.h"

static void explain_reads_the_tables(void **state) {
        CtlFixture *fixture = *state;

        assert_int_equal(type(fixture, "explain kafka.spec.kafka.listeners.port"), CTL_OK);
        assert_says(fixture->out, "Range: 9092 to 65535");
        assert_int_equal(type(fixture, "explain kafka --recursive"), CTL_OK);
        assert_int_equal(type(fixture, "explain kafka.spec.nonsense"), CTL_FAILED);
        assert_int_equal(type(fixture, "explain"), CTL_OK);
        assert_says(fixture->out, "KafkaNodePool");
        assert_int_equal(type(fixture, "explain kafka -o html"), CTL_USAGE);
}

static void explain_says_what_to_do_about_a_reason(void **state) {
        CtlFixture *fixture = *state;

        assert_int_equal(type(fixture, "--socket @/none explain MemoryTooSmall"), CTL_OK);
        assert_says(fixture->out, "write 512Mi");
        assert_int_equal(type(fixture, "explain unknowngraceperiod"), CTL_OK);
        assert_says(fixture->out, "such as \"36h\".\n");
        assert_int_equal(type(fixture, "explain KafkaDiffers"), CTL_OK);
        assert_says(fixture->out, "'millctl list approvals'.\n\nDetails:\nFor a topic:\n");
        assert_int_equal(type(fixture, "explain DiskFool"), CTL_FAILED);
        assert_says(fixture->errors, "millctl list reasons");
        assert_int_equal(type(fixture, "list reasons"), CTL_OK);
        assert_says(fixture->out, "\nZooKeeperScaling ");
}

static void a_dry_run_of_delete_keeps_the_resource(void **state) {
        CtlFixture *fixture = *state;

        put(fixture, "u.yaml", USER("a"));
        assert_int_equal(type(fixture, "apply -f @/u.yaml"), CTL_OK);
        assert_int_equal(type(fixture, "delete -f @/u.yaml --dry-run"), CTL_OK);
        assert_says(fixture->out, "/a would be deleted");
        assert_int_equal(type(fixture, "get kafkauser a"), CTL_OK);
        assert_int_equal(type(fixture, "delete kafkauser typo --dry-run"), CTL_FAILED);
}

static void backup_and_bundle_replace_no_other_file(void **state) {
        CtlFixture *fixture = *state;

        put(fixture, "u.yaml", USER("a"));
        assert_int_equal(type(fixture, "backup @/u.yaml --passphrase-file @/u.yaml"), CTL_FAILED);
        assert_says(fixture->errors, "u.yaml exists and cannot be read as a backup");
        assert_int_equal(type(fixture, "bundle @/u.yaml"), CTL_FAILED);
        put(fixture, "empty", "");
        assert_int_equal(type(fixture, "bundle @/empty"), CTL_OK);
        assert_int_equal(type(fixture, "bundle @/empty"), CTL_OK);
        assert_int_equal(type(fixture, "apply -f @/u.yaml"), CTL_OK);
}

static void a_bundle_has_logs_without_secrets(void **state) {
        CtlFixture *fixture = *state;
        _cleanup_free_ char *path = mr_strf("%s/bundle", fixture->folder);
        _cleanup_(backup_done) Backup bundle = {};
        _cleanup_buf_ MrBuf packed = {};

        put(fixture, "kafka.yaml", KAFKA("c"));
        put(fixture, "secrets.yaml",
            "{apiVersion: v1, kind: Secret, metadata: {name: s, namespace: other},\n"
            " stringData: {a: CANARY-1}}\n"
            "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: m},\n"
            " data: {db.password: CANARY-2}}\n");
        put(fixture, "log",
            "denied for CANARY-1 and CANARY-2\n"
            "jaas: required password=\"CANARY-3\";\n"
            "GET https://ann:CANARY-4@example.com\n"
            "-----BEGIN PRIVATE KEY-----\nCANARY5\n-----END PRIVATE KEY-----\n"
            "the last line");
        assert_int_equal(type(fixture, "apply -f @/kafka.yaml -f @/secrets.yaml"), CTL_OK);
        assert_int_equal(type(fixture, "bundle @/bundle"), CTL_OK);
        assert_int_equal(read_file_capped(path, BACKUP_MAX, &packed, NULL), 0);
        assert_int_equal(backup_unpack(&packed, &bundle, NULL), 0);
        const BackupFile *log = backup_find(&bundle, "logs/default/c-kafka-0.log");
        assert_non_null(log);
        assert_says(log->content.data, "denied for (masked");
        assert_says(log->content.data, "\nthe last line\n");
        assert_null(strstr(log->content.data, "CANARY"));
}

static void wrong_use_is_exit_code_two(void **state) {
        CtlFixture *fixture = *state;
        static const char *const lines[] = {"",
                                            "nonsense",
                                            "--nonsense",
                                            "get",
                                            "get -x",
                                            "apply",
                                            "apply x",
                                            "logs",
                                            "hold a b",
                                            "logs ../x",
                                            "check x",
                                            "check --heap lots",
                                            "check --heap 256m",
                                            "completion x",
                                            "help nonsense"};

        for (size_t i = 0; i < MR_ELEMENTS(lines); i++)
                if (type(fixture, lines[i]) != CTL_USAGE)
                        fail_msg("millctl %s: %d %s", lines[i], fixture->code, fixture->errors);
}

/* A misspelled name has no row, so the help lacks it. */
static void assert_has_options(const char *help, const char *names) {
        _cleanup_free_ char *copy = mr_strdup(names);

        for (char *name = strtok(copy, " "); name; name = strtok(NULL, " ")) {
                _cleanup_free_ char *option = mr_strf(" --%s ", name);
                if (*name != '(')
                        assert_says(help, option);
        }
}

static void help_and_versions_are_told(void **state) {
        CtlFixture *fixture = *state;

        assert_int_equal(type(fixture, "help all"), CTL_OK);
        for (const VerbGroup *group = verb_groups; group->title; group++)
                for (const Verb *verb = group->verbs; verb->name; verb++) {
                        _cleanup_free_ char *line = mr_strf("%s --help", verb->name);
                        assert_says(fixture->out, verb->name);
                        assert_int_equal(type(fixture, line), CTL_OK);
                        assert_says(fixture->out, verb->doc);
                        assert_has_options(fixture->out, verb->options);
                        assert_int_equal(type(fixture, "help all"), CTL_OK);
                }
        assert_int_equal(type(fixture, "version"), CTL_OK);
        assert_says(fixture->out, "millraced " MILLRACE_VERSION "\n");
        assert_int_equal(type(fixture, "--version"), CTL_OK);
}

static void an_absent_daemon_is_told_once(void **state) {
        CtlFixture *fixture = *state;

        put(fixture, "u.yaml", USER("a") "---\n" USER("b"));
        assert_int_equal(type(fixture, "--socket /nowhere/api.sock apply -f @/u.yaml"), CTL_FAILED);
        assert_string_equal(fixture->errors,
                            "millctl: cannot reach millraced at /nowhere/api.sock; is it running? "
                            "systemctl status millraced\n");
        assert_int_equal(type(fixture, "--socket /nowhere/api.sock plan -f @/u.yaml"), CTL_FAILED);
        assert_says(fixture->errors, "cannot reach millraced");
        assert_says(fixture->errors, "without a daemon, add --platform NAME");
        assert_int_equal(type(fixture, "--socket /nowhere/api.sock get kafka"), CTL_FAILED);
        assert_int_equal(type(fixture, "--context=/nowhere/api.sock wait kafka/a --timeout 1s"),
                         CTL_TIMEOUT);
}

static void completion_offers_words(void **state) {
        CtlFixture *fixture = *state;

        put(fixture, "u.yaml", USER("c"));
        assert_int_equal(type(fixture, "apply -f @/u.yaml"), CTL_OK);
        assert_int_equal(type(fixture, "completion verbs"), CTL_OK);
        assert_says(fixture->out, "apply\n");
        assert_int_equal(type(fixture, "completion options get"), CTL_OK);
        assert_says(fixture->out, "--watch\n");
        assert_int_equal(type(fixture, "completion kinds"), CTL_OK);
        assert_says(fixture->out, "kafkausers\nkafkauser\n");
        assert_int_equal(type(fixture, "completion names ku"), CTL_OK);
        assert_string_equal(fixture->out, "c\n");
        assert_int_equal(type(fixture, "completion nodes"), CTL_OK);
        assert_int_equal(type(fixture, "completion fields kafkauser.spec"), CTL_OK);
        assert_says(fixture->out, "kafkauser.spec.authentication\n");
}

#define TEST(function) cmocka_unit_test_setup_teardown(function, ctl_fixture_begin, ctl_fixture_end)

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST(explain_reads_the_tables),
                TEST(backup_and_bundle_replace_no_other_file),
                TEST(a_bundle_has_logs_without_secrets),
                TEST(wrong_use_is_exit_code_two),
                TEST(help_and_versions_are_told),
                TEST(an_absent_daemon_is_told_once),
                TEST(completion_offers_words),
                TEST(a_dry_run_of_delete_keeps_the_resource),
                TEST(explain_says_what_to_do_about_a_reason),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
