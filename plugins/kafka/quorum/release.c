/* Versions that persist in storage: the inter-broker protocol with ZooKeeper, and the metadata
 * version and features with KRaft. They rise once every node runs the new release and the days of
 * undo.h are over, and never drop below what has been written. */

#include "plugins/kafka/cluster/cluster.h"

#include <inttypes.h>
#include <string.h>

#include "internal/assumed.h"
#include "plugins/common/version-choice.h"
#include "plugins/kafka/cluster/entity.h"
#include "quorum.h"
#include "removed-controllers.h"
#include "stored.h"
#include "undo.h"

#define PROTOCOL "inter.broker.protocol.version"
#define METADATA_FEATURE "metadata.version"
#define REGISTRATION "registration"

/* "3.9-IV0" → 3, 9. Returns false if the text does not start with MAJOR.MINOR. */
static bool read_version(const char *text, int ret[2]) {
        int64_t number = 0;

        if (!text)
                return false;
        for (int i = 0; i < 2; i++) {
                size_t n = strspn(text, "0123456789");
                _cleanup_free_ char *digits = mr_strndup(text, n);
                if (n == 0 || n > 4 || mr_parse_int(digits, &number) < 0)
                        return false;
                ret[i] = (int) number;
                text += n;
                if (i == 0 && *text++ != '.')
                        return false;
        }
        return true;
}

/* Compares major and minor. An unparsable version compares as equal. */
static int compare(const char *a, const char *b) {
        int x[2], y[2];

        if (!read_version(a, x) || !read_version(b, y))
                return 0;
        return x[0] != y[0] ? x[0] - y[0] : x[1] - y[1];
}

/* A format that only the awaited release has waits with it. */
static const char *unless_awaited(const KafkaCluster *cluster, const char *asked) {
        return cluster->stays_on && compare(asked, cluster->stays_on->name) > 0 ? NULL : asked;
}

/* The first existing node that runs a different release than the spec's. */
static const MrNodeFact *first_of_another(const KafkaCluster *cluster) {
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const MrNodeFact *fact = mr_facts_node(cluster->facts, cluster->nodes[i].name);
                if (fact && fact->state != MR_NODE_ABSENT &&
                    (fact->applied || (cluster->is_adopting && fact->version) ||
                     fact->state == MR_NODE_UNKNOWN) &&
                    !mr_streq(fact->version, cluster->version->name))
                        return fact;
        }
        return NULL;
}

static bool is_rolled_out(const KafkaCluster *cluster) {
        return !first_of_another(cluster);
}

/* Until a restarted node has registered again, the cluster still sees its old release. */
static bool is_any_coming_up(const KafkaCluster *cluster) {
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const MrNodeFact *fact = mr_facts_node(cluster->facts, cluster->nodes[i].name);
                if (fact && (fact->state == MR_NODE_STARTING || fact->state == MR_NODE_FAILED ||
                             fact->state == MR_NODE_UNKNOWN))
                        return true;
        }
        return false;
}

/* Whether the cluster keeps the version `now`, so that its upgrade can still be undone. */
static bool is_kept(KafkaCluster *cluster, const char *now, const char *own, bool is_pinned) {
        return undo_settle(cluster,
                           (UndoFormats){now, own, is_pinned,
                                         is_rolled_out(cluster) && !is_any_coming_up(cluster)});
}

const char *kafka_version_now(const KafkaCluster *cluster) {
        const MrNodeFact *other = first_of_another(cluster);

        return other && other->version ? other->version : cluster->version->name;
}

