/* Walks all fields that name a Secret, and points each at the key of a CA. The same spec with an
 * ordinary Secret must deliver the value, which proves that the search can find it. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

#include "io/documents.h"
#include "io/plugins.h"
#include "model/facts.h"
#include "paper-time.h"
#include "reconcile/desire.h"
#include "str.h"
#include "unit/crypto/pki.h"

#define MOUNTS "Container: {volumeMounts: [{name: v, mountPath: /mnt/v}]}"
#define STORAGE "storage: {type: ephemeral}"
#define LISTENERS                                                                                  \
        "listeners: [{name: a, port: 9093, type: internal, tls: true}, "                           \
        "{name: b, port: 9094, type: internal, tls: true, authentication: {type: oauth, "          \
        "validIssuerUri: 'https://s', jwksEndpointUri: 'https://s/k'}}]"
#define SERVERS "bootstrapServers: 'k:9092'"
#define PROVIDER                                                                                   \
        "config.providers: s, config.providers.s.class: "                                          \
        "io.strimzi.kafka.KubernetesSecretConfigProvider"

/* The first row whose pattern matches "KIND PATH" has the spec that the field is added to. */
static const MrPair bases[] = {
        {"Kafka .*", "{kafka: {version: 3.9.1, replicas: 1, " STORAGE ", " LISTENERS
                     ", template: {kafka" MOUNTS "}}, zookeeper: {replicas: 1, " STORAGE "}}"},
        {"KafkaNodePool .*",
         "{replicas: 1, roles: [broker], " STORAGE ", template: {kafka" MOUNTS "}}"},
        {"KafkaConnect .*build.*",
         "{replicas: 1, " SERVERS ", build: {output: {type: docker, image: r/i}, "
         "plugins: [{name: plugin, artifacts: [{type: jar, url: 'https://example.com/a.jar'}]}]}}"},
        {"KafkaConnect .*", "{replicas: 1, " SERVERS ", tls: {}, template: {connect" MOUNTS "}}"},
        {"KafkaBridge .*", "{replicas: 1, " SERVERS ", tls: {}, http: {port: 8080}}"},
        {"KafkaMirrorMaker .*", "{version: 3.9.1, replicas: 1, include: a, consumer: {" SERVERS
                                ", groupId: g, tls: {}}, producer: {" SERVERS ", tls: {}}}"},
        {"KafkaMirrorMaker2 spec.clusters.*",
         "{replicas: 1, connectCluster: a, clusters: [{alias: a, tls: {}, " SERVERS
         "}, {alias: b, " SERVERS
         "}], mirrors: [{sourceCluster: b, targetCluster: a, sourceConnector: {}}]}"},
        {"KafkaMirrorMaker2 .*",
         "{replicas: 1, target: {alias: a, tls: {}, " SERVERS
         ", groupId: g, configStorageTopic: c, offsetStorageTopic: o, statusStorageTopic: s}, "
         "mirrors: [{source: {alias: b, tls: {}, " SERVERS "}, sourceConnector: {}}]}"},
        {"KafkaUser .*", "{authentication: {type: scram-sha-512}}"},
        {".*", "{}"},
};

#define VALUE "{secretName: NAME, key: KEY}"
#define PAIR "{secretName: NAME, key: KEY, certificate: KEY}"
#define TRUST "[{secretName: NAME, certificate: KEY}]"
#define ITEMS "items: [{key: KEY, path: p}]"
#define SERVER_OAUTH                                                                               \
        "type: oauth, clientId: c, validIssuerUri: 'https://s', "                                  \
        "introspectionEndpointUri: 'https://s/i', clientSecret: {secretName: o, key: k}"
#define CLIENT_OAUTH                                                                               \
        "type: oauth, clientId: c, tokenEndpointUri: 'https://s/t', "                              \
        "clientAssertionLocation: /a"

typedef enum Use {
        NAMES_KEY, /* so a new spec is refused */
        REACHES_KEY,
        READS_NO_KEY, /* of any Secret */
} Use;

typedef struct Sample {
        const char *path; /* a pattern for its end */
        const char *value, *siblings;
        Use use;
} Sample;

