/* Derives the next phase from the user's request and from what exists, so a lost or old record
 * does no harm. */

#include <ctype.h>

#include "internal/clocks.h"
#include "internal/observed.h"
#include "model/annotations.h"
#include "model/core-work.h"
#include "model/facts-unready.h"
#include "private.h"
#include "reconcile/readiness.h"
#include "sdk/environment.h"
#include "sdk/verdict.h"

/* A node has failed if it neither starts, catches up nor is ready for this time. */
#define READY_PATIENCE_SEC 600
/* The same for a node whose objects cannot be created. */
#define CREATE_PATIENCE_SEC 120
#define DATA_TAKEN "taken"

static bool is_asked(const Adoption *adoption, const char *requests) {
        return mr_matches(adoption->request, requests);
}

static const char *command(const Adoption *adoption, const char *request) {
        const MrResource *resource = adoption->resource;
        MrArena *arena = adoption->out->arena;
        bool starts = mr_streq(request, MR_TAKE_OVER_START),
             has_ns = !mr_streq(resource->ns, "default");

        if (mr_environment(adoption->facts)->has_services)
                return mr_arena_strf(arena, "the annotation %s=%s",
                                     starts ? MR_TAKE_OVER_ANNOTATION : MR_PROCEDURE_ANNOTATION,
                                     request);
        char *kind = mr_arena_strf(arena, "%s ", resource->kind->name);
        for (char *c = kind; *c; c++)
                *c = (char) tolower((unsigned char) *c);
        return mr_arena_strf(arena, "'millctl %s %s %s%s%s%s'", starts ? "adopt" : "procedure",
                             request, starts ? "" : kind, resource->name, has_ns ? " -n " : "",
                             has_ns ? resource->ns : "");
}

/* Only the user can help. */
static void block(Adoption *adoption, const char *reason, const char *format, ...) _printf_(3, 4);
static void block(Adoption *adoption, const char *reason, const char *format, ...) {
        Desire *out = adoption->out;
        va_list args;

        va_start(args, format);
        _cleanup_free_ char *message = mr_vstrf(format, args);
        va_end(args);
        out->procedure.is_blocked = true;
        if (out->dropped)
                out->state = (DesireState){reason, mr_arena_strdup(out->arena, message),
                                           .is_quiet = true};
        mr_wait(out->parts, (MrWait){MR_GATE_SPEC, NULL, reason, message});
}

/* These belong to one phase, or to the turn of one node. */
static const char *forget_node(MrRun *run, size_t next _unused_) {
        mr_tree_remove(run->procedure->data, DATA_NODE);
        mr_tree_remove(run->procedure->data, DATA_TAKEN);
        mr_tree_remove(run->procedure->data, DATA_FAILURE);
        return NULL;
}

static void enter(Adoption *adoption, MrAdoptionPhase phase) {
        (void) forget_node(&adoption->run, phase);
        mr_run_enter(&adoption->run, phase == MR_ADOPTION_NONE ? MR_STAGE_END : phase);
}

static bool has_steps(const Adoption *adoption, MrAdoptionPhase phase) {
        for (size_t i = 0; i < adoption->work->n_steps; i++)
                if (adoption->work->steps[i].phase == phase)
                        return true;
        return false;
}

static const char *await_steps(MrRun *run) {
        const Adoption *adoption = run->own;

        return adoption->unknown || has_steps(adoption, adoption->phase) ? MR_RUN_BUSY : NULL;
}

static const char *why_halted(const Adoption *adoption) {
        const MrStrings *problems = &adoption->work->problems;
        _cleanup_buf_ MrBuf text = {};

        if (adoption->frozen)
                mr_buf_printf(&text, "; %s", adoption->frozen);
        for (size_t i = 0; i < problems->n; i++)
                mr_buf_printf(&text, "; %s", problems->items[i]);
        if (mr_work_pause(&adoption_work, adoption->resource))
                mr_buf_printf(&text, "; run 'millctl procedure resume', or go back with %s",
                              command(adoption, MR_TAKE_OVER_UNDO));
        return text.size > 0 ? mr_arena_strdup(adoption->out->arena, mr_buf_text(&text) + 2) : NULL;
}

