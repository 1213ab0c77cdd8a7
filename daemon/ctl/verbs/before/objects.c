/* Lists the objects of a side, and gives each a role. */

#include <string.h>
#include <unistd.h>

#include "io/kustomization.h"
#include "private.h"

#define HOLDERS "CustomResourceDefinition|Namespace|PersistentVolume|PersistentVolumeClaim|Project"
#define PRODUCERS "Bundle|Certificate|OnePasswordItem"
/* The review has no list of the harmless fields of these tools. */
#define OTHER_TOOLS                                                                                \
        "apps\\.open-cluster-management\\.io|configsync\\.gke\\.io|fleet\\.cattle\\.io|"           \
        "gitops\\.kluctl\\.io|kappctrl\\.k14s\\.io|skaffold|source\\.extensions\\.fluxcd\\.io"
#define COMPANIONS "-ui", "ui-", "bitnami", "console", "exporter", "kafbat", "manager", "operator"

/* A word such as "kafka-ui" names a program that has no resources of ours. */
bool objects_is_hint(const char *text) {
        static const char *const companions[] = {COMPANIONS};
        _cleanup_free_ char *copy = mr_strdup(text ?: "");

        for (char *rest = copy, *word; (word = strsep(&rest, " \n\""));) {
                bool is_hint = strcasestr(word, "kafka");
                for (size_t i = 0; is_hint && i < MR_ELEMENTS(companions); i++)
                        is_hint = !strstr(word, companions[i]);
                if (is_hint)
                        return true;
        }
        return false;
}

static Role role_of_package(const char *text) {
        if (objects_is_hint(text))
                return ROLE_OPAQUE;
        return strstr(text, "strimzi") || strstr(text, "millrace") ? ROLE_OPERATOR : ROLE_OTHER;
}

Role objects_role(const MrTree *entries) {
        return (Role) mr_tree_get_int(mr_tree_at(entries, 0), "role", ROLE_OTHER);
}

static MrTree *add(Survey *survey, const char *key, Role role, MrTree *take_tree,
                   const char *source) {
        MrTree *entry = tree_add(survey->objects, key);

        mr_tree_set_int(entry, "role", role);
        mr_tree_set(entry, "tree", take_tree);
        if (!source)
                return entry;
        _cleanup_free_ char *real = folders_resolve(".", source);
        const char *path = survey_path(survey, real);
        mr_tree_set_string(entry, "source", source);
        if (path && mr_tree_get(survey->files, path))
                mr_tree_set_string(entry, "file", path);
        return entry;
}

static void add_ours(Survey *survey) {
        const Documents *documents = survey->documents;

        MR_TREE_EACH (place, documents->places) {
                const Document *one = documents->items[mr_tree_int(place, 0)];
                add(survey, mr_tree_key(documents->places, place_at),
                    one->resource.kind->is_data ? ROLE_DATA : ROLE_RESOURCE,
                    mr_tree_share(one->tree), one->source);
        }
        MR_TREE_EACH (list, documents->flaws)
                MR_TREE_EACH (one, list)
                        add(survey, mr_tree_key(documents->flaws, list_at),
                            mr_tree_get(one, "is_data") ? ROLE_DATA : ROLE_RESOURCE,
                            mr_tree_share(mr_tree_get(one, "tree")),
                            mr_tree_get_string(one, "source"));
}

/* --- the objects of other programs */

/* kustomize gives its namespace to a Namespace as the name. */
static char *key_of(const MrTree *tree) {
        const char *kind = mr_tree_get_string(tree, "kind") ?: "?",
                   *ns = mr_tree_find_string(tree, "metadata.namespace"),
                   *name = mr_tree_find_string(tree, "metadata.name") ?: "?";

        if (mr_matches(kind, "CustomResourceDefinition|Namespace|PersistentVolume|Project"))
                return mr_strf("%s/%.253s", kind, mr_streq(kind, "Namespace") ? ns ?: name : name);
        return mr_strf("%.63s/%.253s/%.253s", kind, ns ?: "default", name);
}

