/* Links the steps of a plan to the spec change that caused them. The engine keeps the last planned
 * spec of a cluster. When it differs, the steps that are new in the plan belong to that change.
 *
 * This affects only wording. After a daemon restart, steps fall back to their own reasons. */

#include <string.h>

#include "private.h"
#include "reconcile/report/causes.h"
#include "reconcile/report/specs.h"
#include "reconcile/report/words.h"

/* Changes that pile up beyond this are harder to read than the step's own reason. */
#define JOINED_MAX 200

/* Returns what changed since the last plan, or NULL. JSON takes far less memory than a tree. */
static const char *find_change(Planner *planner, Tracked *tracked, const char *last,
                               const MrFacts *facts, MrArena *arena, MrTree **ret_before) {
        _cleanup_(mr_tree_freep) MrTree *now =
                specs_of(planner->args->registry, &tracked->document->resource, facts);
        _cleanup_buf_ MrBuf json = {};

        mr_json_write(now, 0, &json);
        if (mr_streq(last, mr_buf_text(&json)))
                return NULL;
        bool is_known = last && mr_json_read(last, strlen(last), NULL, ret_before, NULL) >= 0;
        if (!tracked->instead) {
                free(tracked->planning->planned_spec);
                tracked->planning->planned_spec = mr_strdup(mr_buf_text(&json));
        }
        const MrOperandOps *operand =
                registry_operand_of(planner->args->registry, tracked->document->resource.kind);
        return is_known ? words_of_spec_change(arena, operand, *ret_before, now) : NULL;
}

/* Maps "VERB SUBJECT" to the index of that step, and a node to one of its steps with a change. */
static MrTree *index_steps(const MrTree *steps) {
        MrTree *index = mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(steps); i++) {
                const MrTree *step = mr_tree_at(steps, i);
                const char *node = mr_tree_get_string(step, "node");
                _cleanup_free_ char *key = mr_strf("%s %s", mr_tree_get_string(step, "verb"),
                                                   mr_tree_get_string(step, "subject"));
                mr_tree_set_int(index, key, (int64_t) i);
                if (node && mr_tree_get(step, "change"))
                        mr_tree_set_int(index, node, (int64_t) i);
        }
        return index;
}

static const MrTree *look_up(const MrTree *steps, const MrTree *index, const char *key) {
        int64_t at = mr_tree_get_int(index, key, -1);

        return at < 0 ? NULL : mr_tree_at(steps, (size_t) at);
}

/* `old` is the same step in the last plan. A new change adds to it only if it alters the step. */
static const char *carry_over(MrArena *arena, const Step *step, const MrTree *old,
                              const char *change) {
        const char *earlier = mr_tree_get_string(old, "change");

        if (!earlier)
                return NULL;
        if (!change || mr_streq(step->reason, mr_tree_get_string(old, "reason")))
                return mr_arena_strdup(arena, earlier);
        return strlen(earlier) + strlen(change) > JOINED_MAX
                       ? NULL
                       : mr_arena_strf(arena, "%s, then %s", earlier, change);
}

static void attribute(Plan *plan, const MrTree *steps, const char *change) {
        _cleanup_(mr_tree_freep) MrTree *index = index_steps(steps);

        for (size_t i = 0; i < plan_size(plan); i++) {
                Step *step = plan_step(plan, i);
                if (!step->follows_spec)
                        continue;
                _cleanup_free_ char *key =
                        mr_strf("%s %s", mr_verb_name(step->verb), step->subject);
                const MrTree *old = look_up(steps, index, key);
                /* A restart appears a pass late if the node's files first need a new secret. */
                if (!old && !change && step->node && step->is_gated)
                        old = look_up(steps, index, step->node);
                step->change = old ? carry_over(plan_arena(plan), step, old, change) : change;
        }
}

/* The spec was in force, so an object that it lacks now is not a new one. */
static void name_missing(Plan *plan) {
        for (size_t i = 0; i < plan_size(plan); i++) {
                Step *step = plan_step(plan, i);
                if (step->verb == MR_VERB_CREATE && step->manifest)
                        step->reason = step->is_repair ? "it was removed" : "it is missing";
        }
}

void planner_explain(Planner *planner, Tracked *tracked, const Desire *desire, const MrFacts *facts,
                     Plan *plan) {
        const MrResource *resource = &tracked->document->resource;

        if (resource->is_deleted || mr_manifests_nodes(desire->wanted) == 0)
                return;
        /* For a preview, this is the stored resource instead of `tracked`. */
        Tracked *known =
                cache_get(tracked->cache, resource->kind->name, resource->ns, resource->name);
        if (!known)
                return;
        _cleanup_(mr_tree_freep) MrTree *before = NULL;
        const char *change =
                find_change(planner, tracked, TRACKED_STATE(known->planning)->planned_spec, facts,
                            plan_arena(plan), &before);
        attribute(plan, known->steps, specs_are_held(desire->parts) ? NULL : change);
        causes_narrow(&(DesireInput){planner->args->registry, planner->args->platform->platform,
                                     tracked->document, facts,
                                     observer_last(planner->observer)->found},
                      before, change, plan);
        if (change && !tracked->instead)
                emitter_change(planner->emitter, tracked, change);
        if (!change && tracked->is_in_force && !tracked->is_inherited)
                name_missing(plan);
}
