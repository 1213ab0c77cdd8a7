/* Every field of every example and golden spec is dropped, misspelled, given another type, and put
 * out of range. What may come of it is a plan, or an error that names that very field and says what
 * to do. */

#include <ctype.h>
#include <inttypes.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <dirent.h>
#include <cmocka.h>

#include "base/file.h"
#include "io/plugins.h"
#include "reconcile/offline.h"
#include "str.h"

/* Traces of allocations would take most of the time here. */
const char *__asan_default_options(void);
const char *__asan_default_options(void) {
        return "malloc_context_size=1:quarantine_size_mb=8";
}

typedef struct World {
        Plugins plugins;
        Registry *registry;
        const MrPlugin *platform;
        /* The file under work. */
        const char *file;
        MrTree *documents;  /* as they are written */
        Document **decoded; /* the same, decoded */
        size_t n_documents;
        MrTree *shapes;  /* "KIND PATH" of rows, and whether they take one value, a list or a map */
        MrTree *changed; /* "KIND PATH" of fields that got all values, in whichever file */
        size_t n_tried, n_refused, n_wrong;
} World;

/* "KIND PATH" without the numbers of elements. */
static char *key_of(const MrKind *kind, const char *path) {
        char *key = mr_strf("%s %s", kind->name, path), *to = key;

        for (const char *from = key; *from; from++)
                if (*from < '0' || *from > '9')
                        *to++ = *from;
        *to = '\0';
        return key;
}

/* --- shapes: a list where one value belongs must not pass for one */

#define ONE "one value"
#define LIST "a list"
#define MAP "a map"

static void add_shape(void *userdata, const MrKind *kind, const char *path, const MrField *field,
                      unsigned flags _unused_) {
        static const struct {
                const char *own, *inner; /* and of what is in it, where no row says that */
        } shapes[] = {
                [MR_TYPE_BOOL] = {ONE},       [MR_TYPE_INT] = {ONE},
                [MR_TYPE_NUMBER] = {ONE},     [MR_TYPE_STRING] = {ONE},
                [MR_TYPE_ENUM] = {ONE},       [MR_TYPE_BYTES] = {ONE},
                [MR_TYPE_MILLI] = {ONE},      [MR_TYPE_OBJECT] = {MAP},
                [MR_TYPE_LIST] = {LIST, MAP}, [MR_TYPE_STRINGS] = {LIST, ONE},
                [MR_TYPE_INTS] = {LIST, ONE}, [MR_TYPE_MAP] = {MAP, ONE},
                [MR_TYPE_TREE] = {},
        };
        World *world = userdata;
        _cleanup_free_ char *key = key_of(kind, path), *inner = mr_strf("%s/", key);

        mr_tree_set_string(world->shapes, key, shapes[field->type].own);
        mr_tree_set_string(world->shapes, inner, shapes[field->type].inner);
}

/* NULL: whatever somebody writes. */
static const char *shape_at(const World *world, const MrKind *kind, const char *path) {
        _cleanup_free_ char *key = key_of(kind, path);
        const char *own = mr_tree_get_string(world->shapes, key);
        size_t n = strlen(path);

        if (own)
                return own;
        n = path[n - 1] == ']' ? (size_t) ((const char *) memrchr(path, '[', n) - path)
                               : (size_t) (strrchr(path, '.') - path);
        _cleanup_free_ char *outer = mr_strndup(path, n), *outer_key = key_of(kind, outer),
                            *inner = mr_strf("%s/", outer_key);
        return mr_tree_get_string(world->shapes, inner);
}

static const char *shape_of(const MrTree *value) {
        switch (mr_tree_type(value)) {
        case MR_TREE_NULL:
                return NULL;
        case MR_TREE_LIST:
                return LIST;
        case MR_TREE_MAP:
                return MAP;
        default:
                return ONE;
        }
}

