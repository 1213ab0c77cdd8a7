/* The services of a cluster: a bootstrap service, a headless service that names the nodes, and for
 * each external listener a bootstrap service and one service per broker. */

#include "desire.h"

#include <inttypes.h>

#include "internal/balancers.h"
#include "internal/closed.h"
#include "plugins/common/java/jmx.h"
#include "plugins/kafka/cluster/templates.h"
#include "plugins/kafka/listeners/listener.h"
#include "plugins/kafka/listeners/logins.h"
#include "plugins/kafka/spec/listener-template.h"

typedef struct ServiceMaker {
        const KafkaCluster *cluster;
        MrArena *arena;
        MrParts *parts;
} ServiceMaker;

/* One listener, as the spec has it. */
typedef struct ListenerView {
        const Listener *listener;
        const MrTree *configuration;
} ListenerView;

static ListenerView view_of(const ServiceMaker *maker, size_t i) {
        const MrTree *written = mr_tree_at(
                mr_tree_find(maker->cluster->resource->tree, "spec.kafka.listeners", false), i);
        const Listener *listener =
                (const Listener *) maker->cluster->spec->kafka->listeners.items + i;

        return (ListenerView){listener, mr_tree_get(written, "configuration")};
}

static size_t n_listeners(const ServiceMaker *maker) {
        return maker->cluster->spec->kafka->listeners.n;
}

static const char *name_of(const ServiceMaker *maker, const char *suffix) {
        return mr_arena_strf(maker->arena, "%s-kafka-%s", maker->cluster->resource->name, suffix);
}

static void add_service(ServiceMaker *maker, MrService service) {
        mr_parts_add(maker->parts, (MrPart){.kind = MR_PART_SERVICE, .service = service});
}

/* --- internal services */

/* Inter-node ports and the ports of internal listeners. */
static void set_internal_ports(const ServiceMaker *maker, bool with_control, bool with_jmx,
                               MrService *service) {
        MrServicePort *ports =
                mr_arena_new_array(maker->arena, MrServicePort, n_listeners(maker) + 3);
        size_t n = 0;

        if (with_control)
                ports[n++] = (MrServicePort){.name = ENDPOINT_CONTROL, .port = 9090};
        ports[n++] = (MrServicePort){.name = ENDPOINT_REPLICATION, .port = 9091};
        for (size_t i = 0; i < n_listeners(maker); i++) {
                const Listener *listener = view_of(maker, i).listener;
                if (!listener_is(listener, LISTENER_OWN_SERVICES))
                        ports[n++] = (MrServicePort){
                                .name = listener_endpoint(maker->arena, listener),
                                .port = listener->port,
                        };
        }
        if (with_jmx)
                ports[n++] = (MrServicePort){.name = JMX_ENDPOINT, .port = JMX_PORT};
        service->ports = ports;
        service->n_ports = n;
}

/* The JSON for clients that discover the service by its label. */
static const char *discovery_text(const ServiceMaker *maker) {
        _cleanup_buf_ MrBuf text = {};

        for (size_t i = 0; i < n_listeners(maker); i++) {
                const Listener *listener = view_of(maker, i).listener;
                mr_buf_printf(&text,
                              "%s{\n  \"port\" : %" PRId64 ",\n  \"tls\" : %s,\n"
                              "  \"protocol\" : \"kafka\",\n  \"auth\" : \"%s\"\n}",
                              i > 0 ? ", " : "[ ", listener->port,
                              listener->tls > 0 ? "true" : "false", listener_login(listener));
        }
        mr_buf_puts(&text, " ]");
        return mr_arena_strdup(maker->arena, mr_buf_text(&text));
}

static MrPairs broker_selector(const ServiceMaker *maker) {
        MrPairs selector = cluster_selector(maker->arena, maker->cluster->resource, "kafka");

        mr_pairs_set(maker->arena, &selector, "strimzi.io/broker-role", "true");
        return selector;
}

