/* When a member is ready, and when the ensemble can spare it. */

#include "zookeeper.h"

#include "claim.h"
#include "former.h"
#include "internal/clocks.h"
#include "internal/observed.h"
#include "plugins/common/nodes/cluster.h"
#include "sdk/adoption.h"

#define ORDER_NOT_SERVING 0
#define ORDER_FOLLOWER 1
#define ORDER_LEADER 2

MemberState ensemble_state(const Ensemble *ensemble, const char *node) {
        return MR_GET(ensemble->view.members, node).state;
}

/* Members take another certificate only with a restart. */
static bool has_ended(const Ensemble *ensemble, const char *node) {
        const MrTree *shown = mr_tree_get(mr_facts_view(ensemble->facts, "tls"), node);

        return mr_facts_is_out_of_date(ensemble->facts, mr_tree_get(shown, ZOOKEEPER_CLIENTS));
}

static const char *former_of(const Ensemble *ensemble, int64_t i) {
        const char *node = ensemble_node(ensemble, i);
        const MrNodeFact *fact = mr_facts_node(ensemble->facts, node);
        const char *key = mr_arena_strf(ensemble->arena, "server.%s", ensemble_id(ensemble, i));
        const char *line = fact ? mr_tree_get_string(fact->settings, key) : NULL;

        /* An inherited line may have any name of the host. */
        if (ensemble_inherited_server(ensemble, i))
                return NULL;
        return former_address(ensemble->arena, ensemble->facts, node, line,
                              line && mr_ends_with(line, ENSEMBLE_OBSERVER) ? 3 : 2);
}

/* The probe expects the address that the member has after its next restart. */
static bool lacks_name(const Ensemble *ensemble, int64_t i) {
        const char *node = ensemble_node(ensemble, i);
        const MrTree *shown = mr_tree_get(mr_facts_view(ensemble->facts, "tls"), node);

        return mr_tree_get(mr_tree_get(shown, ZOOKEEPER_CLIENTS), "lacks") &&
               !former_of(ensemble, i) && !ensemble_inherited_server(ensemble, i) &&
               !mr_node_is_foreign(ensemble->facts, node) && !ensemble_serves(ensemble, node);
}

bool ensemble_serves(const Ensemble *ensemble, const char *node) {
        return member_serves(ensemble_state(ensemble, node));
}

bool ensemble_has_lost_log(const Ensemble *ensemble, const char *node) {
        const Storage *storage = ensemble->spec->storage;
        MrVolume volume = storage_volume_part(ensemble->arena, storage, storage, node);

        return !volume.is_ephemeral && !mr_node_is_foreign(ensemble->facts, node) &&
               mr_claim_is_lost(ensemble->facts, ensemble->resource->ns, &volume);
}

/* A member without its log serves from memory, and fails at the next election. */
static int64_t serving_others(const Ensemble *ensemble, const char *node, bool needs_log) {
        int64_t n = 0;

        for (int64_t i = 0; i < ensemble->n; i++) {
                const char *other = ensemble_node(ensemble, i);
                const MrNodeFact *fact = mr_facts_node(ensemble->facts, other);
                if (!mr_streq(other, node) && fact && fact->state == MR_NODE_RUNNING &&
                    member_serves(ensemble_state(ensemble, other)) &&
                    !(needs_log && (ensemble_has_lost_log(ensemble, other) ||
                                    mr_observed_node(ensemble->facts, other)->silent_disk)))
                        n++;
        }
        return n;
}

static int64_t running_others(const Ensemble *ensemble, const char *node) {
        int64_t n = 0;

        for (int64_t i = 0; i < ensemble->n; i++) {
                const char *other = ensemble_node(ensemble, i);
                const MrNodeFact *fact = mr_facts_node(ensemble->facts, other);
                n += !mr_streq(other, node) && fact &&
                     (fact->state == MR_NODE_RUNNING || fact->state == MR_NODE_STARTING);
        }
        return n;
}

bool ensemble_majority_without(const Ensemble *ensemble, const char *node) {
        return serving_others(ensemble, node, true) >= ensemble->n / 2 + 1;
}

static void judge_readiness(const Ensemble *ensemble, MrNodeHealth *health) {
        const MrNodeFact *fact = mr_facts_node(ensemble->facts, health->node);
        MemberState state = ensemble_state(ensemble, health->node);
        const char *error = MR_GET(ensemble->view.members, health->node).error;

        if (!fact || fact->state != MR_NODE_RUNNING)
                health->waits =
                        mr_arena_strf(ensemble->arena, "is %s",
                                      mr_node_state_name(fact ? fact->state : MR_NODE_ABSENT));
        else if (ensemble_has_lost_log(ensemble, health->node))
                health->waits = "has lost its log, and runs only on its open files";
        else if (member_serves(state))
                health->is_ready = true;
        else if (error)
                health->waits = mr_arena_strf(ensemble->arena, "does not answer: %s", error);
        else if (state == MEMBER_OBSERVER)
                health->waits = "does not vote yet";
        else if (state != MEMBER_UNKNOWN)
                health->waits = "has no leader yet";
        else
                health->waits = "has not been asked yet";
}

/* A member with an expired certificate cannot be probed, and restarted members cannot follow it. So
 * check only that the others run. */
