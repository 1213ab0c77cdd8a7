#include "yaml-cause.h"

#include <ctype.h>
#include <string.h>

#include "alloc.h"
#include "str.h"

#define TEMPLATE "this is a template; render it first (helm template, or the program it belongs to)"
#define PLACEHOLDER "a placeholder of a template; " PLACEHOLDER_ADVICE
#define MERGE                                                                                      \
        "a merge that git left open; keep one side, and remove the lines of <<<<<<<, ======= and " \
        ">>>>>>>"
#define FENCE "a fence of Markdown; remove the line of ``` around the text"
#define SHELL "a line for the shell; remove it, here and at the end of the text"
#define WEB_PAGE "this is a web page; download the file itself, which GitHub calls \"raw\""
#define SEPARATOR "this does not separate two documents; write a line of three hyphens: ---"

/* Characters that look like others, each in UTF-8. */
static const struct {
        const char *character, *message;
} lookalikes[] = {
        {"\xc2\xa0", "a no-break space, which looks like a usual one; replace it"},
        {"\xe2\x80\x82", "an en space, which looks like a usual one; replace it"},
        {"\xe2\x80\x83", "an em space, which looks like a usual one; replace it"},
        {"\xe2\x80\x89", "a thin space, which looks like a usual one; replace it"},
        {"\xe2\x80\x87", "a figure space, which looks like a usual one; replace it"},
        {"\xe2\x80\xaf", "a narrow no-break space, which looks like a usual one; replace it"},
        {"\xe3\x80\x80", "an ideographic space, which looks like usual ones; replace it"},
        {"\xe2\x80\x8b", "a zero-width space, which cannot be seen; remove it"},
        {"\xef\xbb\xbf", "a byte order mark, which cannot be seen; remove it"},
        {"\xe2\x80\x9c", "a curly quote (\xe2\x80\x9c); write straight ones (\")"},
        {"\xe2\x80\x9d", "a curly quote (\xe2\x80\x9d); write straight ones (\")"},
        {"\xe2\x80\x9e", "a curly quote (\xe2\x80\x9e); write straight ones (\")"},
        {"\xe2\x80\x98", "a curly quote (\xe2\x80\x98); write straight ones (')"},
        {"\xe2\x80\x99", "a curly quote (\xe2\x80\x99); write straight ones (')"},
        {"\xe2\x80\x93", "a dash (\xe2\x80\x93), which looks like a hyphen; write -"},
        {"\xe2\x80\x94", "a dash (\xe2\x80\x94), which looks like hyphens; write - or ---"},
};

#define WIDE "a wide character, as Chinese and Japanese keyboards write it; write the usual one"

/* U+FF01 to U+FF5E are the full-width forms of ASCII. */
static bool is_wide(const char *c, size_t n) {
        return n >= 3 && c[0] == '\xef' && (c[1] == '\xbc' || c[1] == '\xbd') &&
               !(c[1] == '\xbc' && c[2] == '\x80') &&
               !(c[1] == '\xbd' && (unsigned char) c[2] > 0x9e);
}

static const char *lookalike_at(const char *c, size_t n) {
        if (is_wide(c, n))
                return WIDE;
        for (size_t i = 0; i < MR_ELEMENTS(lookalikes); i++) {
                size_t size = strlen(lookalikes[i].character);
                if (size <= n && memcmp(c, lookalikes[i].character, size) == 0)
                        return lookalikes[i].message;
        }
        return NULL;
}

typedef struct Line {
        const char *text;
        size_t n, indent; /* without the end of the line */
} Line;

static bool begins(const Line *line, const char *prefix) {
        size_t size = strlen(prefix);

        return line->n - line->indent >= size &&
               memcmp(line->text + line->indent, prefix, size) == 0;
}

/* Whether a line has only hyphens but is not a valid "---" document separator. */
static bool is_bad_separator(const Line *line) {
        size_t n = line->indent;

        while (n < line->n && line->text[n] == '-')
                n++;
        size_t hyphens = n - line->indent;
        return n == line->n && hyphens > 1 && (hyphens != 3 || line->indent > 0);
}

/* Whether a key or value may start here: at the start of a line, or after a colon, hyphen, bracket
 * or comma. */
static bool begins_value(const Line *line, size_t at) {
        size_t before = at;

        while (before > 0 && line->text[before - 1] == ' ')
                before--;
        return before == 0 || strchr(":-[{,", line->text[before - 1]);
}

/* ${NAME} is a valid string except inside braces, so it counts only in the line of the error. */
static bool opens_template(const char *c, size_t n, bool has_error) {
        static const char *const openings[] = {"{{", "{%", "<%", "${"};

        for (size_t i = 0; n > 1 && i < MR_ELEMENTS(openings) - !has_error; i++)
                if (memcmp(c, openings[i], 2) == 0)
                        return true;
        return false;
}

/* These characters are valid inside values. There they count as the cause only if the error is in
 * the same line. */
