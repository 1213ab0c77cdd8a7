#pragma once

/* Each kind of long work: how a user asks for it, what keeps it in its middle, and how far it is.
 * The last looks only at the simulated world. */

#include "crypto/certificate.h"
#include "pairs-clusters.h"

#define TICK (250 * SIM_MSEC)
#define PATIENCE_SEC 300

typedef enum Stage { NOT_BEGUN, UNDER_WAY, AWAITS_FINISH, DONE } Stage;

typedef struct Work {
        const char *name, *as_held; /* the second as in `holdsUp` of other work */
        Traits needs;
        void (*ask)(Sim *sim); /* NULL: no world plays it */
        Stage (*stage)(Sim *sim);
        void (*hold)(Sim *sim, bool holds); /* NULL: it waits for its finish */
        const char *words;                  /* that tell a user to wait for it */
} Work;

static Stage stage_of(size_t n_changed, size_t n) {
        return n_changed == 0 ? NOT_BEGUN : n_changed < n ? UNDER_WAY : DONE;
}

/* The nodes of a role that run with an option that contains `part`. Without a key, all of them. */
static size_t count(const Sim *sim, const char *role, const char *key, const char *part) {
        size_t n = 0;

        for (size_t i = 0; i < sim->n_nodes; i++) {
                const SimNode *node = sim->nodes[i];
                const char *value = key ? mr_tree_get_string(node->configs, key) : "";
                n += mr_streq(node->role, role) && value && strstr(value, part);
        }
        return n;
}

static bool has_zookeeper(const Sim *sim) {
        return count(sim, "zookeeper", NULL, "") > 0;
}

static void hold_node(Sim *sim, const char *node, bool holds) {
        if (holds)
                sim_hold(sim, node, "for the test");
        else
                sim_release(sim, node);
}

static void hold_broker(Sim *sim, bool holds) {
        hold_node(sim, sim->peer ? "c-p0-2" : "c-main-2", holds);
}

static void hold_member(Sim *sim, bool holds) {
        hold_node(sim, "c-zookeeper-0", holds);
}

/* Controllers of an adopted cluster need this first. */
static void secure_if_adopted(Sim *sim) {
        if (sim_origins_count(sim, "recorded") > 0)
                patch(sim, "spec: {inherited: {internalTraffic: mtls}}");
}

/* --- Moves */

static void scale_down(Sim *sim) {
        sim_patch(sim, "KafkaNodePool", "spare", "spec: {replicas: 0}");
}

static Stage stage_of_moves(Sim *sim) {
        size_t n_left = 0, n_moving = sim_count_moving(sim);

        MR_TREE_EACH_IN (partition, sim->replicas, "partitions")
                n_left += tree_has_number(mr_tree_get(partition, "on"), 3);
        for (int i = 0; sim->kafka && i < N_PARTITIONS; i++) {
                const SimAssignment *a = &sim_kafka_partition(sim, TOPIC, i)->assignment;
                n_left += sim_ids_has(&a->replicas, 3);
                n_moving += a->adding.n;
        }
        if (n_left == 0)
                return DONE;
        return n_moving > 0 || n_left < N_PARTITIONS * 3 / 4 ? UNDER_WAY : NOT_BEGUN;
}

static void hold_copies(Sim *sim, bool holds) {
        if (sim->kafka)
                sim->kafka->is_slow = holds;
        MR_TREE_EACH_IN (partition, sim->replicas, "partitions")
                mr_tree_set_int(partition, "bytes", holds ? INT64_C(1) << 36 : 1 << 20);
}

/* --- Migration and Adoption */

static void migrate(Sim *sim) {
        secure_if_adopted(sim);
        sim_apply(sim, POOL("controller", 1, "4", "controller"));
        annotate(sim, "strimzi.io/kraft", "migration");
}

static Stage stage_of_migration(Sim *sim) {
        if (!has_zookeeper(sim))
                return DONE;
        if (!sim_node(sim, "c-controller-4"))
                return NOT_BEGUN;
        return count(sim, "kafka", "process.roles", "") == count(sim, "kafka", NULL, "")
                       ? AWAITS_FINISH
                       : UNDER_WAY;
}

