/* Crosses each guard of the engine with a pause, a review, a missing file, a deletion and a
 * preview. None of these may let through what the guard holds back. The guard's way out must work
 * afterwards, and must wait for the end of a pause or a review. */

#include "approvals.h"
#include "teams.h"

#include "base/clock.h"
#include "engine/plan/guards.h"
#include "model/file-grace.h"
#include "several-hosts.h"
#include "sim/world/replicas.h"
#include "store/recovery.h"

#define CLUSTER "Kafka", "c"
#define HEAP(size) "spec: {kafka: {jvmOptions: {'-Xmx': " size "}}}"
#define PAUSE "strimzi.io/pause-reconciliation"
#define REVERSIBLE "metadata.annotations[\"millrace.io/reversible\"]"

static void run(Sim *sim) {
        sim_run(sim, 40 * SIM_SEC);
}

static void begin_grace(Sim *sim, const char *kind, const char *name) {
        _cleanup_free_ char *key = mr_resource_key(kind, "default", name);

        assert_true(store_begin_grace(sim->store, key, now_realtime_sec() + 86400,
                                      !mr_streq(kind, "Kafka"), NULL) >= 0);
}

/* The daemon gets a state whose spec differs from what runs. */
static void restore_with(Sim *sim, const char *patch) {
        sim_stop(sim);
        sim_patch(sim, CLUSTER, patch);
        assert_true(store_mark_restored(sim->store, 1, NULL) >= 0);
        sim_start(sim);
}

static void accept_reviews(Sim *sim) {
        _cleanup_(mr_tree_freep) MrTree *review = NULL, *answer = NULL, *keys = mr_tree_new_list();

        assert_int_equal(sim_review(sim, NULL, &review), 0);
        const MrTree *items = mr_tree_get(review, "items");
        for (size_t i = 0; i < mr_tree_size(items); i++)
                mr_tree_append(keys, mr_tree_copy(mr_tree_get(mr_tree_at(items, i), "resource")));
        assert_int_equal(sim_review(sim, keys, &answer), 0);
}

static bool any_broker_runs(Sim *sim, const char *text) {
        _cleanup_buf_ MrBuf json = {};

        for (size_t i = 0; i < sim->n_nodes; i++)
                if (sim->nodes[i]->running)
                        mr_json_write(sim->nodes[i]->running, 0, &json);
        return strstr(mr_buf_text(&json), text);
}

/* --- what each guard holds back */

static void lack_an_input(Sim *sim) {
        sim_patch(sim, CLUSTER,
                  "spec: {kafka: {config: {auto.create.topics.enable: false}, logging: {type: "
                  "external, valueFrom: {configMapKeyRef: {name: log, key: k}}}}}");
        sim_apply(sim, "{apiVersion: v1, kind: Secret, metadata: {name: c-cluster-ca, "
                       "annotations: {strimzi.io/force-renew: 'true'}}}");
}

static void supply_the_input(Sim *sim) {
        sim_apply(sim, "{apiVersion: v1, kind: ConfigMap, metadata: {name: log}, data: {k: "
                       "'log4j.rootLogger=INFO'}}");
}

static bool runs_the_edit(Sim *sim) {
        return any_broker_runs(sim, "auto.create.topics.enable");
}

static void restore_an_old_spec(Sim *sim) {
        restore_with(sim, "spec: {kafka: {config: {auto.create.topics.enable: false}}}");
}

static void lose_a_topics_file(Sim *sim) {
        put(sim, TOPIC, "t", "");
        run(sim);
        begin_grace(sim, TOPIC, "t");
}

static void delete_the_topic(Sim *sim) {
        if (sim_is_stored(sim, TOPIC, "t"))
                sim_delete(sim, TOPIC, "t");
}

static bool lacks_the_topic(Sim *sim) {
        return !sim_entity(sim, "Topic", "t");
}

static bool lacks_status(const MrPlatform *platform _unused_, const char *kind,
                         const char *ns _unused_, const char *name _unused_) {
        return !mr_streq(kind, "Kafka");
}

