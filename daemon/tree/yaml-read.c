/* Builds trees from libyaml's events. The input is untrusted, so limits are checked before
 * building: depth, and the bytes and the number of nodes with aliases expanded. */

#include <errno.h>
#include <string.h>
#include <yaml.h>

#include "alloc.h"
#include "str.h"
#include "tree-node.h"
#include "yaml-cause.h"
#include "yaml-check.h"
#include "yaml-reader.h"

void reader_clear(Reader *reader) {
        for (size_t i = 0; i < reader->n_anchors; i++)
                free(reader->anchors[i].name);
        reader->n_anchors = 0;
        reader->discarded = mr_tree_free(reader->discarded);
}

static void discard(Reader *reader, MrTree *take_tree) {
        if (reader->n_anchors == 0) {
                mr_tree_free(take_tree);
                return;
        }
        if (!reader->discarded)
                reader->discarded = mr_tree_new_list();
        mr_tree_append(reader->discarded, take_tree);
}

static int fail_at(Reader *reader, yaml_mark_t mark, const char *format, ...) _printf_(3, 4);
static int fail_at(Reader *reader, yaml_mark_t mark, const char *format, ...) {
        MrError one = MR_ERROR_INIT;
        va_list args;

        va_start(args, format);
        _cleanup_free_ char *message = mr_vstrf(format, args);
        va_end(args);
        reader->line = (unsigned) mark.line + 1;
        int r = mr_fail(&one, MR_INVALID, NULL, "%s", message);
        mr_error_at(&one, r, NULL, (unsigned) mark.line + 1, (unsigned) mark.column + 1);
        mr_error_add(reader->err, &one);
        return r;
}

/* Reports a syntax error, or its known cause if there is one. The cause may be further up. */
static int fail_syntax(Reader *reader, yaml_mark_t mark, const char *message) {
        unsigned line = (unsigned) mark.line + 1;
        YamlCause cause;

        if (!yaml_cause_find(reader->text, reader->size, line, &cause))
                return fail_at(reader, mark, "%s", message);
        reader->is_hopeless = cause.is_everywhere;
        mark.line = cause.line - 1;
        mark.column = cause.column - 1;
        int r = fail_at(reader, mark, "%s", cause.message);
        reader->line = line;
        return r;
}

static int fail_quoting(Reader *reader, yaml_mark_t mark, const char *before, const char *text,
                        const char *after) {
        _cleanup_buf_ MrBuf quoted = {};

        mr_text_quote(text, &quoted);
        return fail_at(reader, mark, "%s%s%s", before, mr_buf_text(&quoted), after);
}

int reader_next(Reader *reader, yaml_event_t *event) {
        if (yaml_parser_parse(&reader->parser, event))
                return 0;
        const yaml_parser_t *parser = &reader->parser;
        /* Report an unclosed quote at the position where it was opened. */
        return fail_syntax(reader,
                           yaml_is_unclosed(parser) ? parser->context_mark : parser->problem_mark,
                           yaml_advice(parser, reader->text, reader->size));
}

static int count_nodes(Reader *reader, size_t n, yaml_mark_t mark) {
        if (n > MR_NODES_MAX || reader->nodes > MR_NODES_MAX - n) {
                reader->is_hopeless = true;
                return fail_at(reader, mark,
                               "the file has more than %u values once its aliases are copied; "
                               "split it into "
                               "smaller files",
                               MR_NODES_MAX);
        }
        reader->nodes += n;
        return 0;
}

static void set_position(MrTree *tree, yaml_mark_t mark) {
        mr_tree_set_position(tree, (unsigned) mark.line + 1, (unsigned) mark.column + 1);
}

static unsigned tree_height(const MrTree *tree) {
        unsigned height = 0;

        for (size_t i = 0; i < mr_tree_size(tree); i++) {
                unsigned child = tree_height(mr_tree_at(tree, i));
                height = child > height ? child : height;
        }
        return height + 1;
}

#define ANCHORS_MAX 1000U /* per document, because each alias searches them all */

/* An anchor exists from its first character on, so that an alias inside it is recognised as a
 * loop. */
static int anchor_open(Reader *reader, const yaml_char_t *name, yaml_mark_t mark, size_t *ret) {
        *ret = SIZE_MAX;
        if (!name)
                return 0;
        if (reader->n_anchors == ANCHORS_MAX)
                return fail_at(reader, mark,
                               "more than %u anchors in one document; write the values out",
                               ANCHORS_MAX);
        MR_GROW(reader->anchors, reader->n_anchors, reader->allocated_anchors);
        reader->anchors[reader->n_anchors] =
                (Anchor){.name = mr_strdup((const char *) name), .bytes = reader->bytes};
        *ret = reader->n_anchors++;
        return 0;
}

