#include "words.h"

#include <ctype.h>
#include <inttypes.h>
#include <string.h>

#include "inline.h"
#include "internal/utf8.h"
#include "quantity.h"
#include "reconcile/renewal.h"
#include "str.h"

/* More ordinary differences than this are counted, not listed. */
#define LISTED_MAX 3
#define VALUE_MAX 60
#define PRINCIPAL_MAX 200
/* Each item of a list is compared with all others, so longer lists have only "changed". */
#define ITEMS_MAX 512U

/* A difference whose label has one of these texts can cost data or access. Such differences come
 * first, in this order, and are all listed. So is a change of the product's version. */
static const char *const grave[] = {
        "version",        "clusterCa",      "clientsCa",   "deleteClaim",    "retention",
        "cleanup.policy", "unclean",        "replicas",    "roles",          "log.dirs",
        "authoriz",       "allow.everyone", "super.users", "authentication", "client.auth",
        " tls",           "advertised",
};
#define ORDINARY MR_ELEMENTS(grave)

typedef struct Words {
        MrBuf texts[ORDINARY + 1]; /* by rank */
        MrBuf *text;               /* that of the current difference; NULL before the first */
        size_t n_ordinary;
        bool with_derived; /* include values derived from other values */
        bool is_secret;    /* the value belongs to a setting with a secret name */
        bool is_spec;      /* the user wrote the names and values, so they are not reformatted */
        const MrOperandOps *operand; /* of a spec */
} Words;

/* millrace's own bookkeeping, which means nothing to users. */
static bool is_memory(const char *key) {
        static const char *const keys[] = {"known", "signs"};

        return mr_ends_with(key, "fingerprint") || mr_streq(key, RENEWAL_NOTE) ||
               mr_is_among(key, keys, MR_ELEMENTS(keys));
}

static bool is_derived(const char *key) {
        static const char *const keys[] = {"prepare_arguments", "markers", "ready_ports"};

        return mr_is_among(key, keys, MR_ELEMENTS(keys));
}

/* Container keys, which are left out of labels. */
static bool is_holder(const char *key) {
        static const char *const keys[] = {"properties", "settings", "value",    "data",
                                           "spec",       "template", "metadata", "jvm_options"};

        return mr_is_among(key, keys, MR_ELEMENTS(keys));
}

/* --- values */

static bool is_size(const char *label) {
        return strstr(label, "memory") || mr_ends_with(label, "size");
}

/* As people write them: 2147483648 is 2Gi, 1500 thousandths of a processor are 1500m. */
static void add_number(MrBuf *text, const char *label, int64_t number) {
        if (strstr(label, "cpu") && number > 0)
                mr_buf_printf(text, number % 1000 ? "%" PRId64 "m" : "%" PRId64,
                              number % 1000 ? number : number / 1000);
        else if (is_size(label) && number > 0)
                mr_buf_puts(text, MR_FORMAT_SIZE((uint64_t) number, MR_SIZE_QUANTITY));
        else
                mr_buf_printf(text, "%" PRId64, number);
}

/* How much of an item is the name of an option: "-Xmx" of "-Xmx1g", "-Da=" of "-Da=b". */
static size_t option_size(const char *text) {
        size_t n = strcspn(text, "=:");

        if (text[n])
                return n + 1;
        while (n > 0 && !isdigit((unsigned char) text[n - 1]) && strchr("kmgKMG", text[n - 1]))
                n--;
        while (n > 0 && isdigit((unsigned char) text[n - 1]))
                n--;
        return n;
}

/* The subject in a principal has commas, so semicolons separate a list of them. */
static bool is_principal(const char *text) {
        return text && (mr_starts_with(text, "User:") || mr_starts_with(text, "CN="));
}

/* A path, or the name of a class. */
static bool is_name(const char *value) {
        bool is_class = strchr(value, '.') != NULL;

        for (const char *c = value; *c && is_class; c++)
                is_class = isalpha((unsigned char) *c) || *c == '.' || *c == '$';
        return is_class || (*value == '/' && !value[strcspn(value, " \n")]);
}

/* Shortens a long name to its end and a long option to its name. Other long text is hidden, because
 * it may be a key. */
static void add_text(MrBuf *text, const char *value) {
        size_t n = strcspn(value, "\n"), size = strlen(value);

        if (size == 0)
                mr_buf_puts(text, "\"\"");
        else if (size <= (is_principal(value) ? PRINCIPAL_MAX : VALUE_MAX) && n == size)
                mr_buf_puts(text, value);
        else if (is_name(value))
                mr_buf_printf(text, "…%s", value + mr_utf8_fit(value, size - VALUE_MAX));
        else
                mr_buf_printf(text, "%.*s…", *value == '-' ? (int) option_size(value) : 0, value);
}

