/* Builds the KafkaCluster: the state that all parts share, derived in dependency order. */

#include "cluster.h"

#include <inttypes.h>
#include <stdarg.h>

#include "claim-fact.h"
#include "ids.h"
#include "plugins/common/safe-defaults.h"
#include "plugins/common/version-choice.h"
#include "plugins/kafka/adoption/inherited.h"
#include "plugins/kafka/config/decompression.h"
#include "plugins/kafka/config/replication.h"
#include "plugins/kafka/config/tiered-change.h"
#include "plugins/kafka/listeners/ids.h"
#include "plugins/kafka/migration/migration.h"
#include "plugins/kafka/policy.h"
#include "plugins/kafka/relocation/relocation.h"
#include "sdk/adoption.h"
#include "sdk/stored.h"

const char *kafka_group(const KafkaCluster *cluster) {
        return mr_arena_strf(cluster->arena, "%s-kafka", cluster->resource->name);
}

KafkaServer *kafka_edit_server(KafkaCluster *cluster) {
        KafkaSpec *copy = mr_arena_new_array(cluster->arena, KafkaSpec, 1);

        *copy = *cluster->spec;
        copy->kafka = mr_arena_new_array(cluster->arena, KafkaServer, 1);
        *copy->kafka = *cluster->spec->kafka;
        cluster->spec = copy;
        return copy->kafka;
}

static size_t count_role(const KafkaCluster *cluster, bool controllers) {
        size_t n = 0;

        for (size_t i = 0; i < cluster->n_nodes; i++)
                n += controllers ? cluster->nodes[i].is_controller : cluster->nodes[i].is_broker;
        return n;
}

size_t kafka_brokers(const KafkaCluster *cluster) {
        return count_role(cluster, false);
}

size_t kafka_controllers(const KafkaCluster *cluster) {
        return count_role(cluster, true);
}

void kafka_add_note(KafkaCluster *cluster, bool blocks, const char *reason, const char *format,
                    ...) {
        va_list args;

        va_start(args, format);
        _cleanup_free_ char *message = mr_vstrf(format, args);
        va_end(args);
        for (size_t i = 0; i < cluster->n_notes; i++)
                if (mr_streq(cluster->notes[i].message, message))
                        return;
        if (cluster->n_notes == cluster->allocated_notes) {
                size_t n = cluster->allocated_notes * 2 + 4;
                KafkaNote *notes = mr_arena_new_array(cluster->arena, KafkaNote, n);
                for (size_t i = 0; i < cluster->n_notes; i++)
                        notes[i] = cluster->notes[i];
                cluster->notes = notes;
                cluster->allocated_notes = n;
        }
        cluster->notes[cluster->n_notes++] =
                (KafkaNote){reason, mr_arena_strdup(cluster->arena, message), blocks};
}

#define FIRST_METADATA_SEC 30
/* A broker can load its logs for long. After this time they count as remains of deleted topics. */
#define LOADING_SEC 3600

/* With ZooKeeper, a new controller sends the list of brokers before the partitions. One that has
 * just started shows a cluster without topics in between. */
static bool is_early(const KafkaCluster *cluster, const ClusterView *view, int64_t sec) {
        if (!view->partitions.hosted.items || view->partitions.hosted.n > 0 ||
            !kafka_uses_zookeeper(cluster))
                return false;
        HOLDER_EACH (holder, cluster->holders)
                if (holder->fact && holder->fact->since > 0 &&
                    (holder->fact->state == MR_NODE_RUNNING ||
                     holder->fact->state == MR_NODE_STARTING) &&
                    mr_facts_now(cluster->facts) - holder->fact->since < sec)
                        return true;
        return false;
}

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
        if (is_early(cluster, raw, LOADING_SEC) && has_logs(raw))
                unknown->error =
                        "the brokers have logs, but the controller has not sent them any topic yet";
        cluster->raw_view = raw;
        cluster->view = unknown->error ? unknown : raw;
        cluster->migration_view = view_read(mr_facts_view(cluster->facts, MIGRATION_PROBE), arena);
        cluster->quorum = cluster->migration.is_active ? &cluster->migration_view->quorum
                                                       : &cluster->view->quorum;
}

