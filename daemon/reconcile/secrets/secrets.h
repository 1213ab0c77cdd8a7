#pragma once

/* Certificates and secrets are the same on every platform, so the core lowers them: a wanted
 * manifest describes the certificate, the found one says whether what is stored still serves. Pure;
 * keys are made when a step is carried out. */

#include "crypto/certificate-check.h"
#include "model/annotations.h"
#include "reconcile/loaded.h"
#include "request.h"
#include "secret-notes.h"

#define RANK_AUTHORITY (-20)
#define RANK_CERTIFICATE (-10)
#define RANK_SECRET (-5)

#define RENEW_ANNOTATION ANNOTATION_RENEW
#define REPLACE_ANNOTATION ANNOTATION_REPLACE
#define KEY_GENERATION "strimzi.io/ca-key-generation"
#define CERTIFICATE_GENERATION "strimzi.io/ca-cert-generation"
#define DONE_ANNOTATION MR_DONE_NOTE
/* A note of a trust bundle, and a key in the body of its manifest; see trust-change.c. */
#define SIGNERS_NOTE "millrace.io/signers"
/* Likewise; see former.c. */
#define DROPPED_NOTE "millrace.io/dropped"

/* In the body of an authority's manifest: ca.crt gets its former certificates, too. */
#define FORMERS_FOR_CLIENTS "formers_for_clients"

/* In the body of a certificate's manifest: it is issued, and the stored one ends soon. */
#define IS_DUE "is_due"

/* The names that a running node advertises for TLS, and will not with its new configuration. */
MrStrings names_given_up(const Loading *loading, const char *node);
/* The names that a running node advertises where it presents this file, as keys and as values. */
MrPairs names_served_by(const Loading *loading, const MrFile *file);
/* Adds Secret manifests for the certificates, secrets and bundles of the parts to wanted, and what
 * the facts know of them to found. `wanted` already holds the addresses of nodes. */
int secrets_lower(const Loading *loading, MrManifests *wanted, MrManifests *found,
                  MrError *err) _must_check_;
/* The certificate a manifest of kind Secret describes, for issuing it: memory from `arena`. 0 when
 * it describes none. */
int secrets_certificate(const MrManifest *manifest, MrArena *arena, MrCertificate *ret,
                        CertificateTerms *ret_terms);
