/* Certificates of a cluster, from the authorities to the files of a node. */

#include "certificates.h"

#include <ctype.h>
#include <inttypes.h>

#include "chain.h"
#include "ciphers.h"
#include "internal/authorities.h"
#include "internal/certificates.h"
#include "internal/clocks.h"
#include "internal/flawed-ca.h"
#include "issuers.h"
#include "plugins/kafka/adoption/inherited.h"
#include "plugins/kafka/cluster/entity.h"
#include "plugins/kafka/cluster/look.h"
#include "plugins/kafka/cluster/relocation.h"
#include "plugins/kafka/listeners/listener.h"
#include "plugins/kafka/listeners/outer.h"

/* The kinds of TLS connection, for the table of which releases can reload their certificates. A
 * broker reloads on any change of its own dynamic configuration (KIP-226). Connections of the
 * controller quorum keep their certificates until the process exits (KAFKA-20025, KAFKA-20583). The
 * ZooKeeper client reads them for each new connection. */
typedef enum Link {
        LINK_LISTENER,  /* from clients and brokers to a broker */
        LINK_BROKERS,   /* from a broker to others */
        LINK_ZOOKEEPER, /* from a broker to ZooKeeper */
        LINK_CONTROL,   /* to a controller */
        LINK_QUORUM,    /* from any node to the controllers */
        _LINK_MAX,
} Link;

static const struct {
        int major, minor; /* the first release that reloads; 0: none */
} rereads[_LINK_MAX] = {
        [LINK_LISTENER] = {3, 8},
        [LINK_BROKERS] = {3, 8},
        [LINK_ZOOKEEPER] = {3, 8},
};

static bool link_rereads(const KafkaCluster *cluster, Link link) {
        return rereads[link].major > 0 &&
               kafka_version_is_at_least(cluster->version, rereads[link].major,
                                         rereads[link].minor);
}

/* Whether every link that uses the node's certificate can reload it. */
static bool node_rereads(const KafkaCluster *cluster, const KafkaNode *node) {
        bool result = node->mode != MODE_ZOOKEEPER ? link_rereads(cluster, LINK_QUORUM)
                                                   : link_rereads(cluster, LINK_ZOOKEEPER);

        if (node->is_controller)
                result = result && link_rereads(cluster, LINK_CONTROL);
        return result && cluster->traffic == TRAFFIC_OWN && link_rereads(cluster, LINK_BROKERS) &&
               link_rereads(cluster, LINK_LISTENER);
}

static const char *secret(const KafkaCluster *cluster, const char *suffix) {
        return mr_arena_strf(cluster->arena, "%s-%s", cluster->resource->name, suffix);
}

/* --- shared by the cluster */

static int64_t authority_days(const KafkaCluster *cluster, const char *field) {
        const MrTree *written = mr_tree_get(mr_tree_get(cluster->resource->tree, "spec"), field);

        return mr_tree_get_int(written, "validityDays", MR_AUTHORITY_DAYS);
}

static void add_authority(const KafkaCluster *cluster, const char *field, const char *name,
                          const char *type, MrParts *parts) {
        bool is_cluster = mr_streq(field, "clusterCa");
        const CertificateAuthority *spec =
                is_cluster ? cluster->spec->cluster_ca : cluster->spec->clients_ca;

        if (spec && spec->generate == 0 && spec->type != AUTHORITY_CERT_MANAGER)
                return;
        issuers_add(cluster, spec, field, secret(cluster, name), parts);
        mr_parts_add(parts,
                     (MrPart){
                             .kind = MR_PART_CERTIFICATE,
                             .certificate =
                                     {
                                             .name = secret(cluster, name),
                                             .key_prefix = "ca",
                                             .common_name = name,
                                             .organization = CLUSTER_ORGANIZATION,
                                             .validity_days = authority_days(cluster, field),
                                             .renewal_days = cluster_ca_days(cluster->resource,
                                                                             field, "renewalDays"),
                                             .with_pkcs12 = true,
                                             .outlives = spec && spec->goes_with_cluster == 0 &&
                                                         !relocation_is_lent(cluster),
                                             .key_type = type,
                                             .replaces_key = spec && spec->expiration_policy ==
                                                                             EXPIRATION_REPLACE_KEY,
                                             .postponed = cluster_renewal_postponed(
                                                     cluster->resource, cluster->facts),
                                             .labels = cluster_labels(cluster->arena,
                                                                      cluster->resource, "kafka"),
                                     },
                     });
}