const char *adoption_no_way_back(const Adoption *adoption, const char *node) {
        for (size_t i = 0; adoption->n_returned < adoption->nodes.n && i < adoption->work->n_steps;
             i++) {
                const MrAdoptionStep *step = &adoption->work->steps[i];
                if (step->phase == MR_ADOPTION_RETURNING && !step->manifest.kind &&
                    (!node || !step->manifest.node || mr_streq(node, step->manifest.node)))
                        return step->waits;
        }
        return NULL;
}

static bool is_undo_held(const Adoption *adoption) {
        return adoption->no_way_back && is_asked(adoption, MR_TAKE_OVER_UNDO);
}

/* The other supervisor may forget them. */
static void note_nodes(const Adoption *adoption, MrTree *data) {
        if (adoption->unknown || adoption->nodes.n == 0)
                return;
        MrTree *list = mr_tree_set(data, DATA_NODES, mr_tree_new_list());
        for (size_t i = 0; i < adoption->nodes.n; i++)
                mr_tree_append(list, mr_tree_new_string(adoption->nodes.items[i]));
}

static const char *begin(MrRun *run) {
        Adoption *adoption = run->own;
        const char *halted =
                adoption->halted ?: mr_work_request_waits(&adoption_work, run->resource);

        if (adoption->n_returned < adoption->nodes.n)
                enter(adoption, MR_ADOPTION_PREPARING);
        else if (is_asked(adoption, MR_TAKE_OVER_UNDO) &&
                 has_steps(adoption, MR_ADOPTION_RELEASING))
                enter(adoption, MR_ADOPTION_RELEASING);
        /* The platform has yet to drop its record. */
        else if (!is_asked(adoption, MR_TAKE_OVER_START) &&
                 resource_is_adopting(adoption->resource))
                adoption->out->state =
                        (DesireState){MR_ADOPTION_PROCEDURE, "the adoption has ended"};
        else if (!is_asked(adoption, MR_TAKE_OVER_START) &&
                 mr_work_request(&adoption_work, run->resource) != MR_WORK_UNDO)
                block(adoption, "NotAdopted", "millrace does not run this cluster; %s adopts it",
                      command(adoption, MR_TAKE_OVER_START));
        else if (!adoption->unknown && halted)
                block(adoption, "AdoptionWaits", "the adoption does not begin: %s", halted);
        else if (!adoption->unknown)
                enter(adoption, MR_ADOPTION_PREPARING);
        return MR_RUN_BUSY;
}

/* --- forward */

/* Describes a node that is not ready, among those whose state began at `since` or later. */
static const char *who_is_not_ready(const Adoption *adoption, int64_t since) {
        for (size_t i = 0; i < adoption->nodes.n; i++) {
                const MrNodeFact *fact = mr_facts_node(adoption->facts, adoption->nodes.items[i]);
                const char *cause = facts_node_unready(adoption->facts, fact->node);
                if (fact->state == MR_NODE_STOPPING && cause)
                        return mr_arena_strf(adoption->out->arena, "%s is not ready: %s",
                                             fact->node, cause);
                /* Its supervisor has yet to create the process. */
                if (fact->state == MR_NODE_STARTING && fact->since == 0)
                        return mr_arena_strf(
                                adoption->out->arena, "%s is not ready: %s", fact->node,
                                mr_is_empty(fact->message) ? "starting" : fact->message);
                if (fact->since >= since &&
                    !desire_node_is_back(adoption->usual, adoption->facts, fact->node))
                        return mr_arena_strf(adoption->out->arena, "%s is not ready: %s",
                                             fact->node,
                                             desire_why_unready(adoption->usual, fact->node)
                                                     ?: mr_node_state_name(fact->state));
        }
        return NULL;
}

static bool is_other_node_down(const Adoption *adoption) {
        for (size_t i = 0; i < adoption->nodes.n; i++)
                if (!mr_streq(adoption->nodes.items[i], adoption->node) &&
                    mr_facts_node(adoption->facts, adoption->nodes.items[i])->state !=
                            MR_NODE_RUNNING)
                        return true;
        return false;
}

