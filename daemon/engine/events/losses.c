/* A pass states a loss for as long as it lies ahead. So it has happened when steps have run and the
 * same spec no longer states it. */

#include <string.h>

#include "events.h"
#include "internal/frozen-text.h"
#include "reconcile/report/worst.h"

/* Tracked.losses is {generation, ahead: [{reason, message, first, begun}], told: {CLAUSE}}. */
#define GENERATION "generation"
#define AHEAD "ahead"
#define TOLD "told"

static const char *message_of(const MrTree *loss) {
        return mr_tree_get_string(loss, "message");
}

/* Its entry among those stated now, or NULL. Sizes and counts change while it is under way. */
static MrTree *successor(const MrTree *loss, const MrTree *before, const MrTree *now,
                         bool is_same_spec) {
        MrTree *found = mr_tree_element(now, "message", message_of(loss));

        for (size_t i = 0; is_same_spec && !found && i < mr_tree_size(now); i++) {
                MrTree *other = mr_tree_at(now, i);
                if (!mr_tree_get(other, "first") &&
                    !mr_tree_element(before, "message", message_of(other)) &&
                    mr_tree_equal(mr_tree_get(other, "reason"), mr_tree_get(loss, "reason")))
                        found = other;
        }
        return found;
}

/* A node that returns with an old value makes a pass state the loss again. */
static void tell_once(Emitter *emitter, Tracked *tracked, const char *message) {
        _cleanup_free_ char *clause = mr_strndup(message, strcspn(message, FROZEN_LOSS_FIGURES));
        MrTree *told = mr_tree_need_map(tracked->losses, TOLD);

        if (!mr_tree_get(told, clause))
                emitter_warning(emitter, tracked, "Loss", message);
        mr_tree_set_bool(told, clause, true);
}

void emitter_losses(Emitter *emitter, Tracked *tracked, const Desire *desire, const Plan *plan) {
        _cleanup_(mr_tree_freep) MrTree *report = mr_tree_new_map();
        const MrResource *resource = &tracked->document->resource;

        worst_copy(tracked->worst, report);
        worst_add_losses(desire->parts, report);
        const MrTree *before = mr_tree_get(tracked->losses, AHEAD),
                     *now = mr_tree_need_list(report, "losses");
        if (resource->is_deleted || (!before && mr_tree_size(now) == 0))
                return;
        tracked->losses = tracked->losses ?: mr_tree_new_map();
        bool is_same_spec =
                mr_tree_get_int(tracked->losses, GENERATION, -1) == resource->generation;
        if (!is_same_spec)
                mr_tree_remove(tracked->losses, TOLD);
        MR_TREE_EACH (loss, before) {
                const char *first = mr_tree_get_string(loss, "first") ?: message_of(loss);
                MrTree *next = successor(loss, before, now, is_same_spec);
                bool has_begun = mr_tree_get_bool(loss, "begun", false);
                if (next) {
                        mr_tree_set_string(next, "first", first);
                        mr_tree_set_bool(next, "begun", has_begun);
                } else if (has_begun && is_same_spec) {
                        tell_once(emitter, tracked, first);
                }
        }
        for (size_t i = 0; i < mr_tree_size(now) && (plan_ready(plan) > 0 || desire->request); i++)
                mr_tree_set_bool(mr_tree_at(now, i), "begun", true);
        mr_tree_set(tracked->losses, AHEAD, mr_tree_copy(now));
        mr_tree_set_int(tracked->losses, GENERATION, resource->generation);
}

void emitter_doubt_losses(const Tracked *tracked) {
        if (tracked->losses)
                mr_tree_remove(tracked->losses, GENERATION);
}
