/* The workers of a Connect cluster and their options. */

#include "connect.h"

#include <string.h>

#include "artifacts.h"
#include "plugins/common/nodes/pools.h"
#include "plugins/common/same-settings.h"
#include "plugins/connect/connector/connector.h"
#include "sdk/adoption.h"
#include "strays.h"

#define OPTIONS_FILE "connect.properties"
#define PLUGIN_DIRECTORY "/opt/kafka/plugins"
#define JSON "org.apache.kafka.connect.json.JsonConverter"

const EffectRow connect_effects[] = {
        {"consumer.group.id",
         {EFFECT_LOSS, .what = "sinks without a group of their own lose their offsets"}},
        {"@(key|value|header).converter",
         {EFFECT_CLIENTS, .what = "connectors without their own read and write another format"}},
        {"consumer.isolation.level",
         {EFFECT_CLIENTS, WHEN_LOSES, "sinks get the messages of aborted transactions",
          "read_uncommitted", "read_committed"}},
        {"producer.acks",
         {EFFECT_CLIENTS, WHEN_GAINS, "a broker that fails may lose messages of sources", "all",
          "0,1"}},
        /* group.c states the first three. */
        {SERVERS_OPTION "|group.id|*.storage.@(topic|replication.factor|partitions)|"
                        "?(admin.)listeners*|rest.*|plugin.path|offset.flush.*",
         {EFFECT_NONE}},
        {},
};

/* The defaults of WorkerConfig and DistributedConfig that all supported releases share. Options
 * that a worker hands to its own clients are missing, because those have other defaults. */
static const MrPair usual[] = {
        {"config.storage.replication.factor", "3"},
        {"connect.protocol", "sessioned"},
        {"connector.client.config.override.policy", "All"},
        {"exactly.once.source.support", "disabled"},
        {"header.converter", "org.apache.kafka.connect.storage.SimpleHeaderConverter"},
        {"offset.flush.interval.ms", "60000"},
        {"offset.flush.timeout.ms", "5000"},
        {"offset.storage.partitions", "25"},
        {"offset.storage.replication.factor", "3"},
        {"plugin.discovery", "hybrid_warn"},
        {"rebalance.timeout.ms", "60000"},
        {"status.storage.partitions", "5"},
        {"status.storage.replication.factor", "3"},
        {"task.shutdown.graceful.timeout.ms", "5000"},
        {"topic.creation.enable", "true"},
        {"topic.tracking.allow.reset", "true"},
        {"topic.tracking.enable", "true"},
        {"worker.sync.timeout.ms", "3000"},
        {"worker.unsync.backoff.ms", "300000"},
        {},
};

/* The search for plugins warns about every optional class that it cannot load. */
const MrPair connect_log_levels[] = {{"org.reflections", "ERROR"}, {}};

static const MrServicePort ports[] = {{.name = REST_ENDPOINT, .port = 8083}};

int connect_begin(Workers *workers, const Filtered *connectors, MrError *err) {
        workers->ports = ports;
        workers->n_ports = MR_ELEMENTS(ports);
        /* They keep their image, and nothing else tells which version it has. */
        if (!workers->spec->version)
                mr_adoption_refuse(workers->parts, "spec.version is missing; set it to the version "
                                                   "of Kafka that the workers run");
        int r = workers_choose_kafka(workers, false, err);
        if (r >= 0)
                r = filters_guard_upgrade(workers, connectors,
                                          workers->resource->kind == &connect_kind &&
                                                  !connector_uses_resources(workers->resource),
                                          err);
        return r < 0 ? r : workers_begin(workers, err);
}

/* Connect gives the clients of connectors only the worker's servers, so each kind of client needs
 * the security options again. A user's option for one of them wins. */
