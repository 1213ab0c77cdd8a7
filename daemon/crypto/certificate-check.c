#include "crypto/certificate-check.h"

#include <string.h>

#include "crypto/answer.h"
#include "crypto/certificate.h"
#include "crypto/pem.h"
#include "crypto/pkcs12.h"
#include "crypto/secret.h"
#include "sdk/str.h"

/* The state of one check. Strings are borrowed from the store behind the lookup. */
typedef struct Check {
        const MrCertificate *wanted;
        const CertificateTerms *terms;
        SecretLookup lookup;
        void *userdata;
        int64_t now, spread_sec, day_sec;
        MrArena *arena;
        const char *certificate, *key; /* the stored values */
        const char *certificate_key;   /* its key in the secret, for messages: "user.crt" */
        const char *signer;   /* the signing CA's certificate; NULL if missing, or for a CA */
        const char *issuers;  /* the accepted issuers */
        PemCache *read;       /* certificates parsed earlier; may be NULL */
        CertificateNeed need; /* the result if the current stage finds a problem */
        bool lacks_name, is_early;
        X509 *x509; /* the certificate, read once for all stages */
        CertificateFacts facts;
} Check;

char *certificate_public_secret(MrArena *arena, const char *authority) {
        return mr_arena_strf(arena, "%s-cert", authority);
}

static const char *authority_key_at(const MrCertificate *wanted, size_t i, MrArena *arena,
                                    const char **ret_secret) {
        static const char *const keys[] = {"ca.key", "ca.crt", "ca.p12", "ca.password"};

        if (i >= MR_ELEMENTS(keys))
                return NULL;
        *ret_secret = i == 0 ? mr_arena_strdup(arena, wanted->name)
                             : certificate_public_secret(arena, wanted->name);
        return keys[i];
}

const char *certificate_key_at(const MrCertificate *wanted, size_t i, MrArena *arena,
                               const char **ret_secret) {
        const struct {
                const char *suffix;
                bool is_wanted;
        } rows[] = {
                {".key", true},
                {".crt", true},
                {".pem", true},
                {".p12", wanted->with_pkcs12},
                {".password", wanted->with_pkcs12},
        };

        if (!wanted->authority)
                return authority_key_at(wanted, i, arena, ret_secret);
        *ret_secret = mr_arena_strdup(arena, wanted->name);
        for (size_t row = 0; row < MR_ELEMENTS(rows); row++)
                if (rows[row].is_wanted && i-- == 0)
                        return mr_arena_strf(arena, "%s%s", wanted->key_prefix, rows[row].suffix);
        return wanted->with_authority && i == 0 ? "ca.crt" : NULL;
}

static const char *stored(const Check *check, const char *secret, const char *key) {
        return check->lookup(secret, key, check->userdata);
}

/* Strimzi gives a client no joined file and no chain, and may omit the key store. Clients mount
 * that Secret, so it stays as it is until its renewal. */
static bool is_inherited(const Check *check) {
        const MrCertificate *wanted = check->wanted;

        return wanted->with_authority && check->certificate && check->signer &&
               !strstr(check->certificate, check->signer) &&
               !stored(check, wanted->name,
                       mr_arena_strf(check->arena, "%s.pem", wanted->key_prefix));
}

/* The first two values are the key and the certificate, and the rest derive from them. If either is
 * missing, everything is reissued. */
static char *check_presence(Check *check) {
        const char *secret, *key, *missing = NULL;
        size_t n_found = 0;

        check->need = CERTIFICATE_MAKE;
        for (size_t i = 0; (key = certificate_key_at(check->wanted, i, check->arena, &secret));
             i++) {
                if (!mr_is_empty(stored(check, secret, key)))
                        n_found++;
                else if (!missing && (i < 2 || !is_inherited(check))) {
                        missing = key;
                        check->need = i < 2 ? CERTIFICATE_MAKE : CERTIFICATE_COPY;
                }
        }
        if (n_found == 0)
                return mr_strdup("none yet");
        return missing ? mr_strf("%s is missing", missing) : NULL;
}

static void check_load(Check *check) {
        const MrCertificate *wanted = check->wanted;
        const char *signer = check->terms->signer ? check->terms->signer : "ca";

        if (wanted->authority) {
                check->certificate_key = mr_arena_strf(check->arena, "%s.crt", wanted->key_prefix);
                check->certificate = stored(check, wanted->name, check->certificate_key);
                check->key = stored(check, wanted->name,
                                    mr_arena_strf(check->arena, "%s.key", wanted->key_prefix));
                check->signer =
                        stored(check, certificate_public_secret(check->arena, wanted->authority),
                               mr_arena_strf(check->arena, "%s.crt", signer));
                check->issuers = check->terms->issuers ? check->terms->issuers : check->signer;
        } else {
                check->certificate_key = "ca.crt";
                check->certificate = stored(
                        check, certificate_public_secret(check->arena, wanted->name), "ca.crt");
                check->key = stored(check, wanted->name, "ca.key");
        }
}

