/* From a document to a decoded, valid resource. */

#include <string.h>

#include "annotation-table.h"
#include "ca-key-rule.h"
#include "file-grace.h"
#include "internal/sharing.h"
#include "kind-names.h"
#include "misplaced.h"
#include "overrides.h"
#include "registry.h"
#include "schema/warn.h"
#include "str.h"
#include "tree/yaml-cause.h"
#include "unfilled.h"
#include "view-mask.h"

Document *document_free(Document *document) {
        if (!document)
                return NULL;
        mr_tree_free(document->tree);
        mr_tree_free(document->warnings);
        mr_arena_free(document->arena);
        free(document->sections);
        free(document->source);
        free(document);
        return NULL;
}

void document_set_status(Document *document, MrTree *status) {
        if (status)
                mr_tree_set(document->tree, "status", mr_tree_share(status));
        else
                mr_tree_remove(document->tree, "status");
}

bool document_is_resource(const MrTree *tree) {
        return mr_tree_get_string(tree, "apiVersion") && mr_tree_get_string(tree, "kind");
}

/* Adds the errors of one part of a document to `err`, under the part's name. Returns the first
 * failure. */
static int join(MrError *err, MrError *part, int r, int one, const char *name) {
        if (one < 0 && name)
                mr_error_within(part, one, "%s", name);
        mr_error_add(err, part);
        return r < 0 ? r : one;
}

/* Text from outside is shown in quotes, on one line, and cut. */
static int _printf_(4, 5)
        fail_quoted(MrError *err, const char *field, const char *text, const char *format, ...) {
        _cleanup_buf_ MrBuf quoted = {};
        va_list args;

        mr_text_quote(text, &quoted);
        va_start(args, format);
        _cleanup_free_ char *rest = mr_vstrf(format, args);
        va_end(args);
        return mr_fail(err, MR_INVALID, field, "%s %s", mr_buf_text(&quoted), rest);
}

/* Validation continues for another version of the group, so that all errors are reported. */
static int read_version(Document *document, const MrKind *kind, const char *written, MrError *err) {
        const char *slash = *kind->group ? "/" : "";
        size_t n = strlen(kind->group);

        document->resource.api_version = written;
        if (!*kind->group || (strncmp(written, kind->group, n) == 0 && written[n] == '/'))
                document->resource.kind = kind;
        for (size_t i = 0; kind->versions[i]; i++) {
                _cleanup_free_ char *served =
                        mr_strf("%s%s%s", kind->group, slash, kind->versions[i]);
                if (mr_streq(served, written))
                        return 0;
        }
        bool is_old = mr_ends_with(written, "/v1beta1") || mr_ends_with(written, "/v1alpha1");
        return fail_quoted(err, "apiVersion", written, "is %s version of %s; write %s%s%s",
                           is_old ? "an old" : "not a", kind->name, kind->group, slash,
                           kind->versions[0]);
}

static int read_kind(const Registry *registry, Document *document, MrError *err) {
        const char *api_version = mr_tree_get_string(document->tree, "apiVersion");
        const char *name = mr_tree_get_string(document->tree, "kind");

        if (!api_version || !name)
                return mr_fail(err, MR_INVALID, api_version ? "kind" : "apiVersion",
                               "is missing; every document starts with apiVersion and kind");
        const MrKind *kind = registry_find(registry, name);
        if (!kind && value_cause(name))
                return fail_quoted(err, "kind", name, "holds %s", value_cause(name));
        if (!kind) {
                const char *meant = kind_meant(registry, name);
                return fail_quoted(
                        err, "kind", name, "is not known; %s%s%s'millctl explain' lists the kinds",
                        meant ? "did you mean " : "", meant ? meant : "", meant ? "? " : "");
        }
        MrError part = MR_ERROR_INIT;
        int r = mr_streq(kind->name, name)
                        ? 0
                        : mr_fail(&part, MR_INVALID, "kind", "\"%s\" is misspelled; write %s", name,
                                  kind->name);
        r = join(err, &part, 0, r, NULL);
        return join(err, &part, r, read_version(document, kind, api_version, &part), NULL);
}

