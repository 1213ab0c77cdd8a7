#pragma once

/* A cluster with users, and a KafkaAccess in the namespace shop. */

#include "tls-cluster.h"

#define CLUSTER                                                                                    \
        "apiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\n"                                   \
        "metadata: {name: p, labels: {strimzi.io/cluster: c}}\n"                                   \
        "spec: {replicas: 3, roles: [controller, broker], "                                        \
        "storage: {type: persistent-claim, size: 1Gi}}\n"                                          \
        "---\napiVersion: kafka.strimzi.io/v1\nkind: Kafka\n"                                      \
        "metadata: {name: c, annotations: {millrace.io/ca-grace-period: '0'}}\n"                   \
        "spec:\n  kafka:\n    version: 4.3.1\n    listeners:\n"                                    \
        "    - {name: plain, port: 9092, type: internal, tls: false}\n"                            \
        "    - {name: tls, port: 9093, type: internal, tls: true, authentication: {type: tls}}\n"  \
        "    - {name: aout, port: 9094, type: nodeport, tls: false,\n"                             \
        "       authentication: {type: scram-sha-512}}\n"                                          \
        "    - {name: scram, port: 9095, type: internal, tls: true,\n"                             \
        "       authentication: {type: scram-sha-512}}\n"
#define SHARING(name, type, namespaces)                                                            \
        "---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaUser\n"                                  \
        "metadata: {name: " name ", labels: {strimzi.io/cluster: c},\n"                            \
        "  annotations: {millrace.io/access-namespaces: '" namespaces "'}}\n"                      \
        "spec: {authentication: {type: " type "}}\n"
#define SCRAM(namespaces) SHARING("s", "scram-sha-512", namespaces)
#define ACCESS(metadata, spec)                                                                     \
        "---\napiVersion: access.strimzi.io/v1alpha1\nkind: KafkaAccess\n"                         \
        "metadata: {name: a, " metadata "}\nspec: {" spec "}\n"
#define IN_SHOP "namespace: shop"
#define OF(listener) "kafka: {name: c, namespace: default" listener "}"
#define AS(name)                                                                                   \
        ", user: {apiGroup: kafka.strimzi.io, kind: KafkaUser, namespace: default, name: " name "}"
#define SHOP CLUSTER SCRAM("web, shop") ACCESS(IN_SHOP, OF("") AS("s"))
#define CONNECTION "bootstrap-servers bootstrap.servers bootstrapServers "

static inline int add_value(void *userdata, const char *ns _unused_, const char *name _unused_,
                            const char *key, const void *data, size_t size) {
        _cleanup_free_ char *text = mr_strndup(data, size);

        mr_tree_set_string(userdata, key, text);
        return 0;
}

static inline MrTree *in_shop(Sim *sim, const char *secret) {
        MrTree *values = mr_tree_new_map();

        assert_true(store_secret_each(sim->store, "shop", secret, add_value, values, NULL) >= 0);
        return values;
}

static inline void assert_keys(Sim *sim, const char *secret, const char *expected) {
        _cleanup_(mr_tree_freep) MrTree *values = in_shop(sim, secret);
        _cleanup_buf_ MrBuf keys = {};

        for (size_t i = 0; i < mr_tree_size(values); i++)
                mr_buf_printf(&keys, "%s%s", i > 0 ? " " : "", mr_tree_key(values, i));
        assert_string_equal(mr_buf_text(&keys), expected);
}

static inline void assert_value(Sim *sim, const char *key, const char *expected) {
        _cleanup_(mr_tree_freep) MrTree *values = in_shop(sim, "a");

        assert_string_equal(mr_tree_get_string(values, key) ?: "none", expected);
}

static inline void assert_copied(Sim *sim, const char *key, const char *secret,
                                 const char *its_key) {
        _cleanup_free_ char *original = value_of(sim, secret, its_key);

        assert_non_null(original);
        assert_value(sim, key, original);
}

static inline void assert_status(Sim *sim, const char *path, const char *expected) {
        _cleanup_resource_ StoreResource stored = {};

        assert_true(store_get(sim->store, "KafkaAccess", "shop", "a", &stored, NULL) >= 0);
        assert_string_equal(
                mr_tree_string(mr_tree_find(mr_tree_get(stored.tree, "status"), path, false))
                        ?: "none",
                expected);
}

static inline void assert_listener(Sim *sim, const char *name) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");

        assert_value(
                sim, "bootstrap.servers",
                mr_tree_get_string(mr_tree_element(mr_tree_get(status, "listeners"), "name", name),
                                   "bootstrapServers"));
}

/* Shorter than a resync, so only an event can have had an effect. */
static inline void change(Sim *sim, const char *yaml) {
        sim_apply(sim, yaml);
        sim_run(sim, 10 * SIM_SEC);
        assert_well(sim);
}
