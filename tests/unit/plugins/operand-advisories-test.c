/* Warnings about vulnerable releases and unchecked tokens. The expected values are from Apache's
 * announcements. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "operand-fixture.h"
#include "str.h"

#define HEAD(kind) "apiVersion: kafka.strimzi.io/v1beta2\nkind: " kind "\nmetadata: {name: c}\n"
#define NODES POOL("a", "2", "broker, controller", "")
#define ACLS "authorization: {type: simple}, "
#define BEARER "org.apache.kafka.common.security.oauthbearer."
#define HANDLER(class) ", oauthbearer.sasl.server.callback.handler.class: " class
#define OF_KAFKA HANDLER(BEARER "OAuthBearerValidatorCallbackHandler")
#define URL "sasl.oauthbearer.jwks.endpoint.url: 'https://login.example.com/keys'"
#define ISSUER ", sasl.oauthbearer.expected.issuer: i"
#define AUDIENCE ", sasl.oauthbearer.expected.audience: a"
#define WAIVED(claim, value) ", sasl.oauthbearer.allow.unverified." claim ": " value
#define KEYS URL ISSUER AUDIENCE
#define VALIDATOR(class) ", sasl.oauthbearer.jwt.validator.class: " class

/* VERSION stands for the release. */
typedef struct Spec {
        const char *kind, *yaml;
} Spec;

#define TOKENS(options)                                                                            \
        (Spec) {                                                                                   \
                "Kafka", HEAD("Kafka") "spec: {kafka: {version: VERSION, listeners: [{name: t, "   \
                                       "port: 9094, type: internal, tls: true, authentication: "   \
                                       "{type: custom, sasl: true, listenerConfig: "               \
                                       "{sasl.enabled.mechanisms: OAUTHBEARER" options             \
                                       "}}}]}}\n" NODES                                            \
        }

static const Spec open_cluster = {"Kafka", KRAFT_CLUSTER("version: VERSION, ") NODES},
                  guarded = {"Kafka", KRAFT_CLUSTER("version: VERSION, " ACLS) NODES},
                  zookeeper = {"Kafka",
                               HEAD("Kafka") "spec: {kafka: {version: VERSION, replicas: 1, " ACLS
                                       LISTENERS ", storage: {type: ephemeral}}, zookeeper: "
                                             "{replicas: 1, storage: {type: ephemeral}}}"},
                  workers = {"KafkaConnect", HEAD("KafkaConnect") "spec: {version: VERSION, "
                                                                  "bootstrapServers: 'k:1'}"},
                  mirror = {"KafkaMirrorMaker2",
                            HEAD("KafkaMirrorMaker2") "spec: {version: VERSION, connectCluster: b, "
                                                      "clusters: [{alias: a, bootstrapServers: "
                                                      "'a:1'}, {alias: b, bootstrapServers: "
                                                      "'b:1'}], mirrors: [{sourceCluster: a, "
                                                      "targetCluster: b, sourceConnector: {}}]}"},
                  old_mirror = {"KafkaMirrorMaker",
                                HEAD("KafkaMirrorMaker") "spec: {version: VERSION, replicas: 1, "
                                                         "include: a, consumer: {groupId: g, "
                                                         "bootstrapServers: 'a:1'}, producer: "
                                                         "{bootstrapServers: 'b:1'}}"};

/* The only warning with this reason, or "". The caller frees it. */
static char *warning_of(Spec spec, const char *version, const char *reason) {
        const char *at = strstr(spec.yaml, "VERSION"), *found = NULL, *other, *message;
        _cleanup_free_ char *yaml = mr_strf("%.*s%s%s", (int) (at - spec.yaml), spec.yaml, version,
                                            at + strlen("VERSION"));
        _cleanup_(world_freep) World *world = world_of(yaml);
        _cleanup_(mr_parts_freep) MrParts *parts = mr_parts_new();
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (world_parts(world, world_find(world, spec.kind, "c"), parts, &err) < 0)
                fail_msg("%s", err.message);
        for (size_t i = 0; i < mr_parts_warnings(parts); i++) {
                mr_parts_warning_at(parts, i, &other, &message);
                if (!mr_streq(other, reason))
                        continue;
                assert_null(found);
                found = message;
        }
        return mr_strdup(found ?: "");
}

static void assert_warning(Spec spec, const char *version, const char *reason,
                           const char *pattern) {
        _cleanup_free_ char *warning = warning_of(spec, version, reason);

        if (!mr_matches(warning, pattern))
                fail_msg("%s %s: \"%s\" is not \"%s\"", spec.kind, version, warning, pattern);
}

