/* A deleted KafkaTopic deletes its topic, and a deleted topic its KafkaTopic. */

#include "pass.h"

#include "desired.h"
#include "internal/kafka-rules.h"
#include "internal/tenant-notes.h"
#include "internal/tenants.h"

/* A crash right after the creation leaves a finalizer and no status. While the deletion goes on, an
 * empty `sync` remembers that. */
static bool is_unrecorded(const Topic *topic) {
        if (topic->old)
                return mr_tree_get(topic->old, "sync") && !mr_tree_get(topic->old, "topicName");
        return mr_tree_has_string(mr_tree_find(topic->resource->tree, "metadata.finalizers", false),
                                  topic_kind.finalizer);
}

/* An old state may have a deletion that was declined later. For a topic with state, which has
 * options beside the record, the core asks anyway. */
static const char *doubt_of_known(const Topic *topic) {
        const MrTree *sync = mr_tree_get(topic->old, "sync");

        if (!topic_has_base(topic) || mr_facts_remembered(topic->facts, MR_STATE_USER_FACT))
                return NULL;
        MrPairs agreed = mr_pairs_of(topic->arena, mr_tree_get(sync, "agreed"));
        const char *drift = topic_drift(
                (TopicMerge){topic_alterable(topic, agreed), topic_fields_in_kafka(topic)}, sync,
                topic->arena);
        return drift ? mr_arena_strf(topic->arena, "it has changed since this resource saw it (%s)",
                                     drift)
                     : NULL;
}

void topic_delete(const Topic *topic) {
        const MrTree *sync = mr_tree_get(topic->old, "sync");

        desired_keep_status(topic->out, topic->resource);
        if (is_unrecorded(topic))
                sync = mr_tree_need_map(topic->out->status, "sync");
        if (topic->policy.missing || topic->fact.owner || mr_tree_get(sync, "deletedInKafka") ||
            !(sync || mr_tree_get(topic->old, "topicId")))
                return;
        mr_wait(topic->out->parts, RESOURCE_LACKS(topic->fact.unknown));
        if (!topic->fact.found || own_topic_find(topic->name) ||
            mr_tree_get_bool(topic->fact.found, MR_ENTITY_INTERNAL, false))
                return;
        if (is_unrecorded(topic)
                    ? !topic_spec_agrees(topic, topic_fields(topic->fact.found, topic->arena))
                    : !topic_is_known(topic) || topic_is_recreated(topic))
                return;
        /* A restored or copied resource looks like an unrecorded one, and may name another's topic.
         */
        mr_parts_notes(topic->out->parts)->doubt =
                is_unrecorded(topic) ? "no status shows that this resource has managed it"
                : mr_streq(topic->name, SCHEMAS_TOPIC) ? "a schema registry keeps its state there"
                                                       : doubt_of_known(topic);
        topic_add(topic, (MrEntity){.reason = "its KafkaTopic was deleted"});
}

/* A resource that has changed meanwhile wins, and the topic is created again. */
bool topic_was_deleted_in_kafka(const Topic *topic) {
        const MrTree *agreed = mr_tree_get(mr_tree_get(topic->old, "sync"), "agreed");

        if (!topic->is_two_way || topic->fact.found || !topic->cluster_id || !agreed ||
            !mr_tree_get(topic->old, "topicId") || topic_is_of_other_cluster(topic))
                return false;
        return topic_spec_agrees(topic, mr_pairs_of(topic->arena, agreed));
}

void topic_delete_resource(const Topic *topic) {
        desired_keep_status(topic->out, topic->resource);
        mr_tree_set_bool(mr_tree_need_map(topic->out->status, "sync"), "deletedInKafka", true);
        topic_add(topic,
                  (MrEntity){.is_resource = true, .reason = "the topic was deleted in Kafka"});
}