static Role role_of(const Survey *survey, const MrTree *tree) {
        const char *kind = mr_tree_get_string(tree, "kind") ?: "",
                   *api_version = mr_tree_get_string(tree, "apiVersion") ?: "";
        _cleanup_free_ char *group = mr_strndup(api_version, strcspn(api_version, "/"));

        if (applier_is(tree))
                return ROLE_APPLIER;
        if (applier_is_source(tree))
                return ROLE_SOURCE;
        if (mr_matches(kind, HOLDERS))
                return ROLE_HOLDER;
        if (mr_ends_with(kind, "Secret") || mr_matches(kind, PRODUCERS))
                return ROLE_PRODUCER;
        if (files_tree_has_ours(survey, mr_tree_get(tree, "spec") ?: tree) ||
            mr_matches(group, OTHER_TOOLS))
                return ROLE_OPAQUE;
        return ROLE_OTHER;
}

/* A chart from a registry is known only by its name and its values. */
static Role role_of_chart(const Survey *survey, const char *address, const MrTree *values) {
        return files_tree_has_ours(survey, values) ? ROLE_OPAQUE : role_of_package(address);
}

static void add_chart(Survey *survey, const char *owner, const MrTree *spec, const char *source) {
        const char *chart = mr_tree_find_string(spec, "chart") ?: mr_tree_find_string(spec, "chart.spec.chart")
                                                   ?: mr_tree_find_string(spec, "chartRef.name");
        const char *from = mr_tree_find_string(spec, "repoURL")
                                   ?: mr_tree_find_string(spec, "chart.spec.sourceRef.name");
        _cleanup_free_ char *address = mr_strf("%s/%s", from ?: "", chart ?: ""),
                            *key = mr_strf("the chart %.253s of %s", chart ?: "", owner);
        const Role role = chart ? role_of_chart(survey, address, spec) : ROLE_OTHER;

        if (role != ROLE_OTHER)
                add(survey, key, role, mr_tree_copy(spec), source);
}

/* Each cluster may have an applier of the same name. Their files then tell them apart. */
static void add_repeated(const MrTree *others, MrTree *repeated) {
        _cleanup_(mr_tree_freep) MrTree *seen = mr_tree_new_map();

        MR_TREE_EACH (entry, others) {
                _cleanup_free_ char *key = key_of(mr_tree_get(entry, "tree"));
                mr_tree_set(mr_tree_get(seen, key) ? repeated : seen, key, NULL);
        }
}

static void add_other(Survey *survey, MrTree *tree, const char *source, const MrTree *repeated) {
        _cleanup_free_ char *key = key_of(tree), *real = folders_resolve(".", source);
        const Role role = role_of(survey, tree);
        const char *path = survey_path(survey, real);
        const MrTree *spec = mr_tree_get(tree, "spec");
        _cleanup_free_ char *whole = role == ROLE_APPLIER && path && mr_tree_get(repeated, key)
                                             ? mr_strf("%s in %s", key, path + 1)
                                             : mr_strdup(key);

        add(survey, whole, role, mr_tree_share(tree), source);
        if (role != ROLE_APPLIER) {
                if (mr_streq(mr_tree_get_string(tree, "kind"), "HelmRelease"))
                        add_chart(survey, key, spec, source);
                return;
        }
        spec = mr_tree_find(spec, "template.spec", false) ?: spec;
        add_chart(survey, key, mr_tree_get(spec, "source"), source);
        MR_TREE_EACH_IN (one, spec, "sources")
                add_chart(survey, key, one, source);
}

static void add_others(Survey *survey, const Documents *other) {
        _cleanup_(mr_tree_freep) MrTree *repeated = mr_tree_new_map();

        add_repeated(survey->documents->others, repeated);
        add_repeated(other->others, repeated);
        MR_TREE_EACH (entry, survey->documents->others) {
                MrTree *tree = mr_tree_get(entry, "tree");
                const char *source = mr_tree_get_string(entry, "source");
                if (!kustomization_is(source) || mr_tree_get(tree, "spec"))
                        add_other(survey, tree, source, repeated);
        }
}

