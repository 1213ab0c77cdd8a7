#include "key-store.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/pkcs12.h>
#include <openssl/provider.h>
#include <string.h>

#include "pem.h"
#include "sdk/str.h"
#include "secret.h"

#define JKS_HEADER "\xFE\xED\xFE\xED\0\0\0\2"
#define JKS_KEY 1U
#define SHA1_SIZE ((size_t) 20)

DEFINE_CLEANUP(PKCS12 *, PKCS12_free);
DEFINE_CLEANUP(X509_SIG *, X509_SIG_free);

typedef struct Bytes {
        const unsigned char *data; /* NULL after a read beyond the end */
        size_t size;
} Bytes;

static void add_certificate(KeyStore *store, X509 *certificate) {
        _cleanup_free_ char *pem = NULL;

        if (certificate && pem_write_certificate(certificate, &pem, NULL) >= 0 &&
            !strstr(mr_buf_text(&store->certificates), pem))
                mr_buf_puts(&store->certificates, pem);
}

static void set_key(KeyStore *store, EVP_PKEY *take_key) {
        if (take_key)
                (void) !pem_write_key(take_key, &store->key, NULL);
        EVP_PKEY_free(take_key);
}

static const char *key_password(const KeyStoreArgs *args) {
        return args->key_password ?: args->password ?: "";
}

/* --- JKS */

static Bytes take(Bytes *in, size_t size) {
        Bytes part = {in->data, size};

        if (!in->data || size > in->size)
                return *in = (Bytes){};
        *in = (Bytes){in->data + size, in->size - size};
        return part;
}

static size_t take_number(Bytes *in, size_t size) {
        Bytes part = take(in, size);
        size_t number = 0;

        for (size_t i = 0; i < part.size; i++)
                number = number << 8 | part.data[i];
        return number;
}

/* Sun's KeyProtector: a salt, the key XOR a chain of SHA-1 digests, and a checksum. A wrong
 * password gives bytes that are no key. */
static EVP_PKEY *decrypt_key(Bytes der, const char *password) {
        _cleanup_(X509_SIG_freep) X509_SIG *info = d2i_X509_SIG(NULL, &der.data, (long) der.size);
        _cleanup_(mr_buf_wipe) MrBuf input = {}, plain = {};
        const ASN1_OCTET_STRING *octets = NULL;
        unsigned char *wide;
        int n_wide;

        if (info)
                X509_SIG_get0(info, NULL, &octets);
        size_t size = octets ? (size_t) ASN1_STRING_length(octets) : 0;
        if (size <= 2 * SHA1_SIZE || !OPENSSL_utf82uni(password, -1, &wide, &n_wide))
                return NULL;
        const unsigned char *data = ASN1_STRING_get0_data(octets);
        mr_buf_append(&input, wide, (size_t) n_wide - 2);
        OPENSSL_clear_free(wide, (size_t) n_wide);
        mr_buf_append(&input, data, SHA1_SIZE);
        unsigned char *digest = (unsigned char *) input.data + input.size - SHA1_SIZE;
        for (size_t i = 0; i < size - 2 * SHA1_SIZE; i++) {
                if (i % SHA1_SIZE == 0 &&
                    !EVP_Digest(input.data, input.size, digest, NULL, EVP_sha1(), NULL))
                        return NULL;
                mr_buf_putc(&plain, (char) (data[SHA1_SIZE + i] ^ digest[i % SHA1_SIZE]));
        }
        data = (const unsigned char *) plain.data;
        return d2i_AutoPrivateKey(NULL, &data, (long) plain.size);
}

static bool read_jks(const KeyStoreArgs *args, Bytes in, KeyStore *store) {
        (void) take(&in, sizeof(JKS_HEADER) - 1);
        for (size_t n = take_number(&in, 4); n > 0 && in.data && !store->key; n--) {
                bool is_key = take_number(&in, 4) == JKS_KEY;
                (void) take(&in, take_number(&in, 2) + 8); /* the alias and the date */
                Bytes key = is_key ? take(&in, take_number(&in, 4)) : (Bytes){};
                if (key.data && args->wants_key)
                        set_key(store, decrypt_key(key, key_password(args)));
                for (size_t k = is_key ? take_number(&in, 4) : 1; k > 0 && in.data; k--) {
                        (void) take(&in, take_number(&in, 2)); /* "X.509" */
                        Bytes der = take(&in, take_number(&in, 4));
                        _cleanup_(X509_freep) X509 *certificate =
                                der.data ? d2i_X509(NULL, &der.data, (long) der.size) : NULL;
                        if (store->key || !args->wants_key)
                                add_certificate(store, certificate);
                }
        }
        return in.data;
}

