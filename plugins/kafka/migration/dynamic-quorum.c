/* Converts a static quorum to a dynamic one. */

#include "migration.h"
#include "plugins/kafka/adoption/inherited.h"
#include "plugins/kafka/cluster/entity.h"
#include "plugins/kafka/health/starts.h"
#include "plugins/kafka/quorum/dynamic.h"
#include "plugins/kafka/quorum/quorum.h"

#define FEATURE "kraft.version"

static const char *find_obstacle(const KafkaCluster *cluster) {
        if (!cluster->is_kraft)
                return "the cluster uses ZooKeeper; migrate it to KRaft first";
        const char *forbidden = kafka_forbidden(cluster, dynamic_quorum_work.changes);
        if (forbidden)
                return forbidden;
        if (!inherited_is_secured(cluster))
                return SECURE_FIRST;
        if (!kafka_version_is_at_least(cluster->version, 4, 1))
                return "that needs Kafka 4.1 or newer; raise spec.kafka.version";
        const KafkaMetadata *metadata = kafka_metadata(kafka_metadata_now(cluster));
        if (metadata && metadata->level < kafka_metadata("3.9-IV0")->level)
                return "that needs spec.kafka.metadataVersion 3.9 or newer";
        return NULL;
}

static const char *conversion_waits(const KafkaCluster *cluster, const MrHealth *health) {
        /* The leader must have heard the directory id of every voter. */
        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (!starts_is_working(cluster, health, i))
                        return mr_arena_strf(cluster->arena, "%s is not ready",
                                             cluster->nodes[i].name);
        return mr_work_pause(&dynamic_quorum_work, cluster->resource);
}

static bool runs_with_static_voters(const KafkaCluster *cluster) {
        for (size_t i = 0; inherited_is_secured(cluster) && i < cluster->n_nodes; i++) {
                const MrNodeFact *fact = mr_facts_node(cluster->facts, cluster->nodes[i].name);
                if (fact && mr_tree_get(fact->settings, OPTION_VOTERS))
                        return true;
        }
        return false;
}

size_t dynamic_stage(const KafkaCluster *cluster) {
        if (!dynamic_is_asked(cluster->resource) || cluster->resource->is_deleted)
                return MR_STAGE_END;
        if (cluster->is_dynamic)
                return runs_with_static_voters(cluster) ? DYNAMIC_ROLLING : MR_STAGE_END;
        return find_obstacle(cluster) ? MR_STAGE_END : DYNAMIC_CONVERTING;
}

void dynamic_convert(const KafkaCluster *cluster, MrDesired *out) {
        if (!dynamic_is_asked(cluster->resource) || cluster->resource->is_deleted ||
            cluster->is_dynamic)
                return;
        const char *waits = find_obstacle(cluster) ?: conversion_waits(cluster, &out->health);
        if (waits)
                return mr_waitf(out->parts, (MrWait){MR_GATE_SPEC, .reason = "StaticQuorum"},
                                "the quorum does not become dynamic yet: %s", waits);
        KafkaSetting setting = {.scope = "feature/", .key = FEATURE, .value = "1"};
        mr_parts_add(out->parts,
                     (MrPart){.kind = MR_PART_ENTITY,
                              .entity = kafka_setting_entity(setting, "0", out->parts)});
}
