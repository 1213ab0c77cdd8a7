#include "properties-read.h"

#include <string.h>

#define REPLACEMENT 0xFFFDU

static bool is_blank(char c) {
        return c == ' ' || c == '\t' || c == '\f';
}

static const char *skip_blanks(const char *at, const char *end) {
        while (at < end && is_blank(*at))
                at++;
        return at;
}

/* Joins continued lines, and returns the start of the next one. A comment gives an empty line. */
static const char *read_line(const char *at, const char *end, MrBuf *line) {
        for (bool continues = true; continues && at < end;) {
                const char *start = at = skip_blanks(at, end);
                for (continues = false; at < end && *at != '\n' && *at != '\r'; at++)
                        continues = *at == '\\' && !continues;
                if (line->size == 0 && start < at && (*start == '#' || *start == '!'))
                        continues = false;
                else
                        mr_buf_append(line, start, (size_t) (at - start) - continues);
                if (at < end)
                        at += end - at > 1 && at[0] == '\r' && at[1] == '\n' ? 2 : 1;
        }
        return at;
}

static void put_utf8(unsigned code, MrBuf *out) {
        static const unsigned leads[] = {0, 0xC0, 0xE0, 0xF0};

        if (code == 0 || (code >= 0xD800 && code < 0xE000))
                code = REPLACEMENT;
        unsigned rest = code < 0x80 ? 0 : code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
        mr_buf_putc(out, (char) (leads[rest] | code >> (6 * rest)));
        while (rest-- > 0)
                mr_buf_putc(out, (char) (0x80 | (code >> (6 * rest) & 0x3F)));
}

static bool read_unicode(const char *at, const char *end, unsigned *ret) {
        if (end - at < 6 || at[0] != '\\' || at[1] != 'u')
                return false;
        *ret = 0;
        for (size_t i = 2; i < 6; i++) {
                if (!at[i] || !strchr("0123456789abcdefABCDEF", at[i]))
                        return false;
                *ret = *ret * 16 + (unsigned) (at[i] & 0xF) + (at[i] > '9' ? 9 : 0);
        }
        return true;
}

static bool unescape(const char *at, const char *end, MrBuf *out) {
        static const char letters[] = "tnrf", controls[] = "\t\n\r\f";

        for (unsigned code, low; at < end; put_utf8(code, out)) {
                if (*at != '\\' || end - at < 2)
                        code = (unsigned char) *at++;
                else if (at[1] != 'u') {
                        const char *letter = strchr(letters, at[1]);
                        code = (unsigned char) (letter ? controls[letter - letters] : at[1]);
                        at += 2;
                } else if (!read_unicode(at, end, &code))
                        return false;
                else if (code >> 10 == 0x36 && read_unicode(at + 6, end, &low) &&
                         low >> 10 == 0x37) {
                        code = 0x10000 + ((code & 0x3FF) << 10) + (low & 0x3FF);
                        at += 12;
                } else
                        at += 6;
        }
        return true;
}

static bool read_pair(const char *start, const char *end, MrTree *map) {
        _cleanup_(mr_buf_wipe) MrBuf key = {}, value = {};
        const char *at = start;

        while (at < end && !is_blank(*at) && *at != '=' && *at != ':')
                at += *at == '\\' && end - at > 1 ? 2 : 1;
        const char *rest = skip_blanks(at, end);
        if (rest < end && (*rest == '=' || *rest == ':'))
                rest = skip_blanks(rest + 1, end);
        if (!unescape(start, at, &key) || !unescape(rest, end, &value))
                return false;
        mr_tree_set_string(map, mr_buf_text(&key), mr_buf_text(&value));
        return true;
}

MrTree *properties_parse(const char *text, size_t size) {
        _cleanup_(mr_tree_freep) MrTree *map = mr_tree_new_map();

        for (const char *at = text; at < text + size;) {
                _cleanup_(mr_buf_wipe) MrBuf line = {};
                at = read_line(at, text + size, &line);
                if (line.size > 0 && !read_pair(line.data, line.data + line.size, map))
                        return NULL;
        }
        return TAKE(map);
}

MrTree *properties_split(const char *text, char separator) {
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
