#include "internal/assumed.h"

#include <stdarg.h>

#include "fact-keys.h"
#include "facts-private.h"
#include "limits.h"
#include "node-version.h"
#include "owner.h"

/* Longer than any rule treats a node as just started. */
#define UPTIME_SEC (INT64_C(7) * 86400)

MrAssumed facts_assumed_new(void) {
        return (MrAssumed){mr_tree_new_map(), mr_tree_new_map(), mr_tree_new_map(),
                           mr_tree_new_map()};
}

void facts_assumed_done(MrAssumed *assumed) {
        mr_tree_free(assumed->views);
        mr_tree_free(assumed->nodes);
        mr_tree_free(assumed->claims);
        mr_tree_free(assumed->report);
}

MrAssumed *mr_assumed(const MrFacts *facts) {
        return facts->assumed;
}

void facts_assume(MrFacts *facts, MrAssumed *assumed) {
        facts->assumed = assumed;
}

void mr_assume_node(const MrFacts *facts, const MrWorkload *workload, MrObservedNode node) {
        if (!facts->assumed)
                return;
        node.fact.state = MR_NODE_RUNNING;
        node.fact.since = facts->now - UPTIME_SEC;
        node.fact.applied = node.fact.settings;
        node.fact.where = workload->node;
        node.fact.owner = mr_owner_of_tags(facts->arena, &workload->tags);
        node.fact.role = workload->role;
        node.fact.version = workload->version;
        node.fact.order = workload->order;
        MrTree *map = mr_node_set_applied_version(mr_node_write(&node), workload->version);
        mr_node_set_applied_image(map, workload->image);
        limits_write(limits_of_workload(workload), mr_tree_need_map(map, MR_LIMITS_KEY));
        mr_tree_set(facts->assumed->nodes, workload->node, map);
}

void mr_assume_claim(const MrFacts *facts, const MrVolume *volume, MrClaimFact claim) {
        if (!facts->assumed)
                return;
        _cleanup_(mr_tree_freep) MrTree *identity = mr_volume_identity(volume);

        claim.is_seen = true;
        claim.identity = mr_identity_read(identity);
        claim.node = volume->node;
        claim.held_data = mr_truth(true);
        claim.lost_data = mr_truth(false);
        claim.ephemeral = mr_truth(volume->is_ephemeral);
        claim.size = mr_number((int64_t) volume->size);
        claim.kept = mr_truth(!volume->delete_claim && !volume->is_ephemeral);
        mr_tree_set(facts->assumed->claims, volume->claim, mr_claim_write(&claim));
}

void mr_remark(const MrFacts *facts, const char *list, const char *format, ...) {
        va_list args;

        if (!facts->assumed)
                return;
        va_start(args, format);
        _cleanup_free_ char *message = mr_vstrf(format, args);
        va_end(args);
        MrTree *all = mr_tree_need_list(facts->assumed->report, list);
        if (!mr_tree_element(all, "message", message))
                mr_tree_set_string(mr_tree_append(all, mr_tree_new_map()), "message", message);
}
