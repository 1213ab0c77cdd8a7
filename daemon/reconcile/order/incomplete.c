#include "incomplete.h"

#include "gates.h"
#include "internal/observed.h"
#include "model/manifests.h"
#include "str.h"

const Wait *incomplete_input(const Order *order, const MrNodeWanted *wanted) {
        const char *lack = manifests_lack(order->input->wanted, wanted->node);

        return lack ? order_object_wait(order, lack) : NULL;
}

/* With a fingerprint, a running node either needs no restart or has its place in the roll. */
const Wait *incomplete_waits(const Order *order, const MrNodeWanted *wanted) {
        const MrNodeState state = gates_state(order->input, wanted->node);

        if (!wanted->fingerprint && state != MR_NODE_ABSENT)
                return order_object_wait(order, wanted->pending);
        return gates_is_up(state) ? NULL : incomplete_input(order, wanted);
}

/* Claims and software may be what the node waits for. */
static bool is_read_at_start(const MrManifest *object) {
        return object->carrier == MR_CARRIER_PLATFORM && !object->is_way &&
               (object->is_file || object->is_secret || mr_streq(object->name, object->node));
}

bool incomplete_needs_rest(const MrManifest *object) {
        return is_read_at_start(object) && !object->reloads && !object->expires &&
               (!object->is_secret || mr_starts_with(object->name, object->node));
}

const Wait *incomplete_change_waits(const Order *order, const Change *change) {
        const MrNodeWanted *wanted = mr_manifests_find_node(order->input->wanted, change->node);
        const bool is_up = gates_is_up(gates_state(order->input, change->node));
        const MrManifest *object = change->wanted;

        if (object->is_way)
                return is_up ? incomplete_waits(order, wanted) : NULL;
        if (!is_read_at_start(object))
                return NULL;
        if (object->pending)
                return incomplete_input(order, wanted);
        /* These files do not depend on the others. For those of a running node, see renew.h. */
        if (object->reloads || (object->expires && !is_up))
                return NULL;
        return incomplete_waits(order, wanted);
}

static bool waits_to_restart(const Order *order, const MrNodeWanted *wanted) {
        for (size_t i = 0; i < plan_size(order->plan); i++) {
                const Step *step = plan_at(order->plan, i);
                if (step->verb == MR_VERB_RESTART && mr_streq(step->node, wanted->node))
                        return step->waits;
        }
        return incomplete_waits(order, wanted);
}

/* Why a part of the object cannot wait for the rest, or NULL. */
static const char *reason_to_mend(const Order *order, const MrManifest *object) {
        const PlanInput *input = order->input;
        const MrNodeWanted *node = mr_manifests_find_node(input->wanted, object->node);

        if (object->is_secret)
                return NULL;
        /* Releases up to 0.5 wrote new ports into the files of running nodes, whose readiness check
         * read them. Such nodes serve no new client, and their roll would wait for them. */
        if (mr_node_fails_check(input->facts, object->node) && waits_to_restart(order, node) &&
            !mr_streq(node->fingerprint, mr_facts_node(input->facts, node->node)->fingerprint))
                return "its readiness check may name ports of its next process";
        return NULL;
}

void incomplete_mend_files(Order *order) {
        const PlanInput *input = order->input;
        const MrManifest *object;

        if (!input->platform || !input->platform->join)
                return;
        for (size_t i = 0; (object = mr_manifests_at(input->wanted, i)); i++) {
                const char *reason = object->node && is_read_at_start(object)
                                             ? reason_to_mend(order, object)
                                             : NULL;
                const MrManifest *found = reason ? mr_manifests_find(input->found, object->kind,
                                                                     object->ns, object->name)
                                                 : NULL;
                _cleanup_(mr_tree_freep) MrTree *body =
                        found ? input->platform->join(object, found) : NULL;
                if (body && !mr_tree_equal(body, found->body))
                        order_add_change(
                                order,
                                &(Change){.verb = MR_VERB_UPDATE,
                                          .wanted = plan_manifest(order->plan, object, TAKE(body)),
                                          .node = object->node,
                                          .subject = diff_subject(plan_arena(order->plan), object),
                                          .reason = reason},
                                NULL, false);
        }
}
