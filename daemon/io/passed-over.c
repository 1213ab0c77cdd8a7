#include "passed-over.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "alloc.h"
#include "buf.h"
#include "str.h"
#include "tree.h"

#define ROWS_MAX                                                                                   \
        200U /* further kinds share one row, because the rows are searched for each document */
#define KINDS_MAX 20U /* listed in one summary */
#define OTHERS "other document"

typedef struct PassedKind {
        char *kind, *source; /* owned */
        size_t n;
} PassedKind;

void passed_over_done(PassedOver *passed) {
        for (size_t i = 0; i < passed->n; i++) {
                free(passed->items[i].kind);
                free(passed->items[i].source);
        }
        free(passed->items);
        *passed = (PassedOver){};
}

void passed_over_add(PassedOver *passed, const char *kind, const char *source) {
        if (passed->n >= ROWS_MAX) {
                kind = OTHERS;
                source = NULL;
        }
        for (size_t i = 0; i < passed->n; i++)
                if (mr_streq(passed->items[i].kind, kind) &&
                    mr_streq(passed->items[i].source, source)) {
                        passed->items[i].n++;
                        return;
                }
        MR_GROW(passed->items, passed->n, passed->allocated);
        passed->items[passed->n++] = (PassedKind){mr_strdup(kind), mr_strdup(source), 1};
}

/* Kind names are untrusted input, so unusual ones are quoted. */
static void put_kind(const char *kind, size_t n, MrBuf *out) {
        const char *c = kind;

        while (isalnum((unsigned char) *c) || *c == ' ')
                c++;
        mr_buf_printf(out, "%s%zu ", out->size > 0 ? ", " : "", n);
        if (*c || strlen(kind) > 63)
                mr_text_quote(kind, out);
        else
                mr_buf_puts(out, kind);
}

static bool is_in(const char *source, const char *path) {
        if (!path || mr_streq(source, path))
                return true;
        return source && mr_starts_with(source, path) &&
               (mr_ends_with(path, "/") || source[strlen(path)] == '/');
}

static bool is_first(const PassedOver *passed, size_t i, const char *path) {
        for (size_t before = 0; before < i; before++)
                if (mr_streq(passed->items[before].kind, passed->items[i].kind) &&
                    is_in(passed->items[before].source, path))
                        return false;
        return true;
}

char *passed_over_text(const PassedOver *passed, const char *path) {
        size_t n_kinds = 0, n_rest = 0;
        MrBuf text = {};

        for (size_t i = 0; i < passed->n; i++) {
                size_t n = 0;
                if (!is_in(passed->items[i].source, path) || !is_first(passed, i, path))
                        continue;
                for (size_t k = i; k < passed->n; k++)
                        if (mr_streq(passed->items[k].kind, passed->items[i].kind) &&
                            is_in(passed->items[k].source, path))
                                n += passed->items[k].n;
                if (n_kinds++ < KINDS_MAX)
                        put_kind(passed->items[i].kind, n, &text);
                else
                        n_rest += n;
        }
        if (n_rest > 0)
                mr_buf_printf(&text, " and %zu of other kinds", n_rest);
        return n_kinds > 0 ? mr_buf_take(&text) : NULL;
}
