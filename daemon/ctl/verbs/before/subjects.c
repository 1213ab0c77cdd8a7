/* Chooses the subjects: the resources that both sides have, the appliers on their routes, and what
 * any of these reads or lives in. */

#include <string.h>

#include "private.h"

#define ARGO_SETTINGS "argocd-cm|argocd-cmd-params-cm|argocd-cmp-cm"
#define OWN_DEFINITIONS ".*\\.(argoproj\\.io|fluxcd\\.io|millrace\\.io|strimzi\\.io)"

static void add_name(Sides *sides, const char *prefix, const char *name, Use use) {
        _cleanup_free_ char *key = mr_strf("%s%s", prefix, name ?: "");

        mr_tree_set_int(sides->names, key, mr_tree_get_int(sides->names, key, 0) | use);
}

/* A config provider reads "${PROVIDER:NAMESPACE/NAME:KEY}". */
static void add_provided(Sides *sides, const char *text) {
        while ((text = strstr(text, "${"))) {
                text += 2 + strcspn(text + 2, ":}");
                if (*text != ':')
                        continue;
                _cleanup_free_ char *path = mr_strndup(text + 1, strcspn(text + 1, ":}"));
                add_name(sides, "", strrchr(path, '/') ? strrchr(path, '/') + 1 : path, USE_OPAQUE);
        }
}

static bool is_reference(const char *key) {
        return strcasestr(key, "secret") || strcasestr(key, "configmap") ||
               mr_ends_with(key, "From") || mr_ends_with(key, "Ref") || mr_streq(key, "objref");
}

/* The planner does not know what a node does with a variable or a volume of its template. */
static void add_names(Sides *sides, const MrTree *tree, Use use, bool is_in_reference) {
        MR_TREE_EACH (part, tree) {
                const char *key = mr_tree_key(tree, part_at) ?: "", *text = mr_tree_string(part);
                const bool refers = is_in_reference || is_reference(key);
                if (mr_streq(key, "namespace") || mr_streq(key, "targetNamespace"))
                        add_name(sides, "Namespace/", text, USE_OPAQUE);
                else if (text && refers && !mr_streq(key, "key"))
                        add_name(sides, "", text, use);
                if (mr_tree_get(part, "kind") && mr_matches(key, "source|objref")) {
                        _cleanup_free_ char *kind =
                                mr_strf("%s/", mr_tree_get_string(part, "kind") ?: "");
                        add_name(sides, kind, mr_tree_get_string(part, "name"), USE_OPAQUE);
                }
                if (text)
                        add_provided(sides, text);
                else if (!mr_streq(key, "status") && !mr_streq(key, "healthChecks") &&
                         !mr_streq(key, "dependsOn"))
                        add_names(sides, part,
                                  mr_streq(key, "substituteFrom") ? USE_VARIABLES
                                  : mr_streq(key, "template") ||
                                                  mr_streq(key, "externalConfiguration")
                                          ? USE_OPAQUE
                                          : use,
                                  refers);
        }
}

/* The CAs of a cluster are in Secrets with its name, and its claims have that name too. */
static void add_resource(Sides *sides, const char *key, const MrTree *tree) {
        static const char *const authorities[] = {"-cluster-ca", "-cluster-ca-cert", "-clients-ca",
                                                  "-clients-ca-cert"};

        add_names(sides, tree, USE_PLAIN, false);
        if (!mr_starts_with(key, "Kafka/"))
                return;
        for (size_t i = 0; i < MR_ELEMENTS(authorities); i++)
                add_name(sides, strrchr(key, '/') + 1, authorities[i], USE_PLAIN);
        mr_tree_set(sides->clusters, strrchr(key, '/') + 1, NULL);
}

static void note_variables(const MrTree *tree, MrBuf *all) {
        _cleanup_free_ char *text = tree_json(tree);

        if (strstr(text, "${"))
                mr_buf_puts(all, text);
}

