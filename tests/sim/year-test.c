/* One daemon lives through a year. After each month the same resources exist, so it must hold no
 * more than after the second, when its arrays have their sizes. MILLRACE_MONTHS sets their number,
 * and MILLRACE_SIM_TEST=NAME runs one of the tests. */

#include "base/host-paths.h"
#include "engine/plan/private.h"
#include "levels.h"
#include "store/recovery.h"

#define N_HOSTS 4

/* In all texts, @ stands for the number of the month, and $ for the name of a cluster. */
#define RESOURCE(kind, metadata, spec)                                                             \
        "--- {apiVersion: kafka.strimzi.io/v1beta2, kind: " kind ", metadata: {" metadata          \
        "}, spec: {" spec "}}\n"
#define OF(cluster, name) "name: " name ", labels: {strimzi.io/cluster: " cluster "}"
#define STORAGE(is_deleted)                                                                        \
        "storage: {type: persistent-claim, size: 1Gi, deleteClaim: " is_deleted "}"
#define KAFKA(annotations, kafka, more)                                                            \
        RESOURCE(                                                                                  \
                "Kafka", "name: $, annotations: {millrace.io/ca-key-type: EC, " annotations "}",   \
                "kafka: {authorization: {type: simple}, listeners: [{name: plain, port: 9092, "    \
                "type: internal, tls: false}, {name: tls, port: 9093, type: internal, tls: true, " \
                "authentication: {type: scram-sha-512}}], " kafka "}, " more)
#define POOL(name, spec) RESOURCE("KafkaNodePool", OF("$", name), spec)
#define TOPIC(metadata, spec) RESOURCE("KafkaTopic", metadata, "partitions: 3, " spec)
#define USER(metadata, type)                                                                       \
        RESOURCE("KafkaUser", metadata,                                                            \
                 "authentication: {type: " type "}, quotas: {producerByteRate: 1000000}, "         \
                 "authorization: {type: simple, acls: [{resource: {type: topic, name: t@.a}, "     \
                 "operations: [Read]}]}")
#define CONNECT(name)                                                                              \
        RESOURCE("KafkaConnect",                                                                   \
                 "name: " name ", annotations: {strimzi.io/use-connector-resources: 'true'}",      \
                 "version: 4.3.1, replicas: 1, bootstrapServers: 'c-kafka-bootstrap:9092', "       \
                 "config: {group.id: " name ", config.storage.topic: " name "-configs, "           \
                 "offset.storage.topic: " name "-offsets, status.storage.topic: " name "-status}")
#define CONNECTOR(cluster, name) RESOURCE("KafkaConnector", OF(cluster, name), "class: a.B")

/* Both CAs are due on the 18th day of each month. */
#define CA(policy) "{validityDays: 45, renewalDays: 27, certificateExpirationPolicy: " policy "}"
#define CLUSTER(annotations)                                                                       \
        KAFKA(annotations,                                                                         \
              "version: 4.3.1, jvmOptions: {javaSystemProperties: [{name: month, value: m@}]}",    \
              "clusterCa: " CA("replace-key") ", clientsCa: " CA("renew-certificate"))
#define WITH_TEAM "millrace.io/teams: '{t@: {prefixes: [t@.]}}'"

static const char lasting[] =
        POOL("dual", "replicas: 3, roles: [controller, broker], " STORAGE("true")) CLUSTER("")
                TOPIC(OF("c", "orders"), "replicas: 3") USER(OF("c", "ann"), "tls") CONNECT("w");

#define TOPICS TOPIC(OF("$", "$-a@"), "") TOPIC(OF("$", "$-b@"), "config: {retention.ms: 3600000}")
#define REFUSED TOPIC(OF("$", "$-invalid@"), "replicas: 99") TOPIC(OF("none@", "$-orphan@"), "")
#define USERS USER(OF("$", "$-scram@"), "scram-sha-512") USER(OF("$", "$-tls@"), "tls")
#define ACCESS                                                                                     \
        "--- {apiVersion: access.strimzi.io/v1alpha1, kind: KafkaAccess, metadata: {name: "        \
        "$-access@}, "                                                                             \
        "spec: {kafka: {name: $, listener: tls}, user: {apiGroup: kafka.strimzi.io, kind: "        \
        "KafkaUser, "                                                                              \
        "namespace: default, name: $-scram@}}}\n"

static const char tenants[] = TOPICS REFUSED USERS ACCESS;

static const char team[] = TOPIC(OF("c", "t@.a") ", namespace: t@", "")
        USER(OF("c", "t@.app") ", namespace: t@", "scram-sha-512");

static const char connectors[] = CONNECTOR("w", "sink@") CONNECT("w@") CONNECTOR("w@", "source@");

