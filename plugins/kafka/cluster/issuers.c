#include "issuers.h"

#include <string.h>

#include "issuer.h"

#define OPEN_OPTION "allow.everyone.if.no.acl.found"

static const CertManager *issuer_of(const CertificateAuthority *spec) {
        return spec && spec->type == AUTHORITY_CERT_MANAGER ? spec->cert_manager : NULL;
}

void issuers_add(const KafkaCluster *cluster, const CertificateAuthority *spec, const char *field,
                 const char *authority, MrParts *parts) {
        const CertManager *issuer = issuer_of(spec);

        if (issuer)
                mr_parts_add_issuer(parts,
                                    &(MrIssuer){
                                            .struct_size = sizeof(MrIssuer),
                                            .authority = authority,
                                            .name = issuer->issuer->name,
                                            .kind = issuer->issuer->kind,
                                            .group = issuer->issuer->group,
                                            .secret = issuer->certificate->secret,
                                            .key = issuer->certificate->key,
                                            .field = mr_arena_strf(cluster->arena,
                                                                   "spec.%s.certManager", field),
                                    });
}

/* --- CAs that others share */

/* What any certificate of the cluster CA would be allowed, or NULL. */
static const char *opening_of(const KafkaCluster *cluster) {
        const char *open = mr_pairs_get(&cluster->spec->kafka->config, OPEN_OPTION);

        if (!cluster->is_kraft || cluster->migration.is_active)
                return "ZooKeeper admits every certificate of this CA";
        if (!cluster->spec->kafka->authorization)
                return "without spec.kafka.authorization, every certificate of this CA may do "
                       "everything";
        return open && !mr_streq(open, "false") ? "with " OPEN_OPTION
                                                  ", every certificate of this CA may act as a node"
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
        bool is_dedicated = mr_streq(
                mr_pairs_get(&cluster->resource->annotations, DEDICATED_ANNOTATION), "true");
        const char *opening = issuer && !is_dedicated ? opening_of(cluster) : NULL;

        if (opening)
                return mr_fail(err, MR_INVALID, "spec.clusterCa.type",
                               "%s; %sif the CA signs only for this cluster's nodes, annotate the "
                               "Kafka with " DEDICATED_ANNOTATION "=true",
                               opening, cluster->is_kraft ? "change that, or " : "");
        if (issuer && is_one_authority(cluster, issuer))
                mr_parts_warn(parts, "SharedIssuer",
                              "spec.clusterCa and spec.clientsCa have the same CA, so users pass "
                              "the handshake on the ports of nodes; use one CA for each");
        if (is_dedicated)
                return 0;
        warn_of_scope(issuer, "clusterCa", parts);
        warn_of_scope(issuer_of(cluster->spec->clients_ca), "clientsCa", parts);
        return 0;
}

/* --- principals */

/* ZooKeeper's members have the same CA, but never call a broker. A pool may have their name. */
static bool is_of_ensemble(const KafkaCluster *cluster, const char *secret) {
        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (mr_streq(cluster->nodes[i].name, secret))
                        return false;
        return mr_starts_with(
                secret, mr_arena_strf(cluster->arena, "%s-zookeeper-", cluster->resource->name));
}

MrStrings issuers_principals(const KafkaCluster *cluster) {
        MrArena *arena = cluster->arena;
        MrPairs lines = mr_subjects_read(arena,
                                         mr_facts_secret(cluster->facts,
                                                         cluster_trust(arena, cluster->resource),
                                                         MR_SUBJECTS_KEY)),
                sorted = {};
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

/* A node that does not run gets the list before it starts. */
static bool refuses(const KafkaCluster *cluster, const char *node, const char *principal) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node);
        const MrTree *settings = fact ? fact->settings : NULL;

        if (!mr_tree_get(settings, "authorizer.class.name"))
                return false;
        return !strstr(mr_arena_strf(cluster->arena, ";%s;",
                                     mr_tree_get_string(settings, "super.users") ?: ""),
                       mr_arena_strf(cluster->arena, ";User:%s;", principal));
}

void issuers_await_principals(const KafkaCluster *cluster, MrParts *parts) {
        MrStrings principals = issuers_principals(cluster);

        /* Inherited listeners do not use these certificates. */
        for (size_t i = 0; cluster->traffic > TRAFFIC_INHERITED && i < principals.n; i++)
                for (size_t k = 0; k < cluster->n_nodes; k++)
                        if (refuses(cluster, cluster->nodes[k].name, principals.items[i]))
                                mr_parts_await_subject(parts, principals.items[i],
                                                       cluster->nodes[k].name);
}
