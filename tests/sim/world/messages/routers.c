/* OpenShift's default router, which all names lead to. With the neighbour "router", another project
 * holds the host of a node's Route there, and only a second router admits it. */

#include "objects.h"

/* The name of a broker's Route ends with its id. */
static bool is_held_by_another(const SimKafka *kafka, const MrTree *route) {
        SIM_EACH (process, kafka->processes)
                if (mr_ends_with(object_name(route), strrchr(process->name, '-')) &&
                    has_neighbour(kafka, process->name, "router"))
                        return true;
        return false;
}

void routers_generate_host(MrTree *route) {
        _cleanup_free_ char *host = mr_strf("%s-default" ROUTER_DOMAIN, object_name(route));

        if (mr_tree_find(route, "spec.host", false))
                return;
        mr_tree_set_string(mr_tree_get(route, "spec"), "host", host);
        mr_tree_set_string(mr_tree_need_map(mr_tree_get(route, "metadata"), "annotations"),
                           "openshift.io/host.generated", "true");
}

static void add_answer(MrTree *status, const char *router, const char *host, bool admits) {
        MrTree *answer = tree_add_named(status, "ingress", "routerName", router),
               *condition = tree_add_named(answer, "conditions", "type", "Admitted");

        mr_tree_set_string(answer, "host", host);
        mr_tree_set_string(condition, "status", admits ? "True" : "False");
        mr_tree_set_string(condition, "reason", admits ? NULL : "HostAlreadyClaimed");
}

static void review_route(SimKafka *kafka, MrTree *route) {
        _cleanup_(mr_tree_freep) MrTree *status = mr_tree_new_map();
        const char *host = mr_tree_string(mr_tree_find(route, "spec.host", false));
        const bool is_claimed = is_held_by_another(kafka, route);

        add_answer(status, "default", host, !is_claimed);
        if (is_claimed)
                add_answer(status, "shard", host, true);
        if (mr_tree_equal(status, mr_tree_get(route, "status")))
                return;
        mr_tree_set(route, "status", TAKE(status));
        object_changed(kafka, ROUTE, route, NULL);
}

void routers_review(SimKafka *kafka) {
        MR_TREE_EACH (route, objects_of(kafka, ROUTE))
                review_route(kafka, route);
}

const char *routers_service(const SimKafka *kafka, const char *host) {
        MR_TREE_EACH (route, objects_of(kafka, ROUTE))
                if (mr_streq(mr_tree_string(mr_tree_find(route, "status.ingress[0].host", false)),
                             host) &&
                    !is_held_by_another(kafka, route))
                        return mr_tree_string(mr_tree_find(route, "spec.to.name", false));
        return NULL;
}
