/* Issuing: what the secrets hold afterwards, and what of the former key, password and authority
 * stays. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <openssl/rsa.h>
#include <cmocka.h>

#include "crypto/fips.h"
#include "crypto/pem.h"
#include "crypto/pkcs12.h"
#include "sdk/str.h"
#include "vault.h"

static void secrets_have_the_keys_clients_know(void **state) {
        Vault *vault = *state;
        const Secret *public = vault_secret(vault, "c-cluster-ca-cert"),
                     *private = vault_secret(vault, "c-cluster-ca");
        const Secret *broker = vault_secret(vault, "c-kafka-0"),
                     *client = vault_secret(vault, "my-user");

        assert_int_equal(secret_size(private), 1);
        assert_non_null(secret_get(private, "ca.key"));
        assert_int_equal(secret_size(public), 3);
        assert_null(secret_get(public, "ca.key"));
        assert_int_equal(secret_size(broker), 3);
        assert_int_equal(secret_size(client), 6);
        assert_string_equal(secret_get(client, "ca.crt"), secret_get(public, "ca.crt"));
        assert_int_equal(
                pkcs12_check(secret_get(public, "ca.p12"), secret_get(public, "ca.password"), NULL),
                0);
        assert_int_equal(pkcs12_check(secret_get(client, "user.p12"),
                                      secret_get(client, "user.password"), NULL),
                         0);
        if (!fips_is_on())
                assert_true(pkcs12_check(secret_get(client, "user.p12"), "wrong", NULL) < 0);

        _cleanup_(secret_text_freep) char *both = secret_text_join(
                secret_get(broker, "c-kafka-0.key"), secret_get(broker, "c-kafka-0.crt"), NULL);
        assert_string_equal(secret_get(broker, "c-kafka-0.pem"), both);
        assert_true(
                mr_ends_with(secret_get(broker, "c-kafka-0.crt"), secret_get(public, "ca.crt")));
}

static void renewing_an_authority_keeps_its_key_and_password(void **state) {
        Vault *vault = *state;
        _cleanup_(secret_text_freep) char
                *key = mr_strdup(vault_lookup("c-cluster-ca", "ca.key", vault)),
                *password = mr_strdup(vault_lookup("c-cluster-ca-cert", "ca.password", vault)),
                *leaf = mr_strdup(vault_lookup("c-kafka-0", "c-kafka-0.crt", vault));

        issue_into(vault, &authority, NOW + 200 * DAY);
        assert_string_equal(vault_lookup("c-cluster-ca", "ca.key", vault), key);
        assert_string_equal(vault_lookup("c-cluster-ca-cert", "ca.password", vault), password);
        assert_int_equal(secret_size(vault_secret(vault, "c-cluster-ca-cert")), 3);
        assert_int_equal(certificate_is_signed_by(
                                 leaf, vault_lookup("c-cluster-ca-cert", "ca.crt", vault), NULL),
                         1);
        expect(vault, &authority, NOW + 200 * DAY, NULL);
        expect(vault, &node, NOW + 200 * DAY, NULL);
}

/* A client's copy of the authority's certificate follows; its own key and certificate stay. */
static void a_renewed_authority_is_copied_to_whoever_has_a_copy(void **state) {
        Vault *vault = *state;
        const CertificateTerms kept = {.is_kept = true};
        _cleanup_(secret_text_freep) char *key =
                mr_strdup(vault_lookup("my-user", "user.key", vault));
        MrStrings before, after;
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();

        assert_int_equal(
                certificate_split(vault_lookup("my-user", "user.crt", vault), arena, &before, NULL),
                0);
        issue_into(vault, &authority, NOW + 200 * DAY);
        expect(vault, &user, NOW + 200 * DAY, "ca.crt is not that of its CA");
        issue_with(vault, &user, &kept, NOW + 200 * DAY);
        expect(vault, &user, NOW + 200 * DAY, NULL);
        assert_string_equal(vault_lookup("my-user", "user.key", vault), key);
        assert_int_equal(
                certificate_split(vault_lookup("my-user", "user.crt", vault), arena, &after, NULL),
                0);
        assert_string_equal(after.items[0], before.items[0]);
        assert_string_not_equal(after.items[1], before.items[1]);
        assert_int_equal(pkcs12_check(vault_lookup("my-user", "user.p12", vault),
                                      vault_lookup("my-user", "user.password", vault), NULL),
                         0);
}