static MrService shared_service(const ServiceMaker *maker, const char *suffix,
                                const char *template) {
        MrService service = {
                .name = name_of(maker, suffix),
                .reach = MR_REACH_INSIDE,
                .template = kafka_template(maker->cluster, NULL, template),
                .tags = cluster_tags(maker->arena, maker->cluster->resource, NULL, "kafka"),
        };

        service.tags.template = service.template;
        return service;
}

static void add_bootstrap(ServiceMaker *maker) {
        MrService service = shared_service(maker, "bootstrap", "bootstrapService");

        service.selector = broker_selector(maker);
        set_internal_ports(maker, false, false, &service);
        tags_label(maker->arena, &service.tags, "strimzi.io/discovery", "true");
        tags_annotate(maker->arena, &service.tags, "strimzi.io/discovery", discovery_text(maker));
        add_service(maker, service);
}

static void add_nodes(ServiceMaker *maker) {
        MrService service = shared_service(maker, "brokers", "brokersService");

        service.reach = MR_REACH_NODES;
        service.selector = cluster_selector(maker->arena, maker->cluster->resource, "kafka");
        set_internal_ports(maker, maker->cluster->is_kraft,
                           jmx_is_reached(maker->cluster->spec->kafka->jmx), &service);
        add_service(maker, service);
}

/* --- external services */

static void set_port(const ServiceMaker *maker, const ListenerView *view, MrService *service) {
        MrServicePort *port = mr_arena_new_array(maker->arena, MrServicePort, 1);

        *port = (MrServicePort){
                .name = listener_endpoint(maker->arena, view->listener),
                .port = view->listener->port,
                .node_port = mr_tree_get_int(service->own, "nodePort", 0),
        };
        service->ports = port;
        service->n_ports = 1;
}

static void close_if_needed(const ServiceMaker *maker, const Listener *listener,
                            const KafkaNode *node, MrService *service) {
        if (logins_close_service(maker->cluster, listener, node))
                mr_pairs_set(maker->arena, &service->selector, MR_CLOSED_LABEL, "true");
}

/* The service's template wins over the listener's configuration. */
static void prefer_template(const ServiceMaker *maker, const char *kind, const MrTree *asked,
                            const MrTree *template, MrPairs *pairs) {
        const MrTree *said = mr_tree_get(mr_tree_get(template, "metadata"), kind);

        for (size_t i = 0; i < mr_tree_size(asked); i++) {
                const char *key = mr_tree_key(asked, i);
                _cleanup_buf_ MrBuf text = {};
                if (mr_tree_get(said, key) && mr_tree_text(mr_tree_get(said, key), &text))
                        mr_pairs_set(maker->arena, pairs, key,
                                     mr_arena_strdup(maker->arena, mr_buf_text(&text)));
        }
}

/* Labels and annotations go on both the service and its route, because a DNS controller may watch
 * either. */
static void set_asked(const ServiceMaker *maker, const MrTree *labels, const MrTree *annotations,
                      MrService *service) {
        MrTags *const both[] = {&service->tags, &service->route_tags};

        for (size_t i = 0; i < MR_ELEMENTS(both); i++) {
                tags_add(maker->arena, &both[i]->labels, labels);
                tags_add(maker->arena, &both[i]->annotations, annotations);
        }
        prefer_template(maker, "labels", labels, service->template, &service->tags.labels);
        prefer_template(maker, "annotations", annotations, service->template,
                        &service->tags.annotations);
}

/* Gateway routes use the same templates as OpenShift routes. */
static const struct {
        const char *bootstrap, *broker;
} route_templates[] = {
        [MR_ROUTING_INGRESS] = {"externalBootstrapIngress", "perPodIngress"},
        [MR_ROUTING_GATEWAY] = {"externalBootstrapRoute", "perPodRoute"},
        [MR_ROUTING_ROUTE] = {"externalBootstrapRoute", "perPodRoute"},
};

