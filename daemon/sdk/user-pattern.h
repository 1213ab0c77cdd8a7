#pragma once

#include "error.h"

/* Matches a user's regular expression against the whole text, in bounded time. Returns 1 or 0, and
 * fails for a pattern that it cannot use or a match that takes too long. */
int mr_pattern_match(const char *pattern, const char *text, MrError *err) _must_check_;
