#include "crypto/pem.h"

#include <openssl/asn1.h>
#include <openssl/bio.h>
#include <openssl/core_names.h>
#include <openssl/decoder.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509.h>
#include <string.h>

#include "crypto/secret.h"

static inline void bio_free(BIO *bio) {
        BIO_free(bio);
}
DEFINE_CLEANUP(BIO *, bio_free);

int openssl_fail(MrError *err, const char *what) {
        const char *reason = ERR_reason_error_string(ERR_peek_last_error());
        int r = mr_fail(err, MR_BUG, NULL, "cannot %s: %s", what,
                        reason ? reason : "OpenSSL gives no reason");

        ERR_clear_error();
        return r;
}

static int pem_invalid(MrError *err, const char *what, const char *why) {
        ERR_clear_error();
        return mr_fail(err, MR_INVALID, NULL, "%s %s", what, why);
}

static int pem_open(const char *pem, const char *what, BIO **ret, MrError *err) {
        size_t size = pem ? strlen(pem) : 0;

        if (size == 0)
                return pem_invalid(err, what, "is empty");
        if (size > PEM_SIZE_MAX)
                return pem_invalid(err, what, "is larger than 256 KiB");
        *ret = BIO_new_mem_buf(pem, (int) size);
        return *ret ? 0 : openssl_fail(err, "read PEM text");
}

/* Stops OpenSSL from prompting for a passphrase on the terminal. */
static int no_passphrase(char *buf, int size, int rwflag, void *userdata) {
        (void) buf;
        (void) size;
        (void) rwflag;
        (void) userdata;
        return -1;
}

/* Returns OpenSSL's decoder name for the key in a PKCS#8 structure: "EC", "RSA", or NULL for other
 * types. */
static const char *pkcs8_kind(const PKCS8_PRIV_KEY_INFO *info) {
        const ASN1_OBJECT *algorithm = NULL;

        if (PKCS8_pkey_get0(&algorithm, NULL, NULL, NULL, info) != 1)
                return NULL;
        int nid = OBJ_obj2nid(algorithm);
        return nid == NID_X9_62_id_ecPublicKey ? "EC" : nid == NID_rsaEncryption ? "RSA" : NULL;
}

static EVP_PKEY *pkcs8_decode(const unsigned char *der, size_t size, const char *kind) {
        EVP_PKEY *key = NULL;
        OSSL_DECODER_CTX *context = OSSL_DECODER_CTX_new_for_pkey(
                &key, "DER", "PrivateKeyInfo", kind, EVP_PKEY_KEYPAIR, NULL, NULL);

        if (context && OSSL_DECODER_from_data(context, &der, &size) != 1) {
                EVP_PKEY_free(key);
                key = NULL;
        }
        OSSL_DECODER_CTX_free(context);
        return key;
}

static bool is_p256(const PKCS8_PRIV_KEY_INFO *info) {
        const X509_ALGOR *algorithm = NULL;
        const ASN1_OBJECT *kind = NULL;
        const void *curve = NULL;
        int type = V_ASN1_UNDEF;

        if (PKCS8_pkey_get0(NULL, NULL, NULL, &algorithm, info) != 1)
                return false;
        X509_ALGOR_get0(&kind, &type, &curve, algorithm);
        return OBJ_obj2nid(kind) == NID_X9_62_id_ecPublicKey && type == V_ASN1_OBJECT &&
               OBJ_obj2nid(curve) == NID_X9_62_prime256v1;
}

/* Moves `at` past the header of one DER element and returns the size of its content. Returns -1 if
 * no complete element fits before `end`. */
static long der_next(const unsigned char **at, const unsigned char *end, int *ret_tag) {
        int class;
        long size = 0;
        int how = end > *at ? ASN1_get_object(at, &size, ret_tag, &class, end - *at) : 0x80;

        /* Bit 0x80 means an error. Bit 0x01 means an indefinite length, which DER forbids. */
        if ((how & 0x81) != 0 || size > end - *at)
                return -1;
        if (class == V_ASN1_CONTEXT_SPECIFIC)
                *ret_tag |= V_ASN1_CONTEXT_SPECIFIC;
        return size;
}

#define P256_SIZE 32
#define P256_POINT_SIZE (1 + 2 * P256_SIZE)

