/* Documents from texts, files and directories. */

#include "documents.h"

#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "base/file.h"
#include "internal/utf8.h"
#include "io/flaws.h"
#include "io/kustomization.h"
#include "io/other-files.h"
#include "model/kind-names.h"
#include "str.h"
#include "tree/yaml-parts.h"

#define STDIN_NAME "<stdin>"

/* Appends `one` to the errors found so far. Returns the first failure. */
static int join(MrError *err, MrError *one, int r, int r_one) {
        mr_error_add(err, one);
        return r < 0 ? r : r_one;
}

void documents_done(Documents *documents) {
        for (size_t i = 0; i < documents->n; i++)
                document_free(documents->items[i]);
        free(documents->items);
        mr_tree_free(documents->places);
        mr_tree_free(documents->flaws);
        mr_tree_free(documents->others);
        mr_tree_free(documents->parsed);
        mr_tree_free(documents->unparsed);
        folders_done(&documents->folders);
        passed_over_done(&documents->passed_over);
        *documents = (Documents){};
}

static char *key_of(const MrResource *resource) {
        return mr_resource_key(resource->kind->name, resource->ns, resource->name);
}

const Document *documents_find(const Documents *documents, const MrResource *resource) {
        if (!documents)
                return NULL;
        _cleanup_free_ char *key = key_of(resource);
        int64_t place = mr_tree_get_int(documents->places, key, -1);
        return place < 0 ? NULL : documents->items[place];
}

void documents_add(Documents *documents, Document *take_document) {
        _cleanup_free_ char *key = key_of(&take_document->resource);

        if (!documents->places)
                documents->places = mr_tree_new_map();
        if (!mr_tree_get(documents->places, key))
                mr_tree_set_int(documents->places, key, (int64_t) documents->n);
        MR_GROW(documents->items, documents->n, documents->allocated);
        documents->items[documents->n++] = take_document;
}

static int refuse_twice(const Documents *documents, const Document *document, MrError *err) {
        const MrResource *resource = &document->resource;
        const Document *other = documents_find(documents, resource);

        if (!other)
                return 0;
        int r = mr_fail(err, MR_INVALID, NULL,
                        "%s %s/%s is in %s:%u already; remove one of the two", resource->kind->name,
                        resource->ns, resource->name, other->source ? other->source : "the input",
                        mr_tree_line(other->resource.tree));
        return mr_error_at(err, r, document->source, mr_tree_line(resource->tree),
                           mr_tree_column(resource->tree));
}

/* Sets the requested namespace if the document names none. A different namespace is an error. */
static int set_namespace(const Registry *registry, MrTree *tree, const char *ns, MrError *err) {
        MrTree *metadata = mr_tree_get(tree, "metadata");
        const MrTree *own = mr_tree_get(metadata, "namespace");
        const char *name = mr_tree_get_string(tree, "kind");
        const MrKind *kind = name ? registry_find(registry, name) : NULL;

        if (!ns || (kind && kind->is_global) || mr_tree_type(metadata) != MR_TREE_MAP)
                return 0;
        if (mr_tree_type(own) == MR_TREE_NULL) {
                mr_tree_set_string(metadata, "namespace", ns);
                return 0;
        }
        if (!mr_tree_string(own) || mr_streq(mr_tree_string(own), ns))
                return 0;
        int r = mr_fail(err, MR_INVALID, "metadata.namespace",
                        "is %s, but the command names %s; leave one of them out",
                        mr_tree_string(own), ns);
        return mr_error_at(err, r, NULL, mr_tree_line(own), mr_tree_column(own));
}

typedef struct Reading {
        const Registry *registry;
        const char *source, *ns;
        Documents *documents;
} Reading;

static int read_one(const Reading *reading, const MrTree *tree, MrError *err) {
        Documents *documents = reading->documents;
        Document *document = NULL;
        MrTree *copy = mr_tree_copy(tree);

        bool has_ns = reading->ns || mr_tree_get_string(mr_tree_get(copy, "metadata"), "namespace");
        int r = set_namespace(reading->registry, copy,
                              has_ns ? reading->ns : reading->documents->default_ns, err);
        if (r < 0) {
                mr_tree_free(copy);
                return mr_error_at(err, r, reading->source, 0, 0);
        }
        r = document_read(reading->registry, copy, reading->source, &document, err);
        if (r >= 0)
                r = document_admit(reading->registry, document, err);
        if (r >= 0)
                r = refuse_twice(documents, document, err);
        if (r < 0) {
                document_free(document);
                return r;
        }
        documents_add(documents, document);
        return 0;
}

/* Whether a template contains one of our resources. Its objects cannot be decoded yet, because
 * parameters may stand in for numbers. */
