/* The names in a listener's own certificate, and what depends on a listener during a roll. */

#include "tenant-cluster.h"

#include "base/clock.h"
#include "kafka/trees.h"
#include "several-hosts.h"
#include "sim/slips/slips.h"
#include "sim/world/messages/objects.h"
#include "sim/world/replicas.h"
#include "sim/world/tls.h"
#include "unit/crypto/pki.h"

#define NAMES "ListenerCertificateNames"
#define THREE_HOSTS "subjectAltName=DNS:h1.example.com,DNS:h2.example.com,DNS:h3.example.com"
#define MORE_BROKERS                                                                               \
        "apiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\nmetadata: {name: b, labels: "       \
        "{strimzi.io/cluster: c}}\nspec: {replicas: 1, roles: [broker], " STORAGE "}\n"

static void settle(Sim *sim) {
        sim_run(sim, 2 * SIM_SEC);
        must_settle(sim, 900);
        sim_run(sim, 2 * SIM_SEC);
        if (sim->violation)
                fail_msg("%s", sim->violation);
}

static const char *warning(Sim *sim, const char *kind, const char *name, const char *reason) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, kind, name);

        return text_at(mr_tree_element(mr_tree_get(status, "conditions"), "reason", reason),
                       "message");
}

static const char *previewed(Sim *sim, const char *yaml, const char *reason) {
        _cleanup_(mr_tree_freep) MrTree *all = sim_preview(sim, yaml);
        const MrTree *one = mr_tree_element(all, "resource", "Kafka/default/c");

        return text_at(mr_tree_element(mr_tree_get(one, "warnings"), "reason", reason), "message");
}

static void supply(Sim *sim, const char *names) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        Pki pki = {arena, now_realtime_sec()};
        Pem pair = pki_make(&pki, (PkiOrder){"own", NULL, names});

        sim_apply(sim, pki_secret(&pki, "own", "crt", pair.crt, "key", pair.key));
}

static Sim *start_with(const char *patch) {
        Sim *sim = sim_new(3);

        start_hosts(sim, 3, false);
        supply(sim, THREE_HOSTS);
        apply_spec(sim, &(Spec){COMBINED, .voters = 3});
        sim_patch(sim, "Kafka", "c", patch);
        settle(sim);
        return sim;
}

#define OWN(configuration)                                                                         \
        "spec: {kafka: {listeners: [{name: own, port: 9093, type: internal, tls: true, "           \
        "configuration: {brokerCertChainAndKey: {secretName: own, certificate: crt, "              \
        "key: key}" configuration "}}]}}"
#define NEW_NAMES "subjectAltName=DNS:*.new.example.com"

static void a_host_that_the_certificate_lacks_is_named_and_blocks_nothing(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = start_with(OWN(""));
        const char *lack = "lacks h4.example.com (c-b-3), so";

        sim_add_topic(sim, (SimTopic){"orders", 12, 2, 1 << 20});
        sim_machine_enrol(sim, sim_machine_add(sim));
        settle(sim);
        assert_string_equal(warning(sim, "Kafka", "c", NAMES), "");
        assert_has(previewed(sim, MORE_BROKERS, NAMES), lack);
        sim_apply(sim, MORE_BROKERS);
        put(sim, "KafkaRebalance", "to", "mode: add-brokers, brokers: [3]");
        settle(sim);
        assert_ready(sim, "Kafka", "c");
        assert_has(warning(sim, "Kafka", "c", NAMES), lack);
        assert_has(warning(sim, "KafkaRebalance", "to", NAMES), lack);

        sim_patch(sim, "KafkaRebalance", "to", ANNOTATION("strimzi.io/rebalance", "approve"));
        settle(sim);
        assert_ready(sim, "KafkaRebalance", "to");
        put(sim, "KafkaRebalance", "away", "mode: remove-brokers, brokers: [3]");
        settle(sim);
        assert_has(stored(sim, "KafkaRebalance", "away", "status.proposal.moves"), "orders");
        assert_string_equal(warning(sim, "KafkaRebalance", "away", NAMES), "");

        supply(sim, THREE_HOSTS ",DNS:h4.example.com");
        settle(sim);
        assert_string_equal(warning(sim, "Kafka", "c", NAMES), "");
}