/* Loading logs and catching up can take any time, and would begin again under the old supervisor.
 */
static bool is_slow(const Adoption *adoption) {
        const MrNodeFact *fact = mr_facts_node(adoption->facts, adoption->node);

        return fact->state == MR_NODE_STARTING
                       ? fact->since > 0
                       : fact->state == MR_NODE_RUNNING &&
                                 mr_parts_backlog_of(adoption->usual->parts, adoption->node);
}

/* No clock ends the wait for a slow node, so the user must know how to end it. */
static const char *with_way_back(const Adoption *adoption, const char *waits) {
        if (adoption->no_way_back || !is_slow(adoption) ||
            mr_foreign_fact(adoption->facts, adoption->node).state != MR_FOREIGN_TAKEN ||
            mr_facts_now(adoption->facts) - mr_facts_node(adoption->facts, adoption->node)->since <
                    READY_PATIENCE_SEC)
                return waits;
        return mr_arena_strf(adoption->out->arena, "%s; if it gets no further, go back with %s",
                             waits, command(adoption, MR_TAKE_OVER_UNDO));
}

/* For the node whose turn it is, once it is taken and until it is ready. */
static const char *find_failure(Adoption *adoption) {
        const MrNodeFact *fact = mr_facts_node(adoption->facts, adoption->node);
        bool has_own = mr_foreign_fact(adoption->facts, adoption->node).has_own;
        MrTree *data = adoption->out->procedure.data;
        const int64_t sec = standstill_clock_sec(adoption->facts, data, data, DATA_TAKEN);
        const bool is_unseen = fact->state == MR_NODE_UNKNOWN;

        /* An autoscaler may need minutes to add a machine. */
        if ((fact->state == MR_NODE_FAILED &&
             !mr_observed_node(adoption->facts, fact->node)->is_unplaced) ||
            (fact->restarts > 1 && fact->state != MR_NODE_RUNNING && !is_unseen))
                return mr_is_empty(fact->message) ? "its process keeps exiting" : fact->message;
        if (!has_own && adoption->frozen)
                return adoption->frozen;
        /* Its time starts again afterwards. It may need the other node to catch up. */
        if (has_own && (is_unseen || is_slow(adoption) || is_other_node_down(adoption))) {
                mr_tree_remove(data, DATA_TAKEN);
                return NULL;
        }
        if (sec < (has_own ? READY_PATIENCE_SEC : CREATE_PATIENCE_SEC))
                return NULL;
        if (!has_own)
                return "its objects could not be created; see the events";
        return mr_arena_strf(adoption->out->arena, "it was not ready after %d minutes: %s",
                             READY_PATIENCE_SEC / 60,
                             (fact->state == MR_NODE_RUNNING
                                      ? desire_why_unready(adoption->usual, fact->node)
                                      : fact->message)
                                     ?: mr_node_state_name(fact->state));
}

/* Returns whether the node's turn has ended. */
static bool follow_node(Adoption *adoption) {
        MrTree *data = adoption->out->procedure.data;

        if (mr_foreign_fact(adoption->facts, adoption->node).state != MR_FOREIGN_TAKEN) {
                mr_tree_remove(data, DATA_TAKEN);
                return !mr_strings_has(&adoption->nodes, adoption->node);
        }
        if (desire_node_is_back(adoption->usual, adoption->facts, adoption->node))
                return true;
        const char *failure = adoption->no_way_back ? NULL : find_failure(adoption);
        if (failure) {
                enter(adoption, MR_ADOPTION_FAILED);
                mr_tree_set_string(data, DATA_NODE, adoption->node);
                mr_tree_set_string(data, DATA_FAILURE, failure);
        }
        return false;
}