const char *kafka_id_text(const KafkaCluster *cluster, int64_t id) {
        return mr_arena_strf(cluster->arena, "%" PRId64, id);
}

bool kafka_may_lack_topics(const KafkaCluster *cluster) {
        return is_early(cluster, cluster->view, FIRST_METADATA_SEC);
}

int64_t kafka_hosted(const KafkaCluster *cluster, int64_t id) {
        if (kafka_may_lack_topics(cluster))
                return -1;
        return mr_number_or(view_count(cluster->view->partitions.hosted, id), -1);
}

const char *kafka_claim(const KafkaCluster *cluster, const KafkaNode *node, size_t volume) {
        const char *name = storage_volume_name(cluster->arena, node->storage,
                                               storage_volume_at(node->storage, volume));

        return mr_arena_strf(cluster->arena, "%s-%s", name, node->name);
}

int kafka_check_mode(const MrResource *resource, const KafkaSpec *spec, MrError *err) {
        bool has_zookeeper = cluster_has_zookeeper(resource);
        const KafkaVersion *version = kafka_version(spec->kafka->version, has_zookeeper);

        if (has_zookeeper && version->major >= 4)
                return mr_fail(err, MR_INVALID, "spec.zookeeper",
                               "Kafka %s runs without ZooKeeper; use version 3.9.1 until 'millctl "
                               "migrate' has moved the cluster to KRaft, or give a new cluster "
                               "node pools in place of spec.zookeeper",
                               spec->kafka->version);
        return 0;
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
        const char *stray = kafka_stray_pool(cluster);

        return stray ? stray : "add it to one";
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
        if (!safe_defaults_apply(cluster->resource, cluster->facts))
                return;
        replication_choose(cluster);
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
                .image = mr_tree_string(mr_tree_find(resource->tree, "spec.kafka.image", false)),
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

/* An existing claim keeps the directory id it was created with. A claim without one belongs to a
 * controller that joined later; its vote uses the id on its disk. */
const char *kafka_directory_id(const KafkaCluster *cluster, const KafkaNode *node) {
        MrClaimFact claim =
                mr_claim_fact(cluster->facts, kafka_claim(cluster, node, node->metadata));
        char id[MR_KAFKA_ID_MAX];

        /* An empty claim that a user made counts as a new one. */
        if ((claim.is_seen && !claim.is_empty) || node->joins || inherited_is_adopted(node->entry))
                return claim.identity.directory_id;
        mr_derived_id(mr_arena_strf(cluster->arena, "directory/%s/%s", cluster->id, node->name),
                      id);
        return mr_arena_strdup(cluster->arena, id);
}

const char *kafka_log_dir(const KafkaCluster *cluster, const KafkaNode *node, size_t volume) {
        const char *name = storage_volume_name(cluster->arena, node->storage,
                                               storage_volume_at(node->storage, volume));

        if (inherited_directory(node, volume))
                return mr_arena_strf(cluster->arena, "@{dir:%s}", name);
        return mr_arena_strf(cluster->arena, "@{dir:%s}/kafka-log%" PRId64, name, node->id);
}

bool kafka_is_adopted(const KafkaCluster *cluster, const KafkaNode *node) {
        return inherited_is_adopted(node->entry) ||
               mr_foreign_fact(cluster->facts, node->name).state != MR_FOREIGN_NONE;
}

void kafka_add_endpoint(const KafkaCluster *cluster, const KafkaNode *node, MrEndpoint endpoint,
                        MrParts *parts) {
        endpoint.node = node->name;
        endpoint.group = kafka_group(cluster);
        mr_parts_add(parts, (MrPart){.kind = MR_PART_ENDPOINT, .endpoint = endpoint});
}

void kafka_add_file(const KafkaNode *node, const char *name, const char *content,
                    MrFileEffect effect, MrParts *parts) {
        mr_parts_add(parts, (MrPart){
                                    .kind = MR_PART_FILE,
                                    .file = {.node = node->name,
                                             .name = name,
                                             .content = content,
                                             .effect = effect},
                            });
}
