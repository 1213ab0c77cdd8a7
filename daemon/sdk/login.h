#pragma once

/* How a probe logs in to a system whose listeners millrace has not made. With a `secret`, an
 * MrProbe without `authority` uses no TLS, and one without `secret_prefix` shows no certificate.
 * An MrLogin says the rest. */

#include "part.h"

typedef struct MrLogin {
        size_t struct_size; /* members appended later are zero for older plugins */
        const char *probe;  /* the name of the MrProbe */
        /* Of SASL: PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512. The probe's secret then has the keys
         * "username" and "password". NULL: no SASL. */
        const char *mechanism;
        bool accepts_any_name; /* a certificate from a trusted CA need not name the host */
} MrLogin;

/* The strings are borrowed, and must live as long as the parts. */
void mr_parts_add_login(MrParts *parts, const MrLogin *login);

/* Before a node's name, as a word of the probe's `also`: this node has no TLS, unlike the others.
 * Its address in the access then has `plain: true`. Only the protocol "connect" reads that. */
#define MR_LOGIN_PLAIN "plain="