static const char *move(MrRun *run) {
        Adoption *adoption = run->own;
        const char *unready = who_is_not_ready(adoption, 0);

        if (!adoption->halted && !is_asked(adoption, MR_TAKE_OVER_START "|" MR_TAKE_OVER_FINISH))
                adoption->halted = mr_arena_strf(adoption->out->arena, "%s continues it",
                                                 command(adoption, MR_TAKE_OVER_START));
        if (adoption->halted && !is_undo_held(adoption))
                block(adoption, "AdoptionWaits", "the adoption takes no further node: %s",
                      adoption->halted);
        if (adoption->node && !follow_node(adoption))
                return unready ? with_way_back(adoption, unready) : MR_RUN_BUSY;
        if (adoption->node)
                enter(adoption, MR_ADOPTION_MOVING);
        /* The order depends on who leads, which only a healthy cluster tells. */
        if (unready || adoption->halted)
                return unready ?: MR_RUN_BUSY;
        if (adoption->n_taken == adoption->nodes.n)
                return await_steps(run) ?: mr_run_go(run, MR_ADOPTION_SETTLING);
        mr_tree_set_string(run->procedure->data, DATA_NODE,
                           adoption_next_node(adoption, MR_FOREIGN_RUNS));
        return MR_RUN_BUSY;
}

static const char *ask_to_finish(MrRun *run) {
        Adoption *adoption = run->own;

        if (!is_undo_held(adoption))
                block(adoption, "AdoptionOpen",
                      "millrace runs all nodes, and makes no irreversible change yet; %s ends the "
                      "adoption, and %s goes back",
                      command(adoption, MR_TAKE_OVER_FINISH), command(adoption, MR_TAKE_OVER_UNDO));
        return NULL;
}

static const char *check_finish(MrRun *run) {
        Adoption *adoption = run->own;
        const char *waits = adoption->frozen ?: adoption->work->finish_waits;

        if (waits)
                block(adoption, "AdoptionWaits", "the adoption does not finish yet: %s", waits);
        return who_is_not_ready(adoption, 0) ?: waits ? MR_RUN_BUSY : await_steps(run);
}

/* --- back */

static const char *await_retry(MrRun *run) {
        Adoption *adoption = run->own;
        Desire *out = adoption->out;
        const char *failure = mr_arena_strf(
                out->arena, "%s failed under millrace: %s", adoption->node ?: "a node",
                mr_tree_get_string(out->procedure.data, DATA_FAILURE) ?: "");

        if (mr_foreign_fact(adoption->facts, adoption->node).state == MR_FOREIGN_TAKEN)
                return failure;
        const char *waits =
                mr_approval_wait(out->parts, adoption->facts,
                                 (MrApproval){"RetryAdoption", adoption->node,
                                              .loss = "a new attempt stops the node again"});
        if (waits)
                block(adoption, "AdoptionFailed",
                      "%s. It is handed back. Correct the cause, or go back with %s; %s", failure,
                      command(adoption, MR_TAKE_OVER_UNDO), waits);
        return waits ? MR_RUN_BUSY : NULL;
}

/* The cluster may be unhealthy for good, so it waits only for nodes that have just come back. */
static const char *go_back(MrRun *run) {
        Adoption *adoption = run->own;
        int64_t began = adoption->out->procedure.since,
                recently = mr_facts_now(adoption->facts) - READY_PATIENCE_SEC;
        const char *unready = who_is_not_ready(adoption, began > recently ? began : recently);

        if (is_asked(adoption, MR_TAKE_OVER_START))
                enter(adoption, MR_ADOPTION_PREPARING);
        return unready ?: adoption->n_returned < adoption->nodes.n ? MR_RUN_BUSY : await_steps(run);
}

/* --- all phases */

