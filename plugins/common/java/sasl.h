#pragma once

/* Warns of SASL options with which a broker or a client does not start, or cannot log in. The
 * checks read the final options, so they cover the types oauth and custom alike. */

#include "facts.h"
#include "part.h"

#define ALLOWED_URLS "org.apache.kafka.sasl.oauthbearer.allowed.urls"

typedef struct Sasl {
        MrParts *parts;
        const char *where; /* the path of the authentication in the spec */
        /* The specs that may set a system property or a variable. The second may be NULL. */
        const MrResource *resources[2];
        bool is_broker;
        bool has_fields; /* the spec has the type oauth, so a message names its fields */
} Sasl;

/* The options of one mechanism. Each but the mechanism may be NULL. */
typedef struct SaslLogin {
        const char *mechanism;
        const char *jaas, *jaas_key;
        const char *login_handler, *server_handler;
} SaslLogin;

void sasl_check_login(const Sasl *sasl, const SaslLogin *login);
/* Kafka 4 reads keys and tokens only from the URLs in a system property. `url` may be NULL. */
void sasl_check_allowed_url(const Sasl *sasl, const char *option, const char *url);
/* The value of a system property or variable whose name begins so, or NULL. */
const char *sasl_setting(const Sasl *sasl, const char *name);

/* oauth-check.c: the JAAS options of Strimzi's OAuth library. */
void oauth_check_options(const Sasl *sasl, const MrPairs *options);
/* Whether Java can fetch from the address, or a config provider has it. */
bool oauth_is_url(const char *text);
