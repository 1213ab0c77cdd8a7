#pragma once

/* The table of annotations. It has the core's rows and those of each operand; see `annotations` in
 * MrOperandOps. Warnings about misspelled and misplaced keys, `millctl explain` and the manual all
 * come from it. */

/* "true" pauses the reconciliation of a resource. */
#define MR_PAUSE_ANNOTATION "strimzi.io/pause-reconciliation"
/* "pause", "finish" or "undo"; see work.h. */
#define MR_PROCEDURE_ANNOTATION "millrace.io/procedure"
/* Steers a task; see task.h. */
#define MR_TASK_ANNOTATION "strimzi.io/rebalance"

typedef enum MrAnnotationUse {
        MR_ANNOTATION_BEHAVIOR, /* it holds while it is set */
        MR_ANNOTATION_ACTION,   /* it asks for something once */
        MR_ANNOTATION_OWN,      /* millrace sets it, anywhere */
} MrAnnotationUse;

/* Classes of kinds, for a row that holds for the kinds of all operands. */
#define MR_ON_CLUSTERS (1U << 0) /* kinds that have nodes */
#define MR_ON_MEMBERS (1U << 1)  /* their pools */
#define MR_ON_TENANTS (1U << 2)
#define MR_ON_TASKS (1U << 3)

typedef struct MrAnnotation {
        const char *key;    /* NULL ends a table. A last "*" stands for any text */
        const char *value;  /* its only value; may be NULL */
        const char *kinds;  /* where it has an effect, separated by spaces; may be NULL */
        const char *others; /* the same for objects that are no resources, in words; may be NULL */
        const char *doc;    /* its effect, in Markdown. Links lead to pages of the manual */
        unsigned on;        /* MR_ON_…, in addition to `kinds` */
        MrAnnotationUse use;
} MrAnnotation;
