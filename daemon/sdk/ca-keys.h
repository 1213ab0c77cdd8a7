#pragma once

/* No reference in a spec yields the key of a CA that millrace signs with. The core enforces that
 * for all parts. An operand asks here only before it copies a value itself. */

#include "facts.h"
#include "part.h"

/* Every private key in PEM has this text. */
#define MR_PRIVATE_KEY_MARK "PRIVATE KEY-----"
/* The reason of each warning about such a key. */
#define MR_REASON_CA_KEY "AuthorityKey"
/* A remembered fact: the Secret of the CA in the daemon's settings, which may have any name. */
#define MR_STANDALONE_CA_FACT "standalone-ca"

/* Whether this entry of a secret is a current or former key of such a CA, or would be once the CA
 * exists. Without `facts`, only the names decide. */
bool mr_is_ca_key(const MrFacts *facts, const char *secret, const char *key);
/* Warns once that the spec names the key in this secret, and advises a new key. */
void mr_parts_warn_of_ca_key(MrParts *parts, const char *secret);
