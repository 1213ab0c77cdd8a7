#pragma once

/* Resources of other namespaces, for the cluster of tenant-cluster.h. */

#include "tenant-cluster.h"

#define SCRAM "authentication: {type: scram-sha-512}"
#define ACLS(rules) ", authorization: {type: simple, acls: [" rules "]}"

/* Long enough for a deletion and a survey. */
static inline void pass_time(Sim *sim) {
        sim_run(sim, 8 * SIM_SEC);
}

/* NULL removes the annotation. */
static inline void annotate_cluster(Sim *sim, const char *key, const char *value) {
        _cleanup_free_ char *patch = mr_strf("metadata: {annotations: {%s: %s%s%s}}", key,
                                             value ? "'" : "", value ?: "null", value ? "'" : "");

        sim_patch(sim, "Kafka", "c", patch);
        pass_time(sim);
}

static inline void set_rules(Sim *sim, const char *rules) {
        annotate_cluster(sim, "millrace.io/teams", rules);
}

/* `key` is "KIND/NAMESPACE/NAME". No time passes. */
static inline void write_resource(Sim *sim, const char *key, const char *annotations,
                                  const char *spec) {
        _cleanup_free_ char *kind = mr_strdup(key);
        char *ns = NULL, *name = NULL;

        assert_true(mr_resource_key_split(kind, &ns, &name));
        _cleanup_free_ char *yaml =
                mr_strf("{apiVersion: kafka.strimzi.io/v1, kind: %s, metadata: {name: %s, "
                        "namespace: %s, labels: {strimzi.io/cluster: c}, annotations: {%s}}, "
                        "spec: {%s}}",
                        kind, name, ns, annotations, spec);
        sim_apply(sim, yaml);
}

static inline void apply(Sim *sim, const char *key, const char *spec) {
        write_resource(sim, key, "", spec);
        pass_time(sim);
}

static inline void remove_resource(Sim *sim, const char *key) {
        _cleanup_free_ char *kind = mr_strdup(key);
        char *ns = NULL, *name = NULL;

        assert_true(mr_resource_key_split(kind, &ns, &name));
        assert_true(store_delete(sim->store, kind, ns, name, NULL) >= 0);
        pass_time(sim);
}

/* As JSON, valid until the next call; "" if it is absent. */
static inline const char *part_of(Sim *sim, const char *key, const char *path) {
        static char json[8192];
        _cleanup_resource_ StoreResource resource = {};
        _cleanup_buf_ MrBuf text = {};

        (void) store_get_key(sim->store, key, &resource, NULL);
        if (mr_tree_find(resource.tree, path, false))
                mr_json_write(mr_tree_find(resource.tree, path, false), 0, &text);
        (void) snprintf(json, sizeof(json), "%s", mr_buf_text(&text));
        return json;
}

/* Valid until the next call. */
static inline const char *json_text(const MrTree *tree) {
        static char json[16384];
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(tree, 0, &text);
        (void) snprintf(json, sizeof(json), "%s", mr_buf_text(&text));
        return json;
}

static inline const char *previewed(Sim *sim, const char *yaml) {
        _cleanup_(mr_tree_freep) MrTree *previews = sim_preview(sim, yaml);

        return json_text(previews);
}

/* What `millctl delete` warns of, as JSON. */
static inline const char *deletion_losses(Sim *sim, const char *key) {
        _cleanup_(mr_tree_freep) MrTree *resources = mr_tree_new_list(), *previews = NULL;
        _cleanup_resource_ StoreResource stored = {};

        assert_true(store_get_key(sim->store, key, &stored, NULL) >= 0);
        mr_tree_set_string(mr_tree_get(stored.tree, "metadata"), "deletionTimestamp",
                           "2026-01-01T00:00:00Z");
        mr_tree_append(resources, TAKE(stored.tree));
        for (int n = 0; engine_preview(sim->engine, resources, &previews, NULL) < 0; n++) {
                assert_true(n < 10);
                sim_run(sim, SIM_SEC);
        }
        return json_text(mr_tree_get(mr_tree_at(previews, 0), "losses"));
}
