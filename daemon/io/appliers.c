/* The fields are those of api/v1/kustomization_types.go in Flux's kustomize-controller, and of
 * pkg/apis/application/v1alpha1 in Argo CD. A field that is not listed here is taken to matter. */

#include "appliers.h"

#include <fnmatch.h>
#include <string.h>

#include "alloc.h"
#include "str.h"

/* These say when to apply, as whom, and what happens at a deletion. Flux forgets what it has not
 * pruned, so a later `prune: true` deletes nothing. */
#define FLUX_HARMLESS                                                                              \
        "buildMetadata|decryption|deletionPolicy|dependsOn|force|healthCheckExprs|healthChecks|"   \
        "ignore|ignoreMissingComponents|images|interval|prune|retryInterval|serviceAccountName|"   \
        "suspend|timeout|wait"
#define SOURCE_HARMLESS                                                                            \
        "(certS|proxyS|s)ecretRef|insecure|interval|provider|serviceAccountName|suspend|timeout|"  \
        "verify"
#define ARGO_HARMLESS                                                                              \
        "ignoreDifferences|ignoreDuplicateResources|info|project|revisionHistoryLimit|syncPolicy"
#define ARGO_SOURCES "source|sources"
#define IN_CLUSTER "in-cluster|https://kubernetes\\.default\\.svc(\\.cluster\\.local)?(:443)?/?"
#define TARGETS_MAX 1000
#define GLOB_MAX 4096

static bool is_of(const MrTree *document, const char *group, const char *kinds) {
        return mr_starts_with(mr_tree_get_string(document, "apiVersion") ?: "", group) &&
               mr_matches(mr_tree_get_string(document, "kind") ?: "", kinds);
}

static bool is_flux(const MrTree *document) {
        return is_of(document, "kustomize.toolkit.fluxcd.io/", "Kustomization");
}

bool applier_is(const MrTree *document) {
        return is_flux(document) || is_of(document, "argoproj.io/", "Application|ApplicationSet");
}

bool applier_is_source(const MrTree *document) {
        return is_of(document, "source.toolkit.fluxcd.io/", "GitRepository|OCIRepository");
}

static bool is_unset(const MrTree *value) {
        if (mr_tree_type(value) == MR_TREE_STRING)
                return mr_is_empty(mr_tree_string(value));
        if (mr_tree_type(value) == MR_TREE_BOOL)
                return !mr_tree_bool(value, false);
        for (size_t i = 0; i < mr_tree_size(value); i++)
                if (!is_unset(mr_tree_at(value, i)))
                        return false;
        return mr_tree_type(value) != MR_TREE_INT;
}

static void copy_fields(const MrTree *map, const char *harmless, MrTree *target) {
        for (size_t i = 0; mr_tree_key(map, i); i++)
                if (!mr_matches(mr_tree_key(map, i), harmless) && !is_unset(mr_tree_at(map, i)))
                        mr_tree_set(target, mr_tree_key(map, i), mr_tree_copy(mr_tree_at(map, i)));
}

/* Fills "{{name}}" and "{{ .name }}" from `values`. Any other placeholder becomes "*". */
static void put_filled(const char *text, const MrTree *values, MrBuf *out) {
        while (*text) {
                const bool is_open = mr_starts_with(text, "{{") || mr_starts_with(text, "${");
                const char *end = is_open ? strchr(text, '}') : NULL;
                if (!end) {
                        mr_buf_putc(out, *text++);
                        continue;
                }
                text += 2 + strspn(text + 2, " .");
                _cleanup_free_ char *name = mr_strndup(text, strcspn(text, " }"));
                if (!mr_tree_text(mr_tree_get(values, name), out))
                        mr_buf_putc(out, '*');
                text = end + strspn(end, "}");
        }
}

/* The path loses "." and needless slashes, so the root of a repository is "". */
static void set_path(MrTree *target, const char *text, const MrTree *values) {
        _cleanup_buf_ MrBuf filled = {}, path = {};

        put_filled(text ?: "", values, &filled);
        for (char *rest = filled.data, *part; (part = strsep(&rest, "/"));)
                if (*part && !mr_streq(part, "."))
                        mr_buf_printf(&path, "%s%s", path.size > 0 ? "/" : "", part);
        mr_tree_set_string(target, "path", mr_buf_text(&path));
}

