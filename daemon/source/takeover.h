#pragma once

/* Whether a file may take over a resource that has another source. */

#include "index.h"

/* The time at which a daemon that lets files take over first used this store, in microseconds since
 * the epoch. */
int64_t source_takeover_since(Store *store);
/* Fails, with the position in the file, if it may not. */
int source_takeover_check(Store *store, SourceIndex *index, int64_t since_usec, const char *path,
                          const MrResource *resource, MrError *err) _must_check_;
