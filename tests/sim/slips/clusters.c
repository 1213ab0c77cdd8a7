/* The clusters that slips happen to. */

#include <string.h>

#include "sim/commits/commits.h"
#include "sim/world/machines.h"
#include "sim/world/messages/origins.h"
#include "sim/world/messages/private.h"
#include "sim/world/messages/rights.h"
#include "slips.h"

#define CLAIM(more) "type: persistent-claim, size: 1Gi" more
#define KEPT "{" CLAIM("") "}"
#define DELETED "{" CLAIM(", deleteClaim: true") "}"
#define JBOD                                                                                       \
        "{type: jbod, volumes: [{id: 0, " CLAIM(", deleteClaim: true") "}, {id: 1, " CLAIM(        \
                ", deleteClaim: true") "}]}"
#define POOL(name, n, roles, storage)                                                              \
        "---\napiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaNodePool\n"                         \
        "metadata: {name: " name ", labels: {strimzi.io/cluster: c}}\n"                            \
        "spec: {replicas: " #n ", roles: [" roles "], storage: " storage "}\n"
#define KAFKA_WITH(api, version, more, listener, zookeeper)                                        \
        "---\napiVersion: kafka.strimzi.io/" api "\nkind: Kafka\nmetadata: {name: c}\n"            \
        "spec:\n  kafka: {version: " version more ", config: {log.retention.ms: 2592000000}, "     \
        "listeners: [{name: plain, port: 9092, " listener "}]}\n" zookeeper
#define KAFKA(api, version, more, zookeeper)                                                       \
        KAFKA_WITH(api, version, more, "type: internal, tls: false", zookeeper)
#define KRAFT(version) KAFKA("v1", version, "", "")
#define ZOOKEEPER(storage)                                                                         \
        KAFKA("v1beta2", "3.9.1", ", replicas: 3, storage: " storage,                              \
              "  zookeeper: {replicas: 3, storage: " storage "}\n")
#define TOPIC(name, n, factor, config)                                                             \
        "---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\n"                                 \
        "metadata: {name: " name ", labels: {strimzi.io/cluster: c}}\n"                            \
        "spec: {partitions: " #n ", replicas: " #factor ", config: {" config "}}\n"
#define TOPICS                                                                                     \
        TOPIC("orders", 1, 3, "min.insync.replicas: 2, retention.ms: 5184000000")                  \
        TOPIC("pairs", 3, 2, "") TOPIC("single", 1, 1, "")

#define DUAL(version, storage) POOL("dual", 3, "controller, broker", storage) KRAFT(version)
#define SPLIT(version, storage)                                                                    \
        POOL("brokers", 3, "broker", storage)                                                      \
        POOL("voters", 3, "controller", DELETED) KRAFT(version)
#define ROUTES                                                                                     \
        POOL("dual", 3, "controller, broker", DELETED)                                             \
        KAFKA_WITH("v1", "4.3.1", "", "type: route, tls: true", "")
#define NODES(pool)                                                                                \
        { "c-" pool "-2", "c-" pool "-1", "c-" pool "-0" }
#define VOTERS                                                                                     \
        { "c-voters-3", "c-voters-4", "c-voters-5" }

#define OWN_HOST "h1.example.com"
#define OWN_VOTERS "0@" OWN_HOST ":9200,1@" OWN_HOST ":9201,2@" OWN_HOST ":9202"
#define OWN_LISTENERS(id) "PLAINTEXT://" OWN_HOST ":910" id ",CONTROLLER://" OWN_HOST ":920" id
#define OWN_NODE(id)                                                                               \
        "    - {id: " id ", service: c-dual-" id ".service, logDirs: [/srv/c-dual-" id             \
        "], config: {listeners: '" OWN_LISTENERS(id) "', advertised.listeners: '" OWN_LISTENERS(   \
                id) "'}}\n"