static const char *setting_of(const SimNode *node, const char *key) {
        return mr_tree_get_string(mr_tree_get(node->running, "settings"), key) ?: "";
}

static const char *presented_by(const SimNode *node) {
        return strstr(mr_tree_get_string(node->loaded, "listener-own-9093.pem") ?: "",
                      "-----BEGIN CERTIFICATE");
}

/* A new client trusts what the status publishes, and verifies the name that a broker advertises. */
static void assert_verified_for(Sim *sim, int sec) {
        for (int i = 0; i < sec; i++) {
                sim_run(sim, SIM_SEC);
                _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
                _cleanup_buf_ MrBuf trusted = {};
                MR_TREE_EACH (pem, mr_tree_find(status, "listeners[0].certificates", false))
                        mr_buf_puts(&trusted, mr_tree_string(pem));
                for (size_t k = 0; k < sim->n_nodes; k++) {
                        const char *pem = presented_by(sim->nodes[k]),
                                   *own = strstr(setting_of(sim->nodes[k], "advertised.listeners"),
                                                 "OWN-9093://");
                        if (!pem || !own)
                                continue;
                        own += strlen("OWN-9093://");
                        _cleanup_free_ char *host = mr_strndup(own, strcspn(own, ":")),
                                            *middle = mr_strndup(pem + 100, 200);
                        assert_true(sim_tls_has_name(pem, host));
                        assert_non_null(strstr(mr_buf_text(&trusted), middle));
                }
        }
}

static void assert_all_present(Sim *sim, const char *name) {
        for (size_t i = 0; i < sim->n_nodes; i++)
                assert_true(sim_tls_has_name(presented_by(sim->nodes[i]), name));
}

static void a_broker_gets_a_certificate_for_new_names_with_those_names(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = start_with(OWN(""));

        supply(sim, NEW_NAMES);
        assert_verified_for(sim, 20);
        sim_crash(sim);
        assert_verified_for(sim, 20);
        assert_has(stored(sim, "Kafka", "c", "status.conditions[Ready].message"),
                   "which the new certificate lacks");
        sim->has_cause_to_restart = true;
        sim_patch(sim, "Kafka", "c", OWN(", advertisedHostTemplate: 'b{nodeId}.new.example.com'"));
        assert_verified_for(sim, 200);
        settle(sim);
        assert_all_present(sim, "b0.new.example.com");
        assert_string_equal(stored(sim, "Kafka", "c", "status.listeners[0].certificates[1]"), "");
}

static void a_restart_on_request_loads_a_certificate_without_the_name(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = start_with(OWN(""));

        supply(sim, NEW_NAMES);
        sim_run(sim, 20 * SIM_SEC);
        sim->has_cause_to_restart = true;
        sim_patch(sim, "Kafka", "c", ANNOTATION("strimzi.io/manual-rolling-update", "true"));
        settle(sim);
        assert_all_present(sim, "b0.new.example.com");

        /* These clients verify no names, so the next renewal takes nothing from them. */
        const int pid = sim->nodes[0]->pid;
        supply(sim, "subjectAltName=DNS:other.example.com");
        settle(sim);
        assert_all_present(sim, "other.example.com");
        assert_int_equal(sim->nodes[0]->pid, pid);
}

#define PLAIN(port) "{name: p" port ", port: " port ", type: internal, tls: false}"
#define CONNECT(port)                                                                              \
        "{apiVersion: kafka.strimzi.io/v1, kind: KafkaConnect, metadata: {name: w}, spec: "        \
        "{replicas: 1, version: 4.3.1, bootstrapServers: 'c-kafka-bootstrap:" port "'}}"

