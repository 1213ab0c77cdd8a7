/* Plans the start of a node that is down, the repairs that a start needs, and what a held node does
 * at boot. */

#include "empty.h"
#include "gates.h"
#include "internal/effects.h"
#include "internal/frozen-text.h"
#include "internal/observed.h"
#include "order.h"
#include "reconcile/report/advice.h"
#include "sdk/adoption.h"
#include "str.h"

#define CLOCK_SLACK_SEC 300

/* Seconds until a node stopped by hand is started; 0: now. */
static int64_t grace_left(Order *order, const MrNodeFact *fact) {
        if (!fact || fact->state != MR_NODE_STOPPED || fact->since == 0 ||
            order_begins_anew(order, fact->node))
                return 0;
        int64_t left = fact->since + order->input->grace_sec - mr_facts_now(order->input->facts);
        /* A stop in the future means that a clock has jumped. */
        return left > 0 && left <= order->input->grace_sec + CLOCK_SLACK_SEC ? left : 0;
}

static const char *start_reason(Order *order, const MrNodeFact *fact, bool is_ours) {
        MrArena *arena = plan_arena(order->plan);

        if (fact && order_begins_anew(order, fact->node))
                return mr_arena_strf(arena, "its data was discarded: %s",
                                     order_discard_reason(order, fact->node));
        if (fact && fact->state == MR_NODE_FAILED && fact->message &&
            mr_starts_with(fact->message, FROZEN_FAILED))
                return mr_arena_strdup(arena, fact->message);
        if (fact && fact->state == MR_NODE_FAILED)
                return mr_arena_strf(arena, "it failed%s%s", fact->message ? ": " : "",
                                     fact->message ? fact->message : "");
        if (fact && fact->state == MR_NODE_STOPPED &&
            (is_ours || (gates_hold(order->input, fact->node) && fact->since > 0)))
                return "it is stopped";
        if (fact && fact->state == MR_NODE_STOPPED && fact->since > 0)
                return mr_arena_strf(arena, "it was stopped by hand; %s",
                                     advice_to_hold(arena, order->input->platform, fact->node));
        return "it does not run yet";
}

/* An adoption has stopped its foreign process. */
static bool is_just_taken(const Order *order, const char *node) {
        MrForeignFact foreign = mr_foreign_fact(order->input->facts, node);

        return foreign.state == MR_FOREIGN_TAKEN && !foreign.has_own;
}

static const char *start_of_all(const Order *order) {
        const MrEffects effects = mr_effects(order->input->parts);

        return effects.keeps_nodes_down ? NULL : effects.outage;
}

void order_add_start(Order *order, const MrNodeWanted *wanted) {
        const MrNodeFact *fact = mr_facts_node(order->input->facts, wanted->node);
        const Wait *hold = gates_held(order->input, order->plan, wanted->node),
                   *waits = gate_wait(order->input, order->plan, HELD_START, wanted->node) ?: gates_empty_start(order->input, order->plan, wanted) ?: empty_return_waits(order, wanted);
        const char *planned = wanted->placed ?: start_of_all(order);
        bool is_ours = empty_has_stopped(order, wanted) || is_just_taken(order, wanted->node);
        int64_t left = planned || is_ours ? 0 : grace_left(order, fact);

        waits = waits
                        ?: order_object_wait(
                                   order, wanted->pending
                                                  ?: gates_silent_disk(order->input, wanted->node));
        /* gates_keep_held() adds the hold. */
        if (!hold && !waits && left > 0) {
                waits = plan_waitf(order->plan, (Wait){WAIT_TIME, "StoppedByHand"},
                                   "stopped by hand, starts again in %lld s", (long long) left);
                plan_set_recheck(order->plan, left);
        }
        plan_add(order->plan,
                 (Step){
                         .verb = MR_VERB_START,
                         .ns = wanted->ns,
                         .node = wanted->node,
                         .role = wanted->role,
                         .subject = wanted->node,
                         .reason = planned ? planned : start_reason(order, fact, is_ours),
                         .follows_spec = !planned && (!fact || fact->state == MR_NODE_ABSENT),
                         .wait = waits,
                         .is_repair = fact && !planned &&
                                      (fact->state == MR_NODE_FAILED || fact->since > 0),
                         .begins_anew = order_begins_anew(order, wanted->node),
                 });
}

