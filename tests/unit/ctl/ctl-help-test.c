/* The help of each verb and subcommand says where it works, and has examples that millctl takes. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#include "ctl-fixture.h"
#include "ctl/hints.h"
#include "ctl/verbs/host/hosts.h"
#include "ctl/verbs/kafka/kafka.h"
#include "io/command-name.h"

#define EXAMPLE "\n  millctl "

static char *help_of(CtlFixture *fixture, const char *command) {
        _cleanup_free_ char *asked = mr_strf("help %s", command),
                            *flagged = mr_strf("%s --help", command);

        assert_int_equal(type(fixture, asked), CTL_OK);
        char *help = mr_strdup(fixture->out);
        assert_int_equal(type(fixture, flagged), CTL_OK);
        assert_string_equal(fixture->out, help);
        return help;
}

/* Ends at a redirection, and makes one word of a quoted text. */
static char *example_read(const char *text) {
        char *line = mr_strndup(text, strcspn(text, "\n|<>"));
        bool is_quoted = false;

        for (char *c = line; *c; c++) {
                is_quoted ^= *c == '\'';
                if (is_quoted && *c == ' ')
                        *c = '_';
        }
        return line;
}

/* Only these run, because they end at the missing socket. Others would wait, log in somewhere or
 * change this machine, so only their options are parsed. */
static bool is_harmless(const char *line) {
        return mr_matches(line, "(" VERBS_OF_PLUGIN "|create|move|undelete|free-reserve|completion"
                                "|host (drain|maintain|undrain|remove))( .*)?") &&
               !mr_matches(line, "(logs|wait) .*");
}

static void check_example(CtlFixture *fixture, const char *help, char *line) {
        _cleanup_free_ char *typed =
                mr_strf("--socket @/none %s%s", line, is_harmless(line) ? "" : " --help");

        if (type(fixture, typed) == CTL_USAGE || strstr(fixture->errors, "no resource kind"))
                fail_msg("millctl %s: %s", line, fixture->errors);
        for (char *word = strtok(line, " ="); word; word = strtok(NULL, " ="))
                if (mr_matches(word, "--?[A-Za-z][a-z-]*"))
                        assert_says(strstr(help, "\nOptions:\n"), word);
}

static void check_help(CtlFixture *fixture, const char *command) {
        _cleanup_free_ char *help = help_of(fixture, command),
                            *own = mr_strf(EXAMPLE "%s", command),
                            *usage = mr_strf("millctl %s ", command);

        assert_true(mr_starts_with(help, usage));
        assert_says(help, own);
        assert_says(help, "\nWorks ");
        for (const char *at = help; (at = strstr(at, EXAMPLE));) {
                at += strlen(EXAMPLE);
                _cleanup_free_ char *line = example_read(at);
                check_example(fixture, help, line);
        }
}

static void check_subcommand(CtlFixture *fixture, const char *verb, const char *name) {
        _cleanup_free_ char *command = mr_strf("%s%s%s", verb, *name ? " " : "", name);

        check_help(fixture, command);
}

static void each_command_has_a_help_with_valid_examples(void **state) {
        CtlFixture *fixture = *state;

        assert_int_equal(chdir(fixture->folder), 0);
        for (const VerbGroup *group = verb_groups; group->title; group++)
                for (const Verb *verb = group->verbs; verb->name; verb++) {
                        check_help(fixture, verb->name);
                        for (const Verb *row = verb->subcommands; row && row->name; row++)
                                if (!strstr(row->name, " --"))
                                        check_subcommand(fixture, verb->name, row->name);
                }
        for (const HostCommand *command = host_commands; command->name; command++)
                check_subcommand(fixture, "host", command->name);
        for (const AdminCommand *command = admin_commands; command->noun; command++) {
                _cleanup_free_ char *noun = mr_strf("kafka %s", command->noun);
                check_subcommand(fixture, noun, command->action);
        }
}

static void the_help_names_the_kubectl_plugin_only_for_its_verbs(void **state) {
        for (const VerbGroup *group = verb_groups; group->title; group++)
                for (const Verb *verb = group->verbs; verb->name; verb++) {
                        _cleanup_free_ char *help = help_of(*state, verb->name);
                        if (strstr(help, mr_matches(verb->name, VERBS_OF_PLUGIN)
                                                 ? "Works only on hosts"
                                                 : "with 'kubectl millrace'"))
                                fail_msg("%s", help);
                }
}

static void a_subcommand_shows_nothing_of_the_others(void **state) {
        _cleanup_free_ char *help = help_of(*state, "host drain h2");

        assert_says(help, "Works only on hosts");
        assert_null(strstr(help, "promote"));
        assert_null(strstr(help, "--zones"));
}

static void the_ways_to_move_are_told_apart(void **state) {
        static const char *const verbs[] = {"move", "migrate", "adopt", "relocate"};

        for (size_t i = 0; i < MR_ELEMENTS(verbs); i++) {
                _cleanup_free_ char *help = help_of(*state, verbs[i]);
                assert_says(help, "\n  take-over ");
        }
}