static void each_advisory_is_named_for_exactly_its_releases(void **state _unused_) {
        static const char *const releases[] = {"3.8.1", "3.9.0", "3.9.1", "3.9.2", "4.0.1", "4.0.2",
                                               "4.1.0", "4.1.1", "4.1.2", "4.2.0", "4.2.1", "4.2.2",
                                               "4.3.0", "4.3.1", "4.3.2", "4.4.0"};
        const char *until_october = "3.*|4.[01].*|4.[23].[01]";
        const struct {
                const char *id;
                Spec spec;
                const char *affected;
        } rows[] = {
                {"CVE-2026-112375", guarded, until_october},
                {"CVE-2026-112375", open_cluster, "none"},
                {"CVE-2026-111108", open_cluster, until_october},
                {"CVE-2026-111115", open_cluster, until_october},
                {"CVE-2026-114349 (whose fix needs max.decompressed.message.bytes)", open_cluster,
                 until_october},
                {"CVE-2026-110985", TOKENS(OF_KAFKA), "4.1.*|4.2.[01]|4.3.0"},
                {"CVE-2026-110985", TOKENS(OF_KAFKA ", " KEYS), "none"},
                {"CVE-2026-33557", TOKENS(OF_KAFKA ", " KEYS), "4.1.[01]"},
                {"CVE-2026-33557", TOKENS(OF_KAFKA VALIDATOR(BEARER "BrokerJwtValidator")), "none"},
                {"CVE-2026-116593", workers, until_october},
                {"CVE-2025-27817", workers, "3.8.1|3.9.0"},
                {"CVE-2025-27818", mirror, "3.8.1|3.9.0"},
                {"CVE-2026-35554", mirror, "3.8.1|3.9.[01]|4.[01].[01]"},
                {"CVE-2026-35554", guarded, "none"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(rows); i++)
                for (size_t k = 0; k < MR_ELEMENTS(releases); k++) {
                        _cleanup_free_ char *warning =
                                warning_of(rows[i].spec, releases[k], "VulnerableRelease");
                        if (!strstr(warning, rows[i].id) ==
                            mr_matches(releases[k], rows[i].affected))
                                fail_msg("%s on %s: \"%s\"", rows[i].id, releases[k], warning);
                }
}

static void the_warning_names_the_nearest_release_with_all_fixes(void **state _unused_) {
        const char *reason = "VulnerableRelease";

        assert_warning(guarded, "4.3.1", reason,
                       "spec.kafka.version: Kafka 4.3.1 has CVE-2026-112375 .*; upgrade to 4.3.2");
        assert_warning(guarded, "4.2.0", reason, ".*; upgrade to 4.2.2");
        assert_warning(TOKENS(OF_KAFKA), "4.1.1", reason, ".*; upgrade to 4.2.2");
        assert_warning(guarded, "3.9.2", reason, ".*; upgrade to 4.2.2");
        assert_warning(zookeeper, "3.9.1", reason, ".*; migrate to KRaft, then upgrade to 4.2.2");
        assert_warning(workers, "3.9.0", reason, "spec.version: .*; upgrade to 4.2.2");
        assert_warning(old_mirror, "3.9.1", reason, ".*CVE-2026-35554 .*; upgrade to 3.9.2");
        assert_warning(old_mirror, "3.9.2", reason, "");
}

static void the_default_release_of_kraft_gets_no_warning(void **state _unused_) {
        const Spec specs[] = {guarded, TOKENS(OF_KAFKA ", " KEYS), workers, mirror};

        for (size_t i = 0; i < MR_ELEMENTS(specs); i++)
                assert_warning(specs[i], "null", "VulnerableRelease", "");
        assert_warning(zookeeper, "null", "VulnerableRelease", ".*Kafka 3.9.1 has .*");
}

static void a_validator_of_tokens_without_keys_gets_a_warning(void **state _unused_) {
        const char *reason = "UncheckedTokens";

        assert_warning(TOKENS(OF_KAFKA), "4.1.1", reason,
                       "spec.kafka.listeners.0.: the listener T-9094 .* checks no signature "
                       "\\(CVE-2026-110985\\); set "
                       "sasl.oauthbearer.jwks.endpoint.url .*");
        assert_warning(TOKENS(OF_KAFKA), "4.3.2", reason, ".* 4.3.2 does not start; set .*");
        assert_warning(TOKENS(OF_KAFKA VALIDATOR(BEARER "DefaultJwtValidator")), "4.3.0", reason,
                       ".* checks no signature .*");
        assert_warning(TOKENS(OF_KAFKA ", sasl.oauthbearer.jwks.endpoint.url: ''"), "4.3.0", reason,
                       ".* checks no signature .*");
        assert_warning(TOKENS(OF_KAFKA ", " KEYS), "4.1.2", reason, "");
        assert_warning(TOKENS(OF_KAFKA ", oauthbearer." KEYS), "4.1.2", reason, "");
        assert_warning(TOKENS(OF_KAFKA VALIDATOR("com.example.Own")), "4.1.2", reason, "");
        assert_warning(TOKENS(HANDLER("com.example.Own")), "4.1.2", reason, "");
}

static void a_listener_that_takes_unsigned_tokens_gets_a_warning(void **state _unused_) {
        const Spec specs[] = {
                TOKENS(""),
                TOKENS(HANDLER(BEARER
                               "internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler")),
                TOKENS(OF_KAFKA VALIDATOR(BEARER "ClientJwtValidator") ", " KEYS),
        };

        for (size_t i = 0; i < MR_ELEMENTS(specs); i++)
                assert_warning(specs[i], "4.4.0", "UncheckedTokens", ".*(unsigned|no signature).*");
}

/* clang-format off */
#define ADOPTED(options) (Spec){"Kafka", HEAD("Kafka")                                             \
        "spec: {kafka: {version: VERSION, listeners: [{name: apps, port: 9092, type: internal, "   \
        "tls: true, authentication: {type: custom, sasl: true}}]}, "                               \
        "inherited: {clusterId: MkU3OEVBNTcwNTJENDM2Qg, version: 4.2.0, quorum: static, "          \
        "listeners: {apps: APPS}, config: {inter.broker.listener.name: APPS, "                     \
        "controller.listener.names: QUORUM, controller.quorum.voters: '0@h0:9093', "               \
        "listener.security.protocol.map: 'APPS:SASL_SSL,QUORUM:PLAINTEXT', "                       \
        "sasl.enabled.mechanisms: 'PLAIN, OAUTHBEARER', "                                          \
        "listener.name.apps.oauthbearer.sasl.server.callback.handler.class: "                      \
        BEARER "OAuthBearerValidatorCallbackHandler" options "}, "                                 \
        "nodes: [{id: 0, service: k.service, logDirs: [/srv/0], "                                  \
        "config: {listeners: 'APPS://h0:9091,QUORUM://:9093'}}]}}\n"                               \
        POOL("a", "1", "broker, controller", "")}
