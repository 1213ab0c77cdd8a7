/* Checks a team's topic against its names and its limits of options, replicas and partitions. */

#include "topic.h"

#include <inttypes.h>

#include "plugins/kafka/config/option-check.h"
#include "plugins/kafka/policy/options.h"

#define RETENTION "retention.ms"

static bool has_managed(const MrResource *resource) {
        return mr_tree_get(mr_resource_status(resource), "topicId");
}

/* A topic from before the rules is still read, so that it is no stray. Unreadable rules do not
 * tell whose a topic is, so every other owner comes first. */
void topic_limit(const Team *team, const MrResource *resource, MrOwnership *ownership) {
        ownership->unmanaged = !has_managed(resource) || team->frozen;
        if (team_has(team, &team->topics, ownership->owned.items[0].name))
                return;
        ownership->owned.n = has_managed(resource);
        ownership->owned.is_passive |= !team->frozen;
}

void topic_leave_foreign(const Team *team, const MrResource *resource, const char *name,
                         bool is_in_force, MrDesired *out) {
        MrArena *arena = mr_parts_arena(out->parts);

        const char *why =
                team->frozen
                        ?: mr_arena_strf(arena,
                                         "the topic is named %s, but %s, so this resource neither "
                                         "changes nor deletes it; use another name, or ask the "
                                         "owner of the Kafka",
                                         name,
                                         team_names_text(team, "topics", &team->topics, arena));
        desired_keep_status(out, resource);
        if (resource->is_deleted ? team->frozen && has_managed(resource) : !is_in_force)
                team_refuse(out, why);
        else if (!team->frozen)
                mr_parts_warn(out->parts, MR_REASON_BEYOND_RULE, "%s", why);
}

static bool keeps_retention(const TopicChange *change, const MrPairs *brokers, MrDesired *out) {
        const Team *team = change->policy->team;
        const TopicMerge *merge = change->merge;
        MrArena *arena = mr_parts_arena(out->parts);
        const char *own = topic_value_after(merge, RETENTION);

        if (!team->max_retention)
                return true;
        const int64_t after =
                team_retention_ms(brokers, topic_value_after(merge, TOPIC_POLICY), own, arena);
        if (after <= team->max_retention_ms)
                return true;
        const char *text = mr_arena_strf(
                arena,
                "the retention is %s%s, and maxRetention of the team %s is %s; set "
                "spec.config[\"" RETENTION "\"] to %" PRId64 " or less",
                after == TEAM_FOREVER ? "unlimited" : mr_arena_strf(arena, "%" PRId64 " ms", after),
                own ? "" : " by the brokers' default", team->ns, team->max_retention,
                team->max_retention_ms);
        if (!mr_facts_entity(change->facts, TOPIC_ENTITY, change->name).found ||
            after > team_retention_ms(brokers, mr_pairs_get(&merge->kafka, TOPIC_POLICY),
                                      mr_pairs_get(&merge->kafka, RETENTION), arena)) {
                team_refuse_for_now(out, text);
                return false;
        }
        mr_parts_warn(out->parts, MR_REASON_BEYOND_RULE, "%s", text);
        return true;
}

/* The status counts only for the topic and the cluster that it was made for. A team could bring one
 * from a cluster without rules. */
static const MrTree *record_of(const TopicChange *change, const MrResource *resource) {
        const MrTree *status = mr_resource_status(resource);
        const char *id = mr_tree_get_string(mr_facts_view(change->facts, MR_SYSTEM_VIEW), "id");

        return id && mr_streq(mr_tree_get_string(status, "clusterId"), id) &&
                               mr_streq(mr_tree_get_string(status, "topicName"), change->name)
                       ? mr_tree_get(status, "sync")
                       : NULL;
}

/* Whether the topic has such a value, or had it until it was deleted. */
static bool has_had(const TopicChange *change, const MrTree *record, const TeamOptions *options,
                    MrPair option) {
        const char *values[] = {mr_pairs_get(&change->merge->kafka, option.key),
                                mr_tree_get_string(mr_tree_get(record, "agreed"), option.key),
                                mr_tree_get_string(mr_tree_get(record, "target"), option.key),
                                team_kept_option(options->team, mr_facts_listing(change->facts),
                                                 change->name, option.key)};

        for (size_t i = 0; i < MR_ELEMENTS(values); i++)
                if (team_allows_option(options, option, values[i]))
                        return true;
        return false;
}

/* The rule that allows a value such as "1Mi" would lift all bounds of its option. */
static bool refuse_malformed(MrPair option, MrDesired *out) {
        const Option *row = topic_option_find(option.key, NULL);
        _cleanup_error_ MrError err = {};

        if (!row || option_check_value(row, option.value, &err) >= 0)
                return false;
        team_refuse(out, mr_arena_strf(mr_parts_arena(out->parts), "spec.config[\"%s\"]: %s",
                                       option.key, err.message));
        return true;
}