/* The highest and lowest protocol that the brokers are configured with. */
static void told_protocols(const KafkaCluster *cluster, const char **ret_highest,
                           const char **ret_lowest) {
        *ret_highest = *ret_lowest = NULL;
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const MrNodeFact *fact = mr_facts_node(cluster->facts, cluster->nodes[i].name);
                const char *told = fact ? mr_tree_get_string(fact->applied, PROTOCOL) : NULL;
                /* A foreign broker has no settings, but reports its options. */
                if (!told && cluster->is_adopting)
                        told = mr_tree_get_string(
                                view_tree(cluster->raw_view->configs, ID_KEY(cluster->nodes[i].id)),
                                PROTOCOL);
                if (!told)
                        continue;
                if (!*ret_highest || compare(told, *ret_highest) > 0)
                        *ret_highest = told;
                if (!*ret_lowest || compare(told, *ret_lowest) < 0)
                        *ret_lowest = told;
        }
}

/* Old brokers cannot replicate from a broker with a newer protocol. So all keep their protocol
 * until all run the new release, even if the spec sets the new one. A second roll then raises it
 * (https://kafka.apache.org/39/documentation.html#upgrade_3_9_0). */
static int check_protocol(KafkaCluster *cluster, MrError *err) {
        const char *asked =
                unless_awaited(cluster, mr_pairs_get(&cluster->spec->kafka->config, PROTOCOL));
        const char *own = cluster->version->protocol,
                   *pin = asked ?: mr_pairs_get(&cluster->inherited, PROTOCOL),
                   *wanted = pin ?: own;
        const char *highest, *lowest;

        told_protocols(cluster, &highest, &lowest);
        if (asked && compare(asked, own) > 0)
                return mr_fail(err, MR_INVALID, "spec.kafka.config." PROTOCOL,
                               "Kafka %s speaks no protocol newer than %s; use that, or a newer "
                               "version",
                               cluster->version->name, own);
        if (highest && compare(own, highest) < 0)
                return mr_fail(err, MR_INVALID, "spec.kafka.version",
                               "the brokers have written with protocol %s, which Kafka %s cannot "
                               "read; use a version of at least %s",
                               highest, cluster->version->name, highest);
        if (asked && highest && compare(asked, highest) < 0)
                return mr_fail(err, MR_INVALID, "spec.kafka.config." PROTOCOL,
                               "the brokers have written with protocol %s already; use at least "
                               "that",
                               highest);
        const char *now = highest ?: undo_kept(cluster);
        if (compare(now, own) < 0 && !cluster->migration.is_active &&
            is_kept(cluster, now, own, pin))
                wanted = now;
        cluster->protocol =
                lowest && compare(lowest, wanted) < 0 && !is_rolled_out(cluster) ? highest : wanted;
        return 0;
}

/* -1: it is not finalized, or not known. */
static int64_t feature_seen(const KafkaCluster *cluster, const char *name) {
        return mr_number_or(view_feature(cluster->view, name), -1);
}

static int64_t level_seen(const KafkaCluster *cluster) {
        return feature_seen(cluster, METADATA_FEATURE);
}

/* A stopped cluster has no view, and all its nodes would start with a release that is too old. */
static int64_t level_known(const KafkaCluster *cluster) {
        const MrTree *status = mr_resource_status(cluster->resource);
        const KafkaMetadata *last =
                kafka_metadata(mr_tree_get_string(status, "kafkaMetadataVersion"));

        return level_seen(cluster) < 0 && last && mr_tree_get(status, "stopPhase")
                       ? last->level
                       : level_seen(cluster);
}

/* The metadata version that the cluster has, as far as it is known. A new one gets `own`. */
static const KafkaMetadata *metadata_found(const KafkaCluster *cluster, const KafkaMetadata *own) {
        int64_t level = level_seen(cluster);
        const KafkaMetadata *found = kafka_metadata(
                level >= 0 ? kafka_metadata_name(cluster->arena, level)
                           : mr_tree_get_string(mr_resource_status(cluster->resource),
                                                "kafkaMetadataVersion"));

        return found && found->level < own->level ? found : own;
}

/* A release that is newer than millrace keeps its metadata version, so that it can be taken back.
 */
