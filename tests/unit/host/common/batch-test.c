/* What a hostile client may try with a batch, and that each try ends before anything was done. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "sdk/str.h"
#include "unit/host/host-step.h"

static int parse(void *config, const char *json, HostBatch **ret, MrError *err) {
        return host_batch_parse(json, strlen(json), config, ret, err);
}

#define ARTIFACTS                                                                                  \
        "{\"op\":\"artifacts.ensure\",\"id\":\"0123456789abcdef0123456789abcdef\",\"content\":"    \
        "\"{\\\"artifacts\\\":[{\\\"directory\\\":\\\"p\\\",\\\"type\\\":\\\"zip\\\","             \
        "\\\"url\\\":\\\"http://h\\\"}]}\"}"

#define ASIDE(op)                                                                                  \
        "{\"op\":\"claim." op                                                                      \
        "\",\"storage_class\":\"directory\",\"aside\":\".aside-1-v0123abc-data-a-0\"}"

#define ORIGIN(op, more) ",{\"op\":\"origin." op "\",\"instance\":\"a-0\"" more "}"
#define PREPARE                                                                                    \
        ",\"class\":\"kafka\",\"service\":\"a.service\",\"owner\":\"default/a\","                  \
        "\"cluster_id\":\"i\",\"version\":\"1\","                                                  \
        "\"volumes\":[{\"claim\":\"c\",\"directory\":\"/a\",\"marker\":\"m\"}]"
#define ADOPTION                                                                                   \
        ORIGIN("prepare", PREPARE)                                                                 \
        ORIGIN("take", "")                                                                         \
        ORIGIN("withdraw", "") ORIGIN("return", "") ORIGIN("release", "") ORIGIN("finish", "")
#define BOOT(op) ",{\"op\":\"unit." op "\",\"instance\":\"a-0\",\"class\":\"kafka\"}"
#define REPAIR ",{\"op\":\"permissions.repair\",\"instance\":\"a-0\",\"private_files\":[\"a\"]}"
#define PRIVATE_PORTS ",{\"op\":\"private-ports.set\",\"instance\":\"c-connect\"}"
#define RESERVE ",{\"op\":\"reserve.free\",\"storage_class\":\"fast\",\"claim\":\"data-a-0\"}"

static void every_operation_is_understood(void **state) {
        static const char json[] =
                "{\"version\":7,\"steps\":["
                "{\"op\":\"claim.create\",\"claim\":\"data-a-0\",\"class\":\"kafka\",\"storage_"
                "class\":\"fast\",\"ephemeral\":true,"
                " \"size\":1073741824,\"identity\":{\"cluster\":\"default/"
                "a\",\"cluster_id\":\"abc-DEF_123\",\"role\":\"kafka\","
                " \"node_id\":0,\"quorum\":\"zookeeper\"}},"
                "{\"op\":\"claim.remove\",\"claim\":\"ns_data-a-0\",\"cluster_id\":\"abc\"},"
                "{\"op\":\"file.write\",\"instance\":\"ns_a-0\",\"class\":\"kafka\",\"name\":"
                "\"server.properties\",\"content\":\"a=b\\n\"},"
                "{\"op\":\"file.remove\",\"instance\":\"a-0\",\"name\":\"server.properties\"}"
                "," UNIT(",\"arguments\":[\"/etc/x\"]") ",{\"op\":\"unit.remove\",\"instance\":\"a-"
                                                        "0\",\"class\":\"zookeeper\"},"
                                                        "{\"op\":\"start\",\"instance\":\"a-0\","
                                                        "\"class\":\"kafka\"},"
                                                        "{\"op\":\"stop\",\"instance\":\"a-0\","
                                                        "\"class\":\"kafka\"},"
                                                        "{\"op\":\"restart\",\"instance\":\"a-0\","
                                                        "\"class\":\"kafka\"},"
                                                        "{\"op\":\"distribution.ensure\","
                                                        "\"software\":\"kafka\",\"version\":\"3.9."
                                                        "1\"}," ARTIFACTS
                                                        "," ASIDE("restore") "," ASIDE("purge")
                                                                RESERVE ADOPTION REPAIR BOOT(
                                                                        "enable") BOOT("disable")
                                                                        PRIVATE_PORTS "]}";
        _cleanup_(host_batch_freep) HostBatch *batch = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (parse(*state, json, &batch, &err) < 0)
                fail_msg("%s: %s", err.path, err.message);
        assert_int_equal(batch->n_steps, _HOST_OP_MAX);
        for (int i = 0; i < _HOST_OP_MAX; i++)
                assert_int_equal(batch->steps[i].op, i);
        const HostStep *claim = &batch->steps[HOST_CLAIM_CREATE];
        assert_string_equal(claim->base, "/srv/fast");
        assert_string_equal(claim->class->user, "kafka");
        assert_int_equal(claim->is_ephemeral, 1);
        assert_int_equal(claim->size, 1073741824);
        assert_string_equal(claim->identity->quorum, "zookeeper");
        const HostProperties *p = batch->steps[HOST_UNIT_WRITE].properties;
        assert_string_equal(((const HostVolume *) p->volumes.items)[0].data, DATA);
        assert_string_equal(p->distribution->directory, "/opt/kafka-3.9.1");
        assert_string_equal(mr_tree_get_string(p->tree, "fingerprint"), "f0");
        assert_string_equal(batch->steps[HOST_DISTRIBUTION_ENSURE].distribution->version, "3.9.1");
}

static void another_protocol_is_refused(void **state) {
        for (int version = HOST_PROTOCOL - 1; version <= HOST_PROTOCOL + 1; version += 2) {
                _cleanup_free_ char *json =
                        mr_strf("{\"version\":%d,\"steps\":[],\"what\":1}", version);
                _cleanup_error_ MrError err = MR_ERROR_INIT;
                HostBatch *batch = NULL;
                assert_true(host_batch_parse(json, strlen(json), *state, &batch, &err) < 0);
                assert_string_equal(err.path, "version");
                assert_non_null(strstr(err.message, "speaks version 7 of its protocol"));
        }
}

static void documents_that_are_no_batch_are_refused(void **state) {
        static const char *const documents[] = {
                "",
                "null",
                "[]",
                "{}",
                "{\"version\":7}",
                "{\"version\":7,\"steps\":{}}",
                "{\"version\":8,\"steps\":[]}",
                "{\"version\":0,\"steps\":[]}",
                "{\"version\":7,\"steps\":[],\"more\":1}",
                "{\"version\":7,\"steps\":[3]}",
                "{\"version\":7,\"steps\":[null]}",
                "{\"version\":7,\"steps\":[{}]}",
                "{\"version\":7,\"steps\":[{\"op\":\"exec\"}]}",
                "{\"version\":7,\"steps\":[{\"op\":7}]}",
                "{\"version\":7,\"version\":7,\"steps\":[]}",
                "{\"version\":7,\"steps\":[]}x",
                "{\"version\":7,\"steps\":[\"\\u0000\"]}",
                "\xff\xfe",
        };

        for (size_t i = 0; i < MR_ELEMENTS(documents); i++) {
                _cleanup_(host_batch_freep) HostBatch *batch = NULL;
                _cleanup_error_ MrError err = MR_ERROR_INIT;

                if (parse(*state, documents[i], &batch, &err) >= 0)
                        fail_msg("accepted: %s", documents[i]);
                assert_non_null(err.message);
        }
}

static void names_do_not_escape(void **state) {
        static const char *const names[] = {
                "",    "..",         ".",       "../a",  "a/b",        "/etc", "a\\\\b",
                "a b", "a%i",        "a@b",     "A",     "-a",         "a-",   "a_",
                "_a",  "a_b_c",      "a\\nb",   "a\\tb", "a\\u0007",   "a;b",  "a$b",
                "*",   "caf\\u00e9", ".hidden", "a..",   "lost+found",
        };

        for (size_t i = 0; i < MR_ELEMENTS(names); i++) {
                _cleanup_free_ char *start = mr_strf(
                        "{\"op\":\"start\",\"class\":\"kafka\",\"instance\":\"%s\"}", names[i]);
                _cleanup_free_ char *claim =
                        mr_strf("{\"op\":\"claim.remove\",\"cluster_id\":\"x\",\"claim\":\"%s\"}",
                                names[i]);

                refused(*state, start, "instance", "not an instance name");
                refused(*state, claim, "claim", "not a claim name");
        }
        accepted(*state,
                 "{\"op\":\"start\",\"class\":\"kafka\",\"instance\":\"ns-1_my.cluster-kafka-0\"}");
}

/* Of a file that shows that a claim holds data. */
static void markers_do_not_escape(void **state) {
        static const char *const markers[] = {"../x", "/etc/x", "a/../../x", "a//b", ""};

        for (size_t i = 0; i < MR_ELEMENTS(markers); i++) {
                _cleanup_free_ char *step =
                        mr_strf("{\"op\":\"claim.create\",\"claim\":\"c\",\"class\":\"kafka\","
                                "\"storage_class\":\"fast\",\"marker\":\"%s\",\"identity\":{"
                                "\"cluster\":\"default/a\",\"cluster_id\":\"x\",\"role\":\"kafka\","
                                "\"node_id\":0}}",
                                markers[i]);
                refused(*state, step, "marker", "not a path beneath a claim");
        }
}

