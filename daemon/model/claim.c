/* Records which claims held data, and decides whether a node may start without it. */

#include "claim.h"

#include <string.h>

#include "annotations.h"
#include "str.h"

#define PREPARED "prepared"

static char *key_of(const char *what, const char *ns, const char *name) {
        return mr_strf("%s/%s/%s", what, ns, name);
}

/* Whether the observation shows if the claim held data. */
static bool can_tell(const MrTree *found) {
        return found && !mr_tree_get_bool(found, "unmarked", false);
}

/* "NODE CLUSTER_ID prepared", or "made". A new cluster has another id, so it does not wait for what
 * an earlier one of its name has left. Version 0.1 looks for "prepared" at the end. */
void mr_claim_remember(MrManifests *manifests, const char *ns, const MrVolume *volume,
                       const MrTree *found) {
        bool is_prepared = mr_tree_get_bool(found, PREPARED, false);
        _cleanup_free_ char *key = key_of("claim", ns, volume->claim),
                            *filled = key_of(MR_FILLED_KEY, ns, volume->node);
        _cleanup_free_ char *value =
                mr_strf("%s %s%s%s", volume->node, volume->cluster_id ? volume->cluster_id : "",
                        volume->cluster_id ? " " : "", is_prepared ? PREPARED : "made");

        if (can_tell(found))
                mr_manifests_remember(manifests, key, value);
        if (is_prepared && volume->cluster_id)
                mr_manifests_remember(manifests, filled, volume->cluster_id);
}

bool mr_claim_node_had_data(const MrFacts *facts, const char *ns, const char *node,
                            const char *cluster_id) {
        _cleanup_free_ char *key = key_of(MR_FILLED_KEY, ns, node);

        return cluster_id && mr_streq(mr_facts_remembered(facts, key), cluster_id);
}

bool mr_claim_held_data(const char *remembered, const char *cluster_id) {
        const char *id = remembered ? strchr(remembered, ' ') : NULL;

        if (!id || !mr_ends_with(id, " " PREPARED))
                return false;
        /* Earlier versions did not write the id. */
        size_t n = strlen(id) - strlen(" " PREPARED);
        return n == 0 || !cluster_id ||
               (strlen(cluster_id) == n - 1 && strncmp(id + 1, cluster_id, n - 1) == 0);
}

bool mr_claim_is_known(const MrFacts *facts, const char *ns, const MrVolume *volume) {
        const MrTree *found = mr_facts_claim(facts, volume->claim);
        _cleanup_free_ char *key = key_of("claim", ns, volume->claim);

        return can_tell(found)
                       ? mr_tree_get_bool(found, PREPARED, false)
                       : mr_claim_held_data(mr_facts_remembered(facts, key), volume->cluster_id);
}

bool mr_claim_is_lost(const MrFacts *facts, const char *ns, const MrVolume *volume) {
        const MrTree *found = mr_facts_claim(facts, volume->claim),
                     *lost = mr_tree_get(found, "lost");

        return lost || can_tell(found) ? mr_tree_bool(lost, false)
                                       : mr_claim_is_known(facts, ns, volume);
}

bool mr_claim_may_begin_anew(const MrFacts *facts, const char *ns, const MrVolume *volume) {
        _cleanup_free_ char *renew = key_of("renew", ns, volume->node),
                            *discard = key_of("discard", ns, volume->node);

        return volume->may_be_empty || mr_facts_remembered(facts, renew) ||
               mr_facts_remembered(facts, discard);
}

static const char *problem_of(const MrFacts *facts, const char *ns, const MrVolume *volume,
                              const char *how, MrArena *arena) {
        if (!mr_claim_is_lost(facts, ns, volume) || mr_claim_may_begin_anew(facts, ns, volume))
                return NULL;
        return mr_arena_strf(
                arena,
                "the disk of a known node is empty: %s has lost its data; bring back the disk that "
                "holds it, or, when it is lost, start the node empty: %s",
                volume->claim, how);
}

const char *mr_claim_problem(const MrFacts *facts, const char *ns, const MrVolume *volume,
                             MrArena *arena) {
        _cleanup_free_ char *how = mr_strf("millctl renew %s", volume->node);

        return problem_of(facts, ns, volume, how, arena);
}

const char *mr_claim_problem_annotated(const MrFacts *facts, const char *ns, const MrVolume *volume,
                                       const char *kind, MrArena *arena) {
        _cleanup_free_ char *how =
                mr_strf("annotate the %s %s with " ANNOTATION_DISCARD "=true", kind, volume->node);

        return problem_of(facts, ns, volume, how, arena);
}
