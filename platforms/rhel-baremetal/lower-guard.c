/* Writes a node's "peers" file, from which millrace-peers builds nftables rules. Each line is "PORT
 * NETWORK", or just "PORT" if only the host itself may connect. */

#include <inttypes.h>

#include "lower.h"
#include "str.h"

static bool is_guarded(const MrPart *part) {
        return part->kind == MR_PART_ENDPOINT && part->endpoint.is_external &&
               part->endpoint.is_guarded;
}

/* Pod selectors mean nothing on a host, so a listener that has them stays open to all. */
static bool is_enforced(const MrEndpoint *endpoint, const MrStrings *networks) {
        return !endpoint->has_other_peers && networks->n <= LOWER_NETWORKS_MAX;
}

static void add_lines(Lowering *lowering, const MrEndpoint *endpoint, MrBuf *out) {
        MrStrings networks = lower_networks(lowering->arena, &endpoint->peers);
        const char *port =
                mr_pairs_get(&lowering->ports, mr_arena_strf(lowering->arena, "%s/%s",
                                                             endpoint->node, endpoint->name));

        if (!is_enforced(endpoint, &networks))
                return;
        if (networks.n == 0)
                mr_buf_printf(out, "%s\n", port);
        for (size_t i = 0; i < networks.n; i++)
                mr_buf_printf(out, "%s %s\n", port, networks.items[i]);
}

int lower_guard(Lowering *lowering, const char *node, MrError *err) {
        _cleanup_buf_ MrBuf lines = {};

        for (size_t i = 0; i < mr_parts_size(lowering->parts); i++) {
                const MrPart *part = mr_parts_at(lowering->parts, i);
                if (is_guarded(part) && mr_streq(part->endpoint.node, node))
                        add_lines(lowering, &part->endpoint, &lines);
        }
        if (lines.size == 0)
                return 0;
        const MrFile file = {.node = node,
                             .name = "peers",
                             .effect = MR_EFFECT_NONE,
                             .content = mr_arena_strdup(lowering->arena, mr_buf_text(&lines))};
        return lower_file(lowering, &file, err);
}

/* All nodes have the same listeners, so warn only once. */
void lower_guard_warn(Lowering *lowering) {
        for (size_t i = 0; i < mr_parts_size(lowering->parts); i++) {
                const MrPart *part = mr_parts_at(lowering->parts, i);
                if (!is_guarded(part))
                        continue;
                MrStrings networks = lower_networks(lowering->arena, &part->endpoint.peers);
                Home home = lower_home(lowering, part->endpoint.node);
                if (!mr_tree_get_bool(home.facts, "packet_filter", true))
                        mr_manifests_warn(
                                lowering->out, "PeersNotEnforced",
                                "any client may reach listener %s, because %s has no nft to "
                                "enforce networkPolicyPeers; install the package nftables",
                                part->endpoint.listener, home.machine ? home.machine : "this host");
                else if (!is_enforced(&part->endpoint, &networks))
                        mr_manifests_warn(
                                lowering->out, "PeersNotEnforced",
                                "any client may reach listener %s: on a host networkPolicyPeers "
                                "can be up to %d networks, and it has more, or selectors",
                                part->endpoint.listener, LOWER_NETWORKS_MAX);
                else
                        continue;
                return;
        }
}