static const char imported[] =
        TOPIC("name: imported@, labels: {strimzi.io/cluster: c, millrace.io/imported: 'true'}", "");

#define BROKERS(n) POOL("p@", "replicas: " #n ", roles: [broker], " STORAGE("true"))

static const char rebalance[] =
        RESOURCE("KafkaRebalance",
                 OF("c", "r@") ", annotations: {strimzi.io/rebalance-auto-approval: 'true'}", "");

static const char kraft[] = POOL("n@", "replicas: 1, roles: [controller, broker], " STORAGE("true"))
        KAFKA("", "version: 4.3.1", "");

static const char zookeeper[] = KAFKA("", "version: 3.9.1, replicas: 1, " STORAGE("false"),
                                      "zookeeper: {replicas: 1, " STORAGE("false") "}");

typedef struct Year {
        Slip slip;
        int month;
        const char *cluster;
} Year;

static char *expand(const Year *year, const char *text) {
        _cleanup_buf_ MrBuf out = {};

        for (const char *c = text; *c; c++) {
                _cleanup_free_ char *name = *c == '$' ? expand(year, year->cluster) : NULL;
                if (*c == '@')
                        mr_buf_printf(&out, "%02d", year->month);
                else
                        mr_buf_append(&out, name ?: c, name ? strlen(name) : 1);
        }
        return mr_buf_take(&out);
}

static void steps(Year *year, const char *text) {
        _cleanup_free_ char *own = expand(year, text);

        slip_play(&year->slip, own);
        CHECK(year->slip.sim, true);
}

static MrTree *documents_of(const Year *year, const char *yaml) {
        _cleanup_free_ char *own = expand(year, yaml);
        MrTree *list = NULL;

        assert_true(mr_yaml_read(own, strlen(own), "year", &list, NULL, NULL) >= 0);
        return list;
}

static int get(const Year *year, const MrTree *document, StoreResource *ret) {
        const MrTree *metadata = mr_tree_get(document, "metadata");

        return store_get(year->slip.sim->store, mr_tree_get_string(document, "kind"),
                         mr_tree_get_string(metadata, "namespace") ?: "default",
                         mr_tree_get_string(metadata, "name"), ret, NULL);
}

/* Waits until each document is as `is_done` wants it. `stored` is NULL if it is gone. */
static void await(Year *year, const char *yaml, bool (*is_done)(const StoreResource *stored)) {
        _cleanup_(mr_tree_freep) MrTree *documents = documents_of(year, yaml);
        Sim *sim = year->slip.sim;

        CHECK(sim, sim_kafka_calm(sim, SLIP_CALM_SEC, SLIP_PATIENCE_SEC));
        MR_TREE_EACH (document, documents)
                for (int sec = 0;; sec += 2) {
                        _cleanup_resource_ StoreResource stored = {};
                        _cleanup_buf_ MrBuf json = {};
                        if (is_done(get(year, document, &stored) < 0 ? NULL : &stored))
                                break;
                        mr_json_write(stored.tree ?: document, 0, &json);
                        check(sim, sec < 300, mr_buf_text(&json));
                        sim_run(sim, 2 * SIM_SEC);
                }
}

static bool is_as_named(const StoreResource *stored) {
        const MrTree *status = mr_tree_get(stored->tree, "status");
        const MrTree *ready = mr_tree_element(mr_tree_get(status, "conditions"), "type", "Ready");

        /* The simulated workers report no state of a connector. */
        if (strstr(stored->name, "invalid") || strstr(stored->name, "orphan") ||
            mr_streq(stored->kind, "KafkaConnector"))
                return status && !mr_streq(mr_tree_get_string(ready, "status"), "True");
        return mr_streq(stored->kind, "KafkaNodePool") ||
               (mr_streq(mr_tree_get_string(ready, "status"), "True") &&
                mr_tree_get_int(status, "observedGeneration", 0) == stored->generation);
}

static bool is_gone(const StoreResource *stored) {
        return !stored;
}

static void put(Year *year, const char *yaml) {
        _cleanup_free_ char *own = expand(year, yaml);

        sim_apply(year->slip.sim, own);
        await(year, yaml, is_as_named);
}

static void begin_deletion(Year *year, const char *yaml) {
        _cleanup_(mr_tree_freep) MrTree *documents = documents_of(year, yaml);

        for (size_t i = mr_tree_size(documents); i-- > 0;) {
                _cleanup_resource_ StoreResource stored = {};
                if (get(year, mr_tree_at(documents, i), &stored) >= 0)
                        assert_true(store_delete(year->slip.sim->store, stored.kind, stored.ns,
                                                 stored.name, NULL) >= 0);
        }
}

static void drop(Year *year, const char *yaml) {
        begin_deletion(year, yaml);
        await(year, yaml, is_gone);
}

