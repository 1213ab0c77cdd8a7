/* One pass over a KafkaTopic. The status is the only memory: it has the identity of the topic
 * (cluster id and topic id) and the base of the merge. */

#include "pass.h"

#include <string.h>

#include "desired.h"
#include "internal/assumed.h"
#include "internal/tenants.h"
#include "plugins/kafka/config/minimum.h"
#include "plugins/kafka/policy/team.h"
#include "plugins/kafka/rebalance/throttle.h"
#include "sdk/adoption.h"
#include "sdk/approval.h"

#define MANAGED_ANNOTATION "strimzi.io/managed"
#define ID_ANNOTATION "millrace.io/topic-id"
#define OFFLINE_RECHECK_SEC 5
/* In status.sync: the topic's minimum is not from its spec. */
#define GIVEN_MINIMUM "givenMinimum"

static bool is_managed(const MrResource *resource) {
        return !mr_streq(mr_pairs_get(&resource->annotations, MANAGED_ANNOTATION), "false");
}

const char *topic_name_in_spec(const MrResource *resource) {
        const TopicSpec *spec = resource->spec;

        return spec->name ? spec->name : resource->name;
}

/* A resource stays with the topic that it has, whatever its spec says later. */
static const char *name_of(const MrResource *resource) {
        const MrTree *status = mr_resource_status(resource);
        const char *known = mr_tree_get_string(status, "topicName");

        return known && mr_tree_get(status, "topicId") ? known : topic_name_in_spec(resource);
}

void topic_owns(const MrResource *resource, MrOwned *ret) {
        *ret = (MrOwned){.items = {{TOPIC_ENTITY, name_of(resource)}},
                         .n = 1,
                         .is_passive = !is_managed(resource)};
}

void topic_add(const Topic *topic, MrEntity entity) {
        entity.kind = entity.is_resource ? topic_kind.name : TOPIC_ENTITY;
        entity.name = mr_arena_strdup(topic->arena,
                                      entity.is_resource ? topic->resource->name : topic->name);
        entity.found = entity.is_resource ? topic->spec : topic->fact.found;
        mr_parts_add(topic->out->parts, (MrPart){.kind = MR_PART_ENTITY, .entity = entity});
}

/* The fields that are merged. A new topic also gets the options that may not be altered. An option
 * that the spec's release has removed counts only as long as Kafka has it. */
static MrPairs merged_fields(const Topic *topic, MrPairs fields, bool is_new) {
        MrPairs kept = {};

        for (size_t i = 0; i < fields.n; i++) {
                const char *field = fields.items[i].key;
                if (topic_option_is_removed(&topic->policy, field) &&
                    !mr_tree_get(mr_tree_get(topic->fact.found, "config"), field))
                        continue;
                if (is_new || topic_is_count(field) || policy_may_alter(&topic->policy, field))
                        mr_pairs_set(topic->arena, &kept, field, fields.items[i].value);
        }
        return kept;
}

MrPairs topic_alterable(const Topic *topic, MrPairs fields) {
        return merged_fields(topic, fields, false);
}

/* --- identity */

bool topic_is_of_other_cluster(const Topic *topic) {
        const char *known = mr_tree_get_string(topic->old, "clusterId");

        return known && topic->cluster_id && !mr_streq(known, topic->cluster_id);
}

/* Whether the topic in Kafka is the one in the status. Between its creation and the next status,
 * only its name is known. */
bool topic_is_known(const Topic *topic) {
        const char *id = mr_tree_get_string(topic->old, "topicId");

        if (!topic->fact.found || topic_is_of_other_cluster(topic))
                return false;
        if (id)
                return mr_streq(id, mr_tree_get_string(topic->fact.found, "id"));
        return mr_tree_get(topic->old, "sync") &&
               mr_streq(mr_tree_get_string(topic->old, "topicName"), topic->name);
}

/* A topic that replaced the resource's own may hold another application's data. It is managed, but
 * not deleted until the user has accepted it. */
bool topic_is_recreated(const Topic *topic) {
        const char *id = mr_tree_get_string(topic->fact.found, "id");

        if (!id || !mr_tree_get(topic->old, "topicId") ||
            mr_streq(mr_pairs_get(&topic->resource->annotations, ID_ANNOTATION), id))
                return false;
        return !topic_is_known(topic) ||
               mr_tree_get_bool(mr_tree_get(topic->old, "sync"), "recreated", false);
}

