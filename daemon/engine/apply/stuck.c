/* Remembers what failed in the last batches, so that it does not hold back other steps. */

#include "private.h"

/* Anything else may need a shared object: a new node must not start without its firewall. */
static bool is_independent(const Step *step) {
        if (step->node)
                return step->is_repair;
        return step->manifest && !step->is_memory &&
               (step->verb == MR_VERB_CREATE || step->manifest->is_way);
}

static const char *name_of(const Step *step) {
        return step->node ?: step->subject;
}

/* A refused change still stops a roll, and the removals that come after it. */
static bool is_stuck(const Step *step, const MrTree *stuck) {
        return mr_tree_get(stuck, name_of(step)) ||
               (mr_tree_get(stuck, STUCK_SHARED) && !is_independent(step)) ||
               (mr_tree_get(stuck, STUCK_CHANGE) &&
                (step->is_gated || step->verb == MR_VERB_REMOVE));
}

static bool makes_node(const Batch *batch, const Step *step) {
        if (!step->node || step->verb != MR_VERB_CREATE || step->manifest->is_way)
                return false;
        const MrNodeFact *fact = mr_facts_node(batch->facts, step->node);
        return !fact || !mr_node_told(fact);
}

static bool is_claim_of_founder(const MrParts *parts, const Step *step) {
        const MrPart *node = mr_parts_find_workload(parts, step->node);

        if (!node || !node->workload.is_founder)
                return false;
        PART_EACH (part, parts, MR_PART_VOLUME)
                if (mr_streq(part->volume.claim, step->manifest->name))
                        return true;
        return false;
}

/* The claims record who founds a quorum. A batch can end anywhere, so they all come before the
 * first node, also those of a stuck one. */
static void put_founders_first(Batch *batch) {
        size_t first = 0;

        while (first < batch->n && !makes_node(batch, batch->steps[first]))
                first++;
        for (size_t i = first; i < batch->n; i++) {
                const Step *step = batch->steps[i];
                if (!makes_node(batch, step) || !is_claim_of_founder(batch->desire->parts, step))
                        continue;
                for (size_t k = i; k > first; k--)
                        batch->steps[k] = batch->steps[k - 1];
                batch->steps[first++] = step;
        }
}

/* A batch ends at its first failure. A node or a shared object whose step has failed comes last, so
 * that it does not block the starts and repairs of others. */
void batch_put_stuck_last(Batch *batch, const MrTree *stuck) {
        _cleanup_free_ const Step **last = mr_new(const Step *, batch->n);
        size_t n = 0, n_last = 0;

        for (size_t i = 0; i < batch->n; i++) {
                const Step *step = batch->steps[i];
                if (is_stuck(step, stuck))
                        last[n_last++] = step;
                else
                        batch->steps[n++] = step;
        }
        for (size_t i = 0; i < n_last; i++)
                batch->steps[n + i] = last[i];
        put_founders_first(batch);
}

const MrTree *applier_stuck(const Tracked *tracked) {
        return tracked->applying ? tracked->applying->stuck : NULL;
}

void applier_add_stuck(Tracked *tracked, const char *what) {
        ApplyState *state = TRACKED_STATE(tracked->applying);

        state->stuck = state->stuck ? state->stuck : mr_tree_new_map();
        mr_tree_set_bool(state->stuck, what, true);
}

void applier_note_result(Tracked *tracked, bool has_failed, const Step *failed) {
        ApplyState *state = TRACKED_STATE(tracked->applying);

        if (!failed)
                state->stuck = mr_tree_free(state->stuck);
        if (has_failed && !tracked->tenant)
                applier_add_stuck(tracked, STUCK_PLATFORM);
        if (!failed)
                return;
        bool waits = failed->verb == MR_VERB_START ||
                     (failed->manifest && failed->manifest->needs_disk),
             is_change = failed->verb == MR_VERB_CREATE || failed->verb == MR_VERB_UPDATE;
        if (waits || is_change)
                applier_add_stuck(tracked, name_of(failed));
        if (is_change && !failed->node)
                applier_add_stuck(tracked, STUCK_SHARED);
        /* A quota can refuse a restart for days, and other nodes need their certificates. */
        if ((!waits && is_change) || failed->verb == MR_VERB_RESTART)
                applier_add_stuck(tracked, STUCK_CHANGE);
}