static void anchor_close(Reader *reader, size_t i, const MrTree *tree, size_t nodes_before) {
        if (i == SIZE_MAX)
                return;
        reader->anchors[i].tree = tree;
        reader->anchors[i].nodes = reader->nodes - nodes_before;
        reader->anchors[i].bytes = reader->bytes - reader->anchors[i].bytes;
        reader->anchors[i].height = tree_height(tree);
}

static int read_alias(Reader *reader, const yaml_event_t *event, unsigned depth, MrTree **ret) {
        const char *name = (const char *) event->data.alias.anchor;
        const Anchor *anchor = NULL;

        for (size_t i = reader->n_anchors; i > 0 && !anchor; i--)
                if (mr_streq(reader->anchors[i - 1].name, name))
                        anchor = &reader->anchors[i - 1];
        if (!anchor)
                return fail_quoting(reader, event->start_mark, "no anchor ", name,
                                    " comes before this alias; check the name");
        if (!anchor->tree)
                return fail_quoting(reader, event->start_mark, "the alias ", name,
                                    " stands inside its own anchor; write the value out");
        if (depth + anchor->height > MR_DEPTH_MAX)
                return fail_at(reader, event->start_mark,
                               "nested deeper than %u levels; flatten it", MR_DEPTH_MAX);
        reader->bytes += anchor->bytes;
        if (reader->bytes > MR_DOCUMENT_MAX) {
                reader->is_hopeless = true;
                return fail_at(
                        reader, event->start_mark,
                        "the file has more than %u MiB once its aliases are copied; split it "
                        "into smaller files",
                        MR_DOCUMENT_MAX >> 20);
        }
        int r = count_nodes(reader, anchor->nodes, event->start_mark);
        if (r < 0)
                return r;
        *ret = mr_tree_copy(anchor->tree);
        return 0;
}

static void warn_boolean(Reader *reader, const yaml_event_t *event, const MrTree *value) {
        if (!reader->warnings || mr_tree_size(reader->warnings) >= MR_WARNINGS_MAX)
                return;
        MrTree *warning = mr_tree_append(reader->warnings, mr_tree_new_map());
        _cleanup_free_ char *message =
                mr_strf("%s is the boolean %s in YAML 1.1; write %s, or put it in quotes if a "
                        "string is meant",
                        (const char *) event->data.scalar.value, value->boolean ? "true" : "false",
                        value->boolean ? "true" : "false");
        mr_tree_set_int(warning, "line", (int64_t) event->start_mark.line + 1);
        mr_tree_set_int(warning, "column", (int64_t) event->start_mark.column + 1);
        mr_tree_set_string(warning, "message", message);
}

#define TAG_PREFIX "tag:yaml.org,2002:"

/* The part of a standard tag that names the type, or NULL when no standard tag is written. */
static const char *standard_tag(const yaml_event_t *event) {
        const char *tag = (const char *) event->data.scalar.tag;

        return tag && mr_starts_with(tag, TAG_PREFIX) ? tag + strlen(TAG_PREFIX) : NULL;
}

static bool tag_fits(const char *tag, const MrTree *value) {
        switch (mr_tree_type(value)) {
        case MR_TREE_NULL:
                return mr_streq(tag, "null");
        case MR_TREE_BOOL:
                return mr_streq(tag, "bool");
        case MR_TREE_INT:
                return mr_streq(tag, "int") || mr_streq(tag, "float");
        case MR_TREE_REAL:
                return mr_streq(tag, "float");
        default:
                return mr_streq(tag, "timestamp");
        }
}

static bool is_typed_tag(const char *tag) {
        static const char *const typed[] = {"null", "bool", "int", "float", "timestamp"};

        return mr_is_among(tag, typed, MR_ELEMENTS(typed));
}

static int resolve(Reader *reader, const yaml_event_t *event, const char *tag, MrTree **ret) {
        const char *text = (const char *) event->data.scalar.value;
        _cleanup_(mr_tree_freep) MrTree *value = NULL;

        ScalarSurprise surprise = scalar_resolve(text, event->data.scalar.length, &value);
        if (!value)
                return fail_at(reader, event->start_mark,
                               "%s is not a number that JSON knows; write a finite number, or put "
                               "it in quotes",
                               text);
        if (tag && !tag_fits(tag, value))
                return fail_quoting(reader, event->start_mark, "", text,
                                    " does not fit its tag; remove the tag");
        if (surprise == SCALAR_BECAME_BOOL && !tag)
                warn_boolean(reader, event, value);
        *ret = TAKE(value);
        return 0;
}

