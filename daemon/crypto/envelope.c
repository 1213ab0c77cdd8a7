#include "crypto/envelope.h"

#include <limits.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/pem.h>

/* It declares the PEM functions only after pem.h. */
#include <openssl/cms.h>

#include "crypto/pem.h"
#include "sdk/alloc.h"

DEFINE_CLEANUP(CMS_ContentInfo *, CMS_ContentInfo_free);

static void take_text(BIO *bio, MrBuf *out) {
        char *data = NULL;
        long size = BIO_get_mem_data(bio, &data);

        mr_buf_append(out, data, size > 0 ? (size_t) size : 0);
}

int envelope_close(const char *certificate, const MrBuf *text, MrBuf *out, MrError *err) {
        const unsigned flags = CMS_BINARY | CMS_PARTIAL | CMS_KEY_PARAM;
        _cleanup_(X509_freep) X509 *owner = NULL;

        int r = pem_read_certificate(certificate, "the recipient's certificate", &owner, err);
        if (r < 0)
                return r;
        if (text->size > INT_MAX)
                return mr_fail(err, MR_INVALID, NULL, "it is too large to be encrypted");
        _cleanup_(BIO_freep) BIO *in = BIO_new_mem_buf(mr_buf_text(text), (int) text->size),
                                 *pem = BIO_new(BIO_s_mem());
        _cleanup_(CMS_ContentInfo_freep) CMS_ContentInfo *cms =
                CMS_encrypt(NULL, NULL, EVP_aes_256_gcm(), flags);
        CMS_RecipientInfo *recipient = cms ? CMS_add1_recipient_cert(cms, owner, flags) : NULL;

        /* The default is SHA-1, which FIPS mode refuses. */
        if (!recipient ||
            EVP_PKEY_CTX_set_ecdh_kdf_md(CMS_RecipientInfo_get0_pkey_ctx(recipient),
                                         EVP_sha256()) <= 0 ||
            CMS_final(cms, in, NULL, CMS_BINARY) != 1 || PEM_write_bio_CMS(pem, cms) != 1)
                return openssl_fail(err, "encrypt");
        take_text(pem, out);
        return 0;
}

int envelope_open(const char *key, const char *envelope, MrBuf *out, MrError *err) {
        _cleanup_(EVP_PKEY_freep) EVP_PKEY *own = NULL;

        int r = pem_read_key(key, "the recipient's key", &own, err);
        if (r < 0)
                return r;
        /* OpenSSL wipes this kind of memory. */
        _cleanup_(BIO_freep) BIO *in = BIO_new_mem_buf(envelope, -1),
                                 *text = BIO_new(BIO_s_secmem());
        _cleanup_(CMS_ContentInfo_freep) CMS_ContentInfo *cms =
                PEM_read_bio_CMS(in, NULL, NULL, NULL);

        if (!cms || CMS_decrypt(cms, own, NULL, NULL, text, CMS_BINARY) != 1) {
                ERR_clear_error();
                return mr_fail(err, MR_INVALID, NULL, "it is damaged, or was made for another key");
        }
        take_text(text, out);
        return 0;
}
