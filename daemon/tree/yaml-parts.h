#pragma once

/* Reads YAML and reports the errors of all its documents. */

#include "tree.h"

/* Like mr_yaml_read(), but on failure `ret` holds the documents that could be read. Use them only
 * to report their errors too. */
int read_yaml_parts(const char *text, size_t size, const char *source, MrTree **ret,
                    MrTree *warnings, MrError *err) _must_check_;
