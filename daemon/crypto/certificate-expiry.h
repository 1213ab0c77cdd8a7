#pragma once

#include <stdint.h>

#include "sdk/str.h"

/* When the first certificate of a PEM text expires, in Unix seconds; -1 if it cannot be read. It
 * checks nothing and skips the key, which OpenSSL is slow to decode. So it suits thousands. */
int64_t certificate_expiry(const char *pem);
/* A digest of its issuer's name and of the chain that follows it. It is just as fast. */
void certificate_issuer_digest(const char *pem, char ret[MR_DIGEST_MAX]);
