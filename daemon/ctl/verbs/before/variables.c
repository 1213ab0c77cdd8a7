/* The variables that Flux puts in place of "${NAME}". Their values are in an applier's postBuild,
 * or in a ConfigMap or Secret. The rules are those of envsubst/ in Flux's pkg. */

#include <ctype.h>
#include <string.h>

#include "internal/assumed.h"
#include "private.h"

#define SUBSTITUTE "kustomize.toolkit.fluxcd.io/substitute"

static bool is_used(const char *text, const char *name) {
        _cleanup_free_ char *start = mr_strf("${%s", name ?: "");

        while (text && (text = strstr(text, start))) {
                text += strlen(start);
                if (!name || (!isalnum((unsigned char) *text) && *text != '_'))
                        return true;
        }
        return false;
}

bool variables_use(const Sides *sides, const char *name) {
        return is_used(sides->old_text.data, name) && is_used(sides->next_text.data, name);
}

static bool is_on(const MrTree *post_build) {
        return tree_count(post_build, "substitute") + tree_count(post_build, "substituteFrom") >
                       0 ||
               mr_streq(mr_tree_get_string(post_build, "substituteStrategy"), "Always");
}

MrTree *variables_used(const Sides *sides, const MrTree *post_build) {
        if (!variables_use(sides, NULL))
                return NULL;
        MrTree *copy = mr_tree_copy(post_build), *values = mr_tree_get(copy, "substitute");
        /* With any variable, Flux also replaces the placeholders that have no value. */
        mr_tree_set_bool(copy, "is_on", is_on(post_build));
        for (size_t i = mr_tree_size(values); i-- > 0;)
                if (!variables_use(sides, mr_tree_key(values, i) ?: ""))
                        mr_tree_remove_at(values, i);
        return copy;
}

/* --- references of the software */

/* A patch of a further applier may also add postBuild. */
static bool substitutes(const Sides *sides, const MrTree *route) {
        MR_TREE_EACH_IN (targets, route, "appliers")
                MR_TREE_EACH (target, targets)
                        if (is_on(mr_tree_find(target, "fields.postBuild", false)) ||
                            sides->adds_post_build)
                                return true;
        return false;
}

static bool has_value(const Survey *survey, const char *name) {
        static const char *const fields[] = {"[0].tree.data", "[0].tree.stringData",
                                             "[0].tree.spec.postBuild.substitute"};

        MR_TREE_EACH (entries, survey->objects)
                for (size_t i = 0; i < MR_ELEMENTS(fields); i++)
                        if (mr_tree_get(mr_tree_find(entries, fields[i], false), name))
                                return true;
        return false;
}

/* Flux reads "${provider:path:key}" as a part of the variable `provider`, and fails for "${a.b}". A
 * connector's "${topic}" is a variable too. "$$" is a dollar sign. */
static void add_references(const Survey *survey, const MrTree *tree, MrTree *found) {
        for (const char *at = mr_tree_string(tree); at && (at = strchr(at, '$')) && at[1];
             at += 2) {
                if (at[1] != '{')
                        continue;
                _cleanup_free_ char *inner = mr_strndup(at + 2, strcspn(at + 2, "}")),
                                    *whole = mr_strf("${%.200s}", inner);
                if (mr_matches(inner, "[A-Za-z0-9_]+(:[^-=?+0-9 ]|[.-]).*") ||
                    (mr_matches(inner, "[a-z][A-Za-z]*") && !has_value(survey, inner)))
                        mr_tree_set(found, whole, NULL);
        }
        MR_TREE_EACH (part, tree)
                add_references(survey, part, found);
}

static MrTree *references_of(const Sides *sides, const Survey *survey, const char *key) {
        MrTree *found = mr_tree_new_map();

        MR_TREE_EACH_IN (entry, survey->objects, key) {
                const MrTree *tree = mr_tree_get(entry, "tree");
                _cleanup_(mr_tree_freep) MrTree *directives =
                        applier_directives(mr_tree_get(tree, "metadata"));
                if (!mr_streq(mr_tree_get_string(directives, SUBSTITUTE), "disabled"))
                        add_references(survey, tree, found);
        }
        _cleanup_(mr_tree_freep) MrTree *route =
                mr_tree_size(found) > 0 ? route_of(survey, key) : NULL;
        return substitutes(sides, route) ? found : mr_tree_free(found);
}

void variables_check(Sides *sides) {
        MR_TREE_EACH (entries, sides->next.objects) {
                const char *key = mr_tree_key(sides->next.objects, entries_at);
                if (objects_role(entries) != ROLE_RESOURCE &&
                    (!mr_starts_with(key, "ConfigMap/") || !mr_tree_get(sides->subjects, key)))
                        continue;
                _cleanup_(mr_tree_freep) MrTree *next = references_of(sides, &sides->next, key),
                                                *old = next ? references_of(sides, &sides->old, key)
                                                            : NULL;
                for (size_t i = 0; i < mr_tree_size(next); i++)
                        before_add(sides->report,
                                   mr_tree_get(old, mr_tree_key(next, i)) ? "warnings" : MR_UNKNOWN,
                                   NULL,
                                   "Flux's postBuild takes %s in %s for a variable, and empties it "
                                   "or fails; "
                                   "write $%s, or annotate it with " SUBSTITUTE ": disabled",
                                   mr_tree_key(next, i), key, mr_tree_key(next, i));
        }
}
