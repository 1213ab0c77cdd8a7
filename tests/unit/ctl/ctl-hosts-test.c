/* millctl host: logins, which Host a machine is, and the commands that need no ssh. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "ctl-fixture.h"
#include "ctl/verbs/host/hosts.h"
#include "sdk/alloc.h"

#define ID_2 "22222222222222222222222222222222"
#define ID_9 "99999999999999999999999999999999"
#define H2_AND(spec)                                                                               \
        "{\"apiVersion\": \"millrace.io/v1alpha1\", \"kind\": \"Host\", \"spec\": {" spec          \
        "\"address\": "                                                                            \
        "\"10.0.0.2\", \"hostKey\": \"ssh-ed25519 two\", \"machineId\": \"" ID_2 "\"}, "

#define H2 H2_AND("")
#define HOST_AT(name, id)                                                                          \
        "{apiVersion: millrace.io/v1alpha1, kind: Host, metadata: {name: " name                    \
        "}, spec: {address: '%s', hostKey: 'ssh-ed25519 " name "', machineId: '" id "'}}\n"

static void expect_login(const char *text, const char *expected) {
        _cleanup_(login_done) Login login = {};

        assert_int_equal(login_parse(text, &login, NULL), 0);
        _cleanup_free_ char *found =
                mr_strf("%s %s %s", login.user, login.host, login.port ? login.port : "-");
        assert_string_equal(found, expected);
}

static void logins_are_read(void **state _unused_) {
        static const char *const bad[] = {"",    "root@", "@h2",     "-l@h2",    "root@-h", "a@b@c",
                                          "h2:", "h2:0",  "fd00::2", "[fd00::2", "h2;true", "h2\n"};
        Login login = {};

        expect_login("h2", "root h2 -");
        expect_login("me@h2.example.com:2222", "me h2.example.com 2222");
        expect_login("root@[fd00::2]", "root fd00::2 -");
        expect_login("[fd00::2]:22", "root fd00::2 22");
        for (size_t i = 0; i < MR_ELEMENTS(bad); i++)
                assert_true(login_parse(bad[i], &login, NULL) < 0);
}

typedef struct Case {
        const char *login, *id, *key;
        const char *h2_state;
        const char *replaces;
        const char *result; /* "known NAME", "new NAME" or words of the error */
        const char *fact;   /* that the machine has besides; may be NULL */
        const char *lines;  /* more facts, as the host prints them; may be NULL */
} Case;

static void expect_identity(const Case *c) {
        _cleanup_free_ char *json = mr_strf(
                "{\"h2\": " H2_AND(
                        "\"replaces\": \"h1\", ") "\"metadata\": {\"name\": \"h2\", "
                                                  "\"resourceVersion\": \"1\"}, "
                                                  "\"status\": {\"nodes\": [\"default/a\"], "
                                                  "\"conditions\": [{\"type\": \"Ready\", "
                                                  "\"reason\": \"%s\"}]}}}",
                c->h2_state);
        _cleanup_buf_ MrBuf lines = {};

        mr_buf_puts(&lines, c->lines ?: "");
        _cleanup_(mr_tree_freep) MrTree *hosts = NULL, *facts = login_pairs_read(&lines, '=');
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        Newcomer one = {.facts = facts, .port = 22};

        assert_int_equal(mr_json_read(json, strlen(json), NULL, &hosts, NULL), 0);
        assert_int_equal(login_parse(c->login, &one.login, NULL), 0);
        one.address = one.login.host;
        mr_tree_set_string(facts, "name", "h2");
        mr_tree_set_string(facts, "machine_id", c->id);
        mr_tree_set_string(facts, "host_key", c->key);
        if (c->fact)
                mr_tree_set_string(facts, c->fact, "yes");
        one.is_ours = host_is_ours(facts, "the key", 5);
        _cleanup_free_ char *found =
                newcomer_identify(&one, hosts, c->replaces, &err) < 0
                        ? mr_strdup(err.message)
                        : mr_strf("%s %s.", one.is_known ? "known" : "new", one.name);
        assert_says(found, c->result);
        login_done(&one.login);
        free(one.name);
}

