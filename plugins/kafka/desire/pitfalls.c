/* Warnings about specs that can run, but not as their author expects. */

#include "desire.h"

#include <inttypes.h>
#include <string.h>

#include "plugins/common/nodes/pools.h"
#include "plugins/kafka/cluster/pace.h"
#include "plugins/kafka/config/decompression.h"
#include "plugins/kafka/config/sizes.h"
#include "sdk/java.h"
#include "take-over.h"

/* It counts the spec's controllers, because a quorum passes through even sizes while it grows. */
static void warn_of_even_quorum(const KafkaCluster *cluster, MrParts *parts) {
        int64_t n = pool_role_count(cluster->resource->name, cluster->facts, "controller");

        if (n > 0 && n % 2 == 0)
                mr_parts_warn(parts, "EvenControllers",
                              "%" PRId64 " controllers survive no more failures than %" PRId64
                              "; use an odd number",
                              n, n - 1);
}

static bool is_ephemeral(const KafkaNode *node, size_t volume) {
        return storage_volume_at(node->storage, volume)->type == STORAGE_EPHEMERAL;
}

static bool has_claim(const KafkaNode *node) {
        for (size_t i = 0; i < storage_volumes(node->storage); i++)
                if (!is_ephemeral(node, i))
                        return true;
        return false;
}

/* Partitions on claims are of no use without the metadata that names them. */
static void warn_of_ephemeral_metadata(const KafkaCluster *cluster, MrParts *parts) {
        const char *type =
                mr_tree_find_string(cluster->resource->tree, "spec.zookeeper.storage.type");
        size_t n_ephemeral = 0;
        bool has_claims = false;

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                n_ephemeral += node->is_controller && is_ephemeral(node, node->metadata);
                has_claims |= node->is_broker && has_claim(node);
        }
        if (has_claims && n_ephemeral > 0 && n_ephemeral * 2 >= kafka_controllers(cluster))
                mr_parts_warn(parts, "EphemeralMetadata",
                              "the metadata log is on ephemeral storage. If the controllers end "
                              "together, it is lost, and with it all topics on the brokers' "
                              "claims; put it on a persistent-claim");
        else if (has_claims && !cluster->is_kraft && mr_streq(type, "ephemeral"))
                mr_parts_warn(parts, "EphemeralMetadata",
                              "spec.zookeeper.storage is ephemeral. If the servers end together, "
                              "the metadata is lost, and with it all topics on the brokers' "
                              "claims; use a persistent-claim");
}

static void warn_of_volumes(const Storage *storage, const char *path, const char *pool,
                            MrParts *parts) {
        if (storage && storage->type != STORAGE_JBOD && storage->volumes.n > 0)
                mr_parts_warn(parts, "IgnoredOption",
                              "%s%s has no effect, so each node has one %s volume; set type: jbod, "
                              "or remove the volumes",
                              path, pool,
                              storage->type == STORAGE_EPHEMERAL ? "ephemeral" : "persistent");
}

/* Charts write volumes whatever the type is, and Strimzi accepts that. */
static void warn_of_unused_volumes(const KafkaCluster *cluster, MrParts *parts) {
        const MrResource *const *pools;
        size_t n = mr_facts_members(cluster->facts, POOL_KIND, cluster->resource->name, &pools);

        if (n == 0)
                warn_of_volumes(cluster->spec->kafka->storage, "spec.kafka.storage.volumes", "",
                                parts);
        for (size_t i = 0; i < n; i++)
                warn_of_volumes(((const PoolSpec *) pools[i]->spec)->storage,
                                "storage.volumes of the pool ", pools[i]->name, parts);
}

/* "MAJOR.MINOR" from the name of an image of Strimzi, Apache or Red Hat; or NULL. */
static const char *release_of_image(MrArena *arena, const char *image) {
        const char *base = strrchr(image, '/') ? strrchr(image, '/') + 1 : image,
                   *name = mr_arena_strndup(arena, base, strcspn(base, "@"));

        if (mr_matches(name, "kafka-[34][0-9]-rhel[0-9]+(:.*)?"))
                return mr_arena_strf(arena, "%c.%c", name[6], name[7]);
        if (mr_matches(name, ".*:(.*-)?kafka-[0-9]\\.[0-9]\\.[0-9]+(-.*)?"))
                return mr_arena_strndup(arena, strstr(strchr(name, ':'), "kafka-") + 6, 3);
        /* Others may number their own images. */
        if (mr_matches(image, "(.*/)?apache/kafka:[0-9]\\.[0-9]\\.[0-9].*"))
                return mr_arena_strndup(arena, name + strlen("kafka:"), 3);
        return NULL;
}

static void warn_of_image(const KafkaCluster *cluster, MrParts *parts) {
        const char *image = cluster->image;
        const char *release = image ? release_of_image(cluster->arena, image) : NULL;

        if (release && java_is_in_container(cluster->facts) &&
            !mr_starts_with(cluster->version->name, release))
                mr_parts_warn(
                        parts, "ImageRelease",
                        "spec.kafka.image: %s names Kafka %s, but the nodes are formatted "
                        "and configured for %s; set spec.kafka.version to the image's release",
                        image, release, cluster->version->name);
}

static void warn_of_other_version(const KafkaCluster *cluster, MrPair keys, const char *wanted,
                                  MrParts *parts) {
        const char *runs = mr_tree_get_string(mr_resource_status(cluster->resource), keys.key);

        if (runs && wanted && !mr_streq(runs, wanted))
                mr_parts_warn(parts, "TakeOverRisk",
                              "spec.kafka.%s: millrace would use %s, but the cluster has %s; set "
                              "it to that for the take-over",
                              keys.value, wanted, runs);
}

/* The status is still the other operator's. */
static void warn_before_take_over(const KafkaCluster *cluster, MrParts *parts) {
        warn_of_other_version(cluster, (MrPair){"kafkaVersion", "version"}, cluster->version->name,
                              parts);
        if (!cluster->version->is_ahead || kafka_metadata(cluster->spec->kafka->metadata_version))
                warn_of_other_version(cluster, (MrPair){"kafkaMetadataVersion", "metadataVersion"},
                                      cluster->metadata_version, parts);
        for (size_t i = 0; i < cluster->n_nodes; i++)
                for (size_t k = 0; k < storage_volumes(cluster->nodes[i].storage); k++)
                        if (is_ephemeral(&cluster->nodes[i], k))
                                return mr_parts_warn(
                                        parts, "TakeOverRisk",
                                        "%s has ephemeral storage, whose data ends with its pod; "
                                        "move the data to persistent storage first",
                                        cluster->nodes[i].name);
}

void pitfalls_warn(const KafkaCluster *cluster, MrParts *parts) {
        if (mr_pairs_get(&cluster->resource->annotations, MR_FOREIGN_ANNOTATION))
                warn_before_take_over(cluster, parts);
        warn_of_even_quorum(cluster, parts);
        warn_of_ephemeral_metadata(cluster, parts);
        warn_of_unused_volumes(cluster, parts);
        warn_of_image(cluster, parts);
        sizes_warn(cluster);
        decompression_advise(cluster, parts);
        kafka_warn_of_windows(cluster, parts);
}
