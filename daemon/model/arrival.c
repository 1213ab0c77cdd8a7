#include "internal/tenant-notes.h"

#include "internal/assumed.h"
#include "sdk/loss.h"
#include "sdk/stored.h"

MrArrival mr_arrival(const MrFacts *facts) {
        const MrTree *fact = mr_facts_stored(facts, MR_ARRIVAL_FACT);

        return (MrArrival){.seconds = mr_tree_get_int(fact, "seconds", 0),
                           .is_cluster_refused = mr_tree_get_bool(fact, "refused", false),
                           .unplanned = mr_tree_get_string(fact, "unplanned"),
                           .unwritten = mr_tree_get(fact, "unwritten")};
}

void mr_arrives_first(MrParts *parts, const MrFacts *facts, const MrResource *first,
                      const MrResource *second, const char *harm) {
        if (mr_assumed(facts) ||
            mr_tree_get_bool(mr_facts_stored(facts, MR_ARRIVAL_FACT), "proposed", false))
                mr_parts_caution(parts,
                                 mr_arena_strf(mr_parts_arena(parts),
                                               "%s/%s must arrive before %s/%s, or %s; one "
                                               "'millctl apply' of both is safe in any order",
                                               first->kind->name, first->name, second->kind->name,
                                               second->name, harm));
}
