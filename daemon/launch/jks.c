/* The format is that of JavaKeyStore and KeyProtector in OpenJDK's sun.security.provider. */

#include "jks.h"

#include <string.h>

#include "launch.h"
#include "sha1.h"

#define CERTIFICATE "-----BEGIN CERTIFICATE-----"
#define KEY "-----BEGIN PRIVATE KEY-----"
/* The checksum covers the password, these words and the store. */
#define CHECKSUM_PREFIX "Mighty Aphrodite"
/* The AlgorithmIdentifier of KeyProtector, 1.3.6.1.4.1.42.2.17.1.1. */
#define PROTECTOR "\x30\x0E\x06\x0A\x2B\x06\x01\x04\x01\x2A\x02\x11\x01\x01\x05\x00"
/* The key's lengths in DER have two bytes. */
#define BLOCK_MAX 16384U

enum { ENTRY_KEY = 1, ENTRY_TRUSTED = 2 };

typedef struct Block {
        uint8_t data[BLOCK_MAX];
        size_t size;
} Block;

/* Decodes the base64 that follows a BEGIN line. */
static bool block_read(const char *text, Block *ret) {
        static const char digits[] =
                "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
        unsigned bits = 0, n_bits = 0;

        for (ret->size = 0; *text && ret->size < BLOCK_MAX; text++) {
                const char *digit = strchr(digits, *text);
                if (strchr("= \r\n", *text))
                        continue;
                if (!digit)
                        break;
                bits = bits << 6 | (unsigned) (digit - digits);
                n_bits += 6;
                if (n_bits >= 8) {
                        n_bits -= 8;
                        ret->data[ret->size++] = (uint8_t) (bits >> n_bits);
                }
        }
        return ret->size > 0 && strncmp(text, "-----END ", strlen("-----END ")) == 0;
}

static void put_number(uint64_t number, unsigned size, FILE *to) {
        while (size-- > 0)
                fputc((uint8_t) (number >> 8 * size), to);
}

static void put_text(const char *text, FILE *to) {
        put_number(strlen(text), 2, to);
        fputs(text, to);
}

static void put_entry(unsigned type, size_t i, FILE *to) {
        _cleanup_(text_free) char *alias = text_format("%zu", i);

        put_number(type, 4, to);
        put_text(alias, to);
        put_number(0, 8, to); /* its date */
}

/* Java accepts only the shortest form of a length. */
static size_t header_size(size_t length) {
        return length < 128 ? 2 : length < 256 ? 3 : 4;
}

static void put_header(uint8_t tag, size_t length, FILE *to) {
        unsigned n_more = (unsigned) header_size(length) - 2;

        fputc(tag, to);
        put_number(n_more > 0 ? 0x80 | n_more : length, 1, to);
        put_number(length, n_more, to);
}

/* An EncryptedPrivateKeyInfo: a salt, the key XOR a chain of digests, and the key's checksum. */
static void put_key(const Block *key, FILE *to) {
        size_t size = SHA1_SIZE + key->size + SHA1_SIZE,
               whole = sizeof(PROTECTOR) - 1 + header_size(size) + size;
        uint8_t digest[SHA1_SIZE] = {};

        put_number(header_size(whole) + whole, 4, to);
        put_header(0x30, whole, to);
        fwrite(PROTECTOR, 1, sizeof(PROTECTOR) - 1, to);
        put_header(0x04, size, to);
        fwrite(digest, 1, SHA1_SIZE, to);
        for (size_t i = 0; i < key->size; i++) {
                if (i % SHA1_SIZE == 0)
                        sha1(digest, SHA1_SIZE, digest);
                fputc(key->data[i] ^ digest[i % SHA1_SIZE], to);
        }
        sha1(key->data, key->size, digest);
        fwrite(digest, 1, SHA1_SIZE, to);
}

/* What follows the next such line, or NULL. */
static const char *after(const char *text, const char *line) {
        text = strstr(text, line);
        return text ? text + strlen(line) : NULL;
}

static bool put_entries(const char *pem, FILE *to) {
        const char *key = after(pem, KEY);
        size_t n = 0;
        Block block;

        for (const char *at = pem; (at = after(at, CERTIFICATE));)
                n++;
        if (n == 0 || (key && !block_read(key, &block)))
                return false;
        put_number(key ? 1 : n, 4, to);
        if (key) {
                put_entry(ENTRY_KEY, 0, to);
                put_key(&block, to);
                put_number(n, 4, to);
        }
        for (size_t i = 0; (pem = after(pem, CERTIFICATE)); i++) {
                if (!block_read(pem, &block))
                        return false;
                if (!key)
                        put_entry(ENTRY_TRUSTED, i, to);
                put_text("X.509", to);
                put_number(block.size, 4, to);
                fwrite(block.data, 1, block.size, to);
        }
        return true;
}

bool jks_write(const char *pem, FILE *to) {
        _cleanup_(text_free) char *data = NULL;
        size_t size = 0;
        uint8_t checksum[SHA1_SIZE];
        FILE *memory = open_memstream(&data, &size);

        if (!memory)
                out_of_memory();
        fputs(CHECKSUM_PREFIX, memory);
        put_number(0xFEEDFEED, 4, memory);
        put_number(2, 4, memory); /* the version */
        bool is_valid = put_entries(pem, memory);
        if (fclose(memory) != 0)
                out_of_memory();
        if (!is_valid)
                return false;
        sha1(data, size, checksum);
        fwrite(data + strlen(CHECKSUM_PREFIX), 1, size - strlen(CHECKSUM_PREFIX), to);
        fwrite(checksum, 1, SHA1_SIZE, to);
        return true;
}