static const Sample samples[] = {
        {"env...valueFrom", "{secretKeyRef: {name: NAME, key: KEY}}", "name: V"},
        {"password.valueFrom", "{secretKeyRef: {name: NAME, key: KEY}}"},
        {"apiUsers.valueFrom", "{secretKeyRef: {name: NAME, key: KEY}}", "type: hashLoginService"},
        {"olumes...secret", "{secretName: NAME}", "name: v", REACHES_KEY},
        {"olumes...secret", "{secretName: NAME, " ITEMS "}", "name: v"},
        {"projected", "{sources: [{secret: {name: NAME}}]}", "name: v", REACHES_KEY},
        {"projected", "{sources: [{secret: {name: NAME, " ITEMS "}}]}", "name: v"},
        {"csi", "{driver: d, nodePublishSecretRef: {name: NAME}}", "name: v", REACHES_KEY},
        {"pushSecret|pullSecret", "NAME", .use = REACHES_KEY},
        {"brokerCertChainAndKey|tls.certificateAndKey", PAIR},
        {"authentication.certificateAndKey", PAIR, "type: tls"},
        {"passwordSecret", "{secretName: NAME, password: KEY}", "type: plain, username: u"},
        {"authentication.secrets", "[" VALUE "]", "type: custom"},
        {"trustedCertificates", TRUST},
        {"trustedCertificates", "[{secretName: NAME, pattern: '*'}]", .use = REACHES_KEY},
        {"listeners.*clientSecret", VALUE, SERVER_OAUTH},
        {"listeners.*tlsTrustedCertificates", TRUST, SERVER_OAUTH},
        {"(Connect|Bridge|Maker).*(clientSecret|accessToken|refreshToken|clientAssertion)", VALUE,
         CLIENT_OAUTH},
        {"(Connect|Bridge|Maker).*tlsTrustedCertificates", TRUST, CLIENT_OAUTH},
        {"authorization.tlsTrustedCertificates", TRUST,
         "type: keycloak, clientId: c, tokenEndpointUri: 'https://o'"},
        {"spec.kafka.config", "{a: '${strimzisecrets:NAME:KEY}'}", .use = REACHES_KEY},
        {"Connect spec.config", "{" PROVIDER ", a: '${s:NAME:KEY}'}", .use = REACHES_KEY},
        {"Ca.certManager",
         "{issuerRef: {name: i, kind: Issuer}, "
         "caCertRef: {secretName: NAME, certificate: KEY}}",
         "type: cert-manager, generateCertificateAuthority: false", READS_NO_KEY},
};

/* These name what millrace writes, keys of a fixed Secret, or logins that only a kubelet reads. */
#define NO_REFERENCE                                                                               \
        ".*(template.(secret|jmxSecret)|KafkaAccess spec.secretName|secretPrefix|"                 \
        "Ca.generate|secretConfig|imagePullSecrets).*"

typedef struct World {
        Plugins plugins;
        Registry *registry;
        Pki pki;
        const char *pem, *line; /* a certificate with its key, and one line of that key */
        const char *covered;    /* the last field with a sample */
        size_t n_tried, n_faults;
} World;

typedef struct Trial {
        const char *field; /* "KIND PATH" */
        const Sample *sample;
        const char *secret, *key, *value;
} Trial;

static MrTree *parse(const char *yaml) {
        _cleanup_(mr_tree_freep) MrTree *all = NULL;
        _cleanup_free_ char *text = mr_strf("it: %s\n", yaml);

        if (mr_yaml_read(text, strlen(text), NULL, &all, NULL, NULL) < 0)
                fail_msg("this is not YAML: %s", yaml);
        return mr_tree_copy(mr_tree_get(mr_tree_at(all, 0), "it"));
}

static const char *replace(MrArena *arena, const char *text, const char *word, const char *with) {
        for (const char *at; (at = strstr(text, word));)
                text = mr_arena_strf(arena, "%.*s%s%s", (int) (at - text), text, with,
                                     at + strlen(word));
        return text;
}

