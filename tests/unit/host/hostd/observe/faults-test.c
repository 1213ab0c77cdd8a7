/* Owners and modes that prevent a start: what is reported, what is repaired, and what is left. The
 * kernel is the oracle: a process of the node's user tries the files. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <time.h>

#include <cmocka.h>

#include "host/common/node.h"
#include "host/hostd/observe/faults.h"
#include "unit/host/host-fixture.h"

#define NODE "etc/millrace/nodes/a-0"
#define DATA "data/data-a-0/data"
#define SET "0123456789abcdef0123456789abcdef"
#define SET_PATH "var/lib/millrace-dist/artifacts-" SET
#define AS_NODE "setpriv --reuid=nobody --regid=$(id -g nobody) --clear-groups "

static const char properties[] =
        "{\"software\": \"kafka\", \"version\": \"3.9.1\", \"main_class\": \"kafka.Kafka\","
        " \"fingerprint\": \"f0\", \"artifacts\": \"" SET "\","
        " \"jvm_options\": [\"-Djmx.password.file=/" NODE "/password\"],"
        " \"directories\": [\"/" DATA "/log\"],"
        " \"volumes\": [{\"name\": \"data\", \"claim\": \"data-a-0\", \"storage_class\": "
        "\"directory\"}]}";

static void add_file(const HostFixture *f, HostStep step, const char *name, bool is_private) {
        step.name = name;
        step.content = "text\n";
        step.is_private = is_private;
        assert_int_equal(host_node_file_write(f->root, &step, NULL), 1);
}

static HostFixture *with_node(void **state) {
        HostFixture *f = *state;
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        _cleanup_(mr_tree_freep) MrTree *tree = mr_json_parse(properties);
        HostIdentity identity;
        HostStep step = claim_step(f, &identity);

        need_root();
        assert_int_equal(host_claim_create(f->root, f->config, &step, NULL), 1);
        assert_int_equal(host_properties_decode(tree, f->config, arena, &step.properties, NULL), 0);
        step.instance = "a-0";
        assert_int_equal(host_node_unit_write(f->root, f->config, &step, NULL), 1);
        add_file(f, step, "server.properties", false);
        add_file(f, step, "password", true);
        add_file(f, step, "token", true);
        shell(f,
              "umask 022 && mkdir -p usr/bin jvm/bin jvm/lib opt/kafka/libs run/kafka/a-0 " SET_PATH
              "/p/0 && touch jvm/bin/java jvm/lib/modules opt/kafka/libs/a.jar " SET_PATH
              "/p/0/a.jar && chmod +x jvm/bin/java && ln -s ../../jvm/bin/java usr/bin/java && "
              "echo 'JAVA_VERSION=\"17\"' >jvm/release && chown nobody run/kafka/a-0");
        shell(f, "umask 077 && " AS_NODE "sh -c 'cd " DATA " && mkdir -p log/t-0 && touch "
                 "log/.lock log/meta log/t-0/00.log'");
        return f;
}

static char *faults_since(const HostFixture *f, int64_t started_sec, size_t limit) {
        _cleanup_(mr_tree_freep) MrTree *tree = mr_json_parse(properties);
        _cleanup_(mr_tree_freep) MrTree *faults = host_start_faults(
                (HostUnit){f->root, f->config, "a-0", tree}, "kafka", started_sec, limit);
        _cleanup_buf_ MrBuf text = {};

        if (faults)
                mr_json_write(faults, 0, &text);
        return mr_strdup(mr_buf_text(&text));
}

/* `words` is "" for no fault. */
static void expect(const HostFixture *f, const char *words) {
        _cleanup_free_ char *text = faults_since(f, 0, 100);

        if (*words ? !strstr(text, words) : *text)
                fail_msg("'%s', expected '%s'", text, words);
}

static void repair(const HostFixture *f) {
        HostStep step = {.instance = "a-0", .files = {(const char *[]){"token"}, 1}};

        assert_int_equal(host_permissions_repair(f->root, f->config, &step, NULL), 0);
}

static bool can_start(const HostFixture *f) {
        return shell_says(f, AS_NODE "sh -c 'cat " NODE "/launch " NODE
                                     "/* >/dev/null && test -w " DATA "' 2>/dev/null");
}

static void generated_files_get_their_owners_and_modes_back(void **state) {
        static const char *const damages[] = {
                "chmod -R go-rwx " NODE, "chown -R root " NODE, "chown -R root:root " NODE,
                "chmod 0 " NODE "/*",    "chown root " DATA,    "chmod 0550 " DATA,
                "chown bin " DATA,
        };
        HostFixture *f = with_node(state);

        shell(f, "stat -c '%%n %%u %%g %%a' " NODE " " NODE "/* " DATA " >before");
        for (size_t i = 0; i < MR_ELEMENTS(damages); i++) {
                expect(f, "");
                shell(f, "%s", damages[i]);
                assert_false(can_start(f));
                expect(f, "\"repairable\":true");
                repair(f);
                assert_true(can_start(f));
                shell(f, "stat -c '%%n %%u %%g %%a' " NODE " " NODE "/* " DATA " | diff before -");
        }
}

static void a_password_file_that_others_can_read_is_narrowed(void **state) {
        HostFixture *f = with_node(state);

        shell(f, "chmod g+r " NODE "/password");
        expect(f, "password has a wrong owner or mode");
        repair(f);
        shell(f, "test $(stat -c %%a " NODE "/password) = 600");
}

