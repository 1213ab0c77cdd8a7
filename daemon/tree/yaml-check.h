#pragma once

/* Error messages for invalid YAML: the position, the problem and the fix. This module also runs the
 * checks that apply to any text file, before parsing. */

#include <stdbool.h>
#include <stddef.h>
#include <yaml.h>

#include "error.h"

/* Size, encoding and control characters. */
int text_check(const char *text, size_t size, MrError *err) _must_check_;
/* Explain why the parser stopped. */
bool yaml_is_unclosed(const yaml_parser_t *parser); /* a quote or bracket, opened at context_mark */
const char *yaml_advice(const yaml_parser_t *parser, const char *text, size_t size);
