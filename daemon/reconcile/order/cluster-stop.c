/* The request is the consent to the outage, so the health of the nodes delays no stop. Nodes stop
 * in groups, in the reverse order of a cold start. A start needs no steps of its own: the ordinary
 * plan issues certificates first, and then starts all stopped nodes together.
 *
 * A request stops a cluster once. If its quorum runs again, someone has started it without the
 * daemon, or the daemon has an old state. Clients may then rely on it. So until all nodes are down,
 * the status names the processes that the stop is for. Times would not do, because clocks are often
 * wrong after a power cut. */

#include "cluster-stop.h"

#include <ctype.h>

#include "gates.h"
#include "internal/effects.h"
#include "internal/observed.h"
#include "model/annotations.h"
#include "model/facts-unready.h"
#include "model/manifests.h"
#include "reconcile/readiness.h"
#include "reconcile/work.h"
#include "sdk/restart.h"
#include "sdk/stored.h"
#include "sdk/verdict.h"
#include "str.h"

typedef struct Node {
        const MrNodeFact *fact;
        const char *name, *ns; /* they outlast the facts, as a step does */
        int rank;              /* the highest stops first */
        bool votes, is_up, is_unseen, needs_step;
} Node;

/* The nodes that exist, also those that have left the spec. */
typedef struct Nodes {
        Node *items, *end;
        size_t n_voters, n_voters_up, n_voters_unseen;
} Nodes;

/* A failed container is started again by its platform, and an enabled unit at the next boot. */
static bool needs_step(const MrNodeFact *fact, bool is_enabled) {
        if (fact->state == MR_NODE_STOPPED || fact->state == MR_NODE_FAILED)
                return is_enabled || fact->object;
        return fact->state == MR_NODE_RUNNING || fact->state == MR_NODE_STARTING;
}

/* A container on a silent machine keeps its state until that machine is back. */
static Node node_of(const PlanInput *input, const MrNodeFact *fact) {
        Node node = {fact, .is_unseen = fact->state == MR_NODE_UNKNOWN ||
                                        (fact->object && fact->is_cached)};
        const MrManifest *found;
        bool is_enabled = false;

        for (size_t i = 0; (found = mr_manifests_at(input->found, i)); i++)
                if (mr_streq(found->node, fact->node)) {
                        node.ns = found->ns;
                        is_enabled |= mr_tree_get_bool(found->body, MR_ENABLED_KEY, false);
                }
        node.is_up = gates_is_up(fact->state) && !node.is_unseen;
        node.needs_step = node.ns && needs_step(fact, is_enabled);
        return node;
}

static Nodes nodes_of(const PlanInput *input, MrArena *arena) {
        Nodes nodes = {mr_arena_new_array(arena, Node, input->health->n + 1)};

        nodes.end = nodes.items;
        for (size_t i = 0; i < input->health->n; i++) {
                const char *name = input->health->items[i].node;
                const MrNodeFact *fact = mr_facts_node(input->facts, name);
                if (!fact || fact->state == MR_NODE_ABSENT)
                        continue;
                const MrPart *part = mr_parts_find_workload(input->parts, name);
                /* A node that has left the spec may still vote. */
                const bool votes = !part || part->workload.votes;
                Node node = node_of(input, fact);
                node.name = mr_arena_strdup(arena, name);
                node.votes = votes;
                node.rank = 2 * (part ? part->workload.order : fact->order) + !votes;
                nodes.n_voters += votes;
                nodes.n_voters_up += votes && node.is_up && fact->state != MR_NODE_STOPPING;
                nodes.n_voters_unseen += votes && node.is_unseen;
                *nodes.end++ = node;
        }
        return nodes;
}

static Nodes nodes_of_desire(const MrFacts *facts, const Desire *desire) {
        const PlanInput input = desire_input(desire, facts);

        return nodes_of(&input, desire->arena);
}

static bool may_have_quorum(const Nodes *nodes) {
        return nodes->n_voters_up + nodes->n_voters_unseen > nodes->n_voters / 2;
}

/* --- the steps */

