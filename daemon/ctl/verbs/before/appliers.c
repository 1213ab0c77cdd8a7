/* The fields are those of api/v1/kustomization_types.go in Flux's kustomize-controller, and of
 * pkg/apis/application/v1alpha1 in Argo CD. A field that is not listed here is taken to matter. */

#include "appliers.h"

#include <string.h>

#include "kafka/trees.h"

/* These say when to apply, as whom, and what happens at a deletion. Flux forgets what it has not
 * pruned, so a later `prune: true` deletes nothing. `force` is a hazard. */
#define FLUX_HARMLESS                                                                              \
        "buildMetadata|decryption|deletionPolicy|dependsOn|force|healthCheckExprs|healthChecks|"   \
        "ignore|ignoreMissingComponents|images|interval|prune|retryInterval|serviceAccountName|"   \
        "suspend|timeout|wait"
#define SOURCE_HARMLESS                                                                            \
        "certSecretRef|insecure|interval|provider|proxySecretRef|pullSecret|secretRef|"            \
        "serviceAccountName|suspend|timeout|verify"
#define ARGO_HARMLESS                                                                              \
        "ignoreDifferences|ignoreDuplicateResources|info|project|revisionHistoryLimit|syncPolicy"
#define SET_HARMLESS "ignoreApplicationDifferences|preservedFields|strategy|syncPolicy"
#define OPTION_HARMLESS                                                                            \
        " *((ApplyOutOfSyncOnly|ClientSideApplyMigration|CreateNamespace|Delete|"                  \
        "FailOnSharedResource|Prune|PruneLast|PrunePropagationPolicy|RespectIgnoreDifferences|"    \
        "ServerSideApply|SkipDryRunOnMissingResource|SkipHealthCheck|Validate)=[A-Za-z]+|"         \
        "(Force|Replace)=false) *"
#define DIRECTIVE                                                                                  \
        "(.*\\.)?(argoproj\\.io|config\\.(k8s|kubernetes)\\.io|configmanagement\\.gke\\.io|"       \
        "configsync\\.gke\\.io|fleet\\.cattle\\.io|fluxcd\\.(controlplane\\.)?io|helm\\.sh|"       \
        "k14s\\.io|kluctl\\.io|kpt\\.dev|werf\\.io)/.*"
#define DIRECTIVE_HARMLESS                                                                         \
        "(link\\.argocd|notifications|argocd-image-updater)\\.argoproj\\.io/.*|argocd\\.argoproj"  \
        "\\.io/(compare-options|ignore-healthcheck|manifest-generate-paths|refresh|sync-wave)|"    \
        "(kustomize\\.toolkit\\.fluxcd\\.io/prune|reconcile\\.fluxcd\\.io/.*)|"                    \
        "helm\\.sh/(chart|resource-policy)"
#define IN_CLUSTER "in-cluster|https://kubernetes\\.default\\.svc(\\.cluster\\.local)?(:443)?/?"
#define TARGETS_MAX 1000

static bool is_of(const MrTree *document, const char *group, const char *kinds) {
        return mr_starts_with(mr_tree_get_string(document, "apiVersion") ?: "", group) &&
               mr_matches(mr_tree_get_string(document, "kind") ?: "", kinds);
}

/* Only a chart of a repository has a path. */
static bool is_release(const MrTree *document) {
        return is_of(document, "helm.toolkit.fluxcd.io/", "HelmRelease") &&
               mr_matches(mr_tree_find_string(document, "spec.chart.spec.sourceRef.kind") ?: "",
                          "GitRepository|Bucket");
}

static bool is_instance(const MrTree *document) {
        return is_of(document, "fluxcd.controlplane.io/", "FluxInstance");
}

static bool is_argo(const MrTree *document) {
        return is_of(document, "argoproj.io/", "Application|ApplicationSet");
}

/* Flux's Kustomization often has the apiVersion of kustomize by mistake. */
static bool is_mislabeled(const MrTree *document) {
        return mr_streq(mr_tree_get_string(document, "kind"), "Kustomization") &&
               mr_tree_find(document, "spec.sourceRef", false) &&
               !is_of(document, "kustomize.toolkit.fluxcd.io/", "Kustomization");
}

bool applier_is(const MrTree *document) {
        return is_of(document, "kustomize.toolkit.fluxcd.io/", "Kustomization") ||
               is_mislabeled(document) || is_argo(document) || is_release(document) ||
               is_instance(document);
}

