/* Writes the files from which millrace-peers builds nftables rules; see host/common/peers.h. The
 * "ports" file has the ports to open in firewalld, and "liveness" has the times of the launcher's
 * probe. */

#include <arpa/inet.h>
#include <inttypes.h>

#include "internal/node-parts.h"
#include "internal/peers.h"
#include "lower.h"
#include "owner.h"
#include "private-ports.h"
#include "rhel-baremetal/names.h"
#include "str.h"

#define NAMED_MAX 4 /* networks in a text for users */

static bool is_guarded(const MrEndpoint *endpoint) {
        return (endpoint->is_external || endpoint->loopback_only || endpoint->peers.n > 0) &&
               endpoint->is_guarded;
}

/* No node and no daemon calls such a port, so only root of its own host may. */
static bool is_for_root(const MrEndpoint *endpoint) {
        return is_guarded(endpoint) && endpoint->loopback_only;
}

/* Only nodes, the daemon and root may connect. */
static bool is_private(const MrEndpoint *endpoint) {
        return is_guarded(endpoint) && !is_for_root(endpoint) && !endpoint->listener &&
               endpoint->peers.n == 0;
}

static bool admits_own_hosts(const MrEndpoint *endpoint) {
        return is_private(endpoint) || mr_strings_has(&endpoint->peers, MR_PEER_OWN_MACHINES);
}

