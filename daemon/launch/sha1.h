#pragma once

/* SHA-1 of FIPS 180-4. The format JKS needs it, and no security rests on it. */

#include <stddef.h>
#include <stdint.h>

#define SHA1_SIZE 20U

/* `ret` may overlap the data. */
void sha1(const void *data, size_t size, uint8_t ret[SHA1_SIZE]);
