#include "procedures.h"

#include <inttypes.h>

#include "base/clock.h"
#include "cancel.h"
#include "compute.h"
#include "engine/queue/queue.h"
#include "model/annotations.h"
#include "model/facts-stored.h"
#include "reconcile/order/gates.h"
#include "reconcile/readiness.h"
#include "reconcile/work.h"
#include "remedies.h"
#include "sdk/request.h"
#include "sdk/unreadable.h"

#define NEXT_PASS_USEC (SEC / 10)
#define SAVE_POLL_USEC SEC
/* A save that takes longer shows in the progress. */
#define SAVE_PATIENCE_SEC 10
/* After so many failed passes in a row, tenants stop waiting for their cluster. */
#define FAILURES_MAX 6
#define REQUEST_USEC (60 * SEC)

typedef struct ProcedureState {
        MrTree *record; /* as stored when the last pass began; may be NULL */
        bool is_saved;
        MrTree *described; /* all long work, as of the last pass; may be NULL */
        MrTree *requests;  /* key of a tenant → {request, until}; may be NULL */
        Computing computing;
        RemedyState remedies;
        /* A cancel lasts until then, because tenants may not have repeated their requests since
         * the daemon started. 0: no pass has set it. */
        uint64_t cancel_usec;
} ProcedureState;

void procedures_forget(Tracked *tracked) {
        if (!tracked->procedure)
                return;
        computing_done(&tracked->procedure->computing);
        remedies_done(&tracked->procedure->remedies);
        mr_tree_free(tracked->procedure->record);
        mr_tree_free(tracked->procedure->described);
        mr_tree_free(tracked->procedure->requests);
        free(TAKE(tracked->procedure));
}

/* Progress is derived from views, so it need not be saved. */
static bool is_same(const MrTree *a, const MrTree *b) {
        static const char *const keys[] = {"kind", "version", "phase", "since", "data"};

        for (size_t i = 0; i < MR_ELEMENTS(keys); i++)
                if (!mr_tree_equal(mr_tree_get(a, keys[i]), mr_tree_get(b, keys[i])))
                        return false;
        return true;
}

static void note_hidden_tasks(const EngineArgs *args, const Tracked *cluster, MrFacts *facts) {
        const MrResource *const *tasks;

        for (const MrKind *const *kind = registry_kinds(args->registry); *kind; kind++)
                if ((*kind)->is_task && args->may_lack &&
                    mr_facts_members(facts, (*kind)->name, cluster->name, &tasks) == 0 &&
                    args->may_lack(args->userdata, (*kind)->name, cluster->ns, NULL))
                        facts_remember(facts, MR_HIDDEN_TASKS_FACT, "true");
}

static void add_requests(ProcedureState *state, MrFacts *facts) {
        _cleanup_(mr_tree_freep) MrTree *list = mr_tree_new_list();

        for (size_t i = mr_tree_size(state->requests); i-- > 0;) {
                const MrTree *entry = mr_tree_at(state->requests, i);
                if ((uint64_t) mr_tree_get_int(entry, "until", 0) < now_usec())
                        mr_tree_remove_at(state->requests, i);
                else
                        mr_tree_append(list, mr_tree_copy(mr_tree_get(entry, "request")));
        }
        facts_store(facts, MR_TENANT_REQUESTS, mr_tree_size(list) > 0 ? list : NULL);
}

static void load(Procedures *procedures, Tracked *cluster, const MrTree *status, MrFacts *facts) {
        const MrTree *record = mr_tree_get(status, MR_PROCEDURE_KEY);
        ProcedureState *state = TRACKED_STATE(cluster->procedure);

        state->is_saved = state->is_saved && is_same(record, state->record);
        mr_tree_free(state->record);
        state->record = mr_tree_type(record) == MR_TREE_MAP ? mr_tree_copy(record) : NULL;
        add_requests(state, facts);
        remedies_add_facts(&state->remedies, procedures->observer, cluster, facts);
        if (!record)
                computing_done(&state->computing);
        if (state->computing.result)
                facts_set_view(facts, MR_COMPUTED_VIEW, state->computing.result);
}

static const MrResource *cluster_of(const MrResource *resource, const MrFacts *facts) {
        if (!resource->kind->about_kind)
                return resource;
        const char *name = mr_pairs_get(&resource->labels, resource->kind->about_label);
        return name ? mr_facts_resource(facts, resource->kind->about_kind, name) : NULL;
}