static int read_texts(Document *document, const MrTree *map, const char *field, MrPairs *ret,
                      MrError *err) {
        if (map && mr_tree_type(map) != MR_TREE_MAP && mr_tree_type(map) != MR_TREE_NULL)
                return mr_fail(err, MR_INVALID, field,
                               "must be a map of strings, is %s; write key: \"value\" lines",
                               mr_tree_type_name(mr_tree_type(map)));
        int r = 0;
        for (size_t i = 0; i < mr_tree_size(map); i++) {
                const char *value = mr_tree_string(mr_tree_at(map, i));
                if (!value) {
                        _cleanup_buf_ MrBuf path = {};
                        MrError one = MR_ERROR_INIT;
                        mr_buf_puts(&path, field);
                        mr_tree_path_key(&path, mr_tree_key(map, i));
                        r = mr_fail(&one, MR_INVALID, mr_buf_text(&path),
                                    "must be a string, is %s; put the value in quotes",
                                    mr_tree_type_name(mr_tree_type(mr_tree_at(map, i))));
                        mr_error_add(err, &one);
                } else
                        mr_pairs_set(document->arena, ret, mr_tree_key(map, i), value);
        }
        return r;
}

/* RFC 4122 text from what identifies the resource. */
static const char *derived_uid(Document *document) {
        const MrResource *resource = &document->resource;
        _cleanup_free_ char *key =
                mr_resource_key(resource->kind->name, resource->ns, resource->name);
        char digest[MR_DIGEST_MAX];

        mr_digest(key, strlen(key), digest);
        return mr_arena_strf(document->arena, "%.8s-%.4s-4%.3s-a%.3s-%.12s", digest, digest + 8,
                             digest + 13, digest + 17, digest + 20);
}

static int read_name(const MrTree *metadata, const char *field, size_t longest, const char **ret,
                     MrError *err) {
        const MrTree *tree = mr_tree_get(metadata, field);
        const char *name = mr_tree_string(tree);

        if (mr_tree_type(tree) == MR_TREE_NULL && *ret)
                return 0;
        if (mr_tree_type(tree) == MR_TREE_NULL)
                return mr_fail(err, MR_INVALID, field, "is missing; give the resource a name");
        if (!name)
                return mr_fail(err, MR_INVALID, field, "must be a string, is %s; put it in quotes",
                               mr_tree_type_name(mr_tree_type(tree)));
        if (mr_is_object_name(name) && strlen(name) <= longest) {
                *ret = name;
                return 0;
        }
        const char *cause = value_cause(name);
        return cause ? fail_quoted(err, field, name, "holds %s", cause)
                     : fail_quoted(err, field, name,
                                   "is not a name; use at most %zu lower-case letters, digits, '-' "
                                   "and '.', a letter or digit at both ends",
                                   longest);
}

/* Without its label, a member would be silently ignored. */
static int check_owner(const MrResource *resource, MrError *err) {
        const MrKind *kind = resource->kind;

        if (!kind->owner_label || kind->is_task ||
            !mr_is_empty(mr_pairs_get(&resource->labels, kind->owner_label)))
                return 0;
        return mr_fail(err, MR_INVALID, "labels",
                       "a %s belongs to a %s; add the label %s with its name", kind->name,
                       kind->owner_kind, kind->owner_label);
}

static int read_namespace(const MrTree *metadata, MrResource *resource, MrError *err) {
        const char *ns = mr_tree_get_string(metadata, "namespace");

        resource->ns = "default";
        if (resource->kind->is_global && ns && !mr_streq(ns, resource->ns))
                return mr_fail(err, MR_INVALID, "namespace",
                               "a %s belongs to no namespace; remove this line",
                               resource->kind->name);
        return read_name(metadata, "namespace", 63, &resource->ns, err);
}

/* Strimzi reads booleans in any case. A request keeps its spelling of "true", because another value
 * would repeat it. */