static const KafkaMetadata *metadata_wanted(KafkaCluster *cluster, const char **asked,
                                            const KafkaMetadata *own) {
        if (cluster->version->is_ahead && compare(*asked, own->name) > 0 &&
            compare(*asked, cluster->version->name) <= 0) {
                kafka_note(cluster, "MetadataVersion",
                           "spec.kafka.metadataVersion: this millrace cannot set %s, so the "
                           "metadata keeps its version; upgrade millrace",
                           *asked);
                *asked = NULL;
        }
        if (*asked)
                return kafka_metadata(*asked);
        return cluster->version->is_ahead ? metadata_found(cluster, own) : own;
}

static int check_metadata(KafkaCluster *cluster, MrError *err) {
        const char *asked = unless_awaited(cluster, cluster->spec->kafka->metadata_version);
        const KafkaMetadata *own = kafka_metadata(cluster->version->metadata_version);
        const KafkaMetadata *wanted = metadata_wanted(cluster, &asked, own);
        const KafkaMetadata *oldest =
                kafka_metadata(cluster->version->major >= 4 ? "3.3-IV3" : "3.0-IV1");
        int64_t level = level_known(cluster);

        if (!wanted || wanted->level > own->level)
                return mr_fail(err, MR_INVALID, "spec.kafka.metadataVersion",
                               "Kafka %s has no metadata version %s; use one up to %s",
                               cluster->version->name, asked, own->name);
        if (level > own->level && !cluster->version->is_ahead)
                return mr_fail(err, MR_INVALID, "spec.kafka.version",
                               "the metadata of this cluster has version %s, which Kafka %s cannot "
                               "read; use a version that can",
                               kafka_metadata_name(cluster->arena, level), cluster->version->name);
        if (wanted->level < oldest->level)
                return mr_fail(
                        err, MR_INVALID, "spec.kafka.metadataVersion",
                        "Kafka %s no longer supports metadata version %s; use %s or a newer one",
                        cluster->version->name, asked ?: wanted->name, oldest->name);
        /* Until Kafka has answered once, the status only repeats an earlier spec. */
        const bool has_run =
                level >= 0 || mr_tree_get(mr_resource_status(cluster->resource), "clusterId");
        const KafkaMetadata *found = has_run ? metadata_found(cluster, own) : own;
        if (found->level < own->level && !cluster->version->is_ahead &&
            is_kept(cluster, found->name, own->name, asked))
                wanted = found;
        cluster->metadata_version = wanted->name;
        if (asked && level > wanted->level) {
                kafka_add_note(cluster, mr_assumed(cluster->facts) ? MR_GATE_SPEC : 0,
                               MR_ENDS_BY_USER, "MetadataVersion",
                               "spec.kafka.metadataVersion: the metadata stays at version %s, it "
                               "cannot go back to %s",
                               kafka_metadata_name(cluster->arena, level), asked);
                cluster->metadata_version = found->name;
        }
        return 0;
}

/* The feature levels that a new cluster gets, each with the lowest metadata level that enables it.
 * From org.apache.kafka.server.common.Feature and related classes. kraft.version is omitted on
 * purpose: it selects the kind of quorum, which storage records. */
static const struct Feature {
        const char *name;
        int64_t level, metadata;
} features[] = {
        {"eligible.leader.replicas.version", 1, 26},
        {"group.version", 1, 22},
        {"share.version", 1, 28},
        {"share.version", 2, 31},
        {"streams.version", 1, 29},
        {"transaction.version", 2, 24},
};

static bool has_old_controller_besides(const KafkaCluster *cluster, const KafkaNode *node) {
        for (const KafkaNode *other = cluster->nodes; other < cluster->nodes + cluster->n_nodes;
             other++) {
                const MrNodeFact *fact = mr_facts_node(cluster->facts, other->name);
                if (other != node && other->is_controller && fact &&
                    compare(fact->version, "3.9") < 0)
                        return true;
        }
        return false;
}