static bool keeps_options(const TopicChange *change, const MrResource *resource,
                          const MrPairs *brokers, MrDesired *out) {
        const TeamOptions options = {change->policy->team, *brokers, mr_parts_arena(out->parts)};
        const TopicMerge *merge = change->merge;

        for (size_t i = 0; i < merge->spec.n; i++) {
                const char *key = merge->spec.items[i].key;
                const MrPair option = {key, topic_value_after(merge, key)};
                if (!option.value || topic_is_count(key) ||
                    team_allows_option(&options, option, NULL))
                        continue;
                const bool stays = has_had(change, record_of(change, resource), &options, option);
                if (!stays && refuse_malformed(option, out))
                        return false;
                const char *text = mr_arena_strf(
                        options.arena,
                        "spec.config[\"%.100s\"] is %.100s, and %s; %schange or remove it, or ask "
                        "the owner of the Kafka for %s",
                        key, option.value, team_option_limit(&options, key),
                        stays ? "it stays, but a new cluster would refuse it, so " : "",
                        team_option_rule(&options, option));
                if (!stays) {
                        team_refuse_for_now(out, text);
                        return false;
                }
                mr_parts_warn(out->parts, MR_REASON_BEYOND_RULE, "%s", text);
        }
        return true;
}

/* Partitions or replicas. A default that only the brokers can resolve may be anything. */
static int64_t count_of(const char *text, const MrPairs *brokers, const char *option) {
        int64_t n;

        return mr_parse_int(text ?: mr_pairs_get(brokers, option) ?: "1", &n) == 0 && n > 0 &&
                               n < INT32_MAX
                       ? n
                       : INT32_MAX;
}

static bool keeps_replicas(const TopicChange *change, const MrPairs *brokers, MrDesired *out) {
        const Team *team = change->policy->team;
        const char *own = topic_value_after(change->merge, TOPIC_REPLICAS);
        const int64_t after = count_of(own, brokers, TEAM_FACTOR_OPTION),
                      before = count_of(mr_pairs_get(&change->merge->kafka, TOPIC_REPLICAS),
                                        brokers, TEAM_FACTOR_OPTION);
        const bool is_low = after < team->min_replicas;

        if (!is_low && (team->max_replicas == MR_INT_UNSET || after <= team->max_replicas))
                return true;
        const int64_t bound = is_low ? team->min_replicas : team->max_replicas;
        const char *text = mr_arena_strf(
                mr_parts_arena(out->parts),
                "the replication factor is %" PRId64 "%s, and %s of the team %s is %" PRId64
                "; set spec.replicas to that, or ask the owner of the Kafka",
                after, own ? "" : " by the brokers' default",
                is_low ? "minReplicas" : "maxReplicas", team->ns, bound);
        if (!mr_facts_entity(change->facts, TOPIC_ENTITY, change->name).found ||
            (is_low ? after < before : after > before)) {
                team_refuse_for_now(out, text);
                return false;
        }
        mr_parts_warn(out->parts, MR_REASON_BEYOND_RULE, "%s", text);
        return true;
}

static bool has_room(const TopicChange *change, int64_t before, int64_t after, MrDesired *out) {
        const Team *team = change->policy->team;
        int64_t used = before;
        MrListed one;

        if (after <= before || team->max_partitions == MR_INT_UNSET)
                return true;
        if (team_awaits_listing(change->facts, TOPIC_ENTITY, out))
                return false;
        for (TeamCursor at = {}; team_next_topic(team, mr_facts_listing(change->facts), &at, &one);)
                used += mr_streq(one.name, change->name) ? 0 : one.size;
        if (used - before + after <= team->max_partitions)
                return true;
        team_refuse_for_now(out,
                            mr_arena_strf(mr_parts_arena(out->parts),
                                          "maxPartitions of the team %s is %" PRId64
                                          ", it uses %" PRId64 ", and this topic adds %" PRId64
                                          "; lower spec.partitions, delete a topic, or ask "
                                          "the owner of the Kafka",
                                          team->ns, team->max_partitions, used, after - before));
        return false;
}

bool topic_fits_budget(const TopicChange *change, const MrResource *resource, MrDesired *out) {
        const TopicMerge *merge = change->merge;
        const MrPairs brokers = team_brokers(change->policy->kafka, mr_facts_listing(change->facts),
                                             mr_parts_arena(out->parts));
        const int64_t after = count_of(topic_value_after(merge, TOPIC_PARTITIONS), &brokers,
                                       TEAM_PARTITIONS_OPTION),
                      before = mr_facts_entity(change->facts, TOPIC_ENTITY, change->name).found
                                       ? count_of(mr_pairs_get(&merge->kafka, TOPIC_PARTITIONS),
                                                  &brokers, TEAM_PARTITIONS_OPTION)
                                       : 0;

        if (!keeps_retention(change, &brokers, out) ||
            !keeps_options(change, resource, &brokers, out) ||
            !keeps_replicas(change, &brokers, out) || !has_room(change, before, after, out))
                return false;
        mr_parts_shared(out->parts)->reserved = after;
        if (policy_has_throttle(resource))
                mr_parts_warn(out->parts, "NotConfigurable",
                              "a team's topic has the replication throttle of its Kafka; remove "
                              "the annotation");
        return true;
}