#define OWN_SERVERS OWN_HOST ":9200," OWN_HOST ":9201," OWN_HOST ":9202"
#define OWN_FILE(id, key, value)                                                                   \
        "node.id=" id "\nprocess.roles=broker,controller\nlog.dirs=/srv/c-dual-" id                \
        "\nlog.retention.ms=2592000000\ncontroller.quorum." key "=" value                          \
        "\nadvertised.listeners=" OWN_LISTENERS(id) "\n"
#define INHERITED(quorum, key, value)                                                              \
        "  inherited:\n    clusterId: " SIM_ORIGIN_CLUSTER_ID                                      \
        "\n    version: 3.9.1\n    quorum: " quorum "\n    listeners: {plain: PLAINTEXT}\n"        \
        "    config: {controller.listener.names: CONTROLLER, controller.quorum." key ": "          \
        "'" value "'}\n    nodes:\n" OWN_NODE("0") OWN_NODE("1") OWN_NODE("2")
#define ADOPTED DUAL("3.9.1", KEPT) INHERITED("static", "voters", OWN_VOTERS)
#define ADOPTED_DYNAMIC DUAL("3.9.1", KEPT) INHERITED("dynamic", "bootstrap.servers", OWN_SERVERS)
#define OWN_FILE_OF(yaml, id)                                                                      \
        (strstr(yaml, "dynamic") ? OWN_FILE(id, "bootstrap.servers", OWN_SERVERS)                  \
                                 : OWN_FILE(id, "voters", OWN_VOTERS))

/* Kafka 4.3 has eligible leaders and a dynamic quorum, and 3.9 has neither. */
const SlipCluster slip_clusters[] = {
        {"hosts-dual", SIM_HOSTS, 0, DUAL("4.3.1", DELETED), NODES("dual")},
        {"hosts-jbod", SIM_HOSTS, 0, SPLIT("4.3.1", JBOD), NODES("brokers"), VOTERS},
        {"hosts-static", SIM_HOSTS, 0, SPLIT("3.9.1", DELETED), NODES("brokers"), VOTERS},
        {"hosts-zookeeper", SIM_HOSTS, 0, ZOOKEEPER(KEPT), NODES("kafka"), NODES("zookeeper")},
        {"hosts-pool", SIM_HOSTS, 0, POOL("brokers", 3, "broker", KEPT) ZOOKEEPER(KEPT),
         NODES("brokers"), NODES("zookeeper")},
        {"hosts-moving", SIM_HOSTS, 0, ADOPTED, NODES("dual"), .n_adopted = 1},
        {"hosts-adopted", SIM_HOSTS, 0, ADOPTED, NODES("dual"), .n_adopted = 3},
        {"hosts-adopted-dynamic", SIM_HOSTS, 0, ADOPTED_DYNAMIC, NODES("dual"), .n_adopted = 3,
         .is_special = true},
        {"machines-dual", SIM_HOSTS, 4, DUAL("4.3.1", KEPT), NODES("dual")},
        {"machines-split", SIM_HOSTS, 6, SPLIT("4.3.1", KEPT), NODES("brokers"), VOTERS,
         .is_special = true},
        {"machines-zookeeper", SIM_HOSTS, 4, ZOOKEEPER(KEPT), NODES("kafka"), NODES("zookeeper"),
         .is_special = true},
        {"machines-adopted", SIM_HOSTS, 4, ADOPTED, NODES("dual"), .n_adopted = 3,
         .is_special = true},
        {"pods-dual", SIM_KUBERNETES, 0, DUAL("4.3.1", DELETED), NODES("dual")},
        {"pods-jbod", SIM_KUBERNETES, 0, SPLIT("3.9.1", JBOD), NODES("brokers"), VOTERS},
        {"pods-split", SIM_KUBERNETES, 0, SPLIT("4.3.1", DELETED), NODES("brokers"), VOTERS,
         .is_special = true},
        {"pods-zookeeper", SIM_KUBERNETES, 0, ZOOKEEPER(KEPT), NODES("kafka"), NODES("zookeeper")},
        {"routes-dual", SIM_OPENSHIFT, 0, ROUTES, NODES("dual"), .is_special = true},
        {"aliases-dual", SIM_KUBERNETES, 0, DUAL("4.3.1", DELETED), NODES("dual"),
         .is_special = true},
        {},
};