static void add_flux(const MrTree *applier, MrTree *targets) {
        const MrTree *spec = mr_tree_get(applier, "spec");
        MrTree *target = mr_tree_append(targets, mr_tree_new_map());

        copy_fields(spec, FLUX_HARMLESS, target);
        set_path(target, mr_tree_get_string(spec, "path"), NULL);
        MrTree *source = mr_tree_get(target, "sourceRef");
        if (mr_tree_type(source) != MR_TREE_MAP)
                return;
        mr_tree_remove(source, "apiVersion");
        if (mr_tree_equal(mr_tree_get(source, "namespace"),
                          mr_tree_find(applier, "metadata.namespace", false)))
                mr_tree_remove(source, "namespace");
}

/* One repository has several addresses. */
static void simplify_url(MrTree *fields, const char *key) {
        const char *url = mr_tree_get_string(fields, key) ?: "";
        _cleanup_free_ char *plain = mr_strdup(strchr(url, '@')     ? strchr(url, '@') + 1
                                               : strstr(url, "://") ? strstr(url, "://") + 3
                                                                    : url);

        for (char *colon; (colon = strchr(plain, ':'));)
                *colon = '/';
        while (mr_ends_with(plain, "/") || mr_ends_with(plain, ".git"))
                plain[strlen(plain) - (mr_ends_with(plain, "/") ? 1 : strlen(".git"))] = '\0';
        mr_tree_set_string(fields, key, plain);
}

MrTree *applier_source_fields(const MrTree *source) {
        MrTree *fields = mr_tree_new_map();

        copy_fields(mr_tree_get(source, "spec"), SOURCE_HARMLESS, fields);
        simplify_url(fields, "url");
        return fields;
}

/* The cluster of Argo CD itself has two names. */
static void drop_spellings(MrTree *target) {
        MrTree *destination = mr_tree_get(target, "destination");

        simplify_url(target, "repoURL");
        if (mr_streq(mr_tree_get_string(target, "targetRevision"), "HEAD"))
                mr_tree_remove(target, "targetRevision");
        for (size_t i = mr_tree_size(destination); i-- > 0;)
                if (!mr_streq(mr_tree_key(destination, i), "namespace") &&
                    mr_matches(mr_tree_string(mr_tree_at(destination, i)) ?: "",
                               "(" IN_CLUSTER ")?"))
                        mr_tree_remove_at(destination, i);
}

/* A chart and a source that only lends its files have no path. */
static MrTree *add_source(const MrTree *spec, const MrTree *source, MrTree *targets) {
        if (!source || mr_tree_get(source, "chart") ||
            (mr_tree_get(source, "ref") && !mr_tree_get(source, "path")) ||
            mr_tree_size(targets) >= TARGETS_MAX)
                return NULL;
        MrTree *target = mr_tree_append(targets, mr_tree_new_map());
        copy_fields(spec, ARGO_HARMLESS "|" ARGO_SOURCES, target);
        copy_fields(source, "kustomize|name|ref", target);
        copy_fields(mr_tree_get(source, "kustomize"), "images|replicas|version", target);
        drop_spellings(target);
        return target;
}

/* `entry` is an element or a directory of a generator, or NULL. */
static void add_argo(const MrTree *spec, const MrTree *entry, bool is_directory, MrTree *targets) {
        const MrTree *sources = mr_tree_get(spec, "sources"),
                     *only = mr_tree_find(spec, "sourceHydrator.drySource", false)
                                     ?: mr_tree_size(sources) > 0 ? NULL
                                                                  : mr_tree_get(spec, "source");

        for (size_t i = 0; i < (only ? 1 : mr_tree_size(sources)); i++) {
                const MrTree *source = only ?: mr_tree_at(sources, i);
                const char *path = mr_tree_get_string(source, "path") ?: "";
                MrTree *target = add_source(spec, source, targets);
                if (!target)
                        continue;
                if (is_directory && mr_matches(path, "\\{\\{[ .]*path(\\.path)? *\\}\\}/?"))
                        path = mr_tree_get_string(entry, "path");
                set_path(target, path, is_directory ? NULL : entry);
                if (entry)
                        mr_tree_set(target, "generators", mr_tree_copy(entry));
        }
}

/* Each element or directory gets its own targets, so that one of another application can change
 * freely. They are taken out of `generators`. */
static void add_entries(const MrTree *spec, MrTree *generators, MrTree *targets) {
        for (size_t i = mr_tree_size(generators); i-- > 0;) {
                const char *key = mr_tree_key(generators, i) ?: "";
                MrTree *part = mr_tree_at(generators, i);
                if (!mr_matches(key, "elements|directories|requeueAfterSeconds")) {
                        add_entries(spec, part, targets);
                        continue;
                }
                for (size_t k = 0; k < mr_tree_size(part); k++)
                        add_argo(spec, mr_tree_at(part, k), mr_streq(key, "directories"), targets);
                mr_tree_remove_at(generators, i);
        }
}

