#pragma once

/* Encrypts text for the owner of a certificate with an EC key. The result is CMS (RFC 5083) with
 * AES-256-GCM, as PEM. */

#include "sdk/buf.h"
#include "sdk/error.h"

int envelope_close(const char *certificate, const MrBuf *text, MrBuf *out,
                   MrError *err) _must_check_;
int envelope_open(const char *key, const char *envelope, MrBuf *out, MrError *err) _must_check_;