/* The numbers of an ECPrivateKey (RFC 5915, 3): SEQUENCE {1, key, [0] curve, [1] public key}. */
static bool p256_numbers(const PKCS8_PRIV_KEY_INFO *info, const unsigned char **ret_key,
                         const unsigned char **ret_point) {
        const unsigned char *at = NULL;
        int size = 0, tag = 0;

        if (PKCS8_pkey_get0(NULL, &at, &size, NULL, info) != 1)
                return false;
        const unsigned char *end = at + size;
        long inner = der_next(&at, end, &tag);
        if (tag != V_ASN1_SEQUENCE || inner != end - at)
                return false;
        *ret_key = *ret_point = NULL;
        for (long n; at < end; at += n) {
                n = der_next(&at, end, &tag);
                if (n < 0)
                        return false;
                if (tag == V_ASN1_OCTET_STRING && n == P256_SIZE)
                        *ret_key = at;
                /* A BIT STRING's content starts with its number of unused bits. */
                if (tag == (V_ASN1_CONTEXT_SPECIFIC | 1) && n == 3 + P256_POINT_SIZE)
                        *ret_point = at + 3;
        }
        return *ret_key && *ret_point;
}

/* Builds a P-256 key directly, without OpenSSL's decoder search. Nearly all keys are of this kind.
 * OpenSSL 3.0 takes a million instructions for each, and this takes a few thousand. Returns NULL
 * for another key type or encoding. */
static EVP_PKEY *p256_read(const PKCS8_PRIV_KEY_INFO *info) {
        const unsigned char *key, *point;
        unsigned char number[P256_SIZE]; /* native byte order, assumed little-endian */
        char curve[] = SN_X9_62_prime256v1;
        EVP_PKEY *result = NULL;

        if (!is_p256(info) || !p256_numbers(info, &key, &point))
                return NULL;
        for (size_t i = 0; i < P256_SIZE; i++)
                number[i] = key[P256_SIZE - 1 - i];
        OSSL_PARAM params[] = {
                OSSL_PARAM_construct_utf8_string(OSSL_PKEY_PARAM_GROUP_NAME, curve, 0),
                OSSL_PARAM_construct_BN(OSSL_PKEY_PARAM_PRIV_KEY, number, sizeof(number)),
                OSSL_PARAM_construct_octet_string(OSSL_PKEY_PARAM_PUB_KEY,
                                                  (void *) (uintptr_t) point, P256_POINT_SIZE),
                OSSL_PARAM_construct_end(),
        };
        EVP_PKEY_CTX *context = EVP_PKEY_CTX_new_from_name(NULL, "EC", NULL);
        if (context && EVP_PKEY_fromdata_init(context) == 1)
                (void) EVP_PKEY_fromdata(context, &result, EVP_PKEY_KEYPAIR, params);
        EVP_PKEY_CTX_free(context);
        OPENSSL_cleanse(number, sizeof(number));
        return result;
}

/* OpenSSL detects the format by trying every decoder, which takes six times as long as naming the
 * decoder. Our keys are PKCS#8, which identifies it. Returns NULL for other keys, and the caller
 * falls back to detection. */
static EVP_PKEY *read_pkcs8(BIO *bio) {
        char *name = NULL, *header = NULL;
        unsigned char *der = NULL;
        long size = 0;
        EVP_PKEY *key = NULL;

        if (PEM_read_bio(bio, &name, &header, &der, &size) == 1 &&
            strcmp(name, PEM_STRING_PKCS8INF) == 0) {
                const unsigned char *at = der;
                PKCS8_PRIV_KEY_INFO *info = d2i_PKCS8_PRIV_KEY_INFO(NULL, &at, size);
                const char *kind = info ? pkcs8_kind(info) : NULL;

                key = info ? p256_read(info) : NULL;
                if (!key && kind)
                        key = pkcs8_decode(der, (size_t) size, kind);
                PKCS8_PRIV_KEY_INFO_free(info);
        }
        OPENSSL_free(name);
        OPENSSL_free(header);
        if (der)
                OPENSSL_clear_free(der, (size_t) size);
        return key;
}

int pem_read_key(const char *pem, const char *what, EVP_PKEY **ret, MrError *err) {
        _cleanup_(bio_freep) BIO *bio = NULL;
        int r = pem_open(pem, what, &bio, err);

        if (r < 0)
                return r;

        EVP_PKEY *key = read_pkcs8(bio);
        if (!key && BIO_reset(bio) == 1)
                key = PEM_read_bio_PrivateKey(bio, NULL, no_passphrase, NULL);
        if (!key)
                return pem_invalid(err, what, "is not a private key in PEM without a passphrase");
        ERR_clear_error();
        *ret = key;
        return 0;
}

