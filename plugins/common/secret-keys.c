#include "secret-keys.h"

#include <string.h>

#include "internal/certificates.h"
#include "internal/clocks.h"
#include "pkcs8.h"
#include "str.h"

const MrField secret_key_fields[] = {
        MR_STRING("secretName", SecretKey, secret, .pattern = SECRET_NAME, .form = SECRET_NAME_FORM,
                  .flags = MR_REQUIRED, .doc = "Name of the Secret."),
        MR_STRING("key", SecretKey, key, .pattern = SECRET_KEY, .form = SECRET_KEY_FORM,
                  .flags = MR_REQUIRED, .doc = "Key in the Secret."),
        {},
};

const MrField key_pair_fields[] = {
        MR_STRING("secretName", KeyPairSecret, secret, .pattern = SECRET_NAME,
                  .form = SECRET_NAME_FORM, .flags = MR_REQUIRED, .doc = "Name of the Secret."),
        MR_STRING("certificate", KeyPairSecret, certificate, .pattern = SECRET_KEY,
                  .form = SECRET_KEY_FORM, .flags = MR_REQUIRED,
                  .doc = "Key in the Secret with the certificate, followed by those of its "
                         "authorities, as PEM."),
        MR_STRING("key", KeyPairSecret, key, .pattern = SECRET_KEY, .form = SECRET_KEY_FORM,
                  .flags = MR_REQUIRED, .doc = "Key in the Secret with the private key, as PEM."),
        {},
};

const MrField trusted_certificate_fields[] = {
        MR_STRING("secretName", TrustedCertificate, secret, .pattern = SECRET_NAME,
                  .form = SECRET_NAME_FORM, .flags = MR_REQUIRED, .doc = "Name of the Secret."),
        MR_STRING("certificate", TrustedCertificate, certificate, .pattern = SECRET_KEY,
                  .form = SECRET_KEY_FORM, .doc = "Key in the Secret."),
        MR_STRING("pattern", TrustedCertificate, pattern,
                  .pattern = "^[]A-Za-z0-9._*?!^[-]{1,253}$",
                  .form = "keys of the Secret, with * for any characters, as in *.crt",
                  .doc = "Keys in the Secret, as a pattern with asterisks."),
        {},
};

int trusted_certificate_rule(const void *object, MrError *err) {
        const TrustedCertificate *trusted = object;

        if (!trusted->certificate == !trusted->pattern)
                return mr_fail(err, MR_INVALID, trusted->pattern ? "pattern" : "certificate",
                               "the secret %s needs exactly one of certificate and pattern; use "
                               "certificate for one key, or pattern for several",
                               trusted->secret);
        return 0;
}

const char *key_pair_key(MrArena *arena, const MrFacts *facts, const KeyPairSecret *pair) {
        const char *pem = mr_facts_secret(facts, pair->secret, pair->key);

        if (!pem || strstr(pem, "-----BEGIN PRIVATE KEY-----"))
                return pair->key;
        const char *converted = mr_arena_strf(arena, "%s" MR_AS_PKCS8, pair->key);
        return mr_facts_secret(facts, pair->secret, converted) ? converted : NULL;
}

MrPairVerdict key_pair_check(MrArena *arena, const MrFacts *facts, const KeyPairSecret *pair,
                             MrTlsRole role) {
        MrKeyPair texts = {mr_facts_secret(facts, pair->secret, pair->certificate),
                           mr_facts_secret(facts, pair->secret, pair->key), role};

        /* A node cannot start with the empty value that the core would give it. */
        if (mr_is_ca_key(facts, pair->secret, pair->key) ||
            mr_is_ca_key(facts, pair->secret, pair->certificate))
                return (MrPairVerdict){.faults = "they hold the key of a CA, which needs a new key "
                                                 "if a node ever had this one"};
        if (!texts.chain || !texts.key)
                return (MrPairVerdict){};
        MrPairVerdict verdict = mr_key_pair_check(arena, texts, mr_facts_now(facts));
        /* Of two clocks, one alone refuses no certificate. */
        if (verdict.faults && mr_facts_latest(facts) > mr_facts_now(facts) &&
            !mr_key_pair_check(arena, texts, mr_facts_latest(facts)).faults)
                verdict.faults = NULL;
        return verdict;
}

const char *key_pair_refuse(MrParts *parts, const char *where, const KeyPairSecret *pair,
                            const char *faults) {
        mr_waitf(parts, (MrWait){MR_GATE_SPEC, .reason = "UnusableKey"},
                 "%s: %s and %s of the Secret %s are not used, because %s; running nodes "
                 "keep their pair, and none is started or restarted until you correct it",
                 where, pair->certificate, pair->key, pair->secret, faults);
        /* No Secret can have a key with "#". */
        return mr_arena_strf(mr_parts_arena(parts), "@{secret:%s/%s#usable}", pair->secret,
                             pair->certificate);
}
