/* Computes where clients reach an endpoint: at the pod, or at its per-node Service. Assigned
 * addresses, such as that of a load balancer, are pending until they are observed. */

#include "aliases.h"
#include "internal/assumed.h"
#include "internal/names.h"
#include "internal/node-parts.h"
#include "routing.h"

#define TLS_PORT 443 /* of routers that use SNI */
#define FIRST_NODE_PORT 30000

int64_t inner_port(const MrEndpoint *endpoint) {
        return endpoint->inner_port > 0 ? endpoint->inner_port : endpoint->port;
}

const char *lower_pod_address(const Lowering *lowering, const MrWorkload *workload) {
        /* The pod of a set of one has the set's name and the number 0. */
        return mr_arena_strf(lowering->arena, "%s.%s.%s.svc", mr_pod_name(workload->node).text,
                             workload->service, lowering->ns);
}

const char *lower_node_address(const Lowering *lowering, const MrWorkload *workload) {
        return lowering->aliases ? mr_arena_strf(lowering->arena, "%s.%s.%s.svc", workload->node,
                                                 workload->service, lowering->ns)
                                 : lower_pod_address(lowering, workload);
}

static const MrEndpoint *find_endpoint(const Lowering *lowering, const char *node,
                                       const char *name) {
        NODE_PART_EACH (part, lowering->parts, MR_PART_ENDPOINT, node)
                if (mr_streq(part->endpoint.name, name))
                        return &part->endpoint;
        return NULL;
}

static const MrService *find_service(const Lowering *lowering, const char *node,
                                     const char *endpoint) {
        NODE_PART_EACH (part, lowering->parts, MR_PART_SERVICE, node)
                if (mr_streq(part->service.ports[0].name, endpoint))
                        return &part->service;
        return NULL;
}

/* Routes and Services are looked up separately: they can share a name, and an old Route can outlive
 * a change of the listener type. */
KubeService lower_seen(const Lowering *lowering, const MrTree *all, const char *name) {
        return kube_service_read(
                mr_tree_get(all, mr_arena_strf(lowering->arena, "%s/%s", lowering->ns, name)));
}

KubeService lower_seen_service(const Lowering *lowering, const char *service) {
        return lower_seen(lowering, mr_environment(lowering->facts)->services, service);
}

/* The port is assigned at creation, the host of a load balancer later. A NodePort Service has no
 * host; the node learns it from its machine. */
static void reach_assigned(const Lowering *lowering, const MrService *service,
                           const MrServicePort *port, Reached *ret) {
        KubeService found = lower_seen_service(lowering, service->name);

        ret->host = found.host;
        ret->port = service->reach == MR_REACH_BALANCER ? port->port
                    : port->node_port > 0               ? port->node_port
                                                        : mr_number_or(found.port, 0);
        /* A per-node Service uses the address of that node's machine. */
        if (!ret->host && service->reach == MR_REACH_NODE_PORT && service->node)
                ret->learned = place_address(
                        mr_tree_get_string(service->options, "preferredNodePortAddressType"));
}

/* A node keeps a host that a router refuses later, because a restart would not help it. New clients
 * are not told such a bootstrap host. */
static void reach_routed(const Lowering *lowering, const MrService *service, Reached *ret) {
        Routing routing = routing_of(lowering, service);

        ret->host = routing.is_lost && !service->node ? NULL : routing.host;
        ret->port = TLS_PORT;
        ret->reserved = routing.host ? routing.host : service->host;
        ret->is_reserved = !ret->host && (ret->reserved || routing.is_unreadable);
        ret->is_moving = routing.is_moving;
        ret->second = routing.former;
        if (ret->host && routing.is_former_in_use) {
                ret->host = routing.former;
                ret->second = routing.host;
        }
}

void lower_reach_service(const Lowering *lowering, const MrService *service,
                         const MrServicePort *port, Reached *ret) {
        if (service->routing != MR_ROUTING_NONE) {
                reach_routed(lowering, service, ret);
        } else if (service->reach == MR_REACH_INSIDE) {
                ret->host =
                        mr_arena_strf(lowering->arena, "%s.%s.svc", service->name, lowering->ns);
                ret->port = port->port;
        } else
                reach_assigned(lowering, service, port, ret);
        if (mr_assumed(lowering->facts)) {
                ret->port = ret->port ?: FIRST_NODE_PORT;
                if (!ret->host && !ret->learned.variable)
                        ret->host = mr_arena_strf(lowering->arena, "%s.invalid", service->name);
        }
        if ((!ret->host && !ret->learned.variable) || ret->port == 0)
                ret->pending = routing_awaited(lowering, service)
                                       ?: mr_arena_strf(lowering->arena,
                                                        "the address of service %s", service->name);
}

bool lower_reach(Lowering *lowering, const char *node, const char *endpoint, Reached *ret) {
        const MrEndpoint *found = find_endpoint(lowering, node, endpoint);
        const MrPart *workload = mr_parts_find_workload(lowering->parts, node);
        const MrService *service = find_service(lowering, node, endpoint);

        *ret = (Reached){};
        if (!found || !workload)
                return false;
        if (service) {
                lower_reach_service(lowering, service, &service->ports[0], ret);
        } else {
                bool is_pinned = mr_streq(lowering->aliases, MR_ALIASES_CREATED) &&
                                 mr_parts_is_pinned(lowering->parts, endpoint);
                ret->host = is_pinned ? lower_pod_address(lowering, &workload->workload)
                                      : lower_node_address(lowering, &workload->workload);
                ret->port = inner_port(found);
        }
        if (found->with_domain && ret->host)
                ret->host = mr_arena_strf(lowering->arena, "%s.%s", ret->host,
                                          mr_facts_domain(lowering->facts));
        return true;
}

const char *lower_awaited(const Lowering *lowering) {
        for (size_t i = 0; i < mr_parts_size(lowering->parts); i++) {
                const MrPart *part = mr_parts_at(lowering->parts, i);
                Reached reached = {};
                if (part->kind != MR_PART_SERVICE || part->service.node ||
                    (part->service.routing == MR_ROUTING_NONE &&
                     part->service.reach != MR_REACH_BALANCER))
                        continue;
                lower_reach_service(lowering, &part->service, &part->service.ports[0], &reached);
                if (reached.pending)
                        return reached.pending;
        }
        return NULL;
}
