/* Plans an adoption: the ordinary steps that it allows, the platform's steps, and the moves of
 * nodes. A move in either direction is a restart, with the same gates. */

#include "private.h"
#include "reconcile/diff.h"
#include "reconcile/order/gates.h"
#include "reconcile/order/naming.h"
#include "reconcile/readiness.h"

#define RECHECK_SEC 10

/* Lower moves first. The first node is the likeliest to fail, so it should have no vote. */
static int64_t weigh(const Adoption *adoption, const char *node) {
        const MrPart *part = mr_parts_find_workload(adoption->usual->parts, node);
        const MrNodeHealth *health = desire_health_of(adoption->usual, node);

        if (!part || !desire_node_is_ready(adoption->usual, adoption->facts, node))
                return INT64_MIN;
        return (adoption->n_taken == 0 && part->workload.votes ? INT64_C(1) << 40 : 0) +
               ((int64_t) part->workload.order << 20) + (health ? health->order : 0);
}

const char *adoption_next_node(const Adoption *adoption, MrForeignState state) {
        const char *best = NULL;

        for (size_t i = 0; i < adoption->nodes.n; i++) {
                const char *node = adoption->nodes.items[i];
                if (mr_foreign_fact(adoption->facts, node).state == state &&
                    (!best || weigh(adoption, node) < weigh(adoption, best)))
                        best = node;
        }
        return best;
}

bool adoption_is_unsupervised(const Adoption *adoption, const char *node) {
        MrForeignFact foreign = mr_foreign_fact(adoption->facts, node);

        return foreign.has_own != (foreign.state == MR_FOREIGN_TAKEN);
}

static void add_move(const Adoption *adoption, Plan *plan, MrNodeMove move, Step step) {
        static const char *const subjects[] = {[MR_NODE_TAKE] = "the old process of",
                                               [MR_NODE_WITHDRAW] = "millrace's process of",
                                               [MR_NODE_RETURN] = "the old supervisor of"};
        const char *host = mr_facts_node(adoption->facts, step.node)->host;
        MrArena *arena = plan_arena(plan);
        MrTree *body = mr_tree_new_map();
        MrManifest manifest = {.kind = MR_FOREIGN_NODE,
                               .ns = mr_arena_strdup(arena, adoption->resource->ns),
                               .name = step.node,
                               .node = step.node,
                               .owner = adoption->out->owner,
                               .machine = host ? mr_arena_strdup(arena, host) : NULL,
                               .is_of_procedure = move == MR_NODE_TAKE};

        mr_tree_set_int(body, MR_TRANSFER_KEY, move);
        step.verb = MR_VERB_UPDATE;
        step.manifest = plan_manifest(plan, &manifest, body);
        step.ns = manifest.ns;
        step.subject = mr_arena_strf(arena, "%s %s", subjects[move], step.node);
        step.is_gated = step.stops_node;
        plan_add(plan, step);
}

static const Wait *turn_waits(const Adoption *adoption, const PlanInput *input, Plan *plan,
                              const char *node) {
        const char *first = gates_who_stops(input, plan);

        if (adoption->out->dropped)
                return plan_waitf(plan, (Wait){WAIT_HEALTH, "NodeNotReady"},
                                  "the nodes cannot be probed until " MR_TAKE_OVER_ANNOTATION
                                  "=" MR_TAKE_OVER_START " has taken their Secrets again");
        return first ? gates_after(plan, first, "restarts")
                     : gates_turn(input, plan, &(MrNodeWanted){.node = node});
}

/* All that can be done while the node runs is done before its stop. */
static const Wait *take_waits(const Adoption *adoption, const PlanInput *input, Plan *plan) {
        const MrNodeWanted *wanted = mr_manifests_find_node(input->wanted, adoption->node);

        if (adoption->waits)
                return plan_wait(plan,
                                 (Wait){WAIT_HEALTH, "NodeNotReady", .message = adoption->waits});
        if (wanted && wanted->pending)
                return plan_wait(
                        plan, (Wait){WAIT_DEPENDENCY, "Pending", wanted->pending, wanted->pending});
        for (size_t i = 0; i < plan_size(plan); i++) {
                const Step *step = plan_at(plan, i);
                if (!step->waits || step_wait(step, "Phase") || step_wait(step, WAIT_LACK))
                        return plan_waitf(plan, (Wait){WAIT_STEP, "Phase"}, "%s comes first",
                                          step->subject);
        }
        return naming_waits(input, plan, adoption->node)
                       ?: turn_waits(adoption, input, plan, adoption->node);
}

static void take(const Adoption *adoption, const PlanInput *input, Plan *plan) {
        MrForeignFact foreign = mr_foreign_fact(input->facts, adoption->node);

        if (adoption->phase == MR_ADOPTION_MOVING && !adoption->halted &&
            foreign.state == MR_FOREIGN_RUNS && !foreign.has_own)
                add_move(adoption, plan, MR_NODE_TAKE,
                         (Step){.node = adoption->node,
                                .reason = "it stops, so that millrace can start the node",
                                .wait = take_waits(adoption, input, plan),
                                .stops_node = true});
}

static bool goes_back(const Adoption *adoption, const char *node) {
        if (adoption->has_failed)
                return adoption_is_unsupervised(adoption, node) &&
                       !adoption_no_way_back(adoption, node);
        if (adoption->no_way_back)
                return false;
        return adoption->phase == MR_ADOPTION_RETURNING ||
               (adoption->phase == MR_ADOPTION_FAILED && node && mr_streq(node, adoption->node));
}

