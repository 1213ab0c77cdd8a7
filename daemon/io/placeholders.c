#include "placeholders.h"

#include <ctype.h>
#include <regex.h>
#include <string.h>

#include "model/unfilled.h"
#include "str.h"

#define PLACEHOLDERS_MAX 200

/* Spaces separate the stand-ins of one kind. The first kind whose first stand-in is valid counts.
 * "@" is the name of the placeholder, and "#" a number of its own. */
static const char *const kinds[] = {
        "@",  "10Gi 1000Gi", "3 1 2 9", "false true", "1g",           "1#",          "30#",
        "x#", "192.0.2.#",   "@:9092",  "/@",         "192.0.2.#/32", "https://@/@",
};

MrTree *placeholders_in(const MrTree *value, const MrTree *choices) {
        MrTree *found = mr_tree_new_map();

        for (size_t i = 0; mr_tree_string(value) && i < mr_tree_size(choices); i++)
                if (strstr(mr_tree_string(value), mr_tree_key(choices, i)))
                        mr_tree_set(found, mr_tree_key(choices, i),
                                    mr_tree_copy(mr_tree_at(choices, i)));
        return found;
}

static const char *value_at(const MrTree *values, size_t i) {
        const MrTree *value = mr_tree_at(values, i);

        return mr_tree_string(mr_tree_at(value, 0) ?: value);
}

/* "$A" is also the start of "$AB", so the longest placeholder counts. */
static void put_filled(const char *text, const MrTree *values, MrBuf *out) {
        while (*text) {
                size_t i = strchr("${_<", *text) ? mr_tree_size(values) : 0;
                while (i > 0 && !mr_starts_with(text, mr_tree_key(values, i - 1)))
                        i--;
                if (i > 0)
                        mr_buf_puts(out, value_at(values, i - 1));
                else
                        mr_buf_putc(out, *text);
                text += i > 0 ? strlen(mr_tree_key(values, i - 1)) : 1;
        }
}

/* A tool fills the text of a file, so a whole value may become a number. But labels, annotations,
 * variables and names stay texts. */
static MrTree *scalar_of(const char *text, bool is_text) {
        int64_t n;

        if (is_text)
                return mr_tree_new_string(text);
        if (mr_parse_int(text, &n) == 0)
                return mr_tree_new_int(n);
        if (mr_streq(text, "true") || mr_streq(text, "false"))
                return mr_tree_new_bool(*text == 't');
        return mr_tree_new_string(*text ? text : NULL);
}

static void fill(MrTree *tree, const MrTree *values, bool is_text) {
        const size_t n = mr_tree_size(tree);

        for (size_t i = 0; i < n; i++) {
                const char *key = mr_tree_key(tree, i);
                MrTree *part = mr_tree_at(tree, key ? i : 0), *filled = mr_tree_share(part);
                const bool is_in_text = is_text || (key && mr_matches(key, "metadata|name|value"));
                _cleanup_buf_ MrBuf text = {};
                fill(part, values, is_in_text);
                put_filled(mr_tree_string(part) ?: "", values, &text);
                if (mr_tree_string(part) && !mr_streq(mr_tree_string(part), mr_buf_text(&text))) {
                        mr_tree_free(filled);
                        filled = scalar_of(mr_buf_text(&text), is_in_text);
                        mr_tree_set_position(filled, mr_tree_line(part), mr_tree_column(part));
                }
                if (key && filled == part) {
                        mr_tree_free(filled);
                } else if (key) {
                        _cleanup_free_ char *copy = mr_strdup(key);
                        mr_tree_set(tree, copy, filled);
                } else {
                        mr_tree_remove_at(tree, 0);
                        mr_tree_append(tree, filled);
                }
        }
}

static Document *read_filled(const Registry *registry, const MrTree *entry, const MrTree *values,
                             MrError *err) {
        _cleanup_(document_freep) Document *document = NULL;
        MrTree *tree = mr_tree_copy(mr_tree_get(entry, "tree"));

        /* No stand-in would be a usable key or certificate. */
        if (mr_tree_get(entry, "is_data"))
                fill(mr_tree_get(tree, "metadata"), values, true);
        else
                fill(tree, values, false);
        if (document_read(registry, tree, mr_tree_get_string(entry, "source"), &document, err) <
                    0 ||
            document_admit(registry, document, err) < 0)
                return NULL;
        return TAKE(document);
}

