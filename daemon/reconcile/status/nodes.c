#include "nodes.h"

#include "internal/node-parts.h"
#include "model/facts-unready.h"
#include "reconcile/readiness.h"
#include "sdk/str.h"

#define QUICK_SEC 30

static void add(NodeStates *nodes, const Desire *desire, const MrFacts *facts, const char *name,
                const char *group) {
        const MrNodeFact *fact = mr_facts_node(facts, name) ?: &(MrNodeFact){};
        const MrNodeHealth *health = desire_health_of(desire, name);
        const bool is_ready = desire_node_is_ready(desire, facts, name),
                   has_lasted = fact->since > 0 && mr_facts_now(facts) - fact->since >= QUICK_SEC;
        const char *message;
        const MrNodeState state = facts_node_shown(facts, name, &message);
        MrArena *arena = nodes->arena;

        nodes->items[nodes->n_all++] = (NodeState){
                .name = mr_arena_strdup(arena, name),
                .group = mr_arena_strdup(arena, group),
                .state = state,
                .message = mr_arena_strdup(arena, message),
                .where = mr_arena_strdup(arena, fact->where),
                .address = mr_arena_strdup(arena, fact->address),
                .since = fact->since,
                .restarts = fact->restarts,
                .objection = mr_arena_strdup(arena, desire_why_unready(desire, name)),
                .is_ready = is_ready,
                .is_late = !is_ready && (has_lasted || facts_node_unready(facts, name)),
                .leads = health && health->leads,
        };
}

NodeStates *node_states_new(const Desire *desire, const MrFacts *facts) {
        const size_t n = mr_manifests_nodes(desire->wanted);
        MrArena *arena = mr_arena_new();
        NodeStates *nodes = mr_arena_new_array(arena, NodeStates, 1);

        *nodes = (NodeStates){mr_arena_new_array(arena, NodeState, n + desire->health.n), n,
                              .arena = arena};
        for (size_t i = 0; i < n; i++) {
                const MrNodeWanted *wanted = mr_manifests_node_at(desire->wanted, i);
                add(nodes, desire, facts, wanted->node, wanted->group);
        }
        MR_EACH (health, desire->health)
                if (mr_facts_node(facts, health->node) && !node_states_find(nodes, health->node))
                        add(nodes, desire, facts, health->node, NULL);
        MR_EACH (node, *nodes)
                NODE_PART_EACH (part, desire->parts, MR_PART_WORKLOAD, node->name)
                        node->votes |= part->workload.votes;
        return nodes;
}

NodeStates *node_states_free(NodeStates *nodes) {
        if (nodes)
                mr_arena_free(nodes->arena);
        return NULL;
}

const NodeState *node_states_find(const NodeStates *nodes, const char *name) {
        MR_EACH (node, *nodes)
                if (mr_streq(node->name, name))
                        return node;
        return NULL;
}

size_t node_states_ready(const NodeStates *nodes) {
        size_t n = 0;

        MR_EACH (node, *nodes)
                n += node->is_ready;
        return n;
}

size_t node_states_in(const NodeStates *nodes, MrNodeState state) {
        size_t n = 0;

        MR_EACH (node, *nodes)
                n += node->state == state;
        return n;
}
