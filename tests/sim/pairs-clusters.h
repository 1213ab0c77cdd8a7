#pragma once

/* The clusters of pairs-test.c. Each has the brokers 0 to 2 in the pool "main". With KRaft they
 * also vote, and the world holds messages. With ZooKeeper the world can migrate, and checks each
 * step. */

#include "sim/world/messages/objects.h"
#include "sim/world/messages/origins.h"
#include "sim/world/migration.h"
#include "sim/world/replicas.h"
#include "small-cluster.h"

/* Without these it has a dynamic quorum, and millrace has made it on a host. SPARE adds a pool with
 * broker 3. */
typedef enum Traits { ZOOKEEPER = 1, STATIC = 2, ADOPTED = 4, SPARE = 8, PODS = 16 } Traits;

#define STORAGE "storage: {type: persistent-claim, size: 1Gi}"
#define POOL(name, n, ids, roles)                                                                  \
        "---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\nmetadata: {name: " name        \
        ", labels: {strimzi.io/cluster: c}, annotations: {strimzi.io/next-node-ids: '[" ids        \
        "]'}}\nspec: {replicas: " #n ", roles: [" roles "], " STORAGE "}\n"
#define HOST "h1.example.com"
#define SERVERS HOST ":9200," HOST ":9201," HOST ":9202"
#define VOTERS "0@" HOST ":9200,1@" HOST ":9201,2@" HOST ":9202"
/* Its replicas count as large, so a few of them already move in two batches. */
#define TOPIC "__consumer_offsets"
#define N_PARTITIONS 8

static const char *first_version(Traits traits) {
        return traits & ZOOKEEPER ? "3.9.1" : "4.3.1";
}

static void patch(Sim *sim, const char *yaml) {
        sim_patch(sim, "Kafka", "c", yaml);
}

static void annotate(Sim *sim, const char *key, const char *value) {
        _cleanup_free_ char *yaml = mr_strf("metadata: {annotations: {%s: %s}}", key, value);

        patch(sim, yaml);
}

static void add_texts(const MrTree *tree, MrTree *texts) {
        for (size_t i = 0; i < mr_tree_size(tree); i++)
                add_texts(mr_tree_at(tree, i), texts);
        if (mr_tree_string(tree) && strchr(mr_tree_string(tree), ' '))
                mr_tree_set_bool(texts, mr_tree_string(tree), true);
}

/* All that a user reads about the cluster, as a map with each text as a key. */
static MrTree *read_texts(Sim *sim) {
        _cleanup_(mr_tree_freep) MrTree *plan = sim_plan(sim, "Kafka", "c"),
                                        *status = sim_status(sim, "Kafka", "c");
        MrTree *texts = mr_tree_new_map();

        add_texts(plan, texts);
        add_texts(mr_tree_get(status, "conditions"), texts);
        return texts;
}

static void expect(Sim *sim, bool holds, const char *what) {
        if (holds && !sim->violation)
                return;
        _cleanup_(mr_tree_freep) MrTree *texts = read_texts(sim);

        if (getenv("MILLRACE_SIM_SEED"))
                printf("%s", mr_buf_text(&sim->trace));
        for (size_t i = 0; i < mr_tree_size(texts); i++)
                printf("    %s\n", mr_tree_key(texts, i));
        (void) fflush(stdout);
        fail_msg("%s", sim->violation ?: what);
}

static void settle(Sim *sim) {
        sim_run(sim, SIM_SEC);
        expect(sim, sim_settle(sim, 600), "the cluster does not settle");
}

/* --- the user's own units */

static void add_foreign_broker(Sim *sim, int id, Traits traits, MrBuf *yaml) {
        const bool votes = id < 3 && !(traits & ZOOKEEPER);
        _cleanup_free_ char *node = mr_strf("c-%s-%d", id < 3 ? "main" : "spare", id),
                            *second = mr_strf(",CONTROLLER://" HOST ":920%d", id),
                            *listeners = mr_strf("PLAINTEXT://" HOST ":910%d%s", id,
                                                 votes ? second : ""),
                            *file = mr_strf("node.id=%d\nprocess.roles=broker%s\nlog.dirs=/srv/%s\n"
                                            "advertised.listeners=%s\ncontroller.quorum.%s\n",
                                            id, votes ? ",controller" : "", node, listeners,
                                            traits & STATIC ? "voters=" VOTERS
                                                            : "bootstrap.servers=" SERVERS);

        sim_origin_add(sim, node, first_version(traits), file);
        mr_buf_printf(yaml,
                      "    - {id: %d, service: %s.service, logDirs: [/srv/%s], config: "
                      "{listeners: '%s', advertised.listeners: '%s'}}\n",
                      id, node, node, listeners, listeners);
}