static bool holds_ours(const Registry *registry, const MrTree *template) {
        const MrTree *objects = mr_tree_get(template, "objects");

        for (size_t i = 0; i < mr_tree_size(objects); i++) {
                const char *name = mr_tree_get_string(mr_tree_at(objects, i), "kind");
                const MrKind *kind = name ? registry_find(registry, name) : NULL;
                if (kind && !kind->is_data)
                        return true;
        }
        return false;
}

/* The kind of a document that belongs to another program, or NULL. */
static const char *foreign_kind(const Reading *reading, const MrTree *tree) {
        const char *name = mr_tree_get_string(tree, "kind"),
                   *api_version = mr_tree_get_string(tree, "apiVersion");

        if (!api_version && kustomization_is(reading->source) &&
            (!name || mr_matches(name, "Kustomization|Component")))
                return "Kustomization";
        if (reading->documents->flaws && mr_streq(name, "Secret") && mr_tree_get(tree, "sops"))
                return "encrypted Secret";
        return name && api_version && registry_is_foreign(reading->registry, api_version, name)
                       ? name
                       : NULL;
}

static bool is_skipped(const MrTree *tree, const void *userdata) {
        const Reading *reading = userdata;

        return !document_is_list(reading->registry, tree) && foreign_kind(reading, tree);
}

/* Returns 1 if the document belongs to another program, and counts it as skipped. */
static int pass_over(const Reading *reading, const MrTree *tree, MrError *err) {
        const char *name = foreign_kind(reading, tree);

        if (!name)
                return 0;
        if (mr_streq(name, "Template") && holds_ours(reading->registry, tree)) {
                int r = mr_fail(err, MR_INVALID, "objects",
                                "these are in a template of OpenShift; render it first: oc process "
                                "--local -f FILE");
                return mr_error_at(err, r, reading->source, mr_tree_line(tree),
                                   mr_tree_column(tree));
        }
        passed_over_add(&reading->documents->passed_over, name, reading->source);
        return 1;
}

/* In a typed list, as the API returns it, items omit kind and apiVersion. This adds them. */
static MrTree *list_element(const MrTree *list, size_t i) {
        MrTree *item = mr_tree_copy(mr_tree_at(mr_tree_get(list, "items"), i));
        const char *kind = mr_tree_get_string(list, "kind");

        if (mr_streq(kind, "List") || mr_tree_type(item) != MR_TREE_MAP ||
            mr_tree_get(item, "kind") || mr_tree_get(item, "apiVersion"))
                return item;
        _cleanup_free_ char *element = mr_strndup(kind, strlen(kind) - strlen("List"));
        mr_tree_set_string(item, "kind", element);
        mr_tree_set_string(item, "apiVersion", mr_tree_get_string(list, "apiVersion"));
        return item;
}

static void add_other(const Reading *reading, MrTree *tree) {
        Documents *documents = reading->documents;

        documents->others = documents->others ?: mr_tree_new_list();
        MrTree *entry = mr_tree_append(documents->others, mr_tree_new_map());
        mr_tree_set(entry, "tree", mr_tree_share(tree));
        mr_tree_set_string(entry, "source", reading->source);
}

static int read_for_review(const Reading *reading, const MrTree *tree, MrError *take_known) {
        const MrKind *kind =
                registry_find(reading->registry, mr_tree_get_string(tree, "kind") ?: "");
        _cleanup_(mr_tree_freep) MrTree *copy = mr_tree_copy(tree);
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        folders_kustomize(&reading->documents->folders, reading->source, kind && kind->is_global,
                          copy);
        if (foreign_kind(reading, copy))
                add_other(reading, copy);
        mr_error_add(&err, take_known);
        if (err.message || (pass_over(reading, copy, &err) ?: read_one(reading, copy, &err)) < 0)
                flaws_add(reading->documents->flaws, kind, reading->ns, reading->source, TAKE(copy),
                          &err);
        return 0;
}

/* Reads a document, or each item of a list. Lists may nest; the YAML reader limits the depth. */
static int read_tree(const Reading *reading, const MrTree *tree, MrError *err) {
        const MrTree *items = mr_tree_get(tree, "items");

        if (!document_is_list(reading->registry, tree)) {
                if (reading->documents->flaws)
                        return read_for_review(reading, tree, &(MrError){});
                int r = pass_over(reading, tree, err);
                return r != 0 ? r : read_one(reading, tree, err);
        }
        if (mr_tree_type(items) != MR_TREE_LIST) {
                int r = mr_fail(err, MR_INVALID, "items",
                                "must be a list; write one resource as each element");
                mr_error_at(err, r, reading->source, mr_tree_line(items ? items : tree),
                            mr_tree_column(items ? items : tree));
                return reading->documents->flaws ? read_for_review(reading, tree, err) : r;
        }
        int r = 0;
        for (size_t i = 0; i < mr_tree_size(items); i++) {
                _cleanup_(mr_tree_freep) MrTree *item = list_element(tree, i);
                MrError one = MR_ERROR_INIT;
                int r_one = read_tree(reading, item, &one);
                mr_error_within(&one, r_one, "items[%zu]", i);
                r = join(err, &one, r, r_one);
        }
        return r;
}

