#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/pkcs7.h>
#include <openssl/x509v3.h>
#include <string.h>

#include "crypto/pem.h"
#include "sign.h"

#define CERTIFICATES_MAX 32

DEFINE_CLEANUP(PKCS7 *, PKCS7_free);

static void add(STACK_OF(X509) * all, X509 *certificate) {
        for (int i = 0; i < sk_X509_num(all); i++)
                if (X509_cmp(sk_X509_value(all, i), certificate) == 0)
                        return;
        if (sk_X509_num(all) < CERTIFICATES_MAX)
                (void) X509_add_cert(all, certificate, X509_ADD_FLAG_UP_REF);
}

/* Enveloped PKCS#7 is left out. Only SCEP uses it, and it needs the private key. */
static void der_read(const unsigned char *der, long size, STACK_OF(X509) * all) {
        const unsigned char *first = der, *second = der;
        _cleanup_(X509_freep) X509 *certificate = d2i_X509(NULL, &first, size);
        _cleanup_(PKCS7_freep) PKCS7 *bundle = certificate ? NULL : d2i_PKCS7(NULL, &second, size);

        if (certificate)
                add(all, certificate);
        if (bundle && PKCS7_type_is_signed(bundle) && bundle->d.sign)
                for (int i = 0; i < sk_X509_num(bundle->d.sign->cert); i++)
                        add(all, sk_X509_value(bundle->d.sign->cert, i));
}

static void pem_read(const char *text, STACK_OF(X509) * all) {
        _cleanup_(BIO_freep) BIO *bio = text ? BIO_new_mem_buf(text, -1) : NULL;
        char *name, *header;
        unsigned char *der;
        long size;

        while (bio && PEM_read_bio(bio, &name, &header, &der, &size) > 0) {
                der_read(der, size, all);
                OPENSSL_free(name);
                OPENSSL_free(header);
                OPENSSL_free(der);
        }
}

/* {"certificate", "chain": [{"certificate"}], "roots"}. Trust never comes from an answer, so the
 * roots are not read. */
static void json_read(const char *text, STACK_OF(X509) * all) {
        _cleanup_(mr_tree_freep) MrTree *json = mr_json_parse(text);
        const MrTree *chain = mr_tree_get(json, "chain");

        pem_read(mr_tree_get_string(json, "certificate"), all);
        for (size_t i = 0; i < mr_tree_size(chain); i++)
                pem_read(mr_tree_get_string(mr_tree_at(chain, i), "certificate"), all);
}

static X509 *take_of_key(STACK_OF(X509) * all, const EVP_PKEY *key) {
        for (int i = 0; i < sk_X509_num(all); i++) {
                const EVP_PKEY *its = X509_get0_pubkey(sk_X509_value(all, i));
                if (its && EVP_PKEY_eq(its, key) == 1)
                        return sk_X509_delete(all, i);
        }
        return NULL;
}

static X509 *take_issuer(STACK_OF(X509) * all, X509 *certificate) {
        for (int i = 0; i < sk_X509_num(all); i++)
                if (X509_check_issued(sk_X509_value(all, i), certificate) == X509_V_OK)
                        return sk_X509_delete(all, i);
        return NULL;
}

bool sign_certificates_read(const MrBuf *output, const EVP_PKEY *key, MrBuf *pem) {
        _cleanup_(x509_stack_freep) STACK_OF(X509) *all = sk_X509_new_null();
        _cleanup_(BIO_freep) BIO *bio = BIO_new(BIO_s_mem());
        const char *text = mr_buf_text(output);
        char *data = NULL;

        json_read(text, all);
        pem_read(text, all);
        der_read((const unsigned char *) text, (long) output->size, all);
        /* PKCS#7 has no order. */
        for (X509 *next = take_of_key(all, key); next;) {
                _cleanup_(X509_freep) X509 *certificate = next;
                (void) PEM_write_bio_X509(bio, certificate);
                next = take_issuer(all, certificate);
        }
        ERR_clear_error();
        long size = BIO_get_mem_data(bio, &data);
        if (size > 0)
                mr_buf_append(pem, data, (size_t) size);
        return size > 0;
}
