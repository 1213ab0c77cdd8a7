/* Builds the KafkaCluster: the state that all parts share, derived in dependency order. */

#include "plugins/kafka/cluster/cluster.h"

#include "desire.h"
#include "plugins/common/safe-defaults.h"
#include "plugins/common/version-choice.h"
#include "plugins/kafka/adoption/inherited.h"
#include "plugins/kafka/cluster/relocation.h"
#include "plugins/kafka/config/decompression.h"
#include "plugins/kafka/config/replication.h"
#include "plugins/kafka/config/tiered-change.h"
#include "plugins/kafka/listeners/ids.h"
#include "plugins/kafka/migration/migration.h"
#include "plugins/kafka/policy/policy.h"
#include "plugins/kafka/quorum/ids.h"
#include "plugins/kafka/quorum/quorum.h"
#include "plugins/kafka/relocation/relocation.h"
#include "sdk/adoption.h"

/* A broker can load its logs for long. After this time they count as remains of deleted topics. */
#define LOADING_SEC 3600

static bool has_logs(const ClusterView *view) {
        MR_EACH (broker, view->log_dirs)
                MR_EACH (dir, broker->numbers)
                        if (mr_number_or(dir->n, 0) > 0)
                                return true;
        return false;
}

static void read_views(KafkaCluster *cluster) {
        MrArena *arena = cluster->arena;
        const ClusterView *raw = view_read(mr_facts_view(cluster->facts, KAFKA_PROBE), arena);
        ClusterView *unknown = mr_arena_new_array(arena, ClusterView, 1);

        *unknown = (ClusterView){.is_asked = raw->is_asked, .error = raw->error};
        if (kafka_view_is_early(cluster, raw, LOADING_SEC) && has_logs(raw))
                unknown->error =
                        "the brokers have logs, but the controller has not sent them any topic yet";
        cluster->raw_view = raw;
        cluster->view = unknown->error ? unknown : raw;
        cluster->migration_view = view_read(mr_facts_view(cluster->facts, MIGRATION_PROBE), arena);
        cluster->quorum = cluster->migration.is_active ? &cluster->migration_view->quorum
                                                       : &cluster->view->quorum;
}

/* Warns if the KRaft annotation contradicts the cluster's mode. */
static void note_mode(KafkaCluster *cluster) {
        const char *kraft = mr_pairs_get(&cluster->resource->annotations, KRAFT_ANNOTATION);

        if (kraft && !mr_matches(kraft, cluster->is_kraft ? "enabled" : "disabled|migration"))
                kafka_note(cluster, "Migration",
                           "metadata.annotations.\"" KRAFT_ANNOTATION "\": %s has no effect: the "
                           "cluster %s",
                           kraft, cluster->is_kraft ? "runs on KRaft" : "stays with ZooKeeper");
}

static int settle_mode(KafkaCluster *cluster, MrError *err) {
        int r = migration_check_spec(cluster, err);
        if (r < 0 || cluster->migration.is_active)
                return r;
        note_mode(cluster);
        if (!cluster->is_kraft || !cluster->spec->zookeeper)
                return kafka_check_mode(cluster->resource, cluster->spec, err);
        kafka_note(
                cluster, "UnusedZooKeeperConfiguration",
                "spec.zookeeper has no effect, because the cluster runs without ZooKeeper; remove "
                "it");
        return 0;
}

/* Every controller knows all others and waits for a majority. More than this is a mistake. */
#define CONTROLLERS_MAX 100

/* The pool with the missing role may exist, with a wrong label. */
static const char *advice_for_role(const KafkaCluster *cluster) {
        return kafka_orphan_pool(cluster) ?: "add it to one";
}

