/* Services, Ingresses, TLSRoutes and Routes. */

#include "aliases.h"
#include "balancer.h"
#include "internal/closed.h"
#include "reserved.h"
#include "routing.h"

static const char *type_of(MrReach reach) {
        static const char *const types[] = {
                [MR_REACH_NODES] = "ClusterIP",
                [MR_REACH_INSIDE] = "ClusterIP",
                [MR_REACH_NODE_PORT] = "NodePort",
                [MR_REACH_BALANCER] = "LoadBalancer",
        };
        return types[reach];
}

static void set_ports(MrTree *spec, const MrService *service) {
        const char *strict = mr_pairs_get(&service->tags.annotations, MR_STRICT_PORTS_ANNOTATION);
        MrTree *ports = mr_tree_need_list(spec, "ports");

        for (size_t i = 0; i < service->n_ports; i++) {
                const MrServicePort *port = &service->ports[i];
                MrTree *entry = mr_tree_append(ports, mr_tree_new_map());
                mr_tree_set_string(entry, "name", port->name);
                mr_tree_set_string(entry, "protocol", "TCP");
                mr_tree_set_int(entry, "port", port->port);
                if (mr_ends_with(strict ?: "", MR_STRICT_NUMBER))
                        mr_tree_set_int(entry, "targetPort", port->port);
                else
                        mr_tree_set_string(entry, "targetPort", port->name);
                if (port->node_port > 0)
                        mr_tree_set_int(entry, "nodePort", port->node_port);
        }
}

/* loadBalancerClass is immutable. Keep it, or the server would reject the whole update. */
static const char *balancer_class(const Lowering *lowering, const MrService *service) {
        KubeService found = lower_seen_service(lowering, service->name);
        const char *wanted = mr_tree_get_string(service->options, "class"), *has = found.class;

        if (!has || mr_streq(has, wanted ? wanted : ""))
                return wanted;
        if (wanted)
                mr_manifests_warn(
                        lowering->out, "LoadBalancerClass",
                        "the load balancer of service %s was created without the class %s, which "
                        "cannot change; delete the service so that it is recreated",
                        service->name, wanted);
        return found.asked_class;
}

/* Fields of LoadBalancer Services only. */
static void set_balancer(Lowering *lowering, MrTree *body, MrTree *spec, const MrService *service) {
        if (service->reach != MR_REACH_BALANCER)
                return;
        mr_tree_set_string(spec, "loadBalancerClass", balancer_class(lowering, service));
        object_copy(spec, service->options, "loadBalancerSourceRanges");
        object_copy(spec, service->options, "allocateLoadBalancerNodePorts");
        object_copy(spec, service->own, "loadBalancerIP");
        object_copy(mr_tree_need_map(body, "metadata"), service->options, "finalizers");
        balancer_keep_private(lowering, service, body);
}

static const MrTree *family_option(const MrService *service, const char *key) {
        const MrTree *own = mr_tree_get(service->options, key);

        return own && mr_tree_type(own) != MR_TREE_NULL ? own : mr_tree_get(service->template, key);
}

/* The IP family policy for an existing Service. The primary family is immutable, and only
 * SingleStack drops the secondary one. */
static const char *policy_for_now(const Lowering *lowering, const char *service,
                                  const MrTree *wanted, const char *policy) {
        KubeService found = lower_seen_service(lowering, service);
        const MrTree *has = found.families;
        const char *first = mr_tree_string(mr_tree_at(has, 0));
        bool is_single = policy ? mr_streq(policy, "SingleStack") : mr_tree_size(wanted) == 1;

        if (mr_streq(mr_tree_string(mr_tree_at(wanted, 0)), first))
                return is_single && mr_tree_size(has) > 1 ? "SingleStack" : policy;
        mr_manifests_warn(lowering->out, "IpFamilies",
                          "the primary IP family of service %s is %s and cannot change; delete the "
                          "service so that it is recreated",
                          service, first);
        /* SingleStack would drop the family that is wanted. */
        return is_single ? found.asked_policy : policy;
}