static int set_up(void **state) {
        World *world = mr_new(World, 1);
        const char *directory = getenv("MILLRACE_BUILD"), *source = getenv("MILLRACE_SOURCE");

        if (source && chdir(source) < 0)
                return -1;
        world->registry = registry_new();
        if (plugins_load(directory ? directory : "build", getuid(), NULL, NULL, &world->plugins,
                         NULL) < 0 ||
            plugins_register(&world->plugins, world->registry, NULL) < 0)
                return -1;
        world->platform = plugins_find_platform(&world->plugins, "rhel-baremetal");
        world->shapes = mr_tree_new_map();
        for (const MrKind *const *kind = registry_kinds(world->registry); *kind; kind++)
                registry_walk(world->registry, *kind, add_shape, world);
        *state = world;
        return world->platform ? 0 : -1;
}

static int tear_down(void **state) {
        World *world = *state;

        registry_free(world->registry);
        plugins_done(&world->plugins);
        mr_tree_free(world->shapes);
        free(world);
        return 0;
}

static int plan(World *world, size_t at, Document *changed, MrError *err) {
        _cleanup_buf_ MrBuf out = {};
        Document *original = world->decoded[at];
        OfflineArgs args = {
                .registry = world->registry,
                .platform = world->platform,
                .documents = world->decoded,
                .n_documents = world->n_documents,
        };

        world->decoded[at] = changed;
        int r = offline_plan(&args, &out, NULL, err);
        world->decoded[at] = original;
        return r;
}

/* "spec.roles[0]" → "spec.roles": a list is as good as its elements. */
static char *without_index(const char *path) {
        size_t n = strlen(path);

        while (n > 0 && path[n - 1] == ']' && memrchr(path, '[', n) &&
               ((const char *) memrchr(path, '[', n))[1] != '"')
                n = (size_t) ((const char *) memrchr(path, '[', n) - path);
        return mr_strndup(path, n);
}

/* Whether a path is another one or below it. */
static bool is_within(const char *path, const char *outer) {
        size_t n = strlen(outer);

        return mr_starts_with(path, outer) && strchr(".[", path[n]);
}

static bool is_of_word(char c) {
        return isalnum((unsigned char) c) || c == '_';
}

static bool has_word(const char *text, const char *word) {
        size_t n = strlen(word);

        for (const char *p = text; n > 0 && (p = strstr(p, word)); p++)
                if ((p == text || !is_of_word(p[-1])) && !is_of_word(p[n]))
                        return true;
        return false;
}

/* The error is at the field or in it. Or a rule about several fields has found it: then it is at
 * one of them, or at what holds them, and speaks of this one by name. */
static bool names(const MrError *err, const char *path) {
        _cleanup_free_ char *field = without_index(path);
        const char *other = err->path ? err->path : "";
        size_t n = strlen(field);

        if (is_within(other, path) || mr_streq(other, field))
                return true;
        while (n > 0 && !strchr(".[", field[n - 1]))
                n--;
        return (is_within(path, other) || strncmp(other, field, n) == 0) &&
               has_word(err->message, field + n);
}

/* What is wrong shows where it is used: the path changed, and the path that is then named. */
static bool shows_elsewhere(const MrError *err, const char *path) {
        static const char *const pairs[][2] = {
                {"data", "configMapKeyRef"},
                {"configMapKeyRef.name", "configMapKeyRef"},
                {"secretPrefix", "metadata.name"}, /* a new write is refused at the field */
                {"spec.kafka.rack.type", "spec.kafka.rack.topologyKey"},
                {"metadata.labels[\"strimzi.io/cluster\"]", "metadata.labels"},
                {"rest-mtls\"]", "rest-mtlsx\"]"}, /* a misspelled key is refused as written */
                {"metadata.labels[\"strimzi.io/cluster\"]", "spec.kafka"}, /* without pools */
                {"metadata.labels[\"strimzi.io/cluster\"]", "spec"},       /* without brokers */
        };

        for (size_t i = 0; i < MR_ELEMENTS(pairs); i++)
                if ((mr_starts_with(path, pairs[i][0]) || mr_ends_with(path, pairs[i][0])) &&
                    err->path && mr_ends_with(err->path, pairs[i][1]))
                        return true;
        return false;
}

/* What is not there may still come. */
static bool is_kind_right(const MrError *err, int r) {
        MrErrorKind kind = mr_error_kind(err, r);

        return kind == MR_INVALID ||
               (kind == MR_TRANSIENT && err->path && mr_ends_with(err->path, "configMapKeyRef"));
}