static int read_scalar(Reader *reader, const yaml_event_t *event, MrTree **ret) {
        const char *text = (const char *) event->data.scalar.value, *tag = standard_tag(event);
        size_t n = event->data.scalar.length;

        if (memchr(text, '\0', n))
                return fail_at(reader, event->start_mark,
                               "a string contains a NUL character; remove \\0 from it");
        if (mr_streq(tag, "binary"))
                return fail_at(reader, event->start_mark,
                               "!!binary is not supported; remove the tag and keep the "
                               "base64 text");
        int r = count_nodes(reader, 1, event->start_mark);
        if (r < 0)
                return r;
        reader->bytes += n;
        if (is_typed_tag(tag) || (!event->data.scalar.tag && event->data.scalar.plain_implicit))
                r = resolve(reader, event, tag, ret);
        else
                *ret = mr_tree_new_string_n(text, n);
        if (r >= 0)
                set_position(*ret, event->start_mark);
        return r;
}

static int read_list(Reader *reader, unsigned depth, MrTree *list) {
        for (;;) {
                _cleanup_event_ yaml_event_t event = {};
                int r = reader_next(reader, &event);
                if (r < 0)
                        return r;
                if (event.type == YAML_SEQUENCE_END_EVENT)
                        break;
                MrTree *element;
                r = reader_node(reader, &event, depth + 1, &element);
                if (r < 0)
                        return r;
                mr_tree_append(list, element);
        }
        tree_trim(list);
        return 0;
}

static bool is_merge_key(const yaml_event_t *event) {
        if (event->type != YAML_SCALAR_EVENT ||
            strcmp((const char *) event->data.scalar.value, "<<") != 0)
                return false;
        return event->data.scalar.plain_implicit || mr_streq(standard_tag(event), "merge");
}

/* JSON keys are strings, so kubectl converts keys of other types to text. This does the same. */
static int read_key(Reader *reader, const yaml_event_t *event, TreeKey **ret) {
        _cleanup_buf_ MrBuf text = {};
        MrTree *tree;

        if (event->type == YAML_SEQUENCE_START_EVENT || event->type == YAML_MAPPING_START_EVENT)
                return fail_syntax(reader, event->start_mark,
                                   "a key must be a plain word or a string; put one that "
                                   "begins with a bracket or brace in quotes");
        int r = reader_node(reader, event, 0, &tree);
        if (r < 0)
                return r;
        bool is_text = mr_tree_text(tree, &text);
        discard(reader, tree);
        /* Keys do not count as nodes. Each has a value, which is counted. */
        reader->nodes--;
        if (text.size > MR_KEY_MAX)
                return fail_at(reader, event->start_mark,
                               "a key is longer than %u bytes; shorten it", MR_KEY_MAX);
        if (!is_text)
                return fail_at(reader, event->start_mark,
                               "a key must be a plain word or a string; put it in quotes");
        *ret = tree_key_new(mr_buf_text(&text), text.size, (unsigned) event->start_mark.line + 1,
                            (unsigned) event->start_mark.column + 1);
        return 0;
}

static int merge(Reader *reader, MrTree *map, const MrTree *from) {
        const char *problem = tree_merge_key(map, from);

        yaml_mark_t mark = {.line = from->line - 1, .column = from->column - 1U};

        return problem ? fail_at(reader, mark, "%s", problem) : 0;
}

static int read_entry(Reader *reader, const yaml_event_t *event, unsigned depth, MrTree *map,
                      MrTree **merged) {
        bool is_merge = is_merge_key(event);
        _cleanup_free_ TreeKey *key = NULL;
        MrTree *value = NULL;

        int r = is_merge ? 0 : read_key(reader, event, &key);
        if (r < 0)
                return r;
        _cleanup_event_ yaml_event_t value_event = {};
        r = reader_next(reader, &value_event);
        if (r >= 0)
                r = reader_node(reader, &value_event, depth + 1, &value);
        if (r < 0)
                return r;
        if (!is_merge)
                tree_add_unsorted(map, TAKE(key), value);
        else if (*merged) {
                discard(reader, value);
                return fail_at(reader, event->start_mark,
                               "the key << is written twice; give it a list of maps");
        } else
                *merged = value;
        return 0;
}