static int check_roles(const KafkaCluster *cluster, MrError *err) {
        size_t controllers = kafka_controllers(cluster);

        if (cluster->migration.is_active &&
            cluster->migration.phase < MIGRATION_REVERTING_BROKERS && controllers == 0 &&
            !migration_is_abandoned(cluster->resource))
                return mr_fail(err, MR_INVALID, "spec",
                               "the migration needs its controllers; put their node pool back");
        if (cluster->idle_pool && kafka_brokers(cluster) == 0)
                return mr_fail(err, MR_INVALID, "spec",
                               "with the pool %s, the brokers need a node pool too; name it kafka, "
                               "and give it the replicas and storage of spec.kafka",
                               cluster->idle_pool);
        if (!kafka_uses_zookeeper(cluster) && controllers == 0)
                return mr_fail(err, MR_INVALID, "spec",
                               "%s, and no node pool with replicas has controller among its "
                               "roles; %s",
                               cluster->spec->zookeeper ? "spec.zookeeper is ignored"
                                                        : "there is no spec.zookeeper",
                               advice_for_role(cluster));
        if (controllers > CONTROLLERS_MAX)
                return mr_fail(err, MR_INVALID, "spec",
                               "the node pools ask for %zu controllers, more than %d; three or "
                               "five are enough, and the other nodes need only the role broker",
                               controllers, CONTROLLERS_MAX);
        if (kafka_brokers(cluster) == 0)
                return mr_fail(err, MR_INVALID, "spec",
                               "no node pool with replicas has broker among its roles; %s",
                               advice_for_role(cluster));
        return 0;
}

/* All later code finds these options in spec.kafka.config. */
static void choose_options(KafkaCluster *cluster) {
        const bool is_marked =
                safe_defaults_apply(cluster->resource, cluster->facts, MR_DEFAULTS_0_9);

        if (!is_marked && !replication_was_chosen(cluster))
                return;
        replication_choose(cluster);
        if (is_marked)
                decompression_limit(cluster);
        KafkaServer *server = kafka_edit_server(cluster);
        server->config = kafka_options_join(cluster->arena, server->config, cluster->chosen);
}

int kafka_cluster_make(KafkaCluster *given, MrError *err) {
        const MrResource *resource = given->resource;
        const MrFacts *facts = given->facts;
        MrArena *arena = mr_parts_arena(given->parts);
        Migration migration = migration_of(resource, facts, arena);
        const char *version = given->stays_on ? given->stays_on->name : migration.version;
        KafkaCluster cluster = {
                .resource = resource,
                .spec = given->spec,
                .facts = facts,
                .parts = given->parts,
                .arena = arena,
                .stays_on = given->stays_on,
                .image = mr_tree_find_string(resource->tree, "spec.kafka.image"),
                .version = kafka_version_wanted(arena, version,
                                                migration.is_active || migration.has_zookeeper,
                                                resource, facts),
                .migration = migration,
                .is_adopting = mr_adoption_phase(facts) != MR_ADOPTION_NONE,
                .traffic = TRAFFIC_OWN,
                .replication_listener = LISTENER_REPLICATION,
                .control_listener = LISTENER_CONTROL,
                .holders = holders_find(resource->name, facts, arena),
                .is_kraft = migration_wants_controllers(&migration),
        };

        read_views(&cluster);
        int r = resource->is_deleted ? 0 : settle_mode(&cluster, err);
        if (r >= 0)
                r = kafka_nodes_make(&cluster, err);
        if (r >= 0)
                r = migration_select_nodes(&cluster, err);
        if (r >= 0 && !relocation_is_deleted(&cluster))
                r = check_roles(&cluster, err);
        if (r >= 0)
                r = inherited_settle(&cluster, err);
        for (size_t i = 0; r >= 0 && i < cluster.n_nodes; i++)
                kafka_storage_settle(&cluster, &cluster.nodes[i]);
        if (r >= 0)
                r = kafka_quorum_check(&cluster, err);
        if (r >= 0)
                r = migration_settle(&cluster, err);
        if (r >= 0) {
                choose_options(&cluster);
                relocation_settle(&cluster);
                relocation_select_nodes(&cluster);
        }
        if (r >= 0 && !resource->is_deleted)
                r = inherited_check(&cluster, err);
        if (r >= 0)
                r = kafka_release_check(&cluster, err);
        if (r >= 0 && cluster.is_kraft && !resource->is_deleted)
                r = kafka_storage_check(&cluster, err);
        if (r < 0)
                return r;
        if (!resource->is_deleted)
                kafka_note_upgrade(&cluster);
        ids_settle(&cluster);
        kafka_roles_settle(&cluster);
        listeners_keep_ids(&cluster);
        kafka_leftovers_find(&cluster);
        kafka_work_settle(&cluster);
        *given = cluster;
        return tiered_settle(given, err);
}
