/* An operand judges the stop of one node. A machine takes all its nodes down at once, so this adds
 * what they break together. */

#include "machine-stop.h"

#include "gates.h"
#include "internal/observed.h"
#include "pace.h"
#include "sdk/restart.h"
#include "str.h"

#define DUTY_DATA "data"
#define REASONS_MAX 5

typedef struct Node {
        const char *name, *machine;
        const MrWorkload *workload;
        MrNodeState state;
        bool is_ready, is_held;
} Node;

typedef struct Judge {
        const PlanInput *input;
        const Node *nodes, *end;
        const char *machine;
        MrTree *waits, *breaks;
} Judge;

static void add(MrTree *list, char *take_text) {
        if (mr_tree_size(list) < REASONS_MAX)
                mr_tree_append(list, mr_tree_new_string(take_text));
        free(take_text);
}

static bool is_here(const Judge *judge, const Node *node) {
        return mr_streq(node->machine, judge->machine);
}

static bool goes_down(const Judge *judge, const Node *node) {
        return is_here(judge, node) && gates_is_up(node->state);
}

static bool has_data(const Node *node) {
        return mr_strings_has(&node->workload->duties, DUTY_DATA);
}

static void judge_other(const Judge *judge, const Node *node) {
        if (!node->is_ready && !node->is_held)
                add(judge->waits,
                    mr_strf("%s is not ready: %s", node->name,
                            gates_unseen(judge->input, node->name)
                                    ?: gate_judge(judge->input, HELD_OTHER_MACHINE, node->name)
                                               .message));
}

static void judge_own(const Judge *judge, const Node *node) {
        const MrNodeHealth *health = gates_health(judge->input, node->name);
        const char *why = gate_judge(judge->input, HELD_STOP, node->name).message;

        if (why)
                add(judge->waits, mr_strf("%s must keep running: %s", node->name, why));
        if (health && health->interrupts && node->state == MR_NODE_RUNNING)
                add(judge->breaks, mr_strf("without %s, %s", node->name, health->interrupts));
}

static void judge_return(const Judge *judge, const Node *node) {
        const MrObservedNode *seen = mr_observed_node(judge->input->facts, node->name);
        const char *lasting = seen->cannot_start, *why = lasting ?: seen->wrong_permissions;

        if (why)
                add(lasting || node->is_held || judge->input->paused ? judge->breaks : judge->waits,
                    mr_strf("%s could not start again: %s", node->name, why));
}

/* The voters of one role form a quorum, which is judged once, for the first of them. */
static void judge_quorum(const Judge *judge, const Node *voter) {
        size_t total = 0, stopped = 0, elsewhere = 0, ready = 0;

        for (const Node *node = judge->nodes; node < judge->end; node++) {
                if (!node->workload->votes ||
                    !mr_streq(node->workload->role, voter->workload->role))
                        continue;
                if (node < voter)
                        return;
                total++;
                stopped += goes_down(judge, node);
                elsewhere += !is_here(judge, node);
                ready += !is_here(judge, node) && node->is_ready;
        }
        if (stopped > 0 && ready <= total / 2)
                add(elsewhere > total / 2 ? judge->waits : judge->breaks,
                    mr_strf("the quorum needs %zu of %zu voters, and would have %zu", total / 2 + 1,
                            total, ready));
}

/* Looks at the nodes that do the same work as this one. */
static void judge_peers(const Judge *judge, const Node *node) {
        size_t elsewhere = 0, ready = 0;
        const Node *twin = NULL;

        for (const Node *peer = judge->nodes; peer < judge->end; peer++) {
                if (has_data(peer) != has_data(node))
                        continue;
                elsewhere += !is_here(judge, peer);
                ready += !is_here(judge, peer) && peer->is_ready;
                if (peer > node && goes_down(judge, peer))
                        twin = peer;
        }
        if (ready == 0)
                add(elsewhere > 0 ? judge->waits : judge->breaks,
                    mr_strf("no node on another host can take over from %s", node->name));
        else if (twin && has_data(node))
                add(judge->breaks,
                    mr_strf("%s and %s may hold copies of the same data; 'millctl host maintain "
                            "%s' stops them only if the replicas allow it",
                            node->name, twin->name, judge->machine));
}

