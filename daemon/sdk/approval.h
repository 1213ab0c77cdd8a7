#pragma once

/* An approval is the user's consent to one loss. Code that would lose something asks for it in each
 * pass, until the loss has happened. The core lists the open ones in status.approvals, each with a
 * token. A user approves with `millctl approve`, or puts the token in the annotation.
 *
 * An approval is used up by the first pass that no longer asks for it. If the same loss comes up
 * again, it has another token. */

#include "facts.h"
#include "part.h"

/* Tokens, separated by commas. */
#define MR_APPROVE_ANNOTATION "millrace.io/approve"
#define MR_APPROVALS_KEY "approvals"

typedef struct MrApproval {
        const char *reason;  /* CamelCase: "DeleteClaim" */
        const char *subject; /* the node, claim or option */
        /* Tells this loss from a later one, and never changes by itself. May be NULL. */
        const char *identity;
        const char *loss;   /* what would be lost, in words; the token does not depend on it */
        const char *causes; /* the status keeps this text for later passes; may be NULL */
} MrApproval;

/* NULL if the user has approved exactly this. Otherwise the status lists it, and the result is the
 * message of the wait, which belongs to `parts`. The strings are copied. */
const char *mr_approval_wait(MrParts *parts, const MrFacts *facts, MrApproval approval);