bool applier_is_source(const MrTree *document) {
        return is_of(document, "source.toolkit.fluxcd.io/",
                     "Bucket|ExternalArtifact|GitRepository|OCIRepository");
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
                const char *rest = text + strlen(name),
                           *value = mr_tree_get_string(values, name)
                                            ?: mr_tree_find_string(values, name);
                mr_buf_puts(out, value && rest + strspn(rest, " ") == end && !strpbrk(value, "{}")
                                         ? value
                                         : "*");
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
        const MrTree *spec =
                mr_tree_find(applier, is_instance(applier) ? "spec.sync" : "spec", false);

        if (!spec)
                return;
        MrTree *target = mr_tree_append(targets, mr_tree_new_map());
        copy_fields(spec, is_instance(applier) ? SOURCE_HARMLESS : FLUX_HARMLESS, target);
        set_path(target,
                 mr_tree_find_string(spec, is_release(applier) ? "chart.spec.chart" : "path"),
                 NULL);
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

/* The entry of a folder has a `path`, which a template with Go's syntax calls path.path. A chart
 * and a source that only lends its files have no path. */
static void add_argo(const MrTree *spec, const MrTree *entry, MrTree *targets) {
        const MrTree *sources = mr_tree_get(spec, "sources"),
                     *only = mr_tree_find(spec, "sourceHydrator.drySource", false)
                                     ?: mr_tree_size(sources) > 0 ? NULL
                                                                  : mr_tree_get(spec, "source");
        _cleanup_(mr_tree_freep) MrTree *values = mr_tree_copy(entry);

        mr_tree_set_string(values, "path.path", mr_tree_get_string(entry, "path"));
        for (size_t i = 0; i < (only ? 1 : mr_tree_size(sources)); i++) {
                const MrTree *source = only ?: mr_tree_at(sources, i);
                if (!mr_tree_get(source, "path") &&
                    (mr_tree_get(source, "chart") || mr_tree_get(source, "ref")))
                        continue;
                MrTree *target = mr_tree_append(targets, mr_tree_new_map());
                copy_fields(spec, ARGO_HARMLESS "|source|sources", target);
                copy_fields(source, "kustomize|name|ref", target);
                copy_fields(mr_tree_get(source, "kustomize"), "images|replicas|version", target);
                drop_spellings(target);
                set_path(target, mr_tree_get_string(source, "path"), values);
                if (entry)
                        mr_tree_set(target, "entry", mr_tree_copy(entry));
        }
}

/* Moves the elements, folders and files from a generator to `entries`, so that one of another
 * application can change freely. */
static void take_entries(MrTree *generator, const ApplierFiles *files, MrTree *entries) {
        for (size_t i = mr_tree_size(generator); i-- > 0;) {
                const char *key = mr_tree_key(generator, i) ?: "";
                MrTree *part = mr_tree_at(generator, i);
                if (!mr_matches(key, "elements|directories|files|requeueAfterSeconds")) {
                        take_entries(part, files, entries);
                        continue;
                }
                MR_TREE_EACH (entry, part)
                        if (!mr_streq(key, "files"))
                                mr_tree_append(entries, mr_tree_copy(entry));
                        else if (files)
                                files->read(files->userdata,
                                            mr_tree_get_string(entry, "path") ?: "", entries);
                if (!mr_streq(key, "files"))
                        mr_tree_remove_at(generator, i);
        }
}

/* A generator may have a template of its own. */
static bool overrides_path(const MrTree *set) {
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(mr_tree_get(set, "generators"), 0, &text);
        return strstr(strstr(mr_buf_text(&text), "\"template\":") ?: "", "\"path\":") ||
               strstr(mr_tree_get_string(set, "templatePatch") ?: "", "path:");
}

static void add_set(const MrTree *set, const ApplierFiles *files, MrTree *targets) {
        const MrTree *spec = mr_tree_find(set, "template.spec", false);
        _cleanup_(mr_tree_freep) MrTree *generators = mr_tree_copy(mr_tree_get(set, "generators"));

        MR_TREE_EACH (generator, generators) {
                _cleanup_(mr_tree_freep) MrTree *entries = mr_tree_new_list();
                take_entries(generator, files, entries);
                if (mr_tree_size(entries) == 0 || mr_tree_size(entries) > TARGETS_MAX)
                        add_argo(spec, mr_tree_size(entries) > 0 ? entries : NULL, targets);
                else
                        MR_TREE_EACH (entry, entries)
                                add_argo(spec, entry, targets);
        }
        if (mr_tree_size(generators) == 0)
                add_argo(spec, NULL, targets);
        MR_TREE_EACH (target, targets) {
                if (overrides_path(set))
                        mr_tree_set_string(target, "path", "*");
                copy_fields(set, SET_HARMLESS "|generators|template", target);
                mr_tree_set(target, "generators", mr_tree_share(generators));
                /* An Application with another name replaces the old one. */
                mr_tree_set_string(target, "template",
                                   mr_tree_find_string(set, "template.metadata.name"));
        }
}

MrTree *applier_targets(const MrTree *applier, const ApplierFiles *files) {
        const MrTree *spec = mr_tree_get(applier, "spec");
        MrTree *targets = mr_tree_new_list();

        if (!is_argo(applier))
                add_flux(applier, targets);
        else if (mr_tree_get(spec, "template"))
                add_set(spec, files, targets);
        else
                add_argo(spec, NULL, targets);
        return targets;
}

/* With force, both tools delete and create a resource whose update is refused. Argo CD prunes all
 * that it has ever applied and Git now lacks, and a set does so with its Applications. */
MrTree *applier_hazards(const MrTree *applier) {
        const MrTree *spec = mr_tree_find(applier, "spec.template.spec", false)
                                     ?: mr_tree_get(applier, "spec"),
                     *automated = mr_tree_find(spec, "syncPolicy.automated", false),
                     *options = mr_tree_find(spec, "syncPolicy.syncOptions", false);
        const char *policy = mr_tree_find_string(applier, "spec.syncPolicy.applicationsSync");
        MrTree *set = mr_tree_new_map();

        if (mr_tree_find(applier, "spec.generators", false) &&
            mr_matches(policy ?: "sync", "sync|create-delete"))
                mr_tree_set(set, "applicationsSync", NULL);
        if (is_mislabeled(applier))
                mr_tree_set(set, "another apiVersion", NULL);
        if (mr_tree_get(applier, "operation"))
                mr_tree_set(set, "operation", NULL);
        if (mr_tree_get_bool(spec, "force", false))
                mr_tree_set(set, "force", NULL);
        if (mr_tree_get_bool(automated, "prune", false) &&
            mr_tree_get_bool(automated, "enabled", true) &&
            !mr_tree_has_string(options, "Prune=false") &&
            !mr_tree_has_string(options, "Prune=confirm"))
                mr_tree_set(set, "prune", NULL);
        MR_TREE_EACH (option, options)
                if (!mr_matches(mr_tree_string(option) ?: "", OPTION_HARMLESS))
                        mr_tree_set(set, mr_tree_string(option), NULL);
        return set;
}

/* Without "Prune=false" or "Delete=false", the tool may delete more. */
bool applier_line_is_harmless(const char *line) {
        return !strstr(line, "Prune=") && !strstr(line, "Delete=") &&
               mr_matches(
                       line,
                       " *(finalizers:|- resources-finalizer\\.argocd\\.argoproj\\.io|"
                       "(revisionHistoryLimit|selfHeal): [a-z0-9]+|syncOptions:|-" OPTION_HARMLESS
                       ") *");
}

static void add_directives(const MrTree *tree, MrTree *found) {
        MR_TREE_EACH (value, tree) {
                const char *key = mr_tree_key(tree, value_at) ?: "";
                add_directives(value, found);
                if (!strchr(key, '/') || mr_starts_with(key, "strimzi.io/") ||
                    !mr_matches(key, DIRECTIVE) || mr_matches(key, DIRECTIVE_HARMLESS))
                        continue;
                if (!mr_streq(key, "argocd.argoproj.io/sync-options") ||
                    !mr_matches(mr_tree_string(value) ?: "",
                                OPTION_HARMLESS "(," OPTION_HARMLESS ")*"))
                        mr_tree_set(found, key, mr_tree_copy(value));
        }
}

MrTree *applier_directives(const MrTree *tree) {
        MrTree *found = mr_tree_new_map();

        add_directives(tree, found);
        return found;
}
