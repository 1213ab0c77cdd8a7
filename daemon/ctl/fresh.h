#pragma once

/* Questions that the daemon answers only from observations made after the first call. */

#include "ctl/ctl.h"

typedef struct Fresh {
        const MrKind *kind;
        const char *name;
        const char *route; /* "fresh" or "ok-to-stop" */
        int64_t since;     /* 0 asks for a new observation */
        MrTree *answer;    /* the last one; NULL after a failure */
} Fresh;

void fresh_done(Fresh *fresh);
/* Polls for at most `msec`. Returns 1 if the answer is fresh, and 0 if it has "pending". */
int fresh_ask(Ctl *ctl, Fresh *fresh, int64_t msec, MrError *err) _must_check_;
/* verbs/wait.c: `millctl wait` for a true condition of one resource. Returns its exit code. */
int wait_for_condition(Ctl *ctl, const MrKind *kind, const char *name, const char *type);

/* The default timeout of a wait for a stop. A large broker may take 15 minutes to stop, and longer
 * to catch up. */
#define STOP_WAIT_SEC INT64_C(3600)