static void set_clients(Workers *workers, const MrPairs *security, MrPairs *options) {
        static const char *const prefixes[] = {"", "producer.", "consumer.", "admin."};
        MrPairs shared = {};

        for (size_t i = 0; i < security->n; i++)
                if (!mr_streq(security->items[i].key, SERVERS_OPTION))
                        mr_pairs_set(workers->arena, &shared, security->items[i].key,
                                     security->items[i].value);
        workers_report(workers, &shared);
        for (size_t i = 0; i < MR_ELEMENTS(prefixes); i++)
                options_add(workers->arena, prefixes[i], &shared, options);
        mr_pairs_set(workers->arena, options, SERVERS_OPTION,
                     mr_pairs_get(security, SERVERS_OPTION));
}

static int make_options(const ConnectCluster *cluster, MrPairs *ret, MrError *err) {
        static const char *const ours[] = {"listeners", "admin.listeners", "plugin.path",
                                           "rest.",     REPORTER,          NULL};
        Workers *workers = cluster->workers;
        MrArena *arena = workers->arena;
        const char *rack = rack_reference(arena, workers->spec->rack, workers->facts);
        MrPairs security = {};

        int r = client_options(workers, &cluster->home->client, cluster->where, &security, err);
        if (r < 0)
                return r;
        set_clients(workers, &security, ret);
        for (const MrPair *pair = cluster->defaults; pair->key; pair++)
                mr_pairs_set(arena, ret, pair->key, pair->value);
        /* Kafka's default leaves the tasks of a restarted worker idle for five minutes. */
        mr_pairs_set(arena, ret, "scheduled.rebalance.max.delay.ms", "0");
        mr_pairs_set(arena, ret, "plugin.path",
                     cluster->has_artifacts ? PLUGIN_DIRECTORY "," MR_ARTIFACTS_REFERENCE
                                            : PLUGIN_DIRECTORY);
        if (rack)
                mr_pairs_set(arena, ret, "consumer.client.rack", rack);
        client_add_config(workers, &cluster->home->client.config, cluster->where, ours, ret);
        /* A mirror has no sinks. */
        if (workers->resource->kind == &connect_kind)
                workers_read_committed(workers, MR_DEFAULTS_0_10, "spec.config",
                                       "consumer.isolation.level", ret);
        client_check_heartbeat(workers->parts, cluster->where, ret, "", 10000);
        client_check_heartbeat(workers->parts, cluster->where, ret, "consumer.",
                               CONSUMER_SESSION_MS);
        connect_set_group(cluster, ret);
        workers_trace(workers, "Consumer", "consumer.interceptor.classes", ret);
        workers_trace(workers, "Producer", "producer.interceptor.classes", ret);
        workers_provide(workers, ret, cluster->connectors);
        return 0;
}

/* It changes copies, because workers differ while TLS is switched on or off. */
static void add_worker(const ConnectCluster *cluster, const RestTls *tls, int64_t i,
                       const MrPairs *shared, const char *servers) {
        Workers workers = *cluster->workers;
        MrWorkload workload = workers_workload(&workers, i);
        MrArena *arena = workers.arena;
        MrPairs options = {};

        options_add(arena, "", shared, &options);
        rest_tls_configure(tls, workload.node, &options, &workers.space);
        mr_pairs_set(arena, &options, "rest.advertised.host.name",
                     mr_arena_strf(arena, "@{addr:%s}", workload.node));
        mr_pairs_set(arena, &options, "rest.advertised.port", "@{bind:" REST_ENDPOINT "}");
        workers_add_options(&workers, OPTIONS_FILE, &options, servers, &workload);
        settings_keep_defaults(arena, workers.facts, usual, &workload);
        mr_strings_add(arena, &workload.arguments, "@{file:" OPTIONS_FILE "}");
        if (i == 0)
                classes_check(workers.parts, workers.facts, cluster->connectors, &workload, true);
        workers_add(&workers, &workload);
}

