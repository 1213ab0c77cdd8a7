#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The first block of PBKDF2-HMAC-SHA-512 (RFC 8018), faster than PKCS5_PBKDF2_HMAC(). Returns false
 * where that function has to do it: in FIPS mode, or if OpenSSL lacks its plain SHA-512. */
bool pbkdf2_sha512(const char *password, const void *salt, size_t salt_size, int iterations,
                   uint8_t ret[64]);
