#pragma once

/* A task is a resource that asks its owner for work, such as a rebalance. Its kind has `is_task`.
 * Unlike other members it is no part of the owner's spec, so a task that is refused or cannot be
 * listed holds nothing back. The pass of the owner reads the status of each task, and returns the
 * next. */

#include "facts.h"

typedef struct MrTaskReport {
        const MrResource *resource;
        MrTree *status;               /* without conditions */
        const char *state;            /* the type of its true condition */
        const char *reason, *message; /* unless the state is "Ready"; the reason may be NULL */
        MrPair warning;               /* reason and message; may be empty */
        const char *answered; /* an annotation to remove once the status is saved; may be NULL */
        /* New keys for the ConfigMap of the same name, which is deleted with the task. May be NULL.
         */
        const MrTree *config;
        struct MrTaskReport *next;
} MrTaskReport;

/* A pure computation that is too slow for the event loop. The operand asks for it in each pass
 * until mr_computed() has the result. */
typedef struct MrComputation {
        const char *key; /* names the input; NULL: nothing is asked for */
        const void *input;
        /* Copies the input, which lasts only for the pass. */
        void *(*copy)(const void *input, MrArena *arena);
        MrTree *(*run)(void *copy, MrArena *arena); /* in a thread */
} MrComputation;

/* The result for this key, or NULL. It lasts until another key is asked for or the procedure ends.
 */
const MrTree *mr_computed(const MrFacts *facts, const char *key);
#define MR_COMPUTED_VIEW "computed"

/* Whether the task made this object. */
bool mr_task_owns(const MrResource *task, const MrTree *object);