static bool admits_all_hosts(const MrEndpoint *endpoint) {
        return mr_strings_has(&endpoint->peers, MR_PEER_MACHINES);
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

/* --- who is admitted */

static void add_address(MrArena *arena, const char *text, MrStrings *ret) {
        unsigned char bytes[sizeof(struct in6_addr)];

        if (text &&
            (inet_pton(AF_INET, text, bytes) == 1 || inet_pton(AF_INET6, text, bytes) == 1) &&
            !mr_strings_has(ret, text))
                mr_strings_add(arena, ret, text);
}

/* Behind NAT, the address of its nodes is on none of its interfaces. */
static void add_addresses(MrArena *arena, const MrMachine *host, MrStrings *ret) {
        for (size_t i = 0; i < mr_tree_size(host->addresses); i++)
                add_address(arena, mr_tree_string(mr_tree_at(host->addresses, i)), ret);
        add_address(arena, host->address, ret);
}

/* A single host needs none, because it reaches itself over loopback. The address of a host that is
 * lost and replaced may be a stranger's by now. */
static MrStrings hosts_of(const Lowering *lowering, const MrEndpoint *endpoint) {
        const MrTree *machines = mr_environment(lowering->facts)->machines;
        MrStrings ret = {};

        for (size_t i = 0; admits_all_hosts(endpoint) && i < mr_tree_size(machines); i++) {
                MrMachine machine = mr_machine_read(mr_tree_at(machines, i));
                if (!machine.offline || !machine.replaced_by)
                        add_addresses(lowering->arena, &machine, &ret);
        }
        if (!machines || !admits_own_hosts(endpoint))
                return ret;
        if (lowering->homes.local)
                add_addresses(lowering->arena, lowering->homes.local, &ret);
        for (size_t i = 0; i < lowering->homes.n; i++)
                add_addresses(lowering->arena, lowering->homes.items[i].facts, &ret);
        return ret;
}

static MrStrings without_words(MrArena *arena, const MrStrings *peers) {
        MrStrings ret = {};

        for (size_t i = 0; i < peers->n; i++)
                if (!mr_streq(peers->items[i], MR_PEER_MACHINES) &&
                    !mr_streq(peers->items[i], MR_PEER_OWN_MACHINES))
                        mr_strings_add(arena, &ret, peers->items[i]);
        return ret;
}

/* A selector means nothing on a host, so it admits nobody. */
static MrStrings networks_of(const Lowering *lowering, const MrEndpoint *endpoint) {
        MrStrings written = without_words(lowering->arena, &endpoint->peers);

        return lower_networks(lowering->arena, &written);
}

/* --- files */

static void add_lines(const char *port, const MrStrings *networks, MrBuf *out) {
        for (size_t i = 0; i < networks->n && i < LOWER_NETWORKS_MAX; i++)
                mr_buf_printf(out, "%s %s\n", port, networks->items[i]);
}

typedef struct PrivatePort {
        const char *machine;
        const char *here, *elsewhere; /* its lines on its own machine, and on others */
} PrivatePort;

/* What the files of all nodes have in common. */
typedef struct Filters {
        MrStrings hosts[2][2]; /* by admits_all_hosts() and admits_own_hosts() */
        PrivatePort *ports;
        size_t n_ports;
} Filters;

static PrivatePort private_port(Lowering *lowering, const MrEndpoint *endpoint) {
        const Home home = lower_home(lowering, endpoint->node);
        const char *port = port_of(lowering, endpoint);
        _cleanup_buf_ MrBuf lines = {};
        MrStrings addresses = {};

        add_addresses(lowering->arena, home.facts, &addresses);
        add_lines(port, &addresses, &lines);
        return (PrivatePort){home.machine, mr_arena_strf(lowering->arena, "%s\n", port),
                             mr_arena_strdup(lowering->arena, mr_buf_text(&lines))};
}

static Filters *filters_of(Lowering *lowering) {
        if (lowering->filters)
                return lowering->filters;
        Filters *filters = mr_arena_new_array(lowering->arena, Filters, 1);

        filters->ports =
                mr_arena_new_array(lowering->arena, PrivatePort, mr_parts_size(lowering->parts));
        PART_EACH (part, lowering->parts, MR_PART_ENDPOINT)
                if (is_private(&part->endpoint))
                        filters->ports[filters->n_ports++] =
                                private_port(lowering, &part->endpoint);
        return lowering->filters = filters;
}

static void add_peers(Lowering *lowering, const MrEndpoint *endpoint, MrBuf *out) {
        MrStrings *known = &filters_of(lowering)
                                    ->hosts[admits_all_hosts(endpoint)][admits_own_hosts(endpoint)];
        const MrStrings hosts = *known = known->n > 0 ? *known : hosts_of(lowering, endpoint),
                        networks = networks_of(lowering, endpoint);
        const char *port = port_of(lowering, endpoint);

        if (hosts.n + networks.n == 0)
                mr_buf_printf(out, "%s\n", port);
        add_lines(port, &hosts, out);
        add_lines(port, &networks, out);
}

/* A port sees only the address of a caller, so the caller's host must check the account. */
static void add_private_ports(Lowering *lowering, const char *machine, MrBuf *out) {
        const Filters *filters = filters_of(lowering);

        for (const PrivatePort *port = filters->ports; port < filters->ports + filters->n_ports;
             port++)
                mr_buf_puts(out, mr_streq(port->machine, machine) ? port->here : port->elsewhere);
}

int lower_filter(Lowering *lowering, const char *node, MrError *err) {
        _cleanup_buf_ MrBuf peers = {}, private_ports = {};

        NODE_PART_EACH (part, lowering->parts, MR_PART_ENDPOINT, node) {
                if (!is_guarded(&part->endpoint))
                        continue;
                add_peers(lowering, &part->endpoint, &peers);
                if (is_for_root(&part->endpoint))
                        mr_buf_printf(&private_ports, "%s root\n",
                                      port_of(lowering, &part->endpoint));
        }
        add_private_ports(lowering, lower_home(lowering, node).machine, &private_ports);
        int r = add_file(lowering, node, MR_PEERS_FILE, &peers, err);
        return r < 0 ? r : add_file(lowering, node, "private-ports", &private_ports, err);
}

/* A replaced host that returns in time keeps its nodes until they have moved. Its address may also
 * be that of its successor, or one that every host has, as on a bridge for containers. */
static MrStrings fenced_addresses(MrArena *arena, const MrTree *machines, bool *ret_has_successor) {
        MrStrings replaced = {}, in_use = {}, fenced = {};

        for (size_t i = 0; i < mr_tree_size(machines); i++) {
                MrMachine machine = mr_machine_read(mr_tree_at(machines, i));
                *ret_has_successor |= machine.replaces != NULL;
                add_addresses(arena, &machine,
                              machine.replaced_by && !machine.is_local &&
                                              mr_tree_size(machine.nodes) == 0
                                      ? &replaced
                                      : &in_use);
        }
        for (size_t i = 0; i < replaced.n; i++)
                if (!mr_strings_has(&in_use, replaced.items[i]))
                        mr_strings_add(arena, &fenced, replaced.items[i]);
        return fenced;
}

/* The nodes of a replaced host start when it boots, with valid certificates. They would take the id
 * of a new node that restarts, or vote beside it. The file stays when it has no address, because
 * its removal would wait for a roll. */
int lower_fence(Lowering *lowering, const MrWorkload *workload, MrError *err) {
        _cleanup_buf_ MrBuf lines = {};
        bool has_successor = false;
        MrStrings ports = {}, fenced = fenced_addresses(lowering->arena,
                                                        mr_environment(lowering->facts)->machines,
                                                        &has_successor);

        if (!has_successor || (!workload->votes && workload->duties.n == 0))
                return 0;
        mr_buf_puts(&lines, MR_FENCE_HEAD);
        PART_EACH (part, lowering->parts, MR_PART_ENDPOINT) {
                const MrEndpoint *endpoint = &part->endpoint;
                const char *port = port_of(lowering, endpoint);
                if (!port || endpoint->listener || endpoint->is_aside ||
                    mr_strings_has(&ports, port))
                        continue;
                mr_strings_add(lowering->arena, &ports, port);
                add_lines(port, &fenced, &lines);
        }
        return add_file(lowering, workload->node, MR_FENCE_FILE, &lines, err);
}

/* The name of the control host, if it can take the object now. */
static const char *control_host(const Lowering *lowering) {
        const MrTree *machines = mr_environment(lowering->facts)->machines;

        for (size_t i = 0; i < mr_tree_size(machines); i++) {
                const MrTree *facts = mr_tree_at(machines, i);
                if (mr_tree_get_bool(facts, MR_MACHINE_KEY(is_local), false) &&
                    !mr_machine_read(facts).offline)
                        return mr_tree_key(machines, i);
        }
        return NULL;
}

void lower_filter_control_host(Lowering *lowering) {
        const char *machine = control_host(lowering);
        _cleanup_buf_ MrBuf lines = {};

        if (machine && lowering->homes.n > 0)
                add_private_ports(lowering, machine, &lines);
        if (lines.size == 0)
                return;
        const MrWorkload *first = lowering->homes.items[0].workload;
        MrManifest manifest = private_ports_manifest(
                lowering->ns, name_on_machine(lowering->arena, first->group, machine),
                mr_buf_text(&lines));
        manifest.machine = machine;
        manifest.owner = mr_owner_of_tags(lowering->arena, &first->tags);
        mr_manifests_add(lowering->out, manifest);
}

/* Whether the spec keeps somebody out, and the endpoint's host cannot. */
static bool lacks_filter(const Lowering *lowering, const MrEndpoint *endpoint) {
        const MrStrings *peers = &endpoint->peers;

        if (!is_guarded(endpoint) || !lower_host(lowering, endpoint->node)->packet_filter.no)
                return false;
        for (size_t i = 0; i < peers->n; i++)
                if (mr_streq(peers->items[i], "0.0.0.0/0") &&
                    (i + 1 == peers->n || peers->items[i + 1][0] != '!'))
                        return false;
        return true;
}

/* Only where there are Hosts: an upgrade must not open the firewall of a single one. A port without
 * a listener is opened only behind its own filter. */
int lower_firewall(Lowering *lowering, const char *node, MrError *err) {
        _cleanup_buf_ MrBuf lines = {};

        if (!lower_home(lowering, node).machine)
                return 0;
        NODE_PART_EACH (part, lowering->parts, MR_PART_ENDPOINT, node)
                if (!part->endpoint.loopback_only &&
                    (part->endpoint.listener || !lacks_filter(lowering, &part->endpoint)))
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

/* --- what users see */

static const char *name_of(const Lowering *lowering, const MrEndpoint *endpoint) {
        return mr_arena_strf(lowering->arena, "%s %s", endpoint->listener ? "listener" : "port",
                             endpoint->listener ?: endpoint->name);
}

static const char *filter_advice(const Lowering *lowering, const char *node) {
        return mr_arena_strf(lowering->arena,
                             "nftables is missing or fails on %s; install the package nftables, or "
                             "see 'journalctl -u millrace-peers' there",
                             lower_home(lowering, node).machine ?: "this host");
}

const char *lower_filter_pending(const Lowering *lowering, const char *node) {
        const MrNodeFact *fact = mr_facts_node(lowering->facts, node);

        NODE_PART_EACH (part, lowering->parts, MR_PART_ENDPOINT, node)
                if (!(fact && fact->applied) && lacks_filter(lowering, &part->endpoint))
                        return mr_arena_strf(lowering->arena, "a packet filter for %s: %s",
                                             name_of(lowering, &part->endpoint),
                                             filter_advice(lowering, node));
        return NULL;
}

static const char *admitted_text(const Lowering *lowering, const MrEndpoint *endpoint) {
        MrStrings peers = without_words(lowering->arena, &endpoint->peers);
        _cleanup_buf_ MrBuf text = {};

        if (!is_guarded(endpoint))
                return "any address";
        if (is_for_root(endpoint))
                return "only root on its host";
        if (is_private(endpoint))
                return "only its nodes, the daemon, and root on their hosts";
        mr_buf_puts(&text, admits_all_hosts(endpoint)   ? "loopback, the control host, every Host"
                           : admits_own_hosts(endpoint) ? "the hosts of its nodes, the control host"
                                                        : "loopback");
        for (size_t i = 0; i < peers.n && i < NAMED_MAX; i++) {
                bool is_exception = peers.items[i][0] == '!';
                mr_buf_printf(&text, "%s %s", is_exception ? " except" : ",",
                              peers.items[i] + is_exception);
        }
        if (peers.n > NAMED_MAX)
                mr_buf_printf(&text, " (and %zu more entries)", peers.n - NAMED_MAX);
        return mr_arena_strf(lowering->arena, "only %s", mr_buf_text(&text));
}

static void tell_of(Lowering *lowering, const MrEndpoint *endpoint, const char *name) {
        mr_manifests_admit(lowering->out, name, admitted_text(lowering, endpoint));
        if (networks_of(lowering, endpoint).n > LOWER_NETWORKS_MAX)
                mr_manifests_warn(lowering->out, "PeersNotEnforced",
                                  "%s admits only a part of its peers, because a host takes up to "
                                  "%d networks; use fewer exceptions",
                                  name_of(lowering, endpoint), LOWER_NETWORKS_MAX);
}

/* All nodes have the same listeners, so each is told once. */
void lower_filter_report(Lowering *lowering) {
        bool has_warned = false;

        PART_EACH (part, lowering->parts, MR_PART_ENDPOINT) {
                const MrEndpoint *endpoint = &part->endpoint;
                const char *name = endpoint->listener ?: endpoint->name;
                if (!(endpoint->is_aside && is_guarded(endpoint)) &&
                    !(endpoint->is_external && (endpoint->listener || endpoint->is_ready_check)))
                        continue;
                if (!mr_pairs_get(mr_manifests_admitted(lowering->out), name))
                        tell_of(lowering, endpoint, name);
                if (!lacks_filter(lowering, endpoint) ||
                    lower_filter_pending(lowering, endpoint->node))
                        continue;
                mr_manifests_admit(lowering->out, name,
                                   is_for_root(endpoint) ? "every account of its host"
                                                         : "any address");
                if (!has_warned)
                        mr_manifests_warn(lowering->out, "PeersNotEnforced",
                                          "any client may reach %s, because %s",
                                          name_of(lowering, endpoint),
                                          filter_advice(lowering, endpoint->node));
                has_warned = true;
        }
}
