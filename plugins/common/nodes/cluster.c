/* Identity, labels and certificate names of one cluster. */

#include "cluster.h"

#include <inttypes.h>
#include <string.h>

#include "claim-fact.h"
#include "holders.h"
#include "inherited-ensemble.h"
#include "internal/clocks.h"
#include "owner.h"
#include "plugins/common/cron.h"
#include "pools.h"
#include "storage.h"
#include "strays.h"

#define DEFAULT_VALIDITY_DAYS 365
#define DEFAULT_RENEWAL_DAYS 30
/* JVMs start slowly when many start at once. */
#define LATE_START_SEC 30
#define LATE_SEC 10

const char *cluster_key(MrArena *arena, const MrResource *resource) {
        return mr_owner_key(arena, resource);
}

/* A finish leaves the request to migrate in place. As in Strimzi, the status then decides. */
static bool is_switched_to_kraft(const MrResource *resource) {
        const char *asked = mr_pairs_get(&resource->annotations, KRAFT_ANNOTATION),
                   *state = mr_tree_get_string(mr_resource_status(resource), "kafkaMetadataState");

        return mr_streq(asked, "enabled") ||
               (mr_streq(asked, "migration") && mr_streq(state, "KRaft"));
}

bool cluster_has_zookeeper(const MrResource *resource) {
        const MrTree *section = mr_tree_find(resource->tree, "spec.zookeeper", false);

        return ((section && mr_tree_type(section) == MR_TREE_MAP) ||
                inherited_ensemble_is_external(resource)) &&
               !is_switched_to_kraft(resource);
}

/* Adds the names of the claims that a storage spec gives a node. */
static void add_claims(MrArena *arena, MrStrings *claims, const MrTree *storage, const char *node) {
        const char *type = mr_tree_get_string(storage, "type");

        if (mr_streq(type, "persistent-claim"))
                mr_strings_add(arena, claims, mr_arena_strf(arena, "data-%s", node));
        if (!mr_streq(type, "jbod"))
                return;
        const MrTree *volumes = mr_tree_get(storage, "volumes");
        MR_TREE_EACH (volume, volumes)
                if (mr_streq(mr_tree_get_string(volume, "type"), "persistent-claim"))
                        mr_strings_add(arena, claims,
                                       mr_arena_strf(arena, "data-%" PRId64 "-%s",
                                                     mr_tree_get_int(volume, "id", 0), node));
}

/* spec.kafka or spec.zookeeper: nodes numbered from 0. */
static void add_set_claims(MrArena *arena, MrStrings *claims, const MrResource *resource,
                           const char *component) {
        const MrTree *set = mr_tree_get(mr_tree_get(resource->tree, "spec"), component);
        int64_t replicas = mr_tree_get_int(set, "replicas", 0);

        for (int64_t i = 0; i < replicas && i < 1000; i++)
                add_claims(arena, claims, mr_tree_get(set, "storage"),
                           mr_arena_strf(arena, "%s-%s-%" PRId64, resource->name, component, i));
}

static MrStrings all_claims(const MrResource *resource, const MrFacts *facts, MrArena *arena) {
        PoolNodes nodes = pool_nodes(resource->name, facts, arena);
        MrStrings claims = {};

        add_set_claims(arena, &claims, resource, "zookeeper");
        if (nodes.n == 0)
                add_set_claims(arena, &claims, resource, "kafka");
        for (size_t i = 0; i < nodes.n; i++)
                add_claims(arena, &claims,
                           mr_tree_find(nodes.items[i].pool->tree, "spec.storage", false),
                           nodes.items[i].name);
        return claims;
}

/* A resource that was restored with its status has a new uid. With ZooKeeper, Kafka chooses an id
 * of its own, which claims do not record. */
static const char *id_in_status(const MrResource *resource) {
        const MrTree *status = mr_resource_status(resource);
        const char *id = mr_tree_get_string(status, "clusterId");
        bool has_zookeeper =
                cluster_has_zookeeper(resource) ||
                mr_streq(mr_tree_get_string(status, "kafkaMetadataState"), "ZooKeeper");

        return id && !has_zookeeper && mr_matches(id, CLUSTER_ID_PATTERN) ? id : NULL;
}

