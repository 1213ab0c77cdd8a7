/* Each field that can lock clients out, or that locates state, has an effect. The world has no
 * status and no view, as for a daemon without state. Its nodes are containers. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <string.h>

#include "model/approvals.h"
#include "model/facts.h"
#include "operand-fixture.h"
#include "plugins/kafka/listeners/change.h"
#include "sdk/loss.h"
#include "sdk/node-version.h"

#define TIERS(manager) "tieredStorage: {type: custom, remoteStorageManager: {" manager "}}, "
#define KAFKA(more) KRAFT_CLUSTER("version: 4.3.1, " more) POOL("a", "2", "broker, controller", "")
#define TIERED(config) KAFKA(TIERS("className: a.B, config: {" config "}"))
#define CONNECT(more)                                                                              \
        "{apiVersion: kafka.strimzi.io/v1, kind: KafkaConnect, metadata: {name: c}, "              \
        "spec: {replicas: 1, " more "}}"
#define AT_K "bootstrapServers: 'k:1', "

static const MrField *fields_at(const World *world, const char *kind, const char *path) {
        const MrKind *const *one = registry_kinds(world->registry);
        _cleanup_free_ char *copy = mr_strdup(path);

        while (!mr_streq((*one)->name, kind))
                one++;
        const MrField *fields = (*one)->spec;
        for (char *rest = copy; rest;)
                fields = mr_field_find(fields, strsep(&rest, "."))->fields;
        return fields;
}

static void assert_declared(const MrField *field, const char *prefix) {
        for (; field->name; field++) {
                _cleanup_free_ char *path = mr_strf("%s%s", prefix, field->name),
                                    *below = mr_strf("%s.%s", path,
                                                     mr_streq(field->name, "brokers") ? "0." : "");
                const EffectRow *row = effect_row(listener_effects, path);
                if (!row && field->fields)
                        assert_declared(field->fields, below);
                else if (!row || row->effect.kind == EFFECT_UNDECLARED)
                        fail_msg("%s has no effect; add it to listeners/effects.c", path);
        }
}

static void each_field_of_a_listener_has_an_effect(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_new();

        assert_declared(fields_at(world, "Kafka", "kafka.listeners"), "");
}

/* The operands compare the options that these fields become. */
static void no_field_that_may_locate_state_is_new(void **state _unused_) {
        static const struct {
                const char *kind, *path, *judged;
        } objects[] = {
                {"Kafka", "kafka.tieredStorage", "type|remoteStorageManager"},
                {"Kafka", "kafka.tieredStorage.remoteStorageManager", "className|classPath|config"},
                /* A KafkaConnect shares these rows. */
                {"KafkaMirrorMaker2", "target",
                 "alias|bootstrapServers|tls|authentication|config|groupId|"
                 "(config|offset|status)StorageTopic"},
                {"KafkaMirrorMaker2", "mirrors.source",
                 "alias|bootstrapServers|tls|authentication|config"},
                {"KafkaMirrorMaker2", "mirrors",
                 "source|(source|target)Cluster|(source|checkpoint|heartbeat)Connector|"
                 "(topics|groups)(Exclude|Blacklist)?Pattern"},
        };
        _cleanup_(world_freep) World *world = world_new();

        for (size_t i = 0; i < MR_ELEMENTS(objects); i++)
                for (const MrField *f = fields_at(world, objects[i].kind, objects[i].path); f->name;
                     f++)
                        if (!mr_matches(f->name, objects[i].judged))
                                fail_msg("%s.%s is new; give its option an effect, and a case here",
                                         objects[i].path, f->name);
}

static const MrParts *desire(World *world) {
        _cleanup_(mr_tree_freep) MrTree *status = mr_tree_new_map();
        _cleanup_error_ MrError err = {};
        MrDesired desired = {.status = status};

        world_see_host(world, "{\"services\": {}}");
        if (world_desire(world, world->documents[0], &desired, &err) < 0)
                fail_msg("%s", err.message);
        return desired.parts;
}