/* Only a review passes the errors about repeated keys. Each spoils one resource, also in a list. */
static int read_repeating(const Reading *reading, Excerpt lines, MrTree *tree,
                          const MrError *repeats, MrError *err) {
        const MrTree *items = mr_tree_get(tree, "items");

        if (!repeats->message || is_skipped(tree, reading))
                return read_tree(reading, tree, err);
        if (!document_is_list(reading->registry, tree) || !flaws_are_in_items(repeats, items))
                return flaws_mark_repeat(lines, tree, repeats, err)
                               ? read_for_review(reading, tree, err)
                               : read_tree(reading, tree, err);
        for (size_t i = 0; i < mr_tree_size(items); i++) {
                _cleanup_(mr_tree_freep) MrTree *item = list_element(tree, i);
                (void) read_repeating(reading, flaws_cut(&lines, items, i), item, repeats, err);
        }
        return 0;
}

/* Attaches each warning about a YAML 1.1 boolean to the document that contains it. */
static void add_surprises(const MrTree *surprises, unsigned from, unsigned to, Document *document) {
        MR_TREE_EACH (surprise, surprises) {
                int64_t line = mr_tree_get_int(surprise, "line", 0);
                if (line >= from && line < to)
                        mr_tree_append(document->warnings, mr_tree_copy(surprise));
        }
}

int documents_read_text(const Registry *registry, const char *text, size_t size, const char *source,
                        const char *ns, Documents *ret, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *list = NULL, *surprises = mr_tree_new_list();
        Reading reading = {registry, source, ns, ret};
        Excerpt rest = {text, text + size, 1};
        MrError all = MR_ERROR_INIT;

        int r = read_yaml_parts(text, size, source, (YamlSkip){is_skipped, &reading}, &list,
                                surprises, &all);
        MrTree *repeating = r < 0 && ret->flaws ? flaws_read_repeats(text, size) : NULL;
        if (repeating) {
                mr_error_done(&all);
                mr_tree_free(list);
                list = repeating;
                r = 0;
        }
        for (size_t i = 0; i < mr_tree_size(list); i++) {
                MrTree *tree = mr_tree_at(list, i), *next = mr_tree_at(list, i + 1);
                const Excerpt lines = repeating ? flaws_cut(&rest, list, i) : rest;
                _cleanup_error_ MrError repeats = MR_ERROR_INIT;
                MrError one = MR_ERROR_INIT;
                size_t n = ret->n;
                if (repeating)
                        flaws_find_repeats(lines, source, &repeats);
                r = join(&all, &one, r, read_repeating(&reading, lines, tree, &repeats, &one));
                if (ret->n > n)
                        add_surprises(surprises, mr_tree_line(tree),
                                      next ? mr_tree_line(next) : UINT_MAX, ret->items[n]);
        }
        mr_error_place(&all, NULL);
        mr_error_add(err, &all);
        return r < 0 ? r : 0;
}

int documents_require(const Documents *documents, size_t n_before, const char *path, MrError *err) {
        const char *source = mr_streq(path, "-") ? STDIN_NAME : path;

        if (documents->n > n_before)
                return 0;
        _cleanup_free_ char *others = passed_over_text(&documents->passed_over, source);
        if (others)
                return mr_fail(err, MR_INVALID, NULL,
                               "%s holds no resource of a kind that millrace manages; skipped: %s",
                               source, others);
        return mr_fail(err, MR_INVALID, NULL,
                       "there is nothing in %s, or only comments; check the program that wrote it",
                       source);
}

static int read_stdin(MrBuf *out, MrError *err) {
        char chunk[16384];

        for (size_t n; (n = fread(chunk, 1, sizeof(chunk), stdin)) > 0;) {
                mr_buf_append(out, chunk, n);
                if (out->size > MR_DOCUMENT_MAX)
                        return mr_fail(err, MR_INVALID, NULL,
                                       "the input is larger than %u bytes; split it",
                                       MR_DOCUMENT_MAX);
        }
        mr_utf16_convert_file(out);
        return ferror(stdin) ? mr_fail_errno(err, EIO, NULL, "cannot read standard input") : 0;
}