static const Wait *step_waits(const PlanInput *input, Plan *plan, const Nodes *nodes,
                              const Node *node) {
        if (input->holds && mr_pairs_get(input->holds, node->name))
                return gates_held(input, plan, node->name);
        if (stop_of_parts(input->parts)->may_run_again)
                return plan_objection(
                        plan,
                        "the cluster may have been started by hand, on hosts that do not answer");
        for (const Node *other = nodes->items; node->is_up && other < nodes->end; other++)
                if (other->is_up && other->rank > node->rank)
                        return gates_after(plan, other->name, "ends");
        return NULL;
}

void outage_add_stops(const PlanInput *input, Plan *plan) {
        const Nodes nodes = nodes_of(input, plan_arena(plan));

        for (const Node *node = nodes.items; node < nodes.end; node++)
                if (node->needs_step)
                        plan_add(plan,
                                 (Step){.verb = MR_VERB_STOP,
                                        .ns = node->ns,
                                        .node = node->name,
                                        .role = mr_arena_strdup(plan_arena(plan), node->fact->role),
                                        .subject = node->name,
                                        .reason = "a stop of the cluster was requested",
                                        .wait = step_waits(input, plan, &nodes, node),
                                        .is_lasting = true});
}

void outage_note_rest(const MrFacts *facts, Desire *desire) {
        if (!mr_effects(desire->parts).rests)
                return;
        const Nodes nodes = nodes_of_desire(facts, desire);
        for (const Node *node = nodes.items; node < nodes.end; node++)
                if (!node->is_unseen && (node->is_up || node->needs_step))
                        return;
        desire->condition = MR_STOPPED;
}

/* --- the phase */

typedef struct Decision {
        const MrResource *resource;
        const MrFacts *facts;
        Desire *desire;
        Nodes nodes;
        MrTree *left, *unseen; /* maps: the names of nodes */
        const MrTree *last;    /* the status */
} Decision;

static const char *recorded_process(const Decision *d, const Node *node) {
        return mr_tree_get_string(mr_tree_get(d->last, STOP_PROCESSES_KEY), node->name);
}

/* A node in the middle of a start or restart may still get another process, so it comes later. */
static void record_processes(const Decision *d) {
        for (const Node *node = d->nodes.items; node < d->nodes.end; node++) {
                const char *process = recorded_process(d, node);
                if (!process && node->is_up && node->fact->state == MR_NODE_RUNNING)
                        process = facts_node_process(d->desire->arena, d->facts, node->name);
                else if (!process && !node->is_up && !node->is_unseen && !node->needs_step)
                        process = "none";
                if (process)
                        mr_tree_set_string(mr_tree_need_map(d->desire->status, STOP_PROCESSES_KEY),
                                           node->name, process);
        }
}

/* Whether its process began after the stop did. One that keeps exiting serves no client. */
static bool is_started_anew(const Decision *d, const Node *node) {
        const MrNodeFact *fact = node->fact;
        const char *process = recorded_process(d, node);

        if (!node->is_up || fact->state == MR_NODE_STOPPING)
                return false;
        if (stop_phase_of(d->last) == STOP_STOPPED)
                return true;
        return process && (fact->state == MR_NODE_RUNNING || fact->restarts == 0) &&
               !mr_streq(process, facts_node_process(d->desire->arena, d->facts, node->name));
}

/* Whether a quorum would rest on new processes. Voters stop last, so an old quorum counts too if
 * half of the other nodes are back. A single node that returns by itself does not end the stop. */
static bool has_new_start(const Decision *d) {
        const Nodes *nodes = &d->nodes;
        const size_t n_others = (size_t) (nodes->end - nodes->items) - nodes->n_voters;
        size_t n_new_voters = 0, n_new_others = 0;

        for (const Node *node = nodes->items; node < nodes->end; node++)
                *(node->votes ? &n_new_voters : &n_new_others) += is_started_anew(d, node);
        return (n_new_voters > 0 && nodes->n_voters_up - n_new_voters <= nodes->n_voters / 2) ||
               (n_new_others > 0 && 2 * n_new_others >= n_others);
}

