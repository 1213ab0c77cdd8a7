/* Warns about the irreversible part of an upgrade while the user can still pin the old version,
 * about the clients that it drops, and about removed controllers that keep it from ending. */

#include <string.h>

#include "internal/kafka-rules.h"
#include "plugins/kafka/cluster/cluster.h"
#include "plugins/kafka/cluster/look.h"
#include "quorum.h"
#include "removed-controllers.h"
#include "stored.h"
#include "undo.h"

#define REASON "NoWayBack"

/* "3.9-IV0" → "3.9" */
static const char *release_of(const KafkaCluster *cluster, const char *version) {
        return mr_arena_strndup(cluster->arena, version, strcspn(version, "-"));
}

/* Kafka can lower some versions. millrace never does, because the log keeps the newer records, and
 * the former release can crash on them. */
static void note_metadata(KafkaCluster *cluster) {
        const char *now = kafka_metadata_now(cluster), *next = cluster->metadata_version;
        const KafkaMetadata *from = kafka_metadata(now), *to = kafka_metadata(next);

        if (!from || !to || to->level <= from->level)
                return;
        kafka_note(cluster, REASON,
                   "when every node runs Kafka %s, the metadata go from version %s to %s, and no "
                   "release before %s can read them: this is final, with no way back. To decide "
                   "that later, set "
                   "spec.kafka.metadataVersion: %s",
                   cluster->version->name, now, next, release_of(cluster, next), now);
}

/* The lowest protocol that any broker is configured with, or NULL. */
static const char *told_protocol(const KafkaCluster *cluster) {
        const char *lowest = NULL;

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const MrNodeFact *fact = mr_facts_node(
                        cluster->facts, kafka_predecessor(cluster, &cluster->nodes[i]).name);
                const char *told =
                        fact ? mr_tree_get_string(fact->applied, "inter.broker.protocol.version")
                             : NULL;
                if (kafka_metadata(told) &&
                    (!lowest || kafka_metadata(told)->level < kafka_metadata(lowest)->level))
                        lowest = told;
        }
        return lowest;
}

static void note_protocol(KafkaCluster *cluster) {
        const char *asked = mr_pairs_get(&cluster->spec->kafka->config,
                                         "inter.broker.protocol.version"),
                   *next = asked ? asked : cluster->version->protocol,
                   *now = told_protocol(cluster);

        if (!now || !next || !kafka_metadata(next) ||
            kafka_metadata(now)->level >= kafka_metadata(next)->level)
                return;
        kafka_note(
                cluster, REASON,
                "when every broker runs Kafka %s, they restart once more to speak protocol %s "
                "instead of %s, and no release before %s can read what they write then: there is "
                "no way back. To decide that later, set inter.broker.protocol.version: \"%s\" in "
                "spec.kafka.config",
                cluster->version->name, next, now, release_of(cluster, next), now);
}

/* The spec's release counts also while it is not installed. Only the status has the release of a
 * stopped cluster. */
static void note_clients(KafkaCluster *cluster) {
        const MrTree *status = mr_resource_status(cluster->resource);
        const char *next = cluster->spec->kafka->version ?: cluster->version->name;
        const char *now = mr_tree_get(status, "stopPhase")
                                  ? mr_tree_get_string(status, "kafkaVersion")
                                  : kafka_version_now(cluster);

        if (!now || !mr_starts_with(now, "3.") || mr_starts_with(next, "3."))
                return;
        kafka_note(cluster, "OldClients",
                   "Kafka %s drops old protocol versions, which clients before 2.1 may use, and "
                   "by default refuses timestamps over an hour ahead. To list such old clients "
                   "before the upgrade, %srun 'millctl kafka old-clients -n %s -c %s'%s",
                   next,
                   mr_matches(now, MR_REQUEST_WATCH_RELEASES) ? "" : "go to the latest 3.9 and ",
                   cluster->resource->ns, cluster->resource->name,
                   mr_starts_with(next, "4.0.0")
                           ? ". Choose a later release, because 4.0.0 drops more consumers"
                           : "");
}

void kafka_note_upgrade(KafkaCluster *cluster) {
        note_clients(cluster);
        if (undo_deferred(cluster))
                return;
        if (cluster->is_kraft)
                note_metadata(cluster);
        else
                note_protocol(cluster);
}

/* --- removed controllers */

/* The user learns of them while the upgrade can still be undone. */
static const char *final_metadata(const KafkaCluster *cluster) {
        return undo_deferred(cluster) ?: cluster->metadata_version;
}

bool removed_controllers_matter(const KafkaCluster *cluster) {
        if (!cluster->is_dynamic || cluster->traffic != TRAFFIC_OWN || !cluster->metadata_version ||
            cluster->is_adopting || look_may_unregister_controllers(cluster))
                return false;
        const KafkaMetadata *from = kafka_metadata(kafka_metadata_now(cluster)),
                            *to = kafka_metadata(final_metadata(cluster));
        return (from && to && from->level < to->level) || kafka_has_refused_setting(cluster->facts);
}

bool removed_controllers_block(const KafkaCluster *cluster) {
        return kafka_has_refused_setting(cluster->facts) && removed_controllers(cluster);
}

const char *removed_controllers_remedy(const KafkaCluster *cluster, const char *ids) {
        return mr_arena_strf(
                cluster->arena,
                "once the nodes run the new release, add a pool of controllers with "
                "strimzi.io/next-node-ids: \"[%s]\", and remove it when the version has risen",
                ids);
}

void removed_controllers_warn(const KafkaCluster *cluster, MrDesired *out) {
        if (!removed_controllers_matter(cluster) || kafka_has_refused_setting(cluster->facts))
                return;
        const char *ids = removed_controllers(cluster);
        out->procedure.lacks_view |= !mr_facts_view(cluster->facts, "controllers");
        if (ids)
                mr_parts_warn(out->parts, REMOVED_CONTROLLERS_REASON,
                              "Kafka remembers the removed controllers %s, and will refuse the "
                              "metadata version %s unless their last release had it; %s",
                              ids, final_metadata(cluster),
                              removed_controllers_remedy(cluster, ids));
}

/* Any other refusal is tried again, and then counts as a failure. */
void kafka_raise_feature(const KafkaCluster *cluster, KafkaSetting setting, MrParts *parts) {
        const char *refusal = kafka_setting_refusal(cluster->facts, setting),
                   *ids = removed_controllers(cluster);

        if (refusal && strstr(refusal, ". Controller ") && removed_controllers_matter(cluster)) {
                if (ids)
                        mr_waitf(parts,
                                 (MrWait){MR_GATE_SPEC, .reason = REMOVED_CONTROLLERS_REASON},
                                 "%s does not rise, because Kafka remembers the removed "
                                 "controllers %s with an older release; %s",
                                 setting.key, ids, removed_controllers_remedy(cluster, ids));
                if (ids || !mr_facts_view(cluster->facts, "controllers"))
                        return;
        }
        setting.is_optional = cluster->is_dynamic && !refusal;
        kafka_add_setting(cluster->raw_view, setting, parts);
}