/* --- a month */

/* The simulated API server has only one namespace, so teams are on hosts. */
static void change_tenants(Year *year) {
        const char *others = year->slip.sim->kafka->kubernetes ? "" : team;

        put(year, CLUSTER(WITH_TEAM));
        put(year, tenants);
        put(year, others);
        put(year, connectors);
        put(year, imported);
        steps(year, "new-password c-scram@");
        begin_deletion(year, imported);
        steps(year, "wait 10 & approve KafkaTopic/imported@");
        await(year, imported, is_gone);
        drop(year, connectors);
        drop(year, others);
        drop(year, tenants);
        put(year, CLUSTER(""));
}

static void change_pools(Year *year) {
        _cleanup_free_ char *node = expand(year, "c-p@-3");

        put(year, BROKERS(1));
        put(year, rebalance);
        drop(year, rebalance);
        steps(year, "hold c-p@-3 & restart c-p@-3; release c-p@-3");
        put(year, BROKERS(0));
        steps(year, "wait 30");
        CHECK(year->slip.sim, !process_of(year->slip.sim, node));
        drop(year, BROKERS(0));
}

/* The first is deleted in good order. The second has a request and tenants to its end, and keeps
 * its storage until the user deletes that too. */
static void change_clusters(Year *year) {
        year->cluster = "k@";
        put(year, kraft);
        put(year, tenants);
        drop(year, tenants);
        drop(year, kraft);
        year->cluster = "z@";
        put(year, zookeeper);
        put(year, tenants);
        _cleanup_free_ char *node = expand(year, "$-kafka-0");
        sim_ask_restart(year->slip.sim, node, "too late");
        drop(year, zookeeper);
        drop(year, tenants);
        steps(year, "discard $-kafka-0; discard $-zookeeper-0");
        year->cluster = "c";
}

static void lose_host(Year *year) {
        Sim *sim = year->slip.sim;
        const char *node = sim_home_of(sim, "c-dual-1")->index > 0 ? "c-dual-1" : "c-dual-2";
        const SimMachine *lost = sim_home_of(sim, node);
        _cleanup_free_ char *text =
                mr_strf("lose-host %s & wait 60; replace-host %s", node, lost->name);
        _cleanup_free_ char *host = mr_strf("{kind: Host, metadata: {name: %s}}", lost->name);

        /* The zones go in turn, and the next machine must be in that of the lost one. */
        while (sim->n_machines % 3 != lost->index % 3)
                sim_machine_add(sim);
        steps(year, text);
        drop(year, host);
}

/* An observation of Kubernetes holds replaced objects until it begins anew, so each month ends at
 * the same point of that cycle. Simulated machines remember removed nodes, and have room for few.
 */
static void tidy_world(Sim *sim) {
        if (sim->kafka->kubernetes)
                sim_watch_begin_anew(sim->kafka->kubernetes->watch);
        for (size_t i = sim->n_nodes; i-- > 0;)
                if (!sim_home_of(sim, sim->nodes[i]->instance))
                        sim_node_remove(sim, sim->nodes[i]->instance);
}

/* These would grow by less than the slack of a measure. */
static void check_small_lists(Sim *sim) {
        const Tracked *cluster = cache_get(sim->engine->cache, "Kafka", "default", "c");
        _cleanup_(mr_tree_freep) MrTree *found = NULL;

        assert_true(store_remembered(sim->store, STORE_SERIAL, &found, NULL) >= 0);

        _cleanup_(mr_tree_freep) MrTree *serial =
                mr_json_parse(mr_tree_get_string(found, STORE_SERIAL));
        assert_true(tree_count(serial, "machines") <= N_HOSTS);
        assert_int_equal(mr_tree_size(cluster->planning->namespaces), 0);
}

static void live_month(Year *year) {
        Sim *sim = year->slip.sim;
        _cleanup_buf_ MrBuf before = {}, after = {};

        assert_true(sim_secret(sim, "c-cluster-ca", "ca.key", &before));
        change_tenants(year);
        change_pools(year);
        change_clusters(year);
        if (sim->n_machines > 0)
                lose_host(year);
        steps(year, "crash c-dual-0; days 20; days 9");
        tidy_world(sim);
        steps(year, "days 1");
        await(year, lasting, is_as_named);
        assert_true(sim_secret(sim, "c-cluster-ca", "ca.key", &after));
        CHECK(sim, !mr_streq(mr_buf_text(&before), mr_buf_text(&after)));
        while (!sim_is_quiet(sim))
                sim_run(sim, 100 * SIM_MSEC);
}