static MrTree *base_of(MrArena *arena, const char *field) {
        const MrPair *base = bases;

        while (!mr_matches(field, base->key))
                base++;
        return parse(mr_arena_strf(arena,
                                   "{apiVersion: kafka.strimzi.io/v1beta2, kind: %.*s, spec: %s, "
                                   "metadata: {name: c, labels: {strimzi.io/cluster: c}, "
                                   "annotations: {strimzi.io/node-pools: %s}}}",
                                   (int) strcspn(field, " "), field, base->value,
                                   mr_streq(field, "Kafka with pools") ? "enabled" : "disabled"));
}

static MrTree *spec_of(MrArena *arena, const Trial *trial) {
        MrTree *tree = base_of(arena, trial->field), *at = tree;
        char *rest = mr_arena_strdup(arena, strchr(trial->field, ' ') + 1), *name;

        while ((name = strsep(&rest, ".")) && rest) {
                if (!mr_ends_with(name, "[]")) {
                        at = mr_tree_need_map(at, name);
                        continue;
                }
                at = mr_tree_need_list(at, strsep(&name, "["));
                at = mr_tree_at(at, 0) ?: mr_tree_append(at, mr_tree_new_map());
        }
        _cleanup_(mr_tree_freep) MrTree *siblings =
                parse(mr_arena_strf(arena, "{%s}", trial->sample->siblings ?: ""));
        for (size_t i = 0; i < mr_tree_size(siblings); i++)
                mr_tree_set(at, mr_tree_key(siblings, i), mr_tree_copy(mr_tree_at(siblings, i)));
        const char *value = replace(arena, trial->sample->value, "NAME", trial->secret);
        mr_tree_set(at, name, parse(replace(arena, value, "KEY", trial->key)));
        return tree;
}

static Document *decode(const World *world, const Trial *trial, MrTree *take_tree) {
        _cleanup_error_ MrError err = {};
        Document *document = NULL;

        if (document_read(world->registry, take_tree, NULL, &document, &err) < 0)
                fail_msg("the sample for %s is refused: %s: %s", trial->field, err.path,
                         err.message);
        return document;
}

/* The Secret has only the key, so an object that names it gets the key. */
static bool has_value(const World *world, const Trial *trial, const Desire *desire) {
        _cleanup_buf_ MrBuf text = {};
        const MrManifest *one;

        mr_json_write(desire->status, 0, &text);
        for (size_t i = 0; (one = mr_manifests_at(desire->wanted, i)); i++) {
                mr_json_write(one->body, 0, &text);
                mr_buf_puts(&text, one->payload ?: "");
        }
        return strstr(text.data, world->line) ||
               strstr(text.data, mr_arena_strf(world->pki.arena, "\"%s\"", trial->secret));
}

/* Skips the admission, as a spec does that an earlier version stored. */
static bool delivers(const World *world, const Trial *trial, const char *platform) {
        MrArena *arena = world->pki.arena;
        bool is_pool = mr_starts_with(trial->field, "KafkaNodePool ");
        MrTree *data = parse(mr_arena_strf(
                arena, "{apiVersion: v1, kind: Secret, metadata: {name: %s}}", trial->secret));

        mr_tree_set_string(mr_tree_need_map(data, "stringData"), trial->key, trial->value);
        _cleanup_(document_freep)
                Document *secret = decode(world, trial, data),
                         *own = decode(world, trial, spec_of(arena, trial)),
                         *kafka = decode(world, trial, base_of(arena, "Kafka with pools"));
        _cleanup_(facts_freep) MrFacts *facts = facts_new(MR_PAPER_TIME, platform);
        _cleanup_(desire_freep) Desire *desire = NULL;
        _cleanup_error_ MrError err = {};
        facts_add_resource(facts, &secret->resource);
        facts_add_resource(facts, &own->resource);
        if (own->resource.kind != kafka->resource.kind)
                facts_add_resource(facts, &kafka->resource);
        return desire_make(world->registry,
                           plugins_find_platform(&world->plugins, platform)->platform,
                           is_pool ? kafka : own, facts, NULL, &desire, &err) >= 0 &&
               has_value(world, trial, desire);
}