static void file_names_do_not_escape(void **state) {
        static const char *const names[] = {
                "",      "..",  "a/b", "/etc/passwd", ".bashrc",   "launch", "manifest.json",
                "a\\nb", "a b", "a%n", "caf\\u00e9",  "../launch", "a\\\\x"};

        for (size_t i = 0; i < MR_ELEMENTS(names); i++) {
                _cleanup_free_ char *step =
                        mr_strf("{\"op\":\"file.write\",\"class\":\"kafka\",\"instance\":\"a-0\","
                                "\"content\":\"\",\"name\":\"%s\"}",
                                names[i]);

                refused(*state, step, "name", "not a name of a file");
        }
        accepted(*state, "{\"op\":\"file.write\",\"class\":\"kafka\",\"instance\":\"a-0\","
                         "\"content\":\"\",\"name\":\"A-b_1.PEM\"}");
}

static void long_names_are_refused(void **state) {
        char name[HOST_OBJECT_NAME_MAX + 2];

        memset(name, 'a', sizeof(name) - 1);
        name[sizeof(name) - 1] = '\0';
        assert_false(host_name_is_valid(name));
        assert_false(host_file_name_is_valid(name));
        name[HOST_OBJECT_NAME_MAX] = '\0';
        assert_true(host_name_is_valid(name));
        assert_true(host_file_name_is_valid(name));
        assert_false(host_name_is_valid(NULL));
        (void) state;
}

