#pragma once

/* spec.*.jmxOptions: a node's JMX port. With authentication, the credentials are in a Secret.
 * Without it, the port is bound to loopback, and a host admits only root, because a JMX client can
 * run arbitrary code. */

#include "facts.h"
#include "part.h"

typedef struct JmxAuthentication {
        int type;
} JmxAuthentication;

typedef struct Jmx {
        JmxAuthentication *authentication;
} Jmx;

extern const MrField jmx_fields[];

#define JMX_ENDPOINT "jmx"
#define JMX_PORT 9999

/* Whether the port can be reached from elsewhere. */
bool jmx_is_reached(const Jmx *jmx);
/* The secret with the keys jmx-username and jmx-password, where there is authentication. */
void jmx_add_secret(MrParts *parts, const Jmx *jmx, const char *secret, MrPairs labels);
/* The port in one node: its options and files. */
void jmx_add(MrParts *parts, const MrResource *resource, const MrFacts *facts, const Jmx *jmx,
             const char *secret, MrWorkload *workload);
/* Adds the JMX warnings. Call it once per cluster. */
void jmx_warn(MrParts *parts, const MrResource *resource, const MrFacts *facts, const Jmx *jmx,
              const char *where);