static void the_first_help_is_short_and_leads_to_the_rest(void **state) {
        _cleanup_free_ char *help = help_of(*state, "");
        size_t n_lines = 0;

        for (const char *c = help; *c; c++)
                n_lines += *c == '\n';
        assert_in_range(n_lines, 1, 24);
        assert_says(help, "\n  restart ");
        assert_says(help, "'millctl help all'");
        assert_says(help, "/usr/share/doc/millrace/manual");
}

static void wrong_use_names_the_help_of_the_verb(void **state) {
        CtlFixture *fixture = *state;

        assert_int_equal(type(fixture, "scale"), CTL_USAGE);
        assert_says(fixture->errors, "See millctl help scale.");
}

static void a_slip_or_a_habit_gets_the_right_command(void **state) {
        static const char *const cases[][2] = {
                {"aply -f x", "apply'"},
                {"gte kafka", "get'"},
                {"desc", "describe'"},
                {"Restart", "restart'"},
                {"help rebalnce", "rebalance'"},
                {"hots drian h2", "host drain'"},
                {"host maintian h2", "host maintain'"},
                {"procedure finsh kafka c", "procedure finish'"},
                {"adopt inpsect", "adopt inspect'"},
                {"relocate chek c", "relocate check'"},
                {"create secret genric s", "create secret generic'"},
                {"secret lsit", "secret list'"},
                {"list aprovals", "list approvals'"},
                {"kafka tpoics", "kafka topics'"},
                {"kafka -c c groups descibe g", "kafka groups describe'"},
                {"topics", "kafka topics'"},
                {"status", "describe kafka NAME'"},
                {"staus", "get kafka'"},
                {"diff -f x", "plan -f FILE'"},
                {"drain h2", "host drain NAME'"},
                {"host uncordon h2", "host undrain NAME'"},
                {"rollout status kafka/c", "wait kafka/NAME'"},
                {"rollout pause kafka/c", "procedure pause kafka NAME'"},
                {"upgrade", "host upgrade'"},
        };
        CtlFixture *fixture = *state;

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_free_ char *wanted = mr_strf("'millctl %s", cases[i][1]);
                assert_int_equal(type(fixture, cases[i][0]), CTL_USAGE);
                assert_says(fixture->errors, wanted);
        }
}

static void other_mistakes_get_no_hint(void **state) {
        static const char *const lines[] = {"xyzzy",          "cp",          "host drain",
                                            "recover-quorum", "pause",       "procedure kafka",
                                            "--bogus",        "kafka xyzzy", "kafka topic delete"};
        CtlFixture *fixture = *state;

        for (size_t i = 0; i < MR_ELEMENTS(lines); i++) {
                assert_int_equal(type(fixture, lines[i]), CTL_USAGE);
                if (!mr_starts_with(strchr(fixture->errors, '\n'), "\nSee millctl "))
                        fail_msg("%s: %s", lines[i], fixture->errors);
        }
}

static void check_hint(CtlFixture *fixture, const char *hint, const char *verbs) {
        assert_true(strstr(hint, "'millctl ") || strstr(hint, "'kubectl "));
        for (const char *at = hint; (at = strstr(at, "'millctl "));) {
                at += strlen("'millctl ");
                _cleanup_free_ char *line = mr_strndup(at, strcspn(at, "'")),
                                    *asked = mr_strf("%s --help", line),
                                    *verb = mr_strndup(at, strcspn(at, " '"));
                assert_true(mr_matches(verb, verbs));
                assert_int_equal(type(fixture, asked), CTL_OK);
                /* An unknown subcommand gets the help of its verb, which lists the commands. */
                assert_null(strstr(fixture->out, "\nCommands ("));
                _cleanup_free_ char *help = mr_strdup(fixture->out);
                check_example(fixture, help, line);
        }
}

static void each_hinted_command_exists_for_its_reader(void **state) {
        for (const Habit *habit = habits; habit->pattern; habit++) {
                check_hint(*state, habit->hint, ".*");
                check_hint(*state, habit->in_pods ?: habit->hint, VERBS_OF_PLUGIN);
        }
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, ctl_fixture_begin, ctl_fixture_end)

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST(each_command_has_a_help_with_valid_examples),
                TEST(the_help_names_the_kubectl_plugin_only_for_its_verbs),
                TEST(a_subcommand_shows_nothing_of_the_others),
                TEST(the_ways_to_move_are_told_apart),
                TEST(the_first_help_is_short_and_leads_to_the_rest),
                TEST(wrong_use_names_the_help_of_the_verb),
                TEST(a_slip_or_a_habit_gets_the_right_command),
                TEST(other_mistakes_get_no_hint),
                TEST(each_hinted_command_exists_for_its_reader),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