/* --- choosing */

typedef struct Choosing {
        const Registry *registry;
        const MrTree *entry;
        MrTree *choices;
        const char *path;
} Choosing;

/* The set of the placeholders at the path that have no stand-in yet. */
static MrTree *open_placeholders(const Choosing *choosing) {
        const char *text =
                mr_tree_find_string(mr_tree_get(choosing->entry, "tree"), choosing->path);
        MrTree *open = mr_tree_new_map();
        regmatch_t match;
        regex_t regex;

        if (!text || regcomp(&regex, UNFILLED_PATTERN, REG_EXTENDED) != 0)
                return open;
        for (; regexec(&regex, text, 1, &match, 0) == 0; text += match.rm_eo) {
                _cleanup_free_ char *one =
                        mr_strndup(text + match.rm_so, (size_t) (match.rm_eo - match.rm_so));
                if (!mr_tree_get(choosing->choices, one) && strlen(one) <= MR_KEY_MAX &&
                    mr_tree_size(choosing->choices) + mr_tree_size(open) < PLACEHOLDERS_MAX)
                        mr_tree_set(open, one, NULL);
        }
        regfree(&regex);
        return open;
}

/* "${SITE_DOMAIN}" gives "site-domain". */
static void put_name(const char *placeholder, MrBuf *out) {
        const size_t start = out->size;

        for (const char *c = placeholder; *c && *c != ':'; c++)
                if (isalnum((unsigned char) *c))
                        mr_buf_printf(out, "%s%c",
                                      out->size > start && !isalnum((unsigned char) c[-1]) ? "-"
                                                                                           : "",
                                      tolower((unsigned char) *c));
}

static MrTree *stand_ins_of(const char *kind, const char *placeholder, size_t number) {
        MrTree *list = mr_tree_new_list();
        _cleanup_buf_ MrBuf text = {};

        for (const char *c = kind; *c; c++)
                if (*c == '@')
                        put_name(placeholder, &text);
                else if (*c == '#')
                        mr_buf_printf(&text, "%zu", 100 + number % 150);
                else
                        mr_buf_putc(&text, *c);
        _cleanup_free_ char *all = mr_strdup(mr_buf_text(&text));
        for (char *rest = all, *word; (word = strsep(&rest, " "));)
                mr_tree_append(list, mr_tree_new_string(word));
        return list;
}

static bool try_kind(const Choosing *choosing, const MrTree *open, const char *kind) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        for (size_t i = 0; i < mr_tree_size(open); i++)
                mr_tree_remove(choosing->choices, mr_tree_key(open, i));
        for (size_t i = 0; i < mr_tree_size(open); i++)
                mr_tree_set(
                        choosing->choices, mr_tree_key(open, i),
                        stand_ins_of(kind, mr_tree_key(open, i), mr_tree_size(choosing->choices)));
        document_free(read_filled(choosing->registry, choosing->entry, choosing->choices, &err));
        for (const MrError *one = &err; one; one = one->next)
                if (mr_streq(one->path, choosing->path))
                        return false;
        return true;
}

/* A field with a fixed list of words takes each in turn. */
static bool try_words(const Choosing *choosing, const MrTree *open) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const MrKind *kind = registry_find(choosing->registry,
                                           mr_tree_find_string(choosing->entry, "tree.kind") ?: "");
        const char *path = mr_starts_with(choosing->path, "spec.") ? choosing->path + 5 : NULL;
        const MrField *field =
                kind && path
                        ? mr_field_find(registry_whole(choosing->registry, kind, arena).spec, path)
                        : NULL;
        _cleanup_buf_ MrBuf words = {};

        for (const MrEnum *row = field ? field->values : NULL; row && row->name; row++)
                if (try_kind(choosing, open, row->name))
                        mr_buf_printf(&words, "%s%s", words.size > 0 ? " " : "", row->name);
        return words.size > 0 && try_kind(choosing, open, words.data);
}

