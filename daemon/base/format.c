/* Planning one cluster formats two thousand names and lines, and vsnprintf() took a fifth of that
 * time. Nearly all formats use only plain strings and integers, which this file handles. Other
 * formats fall back to vsnprintf(). */

#include "format.h"

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

typedef struct Target {
        char *text;
        size_t size, length; /* `length` keeps counting beyond `size` */
} Target;

static void put(Target *target, const char *s, size_t n) {
        if (target->length < target->size) {
                size_t room = target->size - target->length;
                memcpy(target->text + target->length, s, n < room ? n : room);
        }
        target->length += n;
}

static void put_unsigned(Target *target, unsigned long long value) {
        char digits[20]; /* enough for 2^64 - 1 */
        size_t at = sizeof(digits);

        do
                digits[--at] = (char) ('0' + value % 10);
        while ((value /= 10) > 0);
        put(target, digits + at, sizeof(digits) - at);
}

static void put_signed(Target *target, long long value) {
        if (value < 0)
                put(target, "-", 1);
        put_unsigned(target, value < 0 ? -(unsigned long long) value : (unsigned long long) value);
}

static bool put_string(Target *target, const char *s) {
        if (s)
                put(target, s, strlen(s));
        return s;
}

static bool put_start(Target *target, int n, const char *s) {
        if (n >= 0 && s)
                put(target, s, strnlen(s, (size_t) n));
        return n >= 0 && s;
}

static size_t convert_long(Target *target, const char *conversion, va_list *args) {
        if (strncmp(conversion, "ld", 2) == 0)
                put_signed(target, va_arg(*args, long));
        else if (strncmp(conversion, "zu", 2) == 0)
                put_unsigned(target, va_arg(*args, size_t));
        else if (strncmp(conversion, "lld", 3) == 0)
                put_signed(target, va_arg(*args, long long));
        else
                return 0;
        return conversion[1] == 'l' ? 3 : 2;
}

/* Formats the conversion after a '%'. Returns its length, or 0 if it is not supported. */
static size_t convert(Target *target, const char *conversion, va_list *args) {
        int n;

        switch (conversion[0]) {
        case 's':
                return put_string(target, va_arg(*args, const char *));
        case '.':
                if (conversion[1] != '*' || conversion[2] != 's')
                        return 0;
                n = va_arg(*args, int);
                return put_start(target, n, va_arg(*args, const char *)) ? 3 : 0;
        case 'd':
                put_signed(target, va_arg(*args, int));
                return 1;
        case 'u':
                put_unsigned(target, va_arg(*args, unsigned));
                return 1;
        default:
                return convert_long(target, conversion, args);
        }
}

static bool format_simple(Target *target, const char *format, va_list args) {
        va_list rest;
        bool is_simple = true;

        va_copy(rest, args);
        while (is_simple && *format) {
                const char *percent = strchrnul(format, '%');
                put(target, format, (size_t) (percent - format));
                format = percent;
                if (*percent) {
                        size_t n = convert(target, percent + 1, &rest);
                        is_simple = n > 0;
                        format += 1 + n;
                }
        }
        va_end(rest);
        return is_simple;
}

size_t format_text(char *text, size_t size, const char *format, va_list args) {
        Target target = {.text = text, .size = size};
        va_list copy;

        if (format_simple(&target, format, args)) {
                if (size > 0)
                        text[target.length < size ? target.length : size - 1] = '\0';
                return target.length;
        }
        va_copy(copy, args);
        int n = vsnprintf(text, size, format, copy);
        va_end(copy);
        if (n < 0)
                abort();
        return (size_t) n;
}