/* The phase that replaces the saved one at once, or that one. */
static MrAdoptionPhase interrupt(const Adoption *adoption) {
        MrAdoptionPhase phase = adoption->phase;
        bool are_all_back = adoption->n_returned == adoption->nodes.n;

        if (phase == MR_ADOPTION_NONE || phase == MR_ADOPTION_FINISHING)
                return phase;
        /* Until the platform has read all objects, a returned node may look taken. */
        if (phase == MR_ADOPTION_RELEASING)
                return are_all_back || adoption->work->unknown ? phase : MR_ADOPTION_RETURNING;
        /* The record comes from a backup, and the adoption has finished since. */
        if (!adoption->work->is_open && !adoption->unknown && adoption->nodes.n == 0)
                return MR_ADOPTION_NONE;
        /* Nobody else would start a node that stops now, so millrace goes on running them. */
        if (adoption->no_way_back &&
            (phase == MR_ADOPTION_RETURNING || phase == MR_ADOPTION_FAILED))
                return MR_ADOPTION_MOVING;
        if (adoption->run.undoes)
                return phase == MR_ADOPTION_PREPARING && are_all_back ? MR_ADOPTION_RELEASING
                                                                      : phase;
        /* The same, and it was undone since. */
        if (!adoption->unknown && adoption->nodes.n == 0 &&
            has_steps(adoption, MR_ADOPTION_PREPARING))
                return MR_ADOPTION_PREPARING;
        if ((phase == MR_ADOPTION_SETTLING || phase == MR_ADOPTION_ADOPTED) &&
            adoption->n_taken < adoption->nodes.n)
                return MR_ADOPTION_MOVING;
        return phase;
}

static const char *(*const stages[])(MrRun *run) = {
        [MR_ADOPTION_NONE] = begin,
        [MR_ADOPTION_PREPARING] = await_steps,
        [MR_ADOPTION_MOVING] = move,
        [MR_ADOPTION_SETTLING] = await_steps,
        [MR_ADOPTION_ADOPTED] = check_finish,
        [MR_ADOPTION_FINISHING] = await_steps,
        [MR_ADOPTION_FAILED] = await_retry,
        [MR_ADOPTION_RETURNING] = go_back,
        [MR_ADOPTION_RELEASING] = await_steps,
};

static const MrDriver driver = {&adoption_work, stages, forget_node, ask_to_finish};

static const char *describe(const Adoption *adoption) {
        const MrProcedure *next = &adoption->out->procedure;
        MrAdoptionPhase phase = next->kind ? (MrAdoptionPhase) next->phase : adoption->phase;
        const char *activity = adoption_work.stages[phase ?: MR_ADOPTION_PREPARING].activity;

        if (activity)
                return activity;
        bool returns = phase == MR_ADOPTION_RETURNING;
        /* The node whose turn it is counts once it is ready. */
        size_t n_adopted =
                adoption->n_taken -
                (mr_foreign_fact(adoption->facts, mr_tree_get_string(next->data, DATA_NODE))
                         .state == MR_FOREIGN_TAKEN);
        return mr_arena_strf(adoption->out->arena, "%zu of %zu nodes %s",
                             returns ? adoption->n_returned : n_adopted, adoption->nodes.n,
                             returns ? "handed back" : "adopted");
}

void adoption_advance(Adoption *adoption) {
        MrProcedure *next = &adoption->out->procedure;
        const char *waits = NULL;
        bool undoes =
                is_asked(adoption, MR_TAKE_OVER_UNDO) || adoption->phase == MR_ADOPTION_RETURNING;

        adoption->no_way_back = adoption_no_way_back(adoption, undoes ? NULL : adoption->node);
        adoption->run = mr_run_make(&driver, adoption->resource, adoption->facts,
                                    adoption->out->parts, next, adoption);
        adoption->run.finishes = is_asked(adoption, MR_TAKE_OVER_FINISH);
        adoption->run.undoes = is_asked(adoption, MR_TAKE_OVER_UNDO) && !adoption->no_way_back;
        MrAdoptionPhase phase = interrupt(adoption);
        next->data = next->data ?: mr_parts_own(adoption->out->parts, mr_tree_new_map());
        adoption->frozen = adoption_check_spec(adoption, next->data);
        adoption->halted = why_halted(adoption);
        note_nodes(adoption, next->data);
        if (is_undo_held(adoption))
                block(adoption, "AdoptionWaits", "no node goes back: %s", adoption->no_way_back);
        if (phase != adoption->phase)
                enter(adoption, phase);
        else
                waits = mr_run_stage(&adoption->run);
        adoption->waits = adoption->unknown ?: waits;
        next->activity = describe(adoption);
        if (next->kind)
                mr_work_declare(adoption->out->parts, adoption->resource, &adoption_work,
                                next->phase)
                        ->no_way_back = adoption_no_way_back(adoption, NULL);
}
