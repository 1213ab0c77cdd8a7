/* Recognizes changes that an update cannot make. */

#include <string.h>

#include "act.h"
#include "kubernetes/lower/routing.h"

/* Objects that cannot be updated, hold no data, and are therefore recreated. The role of a binding
 * is immutable. A budget may have only one of its two bounds, and the old bound stays if another
 * manager also owns it. */
bool act_needs_recreation(const Act *act, const MrError *err) {
        static const struct {
                const char *kind, *words;
        } cases[] = {
                {"ClusterRoleBinding", "roleRef: Invalid value"},
                {"PodDisruptionBudget", "cannot be both set"},
        };

        for (size_t i = 0; err->message && i < MR_ELEMENTS(cases); i++)
                if (mr_streq(act->kind->kind, cases[i].kind) &&
                    strstr(err->message, cases[i].words))
                        return true;
        return false;
}

/* OpenShift keeps the host of a Route when an update omits it. Only a new Route gets another.
 * Routers give a host to its oldest Route, so an old one could take it from another project. Only
 * a Route in use keeps its age: its spare has shown that the host is free. */
bool act_needs_new_route(const Object *former, const MrManifest *manifest) {
        if (!former || !mr_streq(manifest->kind, "Route"))
                return false;
        const char *host = mr_tree_find_string(manifest->body, "spec.host");
        if (!host)
                return mr_tree_find(former->body, "spec.host", false);
        return !mr_streq(host, mr_tree_get_string(former->state, "named")) &&
               (!mr_tree_get(former->state, "host") || mr_ends_with(former->name, SPARE_SUFFIX));
}
