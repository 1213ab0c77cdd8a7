/* The nodes of a bridge. config/application.properties of github.com/strimzi/strimzi-kafka-bridge
 * documents their options. */

#include "bridge.h"

#include <inttypes.h>

#include "environment.h"
#include "plugins/common/peers.h"
#include "strays.h"

#define SOFTWARE "kafka-bridge"
#define USUAL_VERSION "1.3.0"
#define VERSION_OF_0_9 "1.1.0"
#define IMAGE "quay.io/strimzi/kafka-bridge:"
/* A container finds its jars in /opt/SOFTWARE/libs, and the image has them in /opt/strimzi. */
#define IMAGE_SOFTWARE "strimzi"
#define MANAGEMENT_ENDPOINT "rest-api-mgmt"
#define OPTIONS_FILE "application.properties"

/* Without these, each health check is a line in the log. */
static const MrPair log_levels[] = {
        {"http.openapi.operation.healthy", "WARN"},
        {"http.openapi.operation.ready", "WARN"},
        {"io.strimzi.kafka.bridge", "INFO"},
        {"io.vertx.ext.web.openapi.router.impl.RouterBuilderImpl", "ERROR"},
        {},
};

static const EffectRow effects[] = {
        {"http.@(consumer|producer).enabled",
         {EFFECT_CLIENTS, .what = "the bridge serves other clients than before"}},
        {"http.cors.allowed@(Origins|Methods)",
         {EFFECT_CLIENTS, .what = "other web pages may get in, or be locked out"}},
        {"http.ssl.enable",
         {EFFECT_CLIENTS, .what = "clients with the old scheme are locked out", .usual = "false"}},
        {"kafka." SERVERS_OPTION,
         {EFFECT_CLIENTS,
          .what = "another Kafka would lack the topics and offsets of its clients"}},
        {"bridge.*|http.cors.enabled", {EFFECT_NONE}},
        {},
};

typedef struct Bridge {
        Workers workers;
        const BridgeSpec *spec;
        MrPairs options;
} Bridge;

static void set(Bridge *bridge, const char *key, const char *value) {
        mr_pairs_set(bridge->workers.arena, &bridge->options, key, value);
}

/* An upgrade of the daemon restarts no node, so pods keep the default image of millrace 0.9. */
static bool keeps_former_image(const Workers *workers) {
        const MrNodeFact *node;

        if (!java_is_in_container(workers->facts) ||
            mr_tree_find(workers->resource->tree, "spec.image", false))
                return false;
        for (size_t i = 0; (node = mr_facts_next_node_of(workers->facts, workers->resource, &i));)
                if (mr_streq(node->version, VERSION_OF_0_9))
                        return true;
        return false;
}

/* The spec has no version, so a host runs the last distribution that its configuration lists. */
static void choose_software(Workers *workers) {
        const MrTree *list = mr_environment(workers->facts)->host.distributions;

        workers->software = java_is_in_container(workers->facts) ? IMAGE_SOFTWARE : SOFTWARE;
        workers->version = USUAL_VERSION;
        if (keeps_former_image(workers)) {
                workers->version = VERSION_OF_0_9;
                safe_defaults_advise(workers->parts,
                                     "its release " VERSION_OF_0_9
                                     " can log a password (GHSA-p9pv-x3wv-xj3r)",
                                     "spec.image: " IMAGE USUAL_VERSION);
        }
        workers->image = mr_arena_strf(workers->arena, IMAGE "%s", workers->version);
        workers->log_library = LOG_LOG4J2;
        for (size_t i = 0; i < mr_tree_size(list); i++) {
                MrDistribution one = mr_distribution_read(mr_tree_at(list, i));
                if (mr_streq(one.software, SOFTWARE))
                        workers->version = one.version;
        }
}

static const char *describe_port(MrArena *arena, int64_t port, bool is_https) {
        return mr_arena_strf(arena,
                             "{\n  \"port\" : %" PRId64
                             ",\n  \"tls\" : %s,\n  \"auth\" : \"none\",\n"
                             "  \"protocol\" : \"%s\"\n}",
                             port, is_https ? "true" : "false", is_https ? "https" : "http");
}

static void choose_ports(Workers *workers, const BridgeHttp *http) {
        MrServicePort *ports = mr_arena_new_array(workers->arena, MrServicePort, 2);

        ports[0] = (MrServicePort){.name = REST_ENDPOINT, .port = http ? http->port : 8080};
        ports[1] = (MrServicePort){.name = MANAGEMENT_ENDPOINT, .port = BRIDGE_MANAGEMENT_PORT};
        workers->ports = ports;
        workers->n_ports = 2;
        workers->is_https = http && http->tls;
        workers->discovery =
                mr_arena_strf(workers->arena, "[ %s, %s ]",
                              describe_port(workers->arena, ports[0].port, workers->is_https),
                              describe_port(workers->arena, ports[1].port, false));
}

