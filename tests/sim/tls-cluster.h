#pragma once

/* A cluster with TLS everywhere, for tests of what becomes of its certificates over time. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "crypto/certificate.h"
#include "sdk/str.h"
#include "sim/world/sim.h"

#define USER                                                                                       \
        "---\napiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaUser\n"                             \
        "metadata: {name: u, labels: {strimzi.io/cluster: c}}\n"                                   \
        "spec: {authentication: {type: tls}}\n"
#define LISTENERS                                                                                  \
        "    listeners: [{name: tls, port: 9093, type: internal, tls: true, authentication: "      \
        "{type: tls}}]\n    config: {min.insync.replicas: 2}\n"
/* Of clients outside, when the key of the cluster's authority is replaced; "" leaves the default.
 */
#define KAFKA(grace) "kind: Kafka\nmetadata: {name: c, annotations: {" grace "}}\nspec:\n"
#define GRACE(time) "millrace.io/ca-grace-period: '" time "'"
#define WITH_ZOOKEEPER(authorities) WITH_ZOOKEEPER_AND(GRACE("0"), authorities)
#define WITHOUT_ZOOKEEPER(authorities) WITHOUT_ZOOKEEPER_AND(GRACE("0"), authorities)
#define WITH_ZOOKEEPER_AND(grace, authorities)                                                     \
        "apiVersion: kafka.strimzi.io/v1beta2\n" KAFKA(                                            \
                grace) "  kafka:\n    version: 3.9.1\n    replicas: 3\n" LISTENERS                 \
                       "    storage: {type: persistent-claim, size: 1Gi}\n"                        \
                       "  zookeeper: {replicas: 3, storage: {type: persistent-claim, size: "       \
                       "1Gi}}\n" authorities USER
#define WITHOUT_ZOOKEEPER_AND(grace, authorities)                                                  \
        "apiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\n"                                   \
        "metadata: {name: p, labels: {strimzi.io/cluster: c}}\n"                                   \
        "spec: {replicas: 3, roles: [controller, broker], "                                        \
        "storage: {type: persistent-claim, size: 1Gi}}\n"                                          \
        "---\napiVersion: kafka.strimzi.io/v1\n" KAFKA(                                            \
                grace) "  kafka:\n    version: 4.3.1\n" LISTENERS authorities USER
#define ASK(name, annotation, value)                                                               \
        "apiVersion: v1\nkind: Secret\nmetadata:\n  name: " name                                   \
        "\n  annotations: {strimzi.io/" annotation ": '" value "'}\n"

/* At rest. From now on, who has to talk to each other must trust each other. */
static inline Sim *begin(const char *yaml) {
        Sim *sim = sim_new(11);

        sim->start_usec = 600 * SIM_MSEC;
        sim->catch_up_usec = 200 * SIM_MSEC;
        sim->resync_sec = 1800;
        sim_start(sim);
        sim_apply(sim, yaml);
        assert_true(sim_settle(sim, 300));
        sim->checks_trust = true;
        sim_tls_check(sim);
        return sim;
}

static inline void assert_well(Sim *sim) {
        if (sim->violation)
                fail_msg("%s\n%s", sim->violation, mr_buf_text(&sim->trace));
        assert_true(sim->n_links > 0);
}

static inline char *value_of(Sim *sim, const char *secret, const char *key) {
        _cleanup_buf_ MrBuf value = {};

        return sim_secret(sim, secret, key, &value) ? mr_buf_take(&value) : NULL;
}

static inline char *common_name(const char *pem) {
        _cleanup_certificate_facts_ CertificateFacts facts = {};

        assert_int_equal(certificate_facts_read(pem, &facts, NULL), 0);
        return mr_strdup(facts.common_name);
}

static inline void assert_authority(Sim *sim, const char *secret, const char *name) {
        _cleanup_free_ char *pem = value_of(sim, secret, "ca.crt"), *found = common_name(pem);

        assert_string_equal(found, name);
}

/* How many authorities this key of the bundle trusts. */
static inline size_t bundled(Sim *sim, const char *key) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        _cleanup_free_ char *pem = value_of(sim, "c-trustbundle", key);
        MrStrings texts;

        assert_int_equal(certificate_split(pem, arena, &texts, NULL), 0);
        return texts.n;
}

/* The processes by their ids: the same text means that nothing has restarted. */
static inline char *processes(const Sim *sim, const char *role) {
        _cleanup_buf_ MrBuf text = {};

        for (size_t i = 0; i < sim->n_nodes; i++)
                if (mr_streq(sim->nodes[i]->role, role))
                        mr_buf_printf(&text, "%s=%d ", sim->nodes[i]->instance, sim->nodes[i]->pid);
        return mr_buf_take(&text);
}

/* How many nodes have started since the last call. */
static inline size_t count_starts(const Sim *sim, int pids[SIM_NODES_MAX]) {
        size_t n = 0;

        for (size_t i = 0; i < sim->n_nodes; i++) {
                n += sim->nodes[i]->pid != pids[i] && sim_node_is_up(sim->nodes[i]);
                pids[i] = sim_node_is_up(sim->nodes[i]) ? sim->nodes[i]->pid : pids[i];
        }
        return n;
}

static inline void settle(Sim *sim) {
        sim_run(sim, SIM_SEC);
        if (!sim_settle(sim, 900)) {
                _cleanup_(mr_tree_freep) MrTree *plan = sim_plan(sim, "Kafka", "c");
                _cleanup_buf_ MrBuf text = {};
                mr_json_write(plan, MR_JSON_PRETTY, &text);
                /* cmocka cuts a long message. */
                fprintf(stderr, "%s\n%s\n", mr_buf_text(&sim->trace), mr_buf_text(&text));
                fail_msg("the cluster does not settle: %s", sim->violation ?: "see its plan");
        }
        assert_well(sim);
}