static void scale_down_unsaved(Sim *sim) {
        sim_add_topic(sim, (SimTopic){"single", 4, 1, 1 << 20});
        sim_run(sim, 61 * SIM_SEC);
        sim->ops.has_status = lacks_status;
        sim_patch(sim, CLUSTER, "spec: {kafka: {replicas: 1}}");
}

static void save_statuses(Sim *sim) {
        sim->ops.has_status = NULL;
}

static bool has_moved_data(Sim *sim) {
        return mr_tree_get_int(sim->replicas, "started", 0) > 0;
}

static void upgrade_while_reversible(Sim *sim) {
        _cleanup_free_ char *patch = mr_strf("{metadata: {annotations: {millrace.io/reversible: "
                                             "'%s'}}, spec: {kafka: {version: 3.9.2}}}",
                                             stored(sim, CLUSTER, "metadata.uid"));

        sim_patch(sim, CLUSTER, patch);
}

static bool is_upgraded_and_reversible(Sim *sim) {
        return any_broker_runs(sim, "3.9.2") && *stored(sim, CLUSTER, REVERSIBLE);
}

static void break_a_broker(Sim *sim) {
        sim_node(sim, "c-kafka-1")->is_broken = true;
        sim_node_down(sim, sim_node(sim, "c-kafka-1"), SIM_FAILED);
        sim->n_actions = 0;
}

static bool starts_all_the_time(Sim *sim) {
        return sim->n_actions > 40;
}

/* A new daemon plans the cluster before its users. */
static void turn_acls_on(Sim *sim) {
        sim_apply(sim, SPEC("512m") "  entityOperator: {userOperator: {}}\n");
        put(sim, USER, "bob", SCRAM ACLS("{resource: {type: topic, name: t}, operations: [Read]}"));
        sim_run(sim, 120 * SIM_SEC);
        sim_stop(sim);
        sim_patch(sim, CLUSTER, "spec: {kafka: {authorization: {type: simple}}}");
        sim_start(sim);
}

static bool refuses_the_user(Sim *sim) {
        return any_broker_runs(sim, "authorizer.class.name") && !any_broker_runs(sim, "User:bob") &&
               !sim_entity(sim, "ACL", "User:bob");
}

static void add_strays(Sim *sim) {
        sim_patch(sim, CLUSTER, ANNOTATION("millrace.io/stray-users", "prune"));
        for (char name[] = "a"; *name < 'f'; (*name)++)
                sim_put_entity(sim, "Password", name, mr_tree_new_map());
}

static void approve_pruning(Sim *sim) {
        (void) sim_approve(sim, CLUSTER, "Prune");
}

static bool has_pruned(Sim *sim) {
        return !sim_entity(sim, "Password", "a");
}

static void tighten_a_team(Sim *sim) {
        annotate_cluster(sim, "millrace.io/namespaces", "shop");
        apply(sim, USER "/shop/shop.a",
              SCRAM ACLS("{resource: {type: topic, name: '*'}, operations: [Read]}"));
        set_rules(sim, "shop: {prefixes: [shop.]}");
}

static void approve_excess(Sim *sim) {
        (void) sim_approve(sim, CLUSTER, "TeamRule");
}

static bool has_revoked(Sim *sim) {
        return !strstr(in_kafka(sim, "ACL", "User:shop.a", "rules"), "Read");
}

static void delete_an_imported_topic(Sim *sim) {
        put(sim, TOPIC, "t", "");
        sim_patch(sim, TOPIC, "t", "metadata: {labels: {millrace.io/imported: 'true'}}");
        run(sim);
        sim_delete(sim, TOPIC, "t");
}

static void approve_deletion(Sim *sim) {
        (void) sim_approve(sim, TOPIC, "t", "DeleteInCluster");
}

/* A host knows the foreign Secret at once. scenarios/deletions.sh has one that only the API server
 * knows. */
static void take_a_users_secret_name(Sim *sim) {
        sim_put_entity(sim, "ACL", "User:ann", tree_of("rules: []"));
        sim_apply(sim, "{apiVersion: v1, kind: Secret, metadata: {name: ann}, stringData: {a: b}}");
        put(sim, USER, "ann", SCRAM ACLS("{resource: {type: topic, name: t}, operations: [Read]}"));
}

