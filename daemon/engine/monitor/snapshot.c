/* Keeps what the last pass saw of each node: its state for decisions, and a tree for describe and
 * metrics. */

#include "base/clock.h"
#include "environment.h"
#include "internal/effects.h"
#include "internal/node-parts.h"
#include "internal/peers.h"
#include "internal/sharing.h"
#include "model/facts-unready.h"
#include "private.h"
#include "reconcile/readiness.h"
#include "sdk/adoption.h"

static void add_ports(MrTree *node, const Desire *desire, const char *name) {
        NODE_PART_EACH (part, desire->parts, MR_PART_ENDPOINT, name) {
                const MrAddress *address =
                        mr_manifests_find_address(desire->wanted, name, part->endpoint.name);
                if (address)
                        mr_tree_set_int(mr_tree_need_map(node, "ports"), part->endpoint.name,
                                        address->port);
        }
}

static void add_storage(MrTree *node, const Desire *desire, const char *name) {
        NODE_PART_EACH (part, desire->parts, MR_PART_VOLUME, name) {
                MrTree *entry =
                        mr_tree_append(mr_tree_need_list(node, "storage"), mr_tree_new_map());
                mr_tree_set_string(entry, "claim", part->volume.claim);
                mr_tree_set_int(entry, "size", (int64_t) part->volume.size);
                mr_tree_set_bool(entry, "ephemeral", part->volume.is_ephemeral);
                mr_tree_set_bool(entry, "deleteClaim", part->volume.delete_claim);
        }
}

/* What `millctl describe` shows of one node. */
static void add_node(MrTree *list, const Desire *desire, const MrNodeWanted *wanted,
                     const MrFacts *facts) {
        MrTree *node = mr_tree_append(list, mr_tree_new_map());
        const MrNodeHealth *health = desire_health_of(desire, wanted->node);
        const MrNodeFact *fact = mr_facts_node(facts, wanted->node);
        const char *message;
        const MrNodeState state = facts_node_shown(facts, wanted->node, &message);

        mr_tree_set_string(node, "name", wanted->node);
        mr_tree_set_string(node, "group", wanted->group);
        mr_tree_set_string(node, "role", wanted->role);
        mr_tree_set_string(node, "host", wanted->machine);
        mr_tree_set_string(node, "state", mr_node_state_name(state));
        mr_tree_set_bool(node, "ready", desire_node_is_ready(desire, facts, wanted->node));
        mr_tree_set_string(node, "waits", desire_why_unready(desire, wanted->node));
        mr_tree_set_string(node, "interrupts", health ? health->interrupts : NULL);
        if (mr_effects(desire->parts).keeps_nodes_down)
                mr_tree_set_bool(node, "staysDown", true);
        if (health && health->leads)
                mr_tree_set_bool(node, "leads", true);
        if (fact) {
                mr_tree_set_string(node, "unit", fact->where);
                mr_tree_set_string(node, "address", fact->address);
                mr_tree_set_string(node, "message", message);
                mr_tree_set_int(node, "since", state == fact->state ? fact->since : 0);
                mr_tree_set_int(node, "restarts", fact->restarts);
                mr_tree_set_int(node, "pid", fact->pid);
        }
        if (mr_foreign_fact(facts, wanted->node).state != MR_FOREIGN_NONE)
                mr_tree_set_string(node, "runBy",
                                   mr_node_is_foreign(facts, wanted->node) ? "its old supervisor"
                                                                           : "millrace");
        add_ports(node, desire, wanted->node);
        add_storage(node, desire, wanted->node);
}

/* Nodes that exist although the spec does not have them; see sdk/retained.h. */
static void add_unspecified(MrTree *tree, const Desire *desire, const MrFacts *facts) {
        for (size_t i = 0; i < desire->health.n; i++) {
                const char *name = desire->health.items[i].node;
                const MrNodeFact *fact = mr_facts_node(facts, name);
                if (fact && !mr_manifests_find_node(desire->wanted, name))
                        add_node(mr_tree_need_list(tree, "unspecified"), desire,
                                 &(MrNodeWanted){.node = name,
                                                 .group = "not in the spec",
                                                 .role = fact->role,
                                                 .machine = fact->host},
                                 facts);
        }
}

static void add_duties(MrTree *nodes, const Desire *desire) {
        for (size_t i = 0; i < mr_parts_size(desire->parts); i++) {
                const MrPart *part = mr_parts_at(desire->parts, i);
                MrTree *node = part->kind == MR_PART_WORKLOAD
                                       ? mr_tree_element(nodes, "name", part->workload.node)
                                       : NULL;
                if (!node)
                        continue;
                if (part->workload.votes)
                        mr_tree_set_bool(node, "votes", true);
                for (size_t k = 0; k < part->workload.duties.n; k++)
                        mr_tree_append(mr_tree_need_list(node, "duties"),
                                       mr_tree_new_string(part->workload.duties.items[k]));
        }
}

