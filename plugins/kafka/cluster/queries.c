/* What all other folders ask of a KafkaCluster, or add for its nodes. */

#include "cluster.h"

#include <inttypes.h>
#include <stdarg.h>

#include "relocation.h"
#include "sdk/adoption.h"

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

void kafka_add_note(KafkaCluster *cluster, MrGate gate, MrWaitEnd ends, const char *reason,
                    const char *format, ...) {
        va_list args;

        va_start(args, format);
        _cleanup_free_ char *message = mr_vstrf(format, args);
        va_end(args);
        for (size_t i = 0; i < cluster->n_notes; i++)
                if (mr_streq(cluster->notes[i].message, message))
                        return;
        if (cluster->n_notes == cluster->allocated_notes) {
                size_t n = cluster->allocated_notes * 2 + 4;
                MrWait *notes = mr_arena_new_array(cluster->arena, MrWait, n);
                for (size_t i = 0; i < cluster->n_notes; i++)
                        notes[i] = cluster->notes[i];
                cluster->notes = notes;
                cluster->allocated_notes = n;
        }
        cluster->notes[cluster->n_notes++] =
                (MrWait){gate, NULL, reason, mr_arena_strdup(cluster->arena, message), ends};
}

#define FIRST_METADATA_SEC 30

/* With ZooKeeper, a new controller sends the list of brokers before the partitions. One that has
 * just started shows a cluster without topics in between. */
bool kafka_view_is_early(const KafkaCluster *cluster, const ClusterView *view, int64_t sec) {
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

const char *kafka_id_text(const KafkaCluster *cluster, int64_t id) {
        return mr_arena_strf(cluster->arena, "%" PRId64, id);
}

bool kafka_may_lack_topics(const KafkaCluster *cluster) {
        return kafka_view_is_early(cluster, cluster->view, FIRST_METADATA_SEC);
}

int64_t kafka_hosted(const KafkaCluster *cluster, int64_t id) {
        if (kafka_may_lack_topics(cluster))
                return -1;
        return mr_number_or(view_count(cluster->view->partitions.hosted, id), -1);
}

#define TOPICS_NAMED 5

const char *kafka_hosted_topics(const KafkaCluster *cluster, int64_t id) {
        const MrTree *topics = view_tree(cluster->view->partitions.topics, ID_KEY(id));
        int64_t n = kafka_hosted(cluster, id);
        _cleanup_buf_ MrBuf names = {};

        for (size_t i = 0; i < mr_tree_size(topics) && i < TOPICS_NAMED; i++)
                mr_buf_printf(&names, "%s%s", i > 0 ? ", " : " of ", mr_tree_key(topics, i));
        if (mr_tree_size(topics) > TOPICS_NAMED)
                mr_buf_puts(&names, " and other topics");
        return mr_arena_strf(cluster->arena, "it hosts %" PRId64 " partition%s%s", n,
                             n == 1 ? "" : "s", mr_buf_text(&names));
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

/* An existing claim keeps the directory id it was created with. A claim without one belongs to a
 * controller that joined later; its vote uses the id on its disk. */
const char *kafka_directory_id(const KafkaCluster *cluster, const KafkaNode *node) {
        MrClaimFact claim = kafka_metadata_claim(cluster, node);
        char id[MR_KAFKA_ID_MAX];

        /* An empty claim that a user made counts as a new one. */
        if ((claim.is_seen && !claim.is_empty) || node->joins || inherited_is_adopted(node->entry))
                return claim.identity.directory_id;
        mr_derived_id(mr_arena_strf(cluster->arena, "directory/%s/%s", cluster->id, node->name),
                      id);
        return mr_arena_strdup(cluster->arena, id);
}

const char *inherited_directory(const KafkaNode *node, size_t volume) {
        return inherited_path(node->entry, node->storage->type == STORAGE_JBOD
                                                   ? storage_volume_at(node->storage, volume)->id
                                                   : 0);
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

const char *kafka_forbidden(const KafkaCluster *cluster, unsigned changes) {
        return mr_forbidden(cluster->facts, mr_work_declared(cluster->parts), changes);
}

bool kafka_has_effect(const KafkaCluster *cluster, KafkaEffect effect) {
        return effect & (cluster->effects | migration_work.stages[cluster->migration.phase].flags |
                         relocation_stage(relocation_phase(cluster))->flags);
}

bool kafka_uses_zookeeper(const KafkaCluster *cluster) {
        return !cluster->is_kraft || cluster->migration.is_active;
}

MrUnderWay *kafka_declare(const KafkaCluster *cluster, const MrWork *work, size_t stage) {
        return mr_work_declare(cluster->parts, cluster->resource, work, stage);
}

const char *kafka_metrics_looked_at(const KafkaCluster *cluster) {
        return cluster->spec->kafka->metrics && java_is_in_container(cluster->facts)
                       ? METRICS_ENDPOINT
                       : NULL;
}

const KafkaNode *kafka_node_named(const KafkaCluster *cluster, const char *name) {
        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (mr_streq(cluster->nodes[i].name, name))
                        return &cluster->nodes[i];
        return NULL;
}

const KafkaNode *kafka_node_of_holder(const KafkaCluster *cluster, const IdHolder *holder) {
        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (cluster->nodes[i].id == holder->id &&
                    mr_streq(cluster->nodes[i].name, holder->node))
                        return &cluster->nodes[i];
        return NULL;
}

const KafkaNode *kafka_node_of_id(const KafkaCluster *cluster, int64_t id) {
        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (cluster->nodes[i].id == id)
                        return &cluster->nodes[i];
        return NULL;
}

const KafkaNode *kafka_broker_of_id(const KafkaCluster *cluster, int64_t id) {
        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (cluster->nodes[i].id == id && cluster->nodes[i].is_broker)
                        return &cluster->nodes[i];
        return NULL;
}

const MrTree *kafka_node_settings(const KafkaCluster *cluster, const char *node) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node);

        return fact ? mr_node_told(fact) : NULL;
}

const MrTree *kafka_reported_options(const KafkaCluster *cluster, const KafkaNode *node) {
        return view_tree(cluster->raw_view->configs, kafka_id_text(cluster, node->id));
}

MrClaimFact kafka_metadata_claim(const KafkaCluster *cluster, const KafkaNode *node) {
        return mr_claim_fact(cluster->facts, kafka_claim(cluster, node, node->metadata));
}