/* Between two restarts of a roll, all nodes are ready for a moment. */
static void judge_steps(const Judge *judge, const Plan *plan) {
        for (size_t i = 0; !judge->input->paused && !judge->input->unsaved && i < plan_size(plan);
             i++) {
                const Step *step = plan_at(plan, i);
                if (step->verb != MR_VERB_STOP && step->verb != MR_VERB_RESTART &&
                    !step->stops_node)
                        continue;
                const MrNodeFact *fact = mr_facts_node(judge->input->facts, step->node);
                if (!fact || mr_streq(fact->host, judge->machine) ||
                    gates_hold(judge->input, step->node) || pace_is_distant(step))
                        continue;
                add(judge->waits, mr_strf("%s is about to %s; see 'millctl plan'", step->node,
                                          step->stops_node ? "restart" : mr_verb_name(step->verb)));
                return;
        }
}

/* Returns `serves`. */
static bool judge_machine(const Judge *judge, const Plan *plan) {
        bool is_up = false, is_spread = false;

        for (const Node *node = judge->nodes; node < judge->end; node++) {
                if (is_here(judge, node) && node->state == MR_NODE_STOPPING)
                        add(judge->waits, mr_strf("%s is still stopping", node->name));
                if (goes_down(judge, node))
                        judge_return(judge, node);
                is_up |= goes_down(judge, node);
                is_spread |= node->machine && !is_here(judge, node);
        }
        if (is_up && !is_spread)
                add(judge->breaks, mr_strdup("all its nodes are on this host"));
        if (!is_up || !is_spread)
                return false;
        for (const Node *node = judge->nodes; node < judge->end; node++)
                if (!is_here(judge, node))
                        judge_other(judge, node);
        for (const Node *node = judge->nodes; node < judge->end; node++)
                if (node->workload->votes)
                        judge_quorum(judge, node);
        for (const Node *node = judge->nodes; node < judge->end; node++) {
                if (!goes_down(judge, node))
                        continue;
                judge_own(judge, node);
                if (has_data(node) || !node->workload->votes)
                        judge_peers(judge, node);
        }
        judge_steps(judge, plan);
        return true;
}

static Node node_of(const PlanInput *input, const MrWorkload *workload) {
        const MrNodeFact *fact = mr_facts_node(input->facts, workload->node);
        Node node = {.name = workload->node,
                     .machine = fact ? fact->host : NULL,
                     .workload = workload,
                     .is_ready = gate_is_open(input, HELD_OTHER_MACHINE, workload->node),
                     .state = gates_state(input, workload->node),
                     .is_held = gates_hold(input, workload->node)};
        const MrNodeWanted *wanted = mr_manifests_find_node(input->wanted, node.name);

        if (!node.machine && wanted)
                node.machine = wanted->machine;
        return node;
}

/* A node whose pool was deleted has no workload, but may still have data or a vote. */
static void judge_unwanted(const PlanInput *input, MrTree *all) {
        for (size_t i = 0; i < input->health->n; i++) {
                const char *node = input->health->items[i].node,
                           *why = gate_judge(input, HELD_REMOVAL, node).message;
                const MrNodeFact *fact = mr_facts_node(input->facts, node);
                if (why && !mr_manifests_find_node(input->wanted, node) && fact && fact->host &&
                    gates_is_up(fact->state))
                        add(mr_tree_need_list(mr_tree_need_map(all, fact->host), "waits"),
                            mr_strf("%s has left the spec, but %s", node, why));
        }
}

MrTree *machine_stops(const PlanInput *input, const MrParts *parts, const Plan *plan) {
        _cleanup_free_ Node *nodes = NULL;
        size_t n = 0, allocated = 0;
        MrTree *all = mr_tree_new_map();

        if (input->is_deleted)
                return all;
        for (size_t i = 0; i < mr_parts_size(parts); i++) {
                if (mr_parts_at(parts, i)->kind != MR_PART_WORKLOAD)
                        continue;
                MR_GROW(nodes, n, allocated);
                nodes[n++] = node_of(input, &mr_parts_at(parts, i)->workload);
        }
        for (size_t i = 0; i < n; i++) {
                if (!nodes[i].machine || mr_tree_get(all, nodes[i].machine))
                        continue;
                MrTree *entry = mr_tree_need_map(all, nodes[i].machine);
                Judge judge = {.input = input,
                               .nodes = nodes,
                               .end = nodes + n,
                               .machine = nodes[i].machine};
                judge.waits = mr_tree_need_list(entry, "waits");
                judge.breaks = mr_tree_need_list(entry, "breaks");
                mr_tree_set_bool(entry, "serves", judge_machine(&judge, plan));
        }
        judge_unwanted(input, all);
        return all;
}
