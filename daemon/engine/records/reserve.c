/* Frees the space that a platform holds back on the disks of a node. */

#include <string.h>

#include "claim-fact.h"
#include "records.h"
#include "sdk/space.h"

static void add_reserve(MrClaimFact claim, MrManifest manifest, MrManifests *out) {
        manifest.kind = MR_RESERVE_KIND;
        manifest.body = mr_tree_new_map();
        mr_tree_set_string(manifest.body, "claim", manifest.name);
        mr_tree_set_string(manifest.body, "storage_class", claim.storage_class);
        mr_tree_set_int(manifest.body, "reserve", mr_number_or(claim.reserve, 0));
        mr_manifests_add(out, manifest);
}

static double free_part(MrSpace space) {
        return mr_space_fill(space) == MR_FILL_UNKNOWN
                       ? 1
                       : (double) space.free.value / (double) space.size.value;
}

/* The user means the fullest disk. It may count as roomy only because its reserve was freed. */
static int refuse(const char *node, const char *name, MrClaimFact fullest, MrError *err) {
        if (fullest.is_seen && mr_number_or(fullest.reserve, 0) == 0)
                return mr_fail(err, MR_INVALID, NULL,
                               "the reserve on the disk of %s is already freed, or the disk never "
                               "had one; for more room, enlarge the disk or free space on it",
                               name);
        return mr_fail(err, MR_INVALID, NULL,
                       "no disk of %s is known to be nearly full, so no reserve is freed", node);
}

/* A disk with room keeps its reserve, which it might not get back. */
static int choose(NodeRecords *records, const char *ns, const char *node, MrManifests *out,
                  MrError *err) {
        const MrTree *claims = observer_last(records->observer)->claims;
        MrObservedNode seen = observer_node(records->observer, ns, node);
        MrClaimFact fullest = {};
        const char *fullest_name = NULL;

        if (!seen.is_seen)
                return mr_fail(err, MR_INVALID, NULL,
                               "namespace %s has no node %.100s; 'millctl describe' lists them", ns,
                               node);
        for (size_t i = 0; i < mr_tree_size(claims); i++) {
                MrClaimFact claim = mr_claim_read(mr_tree_at(claims, i));
                const char *name = mr_below(mr_tree_key(claims, i), ns);
                if (!name || !mr_streq(claim.node, node))
                        continue;
                if (free_part(claim.space) < free_part(fullest.space)) {
                        fullest = claim;
                        fullest_name = name;
                }
                if (mr_space_fill(claim.space) >= MR_FILL_NEARLY_FULL &&
                    mr_number_or(claim.reserve, 0) > 0)
                        add_reserve(claim,
                                    (MrManifest){.ns = ns, .name = name, .machine = seen.fact.host},
                                    out);
        }
        return mr_manifests_size(out) > 0 ? 0 : refuse(node, fullest_name, fullest, err);
}

int records_free_reserve(NodeRecords *records, const char *ns, const char *node, MrAnswered done,
                         void *userdata, MrError *err) {
        _cleanup_(mr_manifests_freep) MrManifests *chosen = mr_manifests_new();
        StorageCommand command = {"free-reserve", MR_VERB_REMOVE,
                                  "has got the space of its reserve", done, userdata};

        if (observer_seen(records->observer) == 0)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "the storage has not been observed yet; try again");
        int r = records_check_idle(records, err);
        if (r >= 0)
                r = choose(records, ns, node, chosen, err);
        return r < 0 ? r : records_run(records, command, TAKE(chosen), err);
}
