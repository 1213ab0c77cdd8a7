/* keytool made the stores in golden/stores, and openssl the one with RC2. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "base/file.h"
#include "crypto/key-store.h"
#include "crypto/pem.h"
#include "sdk/alloc.h"

static MrBuf load(const char *name) {
        _cleanup_free_ char *path = mr_strf("tests/golden/stores/%s", name);
        MrBuf data = {};

        assert_int_equal(read_file_capped(path, PEM_SIZE_MAX, &data, NULL), 0);
        return data;
}

static KeyStore assert_opens(const MrBuf *data, bool wants_key) {
        _cleanup_buf_ MrBuf expected = load("certificate.pem");
        _cleanup_(X509_freep) X509 *certificate = NULL;
        _cleanup_(EVP_PKEY_freep) EVP_PKEY *key = NULL;
        KeyStore store = {};

        assert_int_equal(key_store_read(&(KeyStoreArgs){data->data, data->size, "hush-store",
                                                        "hush-key", wants_key},
                                        &store, NULL),
                         0);
        assert_string_equal(store.certificates.data, expected.data);
        assert_int_equal(store.key != NULL, wants_key);
        if (wants_key) {
                assert_int_equal(pem_read_key(store.key, "key", &key, NULL), 0);
                assert_int_equal(pem_read_certificate(expected.data, "it", &certificate, NULL), 0);
                assert_int_equal(X509_check_private_key(certificate, key), 1);
        }
        return store;
}

static void each_format_gives_the_certificate_and_its_key(void **state _unused_) {
        static const char *const names[] = {"key.jks", "key-rc2.p12", "trust.jks", "trust.p12",
                                            "certificate.pem"};

        for (size_t i = 0; i < 2 * MR_ELEMENTS(names); i++) {
                _cleanup_buf_ MrBuf data = load(names[i / 2]);
                KeyStore store = assert_opens(&data, i % 2 && names[i / 2][0] == 'k');
                key_store_done(&store);
        }
}

static void pem_may_stand_on_one_line(void **state _unused_) {
        _cleanup_buf_ MrBuf data = load("key.jks"), line = {};
        KeyStore store = assert_opens(&data, true);

        mr_buf_printf(&line, "%s%s", store.key, store.certificates.data);
        key_store_done(&store);
        for (char *end; (end = strchr(line.data, '\n'));)
                *end = ' ';
        store = assert_opens(&line, true);
        key_store_done(&store);
}

static void a_wrong_password_or_a_cut_store_is_refused(void **state _unused_) {
        _cleanup_buf_ MrBuf jks = load("key.jks"), pkcs12 = load("trust.p12");
        const KeyStoreArgs cases[] = {{jks.data, jks.size, "hush-store", NULL, true},
                                      {jks.data, jks.size / 2, NULL, "hush-key", true},
                                      {pkcs12.data, pkcs12.size, "wrong"}};

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(key_store_done) KeyStore store = {};
                assert_true(key_store_read(&cases[i], &store, NULL) < 0);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(each_format_gives_the_certificate_and_its_key),
                cmocka_unit_test(pem_may_stand_on_one_line),
                cmocka_unit_test(a_wrong_password_or_a_cut_store_is_refused),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
