/* Gives a broker whose volume is full half of its reserve, once the producers are slowed. The other
 * half stays for a user. The request maps a claim to the bytes that its reserve keeps, and the
 * platform carries it out. */

#include "fills.h"
#include "plugins/kafka/config/slowed.h"
#include "remedies.h"
#include "sdk/verdict.h"

/* A pod that keeps failing starts only every five minutes. */
#define START_SEC 600
/* The platform makes a reserve whole again when three times its size is free. */
#define HALVES_FREE 6

static bool are_slowed(const KafkaCluster *cluster) {
        return mr_tree_get(mr_remedy_request(cluster->facts, SLOW_REMEDY), "inForce");
}

static RemedyFinding find(RemedyRun *run) {
        const KafkaCluster *cluster = run->cluster;
        const Fills fills = fills_of(cluster);
        MrTree *request = mr_parts_own(cluster->parts, run->request ? mr_tree_copy(run->request)
                                                                    : mr_tree_new_map());
        const Fill *full = NULL, *still_full = NULL;
        bool is_halved = false;

        MR_EACH (fill, fills) {
                const int64_t kept = mr_tree_get_int(request, fill->claim, -1),
                              reserve = mr_number_or(fill->fact.reserve, 0);
                is_halved |= kept >= 0 && (!fill->is_seen || fill->free / HALVES_FREE < kept);
                if (remedy_lasted_sec(run, fill->claim, kept >= 0 && fill_is_lost(fill)) >=
                    START_SEC)
                        still_full = fill;
                if (kept < 0 && fill_is_lost(fill) && reserve > 0) {
                        mr_tree_set_int(request, fill->claim, reserve / 2);
                        full = fill;
                }
        }
        if (!full && !still_full)
                return (RemedyFinding){is_halved ? REMEDY_WORKS : REMEDY_GONE, "a volume is low"};
        return (RemedyFinding){
                REMEDY_NEEDED,
                mr_arena_strf(cluster->arena, "the volume %s is full", (full ?: still_full)->claim),
                request,
                mr_arena_strf(cluster->arena, "half of the reserve is freed on %s",
                              mr_names_text(cluster->arena, request)),
                are_slowed(cluster) || !full
                        ? NULL
                        : "the producers are not slowed, and would fill the reserve at once",
                .is_last = !full,
        };
}

const Remedy reserve_remedy = {
        .name = MR_RESERVE_REMEDY,
        .reason = "ReserveFreed",
        .lasts_sec = 10,
        .rest_sec = 10,
        .gone_sec = 60,
        .tries = 10,
        .find = find,
};
