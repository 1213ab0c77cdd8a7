#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "crypto/answer.h"
#include "sdk/str.h"

/* `subject` is "/FIELD=VALUE…". A field that begins with "+" joins the part before it. */
static char *principal_of(const char *subject) {
        _cleanup_(X509_freep) X509 *certificate = X509_new();
        _cleanup_free_ char *copy = mr_strdup(subject + 1);

        for (char *rest = copy, *value; (value = strsep(&rest, "/")) && *value;) {
                const char *field = strsep(&value, "=");
                bool joins = *field == '+';
                assert_true(X509_NAME_add_entry_by_txt(
                        X509_get_subject_name(certificate), field + joins, MBSTRING_UTF8,
                        (const unsigned char *) value, -1, -1, joins ? -1 : 0));
        }
        return certificate_principal(certificate);
}

/* X500Principal.getName() of OpenJDK 17 printed these for certificates from `openssl req`. */
static void a_principal_is_spelled_as_in_java(void **state _unused_) {
        static const MrPair rows[] = {
                {"/O=io.strimzi/CN=c-kafka", "CN=c-kafka,O=io.strimzi"},
                {"/C=DE/ST=Bayern/L=München/O=Acme, Inc./OU=a \"b\" <c>/CN=x+y\\z",
                 "CN=x\\+y\\\\z,OU=a \\\"b\\\" \\<c\\>,O=Acme\\, Inc.,L=München,ST=Bayern,C=DE"},
                {"/DC=com/DC=example/UID=u/street=Main 1/CN=n",
                 "CN=n,STREET=Main 1,UID=u,DC=example,DC=com"},
                {"/O=A/CN=n/emailAddress=a@b.c", "1.2.840.113549.1.9.1=#16056140622e63,CN=n,O=A"},
                {"/serialNumber=12/O=A/CN=n", "CN=n,O=A,2.5.4.5=#13023132"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(rows); i++) {
                _cleanup_free_ char *principal = principal_of(rows[i].key);
                assert_non_null(principal);
                assert_string_equal(principal, rows[i].value);
        }
}

static void a_subject_cannot_add_a_super_user_or_an_option(void **state _unused_) {
        static const char *const subjects[] = {"/",
                                               "/CN=n;User:ANONYMOUS",
                                               "/CN=n\nsuper.users",
                                               "/CN=${env:HOME}",
                                               "/CN= n",
                                               "/O=A/+OU=B/CN=n",
                                               "/CN=a=b"};

        for (size_t i = 0; i < MR_ELEMENTS(subjects); i++) {
                _cleanup_free_ char *principal = principal_of(subjects[i]);
                if (principal)
                        fail_msg("%s gives %s", subjects[i], principal);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_principal_is_spelled_as_in_java),
                cmocka_unit_test(a_subject_cannot_add_a_super_user_or_an_option),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