static bool find_in_line(const Line *line, bool has_error, YamlCause *ret) {
        for (size_t i = line->indent; i < line->n; i++) {
                const char *c = line->text + i;
                bool is_template = opens_template(c, line->n - i, has_error);
                if (!is_template && ((unsigned char) *c < 0x80 || (i > line->indent && !has_error)))
                        continue;
                if (!begins_value(line, i))
                        continue;
                ret->message = is_template ? TEMPLATE : lookalike_at(c, line->n - i);
                ret->column = (unsigned) i + 1;
                ret->is_everywhere = is_template;
                if (ret->message)
                        return true;
        }
        return false;
}

/* "kind:" needs a usual colon and a usual space. The parser misses them only in the next line. */
static bool find_after_key(const Line *line, YamlCause *ret) {
        size_t i = line->indent + (begins(line, "- ") ? 2 : 0), start = i;

        while (i < line->n &&
               (isalnum((unsigned char) line->text[i]) || strchr("._/-", line->text[i])))
                i++;
        if (i == start || i == line->n)
                return false;
        i += line->text[i] == ':';
        ret->message = lookalike_at(line->text + i, line->n - i);
        ret->column = (unsigned) i + 1;
        return ret->message;
}

static bool line_cause(const Line *line, bool is_first, bool has_error, YamlCause *ret) {
        static const struct {
                const char *prefix, *message;
                bool is_everywhere, is_only_first;
        } prefixes[] = {
                {"```", FENCE, true, false},         {"~~~", FENCE, true, false},
                {"<<<<<<<", MERGE, true, false},     {"=======", MERGE, true, false},
                {">>>>>>>", MERGE, true, false},     {"|||||||", MERGE, true, false},
                {"cat <<", SHELL, true, false},      {"$ ", SHELL, true, true},
                {"kubectl ", SHELL, true, true},     {"<!DOCTYPE", WEB_PAGE, true, true},
                {"<!doctype", WEB_PAGE, true, true}, {"<html", WEB_PAGE, true, true},
        };

        *ret = (YamlCause){.column = (unsigned) line->indent + 1};
        for (size_t i = 0; i < MR_ELEMENTS(prefixes) && !ret->message; i++)
                if (begins(line, prefixes[i].prefix) && (is_first || !prefixes[i].is_only_first)) {
                        ret->message = prefixes[i].message;
                        ret->is_everywhere = prefixes[i].is_everywhere;
                }
        if (!ret->message && line->n == 3 && begins(line, "EOF"))
                ret->message = SHELL;
        if (!ret->message && is_bad_separator(line))
                ret->message = SEPARATOR;
        return ret->message || find_in_line(line, has_error, ret) || find_after_key(line, ret);
}

/* Whether the line opens a block scalar: "key: |", "- >-2". */
static bool opens_text(const Line *line) {
        size_t n = line->n;

        while (n > 0 && strchr("+-123456789 ", line->text[n - 1]))
                n--;
        return n > 0 && (line->text[n - 1] == '|' || line->text[n - 1] == '>') &&
               begins_value(line, n - 1);
}

static Line line_at(const char *text, const char *end) {
        const char *newline = memchr(text, '\n', (size_t) (end - text));
        Line line = {.text = text, .n = (size_t) ((newline ? newline : end) - text)};

        while (line.n > 0 && strchr("\r ", text[line.n - 1]))
                line.n--;
        while (line.indent < line.n && text[line.indent] == ' ')
                line.indent++;
        return line;
}

bool yaml_cause_find(const char *text, size_t size, unsigned line_number, YamlCause *ret) {
        const char *end = text + size;
        size_t text_indent = SIZE_MAX; /* of the block scalar's first line; SIZE_MAX: none */
        bool is_found = false, is_first = true;

        for (unsigned number = 1; number <= line_number && text < end; number++) {
                Line line = line_at(text, end);
                YamlCause cause;
                const char *newline = memchr(text, '\n', (size_t) (end - text));
                text = newline ? newline + 1 : end;
                if (line.n == line.indent || (text_indent != SIZE_MAX && line.indent > text_indent))
                        continue;
                text_indent = opens_text(&line) ? line.indent : SIZE_MAX;
                if (line.text[line.indent] == '#')
                        continue;
                if (line.indent == 0 && line.n >= 3 && memcmp(line.text, "---", 3) == 0 &&
                    (line.n == 3 || line.text[3] == ' ')) {
                        is_found = false;
                        continue;
                }
                if (line_cause(&line, is_first, number == line_number, &cause)) {
                        cause.line = number;
                        *ret = cause;
                        is_found = true;
                }
                is_first = false;
        }
        return is_found;
}

const char *value_cause(const char *value) {
        static const char *const placeholders[] = {"${", "$(", "{{", "{%", "<%"};

        for (size_t i = 0; i < MR_ELEMENTS(placeholders); i++)
                if (strstr(value, placeholders[i]))
                        return PLACEHOLDER;
        for (const char *c = value; *c; c++) {
                const char *message = (unsigned char) *c < 0x80 ? NULL : lookalike_at(c, strlen(c));
                if (message)
                        return message;
        }
        size_t n = strlen(value), word = strcspn(value, "\r\n");
        if (word > 0 && word < n && !value[word + strspn(value + word, "\r\n")])
                return "a line break at its end; remove it, or write >- in place of > or |";
        if (word == n && strspn(value, " \t") < n &&
            (isblank((unsigned char) *value) || isblank((unsigned char) value[n - 1])))
                return "a space at its start or end; remove it";
        return NULL;
}