static void a_machine_is_known_by_its_id_and_key(void **state _unused_) {
        static const Case cases[] = {
                {"H9.example.com", ID_9, "ssh-ed25519 nine", "Online", NULL, "new h9."},
                {"10.0.0.2", ID_2, "ssh-ed25519 renewed", "Offline", NULL, "known h2."},
                {"10.0.0.7", ID_2, "ssh-ed25519 two", "Offline", NULL, "known h2."},
                {"10.0.0.7", ID_2, "ssh-ed25519 two", "Drained", NULL, "if it is a clone"},
                {"h9", ID_2, "ssh-ed25519 nine", "Offline", NULL, "if it is a clone"},
                {"h9", ID_9, "ssh-ed25519 two", "Online", NULL, "host key of host h2"},
                {"h2", ID_9, "ssh-ed25519 nine", "Offline", NULL, "another machine"},
                {"h2", ID_9, "ssh-ed25519 nine", "Offline", "h2", "new h2-2."},
                {"h2", ID_2, "ssh-ed25519 two", "Offline", "h2", "known h2."},
                /* A reboot would start the nodes or the daemon of a clone again. */
                {"h9", ID_2, "ssh-ed25519 two", "Online", NULL, "clone, run 'rm -f /etc/machine"},
                {"h9", ID_2, "ssh-ed25519 two", "Online", NULL, "clone, power it off", "nodes"},
                {"h9", ID_2, "ssh-ed25519 two", "Online", NULL, "clone, power it off", "brain"},
                {"h9", ID_9, "ssh-ed25519 two", "Online", NULL, "clone; power it off", "nodes"},
                {"h9", ID_9, "ssh-ed25519 nine", "Online", NULL, "clone, power it off", "nodes"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++)
                expect_identity(&cases[i]);
}

#define OF_0_7(key, term) "nodes=default/b default/a\nauthorized=" key "\nterm=" term "\n"
#define OURS(id) OF_0_7("the key", "5") "authorized_on=" id "\n"
#define NINE(login) login, ID_9, "ssh-ed25519 nine"

static void a_host_that_a_backup_lacks_is_told_from_a_clone(void **state _unused_) {
        static const Case cases[] = {
                {NINE("h9"), "Offline", NULL, "new h9.", NULL, OURS(ID_9)},
                {NINE("h2"), "Offline", NULL, "new h2-2.", NULL, OURS(ID_9)},
                {NINE("h9"), "Offline", "h2", "run 'millctl host add root@h9'", NULL, OURS(ID_9)},
                {NINE("h9"), "Offline", NULL, "clone, power it off", NULL, OURS(ID_2)},
                {NINE("h9"), "Online", NULL, "default/a, which is on host h2", NULL, OURS(ID_9)},
                {NINE("h9"), "Online", NULL, "restored, add --with-nodes", NULL, OURS(ID_9)},
                {NINE("h1"), "Offline", NULL, "or was replaced", NULL, OURS(ID_9)},
                {NINE("h9"), "Offline", NULL, "new h9.", NULL, OF_0_7("the key", "4")},
                {NINE("h9"), "Online", NULL, "which is on host h2", NULL, OF_0_7("the key", "4")},
                {NINE("h9"), "Offline", NULL, "clone, power it off", NULL, OF_0_7("the key", "5")},
                {NINE("h9"), "Offline", NULL, "--with-nodes", NULL, OF_0_7("another key", "4")},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++)
                expect_identity(&cases[i]);
}

static void remove_advises_no_leave_at_the_address_of_another_host(void **state) {
        static const struct {
                const char *removed, *other, *words;
        } cases[] = {
                {"127.0.0.2", "127.0.0.2", "host new has its address"},
                {"localhost", "127.0.0.1", "host new has its address"},
                {"127.0.0.2", "127.0.0.3", "host leave"},
        };
        CtlFixture *fixture = *state;

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_free_ char *both =
                        mr_strf(HOST_AT("old", ID_2) "---\n" HOST_AT("new", ID_9), cases[i].removed,
                                cases[i].other);
                put(fixture, "hosts.yaml", both);
                assert_int_equal(type(fixture, "apply -f @/hosts.yaml"), CTL_OK);
                assert_int_equal(type(fixture, "host remove old"), CTL_OK);
                assert_says(fixture->out, cases[i].words);
                assert_int_equal(strstr(fixture->out, "leave") != NULL,
                                 strstr(cases[i].words, "leave") != NULL);
        }
}

