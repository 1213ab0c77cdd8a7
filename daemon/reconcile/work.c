#include "work.h"

#include "crypto/certificate.h"
#include "model/core-work.h"
#include "model/facts.h"
#include "sdk/str.h"

static const MrStage *stage_of(const MrUnderWay *entry) {
        return &entry->work->stages[entry->stage];
}

static const char *no_way_back(const MrUnderWay *entry) {
        return stage_of(entry)->no_way_back ?: entry->no_way_back;
}

static bool has_record(const MrUnderWay *entry, const Desire *desire) {
        const MrProcedureKind *kind = desire->procedure.kind;

        return kind && mr_streq(kind->name, entry->work->kind.name);
}

/* Work with a record may have ended since it was declared. */
static bool lasts(const MrUnderWay *entry, const Desire *desire) {
        return entry->work->kind.version == 0 || has_record(entry, desire);
}

void work_answer(const MrResource *resource, Desire *desire) {
        const MrProcedure *procedure = &desire->procedure;

        if (procedure->kind)
                (void) mr_work_declare(desire->parts, resource, work_of_kind(procedure->kind),
                                       procedure->phase);
        for (const MrUnderWay *at = mr_work_declared(desire->parts); at; at = at->next)
                if (at->request == MR_WORK_UNDO && stage_of(at)->no_way_back && lasts(at, desire))
                        mr_parts_warn(desire->parts, "NoWayBack", "%s goes on despite the undo: %s",
                                      at->work->title, no_way_back(at));
}

const char *work_ends_first(const Desire *desire) {
        for (const MrUnderWay *at = mr_work_declared(desire->parts); at; at = at->next)
                if (lasts(at, desire))
                        return at->work->reason;
        return desire->adoption || desire->plan ? "the change of its operator ends first" : NULL;
}

bool work_is_finishing(const Desire *desire) {
        for (const MrUnderWay *at = mr_work_declared(desire->parts); at; at = at->next)
                if (at->request == MR_WORK_FINISH && work_needs_finish(at->work) &&
                    stage_of(at)->no_way_back)
                        return true;
        return false;
}

static const MrWork *find_paused_roll(const MrParts *parts) {
        for (const MrUnderWay *at = mr_work_declared(parts); at; at = at->next)
                if (at->request == MR_WORK_PAUSE && stage_of(at)->flags & MR_STAGE_ROLLS)
                        return at->work;
        return NULL;
}

void work_limit_pause(const Loading *loading) {
        const MrWork *paused = find_paused_roll(loading->parts);
        WorkList *list = work_of_parts(loading->parts);

        if (paused && loaded_is_overdue(loading, certificate_days_sec(WORK_PAUSE_DAYS,
                                                                      facts_day(loading->facts))))
                list->must_roll = true;
        if (paused && list->must_roll)
                mr_parts_warn(loading->parts, "CertificateRenewal",
                              "the nodes restart although %s is paused, because their "
                              "certificates would expire",
                              paused->title);
}

const MrWork *work_holds_rolls(const MrParts *parts) {
        return parts && !work_of_parts(parts)->must_roll ? find_paused_roll(parts) : NULL;
}

/* --- the description */

static bool undoes(const MrStage *stage) {
        return stage->flags & MR_STAGE_UNDOES;
}

/* The names from this phase on, until the way ends, turns or repeats. */
static MrTree *walk(const MrStage *stages, size_t from) {
        MrTree *names = mr_tree_new_list();

        for (size_t i = from; i != MR_STAGE_END && undoes(&stages[i]) == undoes(&stages[from]) &&
                              !mr_tree_has_string(names, stages[i].name);
             i = stages[i].next)
                mr_tree_append(names, mr_tree_new_string(stages[i].name));
        return names;
}

/* The way forward or back. A phase beside both, such as a failure, is the start of its own. */
static MrTree *phases_of(const MrUnderWay *entry) {
        const MrStage *stages = entry->work->stages;
        size_t first = 0;

        while (!*stages[first].name || undoes(&stages[first]) != undoes(stage_of(entry)))
                first++;
        _cleanup_(mr_tree_freep) MrTree *names = walk(stages, first);
        return mr_tree_has_string(names, stage_of(entry)->name) ? TAKE(names)
                                                                : walk(stages, entry->stage);
}

static MrTree *changes_in_words(unsigned changes) {
        static const char *const words[] = {
                "upgrades",          "a migration",         "a dynamic quorum",
                "changes of voters", "moves of replicas",   "new CA keys and internal listeners",
                "dynamic options",   "a change of operator"};
        MrTree *list = mr_tree_new_list();

        _Static_assert(1U << (MR_ELEMENTS(words) - 1) == MR_CHANGE_SUPERVISOR,
                       "each change has words");
        for (size_t i = 0; i < MR_ELEMENTS(words); i++)
                if (changes & 1U << i)
                        mr_tree_append(list, mr_tree_new_string(words[i]));
        return list;
}

static void describe(const MrUnderWay *entry, const char *activity, MrTree *out) {
        const MrStage *stage = stage_of(entry);

        mr_tree_set_string(out, "kind", entry->work->kind.name);
        mr_tree_set_string(out, "title", entry->work->title);
        mr_tree_set_string(out, "phase", stage->name);
        mr_tree_set(out, "phases", phases_of(entry));
        mr_tree_set_string(out, "message", activity ?: stage->activity);
        mr_tree_set_bool(out, "isPaused", entry->request == MR_WORK_PAUSE);
        mr_tree_set_bool(out, "isUndoing", undoes(stage));
        mr_tree_set_bool(out, "needsFinish",
                         work_needs_finish(entry->work) && !undoes(stage) && !stage->no_way_back);
        mr_tree_set_bool(out, "isFinishAsked", entry->request == MR_WORK_FINISH);
        mr_tree_set_bool(out, "awaitsFinish", stage->flags & MR_STAGE_NEEDS_FINISH);
        mr_tree_set_string(out, "noWayBack", no_way_back(entry));
        mr_tree_set(out, "holdsUp", changes_in_words(entry->work->forbids));
}

MrTree *work_describe(const Desire *desire) {
        const char *progress = mr_procedure_progress(mr_tree_get(desire->status, MR_PROCEDURE_KEY));
        MrTree *list = NULL;

        for (const MrUnderWay *at = mr_work_declared(desire->parts); at; at = at->next) {
                if (!lasts(at, desire))
                        continue;
                list = list ?: mr_tree_new_list();
                describe(at,
                         !has_record(at, desire) ? at->activity : progress ?: desire->procedure.activity,
                         mr_tree_append(list, mr_tree_new_map()));
        }
        return list;
}
