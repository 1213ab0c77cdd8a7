/* How many members an ensemble has, from the spec and from what runs. */

#include "ensemble.h"

#include <inttypes.h>
#include <string.h>

#include "claim.h"
#include "inherited-ensemble.h"
#include "internal/effects.h"
#include "migration.h"
#include "procedure.h"
#include "sdk/adoption.h"
#include "sdk/stored.h"
#include "str.h"

#define MEMBERS_MAX 255

typedef struct Census {
        int64_t first, shortest, longest; /* of the server lists; 0 if there is none */
        int64_t made;                     /* the highest ordinal plus one */
        bool is_any_unknown, is_any_foreign;
} Census;

static int64_t least(int64_t a, int64_t b) {
        return a < b ? a : b;
}

static int64_t greatest(int64_t a, int64_t b) {
        return a > b ? a : b;
}

int64_t ensemble_listed(const MrTree *settings) {
        int64_t n = 0;

        for (size_t i = 0; i < mr_tree_size(settings); i++)
                n += mr_starts_with(mr_tree_key(settings, i), "server.") &&
                     !mr_ends_with(mr_tree_string(mr_tree_at(settings, i)) ?: "",
                                   ENSEMBLE_OBSERVER);
        return n;
}

int64_t ensemble_ordinal(const MrResource *resource, const MrNodeFact *fact) {
        _cleanup_free_ char *prefix = mr_strf("%s-zookeeper-", resource->name);
        int64_t i;

        if (!mr_starts_with(fact->node, prefix) || mr_streq(fact->role, "kafka") ||
            mr_parse_int(fact->node + strlen(prefix), &i) < 0)
                return -1;
        return i >= 0 && i < MEMBERS_MAX ? i : -1;
}

bool ensemble_is_made(const MrNodeFact *fact) {
        return fact && (mr_node_told(fact) || fact->state == MR_NODE_UNKNOWN);
}

static void count_list(Census *census, const MrTree *settings) {
        int64_t n = ensemble_listed(settings);

        if (n == 0)
                return;
        if (census->first == 0)
                census->first = census->shortest = n;
        census->shortest = least(census->shortest, n);
        census->longest = greatest(census->longest, n);
}

static Census take_census(const MrResource *resource, const MrFacts *facts) {
        const MrNodeFact *fact;
        Census census = {};

        for (size_t cursor = 0; (fact = mr_facts_next_node(facts, resource->name, &cursor));) {
                int64_t i = ensemble_ordinal(resource, fact);
                bool is_foreign = mr_foreign_fact(facts, fact->node).state != MR_FOREIGN_NONE;
                if (i < 0 || !(is_foreign || ensemble_is_made(fact)))
                        continue;
                census.is_any_foreign |= mr_node_is_foreign(facts, fact->node);
                census.made = greatest(census.made, i + 1);
                census.is_any_unknown |= fact->state == MR_NODE_UNKNOWN;
                /* A standalone server counts as a list of one only after it has restarted. */
                if (!mr_tree_get(fact->settings, "dataDir") || ensemble_listed(fact->settings) > 0)
                        count_list(&census, fact->applied);
                count_list(&census, fact->settings);
        }
        return census;
}

/* No member shows a list: the ensemble is new, offline, or was deleted and has left its claims.
 * New members must not outnumber those with data. */
static int64_t size_by_claims(const MrResource *resource, const MrFacts *facts, Census census,
                              int64_t asked) {
        int64_t n = census.made;
        bool has_data = false;

        for (int64_t i = 0; i < asked; i++) {
                _cleanup_free_ char *claim =
                        mr_strf("data-%s-zookeeper-%" PRId64, resource->name, i);
                bool is_there = mr_claim_fact(facts, claim).is_seen,
                     is_known = mr_claim_is_known(facts, resource->ns, &(MrVolume){.claim = claim});
                has_data |= is_known && (is_there || census.is_any_unknown);
                if (is_there || is_known)
                        n = greatest(n, i + 1);
        }
        return has_data && (2 * n <= asked || census.is_any_unknown) ? n : asked;
}