void procedures_add_facts(Procedures *procedures, const MrResource *resource, MrFacts *facts) {
        const MrResource *owner = cluster_of(resource, facts);

        if (!owner || !owner->kind->status || !mr_field_find(owner->kind->status, MR_PROCEDURE_KEY))
                return;
        Tracked *cluster = cache_get(procedures->cache, owner->kind->name, owner->ns, owner->name);
        if (!cluster)
                return;
        const MrTree *status = mr_resource_status(owner);
        MrTree *record = mr_tree_get(status, MR_PROCEDURE_KEY);
        if (owner == resource || !cluster->procedure)
                load(procedures, cluster, status, facts);
        if (owner == resource)
                note_hidden_tasks(procedures->args, cluster, facts);
        facts_store(facts, MR_PROCEDURE_KEY, mr_tree_type(record) == MR_TREE_MAP ? record : NULL);
        if (owner != resource &&
            (workqueue_failures(cluster) >= FAILURES_MAX || resource_is_paused(owner)))
                facts_remember(facts, MR_PROCEDURE_UNSAVED, "true");
}

void procedures_request(Procedures *procedures, const Tracked *tenant, const MrFacts *facts,
                        const MrTree *request) {
        const MrResource *owner = cluster_of(&tenant->document->resource, facts);
        Tracked *cluster =
                owner ? cache_get(procedures->cache, owner->kind->name, owner->ns, owner->name)
                      : NULL;
        ProcedureState *state = cluster ? cluster->procedure : NULL;

        if (!state)
                return;
        if (!mr_tree_equal(request,
                           mr_tree_get(mr_tree_get(state->requests, tenant->key), "request")))
                workqueue_add_after(cluster, NEXT_PASS_USEC);
        mr_tree_remove(state->requests, tenant->key);
        if (!request)
                return;
        state->requests = state->requests ? state->requests : mr_tree_new_map();
        MrTree *entry = mr_tree_need_map(state->requests, tenant->key);
        mr_tree_set(entry, "request", mr_tree_copy(request));
        mr_tree_set_int(entry, "until", (int64_t) (now_usec() + REQUEST_USEC));
}

/* Why the stored record might not survive a crash, or NULL. */
static const char *save(Procedures *procedures, Tracked *tracked) {
        ProcedureState *state = tracked->procedure;

        state->is_saved = state->is_saved ||
                          observer_has_saved(procedures->observer, &tracked->document->resource);
        return state->is_saved ? NULL
                               : "the state file and, on Kubernetes, the API server must store "
                                 "status.procedure first; if this lasts, see the "
                                 "daemon's log and the condition StatusSaved";
}

static bool changes_nodes(const MrTree *record) {
        return mr_tree_get_bool(record, "changesNodes", false);
}

static const Wait *wait_for_save(Plan *plan, const char *why) {
        return plan_wait(plan, (Wait){WAIT_SAVE, "UnsavedProcedure", .message = why});
}

static void hold_steps(Plan *plan, const char *why) {
        for (size_t i = 0; i < plan_size(plan); i++) {
                const Step *step = plan_at(plan, i);
                if (step->manifest && step->manifest->is_of_procedure &&
                    !step_wait(step, "UnsavedProcedure"))
                        plan_hold_step(plan, i, wait_for_save(plan, why));
        }
}

/* Drops the operand's record. `why` replaces its progress, and may be NULL. */
static void keep_record(const Tracked *tracked, Desire *desire, const char *why) {
        mr_tree_remove(desire->status, MR_PROCEDURE_KEY);
        if (!tracked->procedure->record)
                return;
        MrTree *record = mr_tree_set(desire->status, MR_PROCEDURE_KEY,
                                     mr_tree_copy(tracked->procedure->record));
        if (why)
                mr_tree_set_string(mr_tree_need_map(record, "progress"), "message", why);
}

static void change_record(Procedures *procedures, Tracked *tracked, const PlanInput *input,
                          Desire *desire, Plan *plan) {
        const MrTree *next = mr_tree_get(desire->status, MR_PROCEDURE_KEY);
        bool takes_lock =
                mr_procedure_locks(next) && !mr_procedure_locks(tracked->procedure->record);
        const char *first = takes_lock ? gates_who_stops(input, plan) : NULL;
        /* A record that cannot be saved must not hold back restarts. */
        const char *unsaved = takes_lock || changes_nodes(next) ? save(procedures, tracked) : NULL;
        bool is_late = mr_tree_get_int(tracked->procedure->record, "since", 0) <
                       mr_facts_now(input->facts) - SAVE_PATIENCE_SEC;

        hold_steps(plan, "status.procedure is saved first");
        if (input->paused || input->unsaved) {
                keep_record(tracked, desire, NULL);
        } else if (unsaved) {
                keep_record(tracked, desire, is_late ? unsaved : NULL);
                workqueue_add_after(tracked, SAVE_POLL_USEC);
        } else if (first) {
                keep_record(tracked, desire,
                            mr_arena_strf(desire->arena, "%s restarts or stops first", first));
        } else if (!monitor_is_fresh(tracked, desire, input->facts)) {
                keep_record(tracked, desire, NULL);
                views_look(monitor_views(tracked), &desire->probes, desire->wanted, input->facts,
                           false);
        } else {
                monitor_acted(tracked, false);
                workqueue_add_after(tracked, NEXT_PASS_USEC);
        }
}

