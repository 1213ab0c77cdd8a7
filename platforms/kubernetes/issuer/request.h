#pragma once

/* cert-manager's CertificateRequest. Its spec cannot change, and an issuer tries it only once. */

#include "issuer.h"
#include "kubernetes/kinds.h"

extern const ApiKind certificate_request_kind;

/* The object without its owner. Its name depends only on the secret. The caller frees it. */
MrTree *certificate_request_new(const MrSignRequest *request);
bool certificate_request_is_ours(const MrTree *found);
/* Whether both ask the same issuer for the same certificate. */
bool certificate_request_is_same(const MrTree *found, const MrTree *wanted);
/* Appends the certificate to `out` if it is issued, and else why it is not. */
MrSignState certificate_request_state(const MrTree *found, MrBuf *out);