static void note_recreation(const Topic *topic) {
        if (!topic_is_recreated(topic))
                return;
        const char *id = mr_tree_get_string(topic->fact.found, "id"),
                   *waits = mr_approval_wait(
                           topic->out->parts, topic->facts,
                           (MrApproval){"TopicRecreated", topic->name, id,
                                        "the topic was deleted and created again in Kafka, so "
                                        "deleting this resource keeps it; once the new topic is "
                                        "accepted, that deletes it"});
        if (!waits)
                return;
        mr_tree_set_bool(mr_tree_need_map(topic->out->status, "sync"), "recreated", true);
        mr_parts_warn(topic->out->parts, "TopicRecreated",
                      "%s, or annotate the resource with " ID_ANNOTATION "=%s", waits, id);
}

/* The record of a creation is no base: another client may have created the topic first. */
bool topic_has_base(const Topic *topic) {
        const MrTree *sync = mr_tree_get(topic->old, "sync");

        return sync && topic_is_known(topic) &&
               (mr_tree_get(topic->old, "topicId") ||
                mr_tree_size(mr_tree_get(sync, "agreed")) > 0);
}

/* A minimum that a batch has lowered is not a change to take or revert. The topic is read until it
 * is back, so that no stale reading outlasts the record. */
MrPairs topic_fields_in_kafka(const Topic *topic) {
        const MrTree *found = topic->fact.found;

        if (topic_has_base(topic))
                found = throttle_hide(topic->facts, topic->name, found, topic->out->parts);
        if (found != topic->fact.found)
                topic->out->recheck_sec = 1;
        return topic_alterable(topic, topic_fields(found, topic->arena));
}

static void keep_status(const Topic *topic) {
        desired_keep_status(topic->out, topic->resource);
}

static bool is_short(int64_t replicas) {
        return replicas == 1 || replicas == 2;
}

/* The minimum that millrace gives the brokers would stop the writes to a topic with fewer than
 * three replicas, so that topic gets its own. It keeps it until a rise of its replicas has ended,
 * even if the brokers' minimum moves into the spec, as in a relocation. */
static bool gets_minimum(const Topic *topic, const MrPairs *spec) {
        const MrTree *found = topic->fact.found;
        const int64_t now = mr_tree_get_int(found, TOPIC_REPLICAS, 0),
                      next = mr_tree_get_int(topic->spec, TOPIC_REPLICAS, now);
        const bool is_chosen = topic->policy.has_chosen_minimum, has_base = topic_has_base(topic);

        if (mr_pairs_get(spec, MINIMUM_OPTION))
                return false;
        if (!mr_streq(mr_tree_get_string(mr_tree_get(found, "config"), MINIMUM_OPTION), "1")) {
                if (!is_chosen || !is_short(next))
                        return false;
                /* A first sync would need an approval. A review has planned the old topic before
                 * its cluster. */
                if (!found || (has_base && !(mr_assumed(topic->facts) && is_short(now))))
                        return true;
                topic->out->recheck_sec = OFFLINE_RECHECK_SEC;
                return false;
        }
        if (!is_chosen &&
            (has_base ? !mr_tree_get(mr_tree_get(topic->old, "sync"), GIVEN_MINIMUM)
                      : mr_streq(mr_pairs_get(&topic->policy.brokers, MINIMUM_OPTION) ?: "1", "1")))
                return false;
        if (is_short(next))
                return true;
        if (!is_short(now) && !topic_is_in_procedure(topic->old))
                return false;
        topic->out->recheck_sec = OFFLINE_RECHECK_SEC;
        return true;
}

static MrPairs spec_fields(const Topic *topic) {
        MrPairs fields = topic_needed_fields(topic);

        if (gets_minimum(topic, &fields))
                mr_pairs_set(topic->arena, &fields, MINIMUM_OPTION, "1");
        return fields;
}

static TopicMerge merge_with(const Topic *topic, MrPairs fields) {
        return (TopicMerge){.spec = topic_alterable(topic, spec_fields(topic)),
                            .kafka = topic_alterable(topic, fields)};
}

bool topic_spec_agrees(const Topic *topic, MrPairs fields) {
        TopicMerge merge = merge_with(topic, fields);

        topic_merge(&merge, NULL, topic->arena);
        return merge.sending.n == 0 && !merge.shrinks;
}

/* --- changes, in both directions */