static void a_worker_moves_to_a_new_listener_when_all_brokers_have_it(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim =
                start_with("spec: {kafka: {listeners: [" PLAIN("9092") "]}}");
        const char *added = "spec: {kafka: {listeners: [" PLAIN("9092") ", " PLAIN("9097") "]}}";

        sim_apply(sim, CONNECT("9092"));
        settle(sim);
        const SimNode *worker = sim_node(sim, "w-connect-0");
        const int pid = worker->pid;
        sim->has_cause_to_restart = true;
        sim->n_muted++; /* the rules would count the worker as a node of the Kafka */
        sim_patch(sim, "Kafka", "c", added);
        sim_apply(sim, CONNECT("9097"));
        for (int sec = 0; worker->pid == pid && worker->running; sec++) {
                sim_run(sim, SIM_SEC);
                assert_true(sec < 900);
        }
        for (size_t i = 0; i < sim->n_nodes; i++)
                if (sim->nodes[i] != worker && sim->nodes[i]->running)
                        assert_has(setting_of(sim->nodes[i], "listeners"), "P9097-9097");
        settle(sim);
        assert_string_equal(setting_of(worker, "bootstrap.servers"), "c-kafka-bootstrap:9097");
}

#define MAIN(port) "{name: main, port: " port ", type: internal, tls: false}"

static int count_brokers_with(const Sim *sim, const char *port) {
        int n = 0;

        for (size_t i = 0; i < sim->n_nodes; i++)
                n += !!strstr(setting_of(sim->nodes[i], "listeners"), port);
        if (!sim->kafka)
                return n;
        RUNNING_EACH (process, sim->kafka)
                n += !!strstr(mr_tree_get_string(process->file, "listeners") ?: "", port);
        return n;
}

/* Names the worker's process or pod. "": there is none. */
static const char *worker_of(Sim *sim, MrArena *arena) {
        const SimNode *node = sim_node(sim, "w-connect-0") ?: sim_node(sim, "w-mirrormaker2-0");

        if (node)
                return node->running ? mr_arena_strf(arena, "%d", node->pid) : "";
        MR_TREE_EACH (pod, objects_of(sim->kafka, POD))
                if (mr_starts_with(text_at(pod, "metadata.name"), "w-"))
                        return mr_arena_strdup(arena, text_at(pod, "metadata.uid"));
        return "";
}

static void rest(Sim *sim) {
        if (sim->kafka)
                (void) slip_calm(sim, false);
        else
                settle(sim);
}

/* One commit removes the worker's listener, and gives its next one another port. */
static void follow_to_new_port(Sim *sim) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();

        sim->has_cause_to_restart = true;
        sim->n_muted++; /* the rules would count the worker as a node of the Kafka */
        sim_patch(sim, "Kafka", "c",
                  "spec: {kafka: {listeners: [" PLAIN("9096") ", " MAIN("9097") "]}}");
        rest(sim);
        sim_apply(sim, CONNECT("9096"));
        rest(sim);
        const char *first = worker_of(sim, arena), *next = first;
        assert_string_not_equal(first, "");
        sim_patch(sim, "Kafka", "c", "spec: {kafka: {listeners: [" MAIN("9098") "]}}");
        sim_apply(sim, CONNECT("9098"));
        for (int i = 0; !*next || mr_streq(next, first); i++) {
                sim_run(sim, 100 * SIM_MSEC);
                next = worker_of(sim, arena);
                assert_true(i < 9000);
        }
        assert_true(count_brokers_with(sim, "P9096-") > 0);
        assert_true(sim->kafka || count_brokers_with(sim, "P9096-") < 3);
        rest(sim);
        assert_string_equal(worker_of(sim, arena), next);
}

static void a_worker_on_a_host_follows_a_listener_to_its_new_port(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = start_with("{}");

        follow_to_new_port(sim);
}