static void add_foreign_ensemble(Sim *sim, MrBuf *yaml) {
        mr_buf_puts(yaml, "    zookeeper:\n      connect: " HOST ":2191\n      members:\n");
        for (int id = 1; id <= 3; id++) {
                _cleanup_free_ char *node = mr_strf("c-zookeeper-%d", id - 1);
                sim_origin_add(sim, node, first_version(ZOOKEEPER), "");
                mr_buf_printf(yaml,
                              "      - {id: %d, service: %s.service, dataDir: /srv/%s, clientPort: "
                              "219%d, server: '" HOST ":289%d:389%d'}\n",
                              id, node, node, id, id, id);
        }
}

static void add_foreign_nodes(Sim *sim, Traits traits, MrBuf *yaml) {
        mr_buf_printf(yaml, "  inherited:\n    version: %s\n    listeners: {plain: PLAINTEXT}\n",
                      first_version(traits));
        if (traits & ZOOKEEPER) {
                mr_tree_need_map(sim->migration, "origins");
                mr_buf_puts(yaml, "    clusterId: " SIM_CLUSTER_ID "\n    quorum: zookeeper\n");
                add_foreign_ensemble(sim, yaml);
        } else
                mr_buf_printf(yaml,
                              "    clusterId: " SIM_ORIGIN_CLUSTER_ID
                              "\n    quorum: %s\n    config: "
                              "{controller.listener.names: CONTROLLER, controller.quorum.%s}\n",
                              traits & STATIC ? "static" : "dynamic",
                              traits & STATIC ? "voters: '" VOTERS "'"
                                              : "bootstrap.servers: '" SERVERS "'");
        mr_buf_puts(yaml, "    nodes:\n");
        for (int id = 0; id < (traits & SPARE ? 4 : 3); id++)
                add_foreign_broker(sim, id, traits, yaml);
}

/* --- the whole */

static void create(Sim *sim, Traits traits) {
        /* Only Kafka 3.9 founds a static quorum. */
        const bool is_upgraded = traits & STATIC && !(traits & ADOPTED);
        _cleanup_buf_ MrBuf yaml = {};

        mr_buf_printf(
                &yaml,
                "%s%s---\napiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: "
                "c, annotations: {millrace.io/ca-grace-period: '0'%s}}\nspec:\n  kafka: "
                "{version: %s, listeners: [{name: plain, port: 9092, type: internal, tls: "
                "false}]}\n%s",
                traits & ZOOKEEPER ? POOL("main", 3, "0-2", "broker")
                                   : POOL("main", 3, "0-2", "broker, controller"),
                traits & SPARE ? POOL("spare", 1, "3", "broker") : "",
                traits & ADOPTED ? ", millrace.io/take-over: inspect" : "",
                is_upgraded ? "3.9.1" : first_version(traits),
                traits & ZOOKEEPER ? "  zookeeper: {replicas: 3, " STORAGE "}\n" : "");
        if (traits & ADOPTED)
                add_foreign_nodes(sim, traits, &yaml);
        sim_apply(sim, mr_buf_text(&yaml));
        settle(sim);
        if (is_upgraded) {
                patch(sim, "spec: {kafka: {version: 4.3.1}}");
                settle(sim);
        }
}

/* An adopted one still runs in the user's units. */
static Sim *cluster_new(Traits traits) {
        Sim *sim = sim_new(7);

        sim->start_usec = 200 * SIM_MSEC;
        sim->catch_up_usec = 100 * SIM_MSEC;
        sim->has_server_lists = traits & ZOOKEEPER && !(traits & ADOPTED);
        if (traits & ZOOKEEPER)
                sim_migration_init(sim);
        else
                sim_kafka_init(sim, traits & PODS ? SIM_KUBERNETES : SIM_HOSTS);
        if (traits & PODS)
                sim_watch_allow_hand_back(sim->kafka->kubernetes->watch);
        sim_start(sim);
        create(sim, traits);
        if (traits & ZOOKEEPER) {
                sim_add_topic(sim, (SimTopic){TOPIC, N_PARTITIONS, 3, 1 << 20});
                sim->checks_trust = !(traits & ADOPTED);
                return sim;
        }
        SimKafka *kafka = sim->kafka;
        mr_tree_set_string(
                sim_topic_create(kafka, kafka->clusters.items[0], TOPIC, N_PARTITIONS, 3)->config,
                "min.insync.replicas", "2");
        settle(sim);
        kafka->served_usec = sim->now;
        /* Pods are for the hand-back, which stops all nodes. */
        kafka->checks_service = kafka->checks_truth = !(traits & PODS);
        return sim;
}
