#pragma once

/* What one pass saw of a cluster's nodes. It owns its texts, so it outlasts the pass. */

#include "reconcile/desire.h"
#include "sdk/fact-list.h"

typedef struct NodeState {
        const char *name, *group;
        /* As in MrNodeFact, but see facts_node_shown(). */
        MrNodeState state;
        const char *message, *where, *address;
        int64_t since, restarts;

        const char *objection; /* why its operand does not call it ready; may be NULL */
        bool is_ready;
        bool is_late; /* it is not ready, and that is no longer a quick restart */
        bool votes, leads;
} NodeState;

typedef struct NodeStates {
        NodeState *items;
        size_t n;     /* the nodes of the spec */
        size_t n_all; /* with those that exist outside the spec, which follow; see sdk/retained.h */
        MrArena *arena;
} NodeStates;

NodeStates *node_states_new(const Desire *desire, const MrFacts *facts);
NodeStates *node_states_free(NodeStates *nodes);

/* These look only at the nodes of the spec. */
const NodeState *node_states_find(const NodeStates *nodes, const char *name);
size_t node_states_ready(const NodeStates *nodes);
size_t node_states_in(const NodeStates *nodes, MrNodeState state);
