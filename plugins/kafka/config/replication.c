#include "replication.h"

#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#include "claim-fact.h"
#include "internal/kafka-rules.h"
#include "minimum.h"
#include "plugins/common/safe-defaults.h"
#include "plugins/kafka/options/options.h"
#include "sdk/stored.h"
#include "spelling.h"

#define USUAL_FACTOR 3
#define DEFAULT_FACTOR "default.replication.factor"
#define TIERS "rlmm.config.remote.log.metadata.topic."

/* Topics whose replication comes from broker options, with Kafka's defaults. Kafka cannot create
 * one with more replicas than brokers. Writes with acks=all need the minimum in sync, capped at the
 * number of replicas (Partition.effectiveMinIsr). */
typedef struct Topics {
        const char *factor, *minimum;
        int64_t usual_factor, usual_minimum;
        const char *unmade, *unwritten; /* the consequence of each failure, for the warning */
        int since, until;               /* as in option-table.h */
        bool is_of_tiers;
} Topics;

static const Topics all_topics[] = {
        {DEFAULT_FACTOR, MINIMUM_OPTION, 1, 1,
         "topics without their own replication factor cannot be created",
         "writes with acks=all fail"},
        {"offsets.topic.replication.factor", MINIMUM_OPTION, USUAL_FACTOR, 1,
         "consumer groups fail", "consumer groups fail"},
        {"transaction.state.log.replication.factor", "transaction.state.log.min.isr", USUAL_FACTOR,
         2, "transactions fail", "transactions fail"},
        {"share.coordinator.state.topic.replication.factor",
         "share.coordinator.state.topic.min.isr", USUAL_FACTOR, 2, "share groups fail",
         "share groups fail", .since = 402},
        {TIERS "replication.factor", MINIMUM_OPTION, USUAL_FACTOR, 1, "tiered storage fails",
         "tiering pauses", .until = 402, .is_of_tiers = true},
        {TIERS "replication.factor", TIERS "min.isr", USUAL_FACTOR, 2, "tiered storage fails",
         "tiering pauses", .since = 403, .is_of_tiers = true},
};

static const char *own(const KafkaCluster *cluster, const char *key) {
        return mr_pairs_get(&cluster->spec->kafka->config, key) ? "" : " (Kafka's default)";
}

/* With tieredStorage, tiered.c gives that topic a default that suits the brokers. Another metadata
 * manager than Kafka's has no topic. */
static bool needs_check(const KafkaCluster *cluster, const Topics *topics) {
        const KafkaServer *server = cluster->spec->kafka;
        const char *manager =
                mr_pairs_get(&server->config, "remote.log.metadata.manager.class.name");
        int release = cluster->version->major * 100 + cluster->version->minor;

        if (release < topics->since || (topics->until && release > topics->until))
                return false;
        if (!topics->is_of_tiers)
                return true;
        if (server->tiered)
                return mr_pairs_get(&server->config, topics->factor);
        return mr_is_word(mr_pairs_get(&server->config, TIERED_STORAGE_OPTION), "true") &&
               (!manager || mr_ends_with(manager, ".TopicBasedRemoteLogMetadataManager"));
}

/* --- the defaults of a new cluster */

static int64_t brokers_wanted(const KafkaCluster *cluster) {
        int64_t n = 0;

        for (size_t i = 0; i < cluster->n_nodes; i++)
                n += cluster->nodes[i].is_broker && !cluster->nodes[i].kept_because &&
                     !cluster->nodes[i].sheds_broker_role;
        return n;
}

/* The factor rises with the brokers of the spec. It falls only when brokers are gone, so a
 * scale-down that is refused changes nothing. */
static int64_t choose_factor(const KafkaCluster *cluster, const Topics *topics) {
        int64_t wanted = brokers_wanted(cluster), present = 0, last = 0;

        HOLDER_EACH (holder, cluster->holders) {
                const MrTree *told = holder->fact ? mr_node_told(holder->fact) : NULL;
                if (!mr_tree_get(told, "broker.id") &&
                    !strstr(mr_tree_get_string(told, "process.roles") ?: "", "broker"))
                        continue;
                present++;
                last = MAX(last, number_or(mr_tree_get_string(told, topics->factor),
                                           topics->usual_factor));
        }
        present = MAX(present, (int64_t) kafka_brokers(cluster));
        return MIN(MAX(MAX(wanted, MIN(last, present)), 1), USUAL_FACTOR);
}