static void a_harmless_mode_stays(void **state) {
        HostFixture *f = with_node(state);

        shell(f,
              "chmod -R go-rwx data && chmod 0440 " NODE "/launch && touch " DATA "/log/notes && "
              "mkdir -m 0700 " DATA "/backup " DATA "/log/lost+found && chmod 0644 " DATA
              "/log/notes");
        shell(f, "chmod 0400 " DATA "/log/t-0/00.log");
        expect(f, "");
        repair(f);
        shell(f, "test $(stat -c %%a " DATA ")$(stat -c %%a " NODE "/launch) = 700440");
}

static void a_file_that_the_node_never_opens_is_no_fault(void **state) {
        HostFixture *f = with_node(state);

        shell(f, "cd " DATA "/log && umask 022 && touch t-0/00.log.bak && umask 077 && touch "
                 "meta.properties.bak .meta.properties.swp heap.hprof");
        expect(f, "");
        shell(f, "cd " DATA "/log && mv meta.properties.bak meta.properties");
        expect(f, "/log/meta.properties; run: chown");
}

static void a_repair_reaches_nothing_through_a_link(void **state) {
        HostFixture *f = with_node(state);

        shell(f, "umask 077 && mkdir other && touch secret && ln secret " NODE "/hard && ln -s "
                 "$PWD/secret " NODE "/soft && rm -r " DATA " && ln -s $PWD/other " DATA);
        expect(f, "hard link");
        repair(f);
        shell(f, "test \"$(stat -c '%%u %%g %%a' secret other | xargs)\" = '0 0 600 0 0 700'");
}

static void what_is_inside_a_claim_is_only_reported(void **state) {
        HostFixture *f = with_node(state);

        shell(f, "chown root " DATA "/log/t-0/00.log");
        expect(f, "0.log; run: chown -R nobody: ");
        _cleanup_free_ char *bounded = faults_since(f, 0, 2);
        assert_string_equal(bounded, "");
        shell(f, "chown -R root " DATA);
        repair(f);
        shell(f, "test $(stat -c %%U " DATA ")$(stat -c %%U " DATA "/log) = nobodyroot");
        expect(f, "\"claim\":\"data-a-0\"");
        shell(f, "chown -R nobody: " DATA);
        expect(f, "");
        shell(f, "umask 077 && touch " DATA "/log/t-0/$(printf 'a\\033\\377')");
        expect(f, "/log/t-0/a??;");
}

static void a_closed_folder_above_a_storage_class_is_reported(void **state) {
        HostFixture *f = with_node(state);

        shell(f, "chmod go-rwx data");
        expect(f, "");
        shell(f, "chmod go-rwx .");
        expect(f, "\"claim\":\"data-a-0\"");
}

static void a_process_with_a_former_id_keeps_its_data(void **state) {
        HostFixture *f = with_node(state);

        shell(f, "chown -R 4711 " DATA " run/kafka/a-0");
        expect(f, "the user nobody had the id 4711");
        repair(f);
        shell(f, "test $(stat -c %%u " DATA ") = 4711 && rmdir run/kafka/a-0");
        repair(f);
        shell(f, "test $(stat -c %%U " DATA ") = nobody");
        expect(f, "run: chown -R nobody: ");
}

static void unreadable_software_is_reported(void **state) {
        static const char *const cases[][2] = {
                {"opt", "/opt; run: chmod a+rx "},
                {"opt/kafka/libs/a.jar", "a.jar; run: chmod -R a+rX "},
                {"jvm", "/jvm; run: chmod -R a+rX "},
                {"jvm/lib/modules", "modules; run"},
                {"var/lib/millrace-dist", "\"artifacts\":\"" SET},
                {SET_PATH "/p/0/a.jar", "a.jar; run"},
        };
        HostFixture *f = with_node(state);

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                shell(f, "chmod go-rwx %s", cases[i][0]);
                expect(f, cases[i][1]);
                shell(f, "chmod a+rX %s", cases[i][0]);
                expect(f, "");
        }
        shell(f, "rm -r opt/kafka && echo 'JAVA_VERSION=\"11\"' >jvm/release");
        expect(f, "libs is missing");
        expect(f, "is Java 11");
}

static void what_a_process_has_started_with_is_no_fault(void **state) {
        HostFixture *f = with_node(state);

        shell(f, "chmod go-rwx opt/kafka/libs/a.jar");
        _cleanup_free_ char *later = faults_since(f, time(NULL) + 60, 100),
                            *earlier = faults_since(f, time(NULL) - 60, 100);
        assert_string_equal(later, "");
        assert_non_null(strstr(earlier, "a.jar"));
}

#define T(f) cmocka_unit_test_setup_teardown(f, host_fixture_begin, host_fixture_end)

int main(void) {
        const struct CMUnitTest tests[] = {
                T(generated_files_get_their_owners_and_modes_back),
                T(a_password_file_that_others_can_read_is_narrowed),
                T(a_harmless_mode_stays),
                T(a_file_that_the_node_never_opens_is_no_fault),
                T(a_repair_reaches_nothing_through_a_link),
                T(what_is_inside_a_claim_is_only_reported),
                T(a_closed_folder_above_a_storage_class_is_reported),
                T(a_process_with_a_former_id_keeps_its_data),
                T(unreadable_software_is_reported),
                T(what_a_process_has_started_with_is_no_fault),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
