/* The login of a probe gets from its operand to the client. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "../plugins/operand-fixture.h"
#include "protocols/access.h"
#include "reconcile/desire.h"
#include "sdk/login.h"
#include "sdk/str.h"

static int lower(const MrPlatformOps *ops _unused_, const char *ns _unused_,
                 const MrParts *parts _unused_, const MrFacts *facts _unused_,
                 MrManifests *ret _unused_, MrError *err _unused_) {
        return 0;
}

static void assert_login(const World *world, const char *mechanism, bool accepts_any_name) {
        static const MrPlatformOps platform = {.struct_size = sizeof(platform), .lower = lower};
        _cleanup_(desire_freep) Desire *desire = NULL;
        _cleanup_error_ MrError err = {};

        if (desire_make(world->registry, &platform, world->documents[0], world->facts, NULL,
                        &desire, &err) < 0)
                fail_msg("%s", err.message);
        _cleanup_(mr_tree_freep) MrTree *access =
                access_describe(desire_probe(desire, "kafka"), desire->wanted);
        assert_string_equal(mr_tree_get_string(access, "mechanism") ?: "", mechanism);
        assert_int_equal(mr_tree_get(access, "password") != NULL, *mechanism != '\0');
        assert_int_equal(mr_tree_get_bool(access, "anyName", false), accepts_any_name);
}

static World *adopted(const char *protocol, const char *algorithm) {
        _cleanup_free_ char *yaml = mr_strf(
                "apiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata: {name: c}\nspec:\n"
                "  kafka: {version: 3.9.1, " LISTENERS "}\n"
                "  inherited: {clusterId: MkU3OEVBNTcwNTJENDM2Qg, version: 3.9.1, quorum: static,\n"
                "    listeners: {plain: P}, config: {inter.broker.listener.name: A,\n"
                "      controller.listener.names: Q, controller.quorum.voters: '0@h:9093',\n"
                "      listener.security.protocol.map: 'A:%s,P:PLAINTEXT,Q:PLAINTEXT',\n"
                "      sasl.mechanism.inter.broker.protocol: SCRAM-SHA-256,\n"
                "      ssl.endpoint.identification.algorithm: '%s'},\n"
                "    nodes: [{id: 0, service: k.service, logDirs: [/srv/0],\n"
                "      config: {listeners: 'A://h:9091,P://:9092,Q://:9093'}}]}\n" POOL(
                        "a", "1", "broker, controller", ""),
                protocol, algorithm);

        return world_of(yaml);
}

static void the_probe_of_an_adopted_cluster_logs_in_as_its_brokers_do(void **state _unused_) {
        _cleanup_(world_freep) World *lax = adopted("SASL_SSL", ""),
                                     *strict = adopted("SSL", "https");

        assert_login(lax, "SCRAM-SHA-256", true);
        assert_login(strict, "", false);
}

static MrProbe *add_probe(MrDesired *ret) {
        MrProbe *probe = mr_arena_new_array(mr_parts_arena(ret->parts), MrProbe, 1);

        *probe = (MrProbe){.name = "door", .protocol = "kafka", .secret = "key"};
        ret->probes = (MrProbes){probe, 1};
        return probe;
}

static int desire_with_short_login(const MrResource *resource _unused_, const void *spec _unused_,
                                   const MrFacts *facts _unused_, MrDesired *ret,
                                   MrError *err _unused_) {
        mr_parts_add_login(ret->parts, &(MrLogin){offsetof(MrLogin, accepts_any_name),
                                                  add_probe(ret)->name, "PLAIN", true});
        return 0;
}

static void assert_plugin_login(const MrOperandOps *slots, bool accepts_any_name) {
        static const MrField fields[] = {{}};
        static const char *const versions[] = {"v1", NULL};
        static const MrKind kind = {.group = "example.com",
                                    .versions = versions,
                                    .name = "Door",
                                    .plural = "doors",
                                    .spec = fields,
                                    .spec_size = 1};
        static const MrKind *const kinds[] = {&kind, NULL};
        MrOperandOps ops = {.struct_size = sizeof(ops), .kinds = kinds, .desire = slots->desire};
        MrPlugin plugin = {.name = "door", .operand = &ops};
        _cleanup_(world_freep) World *world = world_new();

        assert_int_equal(registry_add(world->registry, &plugin, NULL), 0);
        assert_int_equal(
                world_read(
                        world,
                        "{apiVersion: example.com/v1, kind: Door, metadata: {name: d}, spec: {}}",
                        NULL),
                0);
        assert_login(world, "PLAIN", accepts_any_name);
}

static void a_login_is_not_read_beyond_its_size(void **state _unused_) {
        assert_plugin_login(&(MrOperandOps){.desire = desire_with_short_login}, false);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(the_probe_of_an_adopted_cluster_logs_in_as_its_brokers_do),

                cmocka_unit_test(a_login_is_not_read_beyond_its_size),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