/* The id on a claim of the cluster that the spec does not name: one that a node uses, or else one
 * with data. Running nodes may have claims of a former cluster of their name beside them. */
static const char *id_on_other_claims(const MrResource *resource, const MrFacts *facts,
                                      bool of_zookeeper, bool is_used, MrArena *arena) {
        MrPairs claims = storage_cluster_claims(arena, facts, resource->name);
        const char *end = mr_arena_strf(arena, "/%s", resource->name);
        const MrNodeFact *fact;

        for (size_t i = 0; !is_used && (fact = mr_facts_next_node_of(facts, resource, &i));)
                if (mr_node_told(fact))
                        return NULL;
        for (size_t i = 0; i < claims.n; i++) {
                MrClaimFact claim = mr_claim_fact(facts, claims.items[i].key);
                if (mr_ends_with(claim.identity.cluster ?: "", end) &&
                    mr_streq(claim.identity.quorum, "zookeeper") == of_zookeeper &&
                    (is_used ? claim.node != NULL : mr_claim_may_have_data(claim)))
                        return claim.identity.cluster_id;
        }
        return NULL;
}

void cluster_derive_id(const MrResource *resource, char ret[MR_KAFKA_ID_MAX]) {
        _cleanup_free_ char *seed = mr_strf("cluster/%s", resource->uid ?: resource->name);

        mr_derived_id(seed, ret);
}

int cluster_identity(const MrResource *resource, const MrFacts *facts, bool of_zookeeper,
                     MrArena *arena, char ret[MR_KAFKA_ID_MAX], MrError *err) {
        MrStrings claims = all_claims(resource, facts, arena);
        const char *id = NULL, *from = NULL;

        for (size_t i = 0; i < claims.n; i++) {
                MrClaimFact claim = mr_claim_fact(facts, claims.items[i]);
                const char *found = claim.identity.cluster_id, *quorum = claim.identity.quorum;
                if (mr_is_empty(found) || (quorum && mr_streq(quorum, "zookeeper") != of_zookeeper))
                        continue;
                if (id && !mr_streq(id, found) && !resource->is_deleted)
                        return mr_fail(err, MR_INVALID, NULL,
                                       "storage %s belongs to the Kafka cluster %s, but %s belongs "
                                       "to %s; move the foreign "
                                       "one away, or give this cluster another name",
                                       from, id, claims.items[i], found);
                if (!id) {
                        id = found;
                        from = claims.items[i];
                }
        }
        id = id ?: id_on_other_claims(resource, facts, of_zookeeper, true, arena);
        id = id ?: mr_tree_find_string(resource->tree, "spec.inherited.clusterId");
        id = id || of_zookeeper ? id : id_in_status(resource);
        id = id ?: id_on_other_claims(resource, facts, of_zookeeper, false, arena);
        if (id && strlen(id) < MR_KAFKA_ID_MAX)
                memcpy(ret, id, strlen(id) + 1);
        else
                cluster_derive_id(resource, ret);
        return 0;
}

MrPairs cluster_labels(MrArena *arena, const MrResource *resource, const char *component) {
        MrPairs labels = {};

        mr_pairs_set(arena, &labels, CLUSTER_LABEL, resource->name);
        mr_pairs_set(arena, &labels, "strimzi.io/kind", resource->kind->name);
        mr_pairs_set(arena, &labels, "strimzi.io/name",
                     mr_arena_strf(arena, "%s-%s", resource->name, component));
        mr_pairs_set(arena, &labels, "strimzi.io/component-type", component);
        return labels;
}

void cluster_add_service_names(MrArena *arena, const MrFacts *facts, MrStrings *names,
                               const char *service, const char *ns) {
        mr_strings_add(arena, names, service);
        mr_strings_add(arena, names, mr_arena_strf(arena, "%s.%s", service, ns));
        mr_strings_add(arena, names, mr_arena_strf(arena, "%s.%s.svc", service, ns));
        mr_strings_add(arena, names,
                       mr_arena_strf(arena, "%s.%s.svc.%s", service, ns, mr_facts_domain(facts)));
}

