#include "presence.h"

#include <string.h>

#include "base/clock.h"
#include "internal/observed.h"
#include "model/cluster-stop.h"
#include "owner.h"
#include "str.h"

/* A pod that counts as starting may serve; see plan/unprobed.c. Another supervisor's node has no
 * owner before it is adopted. */
static void look_at_nodes(const MrObservation *seen, const Tracked *tracked, Presence *presence) {
        _cleanup_free_ char *prefix = mr_strf("%s/%s-", tracked->ns, tracked->name);

        for (size_t i = 0; i < mr_tree_size(seen->nodes) && !presence->runs; i++) {
                const MrObservedNode node = mr_node_read(mr_tree_at(seen->nodes, i));
                presence->runs = node.foreign.state == MR_FOREIGN_RUNS &&
                                 mr_starts_with(mr_tree_key(seen->nodes, i), prefix);
                if (!mr_streq(node.fact.owner, tracked->key))
                        continue;
                presence->has_node = true;
                presence->runs |= node.fact.state == MR_NODE_RUNNING;
                presence->is_unseen |= node.fact.state == MR_NODE_UNKNOWN;
                presence->starts |= node.fact.state == MR_NODE_STARTING && node.run;
        }
}

/* What a platform knows of a claim's data may go with the deletion of its resource. Then the claim
 * is older than the resource that has it now. */
static bool has_run(const MrObservation *seen, const Tracked *tracked) {
        const char *created =
                mr_tree_find_string(tracked->document->resource.tree, "metadata.creationTimestamp");
        _cleanup_free_ char *prefix = mr_strf("%s/", tracked->ns);
        char text[TIME_TEXT_MAX];

        for (size_t i = mr_tree_place(seen->claims, prefix);
             i < mr_tree_size(seen->claims) && mr_starts_with(mr_tree_key(seen->claims, i), prefix);
             i++) {
                const MrClaimFact claim = mr_claim_read(mr_tree_at(seen->claims, i));
                if (claim.handed_over ||
                    !mr_streq(claim.identity.cluster, mr_owner_short(tracked->key)))
                        continue;
                time_text(claim.created.value, text);
                if (claim.held_data.yes ||
                    (created && claim.created.is_known && strcmp(text, created) < 0))
                        return true;
        }
        return false;
}

Presence presence_of(const MrObservation *seen, const Tracked *tracked, const MrTree *status) {
        Presence presence = {.is_unseen = mr_tree_get(seen->unseen, tracked->ns)};

        look_at_nodes(seen, tracked, &presence);
        presence.should_run =
                !presence.runs && tracked->document && !tracked->document->resource.is_deleted &&
                !stop_is_asked(&tracked->document->resource) &&
                !mr_effects_of_status(status).keeps_nodes_down && has_run(seen, tracked);
        return presence;
}