void certificates_annotate_authority(const KafkaCluster *cluster, MrCertificate *authority) {
        bool is_cluster = mr_ends_with(authority->name, "-cluster-ca");
        const char *field = is_cluster ? "clusterCa" : "clientsCa";
        const CertificateAuthority *spec =
                is_cluster ? cluster->spec->cluster_ca : cluster->spec->clients_ca;
        int64_t signed_days = cluster_ca_days(cluster->resource, field, "validityDays");
        MrPairs *annotations = &authority->tags.annotations;

        if ((spec && spec->goes_with_cluster == 1) || relocation_is_lent(cluster))
                mr_pairs_set(cluster->arena, annotations, MR_KEPT_WITH_CLAIMS, "false");
        /* A former cluster CA ends sooner, when no node uses it. */
        if (!is_cluster && signed_days < authority->validity_days)
                mr_pairs_set(cluster->arena, annotations, MR_FORMER_DAYS,
                             mr_arena_strf(cluster->arena, "%" PRId64, signed_days));
}

/* The client certificate with which millrace connects to the cluster. */
static void add_operator_certificate(const KafkaCluster *cluster, MrParts *parts) {
        mr_parts_add(
                parts,
                (MrPart){
                        .kind = MR_PART_CERTIFICATE,
                        .certificate =
                                {
                                        .name = secret(cluster, "cluster-operator-certs"),
                                        .authority = secret(cluster, "cluster-ca"),
                                        .key_prefix = "cluster-operator",
                                        .common_name = "cluster-operator",
                                        .organization = CLUSTER_ORGANIZATION,
                                        .validity_days = cluster_ca_days(
                                                cluster->resource, "clusterCa", "validityDays"),
                                        .renewal_days = cluster_ca_days(cluster->resource,
                                                                        "clusterCa", "renewalDays"),
                                        .labels = cluster_labels(cluster->arena, cluster->resource,
                                                                 "kafka"),
                                },
                });
}

/* The clients CA is marked public: clients hold its certificates and are slow to replace them. */
static void add_trust(const KafkaCluster *cluster, const char *field, const char *authority,
                      const char *key, MrParts *parts) {
        mr_parts_add(
                parts,
                (MrPart){
                        .kind = MR_PART_TRUST,
                        .trust =
                                {
                                        .name = cluster_trust(cluster->arena, cluster->resource),
                                        .key = key,
                                        .authority = secret(cluster, authority),
                                        .renewal_days = cluster_ca_days(cluster->resource, field,
                                                                        "renewalDays"),
                                        .is_public = mr_streq(field, "clientsCa"),
                                        .labels = cluster_labels(cluster->arena, cluster->resource,
                                                                 "trust-bundle"),
                                },
                });
}

/* Its subject is no super user. */
static void add_machines_certificate(const KafkaCluster *cluster, MrParts *parts) {
        const MrStrings names = listeners_machine_names(cluster);

        if (names.n == 0)
                return;
        const char *name = secret(cluster, MACHINES_SECRET);
        MrCertificate certificate = cluster_node_certificate(
                cluster->arena, cluster->resource, cluster->facts, name, MACHINES_SECRET, name);
        certificate.key_prefix = "machines";
        certificate.names = names;
        mr_parts_add(parts, (MrPart){.kind = MR_PART_CERTIFICATE, .certificate = certificate});
}

