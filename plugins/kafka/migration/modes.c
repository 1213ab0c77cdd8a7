/* What the phase of a migration means for the spec, the nodes and their claims. */

#include "migration.h"

#include "claim.h"
#include "plugins/common/nodes/inherited-ensemble.h"
#include "sdk/stored.h"

static int refuse_old_spec(MrError *err) {
        return mr_fail(err, MR_INVALID, "spec.zookeeper",
                       "the cluster runs without ZooKeeper and cannot go back to it; remove "
                       "spec.zookeeper, and keep its node pools or apply them again");
}

int migration_admit(const MrResource *resource, MrError *err) {
        const char *state = mr_tree_find_string(mr_resource_status(resource), "kafkaMetadataState");

        /* A finish leaves the request to migrate in place. */
        return state && mr_matches(state, "(Pre)?KRaft") && cluster_has_zookeeper(resource) &&
                               !mr_streq(mr_pairs_get(&resource->annotations, KRAFT_ANNOTATION),
                                         "migration")
                       ? refuse_old_spec(err)
                       : 0;
}

static int check_migrating(KafkaCluster *cluster, MrError *err) {
        const char *asked = cluster->spec->kafka->version;

        if (!cluster->spec->zookeeper && !inherited_ensemble_is_external(cluster->resource) &&
            migration_wants_zookeeper(&cluster->migration))
                return mr_fail(err, MR_INVALID, "spec.zookeeper",
                               "the migration still needs ZooKeeper; keep spec.zookeeper until "
                               "status.kafkaMetadataState is KRaft");
        if (asked && !mr_streq(asked, cluster->version->name))
                kafka_wait(cluster, MR_ENDS_WITH_CAUSE, "ProcedureWaits",
                           "the change to Kafka %s waits: %s", asked, migration_work.reason);
        return 0;
}

int migration_check_spec(KafkaCluster *cluster, MrError *err) {
        const Migration *m = &cluster->migration;

        if (m->is_active)
                return check_migrating(cluster, err);
        if (cluster->is_kraft && m->zookeeper_node && (cluster->spec->zookeeper || m->kraft_claim))
                return mr_fail(err, MR_INVALID, "spec.zookeeper",
                               "%s still has the metadata; %s, and see 'millctl help migrate'",
                               m->zookeeper_node,
                               cluster->spec->zookeeper ? "remove the annotation " KRAFT_ANNOTATION
                                                        : "put spec.zookeeper back");
        if (cluster->is_kraft)
                return 0;
        if (m->controllers[MODE_KRAFT] || m->brokers[MODE_KRAFT])
                return refuse_old_spec(err);
        if (m->kraft_claim && m->zookeeper_claim && !m->zookeeper_node &&
            !m->brokers[MODE_ZOOKEEPER])
                return mr_fail(err, MR_INVALID, "spec.zookeeper",
                               "storage %s shows that the cluster has migrated to KRaft; remove "
                               "spec.zookeeper, set spec.kafka.version, and apply its node pools",
                               m->kraft_claim);
        return 0;
}

/* --- nodes */

static MetadataMode told_mode(const KafkaCluster *cluster, const KafkaNode *node) {
        return migration_mode(kafka_node_settings(cluster, node->name));
}

static bool was_broker(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);

        return fact && mr_tree_get(mr_node_told(fact), "broker.id");
}

int migration_select_nodes(KafkaCluster *cluster, MrError *err) {
        const Migration *m = &cluster->migration;
        bool is_new = !m->is_active && !m->zookeeper_node && !m->zookeeper_claim && !m->unseen_node;
        size_t n = 0;

        if (!migration_wants_zookeeper(&cluster->migration) || cluster->resource->is_deleted)
                return 0;
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                if (node->is_controller && is_new)
                        return mr_fail(err, MR_INVALID, "spec.zookeeper",
                                       "a cluster with ZooKeeper has no controllers of its own; "
                                       "give its node pools only the role broker");
                if (node->is_controller && (node->is_broker || was_broker(cluster, node)))
                        return mr_fail(err, MR_INVALID, "spec.zookeeper",
                                       "the brokers of a cluster with ZooKeeper cannot be "
                                       "controllers; give the pool %s only the role broker",
                                       node->pool);
                if (!node->is_controller || cluster->is_kraft) {
                        cluster->nodes[n++] = *node;
                        continue;
                }
                cluster->idle_pool = node->pool;
                for (size_t k = 0; k < storage_volumes(node->storage); k++)
                        if (storage_volume_at(node->storage, k)->type == STORAGE_EPHEMERAL)
                                cluster->idle_pool_is_ephemeral = true;
        }
        cluster->n_nodes = n;
        return 0;
}

static bool has_empty_disk(const KafkaCluster *cluster, const KafkaNode *node) {
        for (size_t i = 0; i < storage_volumes(node->storage); i++) {
                MrClaimFact claim = mr_claim_fact(cluster->facts, kafka_claim(cluster, node, i));
                /* Without a claim, the disk is empty at each start. */
                if (claim.is_seen ? !mr_claim_has_data(claim)
                                  : storage_volume_at(node->storage, i)->type != STORAGE_EPHEMERAL)
                        return true;
        }
        return false;
}