static void judge(World *world, const char *path, const char *what, int r, const MrError *err) {
        world->n_refused++;
        if (is_kind_right(err, r) && err->message && strchr(err->message, ';') &&
            (names(err, path) || shows_elsewhere(err, path)))
                return;
        _cleanup_free_ char *text = mr_error_text(err);
        if (world->n_wrong++ < 30)
                print_error("%s: %s %s: %s\n", world->file, path, what, text);
}

/* It was planned with this value: of another shape than the field has, it was not looked at. */
static void judge_accepted(World *world, const MrKind *kind, const char *path,
                           const MrTree *value) {
        const char *wanted = shape_at(world, kind, path), *found = shape_of(value);

        if (!wanted || !found || mr_streq(wanted, found))
                return;
        if (world->n_wrong++ < 30)
                print_error("%s: %s takes %s, and %s was accepted\n", world->file, path, wanted,
                            found);
}

/* Tries the whole with `take_tree` in the place of document `at`. */
static void try(World *world, size_t at, MrTree *take_tree, const char *path, const char *what) {
        _cleanup_error_ MrError err = {};
        Document *document = NULL;

        world->n_tried++;
        int r = document_read(world->registry, take_tree, world->file, &document, &err);
        if (r >= 0)
                r = plan(world, at, document, &err);
        if (r < 0)
                judge(world, path, what, r, &err);
        else
                judge_accepted(world, document->resource.kind, path,
                               mr_tree_find(document->tree, path, false));
        document_free(document);
}

static MrTree *copy_without(const MrTree *root, const char *parent, size_t i) {
        MrTree *copy = mr_tree_copy(root);

        mr_tree_remove_at(mr_tree_find(copy, parent, false), i);
        return copy;
}

/* A list only grows at its end: what follows is moved behind the new value. */
static void replace(MrTree *parent, size_t i, MrTree *take_value) {
        if (mr_tree_type(parent) == MR_TREE_MAP) {
                _cleanup_free_ char *key = mr_strdup(mr_tree_key(parent, i));
                mr_tree_set(parent, key, take_value);
                return;
        }
        size_t n = mr_tree_size(parent);
        mr_tree_append(parent, take_value);
        for (size_t k = i + 1; k < n; k++)
                mr_tree_append(parent, mr_tree_copy(mr_tree_at(parent, k)));
        for (size_t k = i; k < n; k++)
                mr_tree_remove_at(parent, i);
}

static void try_value(World *world, size_t at, const char *parent, size_t i, const char *path,
                      MrTree *take_value, const char *what) {
        MrTree *copy = mr_tree_copy(mr_tree_at(world->documents, at));

        replace(mr_tree_find(copy, parent, false), i, take_value);
        try(world, at, copy, path, what);
}

static void try_misspelled(World *world, size_t at, const char *parent, size_t i,
                           const char *path) {
        MrTree *copy = mr_tree_copy(mr_tree_at(world->documents, at));
        MrTree *map = mr_tree_find(copy, parent, false);
        _cleanup_free_ char *key = mr_strf("%sx", mr_tree_key(map, i));
        MrTree *value = mr_tree_copy(mr_tree_at(map, i));

        mr_tree_remove_at(map, i);
        mr_tree_set(map, key, value);
        try(world, at, copy, path, "misspelled");
}

static MrTree *list_of_one(void) {
        MrTree *list = mr_tree_new_list();

        mr_tree_append(list, mr_tree_new_int(1));
        return list;
}

static MrTree *map_of_one(void) {
        MrTree *map = mr_tree_new_map();

        mr_tree_set_int(map, "odd", 1);
        return map;
}

/* A field gets all values once; that it is needed is tried wherever it stands. */
static bool is_new(World *world, size_t at, const char *path) {
        _cleanup_free_ char *key = key_of(world->decoded[at]->resource.kind, path);
        bool is_known = mr_tree_get(world->changed, key);
        mr_tree_set_bool(world->changed, key, true);
        return !is_known;
}