/* --- PKCS#12 and PEM */

static bool read_pkcs12(const KeyStoreArgs *args, Bytes in, KeyStore *store) {
        _cleanup_(PKCS12_freep) PKCS12 *pkcs12 = d2i_PKCS12(NULL, &in.data, (long) in.size);
        _cleanup_(x509_stack_freep) STACK_OF(X509) *others = NULL;
        _cleanup_(X509_freep) X509 *own = NULL;
        EVP_PKEY *key = NULL;
        /* Older releases of keytool encrypt with RC2. */
        OSSL_PROVIDER *legacy = OSSL_PROVIDER_try_load(NULL, "legacy", 1);

        bool is_read = pkcs12 && PKCS12_parse(pkcs12, args->password, args->wants_key ? &key : NULL,
                                              &own, &others);
        if (legacy)
                OSSL_PROVIDER_unload(legacy);
        set_key(store, key);
        add_certificate(store, own);
        for (int i = 0; i < sk_X509_num(others); i++)
                add_certificate(store, sk_X509_value(others, i));
        return is_read;
}

/* In an option of Kafka, PEM has spaces for its line breaks. */
static void unfold(const char *text, MrBuf *out) {
        for (bool is_label = false; *text;)
                if (mr_starts_with(text, "-----")) {
                        is_label = !is_label;
                        mr_buf_puts(out, is_label ? "\n-----" : "-----\n");
                        text += strlen("-----");
                } else if ((unsigned char) *text++ > ' ' || is_label)
                        mr_buf_putc(out, text[-1]);
}

static bool read_pem(const KeyStoreArgs *args, const char *text, KeyStore *store) {
        _cleanup_(secret_text_freep) char *password = mr_strdup(key_password(args));
        _cleanup_(x509_stack_freep) STACK_OF(X509) *all = NULL;
        _cleanup_(mr_buf_wipe) MrBuf pem = {};

        unfold(text, &pem);
        BIO *bio = args->wants_key ? BIO_new_mem_buf(mr_buf_text(&pem), -1) : NULL;
        if (bio)
                set_key(store, PEM_read_bio_PrivateKey(bio, NULL, NULL, password));
        BIO_free(bio);
        if (pem_read_certificates(mr_buf_text(&pem), "the store", &all, NULL) < 0)
                return false;
        for (int i = 0; i < sk_X509_num(all); i++)
                add_certificate(store, sk_X509_value(all, i));
        return true;
}

int key_store_read(const KeyStoreArgs *args, KeyStore *ret, MrError *err) {
        _cleanup_(secret_text_freep) char *text = mr_strndup(args->data, args->size);
        Bytes in = {(const unsigned char *) args->data, args->size};
        bool is_jks = in.size >= sizeof(JKS_HEADER) &&
                      memcmp(in.data, JKS_HEADER, sizeof(JKS_HEADER) - 1) == 0,
             is_read = is_jks                       ? read_jks(args, in, ret)
                       : strstr(text, "-----BEGIN") ? read_pem(args, text, ret)
                                                    : read_pkcs12(args, in, ret);

        ERR_clear_error();
        if (!is_read)
                return mr_fail(err, MR_INVALID, NULL,
                               "it is not a JKS, PKCS#12 or PEM store that its password opens");
        if (args->wants_key && !ret->key)
                return mr_fail(err, MR_INVALID, NULL, "it has no key that its password opens");
        return ret->certificates.size > 0 ? 0
                                          : mr_fail(err, MR_INVALID, NULL, "it has no certificate");
}

void key_store_done(KeyStore *store) {
        store->key = secret_text_free(store->key);
        mr_buf_done(&store->certificates);
}
