#pragma once

/* The syntax of java.util.Properties. */

#include "part.h"

/* Appends a key or a value in ASCII, on one line. */
void mr_properties_escape(MrBuf *out, const char *text, bool is_key);
/* The last value of a repeated key wins. */
MrPairs mr_properties_read(MrArena *arena, const char *text);
/* The same for ISO 8859-1, in which Kafka and ZooKeeper read their files. The result is UTF-8. */
MrPairs mr_properties_read_latin1(MrArena *arena, const char *text);
/* Unescapes one value. Line breaks are kept. */
const char *mr_properties_value(MrArena *arena, const char *text);
/* The non-empty items of a list, without the spaces around them. `text` may be NULL. The caller
 * frees the list. */
MrTree *mr_properties_split(const char *text, char separator);