static void normalize_booleans(MrPairs *annotations) {
        static const char booleans[] = "strimzi\\.io/.*|millrace\\.io/(confirm-.*|new-secrets)",
                          requests[] = "strimzi\\.io/(manual-|delete-pod-|force-|restart).*";

        for (size_t i = 0; i < annotations->n; i++) {
                MrPair *pair = &annotations->items[i];
                bool is_false = strcasecmp(pair->value, "false") == 0;
                const char *word = is_false ? "false" : "true";
                if (strcasecmp(pair->value, word) == 0 && !mr_streq(pair->value, word) &&
                    mr_matches(pair->key, booleans) &&
                    (is_false || !mr_matches(pair->key, requests)))
                        pair->value = word;
        }
}

static int read_metadata(Document *document, MrError *err) {
        const MrTree *metadata = mr_tree_get(document->tree, "metadata");
        MrResource *resource = &document->resource;
        MrError part = MR_ERROR_INIT;

        if (metadata && mr_tree_type(metadata) != MR_TREE_MAP)
                return mr_fail(err, MR_INVALID, NULL,
                               "must be a map, is %s; write the name below it, indented",
                               mr_tree_type_name(mr_tree_type(metadata)));
        if (!metadata)
                return mr_fail(err, MR_INVALID, NULL, "is missing; write metadata with a name");
        /* Names of nodes, files and units are made of it, so it is shorter than Kubernetes allows.
         */
        size_t longest = resource->kind->about_kind ? 253 : 200;
        int r = join(err, &part, 0, read_name(metadata, "name", longest, &resource->name, &part),
                     NULL);
        r = join(err, &part, r, read_namespace(metadata, resource, &part), NULL);
        int labels = read_texts(document, mr_tree_get(metadata, "labels"), "labels",
                                &resource->labels, &part);
        r = join(err, &part, r, labels < 0 ? labels : check_owner(resource, &part), NULL);
        r = join(err, &part, r,
                 read_texts(document, mr_tree_get(metadata, "annotations"), "annotations",
                            &resource->annotations, &part),
                 NULL);
        if (r < 0)
                return r;
        normalize_booleans(&resource->annotations);
        const char *uid = mr_tree_get_string(metadata, "uid");
        resource->uid = uid ? uid : derived_uid(document);
        resource->generation = mr_tree_get_int(metadata, "generation", 1);
        resource->is_deleted = mr_tree_get_string(metadata, "deletionTimestamp") != NULL;
        return 0;
}

/* A data kind has no spec field. The whole document is its spec. */
static int read_data(Document *document, MrError *err) {
        const MrKind *kind = document->resource.kind;
        void *data = mr_arena_alloc(document->arena, kind->spec_size);

        int r = mr_decode(kind->spec, document->tree, document->arena, data, document->warnings,
                          err);
        if (r < 0)
                return r;
        document->resource.spec = data;
        return kind->rule ? kind->rule(data, err) : 0;
}

static int read_spec(Document *document, void *spec, MrError *err) {
        const MrKind *kind = document->resource.kind;
        const MrTree *tree = mr_tree_get(document->tree, "spec");

        if (kind->is_spec_optional && mr_tree_type(tree) == MR_TREE_NULL) {
                mr_defaults(kind->spec, document->arena, spec);
                document->resource.spec = spec;
                return 0;
        }
        if (!tree)
                return mr_fail(err, MR_INVALID, NULL,
                               "is missing; 'millctl explain %s.spec' shows what belongs there",
                               kind->name);
        int r = mr_decode(kind->spec, tree, document->arena, spec, document->warnings, err);
        if (r < 0)
                return r;
        document->resource.spec = spec;
        return kind->rule ? kind->rule(spec, err) : 0;
}

/* Puts `parent` before the paths of the warnings from the n-th on. */
static void prefix_warnings(Document *document, size_t n, const char *parent) {
        for (; n < mr_tree_size(document->warnings); n++) {
                MrTree *warning = mr_tree_at(document->warnings, n);
                const char *rest = mr_tree_get_string(warning, "path");
                _cleanup_free_ char *path =
                        mr_strf("%s%s%s", parent, *rest == '[' ? "" : ".", rest);
                mr_tree_set_string(warning, "path", path);
        }
}

