#include "sha1.h"

#include <string.h>

#define BLOCK_SIZE 64U

static uint32_t rotate(uint32_t word, unsigned bits) {
        return word << bits | word >> (32 - bits);
}

static uint32_t mix(size_t round, uint32_t b, uint32_t c, uint32_t d) {
        if (round < 20)
                return ((b & c) | (~b & d)) + 0x5A827999U;
        if (round < 40)
                return (b ^ c ^ d) + 0x6ED9EBA1U;
        if (round < 60)
                return ((b & c) | (b & d) | (c & d)) + 0x8F1BBCDCU;
        return (b ^ c ^ d) + 0xCA62C1D6U;
}

static void add_block(uint32_t state[5], const uint8_t block[BLOCK_SIZE]) {
        uint32_t words[80] = {}, v[5];

        for (size_t i = 0; i < BLOCK_SIZE; i++)
                words[i / 4] = words[i / 4] << 8 | block[i];
        for (size_t i = 16; i < 80; i++)
                words[i] = rotate(words[i - 3] ^ words[i - 8] ^ words[i - 14] ^ words[i - 16], 1);
        memcpy(v, state, sizeof(v));
        for (size_t i = 0; i < 80; i++) {
                uint32_t next = rotate(v[0], 5) + mix(i, v[1], v[2], v[3]) + v[4] + words[i];
                memmove(v + 1, v, 4 * sizeof(*v));
                v[2] = rotate(v[2], 30);
                v[0] = next;
        }
        for (size_t i = 0; i < 5; i++)
                state[i] += v[i];
}

/* The data is followed by one set bit, by zeros, and by its length in bits. */
void sha1(const void *data, size_t size, uint8_t ret[SHA1_SIZE]) {
        uint32_t state[] = {0x67452301U, 0xEFCDAB89U, 0x98BADCFEU, 0x10325476U, 0xC3D2E1F0U};
        size_t padded = ((size + 8) / BLOCK_SIZE + 1) * BLOCK_SIZE;
        uint8_t block[BLOCK_SIZE];

        for (size_t i = 0; i < padded; i++) {
                if (i < size)
                        block[i % BLOCK_SIZE] = ((const uint8_t *) data)[i];
                else if (i + 8 < padded)
                        block[i % BLOCK_SIZE] = i == size ? 0x80 : 0;
                else
                        block[i % BLOCK_SIZE] =
                                (uint8_t) (size * UINT64_C(8) >> 8 * (padded - 1 - i));
                if (i % BLOCK_SIZE == BLOCK_SIZE - 1)
                        add_block(state, block);
        }
        for (size_t i = 0; i < SHA1_SIZE; i++)
                ret[i] = (uint8_t) (state[i / 4] >> 8 * (3 - i % 4));
}