static void add_value(MrBuf *text, const char *label, const MrTree *value, bool is_hidden) {
        if (!value || mr_tree_type(value) == MR_TREE_NULL)
                mr_buf_puts(text, "not set");
        else if (is_hidden)
                mr_buf_puts(text, "…");
        else if (mr_tree_string(value))
                add_text(text, mr_tree_string(value));
        else if (mr_tree_type(value) == MR_TREE_INT)
                add_number(text, label, mr_tree_int(value, 0));
        else if (mr_tree_size(value) > 0)
                mr_buf_puts(text, "…");
        else
                mr_json_write(value, 0, text);
}

/* --- what differs */

static size_t rank_of(const Words *words, const char *label) {
        size_t rank = 0;

        if (words->operand && mr_streq(label, words->operand->product))
                return 0;
        while (rank < ORDINARY && !strstr(label, grave[rank]))
                rank++;
        return rank;
}

/* Starts the next difference. Returns false if it is only counted. */
static bool begin_at(Words *words, size_t rank) {
        if (rank == ORDINARY && words->n_ordinary++ >= LISTED_MAX)
                return false;
        words->text = &words->texts[rank];
        mr_buf_puts(words->text, words->text->size > 0 ? ", " : "");
        return true;
}

/* The same with its label. A colon follows dotted option names. */
static bool begin(Words *words, const char *label) {
        if (!begin_at(words, rank_of(words, label)))
                return false;
        for (const char *c = label; *c; c++)
                mr_buf_putc(words->text, *c == '_' && !words->is_spec ? ' ' : *c);
        mr_buf_puts(words->text, !*label ? "" : strchr(label, '.') ? ": " : " ");
        return true;
}

static void add_change(Words *words, const char *label, const MrTree *a, const MrTree *b) {
        bool is_hidden = words->is_secret || inline_hides(label, a) || inline_hides(label, b);

        if (!begin(words, label))
                return;
        _cleanup_buf_ MrBuf text = {};
        add_value(&text, words->is_spec ? "" : label, a, is_hidden);
        mr_buf_puts(&text, " → ");
        add_value(&text, words->is_spec ? "" : label, b, is_hidden);
        mr_buf_puts(words->text, mr_streq(text.data, "… → …") ? "changed" : text.data);
}

static void add_item(Words *words, const char *label, const MrTree *item, const char *what) {
        if (!begin(words, label))
                return;
        add_value(words->text, label, item, words->is_secret || inline_hides(label, item));
        mr_buf_printf(words->text, " %s", what);
}

static bool has(const MrTree *list, const MrTree *item) {
        for (size_t i = 0; i < mr_tree_size(list); i++)
                if (mr_tree_equal(mr_tree_at(list, i), item))
                        return true;
        return false;
}

/* The item of `list`, but not of `other`, that sets the same option; NULL: none does. */
static const MrTree *same_option(const MrTree *list, const MrTree *other, const char *text) {
        size_t n = is_principal(text) ? 0 : option_size(text);

        MR_TREE_EACH (item, list) {
                const char *its = mr_tree_string(item);
                if (n > 0 && its && option_size(its) == n && strncmp(its, text, n) == 0 &&
                    !has(other, item))
                        return item;
        }
        return NULL;
}

static void compare_items(Words *words, const char *label, const MrTree *a, const MrTree *b) {
        if (mr_tree_size(a) + mr_tree_size(b) > ITEMS_MAX)
                return add_change(words, label, a, b);
        MR_TREE_EACH (item, b) {
                const MrTree *old = has(a, item) ? NULL : same_option(a, b, mr_tree_string(item));
                if (old)
                        add_change(words, label, old, item);
                else if (!has(a, item))
                        add_item(words, label, item, "added");
        }
        MR_TREE_EACH (item, a)
                if (!has(b, item) && !same_option(b, a, mr_tree_string(item)))
                        add_item(words, label, item, "removed");
}

static bool is_list_of_texts(const MrTree *list) {
        for (size_t i = 0; i < mr_tree_size(list); i++)
                if (!mr_tree_string(mr_tree_at(list, i)))
                        return false;
        return !list || mr_tree_type(list) == MR_TREE_LIST;
}

/* A long text with separators is a list: of listeners, say. */
static bool is_long_list(const MrTree *value, const char *separator) {
        const char *text = mr_tree_string(value);

        return text && strlen(text) > VALUE_MAX && strstr(text, separator) && !strchr(text, '\n');
}

static MrTree *split(const char *text, const char *separator) {
        MrTree *list = mr_tree_new_list();

        for (size_t n; *text; text += n + (text[n] != '\0')) {
                n = strcspn(text, separator);
                mr_tree_append(list, mr_tree_new_string_n(text, n));
        }
        return list;
}