static void a_worker_in_a_pod_follows_a_listener_to_its_new_port(void **state _unused_) {
        Slip slip = slip_set_up(slip_cluster("pods-dual"), 1);

        follow_to_new_port(slip.sim);
        slip_done(&slip);
}

#define MIRROR(source, target)                                                                     \
        "{apiVersion: kafka.strimzi.io/v1, kind: KafkaMirrorMaker2, metadata: {name: w}, spec: "   \
        "{replicas: 2, version: 4.3.1, target: {alias: b, " target "}, mirrors: [{source: "        \
        "{alias: a, " source "}, sourceConnector: {}}]}}"
#define AT(servers) "bootstrapServers: '" servers "'"
#define FAR AT("far:1")
#define OLD_PORT AT("c-kafka-bootstrap:9096")
#define NEW_PORT AT("c-kafka-bootstrap:9097")
#define TRUSTS                                                                                     \
        ", tls: {trustedCertificates: [{secretName: c-cluster-ca-cert, certificate: ca.crt}]}"
#define ONE_LISTENER "spec: {kafka: {listeners: [" PLAIN("9096") "]}}"
#define TWO_LISTENERS(tls)                                                                         \
        "spec: {kafka: {listeners: [" PLAIN("9096") ", {name: next, port: 9097, type: internal, "  \
                                                    "tls: " tls "}]}}"

typedef struct Move {
        const char *before, *after; /* the mirror */
        const char *listeners;
        bool arrives_first; /* the mirror does */
} Move;

static bool has_moved(Sim *sim) {
        const MrTree *connector = sim_entity(sim, "Connector", "a->b.MirrorSourceConnector");
        _cleanup_buf_ MrBuf text = {};

        assert_non_null(connector);
        mr_json_write(connector, 0, &text);
        return strstr(text.data, ":9097");
}

static bool awaits(Sim *sim, const char *words) {
        return strstr(stored(sim, "KafkaMirrorMaker2", "w", "status.conditions[Ready].message"),
                      words);
}

static void move_mirror(Sim *sim, Move move) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();

        sim->has_cause_to_restart = true;
        sim->n_muted++; /* the rules would count the worker as a node of the Kafka */
        sim_patch(sim, "Kafka", "c", ONE_LISTENER);
        rest(sim);
        sim_apply(sim, move.before);
        sim_run(sim, 30 * SIM_SEC);
        const char *first = worker_of(sim, arena);
        assert_string_not_equal(first, "");
        if (move.arrives_first) {
                sim_apply(sim, move.after);
                sim_run(sim, 20 * SIM_SEC);
                assert_false(has_moved(sim));
                assert_true(awaits(sim, "9097"));
        }
        sim_patch(sim, "Kafka", "c", move.listeners);
        sim_apply(sim, move.after);
        bool is_named = false;
        /* The last broker serves neither listener once its restart begins. */
        for (int i = 0; count_brokers_with(sim, "NEXT-9097") < 2; i++) {
                assert_false(has_moved(sim));
                assert_string_equal(worker_of(sim, arena), first);
                is_named = is_named || awaits(sim, "first restarts with the listener on port 9097");
                sim_run(sim, 100 * SIM_MSEC);
                assert_true(i < 9000);
        }
        assert_true(is_named);
        for (int i = 0; !has_moved(sim); i++) {
                sim_run(sim, 100 * SIM_MSEC);
                assert_true(i < 9000);
        }
}

static void move_on_hosts(Move move) {
        _cleanup_(sim_freep) Sim *sim = start_with("{}");

        move_mirror(sim, move);
}

static void move_in_pods(Move move) {
        Slip slip = slip_set_up(slip_cluster("pods-dual"), 1);

        move_mirror(slip.sim, move);
        slip_done(&slip);
}

static void a_mirror_keeps_its_workers_until_its_target_has_the_listener(void **state _unused_) {
        move_on_hosts((Move){MIRROR(FAR, OLD_PORT), MIRROR(FAR, NEW_PORT), TWO_LISTENERS("false")});
}