/* Shows `next` the nodes of these parts, stopped. */
static void hand_on(const MrParts *parts, World *next) {
        _cleanup_(mr_tree_freep) MrTree *nodes = mr_tree_new_map();
        _cleanup_free_ char *owner =
                mr_strf("%s/default/c", next->documents[0]->resource.kind->name);
        _cleanup_buf_ MrBuf json = {};

        PART_EACH (part, parts, MR_PART_WORKLOAD) {
                const MrWorkload *workload = &part->workload;
                MrTree *node = mr_tree_need_map(nodes, workload->node),
                       *told = mr_tree_set(node, "applied", mr_pairs_tree(&workload->settings));
                for (size_t i = 0; i < workload->notes.n; i++)
                        mr_tree_set_string(told, workload->notes.items[i].key,
                                           workload->notes.items[i].value);
                mr_tree_set_string(node, "state", "stopped");
                mr_tree_set_string(node, "owner", owner);
                mr_tree_set_string(node, "role", workload->role);
                mr_node_set_applied_image(mr_node_set_applied_version(node, workload->version),
                                          workload->image);
        }
        mr_json_write(nodes, 0, &json);
        world_see_nodes(next, mr_buf_text(&json));
}

static void assert_same_nodes(const MrParts *before, const MrParts *after) {
        PART_EACH (part, before, MR_PART_WORKLOAD) {
                const MrWorkload *old = &part->workload,
                                 *new = &mr_parts_find_workload(after, old->node)->workload;
                assert_int_equal(old->settings.n, new->settings.n);
                for (size_t i = 0; i < old->settings.n; i++)
                        assert_string_equal(old->settings.items[i].value,
                                            new->settings.items[i].value);
                assert_string_equal(old->version, new->version);
                assert_true(mr_streq(old->image, new->image));
                assert_true(mr_tree_equal(old->pod, new->pod));
                assert_true(mr_tree_equal(old->container, new->container));
        }
}

static void assert_effect(EffectKind expected, const char *from, const char *to) {
        _cleanup_(world_freep) World *old = world_of(from), *new = world_of(to);
        const MrParts *before = desire(old);

        hand_on(before, new);
        const MrParts *after = desire(new);
        const MrTree *line = mr_tree_element(mr_parts_losses(after), "reason", MR_CAUTION);
        EffectKind seen = is_warned(after, "HideState", "") ? EFFECT_HIDES
                          : line                            ? EFFECT_CLIENTS
                                                            : EFFECT_NONE;
        if (seen != expected)
                fail_msg("the effect is %d, not %d, from\n%s\nto\n%s", seen, expected, from, to);
        assert_null(strstr(mr_tree_get_string(line, "message") ?: "", "hunter"));
        if (seen == EFFECT_HIDES)
                assert_same_nodes(before, after);
}

#define assert_key(effect, key)                                                                    \
        assert_effect(effect, TIERED(key ": hunter1"), TIERED(key ": hunter2"))

static void tiered_storage_waits_for_another_place(void **state _unused_) {
        assert_effect(EFFECT_NONE, KAFKA(""), TIERED(""));
        assert_effect(EFFECT_NONE, TIERED("bucket: a"), TIERED("bucket: a"));
        assert_effect(EFFECT_HIDES, TIERED("bucket: a"), KAFKA(""));
        assert_effect(EFFECT_HIDES, TIERED(""), TIERED("key.prefix: a"));
        assert_effect(EFFECT_HIDES, TIERED(""), KAFKA(TIERS("className: a.C")));
        assert_effect(EFFECT_CLIENTS, TIERED(""), KAFKA(TIERS("className: a.B, classPath: /a")));
        assert_key(EFFECT_HIDES, "storage.s3.bucket.name");
        assert_key(EFFECT_HIDES, "storage.azure.container.name");
        assert_key(EFFECT_HIDES, "storage.backend.class");
        assert_key(EFFECT_HIDES, "storage.root");
        assert_key(EFFECT_HIDES, "basePath");
        assert_key(EFFECT_CLIENTS, "storage.aws.secret.access.key");
        assert_key(EFFECT_CLIENTS, "storage.azure.account.key");
        assert_key(EFFECT_CLIENTS, "storage.gcs.credentials.path");
        assert_key(EFFECT_CLIENTS, "fetch.chunk.cache.path");
}

#define BY_OPTIONS(bucket)                                                                         \
        KAFKA("config: {remote.log.storage.system.enable: true, "                                  \
              "remote.log.storage.manager.class.name: a.B, "                                       \
              "remote.log.storage.manager.impl.prefix: s3., s3.bucket: " bucket "}, ")

static void tiered_storage_in_the_options_waits_too(void **state _unused_) {
        assert_effect(EFFECT_HIDES, BY_OPTIONS("a"), BY_OPTIONS("b"));
        assert_effect(EFFECT_HIDES, BY_OPTIONS("a"), KAFKA(""));
        assert_effect(EFFECT_HIDES, BY_OPTIONS("a, config.providers: 'env,file'"),
                      KAFKA("config: {config.providers: env}, "));
        assert_effect(EFFECT_HIDES, BY_OPTIONS("a"),
                      BY_OPTIONS("a, rlmm.config.remote.log.metadata.topic.num.partitions: 5"));
}