void service_set_families(const Lowering *lowering, MrTree *spec, const MrService *service) {
        const MrTree *wanted = family_option(service, "ipFamilies");
        KubeService found = lower_seen_service(lowering, service->name);
        const char *policy = mr_tree_string(family_option(service, "ipFamilyPolicy"));

        if (mr_tree_size(wanted) > 0 && found.families) {
                policy = policy_for_now(lowering, service->name, wanted, policy);
                wanted = found.asked_families;
        }
        mr_tree_set_string(spec, "ipFamilyPolicy", policy);
        if (mr_tree_size(wanted) > 0)
                mr_tree_set(spec, "ipFamilies", mr_tree_copy(wanted));
}

static void add_way(Lowering *lowering, const MrService *service, const char *kind,
                    const char *name, MrTree *body) {
        MrTree *metadata = mr_tree_get(body, "metadata");

        if (service->node)
                mr_tree_set_string(mr_tree_need_map(metadata, "annotations"), NODE_ANNOTATION,
                                   service->node);
        mr_manifests_add(lowering->out, (MrManifest){.kind = kind,
                                                     .ns = lowering->ns,
                                                     .name = name,
                                                     .node = service->node,
                                                     .is_way = true,
                                                     .rank = RANK_SERVICE,
                                                     .body = body});
}

static void lower_plain(Lowering *lowering, const MrService *service) {
        MrTree *body = object_new(lowering, "v1", "Service", service->name, &service->tags);
        MrTree *spec = mr_tree_need_map(body, "spec");

        mr_tree_set_string(spec, "type", type_of(service->reach));
        if (service->reach == MR_REACH_NODES) {
                mr_tree_set_string(spec, "clusterIP", "None");
                aliases_record(lowering, body);
                object_set_common(mr_tree_get(body, "metadata"), &service->tags, COMMON_ALL);
        }
        if (service->reach == MR_REACH_NODES || service->with_unready)
                mr_tree_set_bool(spec, "publishNotReadyAddresses", true);
        object_set_labels(spec, "selector", &service->selector);
        set_ports(spec, service);
        if (service->reach == MR_REACH_NODE_PORT || service->reach == MR_REACH_BALANCER)
                object_copy(spec, service->options, "externalTrafficPolicy");
        service_set_families(lowering, spec, service);
        object_copy(spec, service->options, "sessionAffinity");
        object_copy(spec, service->own, "externalIPs");
        set_balancer(lowering, body, spec, service);
        routing_record(lowering, service, body);
        add_way(lowering, service, "Service", service->name, body);
}

/* Ingress controllers use different annotations for TLS passthrough. The user's values win. */
static void lower_ingress(const MrService *service, const char *host, MrTree *body) {
        static const char *const passes[][2] = {
                {"ingress.kubernetes.io/ssl-passthrough", "true"},
                {"nginx.ingress.kubernetes.io/backend-protocol", "HTTPS"},
                {"nginx.ingress.kubernetes.io/ssl-passthrough", "true"},
        };
        MrTree *spec = mr_tree_need_map(body, "spec");
        MrTree *rule = mr_tree_append(mr_tree_need_list(spec, "rules"), mr_tree_new_map());
        MrTree *path = mr_tree_append(mr_tree_need_list(mr_tree_need_map(rule, "http"), "paths"),
                                      mr_tree_new_map());
        MrTree *backend = mr_tree_need_map(mr_tree_need_map(path, "backend"), "service");
        MrTree *tls = mr_tree_append(mr_tree_need_list(spec, "tls"), mr_tree_new_map());
        MrTree *annotations = mr_tree_need_map(mr_tree_need_map(body, "metadata"), "annotations");

        for (size_t i = 0; i < MR_ELEMENTS(passes); i++)
                if (!mr_tree_get(annotations, passes[i][0]))
                        mr_tree_set_string(annotations, passes[i][0], passes[i][1]);
        mr_tree_set_string(spec, "ingressClassName", mr_tree_get_string(service->options, "class"));
        mr_tree_set_string(rule, "host", host);
        mr_tree_set_string(path, "path", "/");
        mr_tree_set_string(path, "pathType", "Prefix");
        mr_tree_set_string(backend, "name", service->name);
        mr_tree_set_int(mr_tree_need_map(backend, "port"), "number", service->ports[0].port);
        mr_tree_append(mr_tree_need_list(tls, "hosts"), mr_tree_new_string(host));
}