static void note_step(Sides *sides, const Survey *survey, MrTree *take_fields) {
        _cleanup_(mr_tree_freep) MrTree *fields = take_fields;
        _cleanup_free_ char *text = tree_json(fields);

        note_variables(fields, survey == &sides->old ? &sides->old_text : &sides->next_text);
        if (survey == &sides->old)
                return;
        add_names(sides, fields, USE_OPAQUE, false);
        if (strstr(text, "labelSelector") || strstr(text, "annotationSelector"))
                mr_buf_puts(&sides->selectors, text);
        if (mr_tree_get(fields, "namePrefix") || mr_tree_get(fields, "nameSuffix"))
                sides->has_affixes = true;
        if (strstr(text, "postBuild") && mr_tree_get(fields, "patches"))
                sides->adds_post_build = true;
}

static void follow(Sides *sides, const char *key);

static void follow_route(Sides *sides, const Survey *survey, const MrTree *route) {
        const MrTree *kustomizations = mr_tree_get(route, "kustomizations"),
                     *appliers = mr_tree_get(route, "appliers");

        for (size_t i = 0; i < mr_tree_size(kustomizations); i++)
                if (set_add(survey->steps, mr_strdup(mr_tree_key(kustomizations, i))))
                        note_step(sides, survey,
                                  fields_of_kustomization(sides, survey,
                                                          mr_tree_key(kustomizations, i), false));
        MR_TREE_EACH (targets, appliers) {
                const char *key = mr_tree_key(appliers, targets_at);
                follow(sides, key);
                MR_TREE_EACH (target, targets)
                        if (set_add(survey->steps,
                                    mr_strf("%s %s", key, mr_tree_key(targets, target_at))))
                                note_step(sides, survey, fields_of_target(sides, survey, target));
        }
}

static void follow(Sides *sides, const char *key) {
        if (mr_tree_get(sides->subjects, key))
                return;
        MrTree *subject = mr_tree_need_map(sides->subjects, key),
               *from = route_of(&sides->old, key), *to = route_of(&sides->next, key);

        if (from)
                follow_route(sides, &sides->old, mr_tree_set(subject, "old", from));
        if (to)
                follow_route(sides, &sides->next, mr_tree_set(subject, "next", to));
        MR_TREE_EACH_IN (entry, sides->old.objects, key)
                note_variables(mr_tree_get(entry, "tree"), &sides->old_text);
        MR_TREE_EACH_IN (entry, sides->next.objects, key) {
                const Role role = (Role) mr_tree_get_int(entry, "role", 0);
                note_variables(mr_tree_get(entry, "tree"), &sides->next_text);
                if (role == ROLE_APPLIER || role == ROLE_SOURCE || role == ROLE_OPAQUE)
                        add_names(sides, mr_tree_get(entry, "tree"), USE_OPAQUE, false);
        }
        if (mr_starts_with(key, "Application"))
                sides->has_argo = true;
}

/* With a prefix or a suffix of kustomize, a resource has a longer name than the file does. */
static Use use_of_name(const Sides *sides, const char *name) {
        int64_t use = name ? mr_tree_get_int(sides->names, name, 0) : 0;

        MR_TREE_EACH (bits, name && sides->has_affixes ? sides->names : NULL)
                if (!strchr(mr_tree_key(sides->names, bits_at), '/') &&
                    strstr(mr_tree_key(sides->names, bits_at), name))
                        use |= mr_tree_int(bits, 0);
        return (Use) use;
}

static Use use_of_data(const Sides *sides, const MrTree *tree) {
        static const char *const paths[] = {"metadata.name", "spec.secretName", "spec.target.name",
                                            "spec.template.metadata.name", "spec.destination.name"};
        const char *name = mr_tree_find_string(tree, "metadata.name");
        _cleanup_(mr_tree_freep) MrTree *directives = applier_directives(tree);
        unsigned use = 0;

        for (size_t i = 0; i < MR_ELEMENTS(paths); i++)
                use |= use_of_name(sides, mr_tree_find_string(tree, paths[i]));
        if (sides->has_argo && (mr_matches(name ?: "", ARGO_SETTINGS) ||
                                mr_tree_get(directives, "argocd.argoproj.io/secret-type")))
                use |= USE_OPAQUE;
        return (Use) use;
}

