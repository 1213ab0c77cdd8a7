#include "routing.h"

#include "unreadable.h"

/* An observed route. All members are empty if there is none. */
typedef struct Route {
        const char *name;
        const char *host;      /* in its spec */
        const char *asked;     /* the same, if we have set it */
        const char *admitted;  /* the same, if a router has admitted it */
        const char *refused;   /* why a router has not */
        const MrTree *routers; /* that have answered */
        bool is_generated;     /* OpenShift generated a host for it once */
} Route;

static const char *kind_of(const MrService *service) {
        return service->routing == MR_ROUTING_ROUTE     ? "Route"
               : service->routing == MR_ROUTING_GATEWAY ? "TLSRoute"
                                                        : "Ingress";
}

static Route seen_route(const Lowering *lowering, const MrService *service, const char *suffix) {
        const char *name = mr_arena_strf(lowering->arena, "%s%s", service->route, suffix);
        bool is_route = service->routing == MR_ROUTING_ROUTE;
        KubeService seen = lower_seen(lowering,
                                      is_route ? mr_environment(lowering->facts)->routes
                                               : lowering->kube.tlsroutes,
                                      name);

        return (Route){.name = seen.is_seen ? name : NULL,
                       .host = seen.named,
                       .asked = is_route ? seen.asked : seen.named,
                       .admitted = seen.host,
                       .refused = seen.refused,
                       .routers = seen.routers,
                       .is_generated = seen.is_generated};
}

/* An Ingress reports nothing about its host. */
static bool is_answered(const Lowering *lowering, const MrService *service) {
        return service->routing == MR_ROUTING_GATEWAY ||
               (service->routing == MR_ROUTING_ROUTE && lowering->flavor->has_routes);
}

static const char *recorded_host(const Lowering *lowering, const MrService *service) {
        const char *record = lower_seen_service(lowering, service->name).recorded;

        return record ? mr_below(record, kind_of(service)) : NULL;
}

/* Routers answer one by one, and the last may be the one that refuses. */
static const char *silent_router(const Route *route, const Route *spare) {
        for (size_t i = 0; i < mr_tree_size(route->routers); i++)
                if (!mr_tree_has_string(spare->routers,
                                        mr_tree_string(mr_tree_at(route->routers, i))))
                        return mr_tree_string(mr_tree_at(route->routers, i));
        return NULL;
}

static const char *host_in_use(const char *wanted, const char *recorded, const Route *route,
                               const Route *spare) {
        if (route->admitted && (wanted ? mr_streq(route->host, wanted) : !route->asked))
                return route->admitted;
        if (wanted && mr_streq(spare->admitted, wanted) && !silent_router(route, spare))
                return wanted;
        return recorded ? recorded : route->admitted;
}

/* One of the two routes keeps `old`, which clients use, and the other asks for `wanted`. */
static void share_hosts(const char *wanted, const char *old, const Route *route, const Route *spare,
                        Routing *routing) {
        if (!mr_streq(route->host, old) && (route->name || mr_streq(spare->host, old))) {
                routing->spare_host = old;
        } else if (wanted && !mr_streq(wanted, old)) {
                routing->spare_host = wanted;
                if (!mr_streq(routing->host, wanted))
                        routing->route_host = route->name ? route->asked : old;
        } else if (!wanted && route->asked) {
                routing->spare_host = old;
                routing->is_moving = mr_streq(spare->host, old) && !routing->is_unreadable;
                routing->route_host = routing->is_moving ? NULL : route->asked;
        }
}

Routing routing_of(const Lowering *lowering, const MrService *service) {
        const char *wanted = service->host;
        Routing routing = {.kind = kind_of(service), .host = wanted, .route_host = wanted};

        if (!is_answered(lowering, service) || (wanted && !lower_is_live(lowering)))
                return routing;
        Route route = seen_route(lowering, service, ""),
              spare = seen_route(lowering, service, SPARE_SUFFIX);
        const char *recorded = recorded_host(lowering, service);
        routing.is_unreadable = mr_facts_unreadable(lowering->facts, routing.kind, lowering->ns);
        /* A gateway may be installed later or report nothing. Then no client can lose a host. But
         * a route that was admitted once may only be hidden. */
        if (service->routing == MR_ROUTING_GATEWAY && !route.admitted && !spare.name &&
            !routing.is_unreadable && !(recorded && lower_is_absent(lowering, routing.kind)))
                return routing;
        routing.host = host_in_use(wanted, recorded, &route, &spare);
        routing.is_lost = route.refused && mr_streq(route.host, routing.host) &&
                          !mr_streq(spare.admitted, routing.host);
        routing.is_unseen = routing.is_unreadable && recorded && !route.name && !spare.name;
        if (routing.host)
                share_hosts(wanted, recorded ? recorded : routing.host, &route, &spare, &routing);
        if (service->node || !recorded)
                return routing;
        bool is_changing = !mr_streq(recorded, routing.host);
        routing.former =
                is_changing ? recorded : lower_seen_service(lowering, service->name).former;
        routing.is_former_in_use = is_changing && (mr_streq(route.admitted, recorded) ||
                                                   mr_streq(spare.admitted, recorded));
        return routing;
}