static const char *minimum_is_held(const Topic *topic, const TopicMerge *merge) {
        const char *value = mr_pairs_get(&merge->target, MINIMUM_OPTION);
        const MrResource *kafka = topic->policy.kafka;

        if (!topic->fact.found || !mr_strings_has(&merge->sending, MINIMUM_OPTION))
                return NULL;
        MinimumWrite write = {
                topic->name,
                value,
                .metadata_version = mr_tree_get_string(kafka ? mr_resource_status(kafka) : NULL,
                                                       "kafkaMetadataVersion"),
                .is_users = !mr_streq(value, mr_pairs_get(&merge->agreed, MINIMUM_OPTION)),
                .is_standalone = !kafka,
        };
        mr_fact_read(outage_fields, topic->fact.found, &write.outages);
        return minimum_waits(write, topic->facts, topic->out->parts);
}

/* Returns what the whole write waits for. Other options are sent first, without the minimum. */
static const char *hold_minimum(const Topic *topic, TopicMerge *merge) {
        const char *waits = minimum_is_held(topic, merge);
        MrStrings others = {};

        if (!waits)
                return NULL;
        topic->out->recheck_sec = OFFLINE_RECHECK_SEC;
        for (size_t i = 0; i < merge->sending.n; i++)
                if (!mr_streq(merge->sending.items[i], MINIMUM_OPTION) &&
                    !mr_streq(merge->sending.items[i], TOPIC_REPLICAS))
                        mr_strings_add(topic->arena, &others, merge->sending.items[i]);
        if (others.n == 0)
                return waits;
        merge->sending = others;
        return NULL;
}

static void send_changes(const Topic *topic, TopicMerge *merge, const char *held) {
        held = held ?: hold_minimum(topic, merge);
        const MrTree *found = topic->fact.found;
        MrTree *wanted =
                mr_parts_own(topic->out->parts, found ? mr_tree_copy(found) : mr_tree_new_map());
        const char *words =
                topic_words(&merge->sending, &merge->kafka, &merge->target, topic->arena);

        for (size_t i = 0; i < merge->sending.n; i++)
                topic_set_field(wanted, merge->sending.items[i],
                                mr_pairs_get(&merge->target, merge->sending.items[i]));
        for (size_t i = 0; i < merge->kept.n; i++)
                topic_set_field(wanted, merge->kept.items[i].key, merge->kept.items[i].value);
        if (merge->kept.n > 0 && !*words)
                words = "it keeps the brokers' present default while its change waits";
        if (mr_assumed(topic->facts))
                mr_tree_set_string(wanted, "id", topic->name);
        ReplicasChange change = {.resource = topic->resource,
                                 .facts = topic->facts,
                                 .policy = &topic->policy,
                                 .name = topic->name,
                                 .old = topic->old,
                                 .found = found,
                                 .sending = &merge->sending,
                                 .wanted = wanted,
                                 .out = topic->out};
        const char *waits = topic_change_replicas(&change);
        topic_add(topic,
                  (MrEntity){.wanted = wanted,
                             .pending = held ?: waits,
                             .reason = *words ? words
                                              : "its replicas have moved, so the throttle ends"});
}

static void take_changes(const Topic *topic, const TopicMerge *merge) {
        MrTree *wanted = mr_parts_own(topic->out->parts, mr_tree_copy(topic->spec));
        const char *words = topic_words(&merge->taking, &merge->spec, &merge->target, topic->arena);

        for (size_t i = 0; i < merge->taking.n; i++)
                topic_take_field(wanted, merge->taking.items[i],
                                 mr_pairs_get(&merge->target, merge->taking.items[i]));
        topic_add(topic,
                  (MrEntity){.is_resource = true,
                             .wanted = wanted,
                             .reason = mr_arena_strf(topic->arena, "changed in Kafka: %s", words)});
}

static void warn(const Topic *topic, const TopicMerge *merge) {
        for (size_t i = 0; i < merge->conflicts.n; i++) {
                const char *field = merge->conflicts.items[i];
                if (!mr_strings_has(&merge->taking, field) &&
                    !mr_strings_has(&merge->sending, field))
                        continue;
                mr_parts_warn(topic->out->parts, "ConflictingChanges",
                              "%s is %s in the resource and %s in Kafka; %s", field,
                              topic_shown(&merge->spec, field), topic_shown(&merge->kafka, field),
                              mr_strings_has(&merge->taking, field)
                                      ? "Kafka wins, because it cannot remove partitions"
                                      : "the resource wins");
        }
        topic_warn_of_options(topic->spec, &topic->policy, topic->out->parts);
        if (merge->shrinks)
                mr_waitf(topic->out->parts, RESOURCE_NEEDS_USER(REASON_NOT_SUPPORTED),
                         "Kafka cannot remove partitions; set spec.partitions to %s or more",
                         topic_shown(&merge->kafka, TOPIC_PARTITIONS));
}