/* --- what a kustomization adds */

/* An entry of "files" may be "KEY=FILE". */
static void add_contents(Survey *survey, const char *folder, const MrTree *tree, MrTree *contents) {
        const char *text = mr_tree_string(tree) ?: "",
                   *path = survey_resolve(survey, folder,
                                          strchr(text, '=') ? strchr(text, '=') + 1 : text);

        if (path && mr_tree_type(mr_tree_get(survey->files, path)) == MR_TREE_MAP)
                mr_tree_append(contents, survey_read(survey, path));
        MR_TREE_EACH (part, tree)
                add_contents(survey, folder, part, contents);
}

/* The options decide whether the name gets a suffix. */
static void add_generators(Survey *survey, const char *folder, const char *field,
                           const char *kind) {
        const MrTree *kustomization = survey_kustomization(survey, folder);

        MR_TREE_EACH_IN (generator, kustomization, field) {
                MrTree *tree = mr_tree_new_map(), *metadata = mr_tree_need_map(tree, "metadata"),
                       *spec = mr_tree_need_map(tree, "spec");
                mr_tree_set_string(tree, "kind", kind);
                tree_carry(metadata, "name", generator, "name");
                tree_carry(metadata, "namespace", generator, "namespace");
                tree_carry(metadata, "namespace", kustomization, "namespace");
                tree_carry(spec, "options", kustomization, "generatorOptions");
                mr_tree_set(spec, "generator", mr_tree_copy(generator));
                add_contents(survey, folder, generator, mr_tree_need_list(spec, "files"));
                _cleanup_free_ char *key = key_of(tree);
                mr_tree_set_string(add(survey, key, ROLE_PRODUCER, tree, NULL), "folder", folder);
        }
}

static bool is_local_chart(const Survey *survey, const char *name) {
        _cleanup_free_ char *part = mr_strf("/%s/templates/", name);

        for (size_t i = 0; i < mr_tree_size(survey->files); i++) {
                const char *path = mr_tree_key(survey->files, i);
                _cleanup_free_ char *real = mr_strf("%s%s", survey->top, path);
                if (strstr(path, part) && folders_have_ours(real))
                        return true;
        }
        return false;
}

static void add_charts(Survey *survey, const char *folder) {
        MR_TREE_EACH_IN (chart, survey_kustomization(survey, folder), "helmCharts") {
                const char *name = mr_tree_get_string(chart, "name") ?: "";
                _cleanup_free_ char *key = mr_strf("the chart %.253s", name),
                                    *address =
                                            mr_strf("%s/%s",
                                                    mr_tree_find_string(chart, "repo") ?: "", name);
                MrTree *tree = mr_tree_new_map();
                mr_tree_set(tree, "chart", mr_tree_copy(chart));
                add_contents(survey, folder, chart, mr_tree_need_list(tree, "files"));
                const Role role =
                        !mr_tree_find_string(chart, "repo") && is_local_chart(survey, name)
                                ? ROLE_OPAQUE
                                : role_of_chart(survey, address, tree);
                mr_tree_set_string(add(survey, key, role, tree, NULL), "folder", folder);
        }
}

/* The old files may be an extract, so an input above the folder may be missing. The URL of an
 * operator changes with each release. */
