#include "consent.h"

#include "sdk/approval.h"
#include "sdk/stored.h"

#define STATUS_KEY "approvedLosses"
/* A status must stay small. A longer list needs a new approval after each batch of elections. */
#define RECORDED_MAX 10000

static const MrTree *record_of(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrTree *status = mr_resource_status(cluster->resource);

        return mr_tree_get(mr_tree_get(status, STATUS_KEY), node->name);
}

void consent_carry(const KafkaCluster *cluster, const KafkaNode *node, MrDesired *out) {
        const MrTree *record = record_of(cluster, node);

        if (record)
                mr_tree_set(mr_tree_need_map(out->status, STATUS_KEY), node->name,
                            mr_tree_copy(record));
}

static bool covers(const MrTree *record, const char *rest, const MrTree *behind) {
        const MrTree *approved = mr_tree_get(record, "behind");

        for (size_t i = 0; i < mr_tree_size(behind); i++)
                if (!mr_tree_get(approved, mr_tree_key(behind, i)))
                        return false;
        return approved && mr_streq(mr_tree_get_string(record, "rest"), rest);
}

static const char *identity_of(MrArena *arena, const char *rest, const MrTree *behind) {
        char digest[MR_DIGEST_MAX];

        if (mr_tree_size(behind) == 0)
                return rest;
        mr_tree_digest(behind, digest);
        return mr_arena_strf(arena, "%s, %s", rest, digest);
}

const char *consent_wait(const KafkaCluster *cluster, const KafkaNode *node, Survivors survivors,
                         const char *down, const char *loss, MrDesired *out) {
        const char *rest = mr_arena_strf(cluster->arena, "%s, %s", survivors.digest, down);
        const MrTree *stored = record_of(cluster, node),
                     *behind = covers(stored, rest, survivors.behind)
                                       ? mr_tree_get(stored, "behind")
                                       : survivors.behind;
        const char *waits =
                mr_approval_wait(out->parts, cluster->facts,
                                 (MrApproval){CONSENT_REASON, node->name,
                                              identity_of(cluster->arena, rest, behind), loss});
        MrTree *all = mr_tree_need_map(out->status, STATUS_KEY);

        mr_tree_remove(all, node->name);
        if (!waits && mr_tree_size(behind) > 0 && mr_tree_size(behind) <= RECORDED_MAX) {
                MrTree *record = mr_tree_need_map(all, node->name);
                mr_tree_set_string(record, "rest", rest);
                mr_tree_set(record, "behind", mr_tree_copy(behind));
        }
        if (mr_tree_size(all) == 0)
                mr_tree_remove(out->status, STATUS_KEY);
        return waits;
}