int connect_end(const ConnectCluster *cluster, MrDesired *ret, MrError *err) {
        Workers *workers = cluster->workers;
        RestTls tls = rest_tls_of(workers);
        MrPairs options = {};

        int r = rest_tls_check(workers->resource, err);
        if (r >= 0)
                r = connect_check_group(cluster, err);
        if (r >= 0)
                r = make_options(cluster, &options, err);
        if (r >= 0)
                r = connect_guard_group(cluster, &options, ret->status, err);
        if (r < 0)
                return r;
        rest_tls_add_secrets(&tls);
        for (int64_t i = 0; i < workers->spec->replicas; i++)
                add_worker(cluster, &tls, i, &options, connect_servers(cluster, ret->status));
        rest_tls_admit_holders(&tls);
        connect_look(&tls, ret);
        copies_follow(workers, &cluster->home->client);
        workers->is_https = rest_tls_is_served(&tls, workers_node(workers, 0));
        workers_end(workers, ret);
        return 0;
}

/* The configurations of the resource's KafkaConnectors. Adds those that run to *filtered. */
static const MrTree *connectors_of(const Workers *workers, const Filtered **filtered) {
        MrTree *list = mr_parts_own(workers->parts, mr_tree_new_list());
        const MrResource *connector;
        size_t cursor = 0;

        while ((connector = mr_facts_next_resource(workers->facts, "KafkaConnector", &cursor))) {
                const ConnectorSpec *spec = connector->spec;
                if (!mr_streq(connector->ns, workers->resource->ns) ||
                    !mr_streq(mr_pairs_get(&connector->labels, CLUSTER_LABEL),
                              workers->resource->name))
                        continue;
                mr_tree_append(list,
                               mr_tree_copy(mr_tree_find(connector->tree, "spec.config", false)));
                if (connector_uses_resources(workers->resource))
                        filters_add(workers->arena, filtered,
                                    (Filtered){connector->name, spec->class, spec->config});
        }
        return list;
}

/* A volume's name is too short for that of the plugin, so it is a digest. */
static void mount_artifact(Workers *workers, const Plugin *plugin, const PluginArtifact *artifact) {
        const char *text =
                mr_arena_strf(workers->arena, "%s %s", plugin->name, artifact->reference);
        char digest[MR_DIGEST_MAX];

        mr_digest(text, strlen(text), digest);
        const char *name = mr_arena_strf(workers->arena, "plugin-%.8s", digest);
        if (mr_tree_element(mr_tree_get(workers->pod, "volumes"), "name", name))
                return;
        MrTree *volume = workers_mount(
                workers, mr_tree_new_map(), name,
                mr_arena_strf(workers->arena, PLUGIN_DIRECTORY "/%s/%.8s", plugin->name, digest));
        mr_tree_set_string(mr_tree_need_map(volume, "image"), "reference", artifact->reference);
        mr_tree_set_string(mr_tree_get(volume, "image"), "pullPolicy", artifact->pull_policy);
}

static void mount_plugins(Workers *workers, const MrList *list) {
        const Plugin *plugins = list->items;

        for (size_t i = 0; i < list->n; i++)
                for (size_t k = 0; k < plugins[i].artifacts.n; k++)
                        mount_artifact(workers, &plugins[i],
                                       (const PluginArtifact *) plugins[i].artifacts.items + k);
}

int connect_desire(const MrResource *resource, const MrFacts *facts, MrDesired *ret, MrError *err) {
        static const WorkersKind kind = {
                .component = "kafka-connect",
                .suffix = "connect",
                CONNECT_WORKERS,
        };
        static const MrPair defaults[] = {{"key.converter", JSON}, {"value.converter", JSON}, {}};
        const ConnectSpec *spec = resource->spec;
        Workers workers = workers_of(&kind, &spec->workers, resource, facts, ret->parts);
        const Filtered *filtered = NULL;
        ConnectCluster cluster = {.workers = &workers,
                                  .home = &spec->home,
                                  .where = "spec",
                                  .defaults = defaults,
                                  .connectors = connectors_of(&workers, &filtered)};

        int r = connect_begin(&workers, filtered, err);
        if (r < 0)
                return r;
        cluster.has_artifacts = build_add(&workers, spec->build, PLUGIN_DIRECTORY, ret);
        mount_plugins(&workers, &spec->plugins);
        return connect_end(&cluster, ret, err);
}