/* The applier that takes variables from a ConfigMap may not be among the files. */
Use subjects_use(const Sides *sides, const MrTree *entries) {
        const Role role = objects_role(entries);
        unsigned use = 0;

        MR_TREE_EACH (entry, entries) {
                const MrTree *tree = mr_tree_get(entry, "tree");
                const char *name = mr_tree_find_string(tree, "metadata.name");
                _cleanup_free_ char *pair =
                        mr_strf("%s/%s", mr_tree_get_string(tree, "kind") ?: "", name ?: "");
                use |= (unsigned) mr_tree_get_int(sides->names, pair, 0);
                if (role == ROLE_SOURCE)
                        use |= use_of_name(sides, name);
                if (role != ROLE_DATA && role != ROLE_PRODUCER)
                        continue;
                use |= use_of_data(sides, tree);
                _cleanup_(mr_tree_freep) MrTree *variables =
                        mr_tree_get(tree, "spec") ? NULL
                                                  : objects_content(sides, entries, USE_VARIABLES);
                use |= mr_tree_size(variables) > 0 ? USE_VARIABLES : 0;
        }
        return (Use) use;
}

static bool is_our_holder(const Sides *sides, const char *key) {
        const MrTree *clusters = sides->clusters;
        const char *name = strrchr(key, '/') + 1;

        for (size_t i = 0; mr_starts_with(key, "Persistent") && i < mr_tree_size(clusters); i++)
                if (strstr(name, mr_tree_key(clusters, i)))
                        return true;
        _cleanup_free_ char *ns = mr_strf("Namespace/%s", name);
        return mr_starts_with(key, "Custom")
                       ? mr_matches(name, OWN_DEFINITIONS)
                       : objects_is_hint(name) || mr_tree_get(sides->names, ns);
}

static void follow_needed(Sides *sides, const Survey *survey) {
        MR_TREE_EACH (entries, survey->objects) {
                const char *key = mr_tree_key(survey->objects, entries_at);
                const Role role = objects_role(entries);
                if (role == ROLE_RESOURCE || mr_tree_get(sides->subjects, key))
                        continue;
                if (role == ROLE_OPERATOR || (role == ROLE_HOLDER ? is_our_holder(sides, key)
                                                                  : subjects_use(sides, entries)))
                        follow(sides, key);
        }
}

static bool has_unread_target(const Sides *sides, const char *key) {
        MR_TREE_EACH_IN (target, sides->old.targets, key)
                if (mr_tree_get_bool(target, "is_unread", false))
                        return true;
        return false;
}

/* A resource that comes or goes has its own lines in the plan. */
void subjects_choose(Sides *sides) {
        MR_TREE_EACH (entries, sides->next.objects)
                MR_TREE_EACH (entry, objects_role(entries) == ROLE_RESOURCE ? entries : NULL)
                        add_resource(sides, mr_tree_key(sides->next.objects, entries_at),
                                     mr_tree_get(entry, "tree"));
        MR_TREE_EACH (entries, sides->old.objects) {
                const char *key = mr_tree_key(sides->old.objects, entries_at);
                if (objects_role(entries) == ROLE_OPAQUE || has_unread_target(sides, key) ||
                    (objects_role(entries) == ROLE_RESOURCE &&
                     mr_tree_get(sides->next.objects, key)))
                        follow(sides, key);
        }
        for (size_t n = 0; n < mr_tree_size(sides->subjects);) {
                n = mr_tree_size(sides->subjects);
                follow_needed(sides, &sides->old);
                follow_needed(sides, &sides->next);
        }
}
