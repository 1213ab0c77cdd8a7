/* When certificates expire, and which keys they have. */

#include <openssl/x509.h>
#include <time.h>

#include "chain-private.h"
#include "internal/tenant-leaving.h"
#include "str.h"

/* As many as the note of a node has; see reconcile/renewal.c. */
#define DIGITS 8

static const char *key_of(MrArena *arena, const X509 *certificate) {
        unsigned char *der = NULL;
        const int size = i2d_X509_PUBKEY(X509_get_X509_PUBKEY(certificate), &der);
        char digest[MR_DIGEST_MAX] = "";

        if (size > 0)
                mr_digest(der, (size_t) size, digest);
        OPENSSL_free(der);
        return mr_arena_strndup(arena, digest, DIGITS);
}

MrCertificateEnds mr_certificate_ends(MrArena *arena, const char *pem) {
        _cleanup_(certificates_done) Certificates all = certificates_read(pem);
        const char **keys = mr_arena_new_array(arena, const char *, (size_t) all.n + 1);
        MrCertificateEnds ends = {.keys = {.items = keys, .n = (size_t) all.n}};

        for (int i = 0; i < all.n; i++) {
                struct tm tm;
                const int64_t end =
                        ASN1_TIME_to_tm(X509_get0_notAfter(all.items[i]), &tm) ? timegm(&tm) : 0;
                ends.first = i == 0 ? end : ends.first;
                ends.latest = end > ends.latest ? end : ends.latest;
                keys[i] = key_of(arena, all.items[i]);
        }
        return ends;
}