static void add_set(const MrTree *set, MrTree *targets) {
        const MrTree *spec = mr_tree_find(set, "template.spec", false);
        _cleanup_(mr_tree_freep) MrTree *generators = mr_tree_copy(mr_tree_get(set, "generators"));

        add_entries(spec, generators, targets);
        if (mr_tree_size(targets) == 0)
                add_argo(spec, NULL, false, targets);
        for (size_t i = 0; i < mr_tree_size(targets); i++) {
                MrTree *target = mr_tree_at(targets, i), *all = mr_tree_new_list();
                mr_tree_append(all, mr_tree_copy(generators));
                mr_tree_append(all, mr_tree_copy(mr_tree_get(target, "generators")));
                mr_tree_set(target, "generators", all);
                /* An Application with another name replaces the old one. */
                mr_tree_set_string(
                        target, "template",
                        mr_tree_string(mr_tree_find(set, "template.metadata.name", false)));
                mr_tree_set_string(target, "templatePatch",
                                   mr_tree_get_string(set, "templatePatch"));
        }
}

MrTree *applier_targets(const MrTree *applier) {
        const MrTree *spec = mr_tree_get(applier, "spec");
        MrTree *targets = mr_tree_new_list();

        if (is_flux(applier))
                add_flux(applier, targets);
        else if (mr_tree_get(spec, "template"))
                add_set(spec, targets);
        else
                add_argo(spec, NULL, false, targets);
        return targets;
}

/* In a glob of Argo CD, * also matches a slash, and {a,b} is either. */
static bool matches_glob(const char *glob, const char *file) {
        _cleanup_buf_ MrBuf pattern = {};
        int depth = 0;

        for (const char *c = glob; *c && pattern.size < GLOB_MAX; c++) {
                depth += (*c == '{') - (*c == '}');
                if (*c == '{')
                        mr_buf_putc(&pattern, '@');
                mr_buf_putc(&pattern, *c == '{'                ? '('
                                      : *c == '}'              ? ')'
                                      : *c == ',' && depth > 0 ? '|'
                                                               : *c);
        }
        return fnmatch(mr_buf_text(&pattern), file, FNM_EXTMATCH) == 0;
}

bool applier_reads(const MrTree *applier, const MrTree *target, const char *file) {
        const MrTree *directory = mr_tree_get(target, "directory");
        const char *include = mr_tree_get_string(directory, "include");

        return is_flux(applier) || mr_tree_get(target, "plugin") ||
               ((!strchr(file, '/') || mr_tree_get_bool(directory, "recurse", false)) &&
                (mr_is_empty(include) || matches_glob(include, file)) &&
                !matches_glob(mr_tree_get_string(directory, "exclude") ?: "", file));
}

/* With force, both tools delete and create a resource whose update is refused. Argo CD prunes all
 * that it has ever applied and Git now lacks, and a set does so with its Applications. */
MrTree *applier_hazards(const MrTree *applier) {
        const MrTree *spec = mr_tree_find(applier, "spec.template.spec", false)
                                     ?: mr_tree_get(applier, "spec"),
                     *automated = mr_tree_find(spec, "syncPolicy.automated", false),
                     *options = mr_tree_find(spec, "syncPolicy.syncOptions", false);
        const char *policy =
                mr_tree_string(mr_tree_find(applier, "spec.syncPolicy.applicationsSync", false));
        MrTree *set = mr_tree_new_map();

        if (mr_tree_find(applier, "spec.generators", false) &&
            mr_matches(policy ?: "sync", "sync|create-delete"))
                mr_tree_set(set, "applicationsSync", NULL);
        if (mr_tree_get_bool(spec, "force", false))
                mr_tree_set(set, "force", NULL);
        if (mr_tree_get_bool(automated, "prune", false) &&
            mr_tree_get_bool(automated, "enabled", true) &&
            !mr_tree_has_string(options, "Prune=false") &&
            !mr_tree_has_string(options, "Prune=confirm"))
                mr_tree_set(set, "prune", NULL);
        for (size_t i = 0; i < mr_tree_size(options); i++)
                if (mr_matches(mr_tree_string(mr_tree_at(options, i)) ?: "",
                               "(Force|Replace)=true"))
                        mr_tree_set(set, mr_tree_string(mr_tree_at(options, i)), NULL);
        return set;
}