static void judge_stop_of_ended(const Ensemble *ensemble, MrNodeHealth *health) {
        int64_t others = running_others(ensemble, health->node), majority = ensemble->n / 2 + 1;

        health->may_stop = others >= majority || (ensemble->n == 2 && others == 1);
        if (!health->may_stop)
                health->in_the_way = mr_arena_strf(
                        ensemble->arena,
                        "only %lld of the other %lld members run, the quorum needs %lld",
                        (long long) others, (long long) ensemble->n - 1, (long long) majority);
}

static void judge_stop(const Ensemble *ensemble, MrNodeHealth *health) {
        const MrNodeFact *fact = mr_facts_node(ensemble->facts, health->node);
        /* Of two members without a log, one has to get it back first. */
        int64_t others = serving_others(ensemble, health->node,
                                        !ensemble_has_lost_log(ensemble, health->node)),
                majority = ensemble->n / 2 + 1;

        health->may_stop = true;
        if (!fact || fact->state != MR_NODE_RUNNING || ensemble->n == 1)
                return;
        if (health->has_expired) {
                judge_stop_of_ended(ensemble, health);
                return;
        }
        /* A member that is known not to serve may stop. One that was never probed may not. */
        MemberState state = ensemble_state(ensemble, health->node);
        if (state != MEMBER_UNKNOWN && !member_serves(state))
                return;
        /* Two members always lose the majority, so a healthy peer is enough. */
        if (others >= majority || (ensemble->n == 2 && others == 1))
                return;
        health->may_stop = false;
        if (!ensemble->view.is_asked)
                health->in_the_way = "the state of the ensemble is not known yet";
        else
                health->in_the_way = mr_arena_strf(
                        ensemble->arena,
                        "only %lld of the other %lld members serve, the quorum needs %lld",
                        (long long) others, (long long) ensemble->n - 1, (long long) majority);
}

void zookeeper_health(const Ensemble *ensemble, MrHealth *ret) {
        MrArena *arena = ensemble->arena;

        ret->items = mr_arena_new_array(arena, MrNodeHealth, (size_t) ensemble->n);
        ret->n = (size_t) ensemble->n;
        for (size_t i = 0; i < ret->n; i++) {
                MrNodeHealth *health = &ret->items[i];
                health->node = ensemble_node(ensemble, (int64_t) i);
                health->has_expired =
                        has_ended(ensemble, health->node) || lacks_name(ensemble, (int64_t) i);
                judge_readiness(ensemble, health);
                judge_stop(ensemble, health);
                ensemble_judge_foreign(ensemble, health);
                health->may_lose_data = ensemble_majority_without(ensemble, health->node);
                if (!health->may_lose_data)
                        health->only_here = health->empty_waits =
                                "the other members that serve are not a majority";
                MemberState state = ensemble_state(ensemble, health->node);
                bool is_leader = member_leads(state);
                health->leads = is_leader;
                health->order = !health->is_ready ? ORDER_NOT_SERVING
                                : is_leader       ? ORDER_LEADER
                                                  : ORDER_FOLLOWER;
                former_mark_unready(arena, former_of(ensemble, (int64_t) i), health);
        }
        ensemble_judge_scaling(ensemble, ret);
}

/* Whether a member is late to become ready. Any member's certificate may be the cause. */
static bool is_anybody_late(const Ensemble *ensemble) {

        for (int64_t i = 0; i < ensemble->n; i++) {
                MrNodeHealth health = {.node = ensemble_node(ensemble, i)};
                judge_readiness(ensemble, &health);
                if (!health.is_ready && cluster_node_is_late(ensemble->facts, health.node))
                        return true;
        }
        return false;
}

void zookeeper_probes(const Ensemble *ensemble, MrProbes *ret) {
        const MrResource *resource = ensemble->resource;
        MrArena *arena = ensemble->arena;
        MrProbe probe = {
                .name = MEMBERS_PROBE,
                .protocol = "zookeeper",
                .endpoint = ZOOKEEPER_CLIENTS,
                .secret = mr_arena_strf(arena, "%s-cluster-operator-certs", resource->name),
                .secret_prefix = "cluster-operator",
                .authority = cluster_trust(arena, resource),
                .authority_key = CLUSTER_TRUST_KEY,
        };

        if (!ensemble->tls.for_probes)
                probe = (MrProbe){.name = probe.name,
                                  .protocol = probe.protocol,
                                  .endpoint = ZOOKEEPER_PLAIN};
        for (int64_t i = 0; i < ensemble->n; i++) {
                mr_strings_add(arena, &probe.nodes, ensemble_node(ensemble, i));
                former_add_to_probe(arena, ensemble_node(ensemble, i), former_of(ensemble, i),
                                    &probe);
        }
        ret->items = mr_arena_new_array(arena, MrProbe, 3);
        ret->items[ret->n++] = probe;
        ensemble_probe_foreign(ensemble, ret);
        if (ensemble->tls.for_probes && is_anybody_late(ensemble)) {
                MrProbe shown = {.name = "tls", .protocol = "tls"};
                for (size_t i = 0; i < probe.nodes.n; i++)
                        mr_strings_add(arena, &shown.endpoints,
                                       mr_arena_strf(arena, "%s/" ZOOKEEPER_CLIENTS,
                                                     probe.nodes.items[i]));
                ret->items[ret->n++] = shown;
        }
}
