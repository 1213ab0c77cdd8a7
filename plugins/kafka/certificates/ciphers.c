#include "ciphers.h"

#include <string.h>

#include "pkcs8.h"

#define SUITES "ssl.cipher.suites"
#define TYPES "EC|RSA|RSA-2048"

static const char *option_of(const KafkaCluster *cluster, const char *key) {
        return mr_pairs_get(&cluster->spec->kafka->config, key);
}

/* The only algorithm that the suites name, or NULL. */
static const char *named_algorithm(const KafkaCluster *cluster) {
        const char *suites = option_of(cluster, SUITES);

        if (!suites || strstr(suites, "${"))
                return NULL;
        bool has_rsa = strstr(suites, "_RSA_"), has_ec = strstr(suites, "_ECDSA_");
        return has_rsa == has_ec ? NULL : has_rsa ? "RSA" : "EC";
}

/* Its suites work with any key. */
static bool has_tls_1_3(const KafkaCluster *cluster) {
        const char *suites = option_of(cluster, SUITES),
                   *protocols = option_of(cluster, "ssl.enabled.protocols");

        return (strstr(suites, "TLS_AES_") || strstr(suites, "TLS_CHACHA20_")) &&
               (mr_is_empty(protocols) || strstr(protocols, "TLSv1.3") || strstr(protocols, "${"));
}

const char *ciphers_key_type(const KafkaCluster *cluster) {
        const char *type = mr_pairs_get(&cluster->resource->annotations, KEY_TYPE_ANNOTATION);

        if (type && mr_matches(type, TYPES))
                return type;
        return mr_streq(named_algorithm(cluster), "RSA") ? "RSA" : NULL;
}

static const char *algorithm_in(const KafkaCluster *cluster, const char *secret, const char *name) {
        return mr_certificate_key_algorithm(mr_facts_secret(
                cluster->facts, secret, mr_arena_strf(cluster->arena, "%s.crt", name)));
}

/* An algorithm other than `wanted` that a node has or will get, or NULL. While the CA's key is
 * replaced, nodes still have the old algorithm. */
static const char *other_algorithm(const KafkaCluster *cluster, const char *wanted) {
        const CertificateAuthority *authority = cluster->spec->cluster_ca;
        const char *secret =
                mr_arena_strf(cluster->arena, "%s-cluster-ca-cert", cluster->resource->name);
        const char *has = algorithm_in(cluster, secret, "ca"), *type = ciphers_key_type(cluster);

        /* The keys of requests do not follow the issuer's. */
        if (authority && authority->type == AUTHORITY_CERT_MANAGER)
                has = mr_streq(type, "EC") ? "EC" : "RSA";
        if (!has && (!authority || authority->generate != 0))
                has = type && mr_starts_with(type, "RSA") ? "RSA" : "EC";
        for (size_t i = 0; i < cluster->n_nodes && (!has || mr_streq(has, wanted)); i++)
                has = algorithm_in(cluster, cluster->nodes[i].name, cluster->nodes[i].name);
        return mr_streq(has, wanted) ? NULL : has;
}

int ciphers_check(const KafkaCluster *cluster, MrParts *parts, MrError *err) {
        const char *type = mr_pairs_get(&cluster->resource->annotations, KEY_TYPE_ANNOTATION),
                   *wanted = named_algorithm(cluster),
                   *has = wanted ? other_algorithm(cluster, wanted) : NULL;

        if (type && !mr_matches(type, TYPES))
                mr_parts_warn(parts, "UnknownKeyType",
                              "metadata.annotations." KEY_TYPE_ANNOTATION
                              ": \"%s\" is not a key type; use EC, RSA or RSA-2048",
                              type);
        if (!has && wanted && type && mr_matches(type, TYPES) && !mr_starts_with(type, wanted))
                mr_parts_warn(parts, "CipherSuites",
                              "metadata.annotations." KEY_TYPE_ANNOTATION
                              ": the next CA key would not fit " SUITES ", which needs %s keys",
                              wanted);
        if (!has)
                return 0;
        const char *remedy = mr_arena_strf(
                cluster->arena,
                "add a suite with %s. Or set the annotation " KEY_TYPE_ANNOTATION
                " to %s; an existing cluster must replace its CA key before it gets these suites",
                mr_streq(has, "EC") ? "ECDSA" : "RSA", wanted);
        if (!has_tls_1_3(cluster))
                return mr_fail(err, MR_INVALID, "spec.kafka.config[\"" SUITES "\"]",
                               "these suites need %s keys, but the nodes' keys are %s, so no TLS "
                               "handshake can succeed; %s",
                               wanted, has, remedy);
        mr_parts_warn(parts, "CipherSuites",
                      "spec.kafka.config: clients without TLS 1.3 cannot connect, because " SUITES
                      " needs %s keys for them, and the nodes' keys are %s; %s",
                      wanted, has, remedy);
        return 0;
}
