#pragma once

/* The oldest release whose daemon millctl talks to, and whose launcher the daemon puts into a new
 * pod. Raise it when either needs more. hostd has the version of its protocol instead. */

#include <stdbool.h>
#include <string.h>

#define OLDEST_RELEASE "0.9.0"

static inline bool release_is_too_old(const char *version) {
        return strverscmp(version, OLDEST_RELEASE) < 0;
}
