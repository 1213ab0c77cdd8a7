/* The state of a Route or a TLSRoute: named (the host in its spec), generated, routers (that have
 * answered), and either host (a router has admitted it) or refused (why not). An answer about an
 * earlier host does not count. */

#include "state.h"
#include "str.h"

#define CLAIMED "HostAlreadyClaimed"

/* Each router reports separately. One that admits the route is enough, unless another gives the
 * host to another route: DNS may lead clients to that router. */
static void note_answer(MrTree *state, const char *host, const MrTree *condition) {
        const char *status = mr_tree_get_string(condition, "status");

        if (mr_starts_with(mr_tree_get_string(state, "refused") ?: "", CLAIMED))
                return;
        if (mr_streq(mr_tree_get_string(condition, "reason"), CLAIMED) && mr_streq(status, "False"))
                mr_tree_remove(state, "host");
        if (mr_tree_get(state, "host"))
                return;
        if (mr_streq(status, "True")) {
                mr_tree_set_string(state, "named", host);
                mr_tree_set_string(state, "host", host);
                mr_tree_remove(state, "refused");
        } else if (mr_streq(status, "False")) {
                mr_tree_set_string(state, "named", host);
                state_set_words(state, "refused", mr_tree_get_string(condition, "reason"),
                                mr_tree_get_string(condition, "message"));
        }
}

void state_of_route(MrTree *state, const MrTree *route) {
        const MrTree *routers = mr_tree_get(mr_tree_get(route, "status"), "ingress"),
                     *annotations = mr_tree_get(mr_tree_get(route, "metadata"), "annotations");
        const char *named = mr_tree_get_string(mr_tree_get(route, "spec"), "host");

        mr_tree_set_string(state, "named", named);
        if (mr_streq(mr_tree_get_string(annotations, "openshift.io/host.generated"), "true"))
                mr_tree_set_bool(state, "generated", true);
        MR_TREE_EACH (router, routers) {
                const MrTree *answer =
                        mr_tree_element(mr_tree_get(router, "conditions"), "type", "Admitted");
                const char *host = mr_tree_get_string(router, "host"),
                           *name = mr_tree_get_string(router, "routerName");
                if (!answer || (named && !mr_streq(host, named)))
                        continue;
                note_answer(state, host, answer);
                if (name)
                        mr_tree_append(mr_tree_need_list(state, "routers"),
                                       mr_tree_new_string(name));
        }
}

void state_of_tls_route(MrTree *state, const MrTree *route) {
        const MrTree *parents = mr_tree_get(mr_tree_get(route, "status"), "parents");
        const char *named = mr_tree_find_string(route, "spec.hostnames[0]");
        int64_t generation = mr_tree_get_int(mr_tree_get(route, "metadata"), "generation", 0);

        mr_tree_set_string(state, "named", named);
        for (size_t i = 0; i < mr_tree_size(parents); i++) {
                const MrTree *accepted = mr_tree_element(
                        mr_tree_get(mr_tree_at(parents, i), "conditions"), "type", "Accepted");
                if (mr_tree_get_int(accepted, "observedGeneration", generation) == generation)
                        note_answer(state, named, accepted);
        }
}
