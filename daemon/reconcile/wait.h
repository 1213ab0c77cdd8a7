#pragma once

/* Why a step of a plan may not be carried out yet. Code decides by the kind, the reason and the
 * subject. The message is only for people. */

#include "sdk/wait.h"

typedef enum WaitKind {
        WAIT_HEALTH,     /* the running system must allow it */
        WAIT_STEP,       /* another step of the plan comes first */
        WAIT_DEPENDENCY, /* something that it needs does not exist yet */
        WAIT_TIME,
        WAIT_SAVE, /* a record is saved first */
        WAIT_HOLD, /* a user has stopped it */
        WAIT_APPROVAL,
} WaitKind;

/* Reasons that code asks for. */
#define WAIT_TURN "Turn"       /* another node has its turn first */
#define WAIT_LACK "Incomplete" /* the resource as a whole lacks something */

typedef struct Wait {
        WaitKind kind;
        const char *reason;  /* CamelCase: "Paused" */
        const char *subject; /* the node or object that it waits for; may be NULL */
        const char *message;
        const char *token; /* of an approval; may be NULL */
        MrGate gate;       /* if it is the wait of an operand; otherwise 0 */
} Wait;

/* The waits of one step, the last added first. */
typedef struct WaitList {
        const Wait *wait;
        const struct WaitList *next;
} WaitList;
