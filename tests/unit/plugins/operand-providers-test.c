/* Placeholders for Strimzi's configuration providers in the options of brokers. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "operand-fixture.h"
#include "sdk/str.h"

#define CONFIG(config)                                                                             \
        KRAFT_CLUSTER("version: 4.3.1, config: {" config "}, ")                                    \
        POOL("a", "1", "broker, controller", "")
#define NODE "{\"c-a-0\": " TOLD("4.3.1", BOTH) "}"

static void a_node_gets_only_the_providers_that_its_options_use(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_of(CONFIG("my.key: 'a ${strimzienv:A}'"));
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);

        assert_string_equal(setting_of(parts, "c-a-0", "config.providers.strimzienv.class"),
                            "org.apache.kafka.common.config.provider.EnvVarConfigProvider");
        assert_null(setting_of(parts, "c-a-0", "config.providers.strimzisecrets.class"));
}

static void a_dynamic_option_with_a_placeholder_is_set_by_a_restart(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_of(
                CONFIG("message.max.bytes: '${strimzienv:A}', min.insync.replicas: '${own:B}'"));

        world_see_nodes(world, NODE);
        world_see_view(world, "kafka",
                       "{\"configs\": {\"0\": {\"message.max.bytes\": \"5\", "
                       "\"min.insync.replicas\": \"2\"}}}");
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        assert_string_equal(setting_of(parts, "c-a-0", "message.max.bytes"), "${strimzienv:A}");
        assert_null(parts_setting(parts, "broker/0", "message.max.bytes"));
        assert_null(parts_setting(parts, "broker/", "min.insync.replicas"));
}

static void a_provider_that_the_spec_declares_gets_its_variables(void **state _unused_) {
        _cleanup_(world_freep) World *world =
                world_of(KRAFT_CLUSTER(
                        "version: 4.3.1, template: {kafkaContainer: {env: [{name: A, value: b}]}}, "
                        "config: {my.key: '${strimzienv:A}', config.providers: strimzienv, "
                        "config.providers.strimzienv.class: my.Provider}, ")
                                 POOL("a", "1", "broker, controller", ""));
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        size_t n = 0;

        PART_EACH (part, parts, MR_PART_FILE)
                n += mr_streq(part->file.name, "workspace");
        assert_int_equal(n, 1);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_node_gets_only_the_providers_that_its_options_use),
                cmocka_unit_test(a_dynamic_option_with_a_placeholder_is_set_by_a_restart),
                cmocka_unit_test(a_provider_that_the_spec_declares_gets_its_variables),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