static void a_kept_plugin_keeps_its_image_and_credentials(void **state _unused_) {
        static const char full[] =
                KAFKA(TIERS("className: a.B, config: {key: "
                            "'${strimzisecrets:other/s3:key}'}") "image: with-plugin, "
                                                                 "template: {pod: "
                                                                 "{volumes: [{name: s3, "
                                                                 "secret: {secretName: "
                                                                 "s3}}]}, "
                                                                 "kafkaContainer: {env: "
                                                                 "[{name: AWS_REGION, "
                                                                 "value: eu}], "
                                                                 "volumeMounts: [{name: "
                                                                 "s3, mountPath: "
                                                                 "/mnt/s3}]}}, ");

        assert_effect(EFFECT_HIDES, full, KAFKA(""));
        assert_effect(EFFECT_HIDES, full,
                      KRAFT_CLUSTER("version: 4.3.2, ") POOL("a", "2", "broker, controller", ""));
}

static void connect_waits_for_another_group_or_topic(void **state _unused_) {
        assert_effect(EFFECT_HIDES, CONNECT(AT_K), CONNECT(AT_K "groupId: g"));
        assert_effect(EFFECT_HIDES, CONNECT(AT_K), CONNECT(AT_K "configStorageTopic: t"));
        assert_effect(EFFECT_HIDES, CONNECT(AT_K), CONNECT(AT_K "offsetStorageTopic: t"));
        assert_effect(EFFECT_HIDES, CONNECT(AT_K), CONNECT(AT_K "statusStorageTopic: t"));
        assert_effect(EFFECT_HIDES, CONNECT(AT_K "config: {group.id: g}"), CONNECT(AT_K));
        assert_effect(EFFECT_NONE, CONNECT(AT_K "config: {group.id: g}"),
                      CONNECT(AT_K "groupId: g"));
        assert_effect(EFFECT_NONE, CONNECT(AT_K), CONNECT("bootstrapServers: 'l:1,k:1'"));
        assert_effect(EFFECT_CLIENTS, CONNECT("bootstrapServers: 'k-kafka-bootstrap.n.svc.east:1'"),
                      CONNECT("bootstrapServers: 'k-kafka-bootstrap.n.svc.west:1'"));
        assert_effect(EFFECT_CLIENTS, CONNECT(AT_K), CONNECT("bootstrapServers: 'l:1'"));
}

static char *token_of(const char *words, const char *key, const char *old, const char *new) {
        const EffectRow rows[] = {{"*", {EFFECT_HIDES, .what = words}}, {}};
        _cleanup_(mr_parts_freep) MrParts *parts = mr_parts_new();
        _cleanup_(facts_freep) MrFacts *facts = facts_new(0, "kubernetes");
        MrPairs from = {}, to = {};

        mr_pairs_set(mr_parts_arena(parts), &from, key, old);
        mr_pairs_set(mr_parts_arena(parts), &to, key, new);
        assert_non_null(effect_wait(parts, facts, "c",
                                    effects_compare(parts, rows, words, &from, &to), words));
        return mr_strdup((*approvals_of_parts(parts))->token);
}

static void a_token_depends_on_the_change_and_not_on_its_wording(void **state _unused_) {
        _cleanup_free_ char *token = token_of("it is lost", "k", "a", "b"),
                            *reworded = token_of("it is gone", "k", "a", "b"),
                            *other_key = token_of("it is lost", "l", "a", "b"),
                            *other_old = token_of("it is lost", "k", "c", "b"),
                            *other_new = token_of("it is lost", "k", "a", "c");

        assert_string_equal(token, reworded);
        assert_string_not_equal(token, other_key);
        assert_string_not_equal(token, other_old);
        assert_string_not_equal(token, other_new);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(each_field_of_a_listener_has_an_effect),
                cmocka_unit_test(no_field_that_may_locate_state_is_new),
                cmocka_unit_test(tiered_storage_waits_for_another_place),
                cmocka_unit_test(tiered_storage_in_the_options_waits_too),
                cmocka_unit_test(a_kept_plugin_keeps_its_image_and_credentials),
                cmocka_unit_test(connect_waits_for_another_group_or_topic),
                cmocka_unit_test(a_token_depends_on_the_change_and_not_on_its_wording),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
