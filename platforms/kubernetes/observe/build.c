/* Converts the objects of builds; see lower/build.h. They belong to their resource, and to no node.
 */

#include <string.h>

#include "kubernetes/lower/build.h"
#include "observe.h"

static bool is_run(const ApiKind *kind) {
        return mr_streq(kind->kind, "Pod") || mr_streq(kind->kind, "Build");
}

/* The key of the object's fact: a run has its own name, and a recipe that of its group. NULL if it
 * can be neither. */
static const char *fact_key(const Seen *seen, const ApiKind *kind, const char *ns,
                            const char *name) {
        const char *suffix = mr_streq(kind->kind, "ConfigMap")                ? DOCKERFILE_SUFFIX
                             : mr_streq(kind->kind, "BuildConfig")            ? BUILD_SUFFIX
                             : is_run(kind) && strstr(name, BUILD_SUFFIX "-") ? ""
                                                                              : NULL;

        if (!suffix || !mr_ends_with(name, suffix))
                return NULL;
        return mr_arena_strf(seen->arena, "%s/%.*s", ns, (int) (strlen(name) - strlen(suffix)),
                             name);
}

bool observe_build(Seen *seen, const ApiKind *kind, const char *ns, const char *name,
                   const Object *object) {
        MrTree *facts = mr_tree_get(seen->out->host, MR_ENVIRONMENT_KEY(builds));
        const MrTree *fact = object ? mr_tree_get(object->state, "fact") : NULL;
        const char *key = fact_key(seen, kind, ns, name);

        if (key)
                mr_tree_remove(facts, key);
        if (key && fact) {
                MrTree *copy = mr_tree_set(facts, key, mr_tree_copy(fact));
                if (object->is_deleting && is_run(kind))
                        mr_tree_set_string(copy, "state", "deleted");
        }
        if (!object || object->is_deleting || !mr_tree_get(object->state, "build"))
                return false;
        seen_add(seen, object,
                 (MrManifest){.owner = seen_owner_of(seen, object, object->name),
                              .body = is_run(kind) ? mr_tree_new_map() : object_body(object)});
        return true;
}
