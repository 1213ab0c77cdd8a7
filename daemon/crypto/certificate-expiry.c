#include "crypto/certificate-expiry.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <stdbool.h>
#include <string.h>
#include <time.h>

#include "sdk/buf.h"

/* Reads the header of an element, and steps into it or over it. */
static bool step(const unsigned char **at, const unsigned char *end, bool enters) {
        int tag, class;
        long size;

        if (*at >= end || ASN1_get_object(at, &size, &tag, &class, end - *at) & 0x80)
                return false;
        *at += enters ? 0 : size;
        return true;
}

/* RFC 5280, 4.1: two sequences hold an optional version, the serial number, the algorithm, the
 * issuer and the validity. */
static X509_VAL *validity_of(const unsigned char *at, const unsigned char *end, MrBuf *issuer) {
        const unsigned char *last = at;

        for (int i = 0; i < 2; i++)
                if (!step(&at, end, true))
                        return NULL;
        for (int n = at < end && *at == (V_ASN1_CONTEXT_SPECIFIC | V_ASN1_CONSTRUCTED) ? 4 : 3;
             n > 0; n--) {
                last = at;
                if (!step(&at, end, false))
                        return NULL;
        }
        if (issuer)
                mr_buf_append(issuer, last, (size_t) (at - last));
        return d2i_X509_VAL(NULL, &at, end - at);
}

/* Returns the expiry. Appends the issuer's name as DER to `issuer`, which may be NULL. */
static int64_t skim(const char *pem, MrBuf *issuer) {
        BIO *bio = BIO_new_mem_buf(pem, -1);
        char *name = NULL, *header = NULL;
        unsigned char *der = NULL;
        X509_VAL *validity = NULL;
        int64_t expiry = -1;
        long size = 0;
        struct tm tm;

        if (bio && PEM_read_bio(bio, &name, &header, &der, &size))
                validity = validity_of(der, der + size, issuer);
        if (validity && ASN1_TIME_to_tm(validity->notAfter, &tm))
                expiry = timegm(&tm);
        X509_VAL_free(validity);
        OPENSSL_free(der);
        OPENSSL_free(header);
        OPENSSL_free(name);
        BIO_free(bio);
        ERR_clear_error();
        return expiry;
}

int64_t certificate_expiry(const char *pem) {
        return skim(pem, NULL);
}

void certificate_issuer_digest(const char *pem, char ret[MR_DIGEST_MAX]) {
        _cleanup_buf_ MrBuf all = {};

        (void) skim(pem, &all);
        mr_buf_puts(&all, strstr(pem, "-----END") ?: "");
        mr_digest(mr_buf_text(&all), all.size, ret);
}