/* A node that does not run serves nobody, so only a running one waits for its turn. */
static void hand_back(const Adoption *adoption, const PlanInput *input, Plan *plan,
                      const char *node) {
        MrNodeState state = gates_state(input, node);
        Step step = {.node = node, .reason = "it stops, so that the node can go back"};

        if (!mr_foreign_fact(input->facts, node).has_own)
                return add_move(adoption, plan, MR_NODE_RETURN,
                                (Step){.node = node, .reason = "it runs the node again"});
        step.stops_node = state == MR_NODE_RUNNING;
        if (state == MR_NODE_STOPPING ||
            (step.stops_node && adoption->phase == MR_ADOPTION_RETURNING &&
             !mr_streq(node, adoption_next_node(adoption, MR_FOREIGN_TAKEN))))
                return;
        step.wait = step.stops_node ? turn_waits(adoption, input, plan, node) : NULL;
        add_move(adoption, plan, MR_NODE_WITHDRAW, step);
}

static void add_returns(const Adoption *adoption, const PlanInput *input, Plan *plan) {
        for (size_t i = 0; adoption->phase != MR_ADOPTION_FINISHING && i < adoption->nodes.n; i++) {
                const char *node = adoption->nodes.items[i];
                MrForeignFact foreign = mr_foreign_fact(input->facts, node);
                if ((foreign.has_own && foreign.is_withdrawn) || gates_unseen(input, node))
                        continue;
                if (foreign.state != MR_FOREIGN_TAKEN && foreign.has_own)
                        add_move(adoption, plan, MR_NODE_WITHDRAW,
                                 (Step){.node = node,
                                        .reason = "it stops, because the old supervisor runs the "
                                                  "node again"});
                else if (foreign.state == MR_FOREIGN_TAKEN && goes_back(adoption, node))
                        hand_back(adoption, input, plan, node);
        }
}

static void add_platform_steps(const Adoption *adoption, Plan *plan) {
        for (size_t i = 0; !adoption->has_failed && i < adoption->work->n_steps; i++) {
                MrAdoptionStep *step = &adoption->work->steps[i];
                MrManifest *manifest = &step->manifest;
                if (step->phase != adoption->phase)
                        continue;
                manifest->ns =
                        manifest->ns ?: mr_arena_strdup(plan_arena(plan), adoption->resource->ns);
                manifest->owner = adoption->out->owner;
                manifest->is_of_procedure = true;
                plan_add(plan,
                         (Step){step->verb, manifest->kind ? manifest : NULL, manifest->ns,
                                .subject = manifest->kind ? diff_subject(plan_arena(plan), manifest)
                                                          : "the adoption",
                                .reason = step->reason ?: "the adoption needs it",
                                .wait = plan_wait(
                                        plan, (Wait){WAIT_STEP, "Phase", .message = step->waits}),
                                .is_memory = step->verb != MR_VERB_REMOVE});
        }
}

/* Completes the progress with what the first of the adoption's own steps waits for. */
static void report_wait(const Adoption *adoption, const Plan *plan, size_t first) {
        Desire *out = adoption->out;
        const char *waits = adoption->waits;

        for (size_t i = first; !waits && i < plan_size(plan); i++)
                waits = plan_at(plan, i)->waits;
        if (waits)
                out->procedure.activity =
                        mr_arena_strf(out->arena, "%s; %s", out->procedure.activity, waits);
        if (out->dropped && !out->state.reason)
                out->state = (DesireState){MR_ADOPTION_PROCEDURE, out->procedure.activity};
        desire_record_procedure(out);
}

static int make_ordinary(const Adoption *adoption, const PlanInput *input, Plan **ret,
                         MrError *err) {
        if (adoption->out->dropped || adoption->phase == MR_ADOPTION_RETURNING) {
                *ret = plan_new();
                return 0;
        }
        PlanInput without_discards = *input;

        without_discards.discards = NULL;
        int r = plan_make(&without_discards, ret, err);
        if (r < 0)
                return r;
        for (size_t i = plan_size(*ret); i-- > 0;)
                if (goes_back(adoption, plan_at(*ret, i)->node))
                        plan_remove(*ret, i);
        adoption_freeze(adoption, input, *ret);
        return 0;
}

int adoption_plan(const PlanInput *input, Desire *desire, Plan **ret, MrError *err) {
        const Adoption *adoption = desire->adoption;

        int r = make_ordinary(adoption, input, ret, err);
        if (r < 0)
                return r;
        size_t first = plan_size(*ret);
        add_returns(adoption, input, *ret);
        add_platform_steps(adoption, *ret);
        take(adoption, input, *ret);
        for (size_t i = first; input->paused && i < plan_size(*ret); i++)
                plan_hold_step(
                        *ret, i,
                        plan_wait(*ret, (Wait){WAIT_HOLD, "Paused", .message = input->paused}));
        report_wait(adoption, *ret, first);
        /* Timeouts pass without an event, and no probe may be running. */
        if (!desire->procedure.is_blocked || mr_streq(adoption->request, MR_TAKE_OVER_FINISH))
                plan_set_recheck(*ret, RECHECK_SEC);
        return 0;
}