/* The size changes only if a user has changed `replicas`. That rules out an old backup, and a
 * change that waited under a version that could not make it. */
static bool confirm(EnsemblePlan *plan, const MrResource *resource) {
        const MrTree *record = mr_tree_get(mr_resource_status(resource), MR_QUORUM_KEY);
        const MrTree *sizes = mr_tree_get(record, ENSEMBLE_SIZES_KEY);
        int64_t low = mr_tree_int(mr_tree_at(sizes, 0), 0),
                high = mr_tree_int(mr_tree_at(sizes, 1), low);

        if (plan->size == plan->asked && !plan->is_between)
                low = high = plan->asked;
        if (plan->size > high || plan->size + plan->is_between < low)
                return false;
        plan->sizes[0] = least(low, plan->asked);
        plan->sizes[1] = greatest(high, plan->asked);
        return true;
}

static const char *forbidden(const MrFacts *facts) {
        return mr_forbidden(facts,
                            mr_procedure_data(facts, &migration_work.kind)
                                    ? &(MrUnderWay){&migration_work}
                                    : NULL,
                            ensemble_size_work.changes);
}

static const char *find_hold(EnsemblePlan *plan, const MrResource *resource, const MrFacts *facts) {
        const char *storage = mr_tree_find_string(resource->tree, "spec.zookeeper.storage.type");

        if (!confirm(plan, resource))
                return "millrace has no record of that number in the spec, as after an upgrade or "
                       "a restore; set replicas to it, wait until the cluster is ready, and change "
                       "replicas again";
        if (mr_streq(storage, "ephemeral") && least(plan->size, plan->asked) < 3)
                return "fewer than 3 members with ephemeral storage can lose their data in a "
                       "restart; set replicas back";
        const char *other = forbidden(facts),
                   *paused = mr_work_pause(&ensemble_size_work, resource);
        plan->is_paused = paused && !other;
        return other ?: paused;
}

EnsemblePlan ensemble_plan(const MrResource *resource, const MrFacts *facts) {
        EnsemblePlan plan = {
                .asked = mr_tree_find_int(resource->tree, "spec.zookeeper.replicas", 0),
        };
        Census census = take_census(resource, facts);
        int64_t spread = greatest(census.longest, census.made) - census.shortest;

        /* A foreign member shows no list, and its list cannot change. */
        if (plan.asked > 0 &&
            (census.is_any_foreign || mr_has_effect(facts, NULL, MR_EFFECT_FOREIGN_NODES))) {
                plan.size = (int64_t) inherited_ensemble_size(resource) ?: greatest(census.longest, census.made) ?: plan.asked;
                plan.sizes[0] = plan.sizes[1] = plan.size;
                plan.hold = forbidden(facts) ?: "the cluster is not adopted yet";
                return plan;
        }
        plan.is_between = census.first > 0 && spread == 1;
        plan.size = plan.is_between ? census.shortest : census.first;
        if (plan.size == 0 && census.made == 1 && inherited_ensemble_size(resource) == 1)
                plan.size = 1;
        if (plan.size == 0)
                plan.size = size_by_claims(resource, facts, census, plan.asked);
        if (plan.asked == 0 || (census.made == 0 && plan.size == plan.asked))
                return plan;
        plan.hold = find_hold(&plan, resource, facts);
        plan.is_changing = plan.is_between || (plan.size != plan.asked && spread == 0 &&
                                               census.first > 0 && !plan.hold);
        /* The last of an odd number leaves before any list changes. */
        if (plan.is_changing && !plan.is_between && plan.asked < plan.size && plan.size % 2 == 1 &&
            census.made == plan.size - 1) {
                plan.size--;
                plan.is_between = true;
        }
        return plan;
}

int64_t ensemble_members(const MrResource *resource, const MrFacts *facts) {
        EnsemblePlan plan = ensemble_plan(resource, facts);

        return plan.is_changing ? least(plan.size, plan.asked) : plan.size;
}
