#pragma once

/* What the chosen cases with several machines share. Include it after cmocka.h. */

#include "several-hosts.h"

static inline void assert_safe(const Sim *sim) {
        if (sim->violation)
                fail_msg("%s", mr_buf_text(&sim->trace));
}

static inline void settle(Sim *sim) {
        must_settle(sim, 1800);
        sim_check_fingerprints(sim);
        assert_safe(sim);
}

static inline Sim *cluster_on(size_t n_hosts, const Spec *spec) {
        Sim *sim = sim_new(1);

        start_hosts(sim, n_hosts, false);
        apply_spec(sim, spec);
        settle(sim);
        return sim;
}

static inline size_t count_of(const Sim *sim, const char *step) {
        for (size_t i = 0; i < sim->n_happened; i++)
                if (mr_streq(sim->happened[i].what, step))
                        return sim->happened[i].n;
        return 0;
}

static inline void assert_status_has(Sim *sim, const char *text) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
        _cleanup_buf_ MrBuf json = {};

        mr_json_write(status, 0, &json);
        if (!strstr(mr_buf_text(&json), text))
                fail_msg("%s", mr_buf_text(&json));
}

/* A cluster with the one node NAME-NAME-0. */
static inline void apply_single(Sim *sim, const char *name, const char *pod) {
        _cleanup_free_ char *text = mr_strf(
                "apiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\n"
                "metadata: {name: %s, labels: {strimzi.io/cluster: %s}}\n"
                "spec: {replicas: 1, roles: [controller, broker], template: {pod: {%s}}, " STORAGE
                "}\n---\napiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata: {name: %s}\n"
                "spec: {kafka: {version: 4.3.1, listeners: [{name: plain, port: 9092, "
                "type: internal, tls: false}]}}\n",
                name, name, pod, name);

        sim_apply(sim, text);
}

#define BY_HOST(affinity, cluster)                                                                 \
        "affinity: {" affinity ": {requiredDuringSchedulingIgnoredDuringExecution: "               \
        "[{topologyKey: kubernetes.io/hostname, "                                                  \
        "labelSelector: {matchLabels: {strimzi.io/cluster: " cluster "}}}]}}"