static void add_first_contact(ServiceMaker *maker, const ListenerView *view) {
        const Listener *listener = view->listener;
        const char *suffix = mr_arena_strf(maker->arena, "%s-bootstrap", listener->name);
        MrService service = shared_service(maker, suffix, "externalBootstrapService");

        if (listener_is(listener, LISTENER_BALANCED) &&
            !mr_tree_get_bool(view->configuration, "createBootstrapService", true))
                return;
        service.reach = listener_types[listener->type].reach;
        service.routing = listener_types[listener->type].routing;
        service.selector = broker_selector(maker);
        service.options = view->configuration;
        service.own = mr_tree_get(view->configuration, "bootstrap");
        service.host = mr_tree_get_string(service.own, "host");
        service.route = listener_is_historic(listener) ? name_of(maker, "bootstrap") : service.name;
        service.with_unready =
                mr_tree_get_bool(view->configuration, "publishNotReadyAddresses", false);
        service.route_tags = cluster_tags(maker->arena, maker->cluster->resource, NULL, "kafka");
        if (service.routing != MR_ROUTING_NONE)
                service.route_tags.template = kafka_template(
                        maker->cluster, NULL, route_templates[service.routing].bootstrap);
        set_port(maker, view, &service);
        close_if_needed(maker, listener, NULL, &service);
        const char *strict = logins_service_ports(maker->cluster, listener);
        if (strict)
                tags_annotate(maker->arena, &service.tags, MR_STRICT_PORTS_ANNOTATION, strict);
        set_asked(maker, mr_tree_get(service.own, "labels"),
                  mr_tree_get(service.own, "annotations"), &service);
        add_service(maker, service);
}

static void add_for_node(const ServiceMaker *maker, const KafkaNode *node, const MrTree *map,
                         MrPairs *pairs) {
        for (size_t i = 0; i < mr_tree_size(map); i++) {
                const char *text = mr_tree_string(mr_tree_at(map, i));
                if (text)
                        mr_pairs_set(maker->arena, pairs, mr_tree_key(map, i),
                                     template_host(maker->arena, text, node->id, node->name));
        }
}

static const MrTree *find_broker(const ListenerView *view, int64_t id) {
        const MrTree *brokers = mr_tree_get(view->configuration, "brokers");

        for (size_t i = 0; i < mr_tree_size(brokers); i++)
                if (mr_tree_get_int(mr_tree_at(brokers, i), "broker", -1) == id)
                        return mr_tree_at(brokers, i);
        return NULL;
}

static void set_node_tags(const ServiceMaker *maker, const ListenerView *view,
                          const KafkaNode *node, MrService *service) {
        const MrTree *labels = mr_tree_get(service->own, "labels");
        const MrTree *annotations = mr_tree_get(service->own, "annotations");
        const MrTree *all_labels = mr_tree_get(view->configuration, "perBrokerLabelsTemplate"),
                     *all_annotations =
                             mr_tree_get(view->configuration, "perBrokerAnnotationsTemplate");
        MrTags *const both[] = {&service->tags, &service->route_tags};

        for (size_t i = 0; i < MR_ELEMENTS(both); i++) {
                if (mr_tree_size(labels) == 0)
                        add_for_node(maker, node, all_labels, &both[i]->labels);
                if (mr_tree_size(annotations) == 0)
                        add_for_node(maker, node, all_annotations, &both[i]->annotations);
        }
        prefer_template(maker, "labels", all_labels, service->template, &service->tags.labels);
        prefer_template(maker, "annotations", all_annotations, service->template,
                        &service->tags.annotations);
        set_asked(maker, labels, annotations, service);
}

