/* Placeholders for Strimzi's configuration providers in the options of brokers, and their mounts.
 */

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

#define MOUNTED_AT(source, path, more)                                                             \
        KRAFT_CLUSTER("version: 4.3.1, template: {pod: {templatedVolumes: [{name: v, " source      \
                      "}]}, kafkaContainer: {volumeMounts: [{name: v, mountPath: " path            \
                      "}]}}, " more)                                                               \
        POOL("a", "1", "broker, controller", "")
#define MOUNTED(source) MOUNTED_AT(source, "/mnt/k/", "")
#define OWN_SECRET "secret: {secretName: 's-{nodeId}'}"
#define KEYTAB                                                                                     \
        "---\napiVersion: v1\nkind: Secret\nmetadata: {name: s-0}\ndata: {keytab: BQIAAP8=}\n"
#define MOUNT "millrace.mount:/mnt/k/keytab"

static void a_node_mounts_its_own_binary_secret(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_of(MOUNTED(OWN_SECRET) KEYTAB);
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);

        assert_string_equal(setting_of(parts, "c-a-0", MOUNT), "secret_s-0_keytab");
        assert_string_equal(
                parts_find(parts, MR_PART_FILE, "c-a-0", "secret_s-0_keytab")->file.content,
                "@{secret:s-0/keytab}");
}

static void a_mount_that_cannot_be_made_changes_no_setting(void **state _unused_) {
        static const MrPair cases[] = {
                {MOUNTED(OWN_SECRET), "needs the Secret s-0"},
                {MOUNTED("secret: {secretName: s-0, items: [{key: x, path: keytab}, {key: keytab, "
                         "path: z}]}") KEYTAB,
                 "has no key x"},
                {MOUNTED("persistentVolumeClaim: {claimName: x}"), NULL},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(world_freep) World *world = world_of(cases[i].key);
                world_see_host(world, "{\"distributions\": []}");
                world_see_nodes(world,
                                "{\"c-a-0\": " TOLD("4.3.1", BOTH ", \"" MOUNT "\": \"old\"") "}");
                _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
                assert_string_equal(setting_of(parts, "c-a-0", MOUNT), "old");
                assert_null(setting_of(parts, "c-a-0", "millrace.mount:/mnt/k/z"));
                assert_true(!cases[i].value ||
                            is_warned(parts, "MountUnavailable", cases[i].value));
        }
}

static void a_mount_hides_no_data(void **state _unused_) {
        _cleanup_(world_freep) World *world = world_of(MOUNTED(OWN_SECRET) KEYTAB);

        world_see_host(world, "{\"storage_classes\": {\"directory\": \"/mnt/k/data\"}}");
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        assert_null(setting_of(parts, "c-a-0", MOUNT));
        assert_true(is_warned(parts, "MountUnavailable", "change mountPath"));
}

static void a_mount_hides_nothing_that_the_node_reads(void **state _unused_) {
        static const struct {
                const char *path, *more, *host, *warning;
        } cases[] = {
                {"/mnt", "", "{}", "needs a directory /mnt/NAME"},
                {"/mnt/k", "", "{\"java\": {\"path\": \"/mnt/k/bin/java\"}}", "or software"},
                {"/mnt/k", "config: {own: 'a keyTab=\"/mnt/k/key\";'}, ", "{}", "where own names"},
                {"/mnt/k/a", "jvmOptions: {javaSystemProperties: [{name: own, value: /mnt/k/b}]}, ",
                 "{}", "where own names"},
                {"/mnt/k", "config: {own: '\"/mnt/k/keytab\" ${d:/mnt/k/:p} /mnt/kk/x'}, ", "{}"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_free_ char *yaml = mr_strf(MOUNTED_AT(OWN_SECRET, "%s", "%s") KEYTAB,
                                                    cases[i].path, cases[i].more),
                                    *key = mr_strf("millrace.mount:%s/keytab", cases[i].path);
                _cleanup_(world_freep) World *world = world_of(yaml);
                world_see_host(world, cases[i].host);
                _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
                assert_int_equal(!setting_of(parts, "c-a-0", key), cases[i].warning != NULL);
                assert_int_equal(is_warned(parts, "MountUnavailable", cases[i].warning ?: ""),
                                 cases[i].warning != NULL);
        }
}

static void kerberos_in_pods_needs_the_dns_domain(void **state _unused_) {
        for (int has_domain = 0; has_domain < 2; has_domain++) {
                _cleanup_free_ char *yaml = mr_strf(
                        "apiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata: {name: c}\nspec: "
                        "{kafka: {listeners: [{name: k, port: 9097, type: internal, tls: false, "
                        "configuration: {useServiceDnsDomain: %s}, authentication: {type: custom, "
                        "sasl: true, listenerConfig: {gssapi.sasl.jaas.config: "
                        "'keyTab=\"/k\"'}}}]}}\n%s",
                        has_domain ? "true" : "false", POOL("a", "1", "broker, controller", ""));
                _cleanup_(world_freep) World *world = world_of(yaml);
                world_see_host(world, "{\"services\": {}}");
                _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
                assert_int_equal(is_warned(parts, "KerberosNames", "useServiceDnsDomain"),
                                 !has_domain);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(kerberos_in_pods_needs_the_dns_domain),
                cmocka_unit_test(a_node_gets_only_the_providers_that_its_options_use),
                cmocka_unit_test(a_dynamic_option_with_a_placeholder_is_set_by_a_restart),
                cmocka_unit_test(a_provider_that_the_spec_declares_gets_its_variables),
                cmocka_unit_test(a_node_mounts_its_own_binary_secret),
                cmocka_unit_test(a_mount_that_cannot_be_made_changes_no_setting),
                cmocka_unit_test(a_mount_hides_no_data),
                cmocka_unit_test(a_mount_hides_nothing_that_the_node_reads),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
