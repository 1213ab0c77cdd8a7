#include "base/pattern.h"

#define PCRE2_CODE_UNIT_WIDTH 8
#include <errno.h>
#include <pcre2.h>
#include <stdatomic.h>
#include <string.h>

#include "sdk/alloc.h"
#include "sdk/str.h"
#include "sdk/user-pattern.h"

#define LENGTH_MAX 4096U
#define HEAP_MAX_KIB (32U * 1024)
#define STEPS_MAX 1000000U    /* some milliseconds */
#define STEPS_OF_NAME 100000U /* a pass may match thousands of names */
#define STEPS_A_BYTE 100U
#define SLOTS 1021U /* a prime */

/* A line break is a character like any other. */
#define ANY (PCRE2_DOTALL | PCRE2_DOLLAR_ENDONLY)
#define WHOLE (PCRE2_ANCHORED | PCRE2_ENDANCHORED)
#define OF_USER (ANY | PCRE2_UTF | PCRE2_MATCH_INVALID_UTF | PCRE2_NEVER_BACKSLASH_C)

DEFINE_CLEANUP(pcre2_code *, pcre2_code_free);
DEFINE_CLEANUP(pcre2_match_data *, pcre2_match_data_free);
DEFINE_CLEANUP(pcre2_match_context *, pcre2_match_context_free);

struct Pattern {
        pcre2_code *code;
        bool is_whole;
};

static int refuse(const char *why, MrError *err) {
        return mr_fail(err, MR_INVALID, NULL, "cannot use the regular expression: %s", why);
}

static int compile(const char *text, uint32_t options, pcre2_code **ret, MrError *err) {
        PCRE2_UCHAR why[128];
        PCRE2_SIZE offset;
        int error;

        *ret = pcre2_compile((PCRE2_SPTR) text, PCRE2_ZERO_TERMINATED, options, &error, &offset,
                             NULL);
        if (*ret)
                return 0;
        (void) pcre2_get_error_message(error, why, sizeof(why));
        return refuse(error == PCRE2_ERROR_QUANTIFIER_INVALID
                              ? "a repeat has nothing before it; write .* for any text"
                              : (const char *) why,
                      err);
}

static int match(const pcre2_code *code, const char *text, size_t steps) {
        _cleanup_(pcre2_match_data_freep) pcre2_match_data *data = pcre2_match_data_create(1, NULL);
        _cleanup_(pcre2_match_context_freep) pcre2_match_context *limits =
                pcre2_match_context_create(NULL);

        if (!data || !limits)
                abort();
        (void) pcre2_set_match_limit(limits, steps < UINT32_MAX ? (uint32_t) steps : UINT32_MAX);
        (void) pcre2_set_heap_limit(limits, HEAP_MAX_KIB);
        int r = pcre2_match(code, (PCRE2_SPTR) text, PCRE2_ZERO_TERMINATED, 0, 0, data, limits);
        return r >= 0 ? 1 : r == PCRE2_ERROR_NOMATCH ? 0 : -E2BIG;
}

typedef struct Kept {
        pcre2_code *code;
        char text[];
} Kept;

/* Compiling takes far longer than matching, so each pattern is kept in the slot of its hash. A
 * thread takes it out of there while it matches, so no lock is needed. */
static _Atomic(Kept *) slots[SLOTS];

static _Atomic(Kept *) *slot_of(const char *pattern) {
        size_t hash = 0;

        for (const char *c = pattern; *c; c++)
                hash = hash * 31 + (unsigned char) *c;
        return &slots[hash % SLOTS];
}

static Kept *kept_new(const char *pattern) {
        const size_t size = strlen(pattern) + 1;
        Kept *kept = mr_malloc(sizeof(Kept) + size);

        memcpy(kept->text, pattern, size);
        if (compile(pattern, ANY | WHOLE, &kept->code, NULL) < 0)
                abort();
        return kept;
}

static void kept_free(Kept *kept) {
        if (kept)
                pcre2_code_free(kept->code);
        free(kept);
}

/* Our own patterns take a few steps for each byte, so only a text that was made for it reaches the
 * limit. */
bool mr_matches(const char *s, const char *pattern) {
        _Atomic(Kept *) *slot = slot_of(pattern);
        Kept *kept = atomic_exchange(slot, NULL);

        if (!kept || !mr_streq(kept->text, pattern)) {
                kept_free(kept);
                kept = kept_new(pattern);
        }
        const bool matches = match(kept->code, s, STEPS_MAX + STEPS_A_BYTE * strlen(s)) > 0;
        kept_free(atomic_exchange(slot, kept));
        return matches;
}

/* Java and Go take the hyphen of [\w-.] for itself. PCRE2 refuses it, and has no option for it. */
static char *escape_hyphens(const char *text) {
        MrBuf out = {};

        for (size_t n; *text; text += n) {
                n = text[0] == '\\' && text[1] ? 2 : 1;
                mr_buf_append(&out, text, n);
                if (n == 2 && strchr("dswDSW", text[1]) && text[2] == '-')
                        mr_buf_putc(&out, '\\');
        }
        return mr_buf_take(&out);
}

static int pattern_make(const char *text, bool is_whole, Pattern **ret, MrError *err) {
        _cleanup_(pattern_freep) Pattern *pattern = mr_new(Pattern, 1);

        if (strlen(text) > LENGTH_MAX)
                return refuse("it is too large", err);
        /* PCRE2 would take [a-z&&[^b]] without an error, and match other names than Java. */
        if (is_whole && mr_matches(text, "(\\\\.|[^\\\\])*\\[(\\\\.|[^]\\\\])*(&&|\\[[^:]).*"))
                return refuse("[ ] contains && or another [; write the characters out", err);
        _cleanup_free_ char *escaped = escape_hyphens(text);
        int r = compile(escaped, OF_USER | (is_whole ? WHOLE : 0), &pattern->code, err);
        if (r < 0)
                return r;
        pattern->is_whole = is_whole;
        *ret = TAKE(pattern);
        return 0;
}

int pattern_new(const char *text, Pattern **ret, MrError *err) {
        return pattern_make(text, false, ret, err);
}

int pattern_new_whole(const char *text, Pattern **ret, MrError *err) {
        return pattern_make(text, true, ret, err);
}

Pattern *pattern_free(Pattern *pattern) {
        if (pattern)
                pcre2_code_free(pattern->code);
        free(pattern);
        return NULL;
}

/* PCRE2 counts anew at each position where a match may start. */
int pattern_search(const Pattern *pattern, const char *text) {
        return match(pattern->code, text,
                     pattern->is_whole ? STEPS_OF_NAME : STEPS_MAX / (strlen(text) + 1));
}

int mr_pattern_match(const char *pattern, const char *text, MrError *err) {
        _cleanup_(pattern_freep) Pattern *compiled = NULL;

        int r = pattern_new_whole(pattern, &compiled, err);
        if (!compiled)
                return r;
        r = pattern_search(compiled, text);
        return r < 0 ? refuse("a match takes too many steps; avoid nested repeats", err) : r;
}