static void add_for_broker(ServiceMaker *maker, const ListenerView *view, const KafkaNode *node) {
        const Listener *listener = view->listener;
        const MrTree *own = find_broker(view, node->id);
        MrService service = {
                .name = listener_service(maker->cluster, listener, node),
                .node = node->name,
                .reach = listener_types[listener->type].reach,
                .routing = listener_types[listener->type].routing,
                .selector = kafka_node_selector(maker->cluster, node),
                .options = view->configuration,
                .own = own,
                .host = listener_routed_host(maker->arena, listener, node),
                .template = kafka_template(maker->cluster, node, "perPodService"),
                .with_unready =
                        mr_tree_get_bool(view->configuration, "publishNotReadyAddresses", false),
                .tags = kafka_node_tags(maker->cluster, node),
                .route_tags = kafka_node_tags(maker->cluster, node),
        };

        service.route = service.name;
        service.tags.template = service.template;
        if (service.routing != MR_ROUTING_NONE)
                service.route_tags.template = kafka_template(
                        maker->cluster, node, route_templates[service.routing].broker);
        set_port(maker, view, &service);
        close_if_needed(maker, listener, node, &service);
        set_node_tags(maker, view, node, &service);
        add_service(maker, service);
}

static void add_values(const MrTree *annotations, MrTree *all) {
        MR_TREE_EACH (value, mr_tree_type(annotations) == MR_TREE_MAP ? annotations : NULL) {
                _cleanup_buf_ MrBuf text = {};
                if (mr_tree_text(value, &text))
                        mr_tree_set(mr_tree_need_map(all, mr_tree_key(annotations, value_at)),
                                    mr_buf_text(&text), NULL);
        }
}

static void add_template_values(const ServiceMaker *maker, const KafkaNode *node, const char *name,
                                MrTree *all) {
        add_values(mr_tree_find(kafka_template(maker->cluster, node, name), "metadata.annotations",
                                false),
                   all);
}

/* A pool's template replaces that of the Kafka, and a broker's annotations replace those for all
 * brokers. The replaced ones count too. */
static const MrTree *with_siblings(const ServiceMaker *maker, const MrTree *configuration) {
        MrTree *options = mr_parts_own(maker->parts, mr_tree_size(configuration) > 0
                                                             ? mr_tree_copy(configuration)
                                                             : mr_tree_new_map()),
               *all = mr_tree_need_map(options, MR_SIBLING_ANNOTATIONS);

        add_values(mr_tree_find(configuration, "bootstrap.annotations", false), all);
        add_values(mr_tree_get(configuration, "perBrokerAnnotationsTemplate"), all);
        MR_TREE_EACH_IN (broker, configuration, "brokers")
                add_values(mr_tree_get(broker, "annotations"), all);
        add_template_values(maker, NULL, "externalBootstrapService", all);
        add_template_values(maker, NULL, "perPodService", all);
        for (size_t i = 0; i < maker->cluster->n_nodes; i++)
                if (maker->cluster->nodes[i].is_broker)
                        add_template_values(maker, &maker->cluster->nodes[i], "perPodService", all);
        return options;
}

void kafka_add_services(const KafkaCluster *cluster, MrParts *parts) {
        ServiceMaker maker = {.cluster = cluster, .arena = cluster->arena, .parts = parts};

        add_bootstrap(&maker);
        add_nodes(&maker);
        for (size_t i = 0; i < n_listeners(&maker); i++) {
                ListenerView view = view_of(&maker, i);
                bool has_own = listener_is(view.listener, LISTENER_OWN_SERVICES);
                if (listener_is(view.listener, LISTENER_BALANCED))
                        view.configuration = with_siblings(&maker, view.configuration);
                /* The bootstrap service of a former type stays for the roll, so it is closed. */
                if (has_own || logins_close_service(cluster, view.listener, NULL))
                        add_first_contact(&maker, &view);
                for (size_t k = 0; has_own && k < cluster->n_nodes; k++)
                        if (cluster->nodes[k].is_broker)
                                add_for_broker(&maker, &view, &cluster->nodes[k]);
        }
}