static MetadataMode mode_of_broker(const KafkaCluster *cluster, const KafkaNode *node) {
        switch (cluster->migration.phase) {
        case MIGRATION_COPYING:
                return MODE_BOTH;
        case MIGRATION_SWITCHING_BROKERS:
        case MIGRATION_AWAITING_APPROVAL:
                /* After a rollback the broker would refuse a disk that was formatted for KRaft. */
                return has_empty_disk(cluster, node) ? MODE_BOTH : MODE_KRAFT;
        case MIGRATION_FINALIZING:
        case MIGRATION_REMOVING_ZOOKEEPER:
                return MODE_KRAFT;
        case MIGRATION_REVERTING_BROKERS:
                return told_mode(cluster, node) == MODE_ZOOKEEPER ? MODE_ZOOKEEPER : MODE_BOTH;
        case MIGRATION_REMOVING_CONTROLLERS:
                return told_mode(cluster, node) == MODE_BOTH ? MODE_BOTH : MODE_ZOOKEEPER;
        default:
                return MODE_ZOOKEEPER;
        }
}

static MetadataMode mode_of(const KafkaCluster *cluster, const KafkaNode *node) {
        MigrationPhase phase = cluster->migration.phase;

        if (!cluster->migration.is_active)
                return cluster->is_kraft ? MODE_KRAFT : MODE_ZOOKEEPER;
        if (node->is_broker)
                return mode_of_broker(cluster, node);
        return phase == MIGRATION_FINALIZING || phase == MIGRATION_REMOVING_ZOOKEEPER ? MODE_KRAFT
                                                                                      : MODE_BOTH;
}

/* A stopped node reports no version. NULL: unknown. */
static const KafkaVersion *last_version(const KafkaCluster *cluster) {
        const MrTree *status = mr_resource_status(cluster->resource);
        const char *name = mr_tree_get_string(status, "kafkaVersion");

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const MrNodeFact *fact = mr_facts_node(cluster->facts, cluster->nodes[i].name);
                if (fact && fact->version)
                        name = fact->version;
        }
        return kafka_version_named(cluster->arena, name);
}

/* The default version is newer without ZooKeeper. An old file from which the user has only removed
 * spec.zookeeper must not start an upgrade that cannot be undone. */
static int check_default_version(const KafkaCluster *cluster, MrError *err) {
        if (cluster->spec->kafka->version || cluster->resource->is_deleted ||
            !cluster->migration.zookeeper_claim || !cluster->migration.kraft_claim)
                return 0;
        const KafkaVersion *running = last_version(cluster);
        if ((running && !running->protocol) || cluster->version->protocol)
                return 0;
        return mr_fail(err, MR_INVALID, "spec.kafka.version",
                       "without ZooKeeper the default is Kafka %s, and that upgrade cannot be "
                       "undone; set %s to stay, or %s to upgrade",
                       cluster->version->name,
                       running ? running->name : "the version that it last ran",
                       cluster->version->name);
}

int migration_settle(KafkaCluster *cluster, MrError *err) {
        const Migration *m = &cluster->migration;
        char id[MR_KAFKA_ID_MAX];

        int r = cluster_identity(cluster->resource, cluster->facts, true, cluster->arena, id, err);
        if (r < 0)
                return r;
        cluster->id = cluster->zookeeper_id = mr_arena_strdup(cluster->arena, id);
        if (cluster->is_kraft) {
                r = cluster_identity(cluster->resource, cluster->facts, false, cluster->arena, id,
                                     err);
                if (r < 0)
                        return r;
                cluster->id = m->is_active && m->cluster_id ? m->cluster_id
                                                            : mr_arena_strdup(cluster->arena, id);
        }
        for (size_t i = 0; i < cluster->n_nodes; i++)
                cluster->nodes[i].mode = mode_of(cluster, &cluster->nodes[i]);
        return check_default_version(cluster, err);
}

/* --- claims */

bool migration_is_old_claim(const KafkaCluster *cluster, const KafkaNode *node, const char *claim) {
        const char *quorum = mr_claim_fact(cluster->facts, claim).identity.quorum;

        if (!cluster->is_kraft || node->is_controller)
                return !cluster->is_kraft;
        if (quorum)
                return mr_streq(quorum, "zookeeper");
        /* A claim that has vanished counts as lost only under the id that it had. */
        return node->mode != MODE_KRAFT ||
               (!mr_streq(cluster->id, cluster->zookeeper_id) &&
                mr_claim_node_had_data(cluster->facts, cluster->resource->ns, node->name,
                                       cluster->zookeeper_id));
}

/* A second migration that began from their old log would undo every change since the rollback. */
bool migration_discards(const KafkaCluster *cluster, const KafkaNode *node) {
        return cluster->migration.phase == MIGRATION_REVERTING_BROKERS && !node->is_broker &&
               !cluster->resource->is_deleted;
}

const char *migration_state(const KafkaCluster *cluster) {
        switch (cluster->migration.phase) {
        case MIGRATION_NONE:
        case MIGRATION_CHECKING:
                return cluster->is_kraft ? "KRaft" : "ZooKeeper";
        case MIGRATION_SWITCHING_BROKERS:
                return "KRaftDualWriting";
        case MIGRATION_AWAITING_APPROVAL:
                return "KRaftPostMigration";
        case MIGRATION_FINALIZING:
        case MIGRATION_REMOVING_ZOOKEEPER:
                return "PreKRaft";
        case MIGRATION_REVERTING_BROKERS:
                return cluster->migration.brokers[MODE_KRAFT] ? "KRaftPostMigration"
                                                              : "KRaftDualWriting";
        default:
                return "KRaftMigration";
        }
}
