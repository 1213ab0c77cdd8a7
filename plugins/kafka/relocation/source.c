/* The phases of the source. */

#include <inttypes.h>

#include "pass.h"
#include "plugins/kafka/rebalance/layout.h"
#include "plugins/kafka/rebalance/moves.h"
#include "relocation.h"
#include "sdk/approval.h"
#include "sdk/verdict.h"

static void check(Pass *p) {
        const KafkaCluster *cluster = p->cluster;
        Side own = side_describe(cluster, relocation_problems(cluster, p->out));
        MrStrings blockers = {};

        if (p->r->refused)
                return pass_block(p, p->r->refused);
        if (relocation_has_mark(cluster, MARK_RETURNED))
                mr_strings_add(cluster->arena, &blockers,
                               "this target has had a hand-over already; delete its Kafka and its "
                               "claims, and apply it again");
        (void) pass_read_replicas(p);
        relocation_compare(&own, &p->r->peer, cluster->arena, &blockers);
        relocation_check_room(cluster, p->status, &blockers);
        pass_list_blockers(p, blockers);
        pass_set_side(p, MR_DESCRIPTION_KEY, &own);
        if (blockers.n == 0 && !p->r->is_deleted)
                p->r->phase = RELOCATION_FREEZING;
}

/* The topics with a partition that is in sync only at the target. */
static const MrTree *topics_at_risk(const KafkaCluster *cluster, bool only_offline) {
        MrTree *topics = mr_parts_own(cluster->parts, mr_tree_new_map());
        Layout layout = {};

        (void) layout_read(cluster, &layout);
        for (size_t i = 0; i < layout.n; i++) {
                const Replicas in_sync = layout.states[i].in_sync;
                bool is_here = false;
                for (size_t k = 0; k < in_sync.n; k++)
                        is_here |=
                                relocation_is_own(cluster, in_sync.ids[k]) ||
                                (only_offline && view_lists_broker(cluster->view, in_sync.ids[k]));
                if (!is_here)
                        mr_tree_set(topics, layout.partitions[i].topic, NULL);
        }
        return topics;
}

/* Returns what it waits for. */
static const char *ask_to_take_back(const Pass *p) {
        const KafkaCluster *cluster = p->cluster;
        const MrTree *topics = topics_at_risk(cluster, false);
        char digest[MR_DIGEST_MAX];

        mr_tree_digest(topics, digest);
        const char *risk =
                mr_tree_size(topics) == 0
                        ? "every partition is in sync here"
                        : mr_arena_strf(cluster->arena,
                                        "partitions of %s are in sync only at the target, and are "
                                        "lost unless its brokers come back",
                                        mr_names_text(cluster->arena, topics));
        return mr_approval_wait(
                cluster->parts, cluster->facts,
                (MrApproval){"TakeBack", cluster->resource->name,
                             mr_arena_strf(cluster->arena, "%s/%s", p->r->id, digest),
                             mr_arena_strf(cluster->arena,
                                           "the source would take the cluster back without the "
                                           "target's consent; %s. If the target's daemon runs, "
                                           "undo the relocation there instead",
                                           risk)});
}

static void take_back(Pass *p) {
        if (!pass_read_replicas(p) || !p->r->is_seen)
                return;
        const char *waits = p->r->foreign.n > 0 ? ask_to_take_back(p) : NULL;
        if (waits)
                return pass_block(p, waits);
        pass_set_mark(p, MARK_RETURNED, true);
}

/* Returns what the copy still waits for. */
static const char *reach_target(const Pass *p) {
        const Relocation *r = p->r;

        if (r->foreign.n == 0 || r->foreign.n < side_count_brokers(&r->peer))
                return "its brokers have not all joined yet";
        MR_EACH (id, r->foreign)
                if (!view_has_answer(p->cluster->view, id->value))
                        return mr_arena_strf(p->cluster->arena,
                                             "broker %" PRId64 " does not answer the source",
                                             id->value);
        pass_set_mark(p, MARK_REACHED, true);
        return NULL;
}

static void hand_over(Pass *p) {
        const KafkaCluster *cluster = p->cluster;
        Side own = side_describe(cluster, (MrStrings){});

        pass_set_side(p, MR_DESCRIPTION_KEY, &own);
        if (p->r->request == MR_WORK_UNDO)
                return take_back(p);
        if (p->r->phase == RELOCATION_FREEZING && relocation_has_marked_claims(cluster))
                pass_set_mark(p, MARK_OPEN, true);
        if (p->r->phase == RELOCATION_FREEZING || !p->r->is_seen)
                return;
        p->core->recipient = p->r->peer.key;
        p->waits = relocation_has_mark(cluster, MARK_REACHED) ? progress_text(p) : reach_target(p);
}

static void return_to_source(Pass *p) {
        /* The first would cancel the moves that bring the replicas back. */
        if (p->r->request == MR_WORK_UNDO)
                mr_strings_add(p->cluster->arena, &p->out->answered, MR_PROCEDURE_ANNOTATION);
        mr_strings_add(p->cluster->arena, &p->out->answered, MR_HAND_OVER_ANNOTATION);
        /* The marks are the last thing that keeps this phase. */
        if (pass_read_replicas(p) && p->r->foreign.n == 0)
                pass_remove_marks(p);
        relocation_clean_up(p->cluster);
        p->waits = p->r->foreign_replicas > 0 ? progress_text(p) : pass_await_stop(p, true);
        const MrTree *lost = topics_at_risk(p->cluster, true);
        if (mr_tree_size(lost) > 0)
                pass_block(p,
                           mr_arena_strf(p->cluster->arena,
                                         "partitions of %s are only on brokers of the target that "
                                         "do not answer; check the link, and that they run. If "
                                         "they are lost, see relocation.md in the manual",
                                         mr_names_text(p->cluster->arena, lost)));
}

void source_advance(Pass *p) {
        if (p->r->phase == RELOCATION_CHECKING)
                check(p);
        if (p->r->phase == RELOCATION_CHECKING)
                return;
        p->core->mark = p->r->id;
        if (p->r->phase <= RELOCATION_HANDED_OVER)
                hand_over(p);
        else if (p->r->phase == RELOCATION_LEFT && !p->r->is_deleted)
                pass_block(p, "delete this Kafka, and its claims when you no longer need them");
        else if (p->r->phase == RELOCATION_LEAVING)
                p->waits = "the last one may need its whole stop timeout";
        else if (p->r->phase == RELOCATION_RETURNING)
                return_to_source(p);
}