/* A retained node starts with the unit that it has; see sdk/retained.h. */
void order_start_retained(Order *order, const char *node) {
        const MrNodeFact *fact = mr_facts_node(order->input->facts, node);

        if (!gates_awaits_retained(order->input, node) || !fact->applied ||
            (fact->state != MR_NODE_STOPPED && fact->state != MR_NODE_FAILED))
                return;
        const MrManifest *found = order_object_of(order, node);
        if (found)
                order_add_start(
                        order,
                        &(MrNodeWanted){.node = found->node, .ns = found->ns, .role = fact->role});
}

/* For a step on the node of this object. */
static const MrManifest *manifest_beside(Order *order, const MrManifest *found, const char *kind,
                                         MrTree *take_body) {
        return plan_manifest(order->plan,
                             &(MrManifest){.kind = kind,
                                           .ns = found->ns,
                                           .name = found->node,
                                           .node = found->node,
                                           .machine = found->machine},
                             take_body);
}

static const MrManifest *permissions_of(Order *order, const MrManifest *found) {
        MrTree *body = mr_tree_new_map(), *names = mr_tree_need_list(body, "private_files");
        const MrManifest *file;

        for (size_t i = 0; (file = mr_manifests_at(order->input->wanted, i)); i++)
                if (file->is_private && mr_below(file->name, found->node))
                        mr_tree_append(names,
                                       mr_tree_new_string(mr_below(file->name, found->node)));
        return manifest_beside(order, found, MR_PERMISSIONS_KIND, body);
}

void order_add_repairs(Order *order) {
        const PlanInput *input = order->input;

        for (size_t i = 0; i < mr_manifests_nodes(input->wanted); i++) {
                const char *node = mr_manifests_node_at(input->wanted, i)->node,
                           *wrong = mr_observed_node(input->facts, node)->wrong_permissions;
                const MrManifest *found = wrong ? order_object_of(order, node) : NULL;
                if (!found)
                        continue;
                const MrManifest *manifest = permissions_of(order, found);
                plan_add(order->plan,
                         (Step){.verb = MR_VERB_UPDATE,
                                .manifest = manifest,
                                .ns = found->ns,
                                .node = node,
                                .subject = diff_subject(plan_arena(order->plan), manifest),
                                .reason = mr_arena_strdup(plan_arena(order->plan), wrong),
                                .is_repair = true});
        }
}

/* The object that says whether the node starts at boot, or NULL. */
static const MrManifest *unit_of(const Order *order, const char *node) {
        const MrManifest *found;

        for (size_t i = 0; (found = mr_manifests_at(order->input->found, i)); i++)
                if (mr_streq(found->node, node) && mr_tree_get(found->body, MR_ENABLED_KEY))
                        return found;
        return NULL;
}

static void add_boot(Order *order, const char *node) {
        const MrNodeState state = gates_state(order->input, node);
        const MrManifest *unit = unit_of(order, node);
        const bool runs = state == MR_NODE_RUNNING;

        if (!unit || (!runs && state != MR_NODE_STOPPED) ||
            mr_tree_get_bool(unit->body, MR_ENABLED_KEY, false) == runs)
                return;
        MrTree *body = mr_tree_new_map();
        mr_tree_set_bool(body, MR_ENABLED_KEY, runs);
        mr_tree_set_string(body, "class", mr_facts_node(order->input->facts, node)->role);
        plan_add(order->plan,
                 (Step){.verb = MR_VERB_UPDATE,
                        .manifest = manifest_beside(order, unit, MR_BOOT_KIND, body),
                        .ns = unit->ns,
                        .node = unit->node,
                        .subject = diff_subject(plan_arena(order->plan), unit),
                        .reason = runs ? "it is held and runs, so it starts at boot"
                                       : "it is held and stopped, so it stays down at boot"});
}

void order_add_boots(Order *order) {
        const MrPairs *holds = order->input->holds;

        for (size_t i = 0; holds && i < holds->n; i++)
                if (mr_manifests_find_node(order->input->wanted, holds->items[i].key) &&
                    mr_observed_node(order->input->facts, holds->items[i].key)->sets_boot)
                        add_boot(order, holds->items[i].key);
}