static void live_year(SimPlatform platform, size_t n_machines) {
        const SlipCluster world = {"year", platform, n_machines, ""};
        const int n_months = atoi(getenv("MILLRACE_MONTHS") ?: "12");
        Year year = {slip_set_up_empty(&world, 1), .cluster = "c"};
        Sim *sim = year.slip.sim;
        int64_t level[MR_ELEMENTS(measures)] = {};
        const char *grown = NULL;

        put(&year, lasting);
        for (year.month = 1; year.month <= n_months; year.month++) {
                live_month(&year);
                printf("month %2d:", year.month);
                for (size_t i = 0; i < MR_ELEMENTS(measures); i++) {
                        const int64_t n = measures[i].count(&year.slip);
                        printf("%s %" PRId64 " %s", i > 0 ? "," : "", n, measures[i].name);
                        level[i] = year.month <= 2 ? n : level[i];
                        grown = n > level[i] + measures[i].slack ? measures[i].name : grown;
                }
                printf("\n");
                (void) fflush(stdout);
        }
        assert_int_equal(sim->life, 1);
        check_small_lists(sim);
        slip_done(&year.slip);
        if (grown)
                fail_msg("the %s have grown", grown);
}

static void a_year_on_several_hosts_leaves_nothing(void **state _unused_) {
        live_year(SIM_HOSTS, N_HOSTS);
}

static void a_year_on_kubernetes_leaves_nothing(void **state _unused_) {
        live_year(SIM_KUBERNETES, 0);
}

static void each_measure_shows_a_leak_of_the_daemon_only(void **state _unused_) {
        Year year = {slip_set_up_empty(cluster_named("hosts-dual"), 1), .cluster = "c"};
        Sim *sim = year.slip.sim;
        int64_t before[MR_ELEMENTS(measures)];
        sd_event_source *timer = NULL;

        put(&year, kraft);
        for (size_t i = 0; i < MR_ELEMENTS(measures); i++)
                before[i] = measures[i].count(&year.slip);

        _cleanup_free_ char *text = mr_strf("%*s", 10000, "");
        const int64_t heap = count_heap(&year.slip);
        assert_true(heap > before[0] + measures[0].slack); /* nobody owns the text */
        mr_tree_set_string(sim->makers, "the simulator's", text);
        assert_true(count_heap(&year.slip) < heap + measures[0].slack);
        mr_tree_set_string(sim->engine->procedures.used_finishes, "the daemon's", text);
        assert_true(count_heap(&year.slip) > heap + measures[0].slack);

        const int fd = dup(STDERR_FILENO);
        assert_true(fd >= 0 && store_remember(sim->store, "leak", text, NULL) > 0);
        assert_true(sd_event_add_time(sim->event, &timer, CLOCK_MONOTONIC, UINT64_MAX, 0, NULL,
                                      NULL) >= 0);
        put(&year, TOPIC(OF("c", "leak"), ""));
        for (size_t i = 0; i < MR_ELEMENTS(measures); i++)
                if (measures[i].count(&year.slip) <= before[i] + measures[i].slack)
                        fail_msg("the %s show no leak", measures[i].name);
        sd_event_source_unref(timer);
        (void) close(fd);
        slip_done(&year.slip);
}

/* The simulated daemon has no files, so this list of standbys is a second one beside its own. */
static void a_former_standby_leaves_no_timer(void **state _unused_) {
        _cleanup_slip_ slip = slip_set_up_empty(cluster_named("machines-dual"), 1);
        const Engine *engine = slip.sim->engine;
        char folder[] = "/tmp/millrace-year-XXXXXX";
        _cleanup_free_ char *path = mr_strf("%s/" CONTROL_STANDBYS, mkdtemp(folder));
        _cleanup_(mr_tree_freep) MrTree *config = mr_tree_new_map();
        EngineArgs args = engine->args;
        const int64_t before = n_sources;
        FILE *file = fopen(path, "we");

        assert_non_null(file);
        fprintf(file, "{\"%s\": \"a key\"}", slip.sim->machines[1]->id);
        assert_int_equal(fclose(file), 0);
        mr_tree_set_string(config, "brain", folder);
        args.platform_config = config;
        args.state = folder;

        Standbys *standbys = standbys_new(&args, engine->cache, engine->observer, engine->queue,
                                          engine->review, engine->serial);
        standbys_load(standbys);
        assert_true(unlink(path) == 0 && rmdir(folder) == 0);
        assert_int_equal(n_sources, before + 1);
        standbys_load(standbys);
        assert_int_equal(n_sources, before);
        standbys_free(standbys);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(each_measure_shows_a_leak_of_the_daemon_only),
                cmocka_unit_test(a_year_on_several_hosts_leaves_nothing),
                cmocka_unit_test(a_year_on_kubernetes_leaves_nothing),
                cmocka_unit_test(a_former_standby_leaves_no_timer),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests(tests, NULL, NULL);
}