/* clang-format on */

static void an_adopted_listener_without_keys_gets_the_warning(void **state _unused_) {
        assert_warning(ADOPTED(""), "4.2.0", "UncheckedTokens", ".*the listener APPS .*110985.*");
        assert_warning(ADOPTED(", " KEYS), "4.2.0", "UncheckedTokens", "");
}

/* The validators of Kafka 4.3.2 and 4.4.0 were given such options. */
static void a_validator_without_issuer_or_audience_gets_a_warning(void **state _unused_) {
        const char *reason = "UncheckedTokens";

        assert_warning(TOKENS(OF_KAFKA ", " URL), "4.3.2", reason,
                       ".*CVE-2026-110952.*; set .*expected.issuer and .*expected.audience .*");
        assert_warning(ADOPTED(", " URL AUDIENCE), "4.2.0", reason, ".*APPS expects no issuer, .*");
        assert_warning(TOKENS(OF_KAFKA ", " URL ISSUER WAIVED("audience", "false")), "4.4.0",
                       reason,
                       ".*4.4.0 does not start; set sasl.oauthbearer.expected.audience in .*");
        assert_warning(TOKENS(OF_KAFKA ", " URL VALIDATOR(BEARER "BrokerJwtValidator")), "4.4.0",
                       reason, ".*4.4.0 does not start; .*");
        assert_warning(TOKENS(OF_KAFKA ", " URL ISSUER WAIVED("audience", "' TRUE'")), "4.4.0",
                       reason, "");
        assert_warning(TOKENS(OF_KAFKA ", " KEYS), "4.4.0", reason, "");
}

#define LIMIT "max.decompressed.message.bytes"

static void a_new_cluster_gets_the_limit_that_a_fix_needs(void **state _unused_) {
        static const struct {
                const char *version, *config, *limit;
                bool is_old, is_advised;
        } cases[] = {
                {"4.3.2", "", "104857600"},
                {"4.2.2", "", "104857600"},
                {"4.3.1", ""},
                {"4.3.2", LIMIT ": 2000000000", "2000000000"},
                {"4.3.2", "socket.request.max.bytes: 300000000", "300000000"},
                {"4.3.2", "socket.request.max.bytes: 2147483647", "2147483639"},
                {"4.3.2", "socket.request.max.bytes: 5000000", "104857600"},
                {"4.3.2", "", .is_old = true, .is_advised = true},
                {"4.3.2", LIMIT ": 7000000", "7000000", .is_old = true},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_free_ char *yaml =
                        mr_strf(KRAFT_CLUSTER("version: %s, config: {%s}, ")
                                        POOL("a", "1", "broker, controller", ""),
                                cases[i].version, cases[i].config);
                _cleanup_(world_freep) World *world = world_of(yaml);
                if (cases[i].is_old)
                        world_see_nodes(world, "{\"c-a-0\": " TOLD("4.3.2", BOTH) "}");
                _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
                assert_string_equal(setting_of(parts, "c-a-0", LIMIT) ?: "", cases[i].limit ?: "");
                assert_int_equal(is_warned(parts, "FormerDefaults",
                                           "spec.kafka.config." LIMIT ": 104857600"),
                                 cases[i].is_advised);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(each_advisory_is_named_for_exactly_its_releases),
                cmocka_unit_test(the_warning_names_the_nearest_release_with_all_fixes),
                cmocka_unit_test(the_default_release_of_kraft_gets_no_warning),
                cmocka_unit_test(a_new_cluster_gets_the_limit_that_a_fix_needs),
                cmocka_unit_test(a_validator_of_tokens_without_keys_gets_a_warning),
                cmocka_unit_test(a_listener_that_takes_unsigned_tokens_gets_a_warning),
                cmocka_unit_test(an_adopted_listener_without_keys_gets_the_warning),
                cmocka_unit_test(a_validator_without_issuer_or_audience_gets_a_warning),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