static void adopt(Sim *sim) {
        annotate(sim, "millrace.io/take-over", "start");
}

static Stage stage_of_adoption(Sim *sim) {
        const size_t n = sim_origins_count(sim, "taken");

        if (sim_origins_count(sim, "finished") > 0)
                return DONE;
        return n == 0                                   ? NOT_BEGUN
               : n < sim_origins_count(sim, "recorded") ? UNDER_WAY
                                                        : AWAITS_FINISH;
}

/* --- Upgrade, Voters and DynamicQuorum */

static const char *next_version(const Sim *sim) {
        return sim->kafka ? "4.4.0" : "3.9.2";
}

static void upgrade(Sim *sim) {
        _cleanup_free_ char *yaml = mr_strf("spec: {kafka: {version: %s}}", next_version(sim));

        patch(sim, yaml);
}

static Stage stage_of_upgrade(Sim *sim) {
        size_t n = 0;

        for (size_t i = 0; i < sim->n_nodes; i++)
                n += mr_streq(sim->nodes[i]->role, "kafka") &&
                     mr_streq(mr_tree_get_string(sim->nodes[i]->running, "version"),
                              next_version(sim));
        return stage_of(n, count(sim, "kafka", NULL, ""));
}

static void add_voters(Sim *sim) {
        secure_if_adopted(sim);
        sim_apply(sim, POOL("other", 3, "5-7", "controller"));
}

static Stage stage_of_voters(Sim *sim) {
        const size_t n = mr_tree_size(sim->kafka ? sim->kafka->clusters.items[0]->voters
                                                 : sim->voters),
                     before = sim->kafka ? 3 : 1;

        return stage_of(n > before ? n - before : 0, 3);
}

static void hold_voter(Sim *sim, bool holds) {
        hold_node(sim, "c-other-7", holds);
}

static void make_dynamic(Sim *sim) {
        secure_if_adopted(sim);
        annotate(sim, "millrace.io/quorum", "dynamic");
}

static Stage stage_of_quorum(Sim *sim) {
        if (!sim->kafka->clusters.items[0]->voters)
                return NOT_BEGUN;
        return count(sim, "kafka", "controller.quorum.bootstrap.servers", "") <
                               count(sim, "kafka", NULL, "")
                       ? UNDER_WAY
                       : DONE;
}

/* --- SecureTraffic, ZooKeeperSize and ZooKeeperTls */

/* The last roll closes the old listener of the controllers, and leaves that of the clients. */
static Stage stage_of_traffic(Sim *sim) {
        size_t n_done = 0;

        if (count(sim, "kafka", "listeners", "REPLICATION") == 0)
                return NOT_BEGUN;
        for (size_t i = 0; i < sim->n_nodes; i++)
                n_done +=
                        mr_streq(mr_tree_get_string(mr_tree_get(sim->nodes[i]->running, "settings"),
                                                    "inherited.traffic"),
                                 "mtls-only");
        return n_done < count(sim, "kafka", NULL, "") ? UNDER_WAY : DONE;
}

static size_t count_members_with(const Sim *sim, const char *key) {
        size_t n = 0;

        for (size_t i = 0; i < sim->n_nodes; i++)
                n += sim->nodes[i]->state == SIM_RUNNING &&
                     mr_tree_get(mr_tree_get(sim->nodes[i]->running, "settings"), key);
        return n;
}

static void add_member(Sim *sim) {
        patch(sim, "spec: {zookeeper: {replicas: 5}}");
}

/* After a migration no ensemble is left to change. */
static Stage stage_of_ensemble(Sim *sim) {
        if (!has_zookeeper(sim) || count_members_with(sim, "server.5") == 5)
                return DONE;
        return sim_node(sim, "c-zookeeper-3") ? UNDER_WAY : NOT_BEGUN;
}

static Stage stage_of_zookeeper_tls(Sim *sim) {
        const size_t n = count_members_with(sim, "secureClientPort");

        if (n == count(sim, "zookeeper", NULL, "") && count_members_with(sim, "clientPort") == 0)
                return DONE;
        return n > 0 ? UNDER_WAY : NOT_BEGUN;
}

/* --- CaKey */