static void commands_edit_the_resource(void **state) {
        CtlFixture *fixture = *state;

        put(fixture, "h2.yaml", H2 "\"metadata\": {\"name\": \"h2\"}}");
        assert_int_equal(type(fixture, "apply -f @/h2.yaml"), CTL_OK);
        assert_int_equal(type(fixture, "host drain h2"), CTL_OK);
        assert_int_equal(type(fixture, "get host h2 -o yaml"), CTL_OK);
        assert_says(fixture->out, "drain: true");
        assert_int_equal(type(fixture, "host undrain h2"), CTL_OK);
        assert_int_equal(type(fixture, "get host h2 -o yaml"), CTL_OK);
        assert_null(strstr(fixture->out, "drain: true"));
        assert_int_equal(type(fixture, "host remove h9"), CTL_FAILED);
        assert_says(fixture->errors, "there are: h2");
        assert_int_equal(type(fixture, "host remove h2"), CTL_OK);
        assert_int_equal(type(fixture, "get host h2"), CTL_FAILED);
}

static void maintenance_replaces_a_drain_and_undrain_ends_it(void **state) {
        CtlFixture *fixture = *state;

        put(fixture, "h2.yaml", H2 "\"metadata\": {\"name\": \"h2\"}}");
        assert_int_equal(type(fixture, "apply -f @/h2.yaml"), CTL_OK);
        assert_int_equal(type(fixture, "host drain h2 --timeout 1s"), CTL_USAGE);
        assert_int_equal(type(fixture, "host drain h2 --wait --timeout 0"), CTL_TIMEOUT);
        assert_int_equal(type(fixture, "host maintain h2"), CTL_OK);
        assert_int_equal(type(fixture, "get host h2 -o yaml"), CTL_OK);
        assert_says(fixture->out, "maintenance: true");
        assert_null(strstr(fixture->out, "drain: true"));
        assert_int_equal(type(fixture, "host undrain h2"), CTL_OK);
        assert_int_equal(type(fixture, "get host h2 -o yaml"), CTL_OK);
        assert_null(strstr(fixture->out, "maintenance: true"));
}

static void ok_to_stop_succeeds_only_on_a_fresh_yes(void **state) {
        static const char *const names[] = {"h2", "waits", "breaks"};
        CtlFixture *fixture = *state;

        assert_int_equal(type(fixture, "host ok-to-stop h2"), CTL_FAILED);
        assert_says(fixture->errors, "a single machine cannot stop without an outage");
        for (size_t i = 0; i < MR_ELEMENTS(names); i++) {
                _cleanup_free_ char *host =
                        mr_strf(H2 "\"metadata\": {\"name\": \"%s\"}}", names[i]);
                put(fixture, "host.yaml", host);
                assert_int_equal(type(fixture, "apply -f @/host.yaml"), CTL_OK);
        }
        assert_int_equal(type(fixture, "host ok-to-stop h2"), CTL_OK);
        assert_int_equal(type(fixture, "host ok-to-stop h9"), CTL_FAILED);
        assert_int_equal(type(fixture, "host ok-to-stop waits"), CTL_FAILED);
        assert_says(fixture->out, "is not ok to stop\nwaits    a reason\n");
        assert_int_equal(type(fixture, "host ok-to-stop waits --wait --timeout 0"), CTL_TIMEOUT);
        assert_int_equal(type(fixture, "host ok-to-stop breaks --wait"), CTL_FAILED);
        assert_says(fixture->out, "breaks   a reason\n");
}