static int read_section(Document *document, const MrSection *section, const void **ret,
                        MrError *err) {
        const MrTree *tree = mr_tree_get(mr_tree_get(document->tree, "spec"), section->field);

        if (!mr_streq(section->kind, document->resource.kind->name) || !tree ||
            mr_tree_type(tree) == MR_TREE_NULL)
                return 0;
        void *object = mr_arena_alloc(document->arena, section->size);
        size_t n = mr_tree_size(document->warnings);
        int r = mr_decode(section->fields, tree, document->arena, object, document->warnings, err);
        if (r >= 0 && section->rule)
                r = section->rule(object, err);
        prefix_warnings(document, n, section->field);
        if (r < 0)
                return mr_error_within(err, r, "%s", section->field);
        *ret = object;
        return 0;
}

static int read_sections(const Registry *registry, Document *document, MrError *err) {
        MrError part = MR_ERROR_INIT;
        int r = 0;

        document->sections = mr_new(const void *, registry_operands(registry));
        for (size_t i = 0; i < registry_operands(registry); i++) {
                const MrOperandOps *ops = registry_operand_at(registry, i);
                if (ops->section)
                        r = join(
                                err, &part, r,
                                read_section(document, ops->section, &document->sections[i], &part),
                                NULL);
        }
        return r < 0 ? r : registry_check_sections(registry, document, err);
}

/* Decodes the spec and its sections, each with its operand's table. */
static int read_whole_spec(const Registry *registry, Document *document, void *spec, MrError *err) {
        size_t n = mr_tree_size(document->warnings);
        MrError part = MR_ERROR_INIT;

        int r = join(err, &part, 0, read_spec(document, spec, &part), NULL);
        r = join(err, &part, r, read_sections(registry, document, &part), NULL);
        prefix_warnings(document, n, "spec");
        return r;
}

/* `known` ends with NULL. */
static void warn_about_others(Document *document, const MrTree *map, const char *prefix,
                              const char *const *known) {
        for (size_t i = 0, n = 0; i < mr_tree_size(map) && n < MR_WARNINGS_MAX; i++) {
                const char *key = mr_tree_key(map, i);
                const MrTree *value = mr_tree_at(map, i);
                size_t k = 0;
                while (known[k] && !mr_streq(key, known[k]))
                        k++;
                if (known[k])
                        continue;
                n++;
                _cleanup_buf_ MrBuf path = {};
                mr_buf_puts(&path, prefix);
                mr_tree_path_key(&path, key);
                MrTree *warning =
                        warning_add(document->warnings, mr_buf_text(&path), value, "UnknownField",
                                    "is not a field of a resource; remove it");
                mr_tree_set_bool(warning, WARNING_UNEXPLAINED, true);
        }
}

static void warn_about_unknown(Document *document) {
        static const char *const known[] = {"apiVersion", "kind",   "metadata",
                                            "spec",       "status", NULL};
        static const char *const of_metadata[] = {"name",
                                                  "generateName",
                                                  "namespace",
                                                  "labels",
                                                  "annotations",
                                                  "finalizers",
                                                  "ownerReferences",
                                                  "managedFields",
                                                  "uid",
                                                  "resourceVersion",
                                                  "generation",
                                                  "selfLink",
                                                  "creationTimestamp",
                                                  "deletionTimestamp",
                                                  "deletionGracePeriodSeconds",
                                                  METADATA_DELETE_AFTER,
                                                  METADATA_OVERRIDES,
                                                  NULL};

        warn_about_others(document, document->tree, "", known);
        warn_about_others(document, mr_tree_get(document->tree, "metadata"), "metadata",
                          of_metadata);
}

/* Runs all decoding stages. Each adds its path to its errors. */
static int read_all(const Registry *registry, Document *document, MrError *err) {
        MrError part = MR_ERROR_INIT;

        if (mr_tree_type(document->tree) != MR_TREE_MAP)
                return mr_fail(err, MR_INVALID, NULL,
                               "a resource is a map, this is %s; start with apiVersion and kind",
                               mr_tree_type_name(mr_tree_type(document->tree)));
        int r = join(err, &part, 0, read_kind(registry, document, &part), NULL);
        if (!document->resource.kind)
                return r;
        r = join(err, &part, r, read_metadata(document, &part), "metadata");
        if (document->resource.kind->is_data) {
                document->sections = mr_new(const void *, registry_operands(registry));
                return join(err, &part, r, read_data(document, &part), NULL);
        }
        void *spec = mr_arena_alloc(document->arena, document->resource.kind->spec_size);
        r = join(err, &part, r, read_whole_spec(registry, document, spec, &part), "spec");
        if (r < 0)
                return r;
        const MrOperandOps *ops = registry_operand_of(registry, document->resource.kind);
        if (ops && ops->sharing)
                ops->sharing->decode(&document->resource, spec, document->arena,
                                     document->warnings);
        warn_about_unknown(document);
        unfilled_warn(mr_tree_get(document->tree, "spec"), document->warnings);
        return 0;
}