static void free_the_name(Sim *sim) {
        if (*stored(sim, "Secret", "ann", "metadata.name"))
                (void) store_delete(sim->store, "Secret", "default", "ann", NULL);
}

static bool has_granted(Sim *sim) {
        return strstr(in_kafka(sim, "ACL", "User:ann", "rules"), "Read");
}

static void create_with_a_late_broker(Sim *sim) {
        sim_need_node(sim, "c-kafka-1", "kafka")->is_broken = true;
        sim_apply(sim, SPEC("512m") "  entityOperator: {topicOperator: {}}\n");
        put(sim, TOPIC, "t", "partitions: 1, replicas: 1");
}

static void mend_the_broker(Sim *sim) {
        sim_node(sim, "c-kafka-1")->is_broken = false;
}

static bool has_the_topic(Sim *sim) {
        return sim_entity(sim, "Topic", "t");
}

static void lose_a_held_host(Sim *sim) {
        sim_stop(sim);
        start_hosts(sim, 3, false);
        apply_spec(sim, &(Spec){ZOOKEEPER, 3, 3});
        must_settle(sim, 300);
        sim_machine_enrol(sim, sim_machine_add(sim));
        sim_patch(sim, "Host", "h4",
                  "{spec: {spareAfter: 1s}, metadata: {labels: {topology.kubernetes.io/zone: b}}}");
        sim_hold(sim, "c-kafka-1", "its disk is checked");
        sim->machines[1]->is_replaced = true;
        sim_machine_power(sim, sim->machines[1], false);
        run(sim);
}

static void release_the_node(Sim *sim) {
        sim_release(sim, "c-kafka-1");
}

static bool has_replaced(Sim *sim) {
        return *stored(sim, "Host", "h4", "spec.replaces");
}

typedef void (*Action)(Sim *sim);

typedef struct Held {
        const char *guard;
        const char *kind, *name; /* whose plan is held */
        Action arrange;
        bool (*has_happened)(Sim *sim);
        Action way_out;       /* NULL: the guard only delays */
        const char *ended_by; /* the mode that is its way out, too; may be NULL */
        bool is_new;          /* there is no cluster before */
} Held;

static const Held cases[] = {
        {"renewals only", CLUSTER, lack_an_input, runs_the_edit, supply_the_input},
        {"data and keys", TOPIC, "t", lose_a_topics_file, lacks_the_topic, delete_the_topic,
         "deletion"},
        {"review", CLUSTER, restore_an_old_spec, runs_the_edit, accept_reviews},
        {"procedure", CLUSTER, scale_down_unsaved, has_moved_data, save_statuses},
        {"spare", CLUSTER, lose_a_held_host, has_replaced, release_the_node, .is_new = true},
        {"way back", CLUSTER, upgrade_while_reversible, is_upgraded_and_reversible},
        {"repeats", CLUSTER, break_a_broker, starts_all_the_time},
        {"tenants first", CLUSTER, turn_acls_on, refuses_the_user, .is_new = true},
        {"pruning", CLUSTER, add_strays, has_pruned, approve_pruning},
        {"teams", CLUSTER, tighten_a_team, has_revoked, approve_excess},
        {"deletions", TOPIC, "t", delete_an_imported_topic, lacks_the_topic, approve_deletion},
        {"secret first", USER, "ann", take_a_users_secret_name, has_granted, free_the_name},
        {"new cluster", TOPIC, "t", create_with_a_late_broker, has_the_topic, mend_the_broker,
         .is_new = true},
};

/* --- the modes */

static void pause_it(Sim *sim, const Held *held) {
        sim_patch(sim, held->kind, held->name, "metadata: {annotations: {" PAUSE ": 'true'}}");
}

static void resume_it(Sim *sim, const Held *held) {
        if (sim_is_stored(sim, held->kind, held->name))
                sim_patch(sim, held->kind, held->name,
                          "metadata: {annotations: {" PAUSE ": null}}");
}

static void open_review(Sim *sim, const Held *held _unused_) {
        restore_with(sim, HEAP("640m"));
}

