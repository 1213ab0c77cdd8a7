#pragma once

/* The CA of the TLS listener, and the list of the certificates that it accepts. A grant is a map
 * {name, role, namespaces, expires}. A certificate without one has no rights.
 *
 * Both are in a file of their own, outside the store. So no backup has them, and no restore brings
 * a revoked certificate back. */

#include "crypto/certificate.h"

typedef struct Grants Grants;

/* Creates the file, with a new CA, if it is missing. */
int grants_open(const char *path, Grants **ret, MrError *err) _must_check_;
Grants *grants_free(Grants *grants);
DEFINE_CLEANUP(Grants *, grants_free);

typedef struct Credentials {
        char *certificate, *key; /* PEM */
} Credentials;

void credentials_done(Credentials *credentials);

const char *grants_authority(const Grants *grants); /* the CA's certificate */
int grants_issue_server(const Grants *grants, MrStrings names, Credentials *ret,
                        MrError *err) _must_check_;
/* Issues a client certificate and saves its grant. */
int grants_add(Grants *grants, const MrTree *grant, Credentials *ret, MrError *err) _must_check_;
/* Returns the number of the user's grants. They end even if saving fails, but only until a restart.
 */
int grants_revoke(Grants *grants, const char *name, MrError *err) _must_check_;
/* Takes the SHA-256 of a certificate. Returns NULL if it is unknown, revoked or expired. */
const MrTree *grants_find(const Grants *grants, const char *certificate);
/* The valid grants, sorted by name and expiry. The caller frees the list. */
MrTree *grants_list(const Grants *grants);