/* A stop that is blocked midway leaves an outage, so every step is checked before the first. */
static const char *node_obstacle(const Decision *d) {
        MrArena *arena = d->desire->arena;

        for (const Node *node = d->nodes.items; node < d->nodes.end; node++) {
                const char *name = node->name,
                           *why = mr_observed_node(d->facts, name)->stop_refusal;
                if (approvals_has_hold(d->facts, name))
                        return mr_arena_strf(arena, "%s is held; run 'millctl release %s'", name,
                                             name);
                if (why)
                        return mr_arena_strf(arena, "%s: %s", name, why);
        }
        return NULL;
}

static bool may_begin(const Decision *d) {
        const Desire *desire = d->desire;
        const char *why = resource_is_paused(d->resource)
                                  ? "the cluster is paused; 'millctl resume' ends that"
                                  : work_ends_first(desire) ?: node_obstacle(d);

        if (why)
                mr_waitf(desire->parts, (MrWait){MR_GATE_SPEC, .reason = "StopWaits"},
                         "the stop of the cluster waits: %s", why);
        /* Some work shows only in a view, which a new daemon lacks. A failed probe will do. */
        return !why && (desire->probes.n == 0 || !desire_has_running_node(desire, d->facts) ||
                        mr_facts_view(d->facts, desire->probes.items[0].name));
}

/* A node that is kept down, has failed or cannot be seen does not prolong a start. */
static size_t count_starting(const Decision *d) {
        size_t n = 0;

        for (size_t i = 0; i < mr_manifests_nodes(d->desire->wanted); i++) {
                const MrNodeWanted *wanted = mr_manifests_node_at(d->desire->wanted, i);
                const MrNodeFact *fact = mr_facts_node(d->facts, wanted->node);
                n += fact && (gates_is_up(fact->state) || fact->state == MR_NODE_STOPPED) &&
                     !wanted->rests && !approvals_has_hold(d->facts, wanted->node) &&
                     !desire_node_is_back(d->desire, d->facts, wanted->node);
        }
        return n;
}

/* A restored resource may lack its status. No hold or edit may then start the nodes. But a
 * procedure may have stopped them for its own purpose. */
static bool is_down_already(const Decision *d) {
        return d->nodes.n_voters > 0 && mr_tree_size(d->left) == 0 && !may_have_quorum(&d->nodes) &&
               !d->desire->procedure.kind && !d->desire->adoption && !d->desire->plan;
}

static StopPhase next_phase(const Decision *d, StopPhase last) {
        const bool is_asked = stop_is_asked(d->resource);

        if (last == STOP_STARTED_BY_HAND)
                return is_asked ? last : STOP_NONE;
        if (is_asked && d->nodes.n_voters_up > d->nodes.n_voters / 2 && has_new_start(d))
                return STOP_STARTED_BY_HAND;
        if (is_asked && last == STOP_STOPPED)
                return last;
        if (is_asked && (last == STOP_STOPPING || is_down_already(d) || may_begin(d)))
                return mr_tree_size(d->left) > 0 || may_have_quorum(&d->nodes) ? STOP_STOPPING
                                                                               : STOP_STOPPED;
        return last != STOP_NONE && count_starting(d) > 0 ? STOP_STARTING : STOP_NONE;
}

static const char *start_command(const Decision *d) {
        char *kind = mr_arena_strdup(d->desire->arena, d->resource->kind->name);

        kind[0] = (char) tolower((unsigned char) kind[0]);
        return mr_arena_strf(d->desire->arena, "'millctl start %s %s -n %s'", kind,
                             d->resource->name, d->resource->ns);
}

/* Only the operand knows what a node does that has outlived its quorum. */
static void explain_last_node(const Decision *d, MrBuf *text) {
        MrWait wait = {};
        size_t n_voters = d->nodes.n_voters_unseen;

        for (const Node *node = d->nodes.items; node < d->nodes.end; node++) {
                n_voters += node->votes && node->is_up;
                if (!wait.message && node->is_up && node->fact->state == MR_NODE_STOPPING)
                        wait = desire_wait(d->desire, d->facts, HELD_READINESS, node->name);
        }
        if (wait.message && n_voters <= d->nodes.n_voters / 2)
                mr_buf_printf(text, "; %s %s", wait.subject, wait.message);
}