static size_t find_key(const MrTree *map, const char *name) {
        size_t i = 0;

        while (strcmp(map->entries[i].key->name, name) != 0)
                i++;
        return i;
}

/* Keeps the first entry, so that the rest of the document can still be checked. */
static void remove_duplicate(Reader *reader, MrTree *map, const TreeKey *key) {
        size_t i = find_key(map, key->name);

        while (map->entries[i].key != key)
                i++;
        /* An alias may refer to the value. */
        discard(reader, map->entries[i].value);
        free(map->entries[i].key);
        map->n--;
        memmove(map->entries + i, map->entries + i + 1, (map->n - i) * sizeof(TreeEntry));
}

static int check_duplicates(Reader *reader, unsigned depth, MrTree *map) {
        for (const TreeKey *key; (key = tree_sort(map)); remove_duplicate(reader, map, key)) {
                bool begins_document = depth == 0 && (strcmp(key->name, "apiVersion") == 0 ||
                                                      strcmp(key->name, "kind") == 0);
                yaml_mark_t mark = {.line = key->line - 1, .column = key->column - 1};
                _cleanup_buf_ MrBuf name = {};
                mr_text_quote(key->name, &name);
                reader->r = fail_at(
                        reader, mark, "the key %s is written twice, first on line %u; %s",
                        mr_buf_text(&name), map->entries[find_key(map, key->name)].key->line,
                        begins_document ? "if another document begins here, put a line "
                                          "of --- before it"
                                        : "remove one of them");
                if (begins_document || ++reader->n_duplicates >= MR_ERRORS_MAX)
                        return reader->r;
        }
        return 0;
}

static int read_entries(Reader *reader, unsigned depth, MrTree *map, MrTree **merged) {
        for (;;) {
                _cleanup_event_ yaml_event_t event = {};
                int r = reader_next(reader, &event);
                if (r < 0 || event.type == YAML_MAPPING_END_EVENT)
                        return r;
                r = read_entry(reader, &event, depth, map, merged);
                if (r < 0)
                        return r;
        }
}

static int read_map(Reader *reader, unsigned depth, MrTree *map) {
        MrTree *merged = NULL;

        int r = read_entries(reader, depth, map, &merged);
        if (r >= 0)
                r = check_duplicates(reader, depth, map);
        if (r >= 0 && merged)
                r = merge(reader, map, merged);
        if (merged)
                discard(reader, merged);
        if (r >= 0)
                tree_trim(map);
        return r;
}

static int read_collection(Reader *reader, const yaml_event_t *event, unsigned depth,
                           MrTree **ret) {
        bool is_map = event->type == YAML_MAPPING_START_EVENT;
        const yaml_char_t *name =
                is_map ? event->data.mapping_start.anchor : event->data.sequence_start.anchor;

        if (depth >= MR_DEPTH_MAX)
                return fail_at(reader, event->start_mark,
                               "nested deeper than %u levels; flatten it", MR_DEPTH_MAX);
        int r = count_nodes(reader, 1, event->start_mark);
        if (r < 0)
                return r;
        size_t nodes_before = reader->nodes - 1, anchor;
        r = anchor_open(reader, name, event->start_mark, &anchor);
        if (r < 0)
                return r;
        _cleanup_(mr_tree_freep) MrTree *tree = is_map ? mr_tree_new_map() : mr_tree_new_list();
        set_position(tree, event->start_mark);
        r = is_map ? read_map(reader, depth, tree) : read_list(reader, depth, tree);
        if (r < 0)
                return r;
        anchor_close(reader, anchor, tree, nodes_before);
        *ret = TAKE(tree);
        return 0;
}

int reader_node(Reader *reader, const yaml_event_t *event, unsigned depth, MrTree **ret) {
        switch (event->type) {
        case YAML_ALIAS_EVENT:
                return read_alias(reader, event, depth, ret);
        case YAML_SCALAR_EVENT: {
                size_t anchor;
                int r = anchor_open(reader, event->data.scalar.anchor, event->start_mark, &anchor);
                if (r >= 0)
                        r = read_scalar(reader, event, ret);
                if (r >= 0)
                        anchor_close(reader, anchor, *ret, reader->nodes - 1);
                return r;
        }
        default:
                return read_collection(reader, event, depth, ret);
        }
}
