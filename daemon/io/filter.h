#pragma once

/* Runs another program as a filter, from its standard input to its standard output. */

#include "sdk/buf.h"
#include "sdk/error.h"

/* Blocks until the program exits. If it fails, the error message includes its standard error.
 * `input` may hold secrets, and is passed only through the pipe. The input and the output are
 * limited to 1 MiB. */
int filter_run(char *const argv[], const void *input, size_t size, MrBuf *out,
               MrError *err) _must_check_;