static bool is_registered_in_part(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);

        return fact && (mr_tree_get(fact->settings, REGISTRATION) ||
                        mr_tree_get(fact->applied, REGISTRATION));
}

/* A broker leaves out its optional features when it registers with a controller older than 3.9. The
 * setting goes with the last such controller, and so the broker restarts and registers again. */
void kafka_record_registration(const KafkaCluster *cluster, const KafkaNode *node,
                               MrPairs *settings) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);

        if (node->is_broker && cluster->version->major >= 4 &&
            (!fact || !mr_streq(fact->version, cluster->version->name) ||
             is_registered_in_part(cluster, node)) &&
            has_old_controller_besides(cluster, node))
                mr_pairs_set(cluster->arena, settings, REGISTRATION, "without features");
}

/* Kafka refuses a level that any registered broker lacks, even a broker removed long ago. */
static bool may_be_raised(const KafkaCluster *cluster) {
        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (is_registered_in_part(cluster, &cluster->nodes[i]))
                        return false;
        return cluster->is_kraft && !kafka_forbidden(cluster, MR_CHANGE_VERSION) &&
               level_seen(cluster) >= 0 && is_rolled_out(cluster) && !is_any_coming_up(cluster) &&
               !kafka_has_gone(cluster);
}

static void raise(const KafkaCluster *cluster, const char *name, int64_t level, MrParts *parts) {
        KafkaSetting setting = {.scope = "feature/",
                                .key = name,
                                .value = mr_arena_strf(cluster->arena, "%" PRId64, level),
                                .may_be_unlisted = true};

        kafka_raise_feature(cluster, setting, parts);
}

/* Whether this row is the feature's highest level for the current metadata level. */
static bool is_due(const struct Feature *feature, int64_t metadata) {
        const struct Feature *next = feature + 1;

        return feature->metadata <= metadata &&
               !(next < features + MR_ELEMENTS(features) && mr_streq(next->name, feature->name) &&
                 next->metadata <= metadata);
}

void kafka_add_metadata(const KafkaCluster *cluster, MrParts *parts) {
        const KafkaMetadata *wanted = kafka_metadata(cluster->metadata_version);
        int64_t metadata = level_seen(cluster);

        if (!may_be_raised(cluster))
                return;
        const char *paused = mr_work_pause(&upgrade_work, cluster->resource);
        if (wanted && metadata < wanted->level && paused)
                return mr_waitf(parts, (MrWait){MR_GATE_SPEC, .reason = "ProcedureWaits"},
                                "the metadata version does not rise: %s", paused);
        if (wanted && metadata < wanted->level)
                raise(cluster, METADATA_FEATURE, wanted->level, parts);
        for (size_t i = 0; i < MR_ELEMENTS(features); i++)
                if (is_due(&features[i], metadata) &&
                    feature_seen(cluster, features[i].name) < features[i].level)
                        raise(cluster, features[i].name, features[i].level, parts);
}

bool kafka_metadata_is_seen(const KafkaCluster *cluster) {
        return level_seen(cluster) >= 0;
}

const char *kafka_metadata_now(const KafkaCluster *cluster) {
        const MrTree *status = mr_resource_status(cluster->resource);
        const char *last = mr_tree_get_string(status, "kafkaMetadataVersion");
        int64_t level = level_known(cluster);

        if (level >= 0)
                return kafka_metadata_name(cluster->arena, level);
        /* The spec's version is the cluster's only until Kafka has answered once. */
        return last && mr_tree_get(status, "clusterId") ? last : cluster->metadata_version;
}