void pem_cache_done(PemCache *cache) {
        for (size_t i = 0; i < PEM_CACHE_MAX; i++) {
                OPENSSL_free(cache->items[i].der);
                X509_free(cache->items[i].certificate);
        }
        *cache = (PemCache){};
}

static X509 *cache_find(const PemCache *cache, const unsigned char *der, long size) {
        for (size_t i = 0; cache && i < PEM_CACHE_MAX; i++)
                if (cache->items[i].size == size &&
                    memcmp(cache->items[i].der, der, (size_t) size) == 0 &&
                    X509_up_ref(cache->items[i].certificate) == 1)
                        return cache->items[i].certificate;
        return NULL;
}

static void cache_add(PemCache *cache, unsigned char *take_der, long size, X509 *certificate) {
        size_t i = cache->next;

        cache->next = (i + 1) % PEM_CACHE_MAX;
        OPENSSL_free(cache->items[i].der);
        X509_free(cache->items[i].certificate);
        cache->items[i].der = take_der;
        cache->items[i].size = size;
        cache->items[i].certificate = X509_up_ref(certificate) == 1 ? certificate : NULL;
}

/* Returns NULL at the end or for a damaged certificate. OpenSSL's last error says which. */
static X509 *next_certificate(PemCache *cache, BIO *bio) {
        unsigned char *der = NULL;
        long size = 0;

        if (PEM_bytes_read_bio(&der, &size, NULL, PEM_STRING_X509, bio, no_passphrase, NULL) != 1)
                return NULL;
        X509 *certificate = size > 0 ? cache_find(cache, der, size) : NULL;
        if (!certificate) {
                const unsigned char *at = der;

                certificate = d2i_X509(NULL, &at, size);
                if (certificate && cache)
                        cache_add(cache, TAKE(der), size, certificate);
        }
        OPENSSL_free(der);
        return certificate;
}

int pem_cache_read(PemCache *cache, const char *pem, const char *what, STACK_OF(X509) * *ret,
                   MrError *err) {
        _cleanup_(bio_freep) BIO *bio = NULL;
        int r = pem_open(pem, what, &bio, err);

        if (r < 0)
                return r;

        _cleanup_(x509_stack_freep) STACK_OF(X509) *stack = sk_X509_new_null();
        X509 *certificate;
        while (stack && (certificate = next_certificate(cache, bio)))
                if (sk_X509_push(stack, certificate) <= 0) {
                        X509_free(certificate);
                        return openssl_fail(err, "keep a certificate");
                }

        /* OpenSSL reports "no start line" after the last certificate. Any other error means that
         * the text is damaged. */
        unsigned long last = ERR_peek_last_error();
        if (ERR_GET_LIB(last) != ERR_LIB_PEM || ERR_GET_REASON(last) != PEM_R_NO_START_LINE)
                return pem_invalid(err, what, "holds a damaged certificate");
        if (sk_X509_num(stack) == 0)
                return pem_invalid(err, what, "holds no certificate in PEM");
        ERR_clear_error();
        *ret = TAKE(stack);
        return 0;
}

int pem_read_certificates(const char *pem, const char *what, STACK_OF(X509) * *ret, MrError *err) {
        return pem_cache_read(NULL, pem, what, ret, err);
}

int pem_read_certificate(const char *pem, const char *what, X509 **ret, MrError *err) {
        _cleanup_(x509_stack_freep) STACK_OF(X509) *stack = NULL;
        int r = pem_read_certificates(pem, what, &stack, err);

        if (r < 0)
                return r;
        *ret = sk_X509_shift(stack);
        return 0;
}

static char *bio_text(BIO *bio) {
        char *data = NULL;
        long size = BIO_get_mem_data(bio, &data);

        return mr_strndup(data, size > 0 ? (size_t) size : 0);
}

int pem_write_key(EVP_PKEY *key, char **ret, MrError *err) {
        _cleanup_(bio_freep) BIO *bio = BIO_new(BIO_s_secmem());

        if (!bio || PEM_write_bio_PKCS8PrivateKey(bio, key, NULL, NULL, 0, NULL, NULL) != 1)
                return openssl_fail(err, "write a key");
        *ret = bio_text(bio);
        return 0;
}

int pem_write_certificate(X509 *certificate, char **ret, MrError *err) {
        _cleanup_(bio_freep) BIO *bio = BIO_new(BIO_s_mem());

        if (!bio || PEM_write_bio_X509(bio, certificate) != 1)
                return openssl_fail(err, "write a certificate");
        *ret = bio_text(bio);
        return 0;
}
