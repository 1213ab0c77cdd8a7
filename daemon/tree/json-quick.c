/* Reads the JSON that servers and our own writer produce, directly into a tree. Jansson takes four
 * times as long, and an API server sends megabytes of it.
 *
 * This reader never reports an error. It gives up on everything invalid or unusual: real numbers,
 * text outside of ASCII, exceeded limits. Jansson then decides. The fuzz target checks that both
 * agree. */

#include <string.h>

#include "alloc.h"
#include "tree-node.h"

/* Shorter integers cannot overflow. */
#define DIGITS_MAX 18

typedef struct Reader {
        const char *at, *end;
        size_t n_values;
        MrBuf unescaped;
        /* The members of all open lists and maps, so that each gets its array in one allocation. */
        TreeEntry *members;
        size_t n_members, allocated;
} Reader;

static char peek(Reader *reader) {
        while (reader->at < reader->end && (*reader->at == ' ' || *reader->at == '\n'))
                reader->at++;
        return reader->at < reader->end ? *reader->at : '\0';
}

static bool skip(Reader *reader, char c) {
        bool is_there = peek(reader) == c;

        reader->at += is_there;
        return is_there;
}

static bool skip_word(Reader *reader, const char *word) {
        size_t n = strlen(word);
        bool is_there = (size_t) (reader->end - reader->at) >= n && !memcmp(reader->at, word, n);

        reader->at += is_there ? n : 0;
        return is_there;
}

/* --- strings */

static size_t skip_plain(Reader *reader) {
        const char *begin = reader->at, *at = begin;

        while (at < reader->end && (unsigned char) *at - 0x20U < 0x60U && *at != '"' && *at != '\\')
                at++;
        reader->at = at;
        return (size_t) (at - begin);
}

/* Returns the character after a backslash, or 0. Go writes "<", ">" and "&" by their codes. */
static char read_escape(Reader *reader) {
        static const struct {
                const char *word;
                char c;
        } escapes[] = {{"\"", '"'},    {"n", '\n'},    {"\\", '\\'},  {"t", '\t'},
                       {"u003c", '<'}, {"u003e", '>'}, {"u0026", '&'}};

        for (size_t i = 0; i < MR_ELEMENTS(escapes); i++)
                if (skip_word(reader, escapes[i].word))
                        return escapes[i].c;
        return 0;
}

/* The result is valid until the next call, and does not end with a NUL. */
static const char *read_text(Reader *reader, size_t *ret_size) {
        if (!skip(reader, '"'))
                return NULL;
        const char *plain = reader->at;
        *ret_size = skip_plain(reader);
        if (skip_word(reader, "\""))
                return plain;
        mr_buf_clear(&reader->unescaped);
        mr_buf_append(&reader->unescaped, plain, *ret_size);
        while (skip_word(reader, "\\")) {
                char c = read_escape(reader);
                if (!c)
                        return NULL;
                mr_buf_putc(&reader->unescaped, c);
                plain = reader->at;
                mr_buf_append(&reader->unescaped, plain, skip_plain(reader));
        }
        *ret_size = reader->unescaped.size;
        return skip_word(reader, "\"") ? mr_buf_text(&reader->unescaped) : NULL;
}

/* --- values. Each function returns NULL to give up. */

static MrTree *read_value(Reader *reader, unsigned depth);

static MrTree *read_string(Reader *reader) {
        size_t size;
        const char *text = read_text(reader, &size);

        return text ? mr_tree_new_string_n(text, size) : NULL;
}

/* After a real number's first digits, the caller finds no comma or end, and gives up. */
static MrTree *read_integer(Reader *reader) {
        bool is_negative = skip_word(reader, "-");
        const char *first = reader->at;
        int64_t value = 0;

        while (reader->at < reader->end && reader->at - first < DIGITS_MAX && *reader->at >= '0' &&
               *reader->at <= '9')
                value = value * 10 + (*reader->at++ - '0');
        if (reader->at == first || (*first == '0' && reader->at > first + 1))
                return NULL;
        return mr_tree_new_int(is_negative ? -value : value);
}

/* `take_key` is NULL in a list. */
static bool read_member(Reader *reader, TreeKey *take_key, unsigned depth) {
        MrTree *value = read_value(reader, depth);

        MR_GROW(reader->members, reader->n_members, reader->allocated);
        reader->members[reader->n_members++] = (TreeEntry){take_key, value};
        return value;
}

static MrTree *read_list(Reader *reader, unsigned depth) {
        size_t first = reader->n_members;

        while (!skip(reader, ']'))
                if ((reader->n_members > first && !skip(reader, ',')) ||
                    !read_member(reader, NULL, depth))
                        return NULL;
        MrTree *list = mr_tree_new_list();
        list->n = list->allocated = (uint32_t) (reader->n_members - first);
        list->items = list->n > 0 ? mr_malloc(list->n * sizeof(MrTree *)) : NULL;
        for (size_t i = 0; i < list->n; i++)
                list->items[i] = reader->members[first + i].value;
        reader->n_members = first;
        return list;
}

static MrTree *read_map(Reader *reader, unsigned depth) {
        size_t first = reader->n_members;

        while (!skip(reader, '}')) {
                size_t size;
                const char *name = reader->n_members == first || skip(reader, ',')
                                           ? read_text(reader, &size)
                                           : NULL;
                if (!name || size > MR_KEY_MAX || !skip(reader, ':') ||
                    !read_member(reader, tree_key_new(name, size, 0, 0), depth))
                        return NULL;
        }
        MrTree *map = mr_tree_new_map();
        map->n = map->allocated = (uint32_t) (reader->n_members - first);
        map->entries = map->n > 0 ? mr_malloc(map->n * sizeof(TreeEntry)) : NULL;
        for (size_t i = 0; i < map->n; i++)
                map->entries[i] = reader->members[first + i];
        reader->n_members = first;
        return tree_sort(map) ? mr_tree_free(map) : map;
}

static MrTree *read_value(Reader *reader, unsigned depth) {
        if (++reader->n_values > MR_NODES_MAX || depth >= MR_DEPTH_MAX)
                return NULL;
        if (peek(reader) == '"')
                return read_string(reader);
        if (skip(reader, '{'))
                return read_map(reader, depth + 1);
        if (skip(reader, '['))
                return read_list(reader, depth + 1);
        if (skip_word(reader, "true"))
                return mr_tree_new_bool(true);
        if (skip_word(reader, "false"))
                return mr_tree_new_bool(false);
        return skip_word(reader, "null") ? mr_tree_new_null() : read_integer(reader);
}

MrTree *json_read_quickly(const char *text, size_t size) {
        if (size == 0 || size > MR_DOCUMENT_MAX)
                return NULL;
        Reader reader = {.at = text, .end = text + size};
        MrTree *tree = read_value(&reader, 0);

        for (size_t i = 0; i < reader.n_members; i++) {
                free(reader.members[i].key);
                mr_tree_free(reader.members[i].value);
        }
        free(reader.members);
        /* The text may hold secrets. */
        mr_buf_wipe(&reader.unescaped);
        (void) peek(&reader);
        return reader.at == reader.end ? tree : mr_tree_free(tree);
}