static void set_list(Bridge *bridge, const char *key, const MrStrings *values) {
        for (size_t i = 0; i < values->n; i++)
                options_append(bridge->workers.arena, &bridge->options, key, "",
                               mr_parts_literal(bridge->workers.parts, values->items[i]));
}

static void set_secret_file(Bridge *bridge, const char *option, const char *file, const char *key,
                            const char *refused) {
        Workers *workers = &bridge->workers;

        mr_pairs_set(workers->arena, &workers->space.files, file,
                     refused
                             ?: mr_arena_strf(workers->arena, "@{secret:%s/%s}",
                                              bridge->spec->http->tls->key_pair->secret, key));
        set(bridge, option, mr_arena_strf(workers->arena, "@{file:%s}", file));
}

static void set_https(Bridge *bridge, const BridgeTls *tls) {
        Workers *workers = &bridge->workers;
        const char *refused = workers_refuse_pair(workers, tls->key_pair, MR_TLS_SERVER,
                                                  "spec.http.tls.certificateAndKey");

        set(bridge, "http.ssl.enable", "true");
        set_secret_file(bridge, "http.ssl.certificate.location", "https.crt",
                        tls->key_pair->certificate, refused);
        set_secret_file(bridge, "http.ssl.key.location", "https.key", tls->key_pair->key, refused);
        for (size_t i = 0; i < tls->config.n; i++) {
                const MrPair *pair = &tls->config.items[i];
                if (mr_matches(pair->key, "ssl\\.enabled\\.(protocols|cipher\\.suites)"))
                        set(bridge, mr_arena_strf(workers->arena, "http.%s", pair->key),
                            mr_parts_literal(workers->parts, pair->value));
                else
                        java_warn(workers->parts, "IgnoredOption",
                                  "spec.http.tls.config: the bridge has no option %s; remove it",
                                  pair->key);
        }
}

static const char *enabled_text(const BridgeClient *client) {
        return !client || client->is_enabled ? "true" : "false";
}

static void set_http(Bridge *bridge) {
        const BridgeSpec *spec = bridge->spec;
        const BridgeCors *cors = spec->http ? spec->http->cors : NULL;

        set(bridge, "http.host", "0.0.0.0");
        set(bridge, "http.port", "@{bind:" REST_ENDPOINT "}");
        set(bridge, "http.management.port", "@{bind:" MANAGEMENT_ENDPOINT "}");
        set(bridge, "http.consumer.enabled", enabled_text(spec->consumer));
        set(bridge, "http.producer.enabled", enabled_text(spec->producer));
        set(bridge, "http.timeoutSeconds",
            mr_arena_strf(bridge->workers.arena, "%" PRId64,
                          spec->consumer ? spec->consumer->timeout_sec : -1));
        set(bridge, "http.cors.enabled", cors ? "true" : "false");
        if (cors) {
                set_list(bridge, "http.cors.allowedOrigins", &cors->origins);
                set_list(bridge, "http.cors.allowedMethods", &cors->methods);
        }
        if (spec->http && spec->http->tls)
                set_https(bridge, spec->http->tls);
}

/* The bridge has its own exporters, and serves their metrics on the management port. */
static int set_metrics(Bridge *bridge, MrError *err) {
        Workers *workers = &bridge->workers;
        const Metrics *metrics = workers->resource->is_deleted ? NULL : workers->spec->metrics;
        const char *rules = NULL;

        if (metrics && metrics->type == METRICS_STRIMZI_REPORTER) {
                set(bridge, "bridge.metrics", "strimziMetricsReporter");
                set(bridge, "kafka.metric.reporters", REPORTER_CLASS);
                set(bridge, "kafka." REPORTER "listener.enable", "false");
                if (metrics->values)
                        set_list(bridge, "kafka." REPORTER "allowlist",
                                 &metrics->values->allow_list);
                return 0;
        }
        if (metrics || bridge->spec->has_metrics)
                set(bridge, "bridge.metrics", "jmxPrometheusExporter");
        int r = config_source_text(metrics ? metrics->source : NULL, "spec.metricsConfig",
                                   workers->facts, &rules, err);
        if (r < 0 || !rules)
                return r;
        mr_pairs_set(workers->arena, &workers->space.files, METRICS_FILE,
                     mr_parts_literal(workers->parts, rules));
        set(bridge, "bridge.metrics.exporter.config.path", "@{file:" METRICS_FILE "}");
        return 0;
}

