#pragma once

/* Times as text, by the calendar of the C library. Pure: nothing here reads a clock. */

#include <stdint.h>

#include "sdk/alloc.h"

#define MR_TIME_RFC3339 "%Y-%m-%dT%H:%M:%SZ"
#define MR_TIME_PROSE "%Y-%m-%d %H:%M UTC"

/* Formats seconds since the epoch in UTC, with a format of strftime(). */
const char *mr_time_text(MrArena *arena, int64_t sec, const char *format);
/* Reads a time of RFC 3339, which may have a fraction and any zone, as seconds since the epoch.
 * `ret_nsec` gets the fraction. `text` and `ret_nsec` may be NULL. Other text is -EINVAL. */
int mr_time_read(const char *text, int64_t *ret_sec, int64_t *ret_nsec) _must_check_;
