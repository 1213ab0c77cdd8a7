/* A value in Kafka that the status never recorded may come from a newer spec than the one that the
 * daemon has. So it is not reverted unasked if that loses messages. See internal/tenants.h. */

#include "topic.h"

#include "plugins/kafka/options/retention.h"
#include "sdk/approval.h"

#define DEFAULTS_RECHECK_SEC 60

/* A move into the resource, or the daemon's own, changes the counts before the record follows. */
static bool is_option(const char *field) {
        return !mr_streq(field, TOPIC_PARTITIONS) && !mr_streq(field, TOPIC_REPLICAS);
}

static bool is_foreign_loss(const TopicMerge *merge, const MrStrings *losing, const char *field) {
        return is_option(field) && mr_strings_has(losing, field) &&
               mr_strings_has(&merge->drifted, field);
}

/* A short retention may be harmless only together with the new cleanup policy. */
static bool is_held(const TopicMerge *merge, const MrStrings *losing, const char *field) {
        const Retention *retention = retention_of_topic(field);

        return is_foreign_loss(merge, losing, field) ||
               (retention && is_foreign_loss(merge, losing, TOPIC_POLICY) &&
                retention_loses(retention, mr_pairs_get(&merge->kafka, field),
                                mr_pairs_get(&merge->target, field)));
}

/* The brokers' default may fall while the topic waits, and then below the topic's spec. */
static void keep_defaults(const TopicChange *change, const MrStrings *held, MrArena *arena) {
        for (size_t i = 0; i < held->n; i++) {
                const char *value = topic_longer_default(change, held->items[i], arena);
                if (value)
                        mr_pairs_set(arena, &change->merge->kept, held->items[i], value);
        }
}

void topic_guard_drift(const TopicChange *change, const MrStrings *losing, const MrTree *found,
                       MrDesired *out) {
        MrParts *parts = out->parts;
        MrArena *arena = mr_parts_arena(parts);
        TopicMerge *merge = change->merge;
        MrStrings held = {}, others = {};

        for (size_t i = 0; i < merge->sending.n; i++)
                mr_strings_add(arena,
                               is_held(merge, losing, merge->sending.items[i]) ? &held : &others,
                               merge->sending.items[i]);
        if (held.n == 0)
                return;
        const char *words = topic_words(&held, &merge->kafka, &merge->target, arena);
        const char *waits = mr_approval_wait(
                parts, change->facts,
                (MrApproval){
                        "KafkaDiffers", change->name,
                        mr_arena_strf(arena, "%s %s", mr_tree_get_string(found, "id") ?: "", words),
                        mr_arena_strf(arena,
                                      "the topic was changed in Kafka, or this resource is "
                                      "an older copy, and the spec could lose its messages "
                                      "(%s); put Kafka's values in the spec to keep them",
                                      words)});
        if (!waits)
                return;
        merge->sending = others;
        keep_defaults(change, &held, arena);
        mr_wait(out->parts,
                (MrWait){MR_GATE_RESOURCE, NULL, "UnconfirmedChange", waits, MR_ENDS_BY_USER});
        /* A longer default of the brokers may end the loss. */
        out->recheck_sec = out->recheck_sec ?: DEFAULTS_RECHECK_SEC;
}

const char *topic_drift(TopicMerge merge, const MrTree *last, MrArena *arena) {
        MrStrings options = {};

        topic_merge(&merge, last, arena);
        for (size_t i = 0; i < merge.drifted.n; i++)
                if (is_option(merge.drifted.items[i]))
                        mr_strings_add(arena, &options, merge.drifted.items[i]);
        return options.n > 0 ? topic_words(&options, &merge.spec, &merge.kafka, arena) : NULL;
}