static void only_what_the_host_configures_can_be_named(void **state) {
        refused(*state, "{\"op\":\"start\",\"instance\":\"a-0\",\"class\":\"sshd\"}", "class",
                "no such class");
        refused(*state, "{\"op\":\"start\",\"instance\":\"a-0\",\"class\":\"../kafka\"}", "class",
                "no such class");
        refused(*state, "{\"op\":\"distribution.ensure\",\"software\":\"kafka\",\"version\":\"9\"}",
                "version", "no such distribution; run 'millctl install kafka 9 --all-hosts'");
        refused(*state,
                "{\"op\":\"claim.remove\",\"claim\":\"a\",\"cluster_id\":\"x\",\"storage_class\":"
                "\"/etc\"}",
                "storage_class", "no such storage class");
}

static void foreign_members_are_refused(void **state) {
        refused(*state,
                "{\"op\":\"start\",\"instance\":\"a-0\",\"class\":\"kafka\",\"user\":\"root\"}",
                "user", "no such member");
        refused(*state,
                "{\"op\":\"start\",\"instance\":\"a-0\",\"class\":\"kafka\",\"content\":\"x\"}",
                "content", "no such member");
        refused(*state, UNIT(",\"exec_start\":\"/bin/sh\""), "properties.exec_start",
                "no such member");
        refused(*state, UNIT(",\"environment\":{\"LD_PRELOAD\":\"x\"}"), "properties.environment",
                "no such member");
        refused(*state, UNIT(",\"memory_limit\":\"infinity\\nUser=root\""),
                "properties.memory_limit", "");
        refused(*state, UNIT(",\"memory_limit\":-1"), "properties.memory_limit", "");
        refused(*state, UNIT(",\"stop_timeout_sec\":1e30"), "properties.stop_timeout_sec", "");
}

