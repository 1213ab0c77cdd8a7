/* OpenSSL 3.0 allocates and copies four contexts in each of the 4,096 rounds. Its plain SHA-512,
 * which it has deprecated, needs no allocation. */

#define OPENSSL_SUPPRESS_DEPRECATED

#include "crypto/pbkdf2.h"

#include <openssl/evp.h>
#include <openssl/sha.h>
#include <string.h>

#ifdef OPENSSL_NO_DEPRECATED_3_0

#include "sdk/macros.h"

bool pbkdf2_sha512(const char *password _unused_, const void *salt _unused_,
                   size_t salt_size _unused_, int iterations _unused_, uint8_t ret[64] _unused_) {
        return false;
}

#else

#define SIZE SHA512_DIGEST_LENGTH

/* HMAC (RFC 2104) with the two padded keys hashed in advance. */
typedef struct Hmac {
        SHA512_CTX inner, outer, running;
        uint8_t key[SHA512_CBLOCK], sum[SIZE];
} Hmac;

static void begin_with_key(SHA512_CTX *context, uint8_t *key, uint8_t pad) {
        for (size_t i = 0; i < SHA512_CBLOCK; i++)
                key[i] ^= pad;
        SHA512_Init(context);
        SHA512_Update(context, key, SHA512_CBLOCK);
}

static void hmac_set_key(Hmac *hmac, const char *password) {
        size_t size = strlen(password);

        if (size > SHA512_CBLOCK) {
                SHA512_Init(&hmac->running);
                SHA512_Update(&hmac->running, password, size);
                SHA512_Final(hmac->key, &hmac->running);
        } else
                memcpy(hmac->key, password, size);
        begin_with_key(&hmac->inner, hmac->key, 0x36);
        begin_with_key(&hmac->outer, hmac->key, 0x36 ^ 0x5c);
}

/* Ends the message with `data`, sets `sum`, and begins the next message. */
static void hmac_finish(Hmac *hmac, const void *data, size_t size) {
        SHA512_Update(&hmac->running, data, size);
        SHA512_Final(hmac->sum, &hmac->running);
        hmac->running = hmac->outer;
        SHA512_Update(&hmac->running, hmac->sum, SIZE);
        SHA512_Final(hmac->sum, &hmac->running);
        hmac->running = hmac->inner;
}

bool pbkdf2_sha512(const char *password, const void *salt, size_t salt_size, int iterations,
                   uint8_t ret[64]) {
        static const uint8_t first_block[] = {0, 0, 0, 1};
        Hmac hmac = {};

        if (EVP_default_properties_is_fips_enabled(NULL))
                return false;
        hmac_set_key(&hmac, password);
        hmac.running = hmac.inner;
        SHA512_Update(&hmac.running, salt, salt_size);
        hmac_finish(&hmac, first_block, sizeof(first_block));
        uint8_t result[SIZE];
        memcpy(result, hmac.sum, SIZE);
        for (int round = 1; round < iterations; round++) {
                hmac_finish(&hmac, hmac.sum, SIZE);
                for (size_t i = 0; i < SIZE; i++)
                        result[i] ^= hmac.sum[i];
        }
        memcpy(ret, result, SIZE);
        explicit_bzero(result, SIZE);
        explicit_bzero(&hmac, sizeof(hmac));
        return true;
}

#endif
