#include "outer.h"

#include "environment.h"
#include "internal/names.h"
#include "outer-limits.h"
#include "plugins/kafka/cluster/relocation.h"
#include "plugins/kafka/cluster/templates.h"
#include "sdk/stored.h"

static const char *const kinds[] = {
        [OUTER_ROUTABLE] = "routable",
        [OUTER_ROUTE] = "route",
        [OUTER_BALANCER] = "loadbalancer",
};

static OuterKind kind_of(const char *name) {
        for (OuterKind kind = OUTER_ROUTABLE; kind < MR_ELEMENTS(kinds); kind++)
                if (mr_streq(name, kinds[kind]))
                        return kind;
        return OUTER_NONE;
}

int outer_admit(const MrResource *resource, MrError *err) {
        const char *name = mr_pairs_get(&resource->annotations, OUTER_ANNOTATION);

        if (!name || kind_of(name) != OUTER_NONE)
                return 0;
        return mr_fail(err, MR_INVALID, "metadata.annotations",
                       OUTER_ANNOTATION " has an unknown value; use " OUTER_KINDS);
}

/* A change during a relocation would cut the link. */
const char *outer_name(const KafkaCluster *cluster) {
        const MrTree *stored =
                mr_tree_get(mr_resource_status(cluster->resource), MR_RELOCATION_KEY);
        const char *kept =
                relocation_work(cluster) && relocation_phase(cluster) != RELOCATION_WAITING
                        ? mr_tree_get_string(stored, OUTER_KEY)
                        : NULL;

        return kept ?: mr_pairs_get(&cluster->resource->annotations, OUTER_ANNOTATION);
}

static OuterKind asked_kind(const KafkaCluster *cluster) {
        return mr_environment(cluster->facts)->has_services && cluster->is_dynamic
                       ? kind_of(outer_name(cluster))
                       : OUTER_NONE;
}

static const char *template_of(OuterKind kind) {
        return kind == OUTER_ROUTE ? "perPodRoute" : "perPodService";
}

static const MrTree *limits_for(const KafkaCluster *cluster, const KafkaNode *node,
                                OuterKind kind) {
        return outer_limits_beside(cluster, outer_limits(cluster, kinds[kind]),
                                   kafka_template(cluster, node, template_of(kind)));
}

/* The ranges for clients may lack the nodes, which could then no longer replicate. Returns such a
 * node as long as none has begun to move to the new addresses. */
static const KafkaNode *excluded_node(const KafkaCluster *cluster) {
        const OuterKind kind = asked_kind(cluster);

        if (kind < OUTER_ROUTE)
                return NULL;
        HOLDER_EACH (holder, cluster->holders)
                if (holder->fact && mr_tree_get(mr_node_told(holder->fact), OUTER_SETTING))
                        return NULL;
        for (const KafkaNode *node = cluster->nodes; node < cluster->nodes + cluster->n_nodes;
             node++) {
                const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);
                if (fact && fact->address &&
                    outer_limits_exclude(cluster, limits_for(cluster, node, kind), fact))
                        return node;
        }
        return NULL;
}

OuterKind outer_kind(const KafkaCluster *cluster) {
        return excluded_node(cluster) ? OUTER_NONE : asked_kind(cluster);
}

bool outer_is_open(const KafkaCluster *cluster) {
        HOLDER_EACH (holder, cluster->holders)
                if (holder->fact && mr_tree_get(holder->fact->settings, OUTER_SETTING))
                        return true;
        return outer_kind(cluster) != OUTER_NONE;
}

static const char *const endpoints[] = {ENDPOINT_CONTROL, ENDPOINT_REPLICATION};

/* NULL if the node has no such service. */
static const char *service_of(const KafkaCluster *cluster, const KafkaNode *node,
                              const char *endpoint) {
        const bool is_control = mr_streq(endpoint, ENDPOINT_CONTROL);

        if (outer_kind(cluster) < OUTER_ROUTE ||
            !(is_control ? node->is_controller : node->is_broker))
                return NULL;
        return mr_arena_strdup(
                cluster->arena,
                mr_short_name(node->name, is_control ? "-ctrl" : "-repl", MR_LABEL_MAX).text);
}

const char *outer_address(const KafkaCluster *cluster, const KafkaNode *node,
                          const char *endpoint) {
        const char *service = service_of(cluster, node, endpoint);

        return service ? mr_arena_strf(cluster->arena, "@{host:%s/%s}:@{port:%s/%s}", service,
                                       endpoint, service, endpoint)
                       : NULL;
}

void outer_add_names(const KafkaCluster *cluster, const KafkaNode *node, MrStrings *names) {
        for (size_t i = 0; i < MR_ELEMENTS(endpoints); i++) {
                const char *service = service_of(cluster, node, endpoints[i]);
                if (service)
                        mr_strings_add(cluster->arena, names,
                                       mr_arena_strf(cluster->arena, "@{host:%s/%s}", service,
                                                     endpoints[i]));
        }
}

/* The service names no node. So the node's own address stays in use for probes and bootstrap
 * servers, and the service is removed only after the last restart. */
