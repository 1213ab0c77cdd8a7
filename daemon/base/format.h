#pragma once

/* String formatting with a fast path for simple formats. */

#include <stdarg.h>
#include <stddef.h>

/* Like vsnprintf(3): writes at most `size` bytes to `text`, including the final NUL. Returns the
 * full length of the formatted string, which is `size` or more if it was truncated. The caller can
 * reuse `args`. Aborts when out of memory. */
size_t format_text(char *text, size_t size, const char *format, va_list args)
        __attribute__((format(printf, 3, 0)));