static void replace_key(Sim *sim) {
        sim_apply(sim, "apiVersion: v1\nkind: Secret\nmetadata: {name: c-cluster-ca, annotations: "
                       "{strimzi.io/force-replace: 'true'}}\n");
}

/* Nodes with inherited listeners have no use for the CA, so the Secret that all trust counts. It
 * first has both CAs, and at last only the new one. */
static Stage stage_of_key(Sim *sim) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        _cleanup_certificate_facts_ CertificateFacts facts = {};
        _cleanup_buf_ MrBuf pem = {};

        if (!sim_secret(sim, "c-trustbundle", "cluster-ca.crt", &pem))
                return NOT_BEGUN;
        if (certificate_memo_briefs(sim->memo, mr_buf_text(&pem), arena).n > 1)
                return UNDER_WAY;
        assert_int_equal(certificate_facts_read(mr_buf_text(&pem), &facts, NULL), 0);
        return mr_ends_with(facts.common_name, "v0") ? NOT_BEGUN : DONE;
}

static void hold_key(Sim *sim, bool holds) {
        annotate(sim, "millrace.io/ca-grace-period", holds ? "wait" : "'0'");
}

/* In the order of `works`. */
enum { MOVES, MIGRATION, ADOPTION, TAKE_OVER, HAND_BACK, UPGRADE, VOTING };

#define OPERATOR "a change of operator"
#define TRUST "new CA keys and internal listeners"

static const Work works[] = {
        {"Moves", "moves of replicas", SPARE, scale_down, stage_of_moves, hold_copies,
         "scale-down|move of replicas"},
        {"Migration", "a migration", ZOOKEEPER, migrate, stage_of_migration, NULL, "[Mm]igration"},
        {"Adoption", OPERATOR, ADOPTED, adopt, stage_of_adoption, NULL, "adoption"},
        {"TakeOver", OPERATOR},
        {"HandBack", OPERATOR, PODS},
        {"Upgrade", "upgrades", 0, upgrade, stage_of_upgrade, hold_broker, "upgrade"},
        {"Voters", "changes of voters", 0, add_voters, stage_of_voters, hold_voter},
        {"DynamicQuorum", "a dynamic quorum", STATIC, make_dynamic, stage_of_quorum, hold_broker},
        {"SecureTraffic", TRUST, ADOPTED, secure_if_adopted, stage_of_traffic, hold_broker,
         "TLS|mtls"},
        {"ZooKeeperSize", "changes of voters", ZOOKEEPER, add_member, stage_of_ensemble,
         hold_member, "ZooKeeper.* size"},
        {"ZooKeeperTls", TRUST, ZOOKEEPER | ADOPTED, secure_if_adopted, stage_of_zookeeper_tls,
         hold_member, "TLS|mtls"},
        {"CaKey", TRUST, 0, replace_key, stage_of_key, hold_key},
        {"HandOver", OPERATOR},
        {"TakeBack", OPERATOR},
        {"Join", OPERATOR},
        {"Stop"},
};

/* --- what a user does with any of them */

static void request(Sim *sim, const char *verb) {
        annotate(sim, "millrace.io/procedure", verb);
}

static void hold(Sim *sim, const Work *work, bool holds) {
        if (work->hold)
                work->hold(sim, holds);
}

static void reach(Sim *sim, const Work *work, Stage stage) {
        static const char *const verbs[] = {"go back", "begin", "reach its last step", "end"};
        const uint64_t limit = sim->now + PATIENCE_SEC * SIM_SEC;
        _cleanup_free_ char *what = mr_strf("%s does not %s", work->name, verbs[stage]);
        bool is_there = false;

        for (; !is_there && sim->now < limit && !sim->violation; sim_run(sim, is_there ? 0 : TICK))
                is_there =
                        stage == NOT_BEGUN ? work->stage(sim) == stage : work->stage(sim) >= stage;
        expect(sim, is_there, what);
}

static void complete(Sim *sim, const Work *work) {
        reach(sim, work, AWAITS_FINISH);
        if (work->stage(sim) == AWAITS_FINISH)
                request(sim, "finish");
        reach(sim, work, DONE);
}