static void add_service(const KafkaCluster *cluster, const KafkaNode *node, const char *endpoint,
                        MrParts *parts) {
        const bool is_route = outer_kind(cluster) == OUTER_ROUTE;
        MrServicePort *port = mr_arena_new_array(cluster->arena, MrServicePort, 1);
        const MrTree *limits = limits_for(cluster, node, outer_kind(cluster));
        MrService service = {
                .name = service_of(cluster, node, endpoint),
                .reach = is_route ? MR_REACH_INSIDE : MR_REACH_BALANCER,
                .routing = is_route ? MR_ROUTING_ROUTE : MR_ROUTING_NONE,
                .selector = cluster_selector(cluster->arena, cluster->resource, "kafka"),
                .ports = port,
                .n_ports = 1,
                .with_unready = true,
                .options = limits,
                .template = kafka_template(cluster, node, "perPodService"),
                .tags = cluster_tags(cluster->arena, cluster->resource, NULL, "kafka"),
                .route_tags = cluster_tags(cluster->arena, cluster->resource, NULL, "kafka"),
        };

        *port = (MrServicePort){endpoint, mr_streq(endpoint, ENDPOINT_CONTROL) ? 9090 : 9091};
        mr_pairs_set(cluster->arena, &service.selector, POD_NAME_LABEL, node->name);
        service.route = service.name;
        service.tags.template = service.template;
        service.route_tags.template = kafka_template(cluster, node, "perPodRoute");
        MrTags *tags = is_route ? &service.route_tags : &service.tags;
        tags_add(cluster->arena, &tags->labels, mr_tree_get(limits, "labels"));
        tags_add(cluster->arena, &tags->annotations, mr_tree_get(limits, "annotations"));
        mr_parts_add(parts, (MrPart){.kind = MR_PART_SERVICE, .service = service});
}

/* The name of the first one, or NULL. */
static const char *restricted_listener(const KafkaCluster *cluster) {
        const MrTree *listeners =
                             mr_tree_find(cluster->resource->tree, "spec.kafka.listeners", false),
                     *listener;

        for (size_t i = 0; (listener = mr_tree_at(listeners, i)); i++) {
                const MrTree *configuration = mr_tree_get(listener, "configuration");
                if (mr_tree_size(mr_tree_get(listener, "networkPolicyPeers")) > 0 ||
                    outer_restricts(configuration))
                        return mr_tree_get_string(listener, "name");
        }
        return NULL;
}

/* A listener of another type, or one with only peers, has no limits that could be copied. */
static void warn_if_open(const KafkaCluster *cluster, MrParts *parts) {
        const bool is_route = outer_kind(cluster) == OUTER_ROUTE;
        const char *template = template_of(outer_kind(cluster)),
                   *listener =
                           outer_kind(cluster) >= OUTER_ROUTE ? restricted_listener(cluster) : NULL;

        for (size_t i = 0; listener && i < cluster->n_nodes; i++)
                if (!outer_restricts(kafka_template(cluster, &cluster->nodes[i], template)) &&
                    !outer_restricts(limits_for(cluster, &cluster->nodes[i], outer_kind(cluster))))
                        return mr_parts_warn(
                                parts, "OpenInternalPorts",
                                "the listener %s is restricted, but the %s for the ports 9090 and "
                                "9091 are not, and may be public; restrict them to the nodes and "
                                "daemons of both sides in "
                                "spec.kafka.template.%s.metadata.annotations, or in that template "
                                "of each pool. relocation.md in the manual lists the annotations",
                                listener, is_route ? "Routes" : "load balancers", template);
}

void outer_add_services(const KafkaCluster *cluster, MrParts *parts) {
        const KafkaNode *excluded = excluded_node(cluster);
        KafkaNode node;

        if (excluded)
                mr_waitf(parts, (MrWait){MR_GATE_SPEC, .reason = "NodesExcluded"},
                         OUTER_ANNOTATION
                         " waits, because the ports 9090 and 9091 would get the ranges of a "
                         "listener, which lack the address of %s; name the ranges of the "
                         "nodes and daemons of both sides in "
                         "spec.kafka.template.%s.metadata.annotations, or in that template "
                         "of each pool. relocation.md in the manual lists the annotations",
                         excluded->name, template_of(asked_kind(cluster)));
        warn_if_open(cluster, parts);
        for (size_t i = 0; kafka_member_at(cluster, i, &node); i++)
                for (size_t k = 0; k < MR_ELEMENTS(endpoints); k++)
                        if (service_of(cluster, &node, endpoints[k]))
                                add_service(cluster, &node, endpoints[k], parts);
}

void outer_record(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *settings) {
        if (outer_kind(cluster) < OUTER_ROUTE)
                return;
        mr_pairs_set(cluster->arena, settings, OUTER_SETTING,
                     mr_arena_strf(cluster->arena, "@{addr:%s}:9090", node->name));
        outer_limits_record(cluster, kinds[outer_kind(cluster)], settings);
}

bool outer_is_in_force(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);

        return (outer_kind(cluster) >= OUTER_ROUTE) ==
               (fact && mr_tree_get(fact->settings, OUTER_SETTING));
}
