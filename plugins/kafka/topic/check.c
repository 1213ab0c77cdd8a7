/* Finds what Kafka would refuse in a topic. These are only warnings, because a cluster that
 * millrace does not run may have other options. */

#include "pass.h"

#include <inttypes.h>
#include <string.h>

#include "internal/assumed.h"
#include "internal/kafka-rules.h"
#include "internal/resources.h"
#include "plugins/common/nodes/cluster.h"
#include "plugins/common/nodes/pools.h"
#include "plugins/kafka/config/option-check.h"
#include "plugins/kafka/config/sizes.h"
#include "plugins/kafka/options/options.h"
#include "spelling.h"

#define LAST_OF_KAFKA_3 309
#define IMPORTED_LABEL "millrace.io/imported"
#define TIERED "remote.storage.enable"
#define REFUSED ", so Kafka refuses these options"

const KafkaVersion *topic_version(const KafkaPolicy *policy) {
        if (!policy->kafka)
                return NULL;
        const char *name = ((const KafkaSpec *) policy->kafka->spec)->kafka->version;
        if (!name)
                name = mr_tree_find_string(policy->kafka->tree, "status.kafkaVersion");
        return kafka_version(name, cluster_has_zookeeper(policy->kafka));
}

bool topic_option_is_removed(const KafkaPolicy *policy, const char *option) {
        const Option *first = topic_option_find(option, NULL);

        return first && first->until == LAST_OF_KAFKA_3 &&
               !topic_option_find(option, topic_version(policy));
}

static const char *stored_value(const MrTree *found, const char *key) {
        return mr_tree_get_string(mr_tree_get(found, "config"), key);
}

static bool has_limit(const MrTree *found, const char *key) {
        return number_or(stored_value(found, key), INT64_MAX) < INT64_MAX;
}

/* Whether the option is removed, and the topic behaves the same without it before the upgrade too.
 * In LogConfig of Kafka 3.9, KRaft ignores the message format, and a limit for each direction of
 * timestamps replaces the one for both. */
static bool is_idle(const KafkaPolicy *policy, const MrFacts *facts, const MrTree *found,
                    const MrPair *option) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const TopicChange change = {policy, .merge = &(TopicMerge){}, .facts = facts};
        const char *key = option->key;

        if (!topic_option_is_removed(policy, key) || cluster_has_zookeeper(policy->kafka))
                return false;
        if (mr_streq(key, "message.format.version") ||
            (mr_streq(key, "message.timestamp.difference.max.ms") &&
             has_limit(found, "message.timestamp.before.max.ms") &&
             has_limit(found, "message.timestamp.after.max.ms")))
                return true;
        const char *value = option->value;
        return mr_is_word(topic_value_in(arena, policy, &(MrPairs){}, key), value) &&
               mr_is_word(topic_running_default(&change, key, false, arena) ?: value, value) &&
               mr_is_word(topic_running_default(&change, key, true, arena) ?: value, value);
}

/* An imported resource only repeats what another client has set. */
MrPairs topic_needed_fields(const Topic *topic) {
        const MrPairs all = topic_fields(topic->spec, topic->arena);
        const MrTree *agreed = mr_tree_get(mr_tree_get(topic->old, "sync"), "agreed");
        MrPairs needed = {};

        if (mr_pairs_get(&topic->resource->labels, IMPORTED_LABEL))
                return all;
        MR_EACH (pair, all)
                if (!mr_tree_get(agreed, pair->key) ||
                    !is_idle(&topic->policy, topic->facts, topic->fact.found, pair))
                        mr_pairs_set(topic->arena, &needed, pair->key, pair->value);
        return needed;
}

/* The option of topics that a misspelled one, or one of brokers, stands for. */
static const char *option_meant(const char *key, const KafkaVersion *version) {
        static const MrPair others[] = {
                {"(log\\.)?retention\\.(days|hours|minutes)", "retention.ms"},
                {"log\\.roll\\.(hours|ms)", "segment.ms"},
                {"message\\.max\\.bytes|max\\.request\\.size", "max.message.bytes"},
                {"num\\.partitions", "spec.partitions"},
                {"(default\\.)?replication\\.factor", "spec.replicas"},
        };
        const char *meant = NULL;
        const Option *option;

        for (size_t i = 0; i < MR_ELEMENTS(others); i++)
                if (mr_matches(key, others[i].key))
                        return others[i].value;
        for (size_t i = 0; (option = topic_option_at(i)); i++) {
                if (!topic_option_find(option->key, version))
                        continue;
                if (mr_starts_with(key, "log.") && mr_ends_with(key, option->key))
                        return option->key;
                meant = mr_nearer_option(key, meant, option->key);
        }
        return meant;
}

