#include "naming.h"

#include "claim-fact.h"
#include "gates.h"
#include "reconcile/loaded.h"
#include "reconcile/secrets/request.h"
#include "records.h"
#include "renew.h"
#include "sdk/restart.h"
#include "str.h"

static const MrManifest *certificate_of(const PlanInput *input, const char *node) {
        const MrNodeWanted *wanted = node ? mr_manifests_find_node(input->wanted, node) : NULL;

        return wanted ? mr_manifests_find(input->wanted, "Secret", wanted->ns, node) : NULL;
}

static const MrTree *mark_of(const PlanInput *input, const char *node, const char *mark) {
        const MrManifest *secret = certificate_of(input, node);

        return secret ? mr_tree_get(secret->body, mark) : NULL;
}

const Wait *naming_waits(const PlanInput *input, Plan *plan, const char *node) {
        const char *name = mr_tree_string(mark_of(input, node, AWAITS_NAME));

        if (!name)
                return NULL;
        return plan_waitf(plan, (Wait){WAIT_DEPENDENCY, WAIT_NAME, node},
                          "its certificate lacks the name %s, and the next one is pending (%s)%s",
                          name, certificate_of(input, node)->pending,
                          mark_of(input, node, HAS_FORMER_NAME)
                                  ? "; to let its other changes go first, take the name back"
                                  : "");
}

const Wait *naming_restart_waits(const PlanInput *input, Plan *plan, const char *node) {
        bool is_asked = (input->restarts && mr_pairs_get(input->restarts, node)) ||
                        mr_parts_restart_reason(input->parts, node);

        return is_asked && mark_of(input, node, HAS_FORMER_NAME) ? NULL
                                                                 : naming_waits(input, plan, node);
}

/* A crash or a reboot does not begin a move. But a node that is down does not wait for a roll,
 * because the roll would wait for it. */
static bool serves_meanwhile(const Order *order, const MrNodeWanted *wanted) {
        const PlanInput *input = order->input;

        return gates_is_up(gates_state(input, wanted->node)) ||
               (wanted->leaves && order_has_data(order, wanted->node) &&
                mark_of(input, wanted->node, AWAITS_ISSUER) &&
                !mark_of(input, wanted->node, AWAITS_PEERS));
}

const Wait *naming_leave_waits(const Order *order, const MrNodeWanted *wanted) {
        const PlanInput *input = order->input;
        const MrManifest *secret = certificate_of(input, wanted->node);

        if (!secret || !secret->pending || !serves_meanwhile(order, wanted))
                return NULL;
        if (!wanted->leaves)
                return naming_waits(input, order->plan, wanted->node);
        return plan_waitf(order->plan, (Wait){WAIT_DEPENDENCY, WAIT_NAME, wanted->node},
                          "its certificate for the new host is pending (%s)", secret->pending);
}

/* A node that starts under its former name gets the time for that, like any other. */
bool naming_excuses(const PlanInput *input, const char *node) {
        const MrNodeState state = gates_state(input, node);

        if (!mark_of(input, node, AWAITS_NAME))
                return state == MR_NODE_ABSENT && mark_of(input, node, AWAITS_ISSUER);
        if (mark_of(input, node, HAS_FORMER_NAME))
                return gates_has_reason(input, node, MR_HEALTH_READDRESSED);
        return !gates_is_up(state) && state != MR_NODE_UNKNOWN;
}

bool naming_needs_roll(const PlanInput *input, const char *node) {
        return naming_strands(input, node) && mark_of(input, node, AWAITS_PEERS);
}

bool naming_strands(const PlanInput *input, const char *node) {
        return mark_of(input, node, AWAITS_NAME) && !mark_of(input, node, HAS_FORMER_NAME);
}

bool naming_lacks_any(const PlanInput *input, const char *node) {
        return mark_of(input, node, LACKS_ANY_NAME);
}

static bool is_other_certificate(const PlanInput *input, const MrManifest *file) {
        PART_EACH (part, input->parts, MR_PART_FILE)
                if (mr_streq(mr_below(file->name, part->file.node), part->file.name))
                        return file->expires && !loaded_refers_to(&part->file, file->node, NULL);
        return false;
}

/* A start without data needs the new configuration, which prepares the storage. */
static bool starts_as_before(const Order *order, const Step *step) {
        return mark_of(order->input, step->node, HAS_FORMER_NAME) && !step->begins_anew &&
               !mr_record_get(order->input->facts, MR_RECORD_RENEW, step->ns, step->node);
}

static bool must_wait(const Order *order, const Step *step) {
        const PlanInput *input = order->input;
        const MrManifest *object = step->manifest;
        const bool has_former = mark_of(input, step->node, HAS_FORMER_NAME);

        if (!object)
                return step->verb == MR_VERB_START && !starts_as_before(order, step);
        if (step->is_gated && renew_has_made(input, step))
                return false;
        if (object->carrier != MR_CARRIER_PLATFORM || step->is_of_drain ||
            mr_claim_fact(input->facts, object->name).is_seen)
                return false;
        if (step->verb == MR_VERB_REMOVE)
                return has_former && !mr_manifests_find_node(input->wanted, step->node)->leaves;
        /* A new way takes nothing from clients, unless it replaces one in the node's turn. */
        if (object->is_way && step->verb == MR_VERB_CREATE)
                return step->is_gated;
        return !has_former || !is_other_certificate(input, object);
}

/* The Secret with a user's certificate may arrive before the spec with its new names. */
static void keep_certificate(Order *order, const MrFile *file) {
        const Loading loading = renew_loading(order->input, order->plan);

        for (size_t i = 0; i < plan_size(order->plan); i++) {
                const Step *step = plan_at(order->plan, i);
                const char *name =
                        step->manifest && !step->is_gated && renew_has_file(step->manifest, file)
                                ? renewal_loses_name(&loading, file)
                                : NULL;
                if (name)
                        plan_hold_step(order->plan, i,
                                       plan_waitf(order->plan,
                                                  (Wait){WAIT_DEPENDENCY, WAIT_NAME, file->node},
                                                  "%s advertises %s, which the new certificate "
                                                  "lacks; add that name, advertise another, or "
                                                  "request a restart to load it anyway",
                                                  file->node, name));
        }
}

void naming_hold_steps(Order *order) {
        if (order->input->parts)
                PART_EACH (part, order->input->parts, MR_PART_FILE)
                        if (part->file.shows == MR_SHOWS_CERTIFICATE &&
                            gates_state(order->input, part->file.node) == MR_NODE_RUNNING)
                                keep_certificate(order, &part->file);
        for (size_t i = 0; !order->input->is_deleted && i < plan_size(order->plan); i++) {
                const Step *step = plan_at(order->plan, i);
                if (mark_of(order->input, step->node, AWAITS_NAME) && !step_wait(step, WAIT_NAME) &&
                    must_wait(order, step))
                        plan_hold_step(order->plan, i,
                                       naming_waits(order->input, order->plan, step->node));
        }
}