static void a_mirror_that_arrives_before_its_listener_waits_for_it(void **state _unused_) {
        const Move source = {MIRROR(OLD_PORT, FAR), MIRROR(NEW_PORT, FAR), TWO_LISTENERS("false"),
                             .arrives_first = true},
                   target = {MIRROR(FAR, OLD_PORT), MIRROR(FAR, NEW_PORT), TWO_LISTENERS("false"),
                             .arrives_first = true};

        move_in_pods(source);
        move_in_pods(target);
}

static void a_mirror_waits_for_a_listener_at_the_address_of_a_broker(void **state _unused_) {
        move_on_hosts((Move){MIRROR(AT("h1.example.com:9096"), FAR),
                             MIRROR(AT("h1.example.com:9097"), FAR), TWO_LISTENERS("false")});
}

static bool has_loaded(const SimNode *node, const char *prefix) {
        for (size_t i = 0; i < mr_tree_size(node->loaded); i++)
                if (mr_starts_with(mr_tree_key(node->loaded, i), prefix))
                        return true;
        return false;
}

static void a_connector_names_a_file_only_when_its_workers_have_it(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = start_with("{}");

        move_mirror(sim, (Move){MIRROR(OLD_PORT, FAR), MIRROR(NEW_PORT TRUSTS, FAR),
                                TWO_LISTENERS("true")});
        for (size_t i = 0; i < sim->n_nodes; i++)
                if (mr_streq(sim->nodes[i]->role, "connect") && sim->nodes[i]->loaded)
                        assert_true(has_loaded(sim->nodes[i], "trusted-"));
}

/* The keytab has only its version and the hosts h1 to h3.example.com. */
static void a_host_that_the_keytab_lacks_is_named(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = start_with("{}");

        sim->has_cause_to_restart = true;
        sim_machine_enrol(sim, sim_machine_add(sim));
        sim_apply(sim, "apiVersion: v1\nkind: Secret\nmetadata: {name: k}\ndata: {keytab: "
                       "BQIADmgxLmV4YW1wbGUuY29tAA5oMi5leGFtcGxlLmNvbQAOaDMuZXhhbXBsZS5jb20=}");
        sim_patch(sim, "Kafka", "c",
                  "spec: {kafka: {listeners: [{name: k, port: 9097, type: internal, tls: false, "
                  "authentication: {type: custom, sasl: true, listenerConfig: "
                  "{gssapi.sasl.jaas.config: 'Module required keyTab=\"/mnt/k/keytab\";'}}}], "
                  "template: {pod: {volumes: [{name: k, secret: {secretName: k}}]}, "
                  "kafkaContainer: {volumeMounts: [{name: k, mountPath: /mnt/k}]}}}}");
        settle(sim);
        assert_string_equal(warning(sim, "Kafka", "c", "KerberosNames"), "");
        assert_non_null(strstr(previewed(sim, MORE_BROKERS, "KerberosNames"), "h4.example.com"));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_host_that_the_certificate_lacks_is_named_and_blocks_nothing),
                cmocka_unit_test(a_broker_gets_a_certificate_for_new_names_with_those_names),
                cmocka_unit_test(a_restart_on_request_loads_a_certificate_without_the_name),
                cmocka_unit_test(a_worker_moves_to_a_new_listener_when_all_brokers_have_it),
                cmocka_unit_test(a_worker_on_a_host_follows_a_listener_to_its_new_port),
                cmocka_unit_test(a_worker_in_a_pod_follows_a_listener_to_its_new_port),
                cmocka_unit_test(a_mirror_keeps_its_workers_until_its_target_has_the_listener),
                cmocka_unit_test(a_mirror_that_arrives_before_its_listener_waits_for_it),
                cmocka_unit_test(a_mirror_waits_for_a_listener_at_the_address_of_a_broker),
                cmocka_unit_test(a_connector_names_a_file_only_when_its_workers_have_it),
                cmocka_unit_test(a_host_that_the_keytab_lacks_is_named),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
