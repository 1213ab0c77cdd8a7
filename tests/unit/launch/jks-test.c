/* Key stores from PEM, against OpenSSL's SHA-1 and the reader for the stores of adopted nodes. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <openssl/sha.h>
#include <string.h>

#include "crypto/certificate.h"
#include "crypto/key-store.h"
#include "crypto/key.h"
#include "launch/jks.h"
#include "launch/sha1.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

static void sha1_agrees_with_openssl_at_every_padding(void **state _unused_) {
        uint8_t data[200], ours[SHA1_SIZE], theirs[SHA1_SIZE];

        for (size_t size = 0; size < sizeof(data); size++) {
                data[size] = (uint8_t) (size * 37);
                sha1(data, size, ours);
                assert_memory_equal(ours, SHA1(data, size, theirs), SHA1_SIZE);
        }
}

static bool convert(const char *pem, bool wants_key, KeyStore *ret) {
        _cleanup_free_ char *data = NULL;
        KeyStoreArgs args = {.password = "", .wants_key = wants_key};
        FILE *memory = open_memstream(&data, &args.size);

        bool is_valid = jks_write(pem, memory);
        assert_int_equal(fclose(memory), 0);
        args.data = data;
        if (is_valid)
                assert_int_equal(key_store_read(&args, ret, NULL), 0);
        return is_valid;
}

static void check_stores(KeyKind kind) {
        CertificateRequest request = {.common_name = "a", .now = 1790000000, .validity_days = 1};
        _cleanup_free_ char *key = NULL, *first = NULL, *second = NULL;
        _cleanup_(key_store_done) KeyStore own = {}, trust = {};

        assert_int_equal(key_generate(kind, &key, NULL), 0);
        assert_int_equal(certificate_issue(&request, key, NULL, NULL, &first, NULL), 0);
        assert_int_equal(certificate_issue(&request, key, NULL, NULL, &second, NULL), 0);
        _cleanup_free_ char *chain = mr_strf("%s%s", first, second),
                            *all = mr_strf("%s%s", key, chain);
        assert_true(convert(all, true, &own));
        assert_string_equal(own.key, key);
        assert_string_equal(own.certificates.data, chain);
        assert_true(convert(chain, false, &trust));
        assert_string_equal(trust.certificates.data, chain);
}

static void a_key_store_keeps_its_key_and_all_certificates(void **state _unused_) {
        check_stores(KEY_EC_P256);
        check_stores(KEY_RSA_2048);
}

static void damaged_pem_makes_no_key_store(void **state _unused_) {
        static const char *const texts[] = {
                "",
                "-----BEGIN CERTIFICATE-----\nAAAA",
                "-----BEGIN CERTIFICATE-----\nA?AA\n-----END CERTIFICATE-----\n",
                "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n",
        };

        for (size_t i = 0; i < MR_ELEMENTS(texts); i++)
                assert_false(convert(texts[i], false, &(KeyStore){}));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(sha1_agrees_with_openssl_at_every_padding),
                cmocka_unit_test(a_key_store_keeps_its_key_and_all_certificates),
                cmocka_unit_test(damaged_pem_makes_no_key_store),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
