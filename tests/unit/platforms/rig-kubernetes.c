/* The objects that lowering makes go into the cache of the watches. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "kubernetes/live.h"
#include "platform-world.h"
#include "rig.h"
#include "unit/host/host-fixture.h"

static void begin(World *w) {
        w->ops = platform_load(w->rig->platform)->platform;
        w->state = mr_arena_new_array(w->arena, Cache, 1);
}

static void observe(World *w, MrObservation *ret) {
        observation_update(w->state, NULL, ret);
}

static const MrTree *body_of(const World *w, const char *kind, const char *name) {
        const MrManifest *manifest = mr_manifests_find(w->wanted, kind, "default", name);

        assert_non_null(manifest);
        return manifest->body;
}

/* Adds what an API server and a kubelet would. */
static void put(World *w, const char *kind, const MrTree *body, const char *added) {
        _cleanup_(mr_tree_freep) MrTree
                *patch = mr_json_parse(added),
                *common = mr_json_parse(
                        "{\"metadata\": {\"namespace\": \"default\", \"uid\": \"u\", "
                        "\"resourceVersion\": \"1\", \"labels\": {\"app.kubernetes.io/instance\": "
                        "\"a\"}, \"managedFields\": [{\"manager\": \"millrace\", \"operation\": "
                        "\"Apply\", \"fieldsV1\": {\"f:metadata\": {\"f:labels\": {}, "
                        "\"f:annotations\": {}}}}]}}");
        _cleanup_(mr_tree_freep) MrTree *object =
                mr_tree_merge_patch(mr_tree_merge_patch(mr_tree_copy(body), common), patch);

        cache_put(w->state, api_kind_of_manifest(kind), object);
}

static void put_node(World *w) {
        const MrTree *set = body_of(w, "StatefulSet", RIG_NODE);

        put(w, "StatefulSet", set, "{\"spec\": {\"replicas\": 1}}");
        put(w, "Pod", mr_tree_find(set, "spec.template", false),
            "{\"metadata\": {\"name\": \"a-0-0\", \"ownerReferences\": [{\"kind\": "
            "\"StatefulSet\", "
            "\"name\": \"a-0\", \"controller\": true}]}, \"status\": {\"podIP\": \"192.0.2.1\", "
            "\"conditions\": [{\"type\": \"Ready\", \"status\": \"True\", \"lastTransitionTime\": "
            "\"2026-01-02T03:04:05Z\"}]}}");
}

static void run(World *w) {
        put_node(w);
        put(w, "PersistentVolumeClaim", body_of(w, "PersistentVolumeClaim", RIG_CLAIM),
            "{\"status\": {\"capacity\": {\"storage\": \"1Mi\"}}}");
}

static void end(World *w) {
        cache_done(w->state);
        *(Cache *) w->state = (Cache){};
}

static void lose_disk(World *w) {
        end(w);
        put_node(w);
}

/* The kubelet mounts the volume, and the node's ConfigMap as it was last applied. */
static bool starts_alone(World *w, const char *damage) {
        const MrTree *data = mr_tree_get(body_of(w, "ConfigMap", RIG_NODE), "data");
        HostFixture *f = NULL;

        assert_int_equal(host_fixture_begin((void **) &f), 0);
        shell(f,
              "mkdir node && cat >node/launch <<'END'\n%sEND\ncat >node/.known "
              "<<'END'\n%sEND\ntrue",
              mr_tree_get_string(data, "launch"), mr_tree_get_string(data, "known"));
        shell(f, "mkdir -p var/lib/kafka/data && cd var/lib/kafka/data && echo id=0 >m && %s",
              damage);
        const bool starts = launcher_accepts(w, f->root, "node");
        assert_int_equal(host_fixture_end((void **) &f), 0);
        return starts;
}

const Rig rig_of_kubernetes = {"kubernetes", begin, observe, run, lose_disk, end, starts_alone},
          rig_of_openshift = {"openshift", begin, observe, run, lose_disk, end, starts_alone};
