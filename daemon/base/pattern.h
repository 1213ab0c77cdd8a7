#pragma once

/* Regular expressions of users, which PCRE2 matches within limits of steps and memory. Pure. Its
 * syntax covers nearly all of Go's and Java's. */

#include <stdbool.h>

#include "sdk/error.h"

typedef struct Pattern Pattern;

/* For a pattern that may match anywhere in a text, as Go's do. */
int pattern_new(const char *text, Pattern **ret, MrError *err) _must_check_;
/* For a pattern of Java, which must match a text from its start to its end. */
int pattern_new_whole(const char *text, Pattern **ret, MrError *err) _must_check_;
Pattern *pattern_free(Pattern *pattern); /* takes and returns NULL */
DEFINE_CLEANUP(Pattern *, pattern_free);
/* Returns 1 or 0, or -E2BIG if the match reaches a limit. Then the answer is unknown, and the
 * caller takes the one that does no harm. */
int pattern_search(const Pattern *pattern, const char *text) _must_check_;
