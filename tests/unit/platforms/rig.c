#include "rig.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "launch/launch.h"
#include "str.h"

static void add_file(MrParts *parts, const char *name, const char *content, MrFileEffect effect) {
        mr_parts_add(parts, (MrPart){MR_PART_FILE, .file = {RIG_NODE, name, content, effect}});
}

static MrParts *parts_new(void) {
        static const MrKind kind = {.name = "Kafka", .group = "example.com"};
        static const MrResource owner = {.kind = &kind, .ns = "default", .name = "a"};
        MrParts *parts = mr_parts_new();
        MrArena *arena = mr_parts_arena(parts);
        MrWorkload workload = {.node = RIG_NODE,
                               .role = "kafka",
                               .group = "a-db",
                               .software = "kafka",
                               .version = "3.9.1",
                               .main_class = "a.Main",
                               .prepare_class = "a.Format",
                               .prepared_path = "@{dir:data}/m",
                               .service = "a-nodes",
                               .stop_timeout_sec = 1,
                               .tags.owner = &owner};
        MrVolume volume = {.node = RIG_NODE,
                           .name = "data",
                           .claim = RIG_CLAIM,
                           .cluster = RIG_OWNER,
                           .cluster_id = "id-of-a",
                           .role = "kafka",
                           .quorum = "q",
                           .marker = "m",
                           .size = 1 << 20};

        mr_pairs_set(arena, &workload.settings, "a", "b");
        mr_strings_add(arena, &workload.prepare_arguments, workload.prepared_path);
        mr_strings_add(arena, &volume.marker_lines, "id=0");
        mr_parts_add(parts, (MrPart){MR_PART_WORKLOAD, .workload = workload});
        mr_parts_add(parts, (MrPart){MR_PART_VOLUME, .volume = volume});
        mr_parts_add(parts,
                     (MrPart){MR_PART_ENDPOINT, .endpoint = {RIG_NODE, "tcp", "a-db", 9094}});
        add_file(parts, "static", "one", MR_EFFECT_RESTART);
        add_file(parts, "reloaded", "one", MR_EFFECT_RELOAD);
        add_file(parts, "password", "@{secret:login/password}", MR_EFFECT_RESTART);
        return parts;
}

int world_begin(void **state) {
        World *w = mr_new(World, 1);

        *w = (World){.rig = *state, .arena = mr_arena_new(), .parts = parts_new()};
        *state = w;
        w->rig->begin(w);
        return 0;
}

int world_end(void **state) {
        World *w = *state;

        w->rig->end(w);
        mr_manifests_free(w->wanted);
        mr_observation_done(&w->seen);
        mr_parts_free(w->parts);
        mr_arena_free(w->arena);
        free(w);
        return 0;
}

void world_observe(World *w) {
        mr_observation_done(&w->seen);
        w->rig->observe(w, &w->seen);
}

MrFacts *world_facts(World *w) {
        MrFacts *facts = facts_new(1, w->rig->platform);

        facts_add_secret(facts, "login", "password", RIG_PASSWORD);
        facts_set_host(facts, w->seen.host);
        facts_set_claims(facts, "default", w->seen.claims);
        if (mr_tree_size(w->seen.nodes) > 0)
                facts_add_node(facts, RIG_NODE, mr_tree_get(w->seen.nodes, "default/" RIG_NODE));
        for (size_t i = 0; i < w->records.n; i++)
                facts_remember(facts, w->records.items[i].key, w->records.items[i].value);
        return facts;
}

int world_lower(World *w, MrError *err) {
        _cleanup_(facts_freep) MrFacts *facts = world_facts(w);

        mr_manifests_free(w->wanted);
        w->wanted = mr_manifests_new();
        int r = w->ops->lower(w->ops, "default", w->parts, facts, w->wanted, err);
        const MrPairs *records = mr_manifests_remembered(w->wanted);
        for (size_t i = 0; i < records->n; i++)
                if (records->items[i].value)
                        mr_pairs_set(w->arena, &w->records,
                                     mr_arena_strdup(w->arena, records->items[i].key),
                                     mr_arena_strdup(w->arena, records->items[i].value));
        return r;
}

bool launcher_accepts(World *w, const char *root, const char *node_directory) {
        _cleanup_(launch_done) Launch launch = {};
        _cleanup_(failure_done) Failure failure = {};

        assert_int_equal(system(mr_arena_strf(w->arena,
                                              "cd %s && for f in launch .known; do sed -E \"s,(^| "
                                              ")/,\\1$PWD/,\" %s/$f >$f; done",
                                              root, node_directory)),
                         0);
        assert_int_equal(launch_read(root, &launch, &failure), 0);
        return storage_check(&launch, &failure) == 0;
}

MrPart *world_part(World *w, MrPartKind kind, const char *file) {
        for (size_t i = 0; i < mr_parts_size(w->parts); i++) {
                MrPart *part = mr_parts_edit(w->parts, i);
                if (part->kind == kind && (!file || mr_streq(part->file.name, file)))
                        return part;
        }
        mr_abort("the world has no such part");
}