int document_read(const Registry *registry, MrTree *take_tree, const char *source, Document **ret,
                  MrError *err) {
        _cleanup_(document_freep) Document *document = mr_new(Document, 1);

        document->tree = take_tree;
        document->arena = mr_arena_new();
        document->warnings = mr_tree_new_list();
        document->source = mr_strdup(source);
        document->resource.tree = take_tree;
        int r = read_all(registry, document, err);
        /* The kind's own explanation replaces this one. */
        if (r >= 0)
                misplaced_explain(registry, document);
        if (document->resource.kind && document->resource.kind->explain)
                document->resource.kind->explain(take_tree, document->warnings, r < 0 ? err : NULL);
        if (r < 0) {
                /* Rules know the path only; the document knows where that is. */
                if (err)
                        mr_error_place(err, take_tree);
                return mr_error_at(err, r, source, 0, 0);
        }
        document_check_annotations(registry, document);
        *ret = TAKE(document);
        return 0;
}

const MrOperandOps *registry_operand_of(const Registry *registry, const MrKind *kind) {
        for (size_t i = 0; i < registry_operands(registry); i++) {
                const MrOperandOps *ops = registry_operand_at(registry, i);
                for (size_t k = 0; ops->kinds && ops->kinds[k]; k++)
                        if (ops->kinds[k] == kind)
                                return ops;
        }
        return NULL;
}

/* Applying a viewer's output would replace each password with its mask. */
static int check_unmasked(const MrTree *tree, const char *path, MrError *err) {
        const char *text = mr_tree_string(tree);
        int r = 0;

        if (text && strstr(text, VIEW_MASK))
                return mr_fail(err, MR_INVALID, path,
                               "is masked, because it was read with the role view; write the real "
                               "value, or read the resource with the role edit");
        for (size_t i = 0; r >= 0 && i < mr_tree_size(tree); i++) {
                _cleanup_free_ char *inner = mr_tree_type(tree) == MR_TREE_MAP
                                                     ? mr_strf("%s.%s", path, mr_tree_key(tree, i))
                                                     : mr_strf("%s[%zu]", path, i);
                r = check_unmasked(mr_tree_at(tree, i), inner, err);
        }
        return r;
}

int document_admit(const Registry *registry, const Document *document, MrError *err) {
        const MrResource *resource = &document->resource;
        const MrOperandOps *ops = registry_operand_of(registry, resource->kind);
        _cleanup_error_ MrError local = MR_ERROR_INIT;

        if (resource->is_deleted)
                return 0;
        int r = check_unmasked(mr_tree_get(document->tree, "spec"), "spec", &local);
        if (r >= 0)
                r = check_unmasked(mr_tree_get(document->tree, "data"), "data", &local);
        if (r >= 0)
                r = document_check_ca_keys(mr_tree_get(document->tree, "spec"), "spec", &local);
        if (r >= 0 && ops && ops->admit)
                r = ops->admit(resource, resource->spec, &local);
        if (r >= 0)
                return 0;
        mr_error_place(&local, document->tree);
        mr_error_at(&local, r, document->source, 0, 0);
        mr_error_add(err, &local);
        return r;
}

const void *document_spec_for(const Registry *registry, const Document *document, size_t operand) {
        const MrOperandOps *ops = registry_operand_at(registry, operand);

        for (size_t i = 0; ops->kinds && ops->kinds[i]; i++)
                if (ops->kinds[i] == document->resource.kind)
                        return document->resource.spec;
        return document->sections[operand];
}