static bool choose(const Choosing *choosing) {
        _cleanup_(mr_tree_freep) MrTree *open = open_placeholders(choosing);

        if (mr_tree_size(open) == 0)
                return false;
        /* An empty text is "not set", which gives a release that fits the rest. */
        if ((mr_matches(choosing->path, ".*[Vv]ersion") && try_kind(choosing, open, "")) ||
            try_words(choosing, open))
                return true;
        for (size_t i = 0; i < MR_ELEMENTS(kinds); i++)
                if (try_kind(choosing, open, kinds[i]))
                        return true;
        for (size_t i = 0; i < mr_tree_size(open); i++)
                mr_tree_remove(choosing->choices, mr_tree_key(open, i));
        return false;
}

/* A later check runs only when the earlier ones pass. */
static void choose_all(const Registry *registry, const MrTree *entry, MrTree *choices) {
        for (bool goes_on = true; goes_on;) {
                _cleanup_error_ MrError err = MR_ERROR_INIT;
                document_free(read_filled(registry, entry, choices, &err));
                goes_on = false;
                for (const MrError *one = &err; one; one = one->next)
                        goes_on |= one->path &&
                                   choose(&(Choosing){registry, entry, choices, one->path});
        }
}

void placeholders_choose(const Registry *registry, const Documents *documents, bool of_data,
                         MrTree *choices) {
        for (size_t i = 0; i < mr_tree_size(documents->flaws); i++)
                for (size_t k = 0; k < mr_tree_size(mr_tree_at(documents->flaws, i)); k++) {
                        const MrTree *entry = mr_tree_at(mr_tree_at(documents->flaws, i), k);
                        if (of_data == mr_tree_get_bool(entry, "is_data", false))
                                choose_all(registry, entry, choices);
                }
}

/* --- filling */

MrTree *placeholders_written(const Documents *documents) {
        MrTree *all = mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(documents->places); i++) {
                const Document *one =
                        documents->items[mr_tree_int(mr_tree_at(documents->places, i), 0)];
                MrTree *entry =
                        mr_tree_append(mr_tree_need_list(all, mr_tree_key(documents->places, i)),
                                       mr_tree_new_map());
                mr_tree_set(entry, "tree", mr_tree_copy(one->tree));
                mr_tree_set_string(entry, "source", one->source);
                if (one->resource.kind->is_data)
                        mr_tree_set_bool(entry, "is_data", true);
        }
        for (size_t i = 0; i < mr_tree_size(documents->flaws); i++)
                for (size_t k = 0; k < mr_tree_size(mr_tree_at(documents->flaws, i)); k++)
                        mr_tree_append(
                                mr_tree_need_list(all, mr_tree_key(documents->flaws, i)),
                                mr_tree_copy(mr_tree_at(mr_tree_at(documents->flaws, i), k)));
        return all;
}

/* A repeated key or a duplicate is an error without a path, and no stand-in ends that. */
static void add_filled(const Registry *registry, const char *key, const MrTree *entry,
                       const MrTree *values, Documents *ret) {
        const MrTree *errors = mr_tree_get(entry, "errors");
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_(document_freep) Document *document =
                mr_tree_element(errors, "path", "") ? NULL
                                                    : read_filled(registry, entry, values, &err);

        if (!document && !errors)
                document = read_filled(registry, entry, NULL, NULL);
        if (document && !documents_find(ret, &document->resource))
                documents_add(ret, TAKE(document));
        else
                mr_tree_append(mr_tree_need_list(ret->flaws, key), mr_tree_copy(entry));
}

Documents placeholders_fill(const Registry *registry, const MrTree *written, const MrTree *values) {
        Documents documents = {.flaws = mr_tree_new_map()};

        for (size_t i = 0; i < mr_tree_size(written); i++)
                for (size_t k = 0; k < mr_tree_size(mr_tree_at(written, i)); k++)
                        add_filled(registry, mr_tree_key(written, i),
                                   mr_tree_at(mr_tree_at(written, i), k), values, &documents);
        return documents;
}