/* Without a base, nothing shows that the author of the spec knew the topic's values. An adoption
 * must not even make a harmless change that the other operator has left undone. */
static bool needs_confirmation(const Topic *topic, const TopicMerge *merge, MrStrings losing) {
        bool is_adopting = mr_adoption_phase(topic->facts) != MR_ADOPTION_NONE;
        MrStrings losses = is_adopting ? merge->sending : losing;

        if (!topic->fact.found || topic_has_base(topic) ||
            mr_streq(mr_pairs_get(&topic->resource->annotations, FIRST_SYNC_ANNOTATION), "true"))
                return false;
        if (losses.n == 0)
                return false;
        const char *words = topic_words(&losses, &merge->kafka, &merge->target, topic->arena);
        MrApproval approval = {
                "FirstSync", topic->name,
                mr_arena_strf(topic->arena, "%s %s",
                              mr_tree_get_string(topic->fact.found, "id") ?: "", words),
                mr_arena_strf(topic->arena,
                              "the topic exists, and this spec %s (%s); put Kafka's values in the "
                              "spec to keep it",
                              is_adopting ? "would change it" : "could lose its data", words)};
        const char *waits = mr_approval_wait(topic->out->parts, topic->facts, approval);
        if (waits)
                mr_wait(topic->out->parts, (MrWait){MR_GATE_RESOURCE, NULL, "UnconfirmedChange",
                                                    waits, MR_ENDS_BY_USER});
        return waits;
}

/* Where it may gain nothing, a topic still gets back what its status has recorded. */
static bool is_unnamed_change(const Topic *topic, const TopicMerge *merge) {
        const MrTree *sync = mr_tree_get(topic->old, "sync");

        if (!topic->policy.unnamed || merge->sending.n == 0 ||
            topic_spec_agrees(
                    topic,
                    mr_pairs_of(topic->arena,
                                mr_tree_get(sync, mr_tree_get(topic->old, "topicId") ? "agreed"
                                                                                     : "target"))))
                return false;
        team_refuse(topic->out, topic->policy.unnamed);
        return true;
}

static void synchronize(const Topic *topic) {
        MrTree *status = topic->out->status;
        TopicMerge merge = {.spec = merged_fields(topic, spec_fields(topic), !topic->fact.found),
                            .kafka = topic_fields_in_kafka(topic),
                            .is_two_way = topic->is_two_way,
                            .is_imported =
                                    !topic_has_base(topic) &&
                                    mr_pairs_get(&topic->resource->labels, MR_IMPORTED_LABEL),
                            .is_resizing = topic_is_in_procedure(topic->old),
                            .is_under_review = mr_is_under_review(topic->facts)};
        const TopicChange change = {&topic->policy, topic->name, &merge, topic->facts};
        MrStrings losing = {};

        if (!topic->fact.found)
                topic_shape_state(&change, topic->out->parts);
        topic_merge(&merge, topic_is_known(topic) ? mr_tree_get(topic->old, "sync") : NULL,
                    topic->arena);
        if (topic->fact.found) {
                topic_guard_state(&change, topic->out->parts);
                topic_need_defaults(topic, &change);
        }
        if (is_unnamed_change(topic, &merge) ||
            (topic->policy.team && !topic_fits_budget(&change, topic->resource, topic->out)))
                return keep_status(topic);
        if (topic->fact.found)
                losing = topic_state_losses(&change, topic->out->parts);
        /* Nothing is recorded, so the next pass has no base either. */
        if (needs_confirmation(topic, &merge, losing))
                return keep_status(topic);
        if (topic_has_base(topic))
                topic_guard_drift(&change, &losing, topic->fact.found, topic->out);
        const char *waits = topic->fact.found ? topic_await_defaults(topic, &change) : NULL;
        topic_merge_record(&merge, mr_tree_need_map(status, "sync"));
        if (mr_pairs_get(&merge.spec, MINIMUM_OPTION) &&
            !mr_tree_get(mr_tree_get(topic->spec, "config"), MINIMUM_OPTION))
                mr_tree_set_bool(mr_tree_get(status, "sync"), GIVEN_MINIMUM, true);
        mr_tree_set_string(status, "topicName", topic->name);
        mr_tree_set_string(status, "topicId", mr_tree_get_string(topic->fact.found, "id"));
        mr_tree_set_string(status, "clusterId", topic->cluster_id);
        note_recreation(topic);
        warn(topic, &merge);
        send_changes(topic, &merge, waits);
        if (merge.taking.n > 0)
                take_changes(topic, &merge);
}