/* See cancel.h. */
static void end_cancel(Procedures *procedures, Tracked *tracked, const PlanInput *input,
                       Desire *desire) {
        ProcedureState *state = tracked->procedure;
        const Views *views = monitor_views(tracked);

        state->cancel_usec = state->cancel_usec ?: now_usec() + REQUEST_USEC;
        if (tracked->instead || input->paused || desire->adoption || desire->state.reason ||
            !cancel_is_override(&tracked->document->resource) || state->record ||
            !desire_all_ready(desire) || views_lack_any(views, &desire->probes))
                return;
        if (!cancel_has_no_effect(procedures->args->registry, tracked->document, input->facts))
                state->cancel_usec = now_usec();
        else if (now_usec() < state->cancel_usec)
                workqueue_add_after(tracked, state->cancel_usec - now_usec());
        else
                mr_strings_add(desire->arena, &desire->answered, MR_PROCEDURE_ANNOTATION);
}

/* Only a finish that was used is removed. Any other may come from Git, and must keep new work from
 * beginning: it would come back in the middle of that work, and finish it. */
static void end_finish(MrTree *used, const Tracked *tracked, Desire *desire) {
        const MrResource *resource = &tracked->document->resource;

        if (resource->is_deleted ||
            !mr_streq(mr_pairs_get(&resource->annotations, MR_PROCEDURE_ANNOTATION), "finish"))
                mr_tree_remove(used, tracked->key);
        else if (work_is_finishing(desire))
                mr_tree_set_bool(used, tracked->key, true);
        if (mr_tree_get(used, tracked->key) && !tracked->procedure->record &&
            !desire->procedure.kind)
                mr_strings_add(desire->arena, &desire->answered, MR_PROCEDURE_ANNOTATION);
}

void procedures_guard(Procedures *procedures, Tracked *tracked, const PlanInput *input,
                      Desire *desire, Plan *plan) {
        ProcedureState *state = tracked->procedure;

        if (!state)
                return;
        if (!tracked->instead) {
                mr_tree_free(state->described);
                state->described = work_describe(desire);
                end_finish(procedures->used_finishes, tracked, desire);
                remedies_follow(&state->remedies, tracked, desire);
        }
        if (input->is_deleted)
                return;
        end_cancel(procedures, tracked, input, desire);
        if (desire->computation.key && !tracked->instead)
                computing_begin(&state->computing, tracked, procedures->args, &desire->computation);
        const char *unsaved = changes_nodes(state->record) ? save(procedures, tracked) : NULL;
        if (unsaved)
                plan_hold(plan, wait_for_save(plan, unsaved));
        /* Each write makes the view incomplete for a moment, which is no news. */
        if (desire->procedure.lacks_view && mr_procedure_progress(state->record))
                return keep_record(tracked, desire, NULL);
        if (!is_same(mr_tree_get(desire->status, MR_PROCEDURE_KEY), state->record))
                return change_record(procedures, tracked, input, desire, plan);
        const char *why = state->record ? save(procedures, tracked) : NULL;
        if (!why)
                return;
        /* The platform would never catch up with a status whose progress keeps changing. */
        keep_record(tracked, desire, NULL);
        hold_steps(plan, why);
        workqueue_add_after(tracked, SAVE_POLL_USEC);
}

const MrTree *procedures_described(const Tracked *tracked) {
        return tracked->procedure ? tracked->procedure->described : NULL;
}

static void export_gauge(const Procedures *procedures, const char *name, const char *field,
                         const char *help, MrBuf *out) {
        size_t n = 0;

        TRACKED_EACH (tracked, cache_resources(procedures->cache)) {
                const MrTree *record = tracked->procedure ? tracked->procedure->record : NULL;
                int64_t value = mr_tree_get_int(mr_tree_get(record, "progress"), field, -1);
                if (value < 0)
                        continue;
                if (n++ == 0)
                        mr_buf_printf(out, "# HELP %s %s\n# TYPE %s gauge\n", name, help, name);
                mr_buf_printf(out, "%s{resource=\"%s\"} %" PRId64 "\n", name, tracked->key, value);
        }
}

void procedures_export(const Procedures *procedures, MrBuf *out) {
        export_gauge(procedures, "millrace_procedure_done_bytes", "bytesDone",
                     "Bytes that a procedure has moved.", out);
        export_gauge(procedures, "millrace_procedure_planned_bytes", "bytesTotal",
                     "Bytes that a procedure moves in all.", out);
        export_gauge(procedures, "millrace_procedure_remaining_seconds", "secondsLeft",
                     "Estimated time until a procedure ends.", out);
}
