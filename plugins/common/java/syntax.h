#pragma once

/* Finds the mistakes in a user's text for which Java would throw an exception. Where releases
 * differ, the text passes. A message never quotes the text, which may hold a password. */

#include "part.h"

/* What is wrong with a regular expression of java.util.regex, or NULL. `ret_groups` gets the
 * number of its capturing groups, and may be NULL. */
const char *syntax_check_regex(const char *text, unsigned *ret_groups);

/* The value of sasl.jaas.config. */
typedef struct JaasEntry {
        const char *problem; /* NULL: Kafka reads it */
        const char *module;  /* NULL: there is a problem, or a config provider has the text */
        MrPairs options;
} JaasEntry;

JaasEntry syntax_read_jaas(MrArena *arena, const char *text);

/* Whether a config provider or the platform fills in a part of the text. */
bool syntax_has_reference(const char *text);