#define FORMER "ca-2026-06-15T15-06-40Z"

static void a_lost_authority_key_keeps_the_former_certificate_trusted(void **state) {
        Vault *vault = *state;
        _cleanup_free_ char *former = mr_strdup(vault_lookup("c-cluster-ca-cert", "ca.crt", vault));

        secret_set(vault_secret(vault, "c-cluster-ca"), "ca.key", "");
        expect(vault, &authority, NOW, "ca.key is missing");
        issue_into(vault, &authority, NOW);
        expect(vault, &authority, NOW, NULL);
        expect(vault, &node, NOW, "its CA has a new key");
        assert_string_equal(vault_lookup("c-cluster-ca-cert", FORMER ".crt", vault), former);
        assert_null(vault_lookup("c-cluster-ca", FORMER ".key", vault));
        assert_int_equal(pkcs12_check(vault_lookup("c-cluster-ca-cert", "ca.p12", vault),
                                      vault_lookup("c-cluster-ca-cert", "ca.password", vault),
                                      NULL),
                         0);
}

static void a_replaced_key_signs_until_the_new_one_is_trusted(void **state) {
        Vault *vault = *state;
        const char *names[] = {FORMER};
        _cleanup_(secret_text_freep) char *key =
                mr_strdup(vault_lookup("c-cluster-ca", "ca.key", vault));
        CertificateTerms terms = {.has_new_key = true, .key_generation = 1};
        _cleanup_certificate_facts_ CertificateFacts facts = {};

        issue_with(vault, &authority, &terms, NOW);
        expect(vault, &authority, NOW, NULL);
        assert_string_not_equal(vault_lookup("c-cluster-ca", "ca.key", vault), key);
        assert_string_equal(vault_lookup("c-cluster-ca", FORMER ".key", vault), key);
        assert_int_equal(certificate_facts_read(vault_lookup("c-cluster-ca-cert", "ca.crt", vault),
                                                &facts, NULL),
                         0);
        assert_string_equal(facts.common_name, "cluster-ca v1");

        terms = (CertificateTerms){.signer = FORMER};
        CertificateQuestion asked = question(vault, &node, NOW);
        asked.terms = &terms;
        assert_int_equal(certificate_check(&asked).need, CERTIFICATE_SERVES);
        issue_with(vault, &node, &terms, NOW);
        assert_int_equal(certificate_is_signed_by(
                                 vault_lookup("c-kafka-0", "c-kafka-0.crt", vault),
                                 vault_lookup("c-cluster-ca-cert", FORMER ".crt", vault), NULL),
                         1);

        /* Then only its certificate stays, and in the end nothing. */
        terms = (CertificateTerms){.is_kept = true, .formers = {names, 1}};
        issue_with(vault, &authority, &terms, NOW);
        assert_null(vault_lookup("c-cluster-ca", FORMER ".key", vault));
        assert_non_null(vault_lookup("c-cluster-ca-cert", FORMER ".crt", vault));
        terms = (CertificateTerms){.is_kept = true};
        issue_with(vault, &authority, &terms, NOW);
        assert_int_equal(secret_size(vault_secret(vault, "c-cluster-ca-cert")), 3);
        assert_int_equal(secret_size(vault_secret(vault, "c-cluster-ca")), 1);
        expect(vault, &authority, NOW, NULL);
        expect(vault, &node, NOW, "its CA has a new key");
}

static void a_new_key_is_like_the_one_before_unless_asked_for(void **state) {
        Vault vault = {};
        MrCertificate wanted = authority;
        const CertificateTerms anew = {.has_new_key = true};
        KeyKind kind;

        (void) state;
        wanted.key_type = "RSA-2048";
        issue_into(&vault, &wanted, NOW);
        issue_with(&vault, &authority, &anew, NOW);
        assert_int_equal(key_read_kind(vault_lookup("c-cluster-ca", "ca.key", &vault), &kind, NULL),
                         0);
        assert_int_equal(kind, KEY_RSA_2048);
        wanted.key_type = "EC";
        issue_with(&vault, &wanted, &anew, NOW);
        assert_int_equal(key_read_kind(vault_lookup("c-cluster-ca", "ca.key", &vault), &kind, NULL),
                         0);
        assert_int_equal(kind, KEY_EC_P256);
        vault_done(&vault);
}