static bool has_broker_with_minimum(const KafkaCluster *cluster) {
        MR_EACH (broker, cluster->raw_view->configs)
                if (number_or(mr_tree_get_string(broker->tree, MINIMUM_OPTION), 1) > 1)
                        return true;
        return false;
}

static bool has_run(const KafkaCluster *cluster) {
        HOLDER_EACH (holder, cluster->holders)
                if (holder->claim &&
                    mr_claim_has_data(mr_claim_fact(cluster->facts, holder->claim)))
                        return true;
        return mr_tree_get(mr_resource_status(cluster->resource), "clusterId");
}

/* A minimum of 2 stops the writes to a topic with two replicas during each restart. So it needs a
 * cluster without such topics, and then it stays. If the record is lost, it is 2 until Kafka tells
 * what it was. */
static int64_t choose_minimum(KafkaCluster *cluster) {
        const MrTree *record = mr_tree_get(mr_resource_status(cluster->resource), KAFKA_CHOSEN_KEY);
        const int64_t last = number_or(mr_tree_get_string(record, MINIMUM_OPTION), 0);
        const SeenPartitions *partitions = &cluster->view->partitions;

        if (last > 1 || has_broker_with_minimum(cluster))
                return 2;
        if (partitions->are_known)
                return 1 + (cluster->view->brokers.n >= USUAL_FACTOR &&
                            partitions->below_three == 0 &&
                            partitions->outages.under_replicated == 0 &&
                            !kafka_may_lack_topics(cluster));
        if (!has_run(cluster))
                return 2;
        cluster->is_minimum_unknown = last == 0;
        return cluster->is_minimum_unknown ? 2 : 1;
}

/* Of Kafka's own topics, it leaves out what is Kafka's default. */
static void choose(KafkaCluster *cluster, const char *key, int64_t value, int64_t usual) {
        if (!mr_pairs_get(&cluster->spec->kafka->config, key) && (value != usual || usual == 1))
                mr_pairs_set(cluster->arena, &cluster->chosen, key, kafka_id_text(cluster, value));
}

/* tiered.c chooses the factor of its own topic. */
static bool is_chosen_here(const KafkaCluster *cluster, const Topics *topics) {
        return !topics->is_of_tiers && needs_check(cluster, topics);
}

void replication_choose(KafkaCluster *cluster) {
        bool has_spares = true;

        if (kafka_brokers(cluster) == 0)
                return;
        for (const Topics *topics = all_topics; topics < all_topics + MR_ELEMENTS(all_topics);
             topics++) {
                int64_t factor = choose_factor(cluster, topics);
                if (!is_chosen_here(cluster, topics))
                        continue;
                choose(cluster, topics->factor, factor, topics->usual_factor);
                bool has_spare = factor == USUAL_FACTOR &&
                                 option_read_number(&cluster->spec->kafka->config, topics->factor,
                                                    factor, &factor) &&
                                 factor >= USUAL_FACTOR;
                if (mr_streq(topics->minimum, MINIMUM_OPTION))
                        has_spares &= has_spare;
                else
                        choose(cluster, topics->minimum, has_spare ? 2 : 1, topics->usual_minimum);
        }
        choose(cluster, MINIMUM_OPTION, has_spares ? choose_minimum(cluster) : 1, 1);
}

/* A restore onto claims that were made by hand loses every mark of the safe defaults. What remains
 * is a minimum in Kafka's metadata that the spec does not have. */
bool replication_was_chosen(const KafkaCluster *cluster) {
        const MrTree *status = mr_resource_status(cluster->resource);

        if (mr_tree_get(status, "clusterId"))
                return mr_tree_get(status, KAFKA_CHOSEN_KEY);
        return !mr_pairs_get(&cluster->spec->kafka->config, MINIMUM_OPTION) &&
               !safe_defaults_is_from_elsewhere(cluster->resource, cluster->facts) &&
               has_broker_with_minimum(cluster);
}

void replication_record(const KafkaCluster *cluster, MrTree *status) {
        if (cluster->chosen.n == 0)
                return;
        MrTree *record = mr_tree_set(status, KAFKA_CHOSEN_KEY, mr_pairs_tree(&cluster->chosen));
        if (cluster->is_minimum_unknown)
                mr_tree_remove(record, MINIMUM_OPTION);
}

