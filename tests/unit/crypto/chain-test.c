/* Chains, key pairs and CAs that users supply. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "chain.h"
#include "pki.h"

#define NOW 1750000000 /* 2025-06-15 */
#define DAMAGED "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"

static void assert_says(const char *text, const char *words) {
        if (words ? !text || !strstr(text, words) : text != NULL)
                fail_msg("expected \"%s\", got \"%s\"", words ?: "nothing", text ?: "nothing");
}

static void issuers_of_earlier_certificates_are_dropped(void **state _unused_) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const Pki *pki = &(Pki){arena, NOW};
        Pem root = pki_ca(pki, "root", NULL), middle = pki_ca(pki, "middle", &root),
            issuing = pki_ca(pki, "issuing", &middle), sibling = pki_ca(pki, "sibling", &root),
            partner = pki_ca(pki, "partner", NULL), namesake = pki_ca(pki, "root", NULL),
            renewed = pki_make(pki, (PkiOrder){"root", NULL, PKI_CA, .key = root.key});
        const char *cases[][2] = {
                {pki_join(pki, issuing, middle, root), "issuing"},
                {pki_join(pki, issuing, root, middle), "issuing"},
                {pki_join(pki, middle, root, partner), "middle partner"},
                {pki_join(pki, partner, middle, root, sibling, root), "partner middle sibling"},
                {pki_join(pki, middle, root, renewed), "middle"},
                {pki_join(pki, middle, namesake), "middle root"},
                {pki_join(pki, root, renewed), "root root"},
                {pki_join(pki, root, middle), "root middle"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++)
                assert_string_equal(pki_names(pki, mr_chain_without_issuers(arena, cases[i][0])),
                                    cases[i][1]);
        assert_string_equal(
                pki_names(pki, mr_chain_path(arena, pki_join(pki, issuing, partner, root, middle))),
                "issuing middle root");
        assert_int_equal(mr_chain_read(arena, mr_arena_strf(arena, "%s" DAMAGED, root.crt)).n, 0);
}

static void a_pair_with_faults_names_them(void **state _unused_) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const Pki *pki = &(Pki){arena, NOW};
        Pem root = pki_ca(pki, "root", NULL), other = pki_ca(pki, "other", NULL),
            good = pki_make(pki, (PkiOrder){"good", &root, PKI_LEAF}),
            old = pki_make(pki, (PkiOrder){"old", &root, PKI_LEAF, -9, -2}),
            early = pki_make(pki, (PkiOrder){"early", &root, PKI_LEAF, 2, 9}),
            client = pki_make(pki, (PkiOrder){"client", &root, "extendedKeyUsage=clientAuth"});
        const struct {
                MrKeyPair pair;
                const char *words;
                bool is_loadable;
        } cases[] = {
                {{pki_join(pki, good, root), good.key, MR_TLS_SERVER}, NULL, true},
                {{root.crt, root.key, MR_TLS_SERVER}, NULL, true},
                {{good.crt, "(masked s/key)", MR_TLS_SERVER}, NULL, true},
                {{client.crt, client.key, MR_TLS_CLIENT}, NULL, true},
                {{client.crt, client.key, MR_TLS_SERVER}, "lacks serverAuth", true},
                {{early.crt, early.key, MR_TLS_SERVER}, "not valid before 2025-06-17", true},
                {{old.crt, good.key, MR_TLS_SERVER},
                 "does not match the certificate, and the certificate expired on 2025-06-13"},
                {{pki_join(pki, root, good), good.key, MR_TLS_SERVER}, "wrong order"},
                {{pki_join(pki, good, other), good.key, MR_TLS_SERVER}, "wrong order"},
                {{DAMAGED, good.key, MR_TLS_SERVER}, "certificate cannot be read"},
                {{good.crt, "text", MR_TLS_SERVER}, "key cannot be read"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                MrPairVerdict verdict = mr_key_pair_check(arena, cases[i].pair, NOW);
                assert_says(verdict.faults, cases[i].words);
                assert_int_equal(verdict.is_loadable, cases[i].is_loadable);
        }
}

static void limits_of_a_ca_count_along_its_chain(void **state _unused_) {
        static const char *const cases[][2] = {
                {PKI_CA, NULL},
                {PKI_CA " extendedKeyUsage=serverAuth,clientAuth", NULL},
                {PKI_CA " extendedKeyUsage=serverAuth", "lacks clientAuth"},
                {PKI_CA " extendedKeyUsage=clientAuth", "lacks serverAuth"},
                {PKI_CA " nameConstraints=permitted;DNS:example.com", NULL},
                {PKI_CA " nameConstraints=permitted;DNS:example.org", "exclude a.example.com"},
                {PKI_CA " nameConstraints=excluded;IP:10.0.0.0/255.0.0.0", "exclude 10.1.2.3"},
                {PKI_CA " keyUsage=digitalSignature", "CN=limited"},
                {PKI_LEAF, "CN=limited"},
        };
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const Pki *pki = &(Pki){arena, NOW};
        MrLeaf leaf = {"node", "io.strimzi", {(const char *[]){"a.example.com", "10.1.2.3"}, 2}};

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                Pem limited = pki_make(pki, (PkiOrder){"limited", NULL, cases[i][0]}),
                    below = pki_ca(pki, "below", &limited);
                MrSigner signer = {limited.crt, limited.key, MR_TLS_SERVER | MR_TLS_CLIENT, &leaf,
                                   1};
                assert_says(mr_signer_check(arena, signer).fault, cases[i][1]);
                signer.chain = pki_join(pki, below, limited);
                signer.key = below.key;
                assert_says(mr_signer_check(arena, signer).fault, cases[i][1]);
        }
}

static void a_reversed_chain_is_not_blamed_on_the_key(void **state _unused_) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const Pki *pki = &(Pki){arena, NOW};
        Pem root = pki_ca(pki, "root", NULL), issuing = pki_ca(pki, "issuing", &root);
        const char *reversed = pki_join(pki, root, issuing);

        assert_says(mr_signer_check(arena, (MrSigner){reversed, issuing.key}).fault, "wrong order");
        assert_says(mr_signer_check(arena, (MrSigner){reversed}).fault, "wrong order");
        assert_says(mr_signer_check(arena, (MrSigner){reversed, root.key}).fault, NULL);
        assert_says(mr_signer_check(arena, (MrSigner){issuing.crt, root.key}).fault, "not match");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(issuers_of_earlier_certificates_are_dropped),
                cmocka_unit_test(a_pair_with_faults_names_them),
                cmocka_unit_test(limits_of_a_ca_count_along_its_chain),
                cmocka_unit_test(a_reversed_chain_is_not_blamed_on_the_key),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