static int check_old(KafkaCluster *cluster, MrError *err) {
        const char *name = cluster->version->name;

        if (java_is_in_container(cluster->facts))
                return mr_fail(err, MR_INVALID, "spec.kafka.version",
                               "pods need Kafka 3.8 or newer, not %s; use 3.9.1 for a new cluster. "
                               "For a running one, upgrade to Strimzi 0.45 and Kafka 3.9 first",
                               name);
        if (cluster->is_kraft && !kafka_version_is_at_least(cluster->version, 3, 7))
                return mr_fail(err, MR_INVALID, "spec.kafka.version",
                               "KRaft needs Kafka 3.7 or newer, not %s; use 4.3.2 for a new "
                               "cluster, and upgrade a running one first",
                               name);
        kafka_note(
                cluster, "OldRelease",
                "spec.kafka.version: Kafka %s is old and gets no fixes; upgrade to the latest 3.9",
                name);
        return 0;
}

static bool is_format_behind(const KafkaCluster *cluster) {
        const KafkaMetadata *wanted =
                kafka_metadata(cluster->is_kraft ? cluster->metadata_version : cluster->protocol);

        if (!wanted || cluster->is_kraft)
                return wanted && level_seen(cluster) >= 0 && level_seen(cluster) < wanted->level &&
                       !removed_controllers_block(cluster);
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const MrNodeFact *fact = mr_facts_node(cluster->facts, cluster->nodes[i].name);
                const char *runs = fact ? mr_tree_get_string(fact->settings, PROTOCOL) : NULL;
                if (runs && (!kafka_metadata(runs) || kafka_metadata(runs)->level < wanted->level))
                        return true;
        }
        return false;
}

/* A node that is stopped or cannot be seen tells no version. */
static bool is_any_on_another(const KafkaCluster *cluster) {
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const MrNodeFact *fact = mr_facts_node(cluster->facts, cluster->nodes[i].name);
                if (fact && fact->version && !mr_streq(fact->version, cluster->version->name))
                        return true;
        }
        return false;
}

size_t kafka_upgrade_stage(const KafkaCluster *cluster) {
        if (cluster->resource->is_deleted || kafka_forbidden(cluster, upgrade_work.changes))
                return MR_STAGE_END;
        if (is_any_on_another(cluster))
                return UPGRADE_ROLLING;
        return is_format_behind(cluster) ? UPGRADE_RAISING : MR_STAGE_END;
}

/* A pause must hold the protocol itself, because some restarts go on despite it. */
void kafka_hold_protocol(KafkaCluster *cluster) {
        const char *forbidden = kafka_forbidden(cluster, upgrade_work.changes),
                   *paused = mr_work_pause(&upgrade_work, cluster->resource), *highest, *lowest;

        if (!cluster->protocol || cluster->resource->is_deleted || !(forbidden || paused))
                return;
        told_protocols(cluster, &highest, &lowest);
        if (!lowest || compare(lowest, cluster->protocol) >= 0)
                return;
        cluster->protocol = highest;
        if (!forbidden && is_rolled_out(cluster))
                kafka_wait(cluster, MR_ENDS_WITH_CAUSE, "ProcedureWaits",
                           "the protocol does not rise: %s", paused);
}

int kafka_release_check(KafkaCluster *cluster, MrError *err) {
        if (cluster->resource->is_deleted) {
                cluster->protocol = cluster->version->protocol;
                cluster->metadata_version = cluster->version->metadata_version;
                return 0;
        }
        int r = kafka_version_is_old(cluster->version) ? check_old(cluster, err) : 0;
        if (r >= 0 && !cluster->stays_on)
                r = kafka_version_check((VersionUse){cluster->version, cluster->resource,
                                                     "spec.kafka.version", "spec.kafka.image"},
                                        cluster->facts, cluster->parts, err);
        if (r < 0)
                return r;
        /* Controllers accept a broker only if its protocol equals their metadata version. */
        if (cluster->migration.is_active) {
                cluster->metadata_version = cluster->version->metadata_version;
                return check_protocol(cluster, err);
        }
        return cluster->is_kraft ? check_metadata(cluster, err) : check_protocol(cluster, err);
}