void certificates_add(const KafkaCluster *cluster, MrParts *parts) {
        const char *type = ciphers_key_type(cluster);

        add_authority(cluster, "clusterCa", "cluster-ca", type, parts);
        add_authority(cluster, "clientsCa", "clients-ca", type, parts);
        add_operator_certificate(cluster, parts);
        add_machines_certificate(cluster, parts);
        add_trust(cluster, "clusterCa", "cluster-ca", CLUSTER_TRUST_KEY, parts);
        add_trust(cluster, "clientsCa", "clients-ca", CLIENTS_TRUST_KEY, parts);
        issuers_await_principals(cluster, parts);
}

/* --- per node */

static void add_certificate(const KafkaCluster *cluster, const KafkaNode *node, MrParts *parts) {
        const char *brokers = secret(cluster, "kafka-brokers"), *ns = cluster->resource->ns;
        MrCertificate certificate = cluster_node_certificate(
                cluster->arena, cluster->resource, cluster->facts, node->name, "kafka", brokers);

        cluster_add_service_names(cluster->arena, cluster->facts, &certificate.names,
                                  secret(cluster, "kafka-bootstrap"), ns);
        cluster_add_service_names(cluster->arena, cluster->facts, &certificate.names, brokers, ns);
        if (node->is_broker)
                listeners_add_names(cluster, node, &certificate.names);
        outer_add_names(cluster, node, &certificate.names);
        mr_parts_add(parts, (MrPart){.kind = MR_PART_CERTIFICATE, .certificate = certificate});
}

static bool has_own_pair(const KafkaCluster *cluster, const Listener *listener) {
        return listener_keystore_file(cluster, listener) != NULL;
}

/* Returns the listener endpoints that require a client certificate or, without
 * `with_client_certificates`, those that present the node's certificate. */
static MrStrings endpoints_of(const KafkaCluster *cluster, bool with_client_certificates) {
        MrStrings endpoints = {};

        LISTENER_EACH (listener, cluster->spec->kafka)
                if (!listener->inherited &&
                    (with_client_certificates ? listener_has(listener, AUTHENTICATION_TLS)
                                              : listener->tls && !has_own_pair(cluster, listener)))
                        mr_strings_add(cluster->arena, &endpoints,
                                       listener_endpoint(cluster->arena, listener));
        return endpoints;
}

/* The option to alter so that a broker reloads its files. Any per-broker option would do. */
static const char *told_by(const KafkaCluster *cluster, const char *listener, const char *store) {
        char *text =
                mr_arena_strf(cluster->arena, "listener.name.%s.ssl.%s.location", listener, store);

        for (char *c = text; *c; c++)
                *c = (char) tolower((unsigned char) *c);
        return text;
}

static const char *first_with_clients(const KafkaCluster *cluster) {
        LISTENER_EACH (listener, cluster->spec->kafka)
                if (listener->tls && !listener->inherited &&
                    listener_has(listener, AUTHENTICATION_TLS))
                        return listener_id(cluster->arena, listener);
        return cluster->replication_listener;
}

static void add_file(const KafkaCluster *cluster, const KafkaNode *node, MrFile file,
                     const char *key, MrParts *parts) {
        file.node = node->name;
        mr_parts_add(parts, (MrPart){.kind = MR_PART_FILE, .file = file});
        if (file.effect == MR_EFFECT_RESTART)
                return;
        /* This setting deletes an override that does not exist. It changes nothing, but the request
         * triggers the reload. */
        KafkaSetting setting = {
                .scope = mr_arena_strf(cluster->arena, "broker/%" PRId64, node->id),
                .key = key,
                .reloads = mr_arena_strf(cluster->arena, "%s/%s", node->name, file.name)};
        kafka_add_setting(cluster->raw_view, setting, parts);
}

static MrStrings with_replication(const KafkaCluster *cluster, MrStrings endpoints) {
        mr_strings_add(cluster->arena, &endpoints, ENDPOINT_REPLICATION);
        return endpoints;
}