int64_t cluster_renewal_days(int64_t validity_days) {
        if (validity_days > 2 * DEFAULT_RENEWAL_DAYS)
                return DEFAULT_RENEWAL_DAYS;
        return validity_days > 1 ? validity_days / 2 : 1;
}

int64_t cluster_ca_days(const MrResource *resource, const char *ca, const char *field) {
        const MrTree *written = mr_tree_get(mr_tree_get(resource->tree, "spec"), ca);
        int64_t validity = mr_tree_get_int(written, "validityDays", DEFAULT_VALIDITY_DAYS);

        return mr_streq(field, "renewalDays")
                       ? mr_tree_get_int(written, field, cluster_renewal_days(validity))
                       : validity;
}

const char *cluster_renewal_postponed(const MrResource *resource, const MrFacts *facts) {
        const MrTree *windows = mr_tree_find(resource->tree, "spec.maintenanceTimeWindows", false);
        Cron cron;

        for (size_t i = 0; i < mr_tree_size(windows); i++) {
                const char *text = mr_tree_string(mr_tree_at(windows, i));
                if (text && cron_parse(text, &cron, NULL) >= 0 &&
                    cron_is_open(&cron, mr_facts_now(facts)) &&
                    cron_is_open(&cron, mr_facts_latest(facts)))
                        return NULL;
        }
        return mr_tree_size(windows) > 0
                       ? "it is renewed in the next window of spec.maintenanceTimeWindows"
                       : NULL;
}

bool cluster_node_is_late(const MrFacts *facts, const char *node) {
        const MrNodeFact *fact = mr_facts_node(facts, node);

        return fact && fact->since > 0 &&
               mr_facts_now(facts) - fact->since >=
                       (fact->state == MR_NODE_STARTING ? LATE_START_SEC : LATE_SEC);
}

const char *cluster_trust(MrArena *arena, const MrResource *resource) {
        return mr_arena_strf(arena, "%s-trustbundle", resource->name);
}

const char *cluster_trust_text(MrArena *arena, const MrResource *resource, const char *key) {
        return mr_arena_strf(arena, "@{secret:%s/%s}", cluster_trust(arena, resource), key);
}

MrCertificate cluster_node_certificate(MrArena *arena, const MrResource *resource,
                                       const MrFacts *facts, const char *node,
                                       const char *component, const char *headless) {
        MrCertificate certificate = {
                .name = node,
                .authority = mr_arena_strf(arena, "%s-cluster-ca", resource->name),
                .key_prefix = node,
                .common_name = mr_arena_strf(arena, "%s-%s", resource->name, component),
                .organization = CLUSTER_ORGANIZATION,
                .validity_days = cluster_ca_days(resource, "clusterCa", "validityDays"),
                .renewal_days = cluster_ca_days(resource, "clusterCa", "renewalDays"),
                .postponed = cluster_renewal_postponed(resource, facts),
                .labels = cluster_labels(arena, resource, component),
        };

        mr_strings_add(arena, &certificate.names, mr_arena_strf(arena, "@{addr:%s}", node));
        mr_strings_add(arena, &certificate.names, node);
        mr_strings_add(arena, &certificate.names,
                       mr_arena_strf(arena, "%s.%s.%s.svc", node, headless, resource->ns));
        mr_strings_add(arena, &certificate.names,
                       mr_arena_strf(arena, "%s.%s.%s.svc.%s", node, headless, resource->ns,
                                     mr_facts_domain(facts)));
        return certificate;
}

#define RESTART_SEC 120

bool cluster_node_stays_down(const MrFacts *facts, const char *node) {
        const MrNodeFact *fact = mr_facts_node(facts, node);

        if (!fact || fact->state == MR_NODE_RUNNING)
                return !fact;
        /* Its hostd may only be restarting. */
        if (fact->state == MR_NODE_UNKNOWN)
                return mr_facts_now(facts) - fact->since > RESTART_SEC;
        return fact->restarts > 0 || fact->state == MR_NODE_FAILED || fact->state == MR_NODE_HELD ||
               (fact->since > 0 && mr_facts_now(facts) - fact->since > RESTART_SEC);
}