/* What the loss of one machine would break, or NULL. The caller frees it. */
static char *risk_of(const Desire *desire, const MrFacts *facts) {
        for (size_t i = 0; i < mr_manifests_warnings(desire->wanted); i++) {
                const char *reason, *message;
                mr_manifests_warning_at(desire->wanted, i, &reason, &message);
                if (mr_streq(reason, MR_SHARED_HOST))
                        return mr_strdup(message);
        }
        for (size_t i = 0; i < mr_manifests_nodes(desire->wanted); i++) {
                const char *node = mr_manifests_node_at(desire->wanted, i)->node;
                if (!desire_node_is_ready(desire, facts, node))
                        return mr_strf(MR_HOST_RISK "%s is not ready", node);
        }
        for (size_t i = 0; i < desire->health.n; i++) {
                const MrNodeHealth *health = &desire->health.items[i];
                const MrWait *data = mr_waiting(desire->parts, MR_GATE_DISCARD, health->node);
                const char *why =
                        data ? data->message
                             : desire_wait(desire, facts, HELD_STOP, health->node).message;
                if (why && mr_manifests_find_node(desire->wanted, health->node))
                        return mr_strf(MR_HOST_RISK "without %s, %s", health->node, why);
        }
        return NULL;
}

static void add_placement(MrTree *tree, const Desire *desire, const MrFacts *facts) {
        const MrStrings *hints = mr_manifests_hints(desire->wanted);

        if (!mr_environment(facts)->machines || mr_manifests_nodes(desire->wanted) == 0 ||
            mr_effects(desire->parts).keeps_nodes_down)
                return;
        _cleanup_free_ char *risk = risk_of(desire, facts);
        mr_tree_set_string(tree, "survival", risk ? risk : "it survives the loss of any one host");
        for (size_t i = 0; i < hints->n; i++)
                mr_tree_append(mr_tree_need_list(tree, "hints"),
                               mr_tree_new_string(hints->items[i]));
}

static void note_blocking(Probing *state, const Desire *desire) {
        DesireWarning warning;

        mr_tree_free(state->blocking);
        state->blocking = mr_tree_new_map();
        for (size_t i = 0; desire_warning_at(desire, i, &warning); i++)
                if (warning.blocks)
                        mr_tree_set_bool(state->blocking, warning.reason, true);
}

const MrTree *monitor_blocking(const Tracked *tracked) {
        return tracked->probing ? tracked->probing->blocking : NULL;
}

/* The messages of a node that recovers or catches up differ at each probe, for many minutes. */
static bool are_same(const NodeStates *these, const NodeStates *those, bool with_messages) {
        if (!those || these->n != those->n || these->n_all != those->n_all)
                return false;
        for (size_t i = 0; i < these->n_all; i++) {
                const NodeState *a = &these->items[i], *b = &those->items[i];
                if (!mr_streq(a->name, b->name) || a->state != b->state ||
                    a->is_ready != b->is_ready || a->leads != b->leads || a->since != b->since ||
                    !mr_streq(a->address, b->address))
                        return false;
                if (with_messages &&
                    (!mr_streq(a->message, b->message) || !mr_streq(a->objection, b->objection) ||
                     a->restarts != b->restarts))
                        return false;
        }
        return true;
}

static void note_nodes(Monitor *monitor, Tracked *tracked, NodeStates *take_nodes) {
        monitor_emit_revivals(monitor, tracked, take_nodes);
        if (!are_same(take_nodes, tracked->nodes, true))
                tracked->probing->changed_usec = now_usec();
        if (!are_same(take_nodes, tracked->nodes, false))
                tracked->probing->state_usec = now_usec();
        node_states_free(tracked->nodes);
        tracked->nodes = take_nodes;
}

void monitor_snapshot(Monitor *monitor, Tracked *tracked, const Desire *desire,
                      const MrFacts *facts) {
        MrTree *tree = mr_tree_new_map(), *nodes = mr_tree_need_list(tree, "nodes");

        for (size_t i = 0; i < mr_manifests_nodes(desire->wanted); i++)
                add_node(nodes, desire, mr_manifests_node_at(desire->wanted, i), facts);
        note_blocking(tracked->probing, desire);
        add_duties(nodes, desire);
        add_unspecified(tree, desire, facts);
        add_placement(tree, desire, facts);
        if (mr_manifests_admitted(desire->wanted)->n > 0)
                mr_tree_set(tree, "admits", mr_pairs_tree(mr_manifests_admitted(desire->wanted)));
        if (mr_parts_shared(desire->parts)->privileged)
                mr_tree_set(tree, MR_PRIVILEGED_KEY,
                            mr_tree_copy(mr_parts_shared(desire->parts)->privileged));
        note_nodes(monitor, tracked, node_states_new(desire, facts));
        mr_tree_free(tracked->snapshot);
        tracked->snapshot = tree;
}
