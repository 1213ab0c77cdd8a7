#pragma once

/* Placeholders that a template tool should have filled in. */

#include "tree.h"

/* Any template's, as a regular expression. Some belong to the software instead. */
#define UNFILLED_PATTERN                                                                           \
        "\\$\\{[^{}]+\\}|\\$\\([^()]+\\)|\\{\\{[^{}]+\\}\\}|\\$[A-Z][A-Z0-9_]+|__[A-Z][A-Z_]*__|"  \
        "<[A-Za-z%][^<>]*>"

/* Whether this is a text with such a placeholder. */
bool document_has_placeholder(const MrTree *value);
/* Appends a document's warning for each text of `spec` that has one. */
void unfilled_warn(const MrTree *spec, MrTree *warnings);