static void an_expired_former_authority_is_dropped(void **state) {
        Vault *vault = *state;

        secret_set(vault_secret(vault, "c-cluster-ca"), "ca.key", "");
        issue_into(vault, &authority, NOW + 400 * DAY);
        assert_int_equal(secret_size(vault_secret(vault, "c-cluster-ca-cert")), 3);
}

static void issuing_again_keeps_the_password_but_not_the_key(void **state) {
        Vault *vault = *state;
        _cleanup_(secret_text_freep) char *key = mr_strdup(
                                                  vault_lookup("my-user", "user.key", vault)),
                                          *password = mr_strdup(
                                                  vault_lookup("my-user", "user.password", vault));

        issue_into(vault, &user, NOW);
        assert_string_not_equal(vault_lookup("my-user", "user.key", vault), key);
        assert_string_equal(vault_lookup("my-user", "user.password", vault), password);
        expect(vault, &user, NOW, NULL);
}

static void a_leaf_waits_for_its_authority(void **state) {
        Vault empty = {};
        _cleanup_error_ MrError err = {};
        _cleanup_(issue_freep) Issue *issue = issue_new(&(CertificateQuestion){
                .wanted = &node, .lookup = vault_lookup, .userdata = &empty, .now = NOW});

        (void) state;
        issue_work(issue);
        assert_true(issue_result(issue, &err) < 0);
        assert_int_equal(err.kind, MR_TRANSIENT);
        assert_string_equal(err.message, "its CA c-cluster-ca does not exist yet");
        assert_string_equal(err.path, "certificate c-kafka-0");
        assert_int_equal(issue_secrets(issue), 0);
        assert_null(issue_secret_at(issue, 0));
}

static void leaves_of_an_rsa_authority_have_rsa_keys(void **state) {
        Vault vault = {};
        MrCertificate wanted = authority;

        wanted.key_type = "RSA-2048";
        _cleanup_(issue_freep) Issue *issue = issue_new(&(CertificateQuestion){
                .wanted = &wanted, .lookup = vault_lookup, .userdata = &vault, .now = NOW});
        KeyKind kind;

        (void) state;
        issue_work(issue);
        assert_int_equal(issue_secrets(issue), 2);
        assert_string_equal(secret_name(issue_secret_at(issue, 0)), "c-cluster-ca");
        vault_store(&vault, issue_secret_at(issue, 0));
        vault_store(&vault, issue_secret_at(issue, 1));
        issue_into(&vault, &node, NOW);
        assert_int_equal(
                key_read_kind(vault_lookup("c-kafka-0", "c-kafka-0.key", &vault), &kind, NULL), 0);
        assert_int_equal(kind, KEY_RSA_2048);
        expect(&vault, &node, NOW, NULL);
        vault_done(&vault);
}

static void expect_key(Vault *vault, const char *secret, const char *key, const char *kind) {
        _cleanup_certificate_facts_ CertificateFacts facts = {};

        assert_int_equal(certificate_facts_read(vault_lookup(secret, key, vault), &facts, NULL), 0);
        assert_string_equal(facts.key_kind, kind);
}

/* As a user's own CA, whose key can have any size. */
static void take_authority_key(Vault *vault, unsigned bits) {
        _cleanup_(EVP_PKEY_freep) EVP_PKEY *key = EVP_RSA_gen(bits);
        _cleanup_(secret_text_freep) char *pem = NULL;

        assert_int_equal(pem_write_key(key, &pem, NULL), 0);
        secret_set(vault_secret(vault, "c-cluster-ca"), "ca.key", pem);
        issue_into(vault, &authority, NOW);
}

static void keys_have_3072_bits_under_an_authority_with_as_many(void **state) {
        Vault *vault = *state;
        MrCertificate larger = authority;

        take_authority_key(vault, 3072);
        issue_into(vault, &node, NOW);
        expect_key(vault, "c-kafka-0", "c-kafka-0.crt", "RSA 3072");
        issue_with(vault, &authority, &(CertificateTerms){.has_new_key = true}, NOW);
        expect_key(vault, "c-cluster-ca-cert", "ca.crt", "RSA 3072");
        larger.key_type = "RSA";
        issue_with(vault, &larger, &(CertificateTerms){.has_new_key = true}, NOW);
        issue_into(vault, &user, NOW);
        expect_key(vault, "my-user", "user.crt", "RSA 3072");
}

