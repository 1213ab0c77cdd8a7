#pragma once

/* Runs other programs. A child inherits no blocked signal. */

#include <stdbool.h>
#include <sys/types.h>

#include "sdk/buf.h"

/* A stream is a descriptor, 0 for that of the parent, or one of these. */
#define PROCESS_DISCARD (-1) /* /dev/null */
#define PROCESS_CAPTURE (-2) /* only for the outputs of mr_process_run() */

typedef struct Process {
        char *const *arguments;   /* the first is looked up in PATH */
        char *const *environment; /* NULL: that of the parent */
        const char *directory;    /* NULL: that of the parent */
        int input, output, errors;
        bool has_own_group; /* so that its children can be killed with it */
} Process;

int mr_process_start(Process process, pid_t *ret) _must_check_;
/* Returns the exit code, -ECANCELED if a signal has ended the child, or another -errno. */
int mr_process_wait(pid_t pid);
/* Starts the program, and returns what mr_process_wait() does. `out` gets about the first 8 MiB of
 * what is captured, and may be NULL. */
int mr_process_run(Process process, MrBuf *out) _must_check_;
