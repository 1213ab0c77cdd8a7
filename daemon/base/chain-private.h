#pragma once

/* Declarations shared by the files behind sdk/chain.h. */

#include <openssl/x509v3.h>

#include "chain.h"

typedef struct Certificates {
        X509 **items;
        int n; /* 0: the text holds no certificate, or a damaged one */
} Certificates;

Certificates certificates_read(const char *pem);
void certificates_done(Certificates *all);
/* Whether `issuer` signed the certificate. One with the same key is a renewal, not an issuer. */
bool certificate_has_issuer(X509 *certificate, X509 *issuer);
/* Moves the first certificate's issuers behind it, in order. Returns the length of that path. */
int certificates_sort_path(Certificates *all);
/* "O=Example, CN=root" */
const char *certificate_subject(MrArena *arena, X509 *certificate);