const SlipCluster *slip_cluster(const char *name) {
        for (const SlipCluster *cluster = slip_clusters; cluster->name; cluster++)
                if (mr_streq(cluster->name, name))
                        return cluster;
        return NULL;
}

MrTree *slip_documents(const SlipCluster *cluster) {
        _cleanup_free_ char *yaml = mr_strf("%s%s", cluster->yaml, TOPICS);
        _cleanup_(mr_tree_freep) MrTree *list = NULL;
        MrTree *documents = mr_tree_new_map();

        if (mr_yaml_read(yaml, strlen(yaml), cluster->name, &list, NULL, NULL) < 0)
                abort();
        MR_TREE_EACH (document, list) {
                _cleanup_free_ char *key =
                        mr_strf("%s/%s", mr_tree_get_string(document, "kind"),
                                mr_tree_get_string(mr_tree_get(document, "metadata"), "name"));
                mr_tree_set(documents, key, mr_tree_copy(document));
        }
        return documents;
}

static void settle(Sim *sim) {
        if (!sim_settle(sim, 600) || !sim_kafka_calm(sim, 5, 60))
                sim_violated(sim, "the cluster does not come up");
}

/* The topic "orders" kept its messages for an hour, and the others for the brokers' default. */
static void live_past(Slip *slip) {
        slip_play(slip, "set KafkaTopic/orders spec.config[\"retention.ms\"]=3600000 & "
                        "set KafkaTopic/pairs & set KafkaTopic/single & add-user former; "
                        "snapshot & delete KafkaUser/former; expect-passwords former 0 1");
        slip->edits = mr_tree_free(slip->edits);
}

/* The messages come after the past, so its short retentions excuse no loss. */
static void end_past(SimKafka *kafka) {
        SIM_EACH (topic, kafka->clusters.items[0]->topics)
                topic->wished_ms = FOREVER;
        model_changed(kafka, "the past is over");
}

/* Its options were set while it ran. */
static void create(Slip *slip, bool has_past) {
        _cleanup_(mr_tree_freep) MrTree *first =
                mr_tree_copy(mr_tree_get(slip->original, "Kafka/c"));

        MR_TREE_EACH (document, slip->original)
                if (mr_streq(mr_tree_get_string(document, "kind"), "KafkaNodePool"))
                        slip_apply(slip, document);
        slip_put(first, "spec.kafka.config", NULL);
        slip_apply(slip, first);
        settle(slip->sim);
        if (has_past)
                live_past(slip);
        MR_TREE_EACH (document, slip->original) {
                slip_apply(slip, document);
                settle(slip->sim);
        }
        if (has_past)
                end_past(slip->sim->kafka);
}

static void fill(Sim *sim) {
        static const int64_t hours[] = {480, 240, 48, 1};

        SIM_EACH (cluster, sim->kafka->clusters)
                SIM_EACH (topic, cluster->topics)
                        SIM_EACH (partition, topic->partitions)
                                for (size_t i = 0; i < MR_ELEMENTS(hours); i++)
                                        sim_partition_produce(sim->kafka, partition,
                                                              hours[i] * 3600);
        if (sim->kafka->n_acknowledged != 5 * MR_ELEMENTS(hours))
                sim_violated(sim, "the topics take only %zu messages", sim->kafka->n_acknowledged);
        sim->kafka->has_producer = true;
}

static void start(Sim *sim, SimPlatform platform, size_t n_machines) {
        sim_kafka_init(sim, platform);
        sim->kafka->has_producer = false;
        if (platform != SIM_HOSTS)
                sim_kubernetes_set_release(sim, "34");
        for (size_t i = 0; i < n_machines; i++)
                sim_machine_add(sim);
        sim_start(sim);
        for (size_t i = 0; i < n_machines; i++)
                sim_machine_enrol(sim, sim->machines[i]);
}

