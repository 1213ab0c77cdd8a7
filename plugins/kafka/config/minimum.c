#include "minimum.h"

#include <inttypes.h>

#include "plugins/kafka/quorum/quorum.h"
#include "sdk/approval.h"
#include "sdk/stored.h"

#define REASON "EligibleLeaders"

static bool has_eligible_leaders(const char *metadata_version) {
        const KafkaMetadata *metadata = metadata_version ? kafka_metadata(metadata_version) : NULL;

        return metadata && metadata->level >= kafka_metadata("4.1-IV0")->level;
}

static const char *partitions_text(MrArena *arena, int64_t n) {
        return mr_arena_strf(arena, "%" PRId64 " offline partition%s", n, n == 1 ? "" : "s");
}

static const char *ask_user(MinimumWrite write, int64_t n, const MrFacts *facts, MrParts *parts) {
        MrArena *arena = mr_parts_arena(parts);
        const char *loss = mr_arena_strf(
                arena,
                "a change of " MINIMUM_OPTION
                " makes Kafka forget who may lead %s; only an unclean "
                "election ends that, and it can lose messages, so bring the brokers back first if "
                "you can",
                partitions_text(arena, n));

        return mr_approval_wait(
                parts, facts,
                (MrApproval){REASON, write.topic ?: MINIMUM_OPTION, write.value, loss});
}

const char *minimum_waits(MinimumWrite write, const MrFacts *facts, MrParts *parts) {
        int64_t alone = write.outages.offline_alone, shared = write.outages.offline_shared,
                at_risk = shared + (write.is_standalone ? alone : 0);
        MrArena *arena = mr_parts_arena(parts);

        if (!write.is_users && alone + shared > 0)
                return mr_arena_strf(arena,
                                     "the leaders of %s: a write of " MINIMUM_OPTION
                                     " would make Kafka forget who may lead",
                                     partitions_text(arena, alone + shared));
        const char *waits = at_risk > 0 ? ask_user(write, at_risk, facts, parts) : NULL;
        if (!waits && write.is_users &&
            (alone + shared > 0 ||
             (has_eligible_leaders(write.metadata_version) && write.outages.under_replicated > 0)))
                mr_parts_warn(parts, REASON,
                              "the change of " MINIMUM_OPTION " makes Kafka forget which replicas "
                              "that are out of sync may lead; %s",
                              at_risk > 0 ? "offline partitions then need 'millctl kafka topics "
                                            "elect --unclean'"
                              : alone > 0 ? "millrace elects the only replica of an offline "
                                            "partition when its broker is back"
                                          : "until they are in sync, only the others can");
        return waits;
}

static MrEntity *find_setting(MrParts *parts) {
        for (size_t i = 0; i < mr_parts_size(parts); i++)
                if (mr_parts_at(parts, i)->kind == MR_PART_ENTITY &&
                    mr_streq(mr_parts_at(parts, i)->entity.name, "broker//" MINIMUM_OPTION))
                        return &mr_parts_edit(parts, i)->entity;
        return NULL;
}

void minimum_guard(const KafkaCluster *cluster, MrDesired *out) {
        const MrTree *status = mr_resource_status(cluster->resource);
        const char *last = mr_tree_get_string(status, MINIMUM_STATUS_KEY);
        MrEntity *setting = cluster->is_kraft ? find_setting(out->parts) : NULL;

        if (!setting || setting->is_unknown)
                return;
        const char *value = mr_tree_get_string(setting->wanted, "value");
        if (mr_tree_equal(setting->found, setting->wanted))
                return (void) mr_tree_set_string(out->status, MINIMUM_STATUS_KEY, value);
        if (!cluster->view->partitions.are_known) {
                setting->pending = "the state of the partitions";
                return;
        }
        setting->pending =
                minimum_waits((MinimumWrite){.value = value,
                                             .outages = cluster->view->partitions.outages,
                                             .metadata_version = kafka_metadata_now(cluster),
                                             .is_users = !mr_streq(last, value)},
                              cluster->facts, out->parts);
}
