#include "safe-defaults.h"

#include <string.h>

#include "adoption.h"
#include "defaults-mark.h"
#include "internal/observed.h"
#include "plugins/common/nodes/storage.h"
#include "stored.h"
#include "str.h"
#include "strays.h"

#define REASON "FormerDefaults"

/* What the nodes, the claims and the status show. The highest value counts. */
typedef enum Past { PAST_NONE, PAST_UNMARKED, PAST_MARKED } Past;

/* Each status of running workers has the selector, also with no replicas. */
static bool shows_a_run(const MrTree *status) {
        return mr_tree_get(status, "clusterId") || mr_tree_get(status, "labelSelector");
}

/* A claim that a user has made names no cluster, and one that was restored may name another
 * namespace. The key of any other kind than Kafka has three parts. */
static bool may_belong(MrClaimFact claim, const char *cluster) {
        const char *name = claim.identity.cluster ? strchr(claim.identity.cluster, '/') : NULL;

        return !name || mr_streq(name + 1, cluster);
}

static Past past_of_claims(const char *cluster, const MrFacts *facts) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const MrPairs claims = storage_cluster_claims(arena, facts, cluster);
        Past past = PAST_NONE;

        for (size_t i = 0; i < claims.n; i++) {
                const MrClaimFact claim = mr_claim_fact(facts, claims.items[i].key);
                if (!may_belong(claim, cluster))
                        continue;
                if (claim.has_safe_defaults)
                        return PAST_MARKED;
                if (claim.is_unread || mr_claim_may_have_data(claim))
                        past = PAST_UNMARKED;
        }
        return past;
}

/* The status stands in for machines that do not answer, and for workers that are scaled to 0. */
static Past past_of(const MrResource *resource, const MrFacts *facts) {
        const MrTree *status = mr_resource_status(resource);
        bool has_run = shows_a_run(status);
        const MrNodeFact *node;

        if (mr_tree_get_bool(status, SAFE_DEFAULTS_KEY, false))
                return PAST_MARKED;
        for (size_t i = 0; (node = mr_facts_next_node_of(facts, resource, &i));) {
                if (mr_tree_get(mr_node_told(node), MR_SAFE_DEFAULTS_NOTE))
                        return PAST_MARKED;
                has_run |= node->state != MR_NODE_ABSENT || mr_node_told(node);
        }
        Past claims = mr_streq(resource->kind->name, "Kafka")
                              ? past_of_claims(resource->name, facts)
                              : PAST_NONE;
        return claims == PAST_NONE && has_run ? PAST_UNMARKED : claims;
}

bool safe_defaults_is_from_elsewhere(const MrResource *resource, const MrFacts *facts) {
        return mr_adoption_phase(facts) != MR_ADOPTION_NONE ||
               mr_tree_find(resource->tree, "spec.inherited", false) ||
               mr_pairs_get(&resource->annotations, MR_FOREIGN_ANNOTATION) ||
               mr_pairs_get(&resource->annotations, JOIN_ANNOTATION);
}

bool safe_defaults_apply(const MrResource *resource, const MrFacts *facts) {
        const Past past = past_of(resource, facts);

        return past == PAST_MARKED ||
               (past == PAST_NONE && !safe_defaults_is_from_elsewhere(resource, facts));
}

/* Until Kafka has answered, a user may still put the volumes of a restore in place. So the status
 * gets the mark only then. */
void safe_defaults_mark(const MrResource *resource, const MrFacts *facts, MrDesired *out) {
        if (!safe_defaults_apply(resource, facts))
                return;
        mr_parts_mark_defaults(out->parts);
        if (shows_a_run(out->status) || shows_a_run(mr_resource_status(resource)))
                mr_tree_set_bool(out->status, SAFE_DEFAULTS_KEY, true);
}

void safe_defaults_advise(MrParts *parts, const char *risk, const char *line) {
        const char *text = mr_arena_strf(mr_parts_arena(parts), "; %s, so add '%s'", risk, line);

        if (!mr_parts_extend_warning(parts, REASON, text))
                mr_parts_warn(parts, REASON, "it keeps the defaults of millrace 0.8%s", text);
}
