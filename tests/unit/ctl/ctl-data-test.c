/* Kinds that hold data, secrets before all: their values are shown to nobody who did not ask for
 * them. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include <cmocka.h>

#include "ctl-fixture.h"

static void data_is_applied_got_and_explained(void **state) {
        CtlFixture *fixture = *state;

        put(fixture, "d.yaml",
            "apiVersion: v1\nkind: Secret\nmetadata:\n  name: own\nstringData:\n  a: b\n---\n"
            "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: texts\ndata:\n  a: b\n---\n"
            "apiVersion: storage.k8s.io/v1\nkind: StorageClass\nmetadata:\n  name: fast\n"
            "provisioner: p\n");
        assert_int_equal(type(fixture, "apply -n team -f @/d.yaml"), CTL_OK);
        assert_string_equal(fixture->out, "secret/own created\nconfigmap/texts created\n"
                                          "storageclass.storage.k8s.io/fast created\n");
        assert_int_equal(type(fixture, "apply -n team -f @/d.yaml"), CTL_OK);
        assert_says(fixture->out, "secret/own unchanged\nconfigmap/texts unchanged\n");
        assert_int_equal(type(fixture, "get cm -n team"), CTL_OK);
        assert_says(fixture->out, "texts   1 ");
        assert_int_equal(type(fixture, "get sc"), CTL_OK);
        assert_says(fixture->out, "fast   p ");
        assert_int_equal(type(fixture, "secret get own -n team"), CTL_OK);
        assert_string_equal(fixture->out, "a: 1 bytes\n");
        assert_int_equal(type(fixture, "get all"), CTL_OK);
        assert_null(strstr(fixture->out, "secret"));
        assert_int_equal(type(fixture, "explain secret.stringData"), CTL_OK);
        assert_says(fixture->out, "KIND:       Secret\nVERSION:    v1\n");
        assert_says(fixture->out, "masked wherever it is printed");
        assert_int_equal(type(fixture, "explain kafka.spec.zookeeper.replicas"), CTL_OK);
        assert_says(fixture->out, "FIELD: replicas <integer> -required-");
        assert_int_equal(type(fixture, "explain secret -o man"), CTL_OK);
        assert_says(fixture->out, ".Dt MILLRACE-SECRET 5\n");
        assert_int_equal(type(fixture, "explain cm -o markdown"), CTL_OK);
        assert_says(fixture->out, "### `data`\n");
        assert_int_equal(type(fixture, "explain cm -o html"), CTL_USAGE);
        assert_int_equal(type(fixture, "explain cm.data -o man"), CTL_USAGE);
}

static void secrets_are_deleted(void **state) {
        CtlFixture *fixture = *state;

        put(fixture, "s.yaml",
            "apiVersion: v1\nkind: Secret\nmetadata:\n  name: stuck\nstringData:\n  a: b\n---\n"
            "apiVersion: v1\nkind: Secret\nmetadata:\n  name: my-user\n"
            "  annotations: {strimzi.io/force-renew: '1'}\n");
        assert_int_equal(type(fixture, "apply -f @/s.yaml"), CTL_OK);
        assert_int_equal(type(fixture, "secret get my-user"), CTL_OK);
        assert_string_equal(fixture->out, "user.crt: 4 bytes\nuser.key: 3 bytes\n");
        assert_int_equal(type(fixture, "delete secret my-user"), CTL_OK);
        assert_int_equal(type(fixture, "secret get my-user"), CTL_OK);
        assert_string_equal(fixture->out, "user.crt: 4 bytes\nuser.key: 3 bytes\n");
        /* With the annotations gone, a deletion removes the credentials. */
        assert_int_equal(type(fixture, "delete secret my-user"), CTL_OK);
        assert_int_equal(type(fixture, "secret get my-user"), CTL_FAILED);
        assert_says(fixture->errors, "there is no secret my-user");
        assert_int_equal(type(fixture, "delete secret stuck --timeout 1"), CTL_TIMEOUT);
        assert_says(fixture->errors, "still being deleted");
}

static void secrets_are_written_to_private_files(void **state) {
        CtlFixture *fixture = *state;
        _cleanup_free_ char *path = mr_strf("%s/keys/user.key", fixture->folder);
        char content[16] = {};
        struct stat st;

        assert_int_equal(type(fixture, "secret get my-user -o @/keys"), CTL_OK);
        assert_int_equal(stat(path, &st), 0);
        assert_int_equal(st.st_mode & 0777, 0600);
        FILE *file = fopen(path, "r");
        assert_non_null(fgets(content, sizeof(content), file));
        fclose(file);
        assert_string_equal(content, "KEY");
        assert_int_equal(type(fixture, "secret get my-user"), CTL_OK);
        assert_string_equal(fixture->out, "user.crt: 4 bytes\nuser.key: 3 bytes\n");
        assert_int_equal(type(fixture, "secret get my-user -o yaml"), CTL_OK);
        assert_says(fixture->out, "S0VZ");
        assert_int_equal(type(fixture, "secret list"), CTL_OK);
        assert_says(fixture->out, "my-user   Opaque   2      ");
        assert_int_equal(type(fixture, "get secret my-user -o name"), CTL_OK);
        assert_string_equal(fixture->out, "secret/my-user\n");
        assert_int_equal(type(fixture, "secret get nothing"), CTL_FAILED);
        assert_int_equal(type(fixture, "secret"), CTL_USAGE);
}

static void a_format_is_not_taken_for_a_directory(void **state) {
        CtlFixture *fixture = *state;

        assert_int_equal(type(fixture, "secret get my-user -o json"), CTL_USAGE);
        assert_says(fixture->errors, "./json");
        assert_int_equal(type(fixture, "secret get my-user -o jsonpath={.data}"), CTL_USAGE);
        assert_int_equal(type(fixture, "secret get my-user -o @/json"), CTL_OK);
        assert_int_equal(type(fixture, "get secret my-user -o json"), CTL_OK);
        assert_says(fixture->out, "S0VZ");
}

static void a_list_may_be_larger_than_a_document(void **state) {
        CtlFixture *fixture = *state;

        for (int i = 0; i < 9; i++) {
                _cleanup_free_ char *text = mr_strf("apiVersion: v1\nkind: ConfigMap\nmetadata: "
                                                    "{name: m%d}\ndata: {a: x%0*d}\n",
                                                    i, 500000, 0);
                put(fixture, "m.yaml", text);
                assert_int_equal(type(fixture, "apply -f @/m.yaml"), CTL_OK);
        }
        assert_int_equal(type(fixture, "get configmaps -o json"), CTL_OK);
        assert_true(strlen(fixture->out) > MR_DOCUMENT_MAX);
}

#define TEST(function) cmocka_unit_test_setup_teardown(function, ctl_fixture_begin, ctl_fixture_end)

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST(data_is_applied_got_and_explained),
                TEST(secrets_are_deleted),
                TEST(a_format_is_not_taken_for_a_directory),
                TEST(a_list_may_be_larger_than_a_document),
                TEST(secrets_are_written_to_private_files),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
