#pragma once

/* The client side of SCRAM (RFC 5802, without channel binding), as text in and out. It proves
 * knowledge of the password and checks that the server knows it too. */

#include "crypto/scram.h"
#include "sdk/buf.h"
#include "sdk/error.h"

typedef struct SaslScram SaslScram;

/* Bounds the work that a server can demand. Kafka itself allows fewer. */
#define SASL_SCRAM_ITERATIONS_MAX 100000

/* nonce NULL: a fresh random one; otherwise printable text without a comma. */
int sasl_scram_new(ScramHash hash, const char *user, const char *password, const char *nonce,
                   SaslScram **ret, MrError *err) _must_check_;
SaslScram *sasl_scram_free(SaslScram *scram);
DEFINE_CLEANUP(SaslScram *, sasl_scram_free);

/* Appends the first message of a mechanism. PLAIN (RFC 4616) has no other, and leaves *ret alone.
 */
int sasl_begin(const char *mechanism, const char *user, const char *password, MrBuf *out,
               SaslScram **ret, MrError *err) _must_check_;
/* Appends the first message. */
void sasl_scram_first(const SaslScram *scram, MrBuf *out);
/* Answers the server's first message with the proof. */
int sasl_scram_prove(SaslScram *scram, const char *server_first, MrBuf *out,
                     MrError *err) _must_check_;
/* Checks the server's last message. */
int sasl_scram_verify(SaslScram *scram, const char *server_final, MrError *err) _must_check_;
