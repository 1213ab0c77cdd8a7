#pragma once

/* A small cluster with ACLs and an entity operator, and helpers for its topics and users. */

#include "small-cluster.h"

#define TOPIC "KafkaTopic"
#define USER "KafkaUser"
#define ANNOTATION(key, value) "metadata: {annotations: {" key ": \"" value "\"}}"
#define TENANT_TEST(f) cmocka_unit_test_setup_teardown(f, set_up_tenants, tear_down)

static inline int set_up_tenants(void **state) {
        (void) set_up_empty(state);
        ((Sim *) *state)->resync_sec = 3600;
        sim_crash(*state);
        sim_apply(*state, SPEC("512m") "  entityOperator: {topicOperator: {}, userOperator: {}}\n");
        sim_patch(*state, "Kafka", "c",
                  "spec: {kafka: {authorization: {type: simple, superUsers: [root]}}}");
        return sim_settle(*state, 300) ? 0 : -1;
}

static inline MrTree *tree_of(const char *yaml) {
        _cleanup_(mr_tree_freep) MrTree *list = NULL;

        assert_int_equal(mr_yaml_read(yaml, strlen(yaml), "test", &list, NULL, NULL), 0);
        return mr_tree_copy(mr_tree_at(list, 0));
}

static inline char *tenant_yaml(const char *kind, const char *name, const char *spec) {
        return mr_strf("apiVersion: kafka.strimzi.io/v1\nkind: %s\nmetadata: {name: %s, labels: "
                       "{strimzi.io/cluster: c}}\nspec: {%s}\n",
                       kind, name, spec);
}

static inline void put(Sim *sim, const char *kind, const char *name, const char *spec) {
        _cleanup_free_ char *yaml = tenant_yaml(kind, name, spec);

        sim_apply(sim, yaml);
}

/* Long enough for a sweep and what follows from it. */
static inline void sweep(Sim *sim) {
        sim_run(sim, 45 * SIM_SEC);
        assert_well(sim);
}

/* A value as text, valid for the next three calls; "" when it is absent. */
static inline const char *text_at(const MrTree *tree, const char *path) {
        static char texts[4][512];
        static size_t n;
        const MrTree *value = mr_tree_find(tree, path, false);
        _cleanup_buf_ MrBuf text = {};

        if (value && !mr_tree_text(value, &text))
                mr_json_write(value, 0, &text);
        (void) snprintf(texts[++n % 4], sizeof(*texts), "%s", mr_buf_text(&text));
        return texts[n % 4];
}

static inline const char *stored(Sim *sim, const char *kind, const char *name, const char *path) {
        _cleanup_resource_ StoreResource resource = {};

        (void) store_get(sim->store, kind, "default", name, &resource, NULL);
        return text_at(resource.tree, path);
}

static inline const char *in_kafka(Sim *sim, const char *kind, const char *name, const char *path) {
        return text_at(sim_entity(sim, kind, name), path);
}

#define assert_has(text, part)                                                                     \
        do {                                                                                       \
                if (!strstr((text), (part)))                                                       \
                        fail_msg("\"%s\" lacks \"%s\"", (text), (part));                           \
        } while (0)
#define assert_ready(sim, kind, name)                                                              \
        assert_has(stored(sim, kind, name, "status.conditions[Ready]"), "\"status\":\"True\"")
#define assert_unready(sim, kind, name, words)                                                     \
        do {                                                                                       \
                assert_has(stored(sim, kind, name, "status.conditions[Ready].status"), "False");   \
                assert_has(stored(sim, kind, name, "status.conditions[Ready]"), words);            \
        } while (0)
#define assert_under_way(sim, name, words)                                                         \
        do {                                                                                       \
                assert_has(stored(sim, TOPIC, name, "status.conditions[Ready].status"),            \
                           "Unknown");                                                             \
                assert_has(stored(sim, TOPIC, name, "status.conditions[Ready]"), words);           \
        } while (0)

static inline void assert_event(Sim *sim, const char *kind, const char *name, const char *words) {
        _cleanup_(mr_tree_freep) MrTree *events = sim_events(sim, kind, name);
        _cleanup_buf_ MrBuf text = {};

        for (size_t i = 0; i < mr_tree_size(events); i++)
                mr_buf_printf(&text, "%s\n", mr_tree_get_string(mr_tree_at(events, i), "message"));
        assert_has(mr_buf_text(&text), words);
}

/* What a platform with finalizers was last asked for, by any tenant. Each pass asks once. */
typedef struct Finalizer {
        bool is_set;
        size_t n_asked;
} Finalizer;

static inline Finalizer *finalizer(void) {
        static Finalizer one;

        return &one;
}

static inline void set_finalizer(MrPlatform *platform _unused_, const char *kind _unused_,
                                 const char *ns _unused_, const char *name _unused_) {
        *finalizer() = (Finalizer){true, finalizer()->n_asked + 1};
}

static inline void remove_finalizer(MrPlatform *platform _unused_, const char *kind _unused_,
                                    const char *ns _unused_, const char *name _unused_) {
        *finalizer() = (Finalizer){false, finalizer()->n_asked + 1};
}

static inline void use_finalizers(Sim *sim) {
        sim->ops.hold = set_finalizer;
        sim->ops.release = remove_finalizer;
        *finalizer() = (Finalizer){};
}

static inline void count_tenant_write(void *userdata, const StoreEvent *event) {
        *(size_t *) userdata += !mr_streq(event->kind, "Kafka");
}

/* Neither a second pass nor a fresh daemon writes anything, in Kafka or in the store. */
static inline void assert_at_rest(Sim *sim) {
        static size_t n_writes;
        size_t n_changes = sim->n_entity_changes;
        StoreSubscription *subscription =
                store_subscribe(sim->store, count_tenant_write, &n_writes);

        n_writes = 0;
        sim_kick(sim);
        sweep(sim);
        sim_crash(sim);
        sweep(sim);
        store_unsubscribe(subscription);
        assert_int_equal(sim->n_entity_changes, n_changes);
        assert_int_equal(n_writes, 0);
        assert_true(sim_settle(sim, 1));
}
