/* The two ways back to the other operator: on request, and when it starts pods by itself. */

#include "model/manifests.h"
#include "private.h"
#include "reconcile/order/gates.h"
#include "sdk/alias.h"

#define NODES_STOP "all nodes stop, and lose any ephemeral data"
#define GOES_BACK "the cluster goes back to " MR_FOREIGN_OPERATOR

static const MrManifest *next_own(const Transfer *transfer, size_t *cursor) {
        return manifests_next_of(transfer->observed, transfer->out->owner, cursor);
}

const char *transfer_back_waits(const Transfer *transfer, MrParts *parts) {
        if (transfer_records(transfer, MR_HAND_BACK_PROCEDURE))
                return NULL;
        if (transfer->record && !transfer->is_foreign &&
            !transfer_records(transfer, MR_TAKE_OVER_PROCEDURE))
                return "status.procedure must end first";
        if (!transfer->own_node)
                return NULL;
        /* The request alone stops no node: it may be left in a file from an earlier hand-back. */
        const char *loss = transfer_is_reversible(transfer->resource) ? NODES_STOP
                                                                      : NODES_STOP
                                   "; " MR_FOREIGN_OPERATOR
                                   " may be unable to start them, because it has not run the "
                                   "cluster with today's version, features, CA keys and volumes";
        return mr_approval_wait(parts, transfer->facts,
                                (MrApproval){"HandBack", transfer->resource->name, .loss = loss});
}

/* It would keep the node's name, and lacks the ports of the other operator's pod. */
static bool is_alias(const MrManifest *found) {
        return mr_streq(found->kind, "EndpointSlice") ||
               (found->is_way && mr_ends_with(found->name, MR_ALIAS_SUFFIX));
}

/* A pod that waits to read a claim keeps the volume attached to its machine. */
static bool is_in_the_way(const MrManifest *found) {
        return found->lingers || is_alias(found) ||
               mr_matches(found->kind, "Pod|" MR_FOREIGN_BINDING);
}

static bool has_stopped(const Transfer *transfer) {
        const MrManifest *found;

        for (size_t i = 0; (found = next_own(transfer, &i));)
                if (is_in_the_way(found))
                        return false;
        return !transfer->own_node;
}

static int start_order(const Transfer *transfer, const MrManifest *found) {
        const MrNodeFact *fact = found->node ? mr_facts_node(transfer->facts, found->node) : NULL;

        return fact ? fact->order : 0;
}

/* A node needs those that start before it, and their names, to shut down cleanly. */
static const char *who_ends_first(const Transfer *transfer, const MrManifest *found) {
        const MrManifest *other;

        for (size_t i = 0; found->lingers && (other = next_own(transfer, &i));)
                if (other->lingers && start_order(transfer, other) > start_order(transfer, found))
                        return other->node;
        return is_alias(found) ? transfer->own_node : NULL;
}

static void stop(Transfer *transfer) {
        const Wait *waits = transfer_enter(transfer, &hand_back_work, HAND_BACK_STOPPING,
                                           GOES_BACK " once its nodes have stopped");
        const MrManifest *found;

        for (size_t i = 0; (found = next_own(transfer, &i));) {
                if (!is_in_the_way(found))
                        continue;
                const char *first = waits ? NULL : who_ends_first(transfer, found);
                transfer_remove(transfer, found, GOES_BACK,
                                first ? gates_after(transfer->out->plan, first, "ends") : waits);
        }
}

/* Returns false if there is nothing to return. The first foreign service makes the cluster foreign,
 * so this is the last status that millrace writes. */
static bool return_services(Transfer *transfer) {
        const MrManifest *found;

        for (size_t i = 0; !transfer->is_foreign && (found = next_own(transfer, &i));) {
                if (!found->is_way)
                        continue;
                const Wait *waits = transfer_enter(transfer, &hand_back_work, HAND_BACK_RETURNING,
                                                   "its nodes have stopped, and " GOES_BACK);
                transfer_add(transfer, (Step){MR_VERB_UPDATE, .reason = GOES_BACK, .wait = waits},
                             *found, MR_TRANSFER_RETURN);
        }
        return plan_size(transfer->out->plan) > 0;
}

void transfer_back(Transfer *transfer) {
        Desire *out = transfer->out;

        if (transfer_back_waits(transfer, out->parts))
                return transfer_watch_other(transfer);
        if (!has_stopped(transfer))
                return stop(transfer);
        if (return_services(transfer))
                return;
        out->state = (DesireState){"HandedBack",
                                   "millrace has handed it back; start " MR_FOREIGN_OPERATOR
                                   "'s operator"};
        if (transfer_is_reversible(transfer->resource))
                mr_strings_add(out->arena, &out->answered, MR_REVERSIBLE_ANNOTATION);
}

/* The other operator's pod has the name of its node, and mounts the same claim. */
static void give_way(Transfer *transfer) {
        const MrManifest *found;

        for (size_t i = 0; (found = next_own(transfer, &i));)
                if (found->lingers && found->node &&
                    mr_strings_has(&transfer->foreign.pods, found->node))
                        transfer_remove(transfer, found,
                                        "the other operator has started a pod for this node", NULL);
}

void transfer_watch_other(Transfer *transfer) {
        bool is_reversible = transfer_is_reversible(transfer->resource);

        if (!transfer->own_node && !(is_reversible && transfer->foreign.pods.n > 0))
                return;
        mr_waitf(transfer->out->parts, (MrWait){MR_GATE_SPEC, .reason = "TwoOperators"},
                 MR_FOREIGN_OPERATOR
                 " acts on this cluster too, and millrace %s; stop " MR_FOREIGN_OPERATOR
                 "'s operator and take the cluster over again, or hand it back with the "
                 "annotation " MR_TAKE_OVER_ANNOTATION "=" MR_TAKE_OVER_UNDO,
                 is_reversible ? "gives up each node that " MR_FOREIGN_OPERATOR " starts"
                               : "changes nothing, so two processes may use one volume");
        if (is_reversible)
                give_way(transfer);
}
