#pragma once

/* Java reads private keys only as PKCS#8, and many tools write PKCS#1 or SEC 1. */

#include "alloc.h"

/* After the key of a secret, in mr_facts_secret() or a reference: its value as PKCS#8. */
#define MR_AS_PKCS8 "#pkcs8"
/* The same for its bytes as base64, also if they are not text. */
#define MR_AS_BASE64 "#base64"

/* The first private key of a PEM text, as PKCS#8. NULL if there is none, or it is encrypted. */
const char *mr_pkcs8(MrArena *arena, const char *pem);
/* The algorithm of the first certificate's key in a PEM text: "EC", "RSA", or NULL for any other
 * key or text. */
const char *mr_certificate_key_algorithm(const char *pem);
