/* Writes Java properties. References ("@{…}") pass unchanged: they contain nothing that needs
 * escaping. */

#include "java-properties.h"

#include <ctype.h>
#include <stdbool.h>
#include <string.h>

#include "internal/utf8.h"
#include "str.h"

/* Java reads properties as Latin-1, so non-ASCII characters become UTF-16 escapes. Invalid UTF-8 is
 * treated as Latin-1. Returns the number of bytes consumed. */
static size_t append_unicode(MrBuf *out, const char *text) {
        uint16_t units[2];
        uint32_t c;
        const size_t size = mr_utf8_decode(text, strnlen(text, 4), &c),
                     n = mr_utf16_encode(size > 0 ? c : (unsigned char) *text, units);

        for (size_t i = 0; i < n; i++)
                mr_buf_printf(out, "\\u%04X", units[i]);
        return size > 0 ? size : 1;
}

static void append_escape(MrBuf *out, char c) {
        static const char from[] = "\n\r\t", to[] = "nrt";
        const char *known = strchr(from, c);

        mr_buf_putc(out, '\\');
        mr_buf_putc(out, known ? to[known - from] : c);
}

static bool needs_backslash(char c, bool is_key) {
        switch (c) {
        case '\n':
        case '\r':
        case '\t':
        case '\\':
                return true;
        case ' ':
        case '=':
        case ':':
        case '#':
        case '!':
                return is_key;
        default:
                return false;
        }
}

void mr_properties_escape(MrBuf *out, const char *text, bool is_key) {
        /* A leading blank of a value would be taken for the space after the equals sign. */
        if (*text == ' ' && !is_key)
                append_escape(out, *text++);
        while (*text) {
                size_t n = 0;
                while ((unsigned char) text[n] >= 0x20 && (unsigned char) text[n] < 0x7f &&
                       !needs_backslash(text[n], is_key))
                        n++;
                mr_buf_append(out, text, n);
                text += n;
                if (needs_backslash(*text, is_key))
                        append_escape(out, *text++);
                else if (*text)
                        text += append_unicode(out, text);
        }
}

static bool is_blank(char c) {
        return c == ' ' || c == '\t' || c == '\f';
}

static const char *skip_blanks(const char *text) {
        while (is_blank(*text))
                text++;
        return text;
}

/* A backslash before the end of a line joins the next one, without its indentation. */
static const char *skip_joint(const char *text) {
        while (text[0] == '\\' && (text[1] == '\n' || text[1] == '\r')) {
                text += text[1] == '\r' && text[2] == '\n' ? 3 : 2;
                text = skip_blanks(text);
        }
        return text;
}

/* Reads the digits after "\u". Returns a pointer past them. */
static const char *read_unit(const char *text, uint16_t *ret) {
        char digits[5] = "";

        for (size_t i = 0; i < 4 && isxdigit((unsigned char) *text); i++)
                digits[i] = *text++;
        *ret = (uint16_t) strtoul(digits, NULL, 16);
        return text;
}

/* Decodes the escape after a backslash. Returns a pointer past it. */
static const char *read_escape(const char *text, MrBuf *out) {
        static const char from[] = "tnrf", to[] = "\t\n\r\f";
        const char *known = *text ? strchr(from, *text) : NULL;
        uint16_t units[2] = {};

        if (*text != 'u') {
                if (*text)
                        mr_buf_putc(out, known ? to[known - from] : *text);
                return *text ? text + 1 : text;
        }
        text = read_unit(text + 1, &units[0]);
        const char *next = skip_joint(text),
                   *end = mr_starts_with(next, "\\u") ? read_unit(next + 2, &units[1]) : NULL;
        const bool is_pair = units[0] >> 10 == 0xD800 >> 10 && units[1] >> 10 == 0xDC00 >> 10;
        /* A zero would cut the text short. */
        (void) mr_utf16_decode(units, is_pair ? 2 : units[0] != 0, out);
        return is_pair ? end : text;
}

static bool is_end(char c) {
        return c == '\0' || c == '\n' || c == '\r';
}

/* Reads a key or a value, up to `stops` or the end of the line. */
static const char *read_half(const char *text, const char *stops, MrBuf *out) {
        for (;;) {
                text = skip_joint(text);
                if (is_end(*text) || strchr(stops, *text))
                        return text;
                if (*text == '\\')
                        text = read_escape(text + 1, out);
                else
                        mr_buf_putc(out, *text++);
        }
}

static const char *read_pair(MrArena *arena, const char *text, MrPairs *ret) {
        _cleanup_buf_ MrBuf key = {}, value = {};

        text = skip_blanks(skip_joint(read_half(text, "=: \t\f", &key)));
        if (*text == '=' || *text == ':')
                text = skip_blanks(skip_joint(text + 1));
        text = read_half(text, "", &value);
        mr_pairs_set(arena, ret, mr_arena_strdup(arena, mr_buf_text(&key)),
                     mr_arena_strdup(arena, mr_buf_text(&value)));
        return text;
}

MrPairs mr_properties_read(MrArena *arena, const char *text) {
        MrPairs pairs = {};

        while (*text) {
                text = skip_blanks(text);
                if (*text == '#' || *text == '!')
                        text += strcspn(text, "\r\n");
                else if (!is_end(*text))
                        text = read_pair(arena, text, &pairs);
                if (*text)
                        text++;
        }
        return pairs;
}

const char *mr_properties_value(MrArena *arena, const char *text) {
        _cleanup_buf_ MrBuf out = {};

        for (text = skip_blanks(text); *(text = skip_joint(text));)
                if (*text == '\\')
                        text = read_escape(text + 1, &out);
                else
                        mr_buf_putc(&out, *text++);
        return mr_arena_strdup(arena, mr_buf_text(&out));
}

MrPairs mr_properties_read_latin1(MrArena *arena, const char *text) {
        _cleanup_(mr_buf_wipe) MrBuf utf8 = {};

        for (; *text; text++)
                (void) mr_utf16_decode(&(uint16_t){(unsigned char) *text}, 1, &utf8);
        return mr_properties_read(arena, mr_buf_text(&utf8));
}

MrTree *mr_properties_split(const char *text, char separator) {
        MrTree *list = mr_tree_new_list();

        for (const char *at = text, *next; at; at = next) {
                const char *end = strchr(at, separator) ?: at + strlen(at);
                next = *end ? end + 1 : NULL;
                while (at < end && (unsigned char) *at <= ' ')
                        at++;
                while (at < end && (unsigned char) end[-1] <= ' ')
                        end--;
                if (at < end)
                        mr_tree_append(list, mr_tree_new_string_n(at, (size_t) (end - at)));
        }
        return list;
}
