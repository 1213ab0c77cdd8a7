#include "issuers.h"

#include <string.h>

#include "certificates.h"
#include "issuer.h"
#include "plugins/kafka/cluster/look.h"

#define COMMON_SUBJECT "CN=cluster-operator,O=" CLUSTER_ORGANIZATION
#define OPEN_OPTION "allow.everyone.if.no.acl.found"

static const CertManager *issuer_of(const CertificateAuthority *spec) {
        return spec && spec->type == AUTHORITY_CERT_MANAGER ? spec->cert_manager : NULL;
}

static bool is_dedicated(const KafkaCluster *cluster) {
        return mr_streq(mr_pairs_get(&cluster->resource->annotations, DEDICATED_ANNOTATION),
                        "true");
}

static const char *subjects_of(const KafkaCluster *cluster) {
        return mr_facts_secret(cluster->facts, cluster_trust(cluster->arena, cluster->resource),
                               MR_SUBJECTS_KEY);
}

/* NULL: it does not run with an authorizer. A node that does not run gets the list before it
 * starts. */
static const char *super_users_of(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);
        const MrTree *settings = fact ? fact->settings : NULL;

        return mr_tree_get(settings, "authorizer.class.name")
                       ? mr_arena_strf(cluster->arena, ";%s;",
                                       mr_tree_get_string(settings, "super.users") ?: "")
                       : NULL;
}

/* Whether a subject that all clusters have is still a super user, other than by the user's wish. */
static bool has_common_subject(const KafkaCluster *cluster) {
        const char *listed = subjects_of(cluster),
                   *nodes = mr_arena_strf(cluster->arena, " CN=%s,O=" CLUSTER_ORGANIZATION "\n",
                                          kafka_group(cluster));

        if (!listed || strstr(listed, " " COMMON_SUBJECT "\n") || strstr(listed, nodes))
                return true;
        if (mr_strings_has(&cluster->spec->kafka->authorization->super_users, COMMON_SUBJECT))
                return false;
        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (strstr(super_users_of(cluster, &cluster->nodes[i]) ?: "",
                           ";User:" COMMON_SUBJECT ";"))
                        return true;
        return false;
}

void issuers_add(const KafkaCluster *cluster, const CertificateAuthority *spec, const char *field,
                 const char *authority, MrParts *parts) {
        const CertManager *asked = issuer_of(spec);

        if (!asked)
                return;
        MrIssuer issuer = {
                .struct_size = sizeof(MrIssuer),
                .authority = authority,
                .name = asked->issuer->name,
                .kind = asked->issuer->kind,
                .group = asked->issuer->group,
                .secret = asked->certificate->secret,
                .key = asked->certificate->key,
                .field = mr_arena_strf(cluster->arena, "spec.%s.certManager", field),
                .is_shared = !is_dedicated(cluster) && cluster->spec->kafka->authorization,
        };
        if (issuer.is_shared && has_common_subject(cluster))
                issuer.waits = "before they trust the issuer's CA, the nodes restart three times "
                               "to get subjects that no other cluster has";
        mr_parts_add_issuer(parts, &issuer);
}

/* --- CAs that others share */

/* What any certificate of the cluster CA would be allowed, or NULL. */
static const char *opening_of(const KafkaCluster *cluster) {
        const char *open = mr_pairs_get(&cluster->spec->kafka->config, OPEN_OPTION);

        if (kafka_uses_zookeeper(cluster))
                return "ZooKeeper admits every certificate of the issuer's CA";
        if (!cluster->spec->kafka->authorization)
                return "without spec.kafka.authorization, every certificate of the issuer's CA may "
                       "do "
                       "everything";
        return open && !mr_streq(open, "false")
                       ? "with " OPEN_OPTION
                         ", every certificate of the issuer's CA may act as a node"
                       : NULL;
}

static const char *declared_text(const KafkaCluster *cluster, const CertManager *issuer) {
        return issuer ? mr_facts_secret(cluster->facts, issuer->certificate->secret,
                                        issuer->certificate->key)
                      : NULL;
}

/* Compares the texts, because parsing them in each pass is slow. */
static bool is_one_authority(const KafkaCluster *cluster, const CertManager *of_nodes) {
        const char *nodes = declared_text(cluster, of_nodes),
                   *users = declared_text(cluster, issuer_of(cluster->spec->clients_ca));

        return !mr_is_empty(nodes) && !mr_is_empty(users) &&
               (strstr(nodes, users) || strstr(users, nodes));
}

static void warn_of_scope(const CertManager *issuer, const char *field, MrParts *parts) {
        if (issuer && mr_streq(issuer->issuer->kind, "ClusterIssuer"))
                mr_parts_warn(parts, "SharedIssuer",
                              "spec.%s.certManager.issuerRef: a ClusterIssuer signs for all "
                              "namespaces, so others may get the subject of a node or a user; use "
                              "an Issuer with a CA of its own",
                              field);
}

