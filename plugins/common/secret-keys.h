#pragma once

/* The ways in which a spec names values of Secrets. */

#include "chain.h"
#include "facts.h"
#include "part.h"

/* Patterns for Secret names and keys, and their descriptions for error messages. */
#define SECRET_NAME "^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$"
#define SECRET_KEY "^[A-Za-z0-9._-]{1,253}$"
#define SECRET_NAME_FORM "the name of a Secret: lower-case letters, digits, '-' and '.'"
#define SECRET_KEY_FORM "a key of the Secret: letters, digits, '.', '_' and '-'"

/* One value in a secret of the namespace. */
typedef struct SecretKey {
        const char *secret, *key;
} SecretKey;

/* One key of a Secret, or all that match a pattern. */
typedef struct TrustedCertificate {
        const char *secret, *certificate, *pattern;
} TrustedCertificate;

typedef struct KeyPairSecret {
        const char *secret, *certificate, *key;
} KeyPairSecret;

extern const MrField secret_key_fields[], key_pair_fields[], trusted_certificate_fields[];
int trusted_certificate_rule(const void *object, MrError *err);

/* The key of the Secret that gives the private key as PKCS#8: pair->key, unless it needs a
 * conversion. NULL if the private key cannot be read. */
const char *key_pair_key(MrArena *arena, const MrFacts *facts, const KeyPairSecret *pair);
/* A missing value is no fault, because its file waits for it. */
MrPairVerdict key_pair_check(MrArena *arena, const MrFacts *facts, const KeyPairSecret *pair,
                             MrTlsRole role);
/* Warns of a pair with faults. Returns the content for its file, which then waits as for a missing
 * Secret. `where` is the path of the pair in the resource. */
const char *key_pair_refuse(MrParts *parts, const char *where, const KeyPairSecret *pair,
                            const char *faults);
