#pragma once

#include <stdbool.h>

/* Whether `name` is `meant`, but for case and up to two typing errors. */
bool mr_is_spelled_like(const char *name, const char *meant);
/* Returns `candidate` if the option `name` is spelled like it, and more so than like `best`.
 * Otherwise it returns `best`, which may be NULL. */
const char *mr_nearer_option(const char *name, const char *best, const char *candidate);
/* Whether `text`, which may be NULL, is `word` in any case. */
bool mr_is_word(const char *text, const char *word);