int issuers_check(const KafkaCluster *cluster, MrParts *parts, MrError *err) {
        const CertManager *issuer = issuer_of(cluster->spec->cluster_ca);
        bool trusts_shared =
                issuer || mr_starts_with(subjects_of(cluster) ?: "", MR_SUBJECTS_SHARED);
        const char *opening = trusts_shared && !is_dedicated(cluster) ? opening_of(cluster) : NULL;

        if (opening && !issuer)
                return mr_fail(err, MR_INVALID, "spec.clusterCa",
                               "the nodes still trust the issuer's CA, and %s; put that part of "
                               "the spec back until the change of the CA has ended",
                               opening);
        if (opening)
                return mr_fail(err, MR_INVALID,
                               cluster->is_kraft && !cluster->spec->kafka->authorization
                                       ? "spec.kafka.authorization"
                                       : "spec.clusterCa.type",
                               "%s; %sif the CA signs only for this cluster's nodes, annotate the "
                               "Kafka with " DEDICATED_ANNOTATION "=true",
                               opening, cluster->is_kraft ? "change that, or " : "");
        if (issuer && is_one_authority(cluster, issuer))
                mr_parts_warn(parts, "SharedIssuer",
                              "spec.clusterCa and spec.clientsCa have the same CA, so users pass "
                              "the handshake on the ports of nodes; use one CA for each");
        if (is_dedicated(cluster))
                return 0;
        warn_of_scope(issuer, "clusterCa", parts);
        warn_of_scope(issuer_of(cluster->spec->clients_ca), "clientsCa", parts);
        return 0;
}

/* --- principals */

/* ZooKeeper's members have the same CA, but never call a broker. A pool may have their name. */
static bool is_of_ensemble(const KafkaCluster *cluster, const char *secret) {
        return !kafka_node_named(cluster, secret) &&
               mr_starts_with(secret, mr_arena_strf(cluster->arena, "%s-zookeeper-",
                                                    cluster->resource->name));
}

MrStrings issuers_principals(const KafkaCluster *cluster) {
        MrArena *arena = cluster->arena;
        MrPairs lines = mr_subjects_read(arena, subjects_of(cluster)), sorted = {};
        MrStrings principals = {};

        for (size_t i = 0; i < lines.n; i++)
                if (!mr_pairs_get(&sorted, lines.items[i].value) &&
                    !is_of_ensemble(cluster, lines.items[i].key))
                        mr_pairs_set(arena, &sorted, lines.items[i].value, "");
        for (size_t i = 0; i < sorted.n; i++)
                mr_strings_add(arena, &principals,
                               mr_parts_literal(cluster->parts, sorted.items[i].key));
        return principals;
}

MrStrings issuers_own_principals(const KafkaCluster *cluster) {
        const MrPairs lines = mr_subjects_read(cluster->arena, subjects_of(cluster));
        MrStrings principals = {};

        for (size_t i = 0; i < lines.n; i++)
                if (mr_ends_with(lines.items[i].key, "-cluster-operator-certs") &&
                    !mr_strings_has(&principals, lines.items[i].value))
                        mr_strings_add(cluster->arena, &principals, lines.items[i].value);
        if (principals.n == 0)
                mr_strings_add(cluster->arena, &principals, COMMON_SUBJECT);
        return principals;
}

static bool refuses(const KafkaCluster *cluster, const KafkaNode *node, const char *principal) {
        const char *all = super_users_of(cluster, node);

        return all && !strstr(all, mr_arena_strf(cluster->arena, ";User:%s;", principal));
}

/* A node with a new address cannot restart before it has its certificate, whose subject may name
 * that address. It accepts the subject with the same restart, if other nodes serve meanwhile. */
static bool learns_it_later(const KafkaCluster *cluster, const KafkaNode *node) {
        bool others_stay = cluster->n_nodes == 1;

        for (size_t i = 0; !others_stay && i < cluster->n_nodes; i++)
                others_stay = !look_former_address(cluster, &cluster->nodes[i]);
        return (others_stay && look_former_address(cluster, node)) ||
               certificates_lacked_name(cluster, node);
}

void issuers_await_principals(const KafkaCluster *cluster, MrParts *parts) {
        MrStrings principals = issuers_principals(cluster);

        /* Inherited listeners do not use these certificates. */
        for (size_t i = 0; cluster->traffic > TRAFFIC_INHERITED && i < principals.n; i++)
                for (size_t k = 0; k < cluster->n_nodes; k++)
                        if (refuses(cluster, &cluster->nodes[k], principals.items[i]) &&
                            !learns_it_later(cluster, &cluster->nodes[k]))
                                mr_parts_await_subject(parts, principals.items[i],
                                                       cluster->nodes[k].name);
}
