/* Which long work is under way, what it forbids, its effects, and what the user asks of it. */

#include "core-work.h"
#include "sdk/relocation.h"
#include "sdk/restart.h"
#include "sdk/verdict.h"
#include "str.h"

#define RESUME "run 'millctl procedure resume'"

/* An unknown value was surely not meant to let the work go on. */
MrWorkRequest mr_work_request(const MrWork *work, const MrResource *resource) {
        const char *value = mr_pairs_get(&resource->annotations, MR_PROCEDURE_ANNOTATION);

        if (!value)
                return MR_WORK_GO;
        if (mr_streq(value, "cancel"))
                return work->cancel;
        if (mr_streq(value, "finish"))
                return MR_WORK_FINISH;
        return mr_streq(value, "undo") ? MR_WORK_UNDO : MR_WORK_PAUSE;
}

const char *mr_work_pause(const MrWork *work, const MrResource *resource) {
        return mr_work_request(work, resource) == MR_WORK_PAUSE ? "it is paused; " RESUME : NULL;
}

/* Each plugin has its own copy of the tables that they share, so the name tells them apart. */
MrUnderWay *mr_work_declare(const MrParts *parts, const MrResource *resource, const MrWork *work,
                            size_t stage) {
        WorkList *list = work_of_parts(parts);
        MrUnderWay **at = &list->first;

        while (*at && !mr_streq((*at)->work->kind.name, work->kind.name))
                at = &(*at)->next;
        if (!*at)
                *at = mr_arena_new_array(list->arena, MrUnderWay, 1);
        (*at)->work = work;
        (*at)->stage = stage;
        (*at)->request = mr_work_request(work, resource);
        return *at;
}

const MrUnderWay *mr_work_declared(const MrParts *parts) {
        return work_of_parts(parts)->first;
}

const char *mr_forbidden(const MrFacts *facts, const MrUnderWay *list, unsigned changes) {
        if (mr_adoption_phase(facts) != MR_ADOPTION_NONE && adoption_work.forbids & changes)
                return adoption_work.reason;
        for (; list; list = list->next)
                if (list->work->forbids & changes)
                        return list->work->reason;
        return NULL;
}

bool work_needs_finish(const MrWork *work) {
        for (const MrStage *stage = work->stages; stage->name; stage++)
                if (stage->flags & MR_STAGE_NEEDS_FINISH)
                        return true;
        return false;
}

/* A finish that is left from other work would take this one past its point of no return. */
const char *mr_work_request_waits(const MrWork *work, const MrResource *resource) {
        MrWorkRequest request = mr_work_request(work, resource);

        if (request == MR_WORK_FINISH && work_needs_finish(work))
                return "a finish was asked for too early; " RESUME;
        return request == MR_WORK_UNDO ? "it is cancelled; to begin it again, " RESUME : NULL;
}

/* --- effects */

bool mr_has_effect(const MrFacts *facts, const MrParts *parts, MrEffect effect) {
        unsigned flags = adoption_work.stages[mr_adoption_phase(facts)].flags;

        if (!parts)
                return flags & effect;
        for (const MrUnderWay *at = mr_work_declared(parts); at; at = at->next)
                flags |= at->work->stages[at->stage].flags;
        return (flags | stop_stages[stop_of_parts(parts)->phase].flags) & effect;
}

/* Work that keeps the nodes down wins over work that would start them. */
static void add_effects(MrEffects *sum, const MrStage *stage, const char *activity) {
        if (!(stage->flags & MR_EFFECT_OUTAGE) || sum->keeps_nodes_down)
                return;
        sum->outage = activity ?: stage->activity ?: stage->name;
        sum->keeps_nodes_down = stage->flags & MR_EFFECT_NODES_DOWN;
        sum->rests = stage->flags & MR_EFFECT_RESTS;
}

MrEffects mr_effects(const MrParts *parts) {
        MrEffects sum = {};

        if (!parts)
                return sum;
        const WorkList *list = work_of_parts(parts);
        add_effects(&sum, &stop_stages[list->stop.phase], list->stop.message);
        for (const MrUnderWay *at = list->first; at; at = at->next)
                add_effects(&sum, &at->work->stages[at->stage], at->activity);
        if (mr_parts_relocation(parts)->frozen || mr_parts_relocation(parts)->shared)
                sum.own_hold = "Relocation";
        return sum;
}

/* Only the stop stores its phase. Other work shows in the verdict, which can be older. */
MrEffects mr_effects_of_status(const MrTree *status) {
        const char *verdict = mr_tree_get_string(mr_tree_get(status, MR_VERDICT_KEY), "state");
        const StopPhase phase =
                stop_phase_of(status) ?: (mr_streq(verdict, MR_STOPPED) ? STOP_STOPPED : STOP_NONE);
        MrEffects sum = {};

        add_effects(&sum, &stop_stages[phase], NULL);
        return sum;
}

bool mr_outage_lasts(const MrResource *resource, const MrTree *status) {
        return stop_is_asked(resource) && mr_effects_of_status(status).keeps_nodes_down;
}

void mr_parts_rely_on(MrParts *parts, const char *key) {
        mr_strings_add(mr_parts_arena(parts), &work_of_parts(parts)->needs, key);
}
