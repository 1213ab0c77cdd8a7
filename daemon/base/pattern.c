/* Compiles a pattern to a program, and runs all of its paths side by side (Thompson's method). */

#include "base/pattern.h"

#include <string.h>

#include "sdk/alloc.h"
#include "sdk/str.h"
#include "sdk/user-pattern.h"

#define STEPS_MAX 4096
#define DEPTH_MAX 32U
#define UNBOUNDED (-1)
#define DIGITS "0123456789"
#define WORD DIGITS "_abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

typedef enum Operation { STEP_BYTE, STEP_FORK, STEP_JUMP, STEP_START, STEP_END } Operation;

typedef struct Step {
        Operation operation;
        int offset;        /* of a fork or jump; relative, so that steps can be copied */
        uint8_t bytes[32]; /* the set that STEP_BYTE accepts */
} Step;

struct Pattern {
        Step *steps;
        int n, allocated;
};

typedef struct Parser {
        Pattern *pattern;
        const char *at, *error;
        bool ignores_case;
        unsigned depth;
} Parser;

static void parse_alternatives(Parser *parser);

static void refuse(Parser *parser, const char *why) {
        if (!parser->error)
                parser->error = why;
        parser->at = "";
}

static bool take(Parser *parser, const char *text) {
        if (!mr_starts_with(parser->at, text))
                return false;
        parser->at += strlen(text);
        return true;
}

static void insert(Parser *parser, int at, Step step) {
        Pattern *pattern = parser->pattern;

        if (pattern->n >= STEPS_MAX)
                return refuse(parser, "it is too large");
        MR_GROW(pattern->steps, pattern->n, pattern->allocated);
        memmove(pattern->steps + at + 1, pattern->steps + at,
                (size_t) (pattern->n++ - at) * sizeof(Step));
        pattern->steps[at] = step;
}

static void append(Parser *parser, Step step) {
        insert(parser, parser->pattern->n, step);
}

static void add_range(const Parser *parser, Step *step, int first, int last) {
        for (int c = first; c >= 0 && c <= last; c++) {
                int lower = c | 0x20;
                step->bytes[c / 8] |= 1U << (c % 8);
                if (parser->ignores_case && lower >= 'a' && lower <= 'z')
                        step->bytes[(c ^ 0x20) / 8] |= 1U << (c % 8);
        }
}

static void invert(Step *step) {
        for (size_t i = 0; i < sizeof(step->bytes); i++)
                step->bytes[i] = (uint8_t) ~step->bytes[i];
}

/* Adds one byte or an escaped class to the step. Returns the byte, or -1 for a class. */
static int parse_byte(Parser *parser, Step *step) {
        bool is_escaped = take(parser, "\\");
        int c = (unsigned char) *parser->at, lower = c | 0x20;
        const char *class = lower == 'd'   ? DIGITS
                            : lower == 'w' ? WORD
                            : lower == 's' ? " \t\n\f\r"
                                           : NULL;

        if (c == 0) {
                refuse(parser, "it ends inside [ ] or after \\");
                return -1;
        }
        parser->at++;
        if (!is_escaped || c == '_' || !strchr(WORD, c)) {
                add_range(parser, step, c, c);
                return c;
        }
        if (!class)
                refuse(parser, "only the escapes \\d \\w \\s \\D \\W \\S \\A \\z are supported");
        for (int other = 1; class && other <= UINT8_MAX; other++)
                if ((strchr(class, other) != NULL) == (c == lower))
                        add_range(parser, step, other, other);
        return -1;
}

static void parse_set(Parser *parser, Step *step) {
        bool is_inverted = take(parser, "^");

        do {
                if (take(parser, "[:"))
                        refuse(parser,
                               "named classes are not supported; write a range such as a-z");
                int first = parse_byte(parser, step);
                if (first < 0 || mr_starts_with(parser->at, "-]") || !take(parser, "-"))
                        continue;
                int last = parse_byte(parser, step);
                if (last < first)
                        refuse(parser, "a range ends before it starts");
                add_range(parser, step, first, last);
        } while (!parser->error && !take(parser, "]"));
        if (is_inverted)
                invert(step);
}

static void parse_group(Parser *parser) {
        if (!take(parser, "?:") && take(parser, "?"))
                return refuse(parser, "only (?: ) and a leading (?i) may start with (?");
        if (++parser->depth > DEPTH_MAX)
                return refuse(parser, "it is nested too deeply");
        parse_alternatives(parser);
        parser->depth--;
        if (!take(parser, ")"))
                refuse(parser, "a ) is missing");
}

static void parse_atom(Parser *parser) {
        Step step = {STEP_BYTE};

        if (take(parser, "("))
                return parse_group(parser);
        if (strchr("*+?", *parser->at))
                return refuse(parser, "a repeat has nothing before it; write .* for any text");
        if (take(parser, "^") || take(parser, "\\A"))
                step.operation = STEP_START;
        else if (take(parser, "$") || take(parser, "\\z"))
                step.operation = STEP_END;
        else if (take(parser, "."))
                invert(&step);
        else if (take(parser, "["))
                parse_set(parser, &step);
        else
                (void) parse_byte(parser, &step);
        append(parser, step);
}

static int parse_count(Parser *parser) {
        size_t n = strspn(parser->at, DIGITS);
        int count = n == 0 ? UNBOUNDED : n > 4 ? STEPS_MAX + 1 : atoi(parser->at);

        parser->at += n;
        return count;
}