static void change(World *world, size_t at, const char *parent, size_t i, const char *path) {
        static const int64_t numbers[] = {-1, 70000, INT64_MAX};
        static const char *const texts[] = {"", "../no such word", "line\nbreak@{addr:x}"};

        for (size_t k = 0; k < MR_ELEMENTS(numbers); k++)
                try_value(world, at, parent, i, path, mr_tree_new_int(numbers[k]), "a number");
        for (size_t k = 0; k < MR_ELEMENTS(texts); k++)
                try_value(world, at, parent, i, path, mr_tree_new_string(texts[k]), texts[k]);
        try_value(world, at, parent, i, path, mr_tree_new_bool(true), "a boolean");
        try_value(world, at, parent, i, path, mr_tree_new_real(0.5), "half");
        try_value(world, at, parent, i, path, list_of_one(), "a list");
        try_value(world, at, parent, i, path, map_of_one(), "a map");
        try_value(world, at, parent, i, path, mr_tree_new_null(), "null");
}

static void mutate(World *world, size_t at, const char *parent) {
        const MrTree *root = mr_tree_at(world->documents, at);
        const MrTree *tree = mr_tree_find(root, parent, false);

        for (size_t i = 0; i < mr_tree_size(tree); i++) {
                _cleanup_buf_ MrBuf path = {};
                mr_buf_puts(&path, parent);
                if (mr_tree_type(tree) == MR_TREE_MAP)
                        mr_tree_path_key(&path, mr_tree_key(tree, i));
                else
                        mr_tree_path_index(&path, i);
                try(world, at, copy_without(root, parent, i), mr_buf_text(&path), "dropped");
                bool is_first = is_new(world, at, mr_buf_text(&path));
                if (is_first && mr_tree_type(tree) == MR_TREE_MAP)
                        try_misspelled(world, at, parent, i, mr_buf_text(&path));
                if (is_first)
                        change(world, at, parent, i, mr_buf_text(&path));
                mutate(world, at, mr_buf_text(&path));
        }
}

static void decode_all(World *world) {
        world->n_documents = mr_tree_size(world->documents);
        world->decoded = mr_new(Document *, world->n_documents);
        for (size_t i = 0; i < world->n_documents; i++)
                assert_int_equal(document_read(world->registry,
                                               mr_tree_copy(mr_tree_at(world->documents, i)),
                                               world->file, &world->decoded[i], NULL),
                                 0);
}

static void mutate_file(World *world, const char *path) {
        _cleanup_buf_ MrBuf text = {};

        world->file = path;
        assert_int_equal(read_file_capped(path, MR_DOCUMENT_MAX, &text, NULL), 0);
        assert_int_equal(
                mr_yaml_read(mr_buf_text(&text), text.size, path, &world->documents, NULL, NULL),
                0);
        decode_all(world);
        for (size_t i = 0; i < world->n_documents; i++) {
                mutate(world, i, "metadata");
                mutate(world, i, world->decoded[i]->resource.kind->is_data ? "data" : "spec");
        }
        for (size_t i = 0; i < world->n_documents; i++)
                document_free(world->decoded[i]);
        free(world->decoded);
        mr_tree_free(world->documents);
}

static int is_yaml(const struct dirent *entry) {
        return mr_ends_with(entry->d_name, ".yaml");
}

static void mutate_folder(World *world, const char *folder) {
        struct dirent **entries;
        int n = scandir(folder, &entries, is_yaml, alphasort);

        assert_true(n > 2);
        for (int i = 0; i < n; i++) {
                _cleanup_free_ char *path = mr_strf("%s/%s", folder, entries[i]->d_name);
                mutate_file(world, path);
                free(entries[i]);
        }
        free(entries);
}

static void what_is_wrong_is_named(void **state) {
        World *world = *state;

        world->changed = mr_tree_new_map();
        mutate_folder(world, "etc/examples");
        mutate_folder(world, "tests/golden/specs");
        mr_tree_free(world->changed);
        print_message("%zu changes, %zu of them refused\n", world->n_tried, world->n_refused);
        assert_int_equal(world->n_wrong, 0);
        assert_true(world->n_tried > 3000);
        assert_true(world->n_refused > world->n_tried / 3);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(what_is_wrong_is_named),
        };

        return cmocka_run_group_tests(tests, set_up, tear_down);
}
