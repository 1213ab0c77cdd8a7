/* Changes the size of an ensemble by one member at a time, with a roll of the others. A majority of
 * N and a majority of N + 1 share a member, so the two server lists never elect two leaders. The
 * next step begins when every member has restarted with the new list and serves.
 *
 * A step is between `base` and `base` + 1 members. The first `base` stay, and the last one joins or
 * leaves. Each pass derives the phase from the members' settings, so a step can resume or reverse
 * at any point. */

#include "zookeeper.h"

#include <inttypes.h>

#include "claim.h"
#include "internal/assumed.h"
#include "plugins/common/nodes/cluster.h"
#include "sdk/loss.h"

#define REASON "ZooKeeperScaling"

/* The members that stay. */
typedef struct Others {
        bool has_short_list, has_long_list;
        bool has_leader;
        const char *unready; /* one that does not serve, or NULL */
        /* Some serve with the long list. The rest run with the short one and find no leader. */
        bool is_split;
} Others;

static const MrNodeFact *fact_of(const Ensemble *ensemble, int64_t i) {
        return mr_facts_node(ensemble->facts, ensemble_node(ensemble, i));
}

/* Unknown unless the member runs. */
static MemberState state_of(const Ensemble *ensemble, const MrNodeFact *fact) {
        return fact && fact->state == MR_NODE_RUNNING ? ensemble_state(ensemble, fact->node)
                                                      : MEMBER_UNKNOWN;
}

static bool serves(const Ensemble *ensemble, const MrNodeFact *fact) {
        return member_serves(state_of(ensemble, fact));
}

static bool lists(const MrNodeFact *fact, int64_t n) {
        return fact &&
               (ensemble_listed(fact->applied) == n || ensemble_listed(fact->settings) == n);
}

static Others look_at_others(const Ensemble *ensemble, int64_t base) {
        int64_t n_shut_out = 0, n_long = 0;
        Others others = {};

        for (int64_t i = 0; i < base; i++) {
                const MrNodeFact *fact = fact_of(ensemble, i);
                others.has_short_list |= lists(fact, base);
                others.has_long_list |= lists(fact, base + 1);
                others.has_leader |= state_of(ensemble, fact) == MEMBER_LEADER;
                if (serves(ensemble, fact)) {
                        if (ensemble_has_lost_log(ensemble, fact->node))
                                others.unready = fact->node;
                        n_long += lists(fact, base + 1);
                        continue;
                }
                others.unready = ensemble_node(ensemble, i);
                n_shut_out += state_of(ensemble, fact) != MEMBER_UNKNOWN && !lists(fact, base + 1);
        }
        others.is_split = n_long > 0 && n_shut_out > 0 && n_long + n_shut_out == base;
        return others;
}

/* The new member copies the data before any other counts its vote. It follows a leader that a
 * majority of its own list confirms. One member is no majority of two, so the second member copies
 * as an observer, restarts as a voter, and waits for the first to restart. */
static void grow(Ensemble *ensemble, int64_t base) {
        const MrNodeFact *last = fact_of(ensemble, base);
        MemberState state = state_of(ensemble, last);
        Others others = look_at_others(ensemble, base);

        ensemble->n = base + 1;
        if (base == 1) {
                ensemble->last_observes =
                        !others.has_long_list && !lists(last, 2) && state != MEMBER_OBSERVER;
                ensemble->last_waits = others.has_short_list && state != MEMBER_UNKNOWN &&
                                       ensemble_listed(last->settings) == 2;
        }
        ensemble->listed =
                base + (others.has_long_list || ensemble->last_waits || serves(ensemble, last));
}

/* An even number needs its last member for the majority while the others restart. They would not
 * follow it with their new list, so it restarts first if it leads. Returns false if it has to
 * leave now. */
static bool keep_last(Ensemble *ensemble, int64_t base, Others others) {
        const MrNodeFact *last = fact_of(ensemble, base);
        bool leads = base > 1 && !others.has_leader && (!others.unready || others.is_split);

        if (base % 2 == 0 || !others.has_long_list || !ensemble_is_made(last))
                return false;
        bool is_told = mr_tree_get(mr_node_told(last), ZOOKEEPER_LEAVING),
             has_restarted = mr_tree_get(last->settings, ZOOKEEPER_LEAVING);
        if (leads ? has_restarted || others.has_short_list
                  : cluster_node_stays_down(ensemble->facts, last->node))
                return false;
        ensemble->n = base + 1;
        ensemble->last_resigns = leads || is_told;
        if (ensemble->last_resigns && !has_restarted && !others.has_short_list)
                ensemble->listed = base + 1;
        return true;
}

static void shrink(Ensemble *ensemble, int64_t base) {
        const MrNodeFact *last = fact_of(ensemble, base);
        Others others = look_at_others(ensemble, base);

        ensemble->n = ensemble->listed = base;
        if (keep_last(ensemble, base, others) || !ensemble_is_made(last))
                return;
        ensemble->leaving = last;
        if (others.unready && !others.is_split)
                ensemble->waits_for = others.unready;
}

