/* millctl create secret, against the real API. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

#include "crypto/certificate.h"
#include "crypto/key.h"
#include "ctl-fixture.h"

#define GENERIC "create secret generic s "

static int set_up(void **state) {
        int r = ctl_fixture_begin(state);
        CtlFixture *fixture = *state;

        put(fixture, "one", "one");
        put(fixture, "two", "two");
        put(fixture, "empty", "");
        return r ?: chdir(fixture->folder);
}

static void expect(CtlFixture *fixture, const char *line, int code, const char *text) {
        if (type(fixture, line) != code)
                fail_msg("millctl %s: %d %s", line, fixture->code, fixture->errors);
        assert_says(code == CTL_OK ? fixture->out : fixture->errors, text);
}

static void a_secret_has_its_files_and_labels(void **state) {
        int ends[2];

        assert_int_equal(mkdir("more", 0700), 0);
        put(*state, "more/six", "six");
        assert_int_equal(pipe(ends), 0);
        assert_int_equal(write(ends[1], "\0\377\n", 3), 3);
        assert_int_equal(dup2(ends[0], STDIN_FILENO) | close(ends[1]), 0);
        expect(*state,
               GENERIC "-n a --from-file=./one --from-file=b=two --from-file=more --from-file=c=- "
                       "--label=team=shop",
               CTL_OK, "secret/s created\n");
        expect(*state, "secret get s -n a -o yaml", CTL_OK,
               "  b: dHdv\n  c: AP8K\n  one: b25l\n  six: c2l4\n");
        expect(*state, "get secrets -n a -l team=shop -o name", CTL_OK, "secret/s\n");
}

static void only_an_update_changes_a_secret_and_it_keeps_the_rest(void **state) {
        expect(*state, GENERIC "--from-file=a=one --from-file=b=one --label=k=v --update", CTL_OK,
               "created");
        expect(*state, GENERIC "--from-file=b=two", CTL_FAILED, "add --update");
        expect(*state, GENERIC "--from-file=a=two --update", CTL_OK, "secret/s configured");
        expect(*state, "secret get s -o yaml", CTL_OK, "  a: dHdv\n  b: b25l\n");
        expect(*state, "secret get s -o yaml", CTL_OK, "k: v");
}

static void a_dry_run_prints_a_file_for_apply_without_a_daemon(void **state) {
        CtlFixture *fixture = *state;

        expect(fixture, "--socket @/none " GENERIC "--from-file=one --dry-run=client -o yaml",
               CTL_OK, "one: b25l");
        put(fixture, "s.yaml", fixture->out);
        expect(fixture, "apply -f s.yaml -n other", CTL_OK, "secret/s created");
}

static void a_tls_secret_needs_the_key_of_its_certificate(void **state) {
        const CertificateRequest request = {.common_name = "a", .now = 86400, .validity_days = 1};
        _cleanup_free_ char *key = NULL, *other = NULL, *certificate = NULL;

        assert_int_equal(key_generate(KEY_EC_P256, &key, NULL), 0);
        assert_int_equal(key_generate(KEY_EC_P256, &other, NULL), 0);
        assert_int_equal(certificate_issue(&request, key, NULL, NULL, &certificate, NULL), 0);
        put(*state, "key", key);
        put(*state, "other", other);
        put(*state, "crt", certificate);
        expect(*state, "create secret tls s --cert=crt --key=other", CTL_FAILED, "is not the key");
        expect(*state, "create secret tls s --cert=key --key=crt", CTL_FAILED, "is not the key");
        expect(*state, "create secret tls s --cert=crt --key=key", CTL_OK, "created");
        _cleanup_free_ char *sizes = mr_strf("tls.crt: %zu bytes\ntls.key: %zu bytes\n",
                                             strlen(certificate), strlen(key));
        expect(*state, "secret get s", CTL_OK, sizes);
}

static void bad_input_makes_no_secret(void **state) {
        expect(*state, GENERIC, CTL_USAGE, "takes --from-file");
        expect(*state, "create secret tls s --cert=one", CTL_USAGE, "--key=FILE");
        expect(*state, "create kafka c", CTL_USAGE, "millctl apply");
        expect(*state, GENERIC "--from-literal=a=hunter2", CTL_USAGE, "--from-file=KEY=-");
        assert_null(strstr(((CtlFixture *) *state)->errors, "hunter2"));
        expect(*state, GENERIC "--from-file=one --from-file=gone", CTL_FAILED, "cannot open gone");
        expect(*state, GENERIC "--from-file=one --from-file=one=two", CTL_FAILED, "two files");
        expect(*state, GENERIC "--from-file=a/b=one", CTL_FAILED, "is not a key");
        expect(*state, GENERIC "--from-file=empty", CTL_FAILED, "empty is empty");
        assert_int_equal(truncate("two", 1048577), 0);
        expect(*state, GENERIC "--from-file=two", CTL_FAILED, "1 MiB");
        expect(*state, GENERIC "--from-file=one --label=a", CTL_FAILED, "KEY=VALUE");
        expect(*state, "secret get s", CTL_FAILED, "there is no secret s");
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, set_up, ctl_fixture_end)

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST(a_secret_has_its_files_and_labels),
                TEST(only_an_update_changes_a_secret_and_it_keeps_the_rest),
                TEST(a_dry_run_prints_a_file_for_apply_without_a_daemon),
                TEST(a_tls_secret_needs_the_key_of_its_certificate),
                TEST(bad_input_makes_no_secret),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
