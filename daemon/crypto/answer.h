#pragma once

/* Checks the certificate that an issuer returned, before anything uses it. Issuers rewrite
 * subjects, drop names and usages, and shorten lifetimes. Pure. */

#include "crypto/pem.h"
#include "sdk/field.h"

typedef struct AnswerQuestion {
        const char *answer;  /* PEM: the certificate, and perhaps its issuers */
        const char *key;     /* of the request; a masked one is not compared */
        const char *anchors; /* PEM: the trusted CAs */
        MrStrings names;     /* with any, it must serve a server too */
        int64_t now;
} AnswerQuestion;

/* What is wrong with the answer, in words, or NULL. */
const char *answer_fault(MrArena *arena, const AnswerQuestion *question);

/* Whether the first certificate of `chain` leads to one of `anchors`, through the others. Validity
 * periods are ignored. */
bool certificate_leads_to(const char *chain, const char *anchors);

/* The subject as Java's X500Principal.getName() writes it, which Kafka takes for the principal.
 * NULL if that text is not certain, or cannot stand in a list of principals. The caller frees it.
 */
char *certificate_principal(X509 *certificate);
