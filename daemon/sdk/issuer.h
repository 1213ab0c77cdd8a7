#pragma once

/* An issuer signs the certificates of a CA whose key millrace does not have. The core makes each
 * key and its request, a platform takes the request to the issuer, and the core checks the answer.
 * reconcile/secrets/request.h has the stages. */

#include "part.h"

/* --- for operands */

/* It belongs to the MrCertificate of a CA, which then copies `secret` instead of making a key. */
typedef struct MrIssuer {
        size_t struct_size;              /* members appended later are zero for older plugins */
        const char *authority;           /* the name of that MrCertificate */
        const char *name, *kind, *group; /* as in cert-manager's issuerRef */
        const char *secret, *key;        /* the user's Secret with the CA's certificate */
        const char *field;               /* for messages: "spec.clusterCa.certManager" */
        bool is_shared;                  /* others may get certificates of its CA */
        const char *waits; /* why a running cluster may not trust it yet; may be NULL */
} MrIssuer;

/* The strings are borrowed, and must live as long as the parts. */
void mr_parts_add_issuer(MrParts *parts, const MrIssuer *issuer);
/* NULL: the CA has none. */
const MrIssuer *mr_parts_issuer(const MrParts *parts, const char *authority);

/* An issuer chooses the subjects. This key of a trust bundle lists those that the certificates of
 * its nodes have, had or will have. Each line is "SECRET SUBJECT", with the subject as Java writes
 * a principal. The key comes with the first issuer, and stays. From then on the subjects differ
 * between clusters, also where millrace signs. */
#define MR_SUBJECTS_KEY "subjects"
/* Its first line while nodes trust the CA of a shared issuer. */
#define MR_SUBJECTS_SHARED "#shared\n"
/* Its lines, as pairs that may repeat a secret. `text` may be NULL. */
MrPairs mr_subjects_read(MrArena *arena, const char *text);

/* Says that a node does not accept a listed subject yet. No new certificate gets it meanwhile. */
void mr_parts_await_subject(MrParts *parts, const char *subject, const char *node);
/* That node, or NULL. */
const char *mr_parts_subject_awaits(const MrParts *parts, const char *subject);

/* --- for platforms: `sign` of MrPlatformOps */

/* The core repeats a request, with backoff, until it has a usable certificate. So a call after a
 * final answer begins anew. A call with another `csr` replaces the earlier one of that secret. */
typedef struct MrSignRequest {
        const char *ns, *secret;
        const char *owner_kind, *owner_name, *owner_uid; /* the resource that needs it */
        const char *owner_version;                       /* its apiVersion */
        const char *issuer, *issuer_kind, *issuer_group;
        const char *csr;         /* PEM */
        const char *common_name; /* of the csr */
        int64_t duration_sec;
        bool is_server;     /* it needs serverAuth beside clientAuth */
        const char *cookie; /* of the last answer to this csr; may be NULL */
} MrSignRequest;

typedef enum MrSignState {
        MR_SIGN_UNREACHABLE, /* the issuer is down, missing or misconfigured */
        MR_SIGN_PENDING,     /* it has the request, and decides later */
        MR_SIGN_DENIED,      /* final */
        MR_SIGN_ISSUED,      /* final */
} MrSignState;

typedef struct MrSignAnswer {
        MrSignState state;
        const char *message;     /* what the issuer said, and what to do; may be NULL if issued */
        const char *certificate; /* PEM, perhaps followed by its issuers */
        const char *cookie;      /* for the next call; may be NULL */
        int64_t retry_sec;       /* the issuer's own delay for the next call; 0: none */
} MrSignAnswer;

/* The answer is borrowed. A failure of any kind is an answer, too. */
typedef void (*MrSigned)(void *userdata, const MrSignAnswer *answer);

/* A member of mr_facts_host(), a map by the name of an issuer. Where an entry has a text under
 * MR_ISSUER_HOST, the issuer wants a host's name as the common name. A node then asks for its own
 * host, and the daemon for that text. */
#define MR_ISSUERS_FACT "issuers"
#define MR_ISSUER_HOST "common_name_host"