static void add_unread(Survey *survey, const char *folder, const MrTree *inputs) {
        MR_TREE_EACH (input, inputs) {
                const char *name = mr_tree_string(input), *real = mr_tree_key(inputs, input_at);
                const bool is_there = access(real, F_OK) == 0, is_remote = mr_matches(name, REMOTE);
                if (survey_resolve(survey, folder, name) ||
                    mr_tree_get(survey->documents->folders.skipped, real) ||
                    (!is_there && !is_remote && !mr_starts_with(name, "..")))
                        continue;
                const Role role = is_there && folders_may_hold_ours(real) ? ROLE_OPAQUE
                                  : !is_there && !is_remote               ? ROLE_OPAQUE
                                                                          : role_of_package(name);
                _cleanup_free_ char *key = role == ROLE_OPERATOR ? mr_strdup("the operator's files")
                                                                 : mr_strf("the input %s", name);
                MrTree *entry = add(survey, key, role, NULL, NULL);
                mr_tree_set_string(entry, "folder", folder);
                if (!is_remote && role == ROLE_OPAQUE)
                        mr_tree_set_string(entry, "unread", name);
        }
}

void objects_list(Survey *survey, const Documents *other) {
        const Folders *folders = &survey->documents->folders;

        add_ours(survey);
        add_others(survey, other);
        MR_TREE_EACH (entry, folders->read) {
                const char *folder = survey_path(survey, mr_tree_key(folders->read, entry_at));
                add_generators(survey, folder, "configMapGenerator", "ConfigMap");
                add_generators(survey, folder, "secretGenerator", "Secret");
                add_charts(survey, folder);
                add_unread(survey, folder, mr_tree_get(entry, "inputs"));
        }
        MR_TREE_EACH (file, survey->files) {
                const char *path = mr_tree_key(survey->files, file_at);
                _cleanup_free_ char *real = mr_strf("%s%s", survey->top, path),
                                    *key = mr_strf("the file %s", path + !!*path);
                if (mr_tree_get(file, "has_ours") && !mr_tree_get(folders->patches, real))
                        add(survey, key, ROLE_OPAQUE, mr_tree_copy(file), real);
        }
}

/* --- contents */

static void keep_variables(const Sides *sides, const MrTree *tree, MrTree *content) {
        static const char *const fields[] = {"data", "stringData", "spec.encryptedData"};
        bool has_keys = !mr_tree_get(tree, "spec");

        for (size_t i = 0; i < MR_ELEMENTS(fields); i++) {
                const MrTree *data = mr_tree_find(tree, fields[i], false);
                has_keys |= !!data;
                for (size_t k = 0; mr_tree_key(data, k); k++)
                        if (variables_use(sides, mr_tree_key(data, k)))
                                tree_carry(content, mr_tree_key(data, k), data,
                                           mr_tree_key(data, k));
        }
        if (!has_keys && variables_use(sides, NULL))
                tree_carry(content, "spec", tree, "spec");
}

/* A generator of Argo CD selects clusters by the labels of their Secrets. */
static MrTree *content_of(const Sides *sides, const MrTree *entry, Use use) {
        const MrTree *tree = mr_tree_get(entry, "tree");

        if (mr_tree_get_int(entry, "role", 0) == ROLE_SOURCE)
                return applier_source_fields(tree);
        MrTree *content = use == USE_VARIABLES || mr_tree_size(tree) == 0 ? mr_tree_new_map()
                                                                          : mr_tree_copy(tree);
        if (use == USE_VARIABLES)
                keep_variables(sides, tree, content);
        else if (!mr_tree_find(tree, "metadata.labels[\"argocd.argoproj.io/secret-type\"]", false))
                mr_tree_remove(content, "metadata");
        mr_tree_remove(content, "apiVersion");
        mr_tree_remove(content, "sops");
        mr_tree_remove(content, "status");
        mr_tree_remove(mr_tree_get(content, "spec"), "interval");
        mr_tree_remove(mr_tree_get(content, "spec"), "refreshInterval");
        return content;
}

MrTree *objects_content(const Sides *sides, const MrTree *entries, Use use) {
        MrTree *digests = mr_tree_new_map();

        MR_TREE_EACH (entry, entries) {
                _cleanup_(mr_tree_freep) MrTree *content = content_of(sides, entry, use);
                char digest[MR_DIGEST_MAX];
                mr_tree_digest(content, digest);
                if (mr_tree_size(content) > 0)
                        mr_tree_set_bool(digests, digest, true);
        }
        return digests;
}
