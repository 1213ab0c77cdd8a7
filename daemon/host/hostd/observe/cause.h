#pragma once

/* Summarizes why a node exited: the last error of its log, as one line. */

#include <stdbool.h>
#include <stdint.h>

#include "sdk/buf.h"

typedef struct HostCause {
        char *said;       /* the error's message; owned */
        char *thrown;     /* the innermost exception of the current error; owned */
        bool was_killed;  /* a signal ended it, so no error in its log did */
        bool is_vague;    /* the preceding line has the details */
        bool seeks_fatal; /* only an earlier fatal error replaces `said` */
} HostCause;

void host_cause_done(HostCause *cause);
#define _cleanup_cause_ _cleanup_(host_cause_done)
/* Feed it log lines from last to first. Returns true when it needs no more. `is_ours` marks a line
 * from the launcher, which is always the cause. */
bool host_cause_look(HostCause *cause, const char *line, bool is_ours);
/* Returns at most 300 bytes of UTF-8 without control characters, or NULL if no error was found. The
 * values in `secrets` are masked. The caller frees the result. */
char *host_cause_text(const HostCause *cause, const MrBuf *secrets);

/* Scans a node's file for settings with names like "password" and appends their values, each
 * terminated by NUL. */
void host_secrets_add(MrBuf *secrets, const char *text);
/* Appends the file with the values of such settings replaced by "…". */
void host_secrets_mask(const char *text, MrBuf *out);