bool replication_will_fall(const KafkaCluster *cluster) {
        for (size_t i = 0; cluster->chosen.n > 0 && i < MR_ELEMENTS(all_topics); i++) {
                const Topics *topics = &all_topics[i];
                bool is_ours = mr_pairs_get(&cluster->chosen, topics->factor) ||
                               !mr_pairs_get(&cluster->spec->kafka->config, topics->factor);
                if (is_chosen_here(cluster, topics) && is_ours &&
                    choose_factor(cluster, topics) > brokers_wanted(cluster))
                        return true;
        }
        return false;
}

/* --- warnings */

static void warn_of_topics(const KafkaCluster *cluster, const Topics *topics, int64_t brokers,
                           MrParts *parts) {
        int64_t factor, minimum;

        if (!option_read_number(&cluster->spec->kafka->config, topics->factor, topics->usual_factor,
                                &factor) ||
            !option_read_number(&cluster->spec->kafka->config, topics->minimum,
                                topics->usual_minimum, &minimum) ||
            factor < 1)
                return;
        bool is_minimum_high = brokers > 1 && minimum >= brokers;
        if (factor > brokers)
                mr_parts_warn(parts, "Replication",
                              "spec.kafka.config: %s is %" PRId64
                              "%s, more than there are brokers, so %s; set it to %" PRId64 "%s%s",
                              topics->factor, factor, own(cluster, topics->factor), topics->unmade,
                              brokers, is_minimum_high ? ", and lower " : "",
                              is_minimum_high ? topics->minimum : "");
        else if (factor > 1 && minimum > factor)
                mr_parts_warn(parts, "Replication",
                              "spec.kafka.config: %s is %" PRId64 "%s, more than %s, which is "
                              "%" PRId64 "%s, so %s while a broker restarts; set the first to "
                              "%" PRId64,
                              topics->minimum, minimum, own(cluster, topics->minimum),
                              topics->factor, factor, own(cluster, topics->factor),
                              topics->unwritten, factor - 1);
        else if (factor > 1 && minimum == factor)
                mr_parts_warn(parts, "Replication",
                              "spec.kafka.config: %s and %s are both %" PRId64
                              ", so %s while a broker restarts; set the first to %" PRId64,
                              topics->minimum, topics->factor, factor, topics->unwritten,
                              factor - 1);
}

static void advise(const KafkaCluster *cluster, const char *key, int64_t value, const char *risk,
                   MrParts *parts) {
        if (!mr_pairs_get(&cluster->spec->kafka->config, key) &&
            !mr_pairs_get(&cluster->inherited, key))
                safe_defaults_advise(parts, risk,
                                     mr_arena_strf(cluster->arena, "spec.kafka.config.%s: %" PRId64,
                                                   key, value));
}

/* With two brokers, min.insync.replicas can only be 1. */
static void advise_former(const KafkaCluster *cluster, int64_t brokers, MrParts *parts) {
        int64_t factor;

        if (brokers > 1)
                advise(cluster, DEFAULT_FACTOR, MIN(brokers, USUAL_FACTOR),
                       "new topics have one replica, and are lost with its disk", parts);
        if (brokers >= USUAL_FACTOR &&
            option_read_number(&cluster->spec->kafka->config, DEFAULT_FACTOR, USUAL_FACTOR,
                               &factor) &&
            factor >= USUAL_FACTOR)
                advise(cluster, MINIMUM_OPTION, 2,
                       "a message may be acknowledged while only one broker has it", parts);
}

/* Topics keep their replicas when the cluster grows. Only their owner knows whether they need more.
 */
static void warn_of_short_topics(const KafkaCluster *cluster, MrParts *parts) {
        if (cluster->view->partitions.below_three > 0 &&
            mr_streq(mr_pairs_get(&cluster->chosen, DEFAULT_FACTOR), "3") &&
            mr_streq(mr_pairs_get(&cluster->chosen, MINIMUM_OPTION), "1"))
                mr_parts_warn(parts, "Replication",
                              "some topics have fewer than three replicas, so " MINIMUM_OPTION
                              " stays 1; find them with 'millctl kafka topics', and give each a "
                              "KafkaTopic with replicas: 3");
}

void kafka_warn_of_replication(const KafkaCluster *cluster, MrParts *parts) {
        int64_t brokers = (int64_t) kafka_brokers(cluster);

        if (brokers == 0 || cluster->resource->is_deleted)
                return;
        for (size_t i = 0; i < MR_ELEMENTS(all_topics); i++)
                if (needs_check(cluster, &all_topics[i]))
                        warn_of_topics(cluster, &all_topics[i], brokers, parts);
        warn_of_short_topics(cluster, parts);
        advise_former(cluster, brokers, parts);
}