static bool parse_bounds(Parser *parser, int *ret_min, int *ret_max) {
        *ret_min = *parser->at == '+';
        *ret_max = *parser->at == '?' ? 1 : UNBOUNDED;
        if (take(parser, "*") || take(parser, "+") || take(parser, "?"))
                return true;
        if (*parser->at != '{' || strspn(parser->at + 1, DIGITS) == 0)
                return false;
        parser->at++;
        *ret_min = parse_count(parser);
        *ret_max = take(parser, ",") ? parse_count(parser) : *ret_min;
        if (!take(parser, "}") || (*ret_max != UNBOUNDED && *ret_max < *ret_min))
                refuse(parser, "a count must look like {2}, {2,} or {2,5}");
        return !parser->error;
}

/* Replaces the steps from `start` on by copies of them. */
static void repeat(Parser *parser, int start, int min, int max) {
        int n = parser->pattern->n - start;

        if (n == 0)
                return;
        _cleanup_free_ Step *body = mr_new(Step, n);
        memcpy(body, parser->pattern->steps + start, (size_t) n * sizeof(Step));
        parser->pattern->n = start;
        for (int i = 0; !parser->error && i < (max == UNBOUNDED ? min + 1 : max); i++) {
                if (i >= min)
                        append(parser, (Step){STEP_FORK, n + (max == UNBOUNDED ? 2 : 1)});
                for (int k = 0; k < n; k++)
                        append(parser, body[k]);
        }
        if (max == UNBOUNDED)
                append(parser, (Step){STEP_JUMP, -n - 1});
}

static void parse_sequence(Parser *parser) {
        while (*parser->at && !strchr("|)", *parser->at)) {
                int start = parser->pattern->n, min, max;
                parse_atom(parser);
                if (!parse_bounds(parser, &min, &max))
                        continue;
                (void) take(parser, "?"); /* a lazy repeat matches the same texts */
                repeat(parser, start, min, max);
        }
}

static void parse_alternatives(Parser *parser) {
        int start = parser->pattern->n;

        parse_sequence(parser);
        while (take(parser, "|")) {
                int middle = parser->pattern->n;
                parse_sequence(parser);
                insert(parser, middle, (Step){STEP_JUMP, parser->pattern->n - middle + 1});
                insert(parser, start, (Step){STEP_FORK, middle - start + 2});
        }
}

int pattern_new(const char *text, Pattern **ret, MrError *err) {
        _cleanup_(pattern_freep) Pattern *pattern = mr_new(Pattern, 1);
        Parser parser = {.pattern = pattern, .at = text};

        if (strlen(text) > STEPS_MAX)
                refuse(&parser, "it is too large");
        parser.ignores_case = take(&parser, "(?i)");
        parse_alternatives(&parser);
        if (*parser.at)
                refuse(&parser, "a ( is missing");
        if (parser.error)
                return mr_fail(err, MR_INVALID, NULL, "cannot use the regular expression: %s",
                               parser.error);
        *ret = TAKE(pattern);
        return 0;
}

int pattern_new_whole(const char *text, Pattern **ret, MrError *err) {
        _cleanup_(pattern_freep) Pattern *alone = NULL;
        int flags = mr_starts_with(text, "(?i)") ? (int) strlen("(?i)") : 0;
        _cleanup_free_ char *whole = mr_strf("%.*s^(?:%s)$", flags, text, text + flags);

        /* The added parentheses could hide a fault, as in "a)(b". */
        int r = pattern_new(text, &alone, err);
        return r < 0 ? r : pattern_new(whole, ret, err);
}

Pattern *pattern_free(Pattern *pattern) {
        if (pattern)
                free(pattern->steps);
        free(pattern);
        return NULL;
}

/* Marks step `i` and all that follow from it without reading a byte. */
static void reach(const Pattern *pattern, bool *reached, int i, bool is_start, bool is_end) {
        while (!reached[i]) {
                reached[i] = true;
                if (i == pattern->n)
                        return;
                const Step *step = &pattern->steps[i];
                if (step->operation == STEP_FORK)
                        reach(pattern, reached, i + 1, is_start, is_end);
                if (step->operation == STEP_FORK || step->operation == STEP_JUMP)
                        i += step->offset;
                else if ((step->operation == STEP_START && is_start) ||
                         (step->operation == STEP_END && is_end))
                        i++;
        }
}

bool pattern_search(const Pattern *pattern, const char *text) {
        size_t size = (size_t) pattern->n + 1;
        _cleanup_free_ bool *reached = mr_new(bool, size), *before = mr_new(bool, size);

        reach(pattern, reached, 0, true, !*text);
        while (*text && !reached[pattern->n]) {
                unsigned char c = (unsigned char) *text++;
                memcpy(before, reached, size);
                memset(reached, 0, size);
                for (int i = 0; i < pattern->n; i++)
                        if (before[i] && pattern->steps[i].bytes[c / 8] & 1U << (c % 8))
                                reach(pattern, reached, i + 1, false, !*text);
                reach(pattern, reached, 0, false, !*text);
        }
        return reached[pattern->n];
}

int mr_pattern_match(const char *pattern, const char *text, MrError *err) {
        _cleanup_(pattern_freep) Pattern *compiled = NULL;

        int r = pattern_new_whole(pattern, &compiled, err);
        return compiled ? pattern_search(compiled, text) : r;
}
