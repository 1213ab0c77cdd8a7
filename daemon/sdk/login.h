#pragma once

/* How a probe logs in to a system whose listeners millrace has not made. With a `secret`, an
 * MrProbe without `authority` uses no TLS, and one without `secret_prefix` shows no certificate.
 * These words in its `also` say the rest. */

/* Followed by a mechanism: PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512. The secret has the keys
 * "username" and "password". */
#define MR_LOGIN_SASL "sasl="
/* A certificate from a trusted CA need not name the host. */
#define MR_LOGIN_ANY_NAME "any-name"
