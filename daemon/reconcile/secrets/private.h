#pragma once

/* Declarations shared by the files that lower secrets. */

#include "authority.h"
#include "secrets.h"

typedef struct Lowering {
        const char *ns;
        const MrFacts *facts;
        MrManifests *wanted;
        MrManifests *found;
        MrArena *arena;
        Loading loading;
        MrPairs faults; /* of the authorities that were checked; "": none */
} Lowering;

/* authority-fault.c: why a user's CA cannot be used, or NULL. */
const char *lower_authority_fault(Lowering *lowering, const Authority *authority);
/* The same, as what a manifest is pending for. */
const char *lower_authority_awaited(Lowering *lowering, const Authority *authority);
/* certificates.c */
int certificate_resolve_names(Lowering *lowering, const MrStrings *names, MrStrings *ret,
                              const char **ret_waits, MrError *err) _must_check_;
int lower_certificate(Lowering *lowering, const MrCertificate *part, MrError *err) _must_check_;
/* trust.c: lowers all keys of a secret if part `at` is its first part. Otherwise does nothing. */
int lower_trust(Lowering *lowering, size_t at, MrError *err) _must_check_;
/* secrets.c */
void lower_digest(MrTree *map, const char *key, const char *value);
/* certificate-manifest.c */
MrTree *certificate_describe(const MrCertificate *certificate);
void certificate_describe_terms(const CertificateTerms *terms, MrTree *body);