static void lower_gateway(const MrService *service, const char *host, MrTree *body) {
        MrTree *spec = mr_tree_need_map(body, "spec");
        MrTree *rule = mr_tree_append(mr_tree_need_list(spec, "rules"), mr_tree_new_map());
        MrTree *backend = mr_tree_append(mr_tree_need_list(rule, "backendRefs"), mr_tree_new_map());

        object_copy(spec, service->options, "parentRefs");
        mr_tree_append(mr_tree_need_list(spec, "hostnames"), mr_tree_new_string(host));
        mr_tree_set_string(backend, "name", service->name);
        mr_tree_set_int(backend, "port", service->ports[0].port);
}

static void lower_route(const MrService *service, const char *host, MrTree *body) {
        MrTree *spec = mr_tree_need_map(body, "spec"), *to = mr_tree_need_map(spec, "to");

        mr_tree_set_string(spec, "host", host);
        mr_tree_set_string(to, "kind", "Service");
        mr_tree_set_string(to, "name", service->name);
        /* Use the port's name: its number may differ between pods during a roll. */
        mr_tree_set_string(mr_tree_need_map(spec, "port"), "targetPort", service->ports[0].name);
        mr_tree_set_string(mr_tree_need_map(spec, "tls"), "termination", "passthrough");
}

static void add_route(Lowering *lowering, const MrService *service, const char *kind,
                      const char *name, const char *host) {
        static const struct {
                const char *api_version;
                void (*lower)(const MrService *service, const char *host, MrTree *body);
        } kinds[] = {
                [MR_ROUTING_INGRESS] = {"networking.k8s.io/v1", lower_ingress},
                [MR_ROUTING_GATEWAY] = {"gateway.networking.k8s.io/v1", lower_gateway},
                [MR_ROUTING_ROUTE] = {"route.openshift.io/v1", lower_route},
        };
        MrTree *body = object_new(lowering, kinds[service->routing].api_version, kind, name,
                                  &service->route_tags);

        kinds[service->routing].lower(service, host, body);
        add_way(lowering, service, kind, name, body);
}

static void lower_routing(Lowering *lowering, const MrService *service) {
        Routing routing = routing_of(lowering, service);
        const MrResource *owner = service->tags.whole ? service->tags.whole : service->tags.owner;

        if (service->routing == MR_ROUTING_ROUTE && !lowering->flavor->has_routes) {
                mr_manifests_warn(lowering->out, "NoRoutes",
                                  "%s cannot be reached from outside: %s has no routes; use a "
                                  "listener of another type",
                                  service->name, lowering->flavor->name);
                return;
        }
        (void) lower_unreadable(lowering, routing.kind);
        routing_warn(lowering, service);
        /* A step that waits would make the resource unready. Only a deletion needs one. */
        if (routing.is_unseen && !(owner && owner->is_deleted))
                return;
        add_route(lowering, service, routing.kind, service->route, routing.route_host);
        if (routing.spare_host)
                add_route(lowering, service, routing.kind,
                          mr_arena_strf(lowering->arena, "%s" SPARE_SUFFIX, service->route),
                          routing.spare_host);
}

/* Adds the address of each port of a shared Service. */
static void add_addresses(Lowering *lowering, const MrService *service) {
        for (size_t i = 0; i < service->n_ports; i++) {
                Reached reached = {};
                lower_reach_service(lowering, service, &service->ports[i], &reached);
                bool is_everywhere = service->reach == MR_REACH_NODE_PORT && reached.port > 0;
                if (reached.is_reserved)
                        mr_manifests_reserve_host(lowering->out, service->name,
                                                  service->ports[i].name, reached.reserved);
                if (reached.second)
                        mr_manifests_reserve_host(lowering->out, service->name,
                                                  mr_arena_strf(lowering->arena,
                                                                "%s" MR_SECOND_HOST,
                                                                service->ports[i].name),
                                                  reached.second);
                if (reached.host || is_everywhere)
                        mr_manifests_add_address(lowering->out,
                                                 (MrAddress){.node = service->name,
                                                             .endpoint = service->ports[i].name,
                                                             .host = reached.host,
                                                             .port = reached.port});
        }
}

void lower_service(Lowering *lowering, const MrService *service) {
        lower_plain(lowering, service);
        if (service->n_ports == 0)
                return;
        if (!service->node)
                add_addresses(lowering, service);
        if (service->routing != MR_ROUTING_NONE)
                lower_routing(lowering, service);
}
