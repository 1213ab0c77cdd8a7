#pragma once

/* A wait is the only way in which an operand holds back a node, a claim or a part of its spec.
 * Waits are appended in each pass. Nothing overwrites or removes one, so checks need not know each
 * other. A wait ends with the first pass that no longer adds it. */

#include <stdbool.h>
#include <stdint.h>

#include "macros.h"

typedef struct MrParts MrParts;

/* What a wait holds. */
typedef enum MrGate {
        /* The subject of these is a node. */

        /* It does not do its work yet: it is not registered, in sync or in quorum. Other nodes do
         * not restart or leave meanwhile, and drains wait. */
        MR_GATE_READY = 1,
        /* Its stop would break a promise to clients. That holds its restart, its removal, a drain
         * and `ok-to-stop`. Needs a grant. */
        MR_GATE_STOP,
        /* It is still starting, and must not restart even on request. MR_GATE_STOP does not hold
         * such a node, because all nodes may have the same wrong configuration. */
        MR_GATE_INTERRUPT,
        MR_GATE_DISCARD, /* its data must not be discarded, whether it runs or not. Needs a grant */
        MR_GATE_START,   /* it must not start at all, even on request */
        /* It must not start empty in place of a lost node, unless a user asks for exactly that. */
        MR_GATE_REPLACE,
        /* It must not start without data that it had, even on request; see empty.h. */
        MR_GATE_EMPTY_START,

        /* The subject is a claim. One that exists is not deleted, and the node of one that is
         * missing is not created. With a grant, the claim is judged apart from its node. */
        MR_GATE_CLAIM,

        /* These have no subject. */

        /* The resource as a whole lacks something, so it is not ready. A reason becomes that of its
         * condition Ready. */
        MR_GATE_RESOURCE,
        /* The operand leaves a part of the spec out of force. The status shows a warning with the
         * reason, which is required. */
        MR_GATE_SPEC,
        _MR_GATE_MAX,
} MrGate;

/* Of several waits, users first see those that only they can end. */
typedef enum MrWaitEnd {
        MR_ENDS_BY_ITSELF = -1, /* on a healthy system. So `plan --before` leaves it out */
        MR_ENDS_WITH_CAUSE,     /* the operand cannot tell whether that takes a user */
        MR_ENDS_BY_USER,        /* the message says what to do */
} MrWaitEnd;

typedef struct MrWait {
        MrGate gate;
        const char *subject;
        const char *reason;  /* for code, in CamelCase; may be NULL */
        const char *message; /* for people: "12 of its partitions are not in sync yet" */
        MrWaitEnd ends;
        int64_t seconds; /* it ends after this time, and the core then plans again; 0: not known */
} MrWait;

/* Copies the strings. Does nothing without a message, or if the subject has that message at that
 * gate already. The message may be the result of mr_approval_wait(). */
void mr_wait(MrParts *parts, MrWait wait);
void mr_waitf(MrParts *parts, MrWait wait, const char *format, ...) _printf_(3, 4);

/* Says that the subject was checked for this gate. A gate that needs a grant stays closed without
 * one, so a check that did not run allows nothing. A grant ends no wait. */
void mr_grant(MrParts *parts, MrGate gate, const char *subject);
bool mr_is_granted(const MrParts *parts, MrGate gate, const char *subject);

/* The waits that were added so far as one, or NULL. Its message has theirs, with the most pressing
 * first, and its reason is that of the first. It lives as long as the parts, which may be NULL. */
const MrWait *mr_waiting(const MrParts *parts, MrGate gate, const char *subject);