/* A stop may be urgent, so it does not wait for the Secrets that the start needs. */
static void explain_missing_input(const Decision *d, MrBuf *text) {
        const char *lack = NULL;

        for (const Node *node = d->nodes.items; !lack && node < d->nodes.end; node++)
                lack = manifests_lack(d->desire->wanted, node->name);
        if (lack)
                mr_buf_printf(text, "; it cannot start again yet: %s", lack);
}

static const char *message_of(const Decision *d, StopPhase phase) {
        MrArena *arena = d->desire->arena;
        _cleanup_buf_ MrBuf text = {};

        if (phase == STOP_STARTING)
                return "the cluster is starting";
        if (phase == STOP_STOPPED)
                mr_buf_printf(&text, "the cluster is stopped, and changes wait until %s",
                              start_command(d));
        else
                mr_buf_puts(&text, "the cluster is stopping");
        if (mr_tree_size(d->left) > 0)
                mr_buf_printf(&text, "; still to stop: %s", mr_names_text(arena, d->left));
        explain_last_node(d, &text);
        if (mr_tree_size(d->unseen) > 0)
                mr_buf_printf(&text, "; out of reach, and not known to be down: %s",
                              mr_names_text(arena, d->unseen));
        explain_missing_input(d, &text);
        return mr_arena_strdup(arena, mr_buf_text(&text));
}

static void report(const Decision *d, StopPhase phase) {
        MrParts *parts = d->desire->parts;

        stop_of_parts(parts)->phase = phase;
        mr_tree_set_string(d->desire->status, STOP_KEY, stop_phase_name(phase));
        stop_of_parts(parts)->may_run_again =
                may_have_quorum(&d->nodes) && (phase == STOP_STOPPED || has_new_start(d));
        if (phase == STOP_STOPPING)
                record_processes(d);
        if (phase == STOP_STARTED_BY_HAND)
                mr_parts_warn(parts, "StartedByHand",
                              "the cluster was started after its stop, and is managed as usual; %s "
                              "removes the used request",
                              start_command(d));
        else if (phase != STOP_NONE)
                stop_of_parts(parts)->message = message_of(d, phase);
}

static bool offers_stop(const MrKind *kind) {
        return kind->status && mr_field_find(kind->status, STOP_KEY);
}

void stop_recall(const MrResource *resource, MrParts *parts) {
        if (stop_is_asked(resource) && offers_stop(resource->kind))
                stop_of_parts(parts)->phase = stop_phase_of(mr_resource_status(resource));
}

void stop_decide(const MrResource *resource, const MrFacts *facts, Desire *desire) {
        if (resource->is_deleted || !offers_stop(resource->kind))
                return;
        const char *value = mr_pairs_get(&resource->annotations, STOP_ANNOTATION_KEY);
        const MrTree *status = mr_resource_status(resource);
        const StopPhase last = stop_phase_of(status);
        if (value && !stop_is_asked(resource))
                mr_parts_warn(desire->parts, "StopIgnored",
                              "the annotation " STOP_ANNOTATION_KEY " does not name this cluster; "
                              "remove it, or set it to %s/%s to stop the cluster",
                              resource->ns, resource->name);
        if (!value && last == STOP_NONE)
                return;
        _cleanup_(mr_tree_freep) MrTree *left = mr_tree_new_map(), *unseen = mr_tree_new_map();
        Decision d = {resource, facts,  desire, nodes_of_desire(facts, desire),
                      left,     unseen, status};
        for (const Node *node = d.nodes.items; node < d.nodes.end; node++)
                if (node->is_unseen || node->is_up || node->needs_step)
                        mr_tree_set(node->is_unseen ? unseen : left, node->name, NULL);
        report(&d, next_phase(&d, last));
}