static int read_file(const Registry *registry, const char *path, const char *ns, Documents *ret,
                     MrError *err) {
        _cleanup_buf_ MrBuf text = {};

        int r = mr_streq(path, "-") ? read_stdin(&text, err)
                                    : read_file_text(path, MR_DOCUMENT_MAX, &text, err);
        if (r < 0)
                return r;
        ret->n_blank += strspn(mr_buf_text(&text), " \t\r\n") == text.size;
        const char *source = mr_streq(path, "-") ? STDIN_NAME : path;
        r = documents_read_text(registry, mr_buf_text(&text), text.size, source, ns, ret, err);
        return ret->flaws ? flaws_note_text(ret, source, &text, r, err) : r;
}

static int is_visible(const struct dirent *entry) {
        return entry->d_name[0] != '.';
}

static int read_entry(const Registry *registry, const char *path, const char *ns, Documents *ret,
                      MrError *err) {
        _cleanup_free_ char *real = ret->copies ? folders_resolve(".", path) : NULL;

        if (real && mr_tree_get(ret->copies, real)) {
                passed_over_add(&ret->passed_over, "copy that nothing applies", path);
                return 0;
        }
        if (ret->flaws && other_file_is_unreadable(path)) {
                passed_over_add(&ret->passed_over, "template or invalid file of another program",
                                path);
                return 0;
        }
        /* A review gets no error for such a file, so it asks first. */
        if (!ret->flaws || !other_file_is(registry, path)) {
                int r = read_file(registry, path, ns, ret, err);
                if (r >= 0 || !other_file_is(registry, path))
                        return r;
        }
        mr_error_done(err);
        passed_over_add(&ret->passed_over, "file without resources", path);
        return 0;
}

static int read_directory(const Reading *top, const char *path, unsigned depth, bool *found,
                          MrError *err);

static int read_child(const Reading *top, const char *path, unsigned depth, bool *found,
                      MrError *err) {
        Documents *ret = top->documents;
        struct stat st;

        if (ret->is_recursive && depth < FOLDER_DEPTH_MAX && lstat(path, &st) == 0 &&
            S_ISDIR(st.st_mode))
                return read_directory(top, path, depth + 1, found, err);
        if (stat(path, &st) == 0 && S_ISDIR(st.st_mode)) {
                folders_skip(&ret->folders, path);
                return 0;
        }
        if (!folders_is_document(path))
                return 0;
        *found = true;
        if (!folders_have_patch(&ret->folders, path))
                return read_entry(top->registry, path, top->ns, ret, err);
        passed_over_add(&ret->passed_over, "patch of kustomize", path);
        return 0;
}

static int read_directory(const Reading *top, const char *path, unsigned depth, bool *found,
                          MrError *err) {
        struct dirent **entries;
        int n = scandir(path, &entries, is_visible, alphasort), r = 0;

        if (n < 0)
                return mr_fail_errno(err, errno, NULL, "cannot list %s", path);
        /* Each of its resources would be a duplicate, which a review does not compare. */
        if (!folders_enter(&top->documents->folders, path) && top->documents->flaws)
                r = mr_fail(err, MR_INVALID, NULL,
                            "%s is read twice; name it, or a folder above it with -R, only once",
                            path);
        for (int i = 0; i < n; i++) {
                _cleanup_free_ char *file = mr_strf("%s/%s", path, entries[i]->d_name);
                MrError one = MR_ERROR_INIT;
                r = join(err, &one, r, read_child(top, file, depth, found, &one));
                free(entries[i]);
        }
        free(entries);
        return r;
}

static int read_top(const Reading *top, MrError *err) {
        bool found = false;

        int r = read_directory(top, top->source, 0, &found, err);
        if (r < 0 || found || (top->documents->flaws && !folders_may_hold_ours(top->source)))
                return r;
        return mr_fail(err, MR_INVALID, NULL,
                       "%s has no file that ends in .yaml, .yml or .json; %s", top->source,
                       folders_next_unread(&top->documents->folders, &(size_t){0}) &&
                                       !top->documents->is_recursive
                               ? "add -R to read its subfolders"
                               : "name the file");
}

int documents_read_path(const Registry *registry, const char *path, const char *ns, Documents *ret,
                        MrError *err) {
        struct stat st = {};

        if (mr_streq(path, "-"))
                return read_file(registry, path, ns, ret, err);
        if (stat(path, &st) < 0 && errno == ENOENT) {
                (void) mr_fail(err, MR_INVALID, NULL,
                               "there is no %s; name a file or a directory, or write - for "
                               "standard input",
                               path);
                return -ENOENT;
        }
        if (S_ISDIR(st.st_mode))
                return read_top(&(Reading){registry, path, ns, ret}, err);
        folders_note_file(&ret->folders, path);
        return read_file(registry, path, ns, ret, err);
}
