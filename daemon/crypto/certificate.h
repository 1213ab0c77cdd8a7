#pragma once

/* Issues and reads X.509 certificates as PEM text. The caller always passes in the time. */

#include <stdbool.h>
#include <stdint.h>

#include "sdk/error.h"
#include "sdk/field.h"

/* A certificate is backdated a little, because the clocks of hosts differ. */
#define CERTIFICATE_SKEW_SEC 300
#define CERTIFICATE_DAY_SEC 86400

/* A day can be shortened to rehearse renewals. day_sec 0 means a real day. */
static inline int64_t certificate_days_sec(int64_t days, int64_t day_sec) {
        return days * (day_sec > 0 ? day_sec : CERTIFICATE_DAY_SEC);
}

typedef struct CertificateRequest {
        const char *common_name;
        const char *organization; /* NULL: none */
        MrStrings names;          /* DNS names and IP literals, resolved; duplicates are left out */
        int64_t now;              /* seconds since the epoch */
        int64_t validity_days;    /* 1 … 36500 */
        int64_t day_sec;          /* length of a day; 0: a real day */
        bool is_authority;        /* a CA that signs leaf certificates only */
        const char *profile;      /* only for a request to an issuer; may be NULL */
        int64_t spread_sec;       /* it is also valid by a clock that is so far ahead of `now` */
} CertificateRequest;

/* Issues a certificate for `key`. If `authority_certificate` is NULL, it is self-signed. Otherwise
 * the CA's certificate and key (PEM) sign it. Serial numbers are random. The caller frees *ret. */
int certificate_issue(const CertificateRequest *request, const char *key,
                      const char *authority_certificate, const char *authority_key, char **ret,
                      MrError *err) _must_check_;

/* Makes a request (PKCS#10) for `key`. Without names it asks for a client's certificate. The times
 * are not used. The caller frees *ret. */
int certificate_make_request(const CertificateRequest *request, const char *key, char **ret,
                             MrError *err) _must_check_;

/* The fields of the first certificate in a PEM text. */
typedef struct CertificateFacts {
        char *common_name;  /* NULL: none */
        char *organization; /* NULL: none */
        char *issuer;       /* "O=io.strimzi, CN=cluster-ca v0" */
        char *principal;    /* see certificate_principal(); may be NULL */
        char *serial;       /* lower-case hex */
        char *key_kind;     /* "EC P-256", "RSA 2048", or OpenSSL's name of another kind */
        char *digest;       /* SHA-256 of the DER form, hex */
        char *name_digest;  /* likewise for the subject */
        char *key_digest;   /* likewise for the public key; survives a same-key renewal */
        char **names;       /* sorted; DNS names in lower case, addresses in canonical form */
        size_t n_names;
        int64_t not_before, not_after; /* seconds since the epoch */
        bool is_authority;
} CertificateFacts;

int certificate_facts_read(const char *pem, CertificateFacts *ret, MrError *err) _must_check_;
void certificate_facts_done(CertificateFacts *facts);
#define _cleanup_certificate_facts_ _cleanup_(certificate_facts_done)
bool certificate_facts_has_name(const CertificateFacts *facts, const char *name);

/* Normalizes a name for comparison. Returns NULL if it is neither a DNS name nor an address. The
 * caller frees the result. */
char *certificate_name_normal(const char *name);

/* Splits a PEM text into one text per certificate, each in canonical form. The results live in
 * `arena`. */
int certificate_split(const char *pem, MrArena *arena, MrStrings *ret, MrError *err) _must_check_;

/* These return 1 (yes) or 0 (no). Damaged input fails with MR_INVALID. */
int certificate_matches_key(const char *certificate, const char *key, MrError *err) _must_check_;
int certificate_is_signed_by(const char *certificate, const char *authority,
                             MrError *err) _must_check_;
