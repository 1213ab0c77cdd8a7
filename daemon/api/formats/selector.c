#include <errno.h>
#include <string.h>

#include "api/formats/formats.h"
#include "sdk/str.h"

static bool skip(const char **text, const char *token) {
        *text += strspn(*text, " ");
        if (!mr_starts_with(*text, token))
                return false;
        *text += strlen(token);
        return true;
}

static MrTree *read_word(const char **text) {
        const char *word = *text + strspn(*text, " ");
        size_t n = strcspn(word, " ,=!()<>");

        *text = word + n;
        return mr_tree_new_string_n(word, n);
}

static bool read_set(const char **text, MrTree *term) {
        if (!skip(text, "("))
                return false;
        do
                mr_tree_append(mr_tree_need_list(term, "values"), read_word(text));
        while (skip(text, ","));
        return skip(text, ")");
}

static bool skip_negation(const char **text, const char *token, MrTree *term) {
        return skip(text, token) && mr_tree_set_bool(term, "negated", true);
}

static bool read_term(const char **text, MrTree *term) {
        bool is_absent = skip_negation(text, "!", term);

        if (mr_is_empty(mr_tree_string(mr_tree_set(term, "key", read_word(text)))))
                return false;
        if (is_absent)
                return true;
        if (skip(text, "in") || skip_negation(text, "notin", term))
                return read_set(text, term);
        if (skip(text, "==") || skip(text, "=") || skip_negation(text, "!=", term))
                mr_tree_append(mr_tree_need_list(term, "values"), read_word(text));
        return true;
}

int selector_terms_read(const char *text, MrTree **ret) {
        _cleanup_(mr_tree_freep) MrTree *terms = mr_tree_new_list();

        do
                if (!read_term(&text, mr_tree_append(terms, mr_tree_new_map())))
                        return -EINVAL;
        while (skip(&text, ",") && *text);
        if (*text)
                return -EINVAL;
        *ret = TAKE(terms);
        return 0;
}

bool selector_term_holds(const MrTree *term, const char *value) {
        const MrTree *values = mr_tree_get(term, "values");
        bool is_found = value && (!values || mr_tree_has_string(values, value));

        return is_found != mr_tree_get_bool(term, "negated", false);
}