/* NULL: Kafka takes it. */
static const char *option_problem(const KafkaPolicy *policy, const MrPair *pair, MrArena *arena) {
        const KafkaVersion *version = topic_version(policy);
        const Option *option = topic_option_find(pair->key, version);
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (option)
                return option_check_value(option, pair->value, &err) < 0
                               ? mr_arena_strdup(arena, err.message)
                               : NULL;
        if (version && topic_option_find(pair->key, NULL))
                return mr_arena_strf(arena, "Kafka %s %s; remove it", version->name,
                                     topic_option_is_removed(policy, pair->key)
                                             ? "no longer has this option, so it is ignored"
                                             : "does not have this option yet");
        const char *meant = option_meant(pair->key, version);
        return mr_arena_strf(arena, "Kafka has no such option for topics; %s%s",
                             meant ? "use " : "remove it", meant ? meant : "");
}

/* Kafka has taken a stored value, so only a newer release can refuse it. An upgrade then waits. */
static void check_option(const MrPair *pair, const KafkaPolicy *policy, const MrFacts *facts,
                         const MrTree *found, MrParts *parts) {
        const char *stored = stored_value(found, pair->key), *problem;
        const bool is_removed = topic_option_is_removed(policy, pair->key);
        _cleanup_buf_ MrBuf path = {};

        if (stored && is_removed)
                problem = is_idle(policy, facts, found, pair)
                                  ? NULL
                                  : "Kafka 4 no longer has this option, so the upgrade waits while "
                                    "it has an effect; remove it";
        else if (mr_streq(stored, pair->value) &&
                 !(topic_option_find(pair->key, topic_version(policy)) &&
                   topic_value_is_ever_valid(pair->key, stored)))
                return;
        else
                problem = option_problem(policy, pair, mr_parts_arena(parts));
        mr_buf_puts(&path, "spec.config");
        mr_tree_path_key(&path, pair->key);
        if (problem)
                mr_parts_warn(parts, is_removed && !stored ? "IgnoredOption" : "InvalidOption",
                              "%s: %s", path.data, problem);
}

static void check_nulls(const MrTree *config, MrParts *parts) {
        for (size_t i = 0; i < mr_tree_size(config) && mr_parts_warnings(parts) < MR_ERRORS_MAX;
             i++) {
                _cleanup_buf_ MrBuf path = {};
                if (mr_tree_type(mr_tree_at(config, i)) != MR_TREE_NULL)
                        continue;
                mr_buf_puts(&path, "spec.config");
                mr_tree_path_key(&path, mr_tree_key(config, i));
                mr_parts_warn(parts, "IgnoredOption",
                              "%s: null counts as not set; give the option a value, or remove it",
                              path.data);
        }
}

/* "CLUSTER/NAME", where '.' and '_' are the same, as in the names of Kafka's metrics. */
static const char *metric_name(const MrResource *topic, MrArena *arena) {
        char *text =
                mr_arena_strf(arena, "%s/%s", mr_pairs_get(&topic->labels, CLUSTER_LABEL) ?: "",
                              topic_name_in_spec(topic));

        for (char *c = strrchr(text, '/'); (c = strchr(c, '.'));)
                *c = '_';
        return text;
}

static void check_name(const MrResource *resource, const MrFacts *facts, MrParts *parts) {
        const char *name = topic_name_in_spec(resource);
        const MrResource *other;

        if (!strchr(name, '_'))
                return;
        const char *key = metric_name(resource, mr_parts_arena(parts));
        for (size_t i = 0; (other = mr_facts_indexed(facts, &topic_kind, metric_name, key, i)); i++)
                if (!mr_streq(name, topic_name_in_spec(other)))
                        return mr_parts_warn(parts, "NameCollision",
                                             "spec.topicName: Kafka refuses %s beside %s, because "
                                             "they differ only in '.' and '_'; rename one",
                                             name, topic_name_in_spec(other));
}

