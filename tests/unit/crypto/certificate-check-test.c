/* Whether a certificate still serves, and the words for why it does not: its end, its names,
 * damage, and what became of its authority. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "sdk/str.h"
#include "vault.h"

static void what_was_issued_serves(void **state) {
        expect(*state, &authority, NOW, NULL);
        expect(*state, &node, NOW, NULL);
        expect(*state, &user, NOW, NULL);
        expect(*state, &node, NOW + 335 * DAY - 1, NULL);
        expect(*state, &node, NOW, NULL);
}

static void before_issuing_there_is_none_yet(void **state) {
        Vault empty = {};

        (void) state;
        expect(&empty, &authority, NOW, "none yet");
        expect(&empty, &user, NOW, "none yet");
        vault_done(&empty);
}

static void the_end_is_foretold(void **state) {
        expect(*state, &node, NOW + 335 * DAY, "expires in 30 days (renewal 30 days before)");
        expect(*state, &node, NOW + 353 * DAY, "expires in 12 days (renewal 30 days before)");
        expect(*state, &node, NOW + 364 * DAY, "expires in 1 day (renewal 30 days before)");
        expect(*state, &node, NOW + 365 * DAY, "it expired today");
        expect(*state, &node, NOW + 366 * DAY, "it expired 1 day ago");
        expect(*state, &authority, NOW + 370 * DAY, "it expired 5 days ago");
        expect(*state, &node, NOW - DAY,
               "it is not valid yet; the clock of this host may have been wrong");
}

/* What lives for minutes is renewed minutes before; nobody takes it for what lives for days. */
static void days_may_be_shorter(void **state) {
        Vault *vault = *state;

        vault->day_sec = 60;
        issue_into(vault, &node, NOW);
        expect(vault, &node, NOW + 335 * 60 - 1, NULL);
        expect(vault, &node, NOW + 335 * 60, "expires in 30 days (renewal 30 days before)");
        expect(vault, &node, NOW + 365 * 60, "it expired today");
        expect(vault, &authority, NOW + 364 * DAY, NULL);
        vault->day_sec = 0;
        expect(vault, &node, NOW, "expires in 0 days (renewal 30 days before)");
        expect(vault, &authority, NOW + 364 * DAY, "expires in 1 day (renewal 30 days before)");
}

static void a_window_longer_than_the_life_does_not_renew_for_ever(void **state) {
        MrCertificate wanted = node;

        wanted.validity_days = 20;
        issue_into(*state, &wanted, NOW);
        expect(*state, &wanted, NOW, NULL);
        expect(*state, &wanted, NOW + 10 * DAY, "expires in 10 days (renewal 10 days before)");
}

static void names_and_subject_are_compared(void **state) {
        const char *more[] = {"10.1.2.3", "kafka-0.example.com", "x.example.com"},
                   *same[] = {"KAFKA-0.example.com", "10.1.2.3"};
        MrCertificate wanted = node;

        wanted.names = (MrStrings){more, 3};
        expect(*state, &wanted, NOW, "name x.example.com is missing");
        wanted.names = (MrStrings){more, 1};
        expect(*state, &wanted, NOW, "name kafka-0.example.com is no longer wanted");
        wanted.names = (MrStrings){same, 2};
        expect(*state, &wanted, NOW, NULL);
        wanted.common_name = "other";
        expect(*state, &wanted, NOW, "its subject becomes other");
        wanted = node;
        wanted.organization = NULL;
        expect(*state, &wanted, NOW, "its subject becomes c-kafka");
}