/* Says why nothing can be done for the topic now, if that is so. */
static bool is_blocked(const Topic *topic) {
        if (topic->policy.missing)
                mr_wait(topic->out->parts, RESOURCE_LACKS(topic->policy.missing));
        else if (!mr_streq(topic->name, topic_name_in_spec(topic->resource)))
                mr_waitf(topic->out->parts, RESOURCE_NEEDS_USER(REASON_NOT_SUPPORTED),
                         "Kafka cannot rename a topic; set spec.topicName back to %s", topic->name);
        else if (topic->fact.owner && topic->policy.team &&
                 !mr_below(strchr(topic->fact.owner, '/') + 1, topic->resource->ns))
                mr_waitf(topic->out->parts, RESOURCE_NEEDS_USER(MR_REASON_CONFLICT),
                         "%s manages the topic %s already; to take it over, keep "
                         "this resource, and ask the owner of that one to "
                         "annotate it with " MANAGED_ANNOTATION "=false",
                         topic->fact.owner, topic->name);
        else if (topic->fact.owner)
                mr_waitf(topic->out->parts, RESOURCE_NEEDS_USER(MR_REASON_CONFLICT),
                         "%s manages the topic %s already; delete only this "
                         "resource, which keeps the topic",
                         topic->fact.owner, topic->name);
        else if (topic->fact.found && topic_is_of_other_cluster(topic))
                mr_waitf(topic->out->parts, RESOURCE_NEEDS_USER("OtherCluster"),
                         "the cluster id changed from %s to %s; to manage the "
                         "topic there, delete this resource and apply it again",
                         mr_tree_get_string(topic->old, "clusterId"), topic->cluster_id);
        else
                mr_wait(topic->out->parts, RESOURCE_LACKS(topic->fact.unknown));
        return desired_lack(topic->out);
}

static bool is_foreign(const Topic *topic) {
        const Team *team = topic->policy.team;

        if (!team || team_has(team, &team->topics, topic->name))
                return false;
        topic_leave_foreign(
                team, topic->resource, topic->name,
                topic_is_known(topic) &&
                        topic_spec_agrees(topic, topic_fields(topic->fact.found, topic->arena)),
                topic->out);
        return true;
}

/* While Kafka cannot be read, the last agreed values stand for the topic. */
static void wait_for_kafka(const Topic *topic) {
        const MrTree *agreed = mr_tree_get(mr_tree_get(topic->old, "sync"), "agreed");

        keep_status(topic);
        if (!topic->fact.unknown)
                return;
        TopicMerge merge = merge_with(topic, mr_pairs_of(topic->arena, agreed));
        const TopicChange change = {&topic->policy, topic->name, &merge, topic->facts,
                                    .is_recalled = true};
        topic_merge(&merge, NULL, topic->arena);
        if (mr_tree_size(agreed) > 0) {
                topic_guard_state(&change, topic->out->parts);
                (void) topic_state_losses(&change, topic->out->parts);
        }
        topic_need_defaults(topic, &change);
}

int topic_desire(const MrResource *resource, const MrFacts *facts, MrDesired *ret, MrError *err) {
        const MrTree *view = mr_facts_view(facts, MR_SYSTEM_VIEW),
                     *spec = mr_tree_get(resource->tree, "spec");
        Topic topic = {
                .resource = resource,
                .out = ret,
                .facts = facts,
                .arena = mr_parts_arena(ret->parts),
                .name = name_of(resource),
                .cluster_id = mr_tree_get_string(view, "id"),
                .spec = mr_tree_size(spec) > 0 ? spec : mr_parts_own(ret->parts, mr_tree_new_map()),
                .old = mr_resource_status(resource),
                .fact = mr_facts_entity(facts, TOPIC_ENTITY, name_of(resource)),
        };

        int r = policy_of_tenant(resource, facts, ret, &topic.policy, err);
        if (r < 0)
                return r;
        topic.is_two_way = topic.policy.is_two_way && !mr_tree_get_bool(view, "read_only", false) &&
                           policy_allows_two_way(resource);
        if (is_managed(resource) && is_foreign(&topic))
                return 0;
        if (is_managed(resource) && !resource->is_deleted)
                topic_check(resource, &topic.policy, facts, topic.fact.found, ret->parts);
        if (!is_managed(resource))
                ret->condition = "Unmanaged";
        else if (resource->is_deleted)
                topic_delete(&topic);
        else if (is_blocked(&topic))
                wait_for_kafka(&topic);
        else if (topic_was_deleted_in_kafka(&topic))
                topic_delete_resource(&topic);
        else
                synchronize(&topic);
        return 0;
}