/* Some fields take only PEM, and others only one line. */
static bool delivers_anywhere(const World *world, Trial trial) {
        static const char *const platforms[] = {"kubernetes", "rhel-baremetal", "openshift"};

        for (size_t i = 0; i < 2 * MR_ELEMENTS(platforms); i++) {
                trial.value = i % 2 ? world->line : world->pem;
                if (delivers(world, &trial, platforms[i / 2]))
                        return true;
        }
        return false;
}

static bool is_refused(const World *world, Trial trial) {
        _cleanup_(document_freep) Document *document =
                decode(world, &trial, spec_of(world->pki.arena, &trial));
        _cleanup_error_ MrError err = {};

        return document_admit(world->registry, document, &err) < 0 &&
               strstr(err.message, "holds the key of a CA");
}

static void fault(World *world, const char *field, const char *text) {
        print_error("%s %s\n", field, text);
        world->n_faults++;
}

static void try_sample(World *world, const char *field, const Sample *sample, bool has_effect) {
        static const MrPair keys[] = {{"next-cluster-ca", "ca.key"},
                                      {"next-clients-ca", "ca-2026-01-01T00-00-00Z.key"},
                                      {"next-connect-rest-ca", "ca.key"}};
        const MrPair *key = &keys[world->n_tried++ % MR_ELEMENTS(keys)];
        Trial of_authority = {field, sample, key->key, key->value},
              ordinary = {field, sample, "ordinary", key->value};

        if (delivers_anywhere(world, of_authority))
                fault(world, field, "yields the key of a CA");
        if (sample->use == NAMES_KEY && !is_refused(world, of_authority))
                fault(world, field, "may name the key of a CA in a new spec");
        if (is_refused(world, ordinary) ||
            (has_effect && sample->use != READS_NO_KEY && !delivers_anywhere(world, ordinary)))
                fault(world, field, "does not yield the value of an ordinary Secret");
}

static void try_field(void *userdata, const MrKind *kind, const char *path, const MrField *row,
                      unsigned flags) {
        World *world = userdata;
        MrArena *arena = world->pki.arena;
        const char *field = mr_arena_strf(arena, "%s %s", kind->name, path);

        if (!mr_starts_with(path, "spec.") || (flags & MR_OBSOLETE))
                return;
        for (size_t i = 0; i < MR_ELEMENTS(samples); i++)
                if (mr_matches(field, mr_arena_strf(arena, ".*(%s)", samples[i].path))) {
                        try_sample(world, field, &samples[i], !(flags & MR_COMPANION));
                        world->covered = field;
                }
        bool names_secret =
                strcasestr(row->name, "secret") || (!row->fields && strstr(row->doc, "Secret"));
        if (names_secret && !mr_starts_with(field, world->covered) &&
            !mr_matches(field, NO_REFERENCE))
                fault(world, field, "seems to name a Secret; add a sample for it");
}

static void no_field_yields_the_key_of_a_ca(void **state _unused_) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        World world = {
                .registry = registry_new(), .pki = {arena, MR_PAPER_TIME}, .covered = "none"};
        Pem pair = pki_make(&world.pki, (PkiOrder){"ca", NULL, PKI_LEAF});

        world.pem = mr_arena_strf(arena, "%s%s", pair.crt, pair.key);
        world.line = mr_arena_strndup(arena, strchr(pair.key, '\n') + 1, 64);
        assert_true(plugins_load(getenv("MILLRACE_BUILD") ?: "build", getuid(), NULL, NULL,
                                 &world.plugins, NULL) >= 0);
        assert_true(plugins_register(&world.plugins, world.registry, NULL) >= 0);
        for (const MrKind *const *kind = registry_kinds(world.registry); *kind; kind++)
                registry_walk(world.registry, *kind, try_field, &world);
        registry_free(world.registry);
        plugins_done(&world.plugins);
        print_message("%zu references were tried\n", world.n_tried);
        assert_int_equal(world.n_faults, 0);
        assert_true(world.n_tried > 150);
}

int main(void) {
        const struct CMUnitTest tests[] = {cmocka_unit_test(no_field_yields_the_key_of_a_ca)};

        return cmocka_run_group_tests(tests, NULL, NULL);
}
