#pragma once

/* Finds the usual causes of invalid YAML: leftovers from templates, merges, web pages and word
 * processors. The parser reports only the effect, often several lines later. */

#include <stdbool.h>
#include <stddef.h>

#define PLACEHOLDER_ADVICE "fill it in first (envsubst, helm template, …)"

typedef struct YamlCause {
        const char *message; /* "what is wrong; what to do" */
        unsigned line, column;
        bool is_everywhere; /* affects the whole file, so further errors are noise */
} YamlCause;

/* Finds the nearest cause at or above `line` (from 1) in the same document. Call it only after an
 * error, because valid text may contain the same characters. */
bool yaml_cause_find(const char *text, size_t size, unsigned line, YamlCause *ret);
/* Returns the likely cause of an invalid value, such as a template placeholder, or NULL. */
const char *value_cause(const char *value);
