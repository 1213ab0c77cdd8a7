/* Writes a node's "peers" file, from which millrace-peers builds nftables rules. Each line is "PORT
 * NETWORK", or just "PORT" if only the host itself may connect. Its "ports" file has the ports to
 * open in firewalld. */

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

static const char *port_of(Lowering *lowering, const MrEndpoint *endpoint) {
        return mr_pairs_get(&lowering->ports, mr_arena_strf(lowering->arena, "%s/%s",
                                                            endpoint->node, endpoint->name));
}

static int add_file(Lowering *lowering, const char *node, const char *name, const MrBuf *lines,
                    MrError *err) {
        const MrFile file = {.node = node,
                             .name = name,
                             .effect = MR_EFFECT_NONE,
                             .content = mr_arena_strdup(lowering->arena, mr_buf_text(lines))};

        return lines->size == 0 ? 0 : lower_file(lowering, &file, err);
}

static void add_lines(Lowering *lowering, const MrEndpoint *endpoint, MrBuf *out) {
        MrStrings networks = lower_networks(lowering->arena, &endpoint->peers);
        const char *port = port_of(lowering, endpoint);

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
        return add_file(lowering, node, "peers", &lines, err);
}

/* Only where there are Hosts: an upgrade must not open the firewall of a single one. */
int lower_firewall(Lowering *lowering, const char *node, MrError *err) {
        _cleanup_buf_ MrBuf lines = {};

        if (!lower_home(lowering, node).machine)
                return 0;
        for (size_t i = 0; i < mr_parts_size(lowering->parts); i++) {
                const MrPart *part = mr_parts_at(lowering->parts, i);
                if (part->kind == MR_PART_ENDPOINT && mr_streq(part->endpoint.node, node) &&
                    !part->endpoint.loopback_only)
                        mr_buf_printf(&lines, "%s\n", port_of(lowering, &part->endpoint));
        }
        return add_file(lowering, node, "ports", &lines, err);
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