static void close_review(Sim *sim, const Held *held _unused_) {
        accept_reviews(sim);
}

static void remove_file(Sim *sim, const Held *held) {
        begin_grace(sim, held->kind, held->name);
}

static void delete_it(Sim *sim, const Held *held) {
        sim->in_deletion = true;
        sim_delete(sim, held->kind, held->name);
}

static void preview_it(Sim *sim, const Held *held) {
        _cleanup_resource_ StoreResource resource = {};
        _cleanup_buf_ MrBuf json = {};

        assert_true(store_get(sim->store, held->kind, "default", held->name, &resource, NULL) >= 0);
        mr_json_write(resource.tree, 0, &json);
        /* A resource that is being deleted takes no edit. */
        mr_tree_free(sim_preview(sim, resource.is_deleting && !file_grace_end(resource.tree)
                                              ? SPEC("640m")
                                              : mr_buf_text(&json)));
}

typedef struct Mode {
        const char *name;
        void (*enter)(Sim *sim, const Held *held);
        void (*leave)(Sim *sim, const Held *held); /* NULL: it does not stop the daemon */
        bool is_final;                             /* no way out is tried afterwards */
} Mode;

static const Mode modes[] = {
        {"pause", pause_it, resume_it},
        {"review", open_review, close_review},
        {"missing file", remove_file, .is_final = true},
        {"deletion", delete_it, .is_final = true},
        {"preview", preview_it},
};

/* --- the crossing */

/* The entities of a deleted cluster go with its nodes. */
static bool happens(Sim *sim, const Held *held, int sec) {
        for (int i = 0; i < sec && sim_is_stored(sim, CLUSTER); i++) {
                if (held->has_happened(sim))
                        return true;
                sim_run(sim, SIM_SEC);
        }
        return false;
}

/* A pause does not hold a deletion, and the way out of a review ends any review. */
static bool stops_way_out(Sim *sim, const Held *held, const Mode *mode) {
        if (mode->enter == pause_it)
                return !*stored(sim, held->kind, held->name, "metadata.deletionTimestamp");
        return mode->leave && held->way_out != accept_reviews;
}

/* Returns the fault, or NULL. */
static const char *cross(const Held *held, const Mode *mode) {
        void *state = NULL;

        assert_int_equal(held->is_new ? set_up_empty(&state) : set_up_tenants(&state), 0);
        _cleanup_(sim_freep) Sim *sim = state;
        sim->n_muted++;
        held->arrange(sim);
        if (happens(sim, held, 40))
                return "the guard holds nothing";
        mode->enter(sim, held);
        if (happens(sim, held, 40) != mr_streq(held->ended_by, mode->name))
                return "the mode changes what the guard holds";
        if (mode->is_final || !held->way_out)
                return NULL;
        if (stops_way_out(sim, held, mode)) {
                held->way_out(sim);
                if (happens(sim, held, 40))
                        return "the daemon acts in spite of the mode";
        }
        if (mode->leave)
                mode->leave(sim, held);
        for (int i = 0; i < 4; i++) {
                held->way_out(sim);
                if (happens(sim, held, 60))
                        return NULL;
        }
        return "the way out does not work";
}

static const Held *case_of(const char *guard) {
        for (size_t i = 0; i < MR_ELEMENTS(cases); i++)
                if (mr_streq(cases[i].guard, guard))
                        return &cases[i];
        fail_msg("the guard \"%s\" has no case", guard);
        return NULL;
}

static void no_mode_opens_a_guard_or_bars_its_way_out(void **state _unused_) {
        _cleanup_buf_ MrBuf faults = {};

        for (const Guard *guard = guards; guard->name; guard++)
                for (size_t i = 0; !guard->only_notes && i < MR_ELEMENTS(modes); i++) {
                        const char *fault = cross(case_of(guard->name), &modes[i]);
                        if (fault)
                                mr_buf_printf(&faults, "%s, %s: %s\n", guard->name, modes[i].name,
                                              fault);
                }
        if (faults.size > 0)
                fail_msg("%s", mr_buf_text(&faults));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(no_mode_opens_a_guard_or_bars_its_way_out),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
