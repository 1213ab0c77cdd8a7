/* A guard cannot tell which node a drain will take next. So a drain goes on only while every node
 * of the guard could restart. Each guard is judged alone: a machine may have a node of each, and
 * the first to stop may not return before the machine does. */

#include "drain.h"

#include "fact-list.h"
#include "gates.h"
#include "internal/certificates.h"
#include "internal/effects.h"
#include "internal/guards.h"
#include "internal/node-parts.h"
#include "model/drains.h"
#include "sdk/restart.h"
#include "str.h"

static const char *role_of(const MrParts *parts, const char *group) {
        PART_EACH (part, parts, MR_PART_WORKLOAD)
                if (mr_streq(part->workload.group, group))
                        return part->workload.role;
        return NULL;
}

/* A node that has left the spec counts for as long as it exists. */
static bool is_member(const MrParts *parts, const MrFacts *facts, const char *node,
                      const char *group) {
        const MrPart *part = mr_parts_find_workload(parts, node);
        const MrNodeFact *fact = mr_facts_node(facts, node);

        if (part)
                return mr_streq(part->workload.group, group);
        return fact && fact->state != MR_NODE_ABSENT && mr_streq(fact->role, role_of(parts, group));
}

/* A workload that its operand has not checked counts too, because it has no grant. */
static MrStrings members_of(const PlanInput *input, const MrGuard *guard, MrArena *arena) {
        const char *group = guard_whole_group(input->parts, guard);
        MrStrings all = {}, members = {};

        MR_EACH (health, *input->health)
                mr_strings_add(arena, &all, health->node);
        PART_EACH (part, input->parts, MR_PART_WORKLOAD)
                if (!gates_health(input, part->workload.node))
                        mr_strings_add(arena, &all, part->workload.node);
        MR_EACH (node, all)
                if (is_member(input->parts, input->facts, *node, group) &&
                    guard_takes(input->parts, input->facts, guard, *node))
                        mr_strings_add(arena, &members, *node);
        return members;
}

static bool is_awaited(const PlanInput *input, const char *node) {
        return !gate_is_open(input, HELD_OTHER_EXEMPTION, node);
}

/* A node that is not ready says more than the nodes that must keep running for it. */
static MrWait wait_of(const PlanInput *input, MrStrings members, MrArena *arena) {
        MrWait first = {};

        MR_EACH (node, members) {
                const MrWait wait = gate_judge(input, HELD_DRAIN, *node);
                if (wait.message && (!first.message || wait.gate < first.gate))
                        first = wait;
        }
        if (first.message)
                first.message = mr_arena_strf(arena, "%s %s: %s", first.subject,
                                              first.gate == MR_GATE_READY ? "is not ready"
                                                                          : "must keep running",
                                              first.message);
        return first;
}

static bool has_ephemeral_volume(const MrParts *parts, const char *node) {
        NODE_PART_EACH (part, parts, MR_PART_VOLUME, node)
                if (part->volume.is_ephemeral)
                        return true;
        return false;
}

/* Two unready nodes may each be free to stop, and yet not both. So beside another, a node is exempt
 * only if it is down and takes no needed data with it. */
static bool is_exempt(const PlanInput *input, const char *node, bool is_alone) {
        const MrNodeFact *fact = mr_facts_node(input->facts, node);

        if (!fact || !is_awaited(input, node) || !gate_is_open(input, HELD_REMOVAL, node))
                return false;
        /* A node that keeps exiting is starting for a part of the time. */
        const bool is_down = fact->state == MR_NODE_FAILED ||
                             (fact->state == MR_NODE_STARTING && fact->restarts > 0);
        if (is_alone)
                return is_down || fact->state == MR_NODE_RUNNING;
        return is_down && (gate_is_open(input, HELD_DISCARD, node) ||
                           !has_ephemeral_volume(input->parts, node));
}

static MrDrain verdict_of(const PlanInput *input, const MrGuard *guard, MrArena *arena) {
        const MrStrings members = members_of(input, guard, arena);
        MrDrain drain = {.wait = wait_of(input, members, arena)};
        size_t n_awaited = 0;

        MR_EACH (node, members)
                n_awaited += is_awaited(input, *node);
        /* Beside an open guard, an exempt node could go together with another. */
        MR_EACH (node, members)
                if (drain.wait.message && is_exempt(input, *node, n_awaited == 1))
                        mr_strings_add(arena, &drain.exempt, *node);
        return drain;
}

void drain_judge(MrParts *parts, const MrFacts *facts, const MrHealth *health) {
        const PlanInput input = {.facts = facts, .health = health, .parts = parts};
        MrDrain all = {};

        /* The platform cannot guard the nodes of another supervisor. */
        if (!drains_are_guarded(parts) || mr_has_effect(facts, parts, MR_EFFECT_FOREIGN_NODES))
                return;
        MR_EACH (one, *health) {
                const MrWait wait = gate_judge(&input, HELD_DRAIN, one->node);
                all.wait = wait.gate == MR_GATE_READY ? wait : all.wait;
        }
        drains_set(parts, GUARD_ALL_NODES, all);
        PART_EACH (part, parts, MR_PART_GUARD)
                drains_set(parts, part->guard.group,
                           verdict_of(&input, &part->guard, mr_parts_arena(parts)));
}

static bool do_all_run(const PlanInput *input) {
        for (size_t i = 0; i < mr_manifests_nodes(input->wanted); i++)
                if (gates_state(input, mr_manifests_node_at(input->wanted, i)->node) !=
                    MR_NODE_RUNNING)
                        return false;
        return true;
}

/* Such a step is routine. It is no change of the spec, and needs no event. That includes a guard
 * that is added to a running cluster. */
void drain_mark_steps(const PlanInput *input, Plan *plan) {
        const bool runs = do_all_run(input);

        for (size_t i = 0; i < plan_size(plan); i++) {
                Step *step = plan_step(plan, i);
                const char *waits =
                        step->verb == MR_VERB_UPDATE || (step->verb == MR_VERB_CREATE && runs)
                                ? drains_wait_at(input->wanted, step->manifest)
                                : NULL;
                if (!waits)
                        continue;
                step->is_of_drain = step->is_repair = step->is_memory = true;
                step->follows_spec = false;
                step->is_gated = !*waits;
                step->reason = *waits ? mr_arena_strf(plan_arena(plan), "drains wait: %s", waits)
                                      : "drains may go on";
        }
}

/* The guard whose step is dropped may be about to take over the nodes of one that goes. */
static void keep_others(Plan *plan, const char *kind) {
        for (size_t i = plan_size(plan); kind && i-- > 0;)
                if (plan_at(plan, i)->verb == MR_VERB_REMOVE && plan_at(plan, i)->manifest &&
                    mr_streq(plan_at(plan, i)->manifest->kind, kind))
                        plan_remove(plan, i);
}

void drain_await_views(const MrProbes *probes, const PlanInput *input, Plan *plan) {
        const char *kind = NULL;
        bool lacks_view = false;

        for (size_t i = 0; i < probes->n; i++)
                lacks_view |= !mr_facts_view(input->facts, probes->items[i].name);
        lacks_view &= do_all_run(input);
        for (size_t i = plan_size(plan); lacks_view && i-- > 0;)
                if (plan_at(plan, i)->is_of_drain && !plan_at(plan, i)->is_gated) {
                        kind = plan_at(plan, i)->manifest->kind;
                        plan_remove(plan, i);
                }
        keep_others(plan, kind);
}