/* An adopted cluster may have tiered storage among its inherited options. */
static void check_tiered(MrPairs fields, const KafkaPolicy *policy, MrParts *parts) {
        const KafkaSpec *spec = policy->kafka ? policy->kafka->spec : NULL;

        if (spec && !spec->kafka->tiered && !spec->inherited &&
            strcasecmp(mr_pairs_get(&fields, TIERED) ?: "", "true") == 0 &&
            strcasecmp(mr_pairs_get(&spec->kafka->config, TIERED_STORAGE_OPTION) ?: "false",
                       "false") == 0)
                mr_parts_warn(parts, "InvalidOption",
                              "spec.config[\"remote.storage.enable\"]: the spec of the Kafka %s "
                              "has no tiered storage; give it spec.kafka.tieredStorage",
                              policy->cluster);
}

/* `low` may not exceed `high`; see LogConfig in Kafka's source. -1 is no limit. */
static const struct Pair {
        const char *low, *high, *harm;
        int64_t slack; /* Kafka takes a pair with slack, and refuses only the messages */
        bool is_of_tiers;
} pairs[] = {
        {"max.message.bytes", "socket.request.max.bytes", HARM_OF_REQUEST, BATCH_OVERHEAD},
        {"max.message.bytes", "segment.bytes", HARM_OF_SEGMENT, BATCH_OVERHEAD},
        {"min.compaction.lag.ms", "max.compaction.lag.ms", REFUSED},
        {"local.retention.ms", "retention.ms", REFUSED, .is_of_tiers = true},
        {"local.retention.bytes", "retention.bytes", REFUSED, .is_of_tiers = true},
};

static const char *origin(const MrPairs *fields, const char *key) {
        return mr_pairs_get(fields, key) ? "" : " on the brokers";
}

/* The Kafka has the warning for a pair of which the topic sets neither. */
static void check_pair(const struct Pair *pair, const MrPairs *fields, const KafkaPolicy *policy,
                       MrParts *parts) {
        const char *own = mr_pairs_get(fields, pair->low) ? pair->low : pair->high;
        MrArena *arena = mr_parts_arena(parts);
        int64_t low, high;

        if (!mr_pairs_get(fields, own) ||
            mr_parse_int(topic_value_in(arena, policy, fields, pair->low) ?: "", &low) < 0 ||
            mr_parse_int(topic_value_in(arena, policy, fields, pair->high) ?: "", &high) < 0 ||
            low < -1)
                return;
        if (high >= 0 && ((low == -1 && pair->is_of_tiers) || low - pair->slack > high))
                mr_parts_warn(
                        parts, pair->slack ? "RiskyOption" : "InvalidOption",
                        "spec.config[\"%s\"]: %s is %" PRId64 "%s, more than %s, which is %" PRId64
                        "%s%s; lower the first or raise the other",
                        own, pair->low, low, low == -1 ? " (no limit)" : origin(fields, pair->low),
                        pair->high, high, origin(fields, pair->high), pair->harm);
        else if (pair->is_of_tiers && low != high &&
                 mr_is_word(mr_pairs_get(fields, "remote.log.copy.disable"), "true"))
                mr_parts_warn(
                        parts, "InvalidOption",
                        "spec.config[\"%s\"]: with remote.log.copy.disable, Kafka refuses a %s "
                        "that differs from %s; set the first to -2",
                        own, pair->low, pair->high);
}

static void check_pairs(const MrPairs *fields, const KafkaPolicy *policy, MrParts *parts) {
        bool is_tiered = mr_is_word(mr_pairs_get(fields, TIERED), "true");

        for (size_t i = 0; i < MR_ELEMENTS(pairs); i++)
                if (is_tiered || !pairs[i].is_of_tiers)
                        check_pair(&pairs[i], fields, policy, parts);
        if (is_tiered &&
            strstr(topic_value_in(mr_parts_arena(parts), policy, fields, TOPIC_POLICY) ?: "",
                   "compact"))
                mr_parts_warn(parts, "InvalidOption",
                              "spec.config[\"" TIERED "\"]: " TOPIC_POLICY
                              " has compact%s, and Kafka "
                              "refuses to tier a compacted topic; remove this option, or "
                              "set " TOPIC_POLICY " to delete",
                              origin(fields, TOPIC_POLICY));
}

