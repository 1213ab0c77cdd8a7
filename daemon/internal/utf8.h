#pragma once

/* UTF-8 and UTF-16, by libunistring. Pure. */

#include <stdint.h>

#include "sdk/buf.h"

/* Returns the length of the first character, or 0 if the bytes are not UTF-8. `size` is not 0. */
size_t mr_utf8_decode(const char *text, size_t size, uint32_t *ret);
bool mr_utf8_is_valid(const char *text, size_t size);
/* The length of at most `most` bytes of the text, up to a whole character. */
size_t mr_utf8_fit(const char *text, size_t most);
/* The columns that the text takes on a terminal. */
size_t mr_utf8_width(const char *text);
/* Replaces each byte of a control character by "?", so that the text cannot control a terminal.
 * Returns `text`, which may be NULL. */
char *mr_utf8_make_printable(char *text);

/* Returns the number of UTF-16 units that the character needs, 1 or 2. */
size_t mr_utf16_encode(uint32_t c, uint16_t ret[2]);
/* Appends `n` units as UTF-8. Half of a pair becomes U+FFFD, and makes the result false. */
bool mr_utf16_decode(const uint16_t *units, size_t n, MrBuf *out);
/* Converts a file that is valid UTF-16 with a byte order mark, as Windows PowerShell writes it and
 * kubectl reads it. Any other content stays. */
void mr_utf16_convert_file(MrBuf *content);