/* The endpoints at which a node presents its own certificate. */
static MrStrings own_endpoints(const KafkaCluster *cluster, const KafkaNode *node) {
        MrStrings endpoints = {};

        if (node->is_broker)
                endpoints = with_replication(cluster, endpoints_of(cluster, false));
        if (node->is_controller)
                mr_strings_add(cluster->arena, &endpoints, ENDPOINT_CONTROL);
        return endpoints;
}

static void add_own_files(const KafkaCluster *cluster, const KafkaNode *node, MrParts *parts) {
        MrArena *arena = cluster->arena;
        MrFileEffect effect = node_rereads(cluster, node) ? MR_EFFECT_NONE : MR_EFFECT_RESTART;
        MrStrings replication = with_replication(cluster, (MrStrings){});

        add_file(cluster, node,
                 (MrFile){
                         .name = mr_arena_strf(arena, "%s.pem", node->name),
                         .content = mr_arena_strf(arena, "@{secret:%s/%s.pem}", node->name,
                                                  node->name),
                         .effect = effect,
                         .shows = MR_SHOWS_CERTIFICATE,
                         .shown_at = own_endpoints(cluster, node),
                 },
                 told_by(cluster, cluster->replication_listener, "keystore"), parts);
        add_file(cluster, node,
                 (MrFile){
                         .name = "cluster-ca.crt",
                         .content = cluster_trust_text(arena, cluster->resource, CLUSTER_TRUST_KEY),
                         .effect = effect,
                         .shows = MR_SHOWS_TRUST,
                         .shown_at = replication,
                 },
                 told_by(cluster, cluster->replication_listener, "truststore"), parts);
}

static void add_clients_file(const KafkaCluster *cluster, const KafkaNode *node,
                             MrFileEffect effect, MrParts *parts) {
        MrStrings endpoints = endpoints_of(cluster, true);

        if (endpoints.n == 0)
                return;
        add_file(cluster, node,
                 (MrFile){
                         .name = "clients-ca.crt",
                         .content = cluster_trust_text(cluster->arena, cluster->resource,
                                                       CLIENTS_TRUST_KEY),
                         .effect = effect,
                         .shows = MR_SHOWS_TRUST,
                         .shown_at = endpoints,
                 },
                 told_by(cluster, first_with_clients(cluster), "truststore"), parts);
}

/* The content of a listener's key store. NULL: it is left out. */
static const char *pair_text(const KafkaCluster *cluster, const Listener *listener) {
        MrArena *arena = cluster->arena;

        if (listener_names_machines(cluster, listener))
                return mr_arena_strf(arena, "@{secret:%s/machines.pem}",
                                     secret(cluster, MACHINES_SECRET));
        const KeyPairSecret *pair = listener->configuration->key_pair;
        const char *key = key_pair_key(arena, cluster->facts, pair);
        const char *chain = mr_facts_secret(cluster->facts, pair->secret, pair->certificate);
        /* Otherwise the listener's checks have refused such a Secret. */
        if (mr_facts_renews_only(cluster->facts) &&
            (!key || mr_chain_read(arena, chain ?: "").n == 0))
                return NULL;
        return mr_arena_strf(arena, "@{secret:%s/%s}\n@{secret:%s/%s}\n", pair->secret,
                             key ? key : pair->key, pair->secret, pair->certificate);
}

static void add_pair_file(const KafkaCluster *cluster, const KafkaNode *node,
                          const Listener *listener, MrFileEffect effect, MrParts *parts) {
        MrFile file = {.name = listener_keystore_file(cluster, listener),
                       .content = pair_text(cluster, listener),
                       .effect = effect,
                       .shows = MR_SHOWS_CERTIFICATE};

        mr_strings_add(cluster->arena, &file.shown_at, listener_endpoint(cluster->arena, listener));
        if (file.content)
                add_file(cluster, node, file,
                         told_by(cluster, listener_id(cluster->arena, listener), "keystore"),
                         parts);
}