/* Former releases made such keys. To replace one would restart its node at the upgrade. */
static void a_key_of_2048_bits_stays_under_a_larger_authority(void **state) {
        Vault *vault = *state;
        _cleanup_(secret_text_freep) char *key = NULL;
        _cleanup_free_ char *certificate = NULL;
        CertificateRequest request = {.common_name = node.common_name,
                                      .organization = node.organization,
                                      .names = node.names,
                                      .now = NOW,
                                      .validity_days = node.validity_days};

        take_authority_key(vault, 3072);
        assert_int_equal(key_generate(KEY_RSA_2048, &key, NULL), 0);
        assert_int_equal(certificate_issue(
                                 &request, key, vault_lookup("c-cluster-ca-cert", "ca.crt", vault),
                                 vault_lookup("c-cluster-ca", "ca.key", vault), &certificate, NULL),
                         0);
        secret_set(vault_secret(vault, "c-kafka-0"), "c-kafka-0.key", key);
        secret_set(vault_secret(vault, "c-kafka-0"), "c-kafka-0.crt", certificate);
        issue_with(vault, &node, &(CertificateTerms){.is_kept = true}, NOW);
        expect_key(vault, "c-kafka-0", "c-kafka-0.crt", "RSA 2048");
        expect(vault, &node, NOW, NULL);
}

static void errors_name_the_certificate(void **state) {
        MrCertificate wanted = node;
        const char *bad[] = {"not a name"};
        _cleanup_error_ MrError err = {};

        wanted.names = (MrStrings){bad, 1};
        _cleanup_(issue_freep) Issue *issue = issue_new(&(CertificateQuestion){
                .wanted = &wanted, .lookup = vault_lookup, .userdata = *state, .now = NOW});
        issue_work(issue);
        assert_true(issue_result(issue, &err) < 0);
        assert_int_equal(err.kind, MR_INVALID);
        assert_string_equal(err.path, "certificate c-kafka-0");
}

/* The alias of the key is not encrypted, and is written as UTF-16. */
static void the_alias_in_a_users_store_is_its_name(void **state) {
        static const char alias[] = "\0m\0y\0-\0u\0s\0e\0r";
        const char *store = vault_lookup("my-user", "user.p12", *state);
        _cleanup_buf_ MrBuf bytes = {};

        assert_true(mr_unbase64(store, strlen(store), &bytes) >= 0);
        assert_non_null(memmem(bytes.data, bytes.size, alias, sizeof(alias) - 1));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test_setup_teardown(secrets_have_the_keys_clients_know, fill_vault,
                                                free_vault),
                cmocka_unit_test_setup_teardown(renewing_an_authority_keeps_its_key_and_password,
                                                fill_vault, free_vault),
                cmocka_unit_test_setup_teardown(
                        a_lost_authority_key_keeps_the_former_certificate_trusted, fill_vault,
                        free_vault),
                cmocka_unit_test_setup_teardown(a_renewed_authority_is_copied_to_whoever_has_a_copy,
                                                fill_vault, free_vault),
                cmocka_unit_test_setup_teardown(a_replaced_key_signs_until_the_new_one_is_trusted,
                                                fill_vault, free_vault),
                cmocka_unit_test(a_new_key_is_like_the_one_before_unless_asked_for),
                cmocka_unit_test_setup_teardown(an_expired_former_authority_is_dropped, fill_vault,
                                                free_vault),
                cmocka_unit_test_setup_teardown(issuing_again_keeps_the_password_but_not_the_key,
                                                fill_vault, free_vault),
                cmocka_unit_test(a_leaf_waits_for_its_authority),
                cmocka_unit_test(leaves_of_an_rsa_authority_have_rsa_keys),
                cmocka_unit_test_setup_teardown(keys_have_3072_bits_under_an_authority_with_as_many,
                                                fill_vault, free_vault),
                cmocka_unit_test_setup_teardown(a_key_of_2048_bits_stays_under_a_larger_authority,
                                                fill_vault, free_vault),
                cmocka_unit_test_setup_teardown(errors_name_the_certificate, fill_vault,
                                                free_vault),
                cmocka_unit_test_setup_teardown(the_alias_in_a_users_store_is_its_name, fill_vault,
                                                free_vault),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