/* A broker that is down would stop the roll halfway. */
static const char *find_stopped_broker(const Ensemble *ensemble) {
        const char *owner = cluster_key(ensemble->arena, ensemble->resource);
        const MrNodeFact *fact;

        for (size_t i = 0;
             (fact = mr_facts_next_node(ensemble->facts, ensemble->resource->name, &i));)
                if (mr_streq(fact->owner, owner) && mr_streq(fact->role, "kafka") &&
                    ensemble_is_made(fact) && fact->state != MR_NODE_RUNNING)
                        return fact->node;
        return NULL;
}

void ensemble_settle(Ensemble *ensemble) {
        EnsemblePlan plan = ensemble->plan = ensemble_plan(ensemble->resource, ensemble->facts);
        bool grows = plan.asked > plan.size;
        int64_t base = plan.size - (!grows && !plan.is_between);

        ensemble->n = ensemble->listed = plan.size + plan.is_between;
        if (!plan.is_changing || ensemble->resource->is_deleted)
                return;
        if (!plan.is_between)
                ensemble->waits_for =
                        look_at_others(ensemble, base).unready ?: find_stopped_broker(ensemble);
        if (!ensemble->waits_for)
                (grows ? grow : shrink)(ensemble, base);
        else if (!grows && ensemble_is_made(fact_of(ensemble, base)))
                ensemble->last_resigns =
                        mr_tree_get(mr_node_told(fact_of(ensemble, base)), ZOOKEEPER_LEAVING);
}

/* --- health */

bool ensemble_is_unlisted(const Ensemble *ensemble, int64_t i) {
        return i == ensemble->listed && ensemble->plan.asked > i &&
               !look_at_others(ensemble, i).unready;
}

static void judge_ready_member(const Ensemble *ensemble, const char *node, MrParts *parts) {
        const MrNodeFact *leaving = ensemble->leaving;

        if (leaving && (!ensemble->waits_for || leaving->state == MR_NODE_RUNNING) &&
            leaving->state != MR_NODE_UNKNOWN)
                mr_waitf(parts, (MrWait){MR_GATE_STOP, node}, "%s is removed first", leaving->node);
        /* With two lists in use, a member that serves may have no vote. */
        if (ensemble->plan.is_between)
                mr_wait(parts, (MrWait){MR_GATE_DISCARD, node,
                                        .message = "the ensemble is changing its size"});
}

static void add_leftover(const char *node, const char *waits_for, MrDesired *out) {
        mr_health_add(out->parts, &out->health, node);
        mr_grant(out->parts, MR_GATE_STOP, node);
        if (waits_for)
                mr_waitf(out->parts, (MrWait){MR_GATE_STOP, node}, "%s is not ready", waits_for);
}

void ensemble_judge_scaling(const Ensemble *ensemble, MrDesired *out) {
        const MrNodeFact *fact;

        for (int64_t i = 0; i < ensemble->n; i++)
                if (!mr_waiting(out->parts, MR_GATE_READY, ensemble_node(ensemble, i)))
                        judge_ready_member(ensemble, ensemble_node(ensemble, i), out->parts);
        if (ensemble->leaving)
                add_leftover(ensemble->leaving->node, ensemble->waits_for, out);
        /* A crash can leave files of a member that was being made or removed. */
        for (size_t i = 0;
             (fact = mr_facts_next_node(ensemble->facts, ensemble->resource->name, &i));)
                if (ensemble_ordinal(ensemble->resource, fact) >= ensemble->n &&
                    !ensemble_is_made(fact))
                        add_leftover(fact->node, NULL, out);
}

/* --- status */

void ensemble_report_size(const Ensemble *ensemble, MrDesired *out) {
        const EnsemblePlan *plan = &ensemble->plan;

        for (size_t i = 0; plan->sizes[0] > 0 && i < MR_ELEMENTS(plan->sizes); i++)
                mr_tree_append(mr_tree_need_list(mr_tree_need_map(out->status, MR_QUORUM_KEY),
                                                 ENSEMBLE_SIZES_KEY),
                               mr_tree_new_int(plan->sizes[i]));
        if (plan->is_changing && plan->asked > 0 && plan->asked < plan->size)
                mr_parts_loss(out->parts, MR_LOSS_TOLERANCE,
                              "ZooKeeper goes from %" PRId64 " members to %" PRId64
                              ", and then survives the failure of %" PRId64 " (before: %" PRId64
                              ")",
                              plan->size, plan->asked, (plan->asked - 1) / 2, (plan->size - 1) / 2);
        if (plan->is_changing)
                mr_waitf(out->parts,
                         (MrWait){MR_GATE_SPEC, .reason = REASON, .ends = MR_ENDS_BY_ITSELF},
                         "spec.zookeeper.replicas: the ensemble goes to %" PRId64
                         " member%s, one at a time and while all nodes are ready",
                         plan->asked, plan->asked == 1 ? "" : "s");
        else if (plan->size != plan->asked && plan->asked > 0)
                mr_waitf(out->parts, (MrWait){MR_GATE_SPEC, .reason = REASON},
                         "spec.zookeeper.replicas: the ensemble keeps its %" PRId64 " members: %s",
                         plan->size,
                         plan->hold ?: "the members must run with the same list of servers first");
        if (!plan->is_changing && plan->size % 2 == 0)
                mr_parts_warn(out->parts, "ZooKeeperEvenReplicas",
                              "spec.zookeeper.replicas: %" PRId64
                              " members survive no more failures than %" PRId64
                              "; use an odd number",
                              plan->size, plan->size - 1);
}