static void compare_values(Words *words, const char *label, const MrTree *a, const MrTree *b) {
        bool is_hidden = words->is_secret || inline_hides(label, a) || inline_hides(label, b);

        const char *separator =
                is_principal(mr_tree_string(a)) || is_principal(mr_tree_string(b)) ? ";" : ",";
        if (is_hidden || !mr_tree_string(a) || !mr_tree_string(b) ||
            !(is_long_list(a, separator) || is_long_list(b, separator))) {
                add_change(words, label, a, b);
                return;
        }
        _cleanup_(mr_tree_freep) MrTree *from = split(mr_tree_string(a), separator),
                                        *to = split(mr_tree_string(b), separator);
        compare_items(words, label, from, to);
}

static void compare(Words *words, const char *label, const MrTree *a, const MrTree *b);

/* Our annotations may hold a map as one JSON text. Users know its entries by their own names. */
static MrTree *map_within(const char *key, const MrTree *value) {
        MrTree *tree =
                mr_starts_with(key, "millrace.io/") ? mr_json_parse(mr_tree_string(value)) : NULL;

        return mr_tree_type(tree) == MR_TREE_MAP ? tree : mr_tree_free(tree);
}

static void compare_key(Words *words, const char *label, const char *key, const MrTree *a,
                        const MrTree *b) {
        if (is_memory(key) || (is_derived(key) && !words->with_derived) || mr_tree_equal(a, b))
                return;
        _cleanup_(mr_tree_freep) MrTree *from = map_within(key, a), *to = map_within(key, b);
        if (from || to) {
                compare(words, "", from, to);
                return;
        }
        _cleanup_free_ char *longer = is_holder(key) ? mr_strdup(label)
                                      : *label       ? mr_strf("%s.%s", label, key)
                                                     : mr_strdup(key);
        compare(words, longer, a, b);
}

/* Both are sorted by key. */
static void compare_maps(Words *words, const char *label, const MrTree *a, const MrTree *b) {
        for (size_t i = 0, k = 0; i < mr_tree_size(a) || k < mr_tree_size(b);) {
                const char *x = mr_tree_key(a, i), *y = mr_tree_key(b, k);
                int order = !x ? 1 : !y ? -1 : strcmp(x, y);
                compare_key(words, label, order <= 0 ? x : y, order <= 0 ? mr_tree_at(a, i) : NULL,
                            order >= 0 ? mr_tree_at(b, k) : NULL);
                i += order <= 0;
                k += order >= 0;
        }
}

/* Labels an element by its name if it has one. */
static void compare_elements(Words *words, const char *label, const MrTree *a, const MrTree *b) {
        for (size_t i = 0; i < mr_tree_size(a) || i < mr_tree_size(b); i++) {
                const MrTree *x = mr_tree_at(a, i), *y = mr_tree_at(b, i);
                const char *name = mr_tree_get_string(y ? y : x, "name");
                _cleanup_free_ char *longer =
                        name ? mr_strf("%s[%s]", label, name) : mr_strf("%s[%zu]", label, i);
                compare(words, longer, x, y);
        }
}

static void compare(Words *words, const char *label, const MrTree *a, const MrTree *b) {
        MrTreeType type = mr_tree_type(a ? a : b);
        bool are_alike = !a || !b || mr_tree_type(a) == mr_tree_type(b);
        bool has_any = mr_tree_size(a) + mr_tree_size(b) > 0;

        if (mr_tree_equal(a, b) && a && b)
                return;
        if (are_alike && has_any && type == MR_TREE_MAP)
                compare_maps(words, label, a, b);
        else if (are_alike && has_any && type == MR_TREE_LIST)
                (is_list_of_texts(a) && is_list_of_texts(b) ? compare_items
                                                            : compare_elements)(words, label, a, b);
        else
                compare_values(words, label, a, b);
}

static const char *finish(Words *words, MrArena *arena) {
        _cleanup_buf_ MrBuf all = {};

        for (MrBuf *text = words->texts; text <= words->texts + ORDINARY; text++) {
                if (text->size > 0)
                        mr_buf_printf(&all, "%s%s", all.size > 0 ? ", " : "", text->data);
                mr_buf_done(text);
        }
        if (words->n_ordinary > LISTED_MAX)
                mr_buf_printf(&all, " and %zu more", words->n_ordinary - LISTED_MAX);
        return all.size > 0 ? mr_arena_strdup(arena, all.data) : NULL;
}

const char *words_of_change(MrArena *arena, const MrTree *from, const MrTree *to,
                            const char *name) {
        Words words = {.is_secret = mr_is_secret_name(name)};

        compare(&words, "", from, to);
        if (!words.text) {
                words.with_derived = true;
                compare(&words, "", from, to);
        }
        return finish(&words, arena);
}

/* --- specs */

