/* Writes a node's "peers" file, from which millrace-peers builds nftables rules. Each line is "PORT
 * NETWORK", or just "PORT" if only the host itself may connect. A guarded endpoint that belongs to
 * no listener is open only to the hosts of its resource and of the daemon. The "ports" file has the
 * ports to open in firewalld, and "liveness" has the times of the launcher's probe. */

#include <inttypes.h>

#include "lower.h"
#include "str.h"

static bool is_guarded(const MrPart *part) {
        return part->kind == MR_PART_ENDPOINT && part->endpoint.is_external &&
               part->endpoint.is_guarded;
}

static bool has_machines(const Lowering *lowering) {
        return mr_environment(lowering->facts)->machines;
}

/* Pod selectors mean nothing on a host, so a listener that has them stays open to all. So does a
 * port that the daemon must reach from an unknown address. */
static bool is_enforced(const Lowering *lowering, const MrEndpoint *endpoint,
                        const MrStrings *networks) {
        if (!endpoint->listener)
                return !has_machines(lowering) || lowering->homes.local;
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

static void add_addresses(MrArena *arena, const MrMachine *host, MrStrings *ret) {
        const MrTree *addresses = host->addresses;

        for (size_t i = 0; i < mr_tree_size(addresses); i++) {
                const char *address = mr_tree_string(mr_tree_at(addresses, i));
                if (address && mr_matches(address, "[0-9a-fA-F.:]+") &&
                    !mr_strings_has(ret, address))
                        mr_strings_add(arena, ret, address);
        }
}

static MrStrings own_addresses(const Lowering *lowering) {
        MrStrings ret = {};

        if (!has_machines(lowering))
                return ret;
        if (lowering->homes.local)
                add_addresses(lowering->arena, lowering->homes.local, &ret);
        for (size_t i = 0; i < lowering->homes.n; i++)
                add_addresses(lowering->arena, lowering->homes.items[i].facts, &ret);
        return ret;
}

static void add_lines(Lowering *lowering, const MrEndpoint *endpoint, MrBuf *out) {
        MrStrings networks = endpoint->listener ? lower_networks(lowering->arena, &endpoint->peers)
                                                : own_addresses(lowering);
        const char *port = port_of(lowering, endpoint);

        if (!is_enforced(lowering, endpoint, &networks))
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

/* Why any client may reach the endpoint, or NULL. */
static const char *why_open(Lowering *lowering, const MrEndpoint *endpoint) {
        MrStrings networks = lower_networks(lowering->arena, &endpoint->peers);
        Home home = lower_home(lowering, endpoint->node);

        if (home.facts->packet_filter.no)
                return mr_arena_strf(lowering->arena,
                                     ", because %s has no nft%s; install the package nftables",
                                     home.machine ? home.machine : "this host",
                                     endpoint->listener ? " to enforce networkPolicyPeers" : "");
        if (is_enforced(lowering, endpoint, &networks))
                return NULL;
        if (!endpoint->listener)
                return ", because the daemon's address is not known; add its host as a Host";
        return mr_arena_strf(lowering->arena,
                             ": on a host networkPolicyPeers can be up to %d networks, and it has "
                             "more, or selectors",
                             LOWER_NETWORKS_MAX);
}

/* A private port is opened only behind its own filter. */
static bool stays_closed(Lowering *lowering, const MrPart *part) {
        return is_guarded(part) && !part->endpoint.listener && why_open(lowering, &part->endpoint);
}

/* Only where there are Hosts: an upgrade must not open the firewall of a single one. */
int lower_firewall(Lowering *lowering, const char *node, MrError *err) {
        _cleanup_buf_ MrBuf lines = {};

        if (!lower_home(lowering, node).machine)
                return 0;
        PART_EACH (part, lowering->parts, MR_PART_ENDPOINT)
                if (mr_streq(part->endpoint.node, node) && !part->endpoint.loopback_only &&
                    !stays_closed(lowering, part))
                        mr_buf_printf(&lines, "%s\n", port_of(lowering, &part->endpoint));
        return add_file(lowering, node, "ports", &lines, err);
}

int lower_liveness(Lowering *lowering, const MrWorkload *workload, MrError *err) {
        static const char *const keys[] = {"initialDelaySeconds", "timeoutSeconds", "periodSeconds",
                                           "failureThreshold"};
        _cleanup_buf_ MrBuf lines = {};

        for (size_t i = 0; i < MR_ELEMENTS(keys); i++) {
                int64_t value = mr_tree_get_int(workload->liveness, keys[i], -1);
                if (value >= 0)
                        mr_buf_printf(&lines, "%s=%" PRId64 "\n", keys[i], value);
        }
        return add_file(lowering, workload->node, "liveness", &lines, err);
}

/* All nodes have the same listeners, so warn only once. */
void lower_guard_warn(Lowering *lowering) {
        for (size_t i = 0; i < mr_parts_size(lowering->parts); i++) {
                const MrPart *part = mr_parts_at(lowering->parts, i);
                const char *why = is_guarded(part) ? why_open(lowering, &part->endpoint) : NULL;
                if (!why)
                        continue;
                const char *listener = part->endpoint.listener;
                mr_manifests_warn(lowering->out, "PeersNotEnforced", "any client may reach %s %s%s",
                                  listener ? "listener" : "the port",
                                  listener ? listener : part->endpoint.name, why);
                return;
        }
}