/* Some issuers let a certificate outlast the CAs of its chain. */
static void end_with(Check *check, X509 *authority) {
        _cleanup_certificate_facts_ CertificateFacts facts = {};

        if (certificate_facts_of(authority, &facts, NULL) >= 0 &&
            facts.not_after < check->facts.not_after)
                check->facts.not_after = facts.not_after;
}

static char *check_pair(Check *check) {
        _cleanup_(EVP_PKEY_freep) EVP_PKEY *key = NULL;
        _cleanup_(x509_stack_freep) STACK_OF(X509) *chain = NULL;

        check->need = CERTIFICATE_MAKE;
        if (pem_cache_read(check->read, check->certificate, "it", &chain, NULL) >= 0)
                check->x509 = sk_X509_shift(chain);
        if (!check->x509 || certificate_facts_of(check->x509, &check->facts, NULL) < 0)
                return mr_strf("%s is damaged", check->certificate_key);
        for (int i = 0; check->terms->is_from_issuer && i < sk_X509_num(chain); i++)
                end_with(check, sk_X509_value(chain, i));
        /* A masked key comes from a recorded pass. The match was checked at recording time. */
        if (secret_text_is_masked(check->key))
                return NULL;
        if (pem_cache_read_key(check->read, check->key, "it", &key, NULL) < 0)
                return mr_strf("the key of %s is damaged", check->certificate_key);
        if (EVP_PKEY_eq(X509_get0_pubkey(check->x509), key) != 1)
                return mr_strdup(CERTIFICATE_MISMATCH);
        return NULL;
}

/* A CA's name ends with the generation of its key. */
static bool is_name_of(const char *name, const char *wanted, bool is_authority) {
        size_t size = strlen(wanted);

        if (!name || !is_authority || strncmp(name, wanted, size) != 0)
                return mr_streq(name, wanted);
        return name[size] == '\0' || mr_matches(name + size, " v[0-9]+");
}

static char *check_subject(Check *check) {
        const MrCertificate *wanted = check->wanted;
        bool is_authority = !wanted->authority;

        if (check->terms->is_from_issuer)
                return NULL;
        if (!is_name_of(check->facts.common_name, wanted->common_name, is_authority) ||
            !mr_streq(check->facts.organization, wanted->organization))
                return mr_strf("its subject becomes %s", wanted->common_name);
        if (check->facts.is_authority != is_authority)
                return mr_strdup(is_authority ? "it is not a CA certificate"
                                              : "it is the certificate of a CA");
        return NULL;
}

static bool is_wanted_name(const MrStrings *names, const char *normal) {
        for (size_t i = 0; i < names->n; i++) {
                _cleanup_free_ char *name = certificate_name_normal(names->items[i]);

                if (mr_streq(name, normal))
                        return true;
        }
        return false;
}

static char *check_names(Check *check) {
        const MrStrings *names = &check->wanted->names;

        /* An adopted certificate lacks the bare name of its node, which no client uses. */
        for (size_t i = 0; i < names->n; i++)
                if (!certificate_facts_has_name(&check->facts, names->items[i]) &&
                    !mr_streq(names->items[i], check->wanted->name)) {
                        check->lacks_name = true;
                        return mr_strf("name %s is missing", names->items[i]);
                }
        for (size_t i = 0; !check->terms->is_from_issuer && i < check->facts.n_names; i++)
                if (!is_wanted_name(names, check->facts.names[i]))
                        return mr_strf("name %s is no longer wanted", check->facts.names[i]);
        return NULL;
}

static bool is_signed_by_any(X509 *certificate, STACK_OF(X509) * issuers) {
        for (int i = 0; i < sk_X509_num(issuers); i++)
                if (certificate_is_issued_by(certificate, sk_X509_value(issuers, i)))
                        return true;
        return false;
}

static char *check_signer(Check *check) {
        const MrCertificate *wanted = check->wanted;
        _cleanup_(x509_stack_freep) STACK_OF(X509) *issuers = NULL;

        if (!wanted->authority)
                return certificate_is_issued_by(check->x509, check->x509)
                               ? NULL
                               : mr_strdup("it is not self-signed");
        if (mr_is_empty(check->signer) ||
            pem_cache_read(check->read, check->issuers, "it", &issuers, NULL) < 0)
                return mr_strf("its CA %s is replaced", wanted->authority);
        /* The signature stays valid if the CA was renewed with the same key. */
        if (is_signed_by_any(check->x509, issuers) ||
            (check->terms->is_from_issuer &&
             certificate_leads_to(check->certificate, check->issuers)))
                return NULL;
        return mr_strdup("its CA has a new key");
}

/* Returns how many days before expiry a certificate is renewed. A window as long as the validity
 * period would renew it in every pass. */
static int64_t renewal_window(const MrCertificate *wanted) {
        if (wanted->renewal_days < wanted->validity_days)
                return wanted->renewal_days;
        return wanted->validity_days / 2;
}

