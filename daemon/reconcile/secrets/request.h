#pragma once

/* A certificate from an issuer (sdk/issuer.h) takes these stages. Each is derived from the store:
 *
 * 1. A step makes a key and its request, in a secret of their own. That secret has no copy on the
 *    platform, and the API does not show it.
 * 2. The engine asks the issuer, and notes the answer there. It asks again until one is usable.
 * 3. All nodes come to trust the answer's CA, and to accept its subject.
 * 4. A step moves the key and the answer into the certificate's secret. Until then nodes keep the
 *    certificate that they have. */

#include "crypto/certificate-check.h"
#include "issuer.h"
#include "manifest.h"

/* Notes of a request's secret. No note here is an annotation of its own on a platform. */
#define QUESTION_NOTE "question" /* a digest of what it was made for */
#define SINCE_NOTE "since"
#define ANSWER_NOTE "answer" /* JSON: the members of an MrSignAnswer */

/* A note of a CA's key secret, as JSON: name, kind, group, key_type. */
#define ISSUER_NOTE "issuer"
/* A note of a certificate's secret: "true" if an issuer has signed it. */
#define ISSUED_NOTE "issued"
/* With that, since 0.5.0: the issuer was also asked for real names with ".svc". */
#define ALL_NAMES_NOTE "all-names"

/* In the body of a request's manifest, if the engine shall ask: the issuer's note. */
#define REQUEST_ASKS "asks"
/* In the body of a certificate's manifest: it waits for an issuer or for a new subject. */
#define AWAITS_ISSUER "awaits_issuer"
/* Likewise: it could be issued, but the other nodes would not accept it yet. */
#define AWAITS_PEERS "awaits_peers"
/* Likewise: the stored one lacks a name. */
#define LACKS_ANY_NAME "lacks_any_name"
/* Likewise: a name that it lacks, and that its node would start under. */
#define AWAITS_NAME "awaits_name"
/* With that: the node can still run as it was set up before. */
#define HAS_FORMER_NAME "has_former_name"

/* Of the requests that their issuer does not serve, the one whose certificate expires first. */
typedef struct RequestTrouble {
        size_t n; /* of all such requests */
        const char *secret, *issuer;
        const char *state; /* unreachable, pending, denied or unusable */
        const char *message;
        int64_t expires; /* 0: none of them has a certificate yet */
} RequestTrouble;

/* The texts are borrowed. */
RequestTrouble request_trouble(const MrManifests *wanted);