static void identities_are_plain(void **state) {
#define CREATE(i)                                                                                  \
        "{\"op\":\"claim.create\",\"claim\":\"c\",\"class\":\"kafka\",\"storage_class\":"          \
        "\"directory\",\"identity\":{" i "}}"
        refused(*state,
                CREATE("\"cluster\":\"default/"
                       "a\",\"cluster_id\":\"x\\ny\",\"role\":\"kafka\",\"node_id\":0"),
                "identity.cluster_id", "");
        refused(*state,
                CREATE("\"cluster\":\"default/"
                       "a\",\"cluster_id\":\"x\",\"role\":\"kafka\",\"node_id\":-1"),
                "identity.node_id", "");
        refused(*state, CREATE("\"cluster\":\"default/a\",\"cluster_id\":\"x\",\"role\":\"kafka\""),
                "identity.node_id", "");
        refused(*state,
                "{\"op\":\"claim.create\",\"claim\":\"c\",\"class\":\"kafka\",\"storage_class\":"
                "\"directory\"}",
                "identity", "");
        accepted(*state, CREATE("\"cluster\":\"default/"
                                "a\",\"cluster_id\":\"x\",\"role\":\"kafka\",\"node_id\":0,"
                                "\"directory_id\":\"y\""));
}

static void identities_differ_in_every_member(void **state) {
        HostIdentity a = {.cluster = "d/a",
                          .cluster_id = "x",
                          .role = "kafka",
                          .quorum = NULL,
                          .directory_id = NULL,
                          .node_id = 1};
        HostIdentity b = a;

        (void) state;
        assert_true(host_identity_equal(&a, &b));
        b.node_id = 2;
        assert_false(host_identity_equal(&a, &b));
        b = a, b.quorum = "zookeeper";
        assert_false(host_identity_equal(&a, &b));
        b = a, b.directory_id = "q";
        assert_false(host_identity_equal(&a, &b));
        b = a, b.cluster_id = "y";
        assert_false(host_identity_equal(&a, &b));
        b = a, b.role = "zookeeper";
        assert_false(host_identity_equal(&a, &b));
        b = a, b.cluster = "d/b";
        assert_false(host_identity_equal(&a, &b));
}

static void huge_input_is_refused(void **state) {
        _cleanup_buf_ MrBuf text = {};
        _cleanup_(host_batch_freep) HostBatch *batch = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        mr_buf_puts(&text, "{\"op\":\"file.write\",\"class\":\"kafka\",\"instance\":\"a-0\","
                           "\"name\":\"a\",\"content\":\"");
        for (size_t i = 0; i < HOST_FILE_MAX + 1; i++)
                mr_buf_putc(&text, 'x');
        mr_buf_puts(&text, "\"}");
        refused(*state, mr_buf_text(&text), "content", "larger than 1 MiB");

        mr_buf_clear(&text);
        mr_buf_puts(&text, "{\"version\":7,\"steps\":[");
        for (size_t i = 0; i <= HOST_STEPS_MAX; i++)
                mr_buf_printf(&text, "%s{\"op\":\"start\",\"class\":\"kafka\",\"instance\":\"a\"}",
                              i ? "," : "");
        mr_buf_puts(&text, "]}");
        assert_true(parse(*state, mr_buf_text(&text), &batch, &err) < 0);
        assert_non_null(strstr(err.message, "more than"));

        mr_error_done(&err);
        mr_buf_clear(&text);
        for (size_t i = 0; i <= HOST_BATCH_MAX; i++)
                mr_buf_putc(&text, ' ');
        assert_true(parse(*state, mr_buf_text(&text), &batch, &err) < 0);
        assert_non_null(strstr(err.message, "larger than 4 MiB"));

        mr_buf_clear(&text);
        mr_buf_puts(&text, "\"");
        for (size_t i = 0; i < 70000; i++)
                mr_buf_putc(&text, 'x');
        mr_buf_puts(&text, "\"");
        _cleanup_free_ char *step = mr_strf(UNIT(",\"arguments\":[%s]"), mr_buf_text(&text));
        refused(*state, step, "properties.arguments[0]", "64 KiB");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(every_operation_is_understood),
                cmocka_unit_test(another_protocol_is_refused),
                cmocka_unit_test(documents_that_are_no_batch_are_refused),
                cmocka_unit_test(names_do_not_escape),
                cmocka_unit_test(markers_do_not_escape),
                cmocka_unit_test(file_names_do_not_escape),
                cmocka_unit_test(long_names_are_refused),
                cmocka_unit_test(only_what_the_host_configures_can_be_named),
                cmocka_unit_test(foreign_members_are_refused),
                cmocka_unit_test(identities_are_plain),
                cmocka_unit_test(identities_differ_in_every_member),
                cmocka_unit_test(huge_input_is_refused),
        };

        return cmocka_run_group_tests(tests, host_step_begin, host_step_end);
}