int64_t certificate_issued_window(const MrCertificate *wanted, int64_t lifetime_sec,
                                  int64_t day_sec) {
        int64_t window = certificate_days_sec(renewal_window(wanted), day_sec);

        return lifetime_sec / 3 < window ? lifetime_sec / 3 : window;
}

static int64_t window_sec(const Check *check) {
        return check->terms->is_from_issuer
                       ? certificate_issued_window(check->wanted,
                                                   check->facts.not_after - check->facts.not_before,
                                                   check->day_sec)
                       : certificate_days_sec(renewal_window(check->wanted), check->day_sec);
}

static char *check_end(Check *check) {
        int64_t left = check->facts.not_after - check->now;
        long long days = (long long) (left / certificate_days_sec(1, check->day_sec));

        /* Not all issuers backdate. */
        check->is_early = check->facts.not_before >
                          check->now + check->spread_sec +
                                  (check->terms->is_from_issuer ? CERTIFICATE_SKEW_SEC : 0);
        if (check->is_early)
                return mr_strdup("it is not valid yet; the clock of this host may have been wrong");
        if (left > 0)
                return NULL;
        return days == 0 ? mr_strdup("it expired today")
                         : mr_strf("it expired %lld day%s ago", -days, days == -1 ? "" : "s");
}

static char *check_renewal(Check *check) {
        int64_t left = check->facts.not_after - check->now, window = window_sec(check);
        long long days = (long long) (left / certificate_days_sec(1, check->day_sec));

        check->need = CERTIFICATE_RENEW;
        if (left > window)
                return NULL;
        return mr_strf("expires in %lld day%s (renewal %lld days before)", days,
                       days == 1 ? "" : "s",
                       (long long) (window / certificate_days_sec(1, check->day_sec)));
}

static char *check_copies(Check *check) {
        const MrCertificate *wanted = check->wanted;
        const char *secret = wanted->authority
                                     ? wanted->name
                                     : certificate_public_secret(check->arena, wanted->name);
        const char *prefix = wanted->authority ? wanted->key_prefix : "ca";

        check->need = CERTIFICATE_COPY;
        if (wanted->authority) {
                _cleanup_(secret_text_freep) char *both =
                        secret_text_join(check->key, check->certificate, NULL);
                const char *pem = mr_arena_strf(check->arena, "%s.pem", prefix);

                if (!is_inherited(check) && !mr_streq(stored(check, secret, pem), both))
                        return mr_strf("%s is damaged", pem);
                if (wanted->with_authority &&
                    !mr_streq(stored(check, secret, "ca.crt"), check->signer))
                        return mr_strdup("ca.crt is not that of its CA");
        }
        if (!wanted->authority || wanted->with_pkcs12) {
                const char *store = mr_arena_strf(check->arena, "%s.p12", prefix);

                const char *text = stored(check, secret, store);

                if (text && !secret_text_is_masked(text) && pkcs12_check_form(text, NULL) < 0)
                        return mr_strf("%s is damaged", store);
        }
        return NULL;
}

/* The renewal check comes last, because only a renewal may be postponed. */
static CertificateVerdict check_stored(Check *check) {
        static char *(*const stages[])(Check * check) = {
                check_pair,  check_signer, check_end,     check_subject,
                check_names, check_copies, check_renewal,
        };
        CertificateVerdict verdict = {};

        for (size_t i = 0; i < MR_ELEMENTS(stages) && !verdict.reason; i++)
                verdict.reason = stages[i](check);
        verdict.need = verdict.reason ? check->need : CERTIFICATE_SERVES;
        verdict.lacks_name = check->lacks_name;
        verdict.is_early = check->is_early;
        verdict.until = check->facts.not_after - window_sec(check);
        verdict.deadline = check->facts.not_after - window_sec(check) / 2;
        certificate_facts_done(&check->facts);
        X509_free(check->x509);
        return verdict;
}

CertificateVerdict certificate_check(const CertificateQuestion *question) {
        static const CertificateTerms no_terms;
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        Check check = {
                .wanted = question->wanted,
                .terms = question->terms ? question->terms : &no_terms,
                .lookup = question->lookup,
                .userdata = question->userdata,
                .now = question->now,
                .spread_sec = question->spread_sec,
                .day_sec = question->day_sec,
                .read = question->read,
                .arena = arena,
        };

        check_load(&check);
        char *reason = check_presence(&check);

        if (reason && check.need == CERTIFICATE_MAKE)
                return (CertificateVerdict){.need = check.need, .reason = reason};
        /* A missing derived value must not hide that the certificate itself needs reissuing. */
        CertificateVerdict verdict = check_stored(&check);
        if (reason && verdict.need <= CERTIFICATE_COPY) {
                free(verdict.reason);
                verdict = (CertificateVerdict){.need = CERTIFICATE_COPY, .reason = reason};
        } else
                free(reason);
        return verdict;
}
