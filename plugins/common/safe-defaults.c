#include "safe-defaults.h"

#include <string.h>
#include <sys/param.h>

#include "adoption.h"
#include "internal/observed.h"
#include "plugins/common/nodes/storage.h"
#include "stored.h"
#include "str.h"
#include "strays.h"

#define REASON "FormerDefaults"

/* Beside the values of MrDefaults: nothing shows that the resource has ever run. */
#define NO_PAST (-1)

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

static int64_t past_of_claims(const char *cluster, const MrFacts *facts) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const MrPairs claims = storage_cluster_claims(arena, facts, cluster);
        int64_t past = NO_PAST;

        for (size_t i = 0; i < claims.n; i++) {
                const MrClaimFact claim = mr_claim_fact(facts, claims.items[i].key);
                if (!may_belong(claim, cluster))
                        continue;
                if (claim.has_safe_defaults)
                        past = MAX(past, MAX(claim.defaults_generation, MR_DEFAULTS_0_9));
                if (claim.is_unread || mr_claim_may_have_data(claim))
                        past = MAX(past, MR_DEFAULTS_FORMER);
                if (past >= MR_DEFAULTS_NEWEST)
                        break;
        }
        return past;
}

/* The generation that the status, the nodes or the claims show. The status stands in for machines
 * that do not answer, and for workers that are scaled to 0. The CRD of 0.9 drops its number. */
static int64_t past_of(const MrResource *resource, const MrFacts *facts) {
        const MrTree *status = mr_resource_status(resource);
        int64_t past = mr_tree_get_bool(status, SAFE_DEFAULTS_KEY, false) ? MR_DEFAULTS_0_9
                       : shows_a_run(status)                              ? MR_DEFAULTS_FORMER
                                                                          : NO_PAST;
        const MrNodeFact *node;

        if (mr_tree_get_int(status, GENERATION_KEY, 0) > 0)
                return mr_tree_get_int(status, GENERATION_KEY, 0);
        for (size_t i = 0; (node = mr_facts_next_node_of(facts, resource, &i));) {
                const char *note = mr_tree_get_string(mr_node_told(node), MR_SAFE_DEFAULTS_NOTE);
                if (note)
                        return mr_parse_int(note, &past) < 0 ? MR_DEFAULTS_0_9 : past;
                if (node->state != MR_NODE_ABSENT || mr_node_told(node))
                        past = MAX(past, MR_DEFAULTS_FORMER);
        }
        const int64_t claims = mr_streq(resource->kind->name, "Kafka")
                                       ? past_of_claims(resource->name, facts)
                                       : NO_PAST;
        return MAX(past, claims);
}

bool safe_defaults_is_from_elsewhere(const MrResource *resource, const MrFacts *facts) {
        return mr_adoption_phase(facts) != MR_ADOPTION_NONE ||
               mr_tree_find(resource->tree, "spec.inherited", false) ||
               mr_pairs_get(&resource->annotations, MR_FOREIGN_ANNOTATION) ||
               mr_pairs_get(&resource->annotations, JOIN_ANNOTATION);
}

static MrDefaults generation_of(const MrResource *resource, const MrFacts *facts) {
        const int64_t past = past_of(resource, facts);

        if (past != NO_PAST)
                return (MrDefaults) MAX(MIN(past, MR_DEFAULTS_NEWEST), MR_DEFAULTS_FORMER);
        return safe_defaults_is_from_elsewhere(resource, facts) ? MR_DEFAULTS_FORMER
                                                                : MR_DEFAULTS_NEWEST;
}

bool safe_defaults_apply(const MrResource *resource, const MrFacts *facts, MrDefaults since) {
        return generation_of(resource, facts) >= since;
}

/* Until Kafka has answered, a user may still put the volumes of a restore in place. So the status
 * gets the mark only then. */
void safe_defaults_mark(const MrResource *resource, const MrFacts *facts, MrDesired *out) {
        const MrDefaults generation = generation_of(resource, facts);

        mr_parts_set_defaults(out->parts, generation);
        if (generation == MR_DEFAULTS_FORMER ||
            !(shows_a_run(out->status) || shows_a_run(mr_resource_status(resource))))
                return;
        mr_tree_set_bool(out->status, SAFE_DEFAULTS_KEY, true);
        if (generation > MR_DEFAULTS_0_9)
                mr_tree_set_int(out->status, GENERATION_KEY, generation);
}

void safe_defaults_advise(MrParts *parts, const char *risk, const char *line) {
        const char *text = mr_arena_strf(mr_parts_arena(parts), "; %s, so add '%s'", risk, line);
        const char *reason, *message;

        /* Kafka and ZooKeeper may give the same advice. */
        for (size_t i = 0; i < mr_parts_warnings(parts); i++) {
                mr_parts_warning_at(parts, i, &reason, &message);
                if (strstr(message, text))
                        return;
        }
        if (!mr_parts_extend_warning(parts, REASON, text))
                mr_parts_warn(parts, REASON, "it keeps the defaults of an earlier millrace%s",
                              text);
}
