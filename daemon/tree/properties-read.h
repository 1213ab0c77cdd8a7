#pragma once

/* Reads the syntax of java.util.Properties. */

#include "sdk/tree.h"

/* Returns a map of strings in UTF-8, which the caller frees. The input is ISO 8859-1, as for Kafka
 * and ZooKeeper. The last of two equal keys wins. NULL: a Unicode escape is malformed. */
MrTree *properties_parse(const char *text, size_t size);
/* The non-empty items of a list, without the spaces around them. `text` may be NULL. The caller
 * frees the list. */
MrTree *properties_split(const char *text, char separator);