/* The everyday name of a key; "" for one that only groups others. NULL: it has no entry. */
static const char *spec_term(const MrOperandOps *operand, const char *label, const char *key) {
        static const char *const groups[] = {"config",  "configuration", "jvmOptions", "resources",
                                             "storage", "template",      "loggers",    "value"};
        static const char *const terms[][2] = {
                {"-Xmx", "heap"},
                {"-Xms", "initial heap"},
                {"listeners", "listener"},
                {"pools", "pool"},
                {"volumes", "volume"},
                {"javaSystemProperties", "system property"},
                {"limits", "limits"},
                {"requests", "requests"},
                {"pod", "pod"},
        };

        if (!*label && mr_streq(key, "version"))
                return operand->product;
        for (const MrPair *term = operand->terms; term && term->key; term++)
                if (mr_streq(key, term->key))
                        return term->value;
        for (size_t i = 0; i < MR_ELEMENTS(terms); i++)
                if (mr_streq(key, terms[i][0]))
                        return terms[i][1];
        return mr_is_among(key, groups, MR_ELEMENTS(groups)) ? "" : NULL;
}

/* A removed section, such as a listener, is never ordinary. */
static void add_phrase(Words *words, const char *first, const char *second) {
        size_t rank = rank_of(words, first);

        if (begin_at(words, rank == ORDINARY && mr_streq(second, "removed") ? rank - 1 : rank))
                mr_buf_printf(words->text, "%s %s", first, second);
}

static void compare_specs(Words *words, const char *label, const MrTree *a, const MrTree *b);

/* A section or list element that comes or goes is one change, whatever it contains. */
static void compare_spec_key(Words *words, const char *label, const char *key, bool is_element,
                             const MrTree *a, const MrTree *b) {
        const char *term = is_element ? NULL : spec_term(words->operand, label, key),
                   *word = term ? term : key;
        _cleanup_free_ char *longer = mr_strf("%s%s%s", label, *label && *word ? " " : "", word);

        if ((a && b) || term || mr_tree_type(a ? a : b) != MR_TREE_MAP)
                compare_specs(words, longer, a, b);
        else if (b && is_element && !strchr(label, ' '))
                add_phrase(words, "new", longer);
        else
                add_phrase(words, longer, b ? "added" : "removed");
}

static void compare_spec_maps(Words *words, const char *label, bool are_elements, const MrTree *a,
                              const MrTree *b) {
        for (size_t i = 0; i < mr_tree_size(b); i++)
                compare_spec_key(words, label, mr_tree_key(b, i), are_elements,
                                 mr_tree_get(a, mr_tree_key(b, i)), mr_tree_at(b, i));
        for (size_t i = 0; i < mr_tree_size(a); i++)
                if (!mr_tree_get(b, mr_tree_key(a, i)))
                        compare_spec_key(words, label, mr_tree_key(a, i), are_elements,
                                         mr_tree_at(a, i), NULL);
}

/* Turns a list into a map by name or id. Returns NULL if an element has neither. */
static MrTree *by_name(const MrTree *list) {
        _cleanup_(mr_tree_freep) MrTree *map = mr_tree_new_map();

        MR_TREE_EACH (item, list) {
                const MrTree *name = mr_tree_get(item, mr_tree_get(item, "name") ? "name" : "id");
                _cleanup_buf_ MrBuf key = {};
                if (!name || !mr_tree_text(name, &key))
                        return NULL;
                mr_tree_set(map, mr_buf_text(&key), mr_tree_copy(item));
        }
        return TAKE(map);
}

static void compare_spec_lists(Words *words, const char *label, const MrTree *a, const MrTree *b) {
        _cleanup_(mr_tree_freep) MrTree *from = by_name(a), *to = by_name(b);

        if (from && to)
                compare_spec_maps(words, label, true, from, to);
        else if (is_list_of_texts(a) && is_list_of_texts(b))
                compare_items(words, label, a, b);
        else
                add_phrase(words, label, !a ? "added" : !b ? "removed" : "changed");
}

static void compare_specs(Words *words, const char *label, const MrTree *a, const MrTree *b) {
        MrTreeType type = mr_tree_type(a ? a : b);
        bool are_alike = !a || !b || mr_tree_type(a) == mr_tree_type(b);

        if (mr_tree_equal(a, b))
                return;
        if (are_alike && type == MR_TREE_MAP)
                compare_spec_maps(words, label, false, a, b);
        else if (are_alike && type == MR_TREE_LIST)
                compare_spec_lists(words, label, a, b);
        else
                compare_values(words, label, a, b);
}

const char *words_of_spec_change(MrArena *arena, const MrOperandOps *operand, const MrTree *from,
                                 const MrTree *to) {
        Words words = {.is_spec = true, .operand = operand};

        compare_specs(&words, "", from, to);
        return finish(&words, arena);
}