/* Each kind of client has its own list of providers, which a user's list extends. */
static void set_client(Bridge *bridge, const BridgeClient *client, const char *where,
                       const char *prefix) {
        static const char *const ours[] = {"group.id", NULL};
        MrPairs options = {};

        if (client)
                client_add_config(&bridge->workers, &client->config, where, ours, &options);
        if (mr_streq(where, "spec.consumer") && (!client || client->is_enabled))
                workers_read_committed(&bridge->workers, MR_DEFAULTS_0_10, "spec.consumer.config",
                                       "isolation.level", &options);
        workers_provide(&bridge->workers, &options, NULL);
        options_add(bridge->workers.arena, prefix, &options, &bridge->options);
}

static int make_options(Bridge *bridge, MrError *err) {
        static const char *const ours[] = {"kafka.",         "http.",          "bridge.id",
                                           "bridge.metrics", "bridge.tracing", NULL};
        Workers *workers = &bridge->workers;
        const BridgeSpec *spec = bridge->spec;
        const char *rack = rack_reference(workers->arena, workers->spec->rack, workers->facts);
        MrPairs shared = {};

        int r = client_options(workers, &spec->client, "spec", &shared, err);
        if (r < 0)
                return r;
        options_add(workers->arena, "kafka.", &shared, &bridge->options);
        client_add_config(workers, &spec->client.config, "spec", ours, &bridge->options);
        set(bridge, "bridge.id", workers->resource->name);
        if (workers_are_traced(workers))
                set(bridge, "bridge.tracing", "opentelemetry");
        if (rack)
                set(bridge, "kafka.consumer.client.rack", rack);
        set_client(bridge, spec->admin, "spec.adminClient", "kafka.admin.");
        set_client(bridge, spec->consumer, "spec.consumer", "kafka.consumer.");
        set_client(bridge, spec->producer, "spec.producer", "kafka.producer.");
        if (spec->consumer)
                client_check_heartbeat(workers->parts, "spec.consumer", &spec->consumer->config, "",
                                       CONSUMER_SESSION_MS);
        set_http(bridge);
        return set_metrics(bridge, err);
}

/* A bridge asks for no login, and lends its own to each client. On hosts, it also lends its address
 * to a listener that admits only the platform's machines. */
static void guard_api(const Workers *workers, const BridgeSpec *spec) {
        const bool is_in_container = java_is_in_container(workers->facts);
        const PeersRule rule = {PEERS_OF_BRIDGE, "the bridge", MR_PEER_MACHINES,
                                is_in_container ? MR_DEFAULTS_0_10 : MR_DEFAULTS_0_9};

        if (is_in_container && !spec->client.login &&
            !peers_are_named(&rule, workers->resource, workers->facts))
                return;
        peers_advise(&rule, workers->resource, workers->facts, workers->parts);
        const MrStrings peers = peers_of(&rule, workers->resource, workers->facts, workers->arena);
        if (peers.n > 0)
                workers_guard_api(workers, peers);
}

int bridge_desire(const MrResource *resource, const MrFacts *facts, MrDesired *ret, MrError *err) {
        static const WorkersKind kind = {
                .log_levels = log_levels,
                .effects = effects,
                .component = "kafka-bridge",
                .suffix = "bridge",
                .main_class = "io.strimzi.kafka.bridge.Application",
                .set_template = "deployment",
                .container_template = "bridgeContainer",
                .api_suffix = "-service",
                .has_own_metrics = true,
                .has_sessions = true,
        };
        const BridgeSpec *spec = resource->spec;
        Bridge bridge = {.workers = workers_of(&kind, &spec->workers, resource, facts, ret->parts),
                         .spec = spec};
        Workers *workers = &bridge.workers;

        choose_software(workers);
        choose_ports(workers, spec->http);
        int r = workers_begin(workers, err);
        if (r >= 0)
                r = make_options(&bridge, err);
        if (r < 0)
                return r;
        for (int64_t i = 0; i < spec->workers.replicas; i++) {
                MrWorkload workload = workers_workload(workers, i);
                mr_strings_add(workers->arena, &workload.arguments,
                               "--config-file=@{file:" OPTIONS_FILE "}");
                workers_add_options(workers, OPTIONS_FILE, &bridge.options, spec->client.servers,
                                    &workload);
                workers_add(workers, &workload);
        }
        guard_api(workers, spec);
        workers_end(workers, ret);
        return 0;
}