void routing_record(const Lowering *lowering, const MrService *service, MrTree *body) {
        if (!lower_is_live(lowering) || !is_answered(lowering, service))
                return;
        Routing routing = routing_of(lowering, service);
        if (!routing.host)
                return;
        MrTree *annotations = mr_tree_need_map(mr_tree_get(body, "metadata"), "annotations");
        mr_tree_set_string(annotations, HOST_ANNOTATION,
                           mr_arena_strf(lowering->arena, "%s/%s", routing.kind, routing.host));
        mr_tree_set_string(annotations, FORMER_HOST_ANNOTATION, routing.former);
}

const char *routing_awaited(const Lowering *lowering, const MrService *service) {
        if (!lower_is_live(lowering) || !is_answered(lowering, service))
                return NULL;
        return mr_arena_strf(lowering->arena, "a router to admit %s for route %s",
                             service->host ?: "a generated host", service->route);
}

/* --- warnings */

static void warn_of_change(const Lowering *lowering, const MrService *service, const char *host,
                           const char *refused, const char *router, const char *old) {
        if (refused)
                mr_manifests_block(lowering->out, "RouteRefused",
                                   "route %s does not get the host %s, so clients stay on %s: %s",
                                   service->route, host, old, refused);
        else
                mr_manifests_block(lowering->out, "RoutePending",
                                   "route %s waits for %s%s to admit %s; clients stay on %s",
                                   service->route, router ? "the router " : "a router",
                                   router ?: "", host, old);
}

/* The files of a node name its host, so they cannot be written without one. */
static void warn_of_no_host(const Lowering *lowering, const MrService *service) {
        if (mr_facts_node(lowering->facts, service->node))
                mr_manifests_block(lowering->out, "RoutePending",
                                   "no router has admitted %s for route %s, and until then %s gets "
                                   "no other change; see 'oc describe route %s'",
                                   service->host ?: "a host", service->route, service->node,
                                   service->route);
}

/* OpenShift keeps its annotation when the host changes, so the name must fit too. */
static bool has_generated_host(const Lowering *lowering, const Route *route) {
        char *prefix = mr_arena_strf(lowering->arena, "%s-%s", route->name, lowering->ns);

        for (char *c = prefix; *c; c++)
                *c = *c == '.' ? '-' : *c;
        return route->is_generated && mr_starts_with(route->host, prefix);
}

void routing_warn(const Lowering *lowering, const MrService *service) {
        if (!is_answered(lowering, service))
                return;
        Routing routing = routing_of(lowering, service);
        Route route = seen_route(lowering, service, ""),
              spare = seen_route(lowering, service, SPARE_SUFFIX);
        const char *next = service->host ? service->host : route.host;
        const Route *asking = mr_streq(route.host, next) ? &route : &spare;

        if (routing.host && next && !mr_streq(next, routing.host))
                warn_of_change(lowering, service, next,
                               mr_streq(asking->host, next) ? asking->refused : NULL,
                               spare.admitted ? silent_router(&route, &spare) : NULL, routing.host);
        else if (route.refused && !(spare.admitted && mr_streq(spare.admitted, route.host)))
                mr_manifests_block(lowering->out, "RouteRefused",
                                   "route %s does not lead to %s: %s", service->route,
                                   service->name, route.refused);
        if (!routing.host && route.name)
                warn_of_no_host(lowering, service);
        if (!service->host && route.host && !route.asked && !has_generated_host(lowering, &route))
                mr_manifests_warn(lowering->out, "HostNotInSpec",
                                  "route %s keeps the host %s, which the spec does not name; add "
                                  "it to the listener, and remove it again to get a generated host",
                                  service->route, route.host);
}