static Slip set_up_foreign(uint64_t seed, const char *yaml, size_t n_machines) {
        Slip slip = {sim_new(seed), slip_documents(&(SlipCluster){"foreign", .yaml = yaml}),
                     mr_tree_new_map()};
        Sim *sim = slip.sim;

        slip_put(mr_tree_get(slip.original, "Kafka/c"),
                 "metadata.annotations[\"millrace.io/take-over\"]", mr_tree_new_string("start"));
        for (size_t i = 0; n_machines > 0 && i < 3; i++)
                mr_tree_set_string(mr_tree_at(mr_tree_find(mr_tree_get(slip.original, "Kafka/c"),
                                                           "spec.inherited.nodes", false),
                                              i),
                                   "host", "h1");
        start(sim, SIM_HOSTS, n_machines);
        sim_origin_add(sim, "c-dual-0", "3.9.1", OWN_FILE_OF(yaml, "0"));
        sim_origin_add(sim, "c-dual-1", "3.9.1", OWN_FILE_OF(yaml, "1"));
        sim_origin_add(sim, "c-dual-2", "3.9.1", OWN_FILE_OF(yaml, "2"));
        settle(sim);

        SimCluster *cluster = sim->kafka->clusters.items[0];
        mr_tree_set_string(sim_topic_create(sim->kafka, cluster, "orders", 1, 3)->config,
                           "min.insync.replicas", "2");
        sim_topic_create(sim->kafka, cluster, "pairs", 3, 2);
        sim_topic_create(sim->kafka, cluster, "single", 1, 1);
        settle(sim);
        fill(sim);
        return slip;
}

Slip slip_set_up_foreign(uint64_t seed) {
        return set_up_foreign(seed, ADOPTED, 0);
}

void slip_adopt(Slip *slip, size_t n_nodes) {
        Sim *sim = slip->sim;
        const size_t n_processes = sim->kafka->processes.n + n_nodes;

        MR_TREE_EACH (document, slip->original)
                slip_apply(slip, document);
        for (int i = 0; i < 1000 && sim->kafka->processes.n < n_processes; i++)
                sim_run(sim, 100 * SIM_MSEC);
        if (sim_origins_count(sim, "taken") != n_nodes)
                sim_violated(sim, "the adoption does not reach %zu nodes", n_nodes);
        if (n_nodes == sim->n_nodes)
                sim_run(sim, 30 * SIM_SEC);
}

Slip slip_set_up_empty(const SlipCluster *cluster, uint64_t seed) {
        Slip slip = {sim_new(seed), slip_documents(cluster), mr_tree_new_map()};

        start(slip.sim, cluster->platform, cluster->n_machines);
        if (mr_starts_with(cluster->name, "aliases-"))
                sim_kubernetes_use_aliases(slip.sim);
        return slip;
}

static Slip set_up(const SlipCluster *cluster, uint64_t seed, bool has_past) {
        if (cluster->n_adopted > 0) {
                Slip foreign = set_up_foreign(seed, cluster->yaml, cluster->n_machines);
                slip_adopt(&foreign, cluster->n_adopted);
                if (cluster->n_machines > 0)
                        slip_play(&foreign, "finish");
                return foreign;
        }
        Slip slip = slip_set_up_empty(cluster, seed);

        create(&slip, has_past);
        fill(slip.sim);
        return slip;
}

Slip slip_set_up(const SlipCluster *cluster, uint64_t seed) {
        return set_up(cluster, seed, false);
}

Slip slip_set_up_with_past(const SlipCluster *cluster, uint64_t seed) {
        Slip slip = set_up(cluster, seed, true);

        if (!slip.snapshot)
                slip_state_take(slip.sim, &slip.snapshot);
        return slip;
}

void slip_done(Slip *slip) {
        oracle_free(slip->oracle);
        mr_tree_free(slip->lasting);
        mr_tree_free(slip->declined);
        slip_state_free(slip->snapshot);
        slip_state_free(slip->earlier);
        store_free(slip->backup);
        certificate_memo_free(slip->memo);
        sim_free(slip->sim);
        mr_tree_free(slip->original);
        mr_tree_free(slip->documents);
        mr_tree_free(slip->edits);
}