static void a_patch_leaves_a_drain_or_maintenance_alone(void **state) {
        CtlFixture *fixture = *state;

        assert_int_equal(type(fixture, "host patch --dry-run"), CTL_USAGE);
        assert_int_equal(type(fixture, "host patch --run true --dry-run"), CTL_FAILED);
        assert_says(fixture->errors, "a single machine cannot stop without an outage");
        put(fixture, "h2.yaml", H2 "\"metadata\": {\"name\": \"h2\"}}");
        put(fixture, "h3.yaml", H2 "\"metadata\": {\"name\": \"h3\"}}");
        assert_int_equal(type(fixture, "apply -f @/h2.yaml -f @/h3.yaml"), CTL_OK);
        assert_int_equal(type(fixture, "host patch h3 h2 h3 --run true --dry-run"), CTL_OK);
        assert_says(fixture->out, "in this order: h3 h2\n");
        assert_int_equal(type(fixture, "host patch h2 h9 --run true --dry-run"), CTL_FAILED);
        assert_int_equal(type(fixture, "host drain h3"), CTL_OK);
        assert_int_equal(type(fixture, "host patch --run true --dry-run"), CTL_FAILED);
        assert_int_equal(type(fixture, "host maintain h3"), CTL_OK);
        assert_int_equal(type(fixture, "host patch --run true --dry-run"), CTL_FAILED);
        assert_says(fixture->errors, "h3 is drained or in maintenance");
        assert_int_equal(type(fixture, "host patch h2 --run true --dry-run"), CTL_OK);
}

/* Lets h2 replace h1, with `change` merged into the list that the daemon would give. */
static void expect_spare(CtlFixture *fixture, const char *change, const char *error) {
        _cleanup_free_ char *text =
                mr_strf("h1: {metadata: {name: h1, labels: {disk: ssd, row: one}}}\n"
                        "h2: {metadata: {labels: {row: two}},\n"
                        "     status: {conditions: [{type: Ready, reason: Online}]}}\n---\n%s",
                        change);
        _cleanup_(mr_tree_freep) MrTree *both = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        Ctl ctl = {.out = stderr, .errors = stderr, .socket = fixture->socket};

        assert_int_equal(mr_yaml_read(text, strlen(text), NULL, &both, NULL, NULL), 0);
        _cleanup_(mr_tree_freep) MrTree *hosts =
                mr_tree_merge_patch(mr_tree_copy(mr_tree_at(both, 0)), mr_tree_at(both, 1));
        assert_int_equal(spare_assign(&ctl, hosts, "h2", "h1", &err) < 0, error != NULL);
        if (error)
                assert_says(err.message, error);
        assert_int_equal(type(fixture, "get host h2 -o yaml"), CTL_OK);
        assert_int_equal(strstr(fixture->out, "replaces: h1") == NULL, error != NULL);
}

static void only_a_ready_host_without_nodes_is_a_spare(void **state) {
        CtlFixture *fixture = *state;

        put(fixture, "h2.yaml",
            H2 "\"metadata\": {\"name\": \"h2\", \"labels\": {\"row\": \"two\"}}}");
        assert_int_equal(type(fixture, "apply -f @/h2.yaml"), CTL_OK);
        expect_spare(fixture, "h2: {status: {nodes: [default/a]}}", "h2 has nodes");
        expect_spare(fixture, "h2: {spec: {maintenance: true}}", "host undrain h2");
        expect_spare(fixture, "h2: {status: {conditions: []}}", "is not ready");
        expect_spare(fixture, "{h2: {spec: {replaces: h0}}, h0: {}}", "replaces h0 already");
        expect_spare(fixture, "h2: {spec: {replaces: removed}}", NULL);
        assert_says(fixture->out, "disk: ssd\n    row: two\n");
}

static void misuse_is_named(void **state) {
        static const char *const lines[] = {"host", "host paint", "host add", "host replace h2",
                                            "host drain h2 --zones a"};

        for (size_t i = 0; i < MR_ELEMENTS(lines); i++)
                assert_int_equal(type(*state, lines[i]), CTL_USAGE);
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, ctl_fixture_begin, ctl_fixture_end)

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(logins_are_read),
                cmocka_unit_test(a_machine_is_known_by_its_id_and_key),
                cmocka_unit_test(a_host_that_a_backup_lacks_is_told_from_a_clone),
                TEST(remove_advises_no_leave_at_the_address_of_another_host),
                TEST(commands_edit_the_resource),
                TEST(maintenance_replaces_a_drain_and_undrain_ends_it),
                TEST(ok_to_stop_succeeds_only_on_a_fresh_yes),
                TEST(a_patch_leaves_a_drain_or_maintenance_alone),
                TEST(only_a_ready_host_without_nodes_is_a_spare),
                TEST(misuse_is_named),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
