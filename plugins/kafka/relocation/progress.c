/* How far a relocation is, and whether it stands still. The status remembers both. */

#include <inttypes.h>

#include "internal/clocks.h"
#include "pass.h"
#include "relocation.h"
#include "sdk/stored.h"

/* The last node of the source may need its whole stop timeout. */
#define STALL_MINUTES 10

static bool goes_back(RelocationPhase phase) {
        return relocation_stage(phase)->flags & MR_STAGE_UNDOES;
}

/* A replica that is being copied is on both sides, so only those on the side that leaves count. */
void progress_record(Pass *p) {
        const Relocation *r = p->r;
        const MrTree *old =
                mr_tree_get(mr_resource_status(p->cluster->resource), MR_RELOCATION_KEY);
        const int64_t left_before = mr_tree_get_int(old, "replicasLeft", 0);
        const bool leaves = relocation_is_target(p->cluster) == goes_back(r->phase);

        if (!relocation_work(p->cluster) || r->phase == RELOCATION_WAITING)
                return;
        if (goes_back(r->phase) == goes_back(r->before)) {
                p->total = mr_tree_get_int(old, "replicas", 0);
                p->left = left_before;
        }
        if (r->is_seen)
                p->left = leaves ? r->own_replicas : r->foreign_replicas;
        if (p->left > p->total)
                p->total = p->left;
        mr_tree_set_int(p->status, "replicas", p->total);
        mr_tree_set_int(p->status, "replicasLeft", p->left);
        const MrTree *same = r->phase == r->before && p->left == left_before ? old : NULL;
        const int64_t sec =
                standstill_clock_sec(p->cluster->facts, same, p->status, "unchangedSince");
        p->is_overdue = sec >= INT64_C(60) * STALL_MINUTES;
}

const char *progress_text(const Pass *p) {
        return p->r->is_seen ? mr_arena_strf(p->cluster->arena,
                                             "%" PRId64 " of %" PRId64 " replicas have moved",
                                             p->total - p->left, p->total)
                             : NULL;
}

/* A large partition takes long, and so may the user before the finish. */
static bool may_take_long(const Pass *p) {
        if (!p->r->is_seen)
                return false;
        if (p->left == 0)
                return p->r->phase == RELOCATION_HANDED_OVER &&
                       relocation_has_mark(p->cluster, MARK_REACHED);
        return !pass_read_replicas(p) || p->cluster->view->reassignments.n > 0;
}

void progress_judge(Pass *p) {
        if (!p->is_overdue || p->is_blocked || !p->cluster->view->is_asked || may_take_long(p))
                return;
        const char *advice =
                mr_work_pause(relocation_work(p->cluster), p->cluster->resource)
                        ?: "check that the other daemon runs, what its status says, and that the "
                           "nodes of both sides resolve and reach each other";
        pass_block(p, mr_arena_strf(
                              p->cluster->arena, "%s%snothing has changed for over %d minutes; %s",
                              p->waits ?: "", p->waits ? ", and " : "", STALL_MINUTES, advice));
}