static void missing_and_damaged_values_are_named(void **state) {
        Vault *vault = *state;
        Secret *client = vault_secret(vault, "my-user"), *broker = vault_secret(vault, "c-kafka-0");
        _cleanup_(secret_text_freep) char *key = mr_strdup(secret_get(client, "user.key"));

        secret_set(client, "user.p12", "");
        expect(vault, &user, NOW, "user.p12 is missing");
        secret_set(client, "user.p12", "AAAA");
        expect(vault, &user, NOW, "user.p12 is damaged");
        secret_set(client, "ca.crt", "edited");
        expect(vault, &user, NOW, "ca.crt is not that of its CA");
        secret_set(client, "user.key", secret_get(broker, "c-kafka-0.key"));
        expect(vault, &user, NOW, "the key does not match the certificate");
        secret_set(client, "user.key", "x");
        expect(vault, &user, NOW, "the key of user.crt is damaged");
        secret_set(client, "user.crt", "x");
        expect(vault, &user, NOW, "user.crt is damaged");
        secret_set(broker, "c-kafka-0.pem", key);
        expect(vault, &node, NOW, "c-kafka-0.pem is damaged");
        secret_set(vault_secret(vault, "c-cluster-ca-cert"), "ca.p12", "!");
        expect(vault, &authority, NOW, "ca.p12 is damaged");
}

static void a_leaf_whose_authority_is_gone_is_made_anew(void **state) {
        Vault *vault = *state;

        secret_set(vault_secret(vault, "c-cluster-ca-cert"), "ca.crt", "");
        expect(vault, &node, NOW, "its CA c-cluster-ca is replaced");
}

static void a_user_secret_of_strimzi_stays_until_its_renewal(void **state) {
        Vault *vault = *state;
        const Secret *ours = vault_secret(vault, user.name);
        const char *chain = secret_get(ours, "user.crt");
        MrCertificate inherited = user;

        inherited.name = "inherited";
        Secret *theirs = vault_secret(vault, inherited.name);
        secret_set(theirs, "ca.crt", secret_get(ours, "ca.crt"));
        secret_set(theirs, "user.key", secret_get(ours, "user.key"));
        secret_set(theirs, "user.crt", chain);
        expect(vault, &inherited, NOW, "user.pem is missing");
        secret_take(theirs, "user.crt",
                    mr_strndup(chain, strlen(chain) - strlen(secret_get(ours, "ca.crt"))));
        expect(vault, &inherited, NOW, NULL);
        expect(vault, &inherited, NOW + user.validity_days * DAY, "it expired today");
        secret_set(theirs, "ca.crt", "edited");
        expect(vault, &inherited, NOW, "ca.crt is not that of its CA");
}

static void a_leaf_is_no_authority(void **state) {
        Vault *vault = *state;
        MrCertificate wanted = authority;

        secret_set(vault_secret(vault, "c-cluster-ca-cert"), "ca.crt",
                   vault_lookup("my-user", "user.crt", vault));
        secret_set(vault_secret(vault, "c-cluster-ca"), "ca.key",
                   vault_lookup("my-user", "user.key", vault));
        expect(vault, &wanted, NOW, "it is not self-signed");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test_setup_teardown(what_was_issued_serves, fill_vault, free_vault),
                cmocka_unit_test(before_issuing_there_is_none_yet),
                cmocka_unit_test_setup_teardown(the_end_is_foretold, fill_vault, free_vault),
                cmocka_unit_test_setup_teardown(days_may_be_shorter, fill_vault, free_vault),
                cmocka_unit_test_setup_teardown(
                        a_window_longer_than_the_life_does_not_renew_for_ever, fill_vault,
                        free_vault),
                cmocka_unit_test_setup_teardown(names_and_subject_are_compared, fill_vault,
                                                free_vault),
                cmocka_unit_test_setup_teardown(missing_and_damaged_values_are_named, fill_vault,
                                                free_vault),
                cmocka_unit_test_setup_teardown(a_leaf_whose_authority_is_gone_is_made_anew,
                                                fill_vault, free_vault),
                cmocka_unit_test_setup_teardown(a_user_secret_of_strimzi_stays_until_its_renewal,
                                                fill_vault, free_vault),
                cmocka_unit_test_setup_teardown(a_leaf_is_no_authority, fill_vault, free_vault),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
