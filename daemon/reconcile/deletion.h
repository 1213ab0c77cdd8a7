#pragma once

/* Judges the deletion of a tenant, for the engine, its previews and `plan --before`.
 *
 * A deletion that waits for an approval has one record: its entry in status.approvals. The entry
 * lists its causes, and a cause stays until the user has answered. A further cause changes the
 * token, so an approval covers only what it has shown. */

#include "model/registry.h"
#include "plan.h"

/* Deletions are counted over this time. */
#define DELETION_WINDOW_SEC 600
/* The deletion of data that is in use waits this long before it needs an approval. */
#define DELETION_PATIENCE_SEC 300

/* Recent deletions with this one, and all tenants of their kind with the deleted ones. */
typedef struct DeletionCount {
        size_t n, total;
} DeletionCount;

typedef struct DeletionFacts {
        /* deletion_facts() sets these. */
        const MrResource *resource; /* if it is not deleted, it would follow its deleted entity */
        const char *entities;       /* "topic t", or "password u, quota u" */
        const MrTree *usage;        /* see MR_USAGE; NULL: unknown, or no data is removed */
        bool has_data;              /* or may have. Without a usage, the data counts as idle */
        const char *state_user;     /* see MR_STATE_USER_FACT */
        const char *missed_switch;  /* an annotation that may have been meant to keep the data */
        const char *doubt;          /* see MrNotes */

        /* The caller sets these. */
        DeletionCount count;
        size_t n_with_data; /* recent deletions of data in its namespace, with this one */
        int64_t waited_sec;
        const char *closing;  /* see MrPlatformOps.find_closing */
        bool is_system_empty; /* the system has no ordinary entity of this kind any more */
} DeletionFacts;

typedef enum DeletionFate {
        DELETION_GOES,
        DELETION_IS_DELAYED, /* until its data is no longer in use */
        DELETION_ASKS,
        DELETION_KEEPS, /* the resource goes, and its entities stay */
} DeletionFate;

typedef struct DeletionVerdict {
        DeletionFate fate;
        const char *why;     /* a clause with every cause; NULL if it goes */
        MrApproval approval; /* if it asks */
} DeletionVerdict;

/* Whether the plan deletes something, and the user has not answered in advance. */
bool deletion_needs_verdict(const Registry *registry, const MrResource *tenant, const Plan *plan);
/* The results live as long as the plan. */
DeletionFacts deletion_facts(const Registry *registry, const MrResource *tenant,
                             const MrFacts *facts, MrParts *parts, Plan *plan);
DeletionVerdict deletion_judge(const DeletionFacts *facts, MrArena *arena);

/* At least five, and more than a tenth. A total of 0 leaves only the first condition. */
bool deletions_are_many(DeletionCount count);
/* The usage of an entity of the tenant, or NULL. */
const MrTree *deletion_usage(const MrFacts *facts, const char *kind, const char *name);
/* "1000 messages, 12 KiB, read by the group shop", or NULL if it is unknown. */
const char *deletion_usage_text(const MrTree *usage, MrArena *arena);
