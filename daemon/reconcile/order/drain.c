/* A guard cannot tell which node a drain will take next. So a drain goes on only while every node
 * of the guard could restart. Each guard is judged alone: a machine may have a node of each, and
 * the first to stop may not return before the machine does. */

#include "drain.h"

#include "gates.h"
#include "internal/certificates.h"
#include "internal/effects.h"
#include "internal/guards.h"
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

static MrHealth members_of(MrParts *parts, const MrFacts *facts, const MrHealth *all,
                           const MrGuard *guard) {
        const char *group = guard_whole_group(parts, guard);
        MrHealth members = {mr_arena_new_array(mr_parts_arena(parts), MrNodeHealth, all->n + 1)};

        for (size_t i = 0; i < all->n; i++)
                if (all->items[i].node && is_member(parts, facts, all->items[i].node, group) &&
                    guard_takes(parts, facts, guard, all->items[i].node))
                        members.items[members.n++] = all->items[i];
        /* Without a whole plan, nothing would give a node its work back. */
        for (size_t i = 0; mr_facts_renews_only(facts) && i < members.n; i++)
                members.items[i].is_ready |= mr_streq(members.items[i].reason, MR_HEALTH_RESUMING);
        return members;
}

static bool is_awaited(const MrNodeHealth *health) {
        return !health->is_ready && !mr_streq(health->reason, MR_HEALTH_IMPAIRED);
}

static bool holds_drains(const MrNodeHealth *health) {
        return is_awaited(health) && !mr_streq(health->reason, MR_HEALTH_LAGGING);
}

static const char *waits_of(MrArena *arena, const MrHealth *members) {
        const char *waits = NULL;

        for (size_t i = 0; i < members->n; i++) {
                const MrNodeHealth *health = &members->items[i];
                if (holds_drains(health))
                        return mr_arena_strf(arena, "%s is not ready: %s", health->node,
                                             health->waits ?: "it is starting");
                if (!health->may_stop && !waits)
                        waits = mr_arena_strf(arena, "%s must keep running: %s", health->node,
                                              health->in_the_way ?: "the others need it");
        }
        return waits;
}

static bool has_ephemeral_volume(const MrParts *parts, const char *node) {
        PART_EACH (part, parts, MR_PART_VOLUME)
                if (part->volume.is_ephemeral && mr_streq(part->volume.node, node))
                        return true;
        return false;
}

/* Two unready nodes may each be free to stop, and yet not both. So beside another, a node is exempt
 * only if it is down and takes no needed data with it. */
static bool is_exempt(const MrParts *parts, const MrFacts *facts, const MrNodeHealth *health,
                      bool is_alone) {
        const MrNodeFact *fact = mr_facts_node(facts, health->node);

        if (!fact || !is_awaited(health) || !health->may_stop)
                return false;
        /* A node that keeps exiting is starting for a part of the time. */
        const bool is_down = fact->state == MR_NODE_FAILED ||
                             (fact->state == MR_NODE_STARTING && fact->restarts > 0);
        if (is_alone)
                return is_down || fact->state == MR_NODE_RUNNING;
        return is_down && (health->may_lose_data || !has_ephemeral_volume(parts, health->node));
}

static MrDrain verdict_of(MrParts *parts, const MrFacts *facts, MrHealth members) {
        MrDrain drain = {.waits = waits_of(mr_parts_arena(parts), &members)};
        size_t n_awaited = 0;

        for (size_t i = 0; i < members.n; i++)
                n_awaited += is_awaited(&members.items[i]);
        /* Beside an open guard, an exempt node could go together with another. */
        for (size_t i = 0; drain.waits && i < members.n; i++)
                if (is_exempt(parts, facts, &members.items[i], n_awaited == 1))
                        mr_strings_add(mr_parts_arena(parts), &drain.exempt, members.items[i].node);
        return drain;
}

void drain_judge(MrParts *parts, const MrFacts *facts, const MrHealth *health) {
        /* The platform cannot guard the nodes of another supervisor. */
        if (!drains_are_guarded(parts) || mr_has_effect(facts, parts, MR_EFFECT_FOREIGN_NODES))
                return;
        MrDrain all = {};
        for (size_t i = 0; i < health->n; i++)
                if (health->items[i].node && holds_drains(&health->items[i]))
                        all.waits = "a node is not ready";
        drains_set(parts, GUARD_ALL_NODES, all);
        PART_EACH (part, parts, MR_PART_GUARD)
                drains_set(
                        parts, part->guard.group,
                        verdict_of(parts, facts, members_of(parts, facts, health, &part->guard)));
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