/* A tiered topic keeps only its local retention on the brokers. */
static void check_room(const MrPairs *fields, const KafkaPolicy *policy, const MrFacts *facts,
                       MrParts *parts) {
        MrArena *arena = mr_parts_arena(parts);
        const char *key = "local.retention.bytes";
        const char *partitions = mr_pairs_get(fields, TOPIC_PARTITIONS)
                                         ?: mr_pairs_get(&policy->brokers, "num.partitions");
        const char *replicas =
                mr_pairs_get(fields, TOPIC_REPLICAS)
                        ?: mr_pairs_get(&policy->brokers, "default.replication.factor");

        if (!mr_is_word(mr_pairs_get(fields, TIERED), "true") ||
            number_or(topic_value_in(arena, policy, fields, key), -2) == -2)
                key = "retention.bytes";
        if (!strstr(topic_value_in(arena, policy, fields, TOPIC_POLICY) ?: "delete", "delete"))
                return;
        const char *excess =
                sizes_excess(arena, policy->kafka, facts,
                             (SizeLimit){number_or(topic_value_in(arena, policy, fields, key), -1),
                                         number_or(partitions, 1), number_or(replicas, 1)});
        if (excess)
                mr_parts_warn(parts, "RiskyOption", "spec.config[\"%s\"]: the limit%s %s", key,
                              origin(fields, key), excess);
}

static void check_minimum(MrPairs fields, int64_t replicas, MrParts *parts) {
        const char *text = mr_pairs_get(&fields, "min.insync.replicas");
        int64_t minimum;

        if (replicas > 0 && text && mr_parse_int(text, &minimum) == 0 && minimum > replicas)
                mr_parts_warn(parts, "Replication",
                              "spec.config[\"min.insync.replicas\"]: %" PRId64
                              " is more than spec.replicas, so that many copies never exist; "
                              "lower it, or set spec.replicas above it",
                              minimum);
}

void topic_check(const MrResource *resource, const KafkaPolicy *policy, const MrFacts *facts,
                 const MrTree *found, MrParts *parts) {
        const MrTree *spec = mr_tree_get(resource->tree, "spec");
        int64_t replicas = mr_tree_get_int(spec, TOPIC_REPLICAS, 0);
        /* Only a review has the pools of another namespace. */
        int64_t brokers =
                policy->kafka && (mr_assumed(facts) || mr_streq(policy->kafka->ns, resource->ns))
                        ? pool_brokers(policy->kafka, facts)
                        : 0;

        /* In a review, the topic may have its replicas on brokers that the edit removes. */
        if (brokers > 0 && replicas > brokers &&
            (mr_assumed(facts) || replicas != mr_tree_get_int(found, TOPIC_REPLICAS, 0)))
                mr_parts_warn(parts, "TooManyReplicas",
                              "spec.replicas: %" PRId64
                              " is more than the Kafka %s has brokers; set it to %" PRId64
                              ", or add brokers",
                              replicas, policy->cluster, brokers);
        MrPairs fields = topic_fields(spec, mr_parts_arena(parts));
        check_minimum(fields, replicas, parts);
        check_tiered(fields, policy, parts);
        check_pairs(&fields, policy, parts);
        if (brokers > 0)
                check_room(&fields, policy, facts, parts);
        MR_EACH (pair, fields)
                if (mr_tree_get(mr_tree_get(spec, "config"), pair->key) &&
                    mr_parts_warnings(parts) < MR_ERRORS_MAX)
                        check_option(pair, policy, facts, found, parts);
        check_nulls(mr_tree_get(spec, "config"), parts);
        if (!found)
                check_name(resource, facts, parts);
}

void topic_warn_of_options(const MrTree *spec, const KafkaPolicy *policy, MrParts *parts) {
        const MrTree *config = mr_tree_get(spec, "config");

        for (size_t i = 0; i < mr_tree_size(config); i++) {
                const char *option = mr_tree_key(config, i);
                if (topic_is_throttle(option))
                        mr_parts_warn(parts, "NotConfigurable",
                                      "%s is ignored, because reassignments set it; remove it from "
                                      "spec.config",
                                      option);
                else if (!policy_may_alter(policy, option))
                        mr_parts_warn(parts, "NotConfigurable",
                                      "%s is set only when the topic is created; to change it, add "
                                      "it to the daemon's alterable_topic_config",
                                      option);
        }
}
