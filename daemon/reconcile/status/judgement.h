#pragma once

/* Conditions and the verdict as structs, and the two functions between them and a stored status. */

#include "model/conditions.h"
#include "sdk/verdict.h"

/* Reasons of Ready and Reconciling. A later pass reads them back, so they are a stored format. */
#define CREATING "Creating"
#define UPDATING "Updating"
#define NOT_READY "NotReady" /* it was ready before */

#define CONDITION_WARNING "Warning"

typedef struct Condition {
        const char *type, *status, *reason, *message;
        const char *since; /* only a stored one has it */
        struct Condition *next;
} Condition;

/* In the order of the status. The texts are borrowed. */
typedef struct Conditions {
        MrArena *arena;
        Condition *first, *last;
} Conditions;

typedef enum VerdictKind {
        VERDICT_NONE, /* in a judgement: the stored one stays */
        VERDICT_FINDING,
        VERDICT_STOPPED, /* no operand finds it, and it has no rank among MrVerdict */
} VerdictKind;

typedef struct Verdict {
        VerdictKind kind;
        MrFinding finding; /* a stopped cluster has only the message */
} Verdict;

/* What a pass remembers of earlier ones, also of those of an earlier release. */
typedef struct LastStatus {
        Conditions conditions;
        Verdict verdict;              /* without details and entities */
        const MrTree *stored_verdict; /* the same in full, to be kept */
        int64_t generation;           /* -1: none */
        bool was_ready;               /* at any time */
        bool is_ready;
        bool has_lost_service;
        bool is_reconciling;
        bool is_updating; /* it follows a changed spec */
} LastStatus;

/* How far a resource is. It decides Ready and Reconciling, and a pool shares that of its cluster.
 */
typedef struct Standing {
        const char *missing;  /* why its spec is not in force; NULL: it is */
        const char *reason;   /* the same in one word */
        const char *failure;  /* the reason of NotReady; NULL: it has not failed */
        const char *activity; /* the reason of Reconciling */
        const char *progress; /* its message; NULL if idle or without nodes */
        bool is_served;       /* clients are served meanwhile */
        bool is_under_way;    /* Ready is Unknown, and not False */
        bool has_nodes;
} Standing;

typedef struct Judgement {
        Conditions conditions;
        Standing standing;
        Verdict verdict;
        bool voids_findings; /* the operands' last findings say nothing about its entities now */
} Judgement;

void conditions_add(Conditions *list, const char *type, const char *status, const char *reason,
                    const char *message);
const Condition *conditions_find(const Conditions *list, const char *type);
/* The one with the same type and status, and for a warning with the same message. Or NULL. */
const Condition *conditions_find_like(const Conditions *list, const Condition *like);

/* The result borrows from `status`, which may be NULL. */
LastStatus last_status_read(MrArena *arena, const MrTree *status);
/* Appends the conditions to `status`, and sets its verdict. A condition that `last` does not have
 * gets the time `now`. */
void judgement_write(const Judgement *judgement, const LastStatus *last, const char *now,
                     MrTree *status);
