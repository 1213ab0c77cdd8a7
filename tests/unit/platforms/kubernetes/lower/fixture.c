#include "fixture.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "unit/platforms/platform-world.h"

void kube_world_done(KubeWorld *w) {
        mr_parts_free(w->parts);
        facts_free(w->facts);
        mr_manifests_free(w->out);
        mr_tree_free(w->host);
        mr_tree_free(w->node);
}

KubeWorld kube_world(const char *platform) {
        return (KubeWorld){.platform = platform_load(platform),
                           .parts = mr_parts_new(),
                           .facts = facts_new(1, platform),
                           .out = mr_manifests_new()};
}

int kube_lower(KubeWorld *w, MrError *err) {
        mr_manifests_free(w->out);
        w->out = mr_manifests_new();
        int r = w->platform->platform->lower(w->platform->platform, "ns", w->parts, w->facts,
                                             w->out, err);
        return r < 0 ? r
                     : w->platform->platform->lower_secrets(w->platform->platform, "ns", w->parts,
                                                            w->facts, w->out, err);
}

void kube_must_lower(KubeWorld *w) {
        _cleanup_error_ MrError err = {};

        if (kube_lower(w, &err) < 0)
                fail_msg("%s", err.message);
}

void kube_add_node(KubeWorld *w, const char *node) {
        MrWorkload workload = {.node = node,
                               .role = "db",
                               .group = "c-db",
                               .software = "kafka",
                               .version = "1.0.0",
                               .main_class = "a.Main",
                               .service = "c-nodes",
                               .account = "c",
                               .stop_timeout_sec = 30};

        mr_pairs_set(mr_parts_arena(w->parts), &workload.selector, "node", node);
        mr_parts_add(w->parts, (MrPart){.kind = MR_PART_WORKLOAD, .workload = workload});
        mr_parts_add(w->parts, (MrPart){.kind = MR_PART_ENDPOINT,
                                        .endpoint = {.node = node,
                                                     .name = "tcp-out",
                                                     .port = 32001,
                                                     .inner_port = 9094,
                                                     .is_ready_check = true}});
}

MrPart *kube_add_file(KubeWorld *w, const char *name, const char *content, MrFileEffect effect) {
        return mr_parts_add(
                w->parts,
                (MrPart){
                        .kind = MR_PART_FILE,
                        .file = {.node = "n", .name = name, .content = content, .effect = effect}});
}

void kube_add_service(KubeWorld *w, MrReach reach, MrRouting routing) {
        static const MrServicePort port = {.name = "tcp-out", .port = 9094};

        mr_parts_add(w->parts, (MrPart){.kind = MR_PART_SERVICE,
                                        .service = {.name = "c-out-0",
                                                    .route = "c-out-0",
                                                    .node = "n",
                                                    .reach = reach,
                                                    .routing = routing,
                                                    .ports = &port,
                                                    .n_ports = 1}});
}

void kube_see_host(KubeWorld *w, const char *json) {
        mr_tree_free(w->host);
        assert_int_equal(mr_json_read(json, strlen(json), NULL, &w->host, NULL), 0);
        facts_set_host(w->facts, w->host);
}

const MrManifest *kube_find(const KubeWorld *w, const char *kind, const char *name) {
        return mr_manifests_find(w->out, kind, "ns", name);
}

int64_t kube_number_at(const KubeWorld *w, const char *kind, const char *name, const char *path) {
        const MrManifest *manifest = kube_find(w, kind, name);

        assert_non_null(manifest);
        return mr_tree_int(mr_tree_find(manifest->body, path, false), -1);
}

const char *kube_text_at(const KubeWorld *w, const char *kind, const char *name, const char *path) {
        const MrManifest *manifest = kube_find(w, kind, name);

        assert_non_null(manifest);
        return mr_tree_string(mr_tree_find(manifest->body, path, false));
}

const char *kube_fingerprint(const KubeWorld *w) {
        return kube_text_at(w, "StatefulSet", "n",
                            "spec.template.metadata.annotations[\"millrace.io/fingerprint\"]");
}

const char *kube_file_of(KubeWorld *w) {
        kube_must_lower(w);
        return kube_text_at(w, "ConfigMap", "n", "data.f");
}

MrTree *kube_json(const char *text) {
        MrTree *tree = NULL;

        assert_int_equal(mr_json_read(text, strlen(text), NULL, &tree, NULL), 0);
        return tree;
}