void certificates_add_node(const KafkaCluster *cluster, const KafkaNode *node, MrParts *parts) {
        MrFileEffect effect =
                link_rereads(cluster, LINK_LISTENER) ? MR_EFFECT_NONE : MR_EFFECT_RESTART;

        add_certificate(cluster, node, parts);
        if (inherited_uses_own_tls(cluster))
                add_own_files(cluster, node, parts);
        if (!node->is_broker)
                return;
        add_clients_file(cluster, node, effect, parts);
        LISTENER_EACH (listener, cluster->spec->kafka)
                if (has_own_pair(cluster, listener))
                        add_pair_file(cluster, node, listener, effect, parts);
}

/* The endpoints to probe with a TLS handshake. Skips those whose certificates change only with a
 * restart. */
static MrStrings looked_at(const KafkaCluster *cluster) {
        MrStrings endpoints = {};
        bool all = kafka_uses_zookeeper(cluster);

        LISTENER_EACH (listener, cluster->spec->kafka)
                if (listener->tls &&
                    (has_own_pair(cluster, listener) ||
                     (!listener->inherited && (all || listener_has(listener, AUTHENTICATION_TLS)))))
                        mr_strings_add(cluster->arena, &endpoints,
                                       listener_endpoint(cluster->arena, listener));
        return all ? with_replication(cluster, endpoints) : endpoints;
}

static void add_endpoint(const KafkaCluster *cluster, const char *endpoint, MrStrings *endpoints) {
        if (!mr_strings_has(endpoints, endpoint))
                mr_strings_add(cluster->arena, endpoints, endpoint);
}

void certificates_add_probe(const KafkaCluster *cluster, bool is_anybody_late, MrProbes *probes) {
        MrProbe probe = {.name = "tls", .protocol = "tls"};
        MrStrings endpoints = looked_at(cluster);

        if (kafka_metrics_looked_at(cluster))
                add_endpoint(cluster, kafka_metrics_looked_at(cluster), &endpoints);
        if (is_anybody_late) {
                add_endpoint(cluster, ENDPOINT_REPLICATION, &endpoints);
                add_endpoint(cluster, ENDPOINT_CONTROL, &endpoints);
        }
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                if (!node->is_broker && !is_anybody_late)
                        continue;
                for (size_t k = 0; k < endpoints.n; k++)
                        mr_strings_add(cluster->arena, &probe.endpoints,
                                       mr_arena_strf(cluster->arena, "%s/%s", node->name,
                                                     endpoints.items[k]));
        }
        if (!inherited_uses_own_tls(cluster))
                probe.endpoints = (MrStrings){};
        inherited_add_handshakes(cluster, &probe.endpoints);
        if (probe.endpoints.n > 0)
                probes->items[probes->n++] = probe;
}

/* The probe expects the wanted address, which the process may not use yet. */
const char *certificates_lacked_name(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrTree *shown = mr_tree_get(mr_facts_view(cluster->facts, "tls"), node->name);
        const char *name = mr_tree_get_string(
                mr_tree_get(shown, node->is_broker ? ENDPOINT_REPLICATION : ENDPOINT_CONTROL),
                "lacks");

        return name && look_runs_under(cluster, node, name) ? name : NULL;
}

bool certificates_are_refused(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrTree *shown = mr_tree_get(mr_facts_view(cluster->facts, "tls"), node->name);
        MrStrings endpoints = own_endpoints(cluster, node);

        for (size_t i = 0; i < endpoints.n; i++)
                if (mr_facts_is_out_of_date(cluster->facts, mr_tree_get(shown, endpoints.items[i])))
                        return true;
        return certificates_lacked_name(cluster, node) ||
               node_trusts_flawed_ca(cluster->arena, cluster->facts,
                                     cluster_trust(cluster->arena, cluster->resource), node->name);
}
