/* Allocates ports on a shared host. The first node gets the standard ports. Further nodes get an
 * offset in steps of ten. Allocations are stored, because clients depend on them. A port that the
 * spec fixes for a node never moves.
 *
 * If another program listens on an internal port of a new node, all its internal ports are diverted
 * to a higher range. Ports for clients stay. A conflict there delays a restart, and the launcher
 * reports it at a start. */

#include <ctype.h>
#include <string.h>

#include "internal/node-parts.h"
#include "lower.h"
#include "records.h"
#include "str.h"

#define STEP 10
#define DIVERTED 10000 /* the least offset of diverted ports */
#define PORT_MAX 65535

static const char *name_of(Lowering *lowering, const MrEndpoint *endpoint) {
        return mr_arena_strf(lowering->arena, "%s/%s", endpoint->node, endpoint->name);
}

static bool is_internal(const MrEndpoint *endpoint) {
        return !endpoint->is_external && !endpoint->is_aside && !endpoint->is_fixed;
}

/* The offset by which an existing node was diverted, or 0. Operands list internal endpoints first,
 * so the first ready port of the unit shows it, even if the stored state is old or lost. */
static int64_t diverted_offset(const Lowering *lowering, const char *node) {
        _cleanup_free_ char *key = mr_strf("%s/%s", lowering->ns, node);
        int64_t port = mr_tree_get_int(lower_host(lowering, node)->first_ports, key, 0);

        if (port < DIVERTED || port > PORT_MAX)
                return 0;
        NODE_PART_EACH (part, lowering->parts, MR_PART_ENDPOINT, node) {
                int64_t offset = port - part->endpoint.port;
                if (is_internal(&part->endpoint) && offset >= DIVERTED && offset % STEP == 0)
                        return offset;
        }
        return 0;
}

/* The stored port, or 0. A change of the standard port invalidates it. */
static int64_t remembered_port(Lowering *lowering, const MrEndpoint *endpoint) {
        MrPortRecord record = mr_port_record_read(mr_record_get(
                lowering->facts, MR_RECORD_PORT, lowering->ns, name_of(lowering, endpoint)));

        if (record.standard != endpoint->port || endpoint->is_fixed ||
            !lower_home(lowering, endpoint->node).keeps_ports)
                return 0;
        int64_t offset = is_internal(endpoint) ? diverted_offset(lowering, endpoint->node) : 0;
        return offset > 0 ? endpoint->port + offset : record.allocated;
}

/* Nodes without a machine take no ports from each other. */
static const char *given_key(const Lowering *lowering, const char *node, int64_t port) {
        Home home = lower_home(lowering, node);
        const char *place = home.machine ? home.machine : home.waits ? node : "";
        const MrOrigin *origin = mr_parts_origin(lowering->parts, node);

        /* An offline plan has no machines. */
        if (!*place && origin && origin->host && !mr_parts_adoption(lowering->parts)->observed)
                place = origin->host;

        return mr_arena_strf(lowering->arena, "%s %lld", place, (long long) port);
}

/* Whether this lowering has already allocated the port on the node's machine. */
static bool is_taken_here(const Lowering *lowering, const char *node, int64_t port) {
        return mr_pairs_get(&lowering->given, given_key(lowering, node, port)) != NULL;
}

static bool is_of_parts(const Lowering *lowering, const char *owner) {
        const char *rest = mr_below(owner, lowering->ns);

        if (!rest || !strchr(rest, '/'))
                return false;
        _cleanup_free_ char *node = mr_strndup(rest, strcspn(rest, "/"));
        return mr_parts_next_of(lowering->parts, MR_PART_ENDPOINT, node, &(size_t){0});
}

/* Our own nodes' earlier ports are reusable, because their endpoints may be gone. */
static bool is_taken(const Lowering *lowering, const char *node, int64_t port) {
        const MrTree *taken = lower_host(lowering, node)->taken_ports;
        _cleanup_free_ char *text = mr_strf("%lld", (long long) port);
        const char *owner = mr_tree_get_string(taken, text);

        return is_taken_here(lowering, node, port) || (owner && !is_of_parts(lowering, owner));
}

static void give(Lowering *lowering, const MrEndpoint *endpoint, int64_t port) {
        MrArena *arena = lowering->arena;
        const char *address = lower_address(lowering, endpoint->node);
        bool is_here = !homes_elsewhere(lowering->parts, endpoint->node);

        if (is_here)
                mr_pairs_set(arena, &lowering->given, given_key(lowering, endpoint->node, port),
                             "");
        mr_pairs_set(arena, &lowering->ports, name_of(lowering, endpoint),
                     mr_arena_strf(arena, "%lld", (long long) port));
        if (!address)
                return;
        mr_manifests_add_address(lowering->out, (MrAddress){
                                                        .node = endpoint->node,
                                                        .endpoint = endpoint->name,
                                                        .host = address,
                                                        .port = port,
                                                });
        if (is_here)
                mr_record_set(lowering->out, MR_RECORD_PORT, lowering->ns,
                              name_of(lowering, endpoint),
                              mr_port_record_text(arena, (MrPortRecord){endpoint->port, port}));
}

/* Fixed ports are allocated first. */
static int give_fixed(Lowering *lowering, const MrEndpoint *endpoint, MrError *err) {
        if (is_taken(lowering, endpoint->node, endpoint->port))
                return mr_fail(err, MR_INVALID, NULL,
                               "port %lld of %s is in use on this host; choose another for its "
                               "endpoint %s",
                               (long long) endpoint->port, endpoint->node, endpoint->name);
        give(lowering, endpoint, endpoint->port);
        return 0;
}

static bool is_given(const Lowering *lowering, const MrEndpoint *endpoint) {
        _cleanup_free_ char *key = mr_strf("%s/%s", endpoint->node, endpoint->name);
        return mr_pairs_get(&lowering->ports, key) != NULL;
}

/* Endpoints of a node that share one offset: the main ones, or the auxiliary ones. */
typedef struct Together {
        const char *node;
        bool is_aside;
        bool is_only_internal;
} Together;

static bool is_to_give(const Lowering *lowering, const MrPart *part, const Together *together) {
        return part->endpoint.is_aside == together->is_aside &&
               (!together->is_only_internal || is_internal(&part->endpoint)) &&
               !is_given(lowering, &part->endpoint);
}

/* Whether all of the node's endpoints that have no port yet could move by `offset`. */
static bool fits(const Lowering *lowering, const Together *together, int64_t offset) {
        NODE_PART_EACH (part, lowering->parts, MR_PART_ENDPOINT, together->node) {
                if (!is_to_give(lowering, part, together))
                        continue;
                int64_t port = part->endpoint.port + offset;
                if (port > PORT_MAX || is_taken(lowering, together->node, port))
                        return false;
        }
        return true;
}

/* A new endpoint prefers the offset of the node's other endpoints. */
static int64_t first_offset(const Lowering *lowering, const char *node) {
        NODE_PART_EACH (part, lowering->parts, MR_PART_ENDPOINT, node) {
                if (!is_given(lowering, &part->endpoint) || part->endpoint.is_fixed ||
                    part->endpoint.is_aside)
                        continue;
                _cleanup_free_ char *key = mr_strf("%s/%s", node, part->endpoint.name);
                int64_t port;
                if (mr_parse_int(mr_pairs_get(&lowering->ports, key), &port) == 0 &&
                    port - part->endpoint.port < DIVERTED)
                        return port - part->endpoint.port;
        }
        return 0;
}

static void give_at(Lowering *lowering, const Together *together, int64_t offset) {
        NODE_PART_EACH (part, lowering->parts, MR_PART_ENDPOINT, together->node)
                if (is_to_give(lowering, part, together))
                        give(lowering, &part->endpoint, part->endpoint.port + offset);
}

/* Whether a process listens on one of the ports. */
static bool has_listener(const Lowering *lowering, const Together *together, int64_t offset) {
        const MrTree *listening = lower_host(lowering, together->node)->listening;

        NODE_PART_EACH (part, lowering->parts, MR_PART_ENDPOINT, together->node) {
                if (!is_to_give(lowering, part, together))
                        continue;
                _cleanup_free_ char *port =
                        mr_strf("%lld", (long long) part->endpoint.port + offset);
                if (mr_tree_get(listening, port))
                        return true;
        }
        return false;
}

/* Whether an existing node has none of its internal ports yet, as after an adoption. Its unit then
 * begins with another port. */
static bool lacks_internal(Lowering *lowering, const char *node) {
        _cleanup_free_ char *key = mr_strf("%s/%s", lowering->ns, node);
        const char *first = mr_arena_strf(
                lowering->arena, "%lld",
                (long long) mr_tree_get_int(lower_host(lowering, node)->first_ports, key, 0));

        NODE_PART_EACH (part, lowering->parts, MR_PART_ENDPOINT, node)
                if (!is_internal(&part->endpoint) &&
                    mr_streq(mr_pairs_get(&lowering->ports, name_of(lowering, &part->endpoint)),
                             first))
                        return true;
        return false;
}

/* Allocates the node's internal ports if they must not have the usual offset. Sockets do not count
 * for an existing node: they may be its own, and its peers know its ports. */
static void divert(Lowering *lowering, const char *node, int64_t usual) {
        const Together internal = {.node = node, .is_only_internal = true};
        int64_t offset = diverted_offset(lowering, node);

        if ((!mr_facts_node(lowering->facts, node) || lacks_internal(lowering, node)) &&
            has_listener(lowering, &internal, usual)) {
                offset = usual + DIVERTED;
                while (offset < PORT_MAX && (!fits(lowering, &internal, offset) ||
                                             has_listener(lowering, &internal, offset)))
                        offset += STEP;
        }
        if (offset > 0 && fits(lowering, &internal, offset))
                give_at(lowering, &internal, offset);
}

static int give_together(Lowering *lowering, const Together *together, MrError *err) {
        int64_t offset = first_offset(lowering, together->node), next = 0;

        while (!fits(lowering, together, offset)) {
                offset = next;
                next += STEP;
                if (offset > PORT_MAX)
                        return mr_fail(err, MR_INVALID, NULL,
                                       "no free ports are left on this host for %s; choose other "
                                       "listener ports",
                                       together->node);
        }
        if (!together->is_aside)
                divert(lowering, together->node, offset);
        give_at(lowering, together, offset);
        return 0;
}

static int give_rest(Lowering *lowering, bool is_aside, MrError *err) {
        PART_EACH (part, lowering->parts, MR_PART_ENDPOINT) {
                if (part->endpoint.is_aside != is_aside || is_given(lowering, &part->endpoint))
                        continue;
                Together together = {.node = part->endpoint.node, .is_aside = is_aside};
                int r = give_together(lowering, &together, err);
                if (r < 0)
                        return r;
        }
        return 0;
}

int lower_ports(Lowering *lowering, MrError *err) {
        const MrParts *parts = lowering->parts;

        PART_EACH (part, parts, MR_PART_ENDPOINT) {
                bool is_elsewhere = homes_elsewhere(parts, part->endpoint.node);
                if (is_elsewhere)
                        give(lowering, &part->endpoint, part->endpoint.port);
                if (is_elsewhere || !part->endpoint.is_fixed)
                        continue;
                int r = give_fixed(lowering, &part->endpoint, err);
                if (r < 0)
                        return r;
        }
        for (size_t i = 0; i < mr_parts_size(parts); i++) {
                const MrPart *part = mr_parts_at(parts, i);
                int64_t port = part->kind == MR_PART_ENDPOINT &&
                                               !homes_elsewhere(parts, part->endpoint.node)
                                       ? remembered_port(lowering, &part->endpoint)
                                       : 0;
                /* The spec may have fixed this port for another node since. */
                if (port > 0 && !is_taken_here(lowering, part->endpoint.node, port))
                        give(lowering, &part->endpoint, port);
        }
        int r = give_rest(lowering, false, err);
        return r < 0 ? r : give_rest(lowering, true, err);
}

/* --- conflicts */

/* Whether a value is the port, or has it as ":PORT" or "=PORT". */
static bool names_port(const MrTree *settings, const char *port) {
        for (size_t i = 0; i < mr_tree_size(settings); i++) {
                const char *value = mr_tree_string(mr_tree_at(settings, i)) ?: "";
                for (const char *at = value; (at = strstr(at, port)); at++)
                        if ((at == value || at[-1] == ':' || at[-1] == '=') &&
                            !isdigit((unsigned char) at[strlen(port)]))
                                return true;
        }
        return false;
}

/* A host does not say whose socket it is. A node that takes over a port from another one must not
 * wait for it, because the two may swap. */
static bool may_be_ours(const Lowering *lowering, const char *machine, const char *port) {
        PART_EACH (part, lowering->parts, MR_PART_WORKLOAD) {
                const MrNodeFact *fact = mr_facts_node(lowering->facts, part->workload.node);
                if (fact && fact->pid > 0 && mr_streq(fact->host, machine) &&
                    (!fact->settings || names_port(fact->settings, port)))
                        return true;
        }
        return false;
}

/* The JVM ends if JMX or an agent cannot have its port. A foreign process does not show its
 * options. */
static bool needs_port(const Lowering *lowering, const MrEndpoint *endpoint,
                       const MrTree *properties, const char *port) {
        const bool is_set = names_port(mr_tree_get(properties, "settings"), port);

        if (!endpoint->is_aside)
                return is_set && endpoint->is_external && endpoint->is_ready_check;
        return (is_set || names_port(mr_tree_get(properties, "jvm_options"), port)) &&
               !mr_node_is_foreign(lowering->facts, endpoint->node);
}

const char *lower_port_problem(Lowering *lowering, const char *node, const MrTree *properties) {
        const MrNodeFact *fact = mr_facts_node(lowering->facts, node);

        if (!fact || fact->state != MR_NODE_RUNNING ||
            mr_streq(fact->fingerprint, mr_tree_get_string(properties, "fingerprint")))
                return NULL;
        NODE_PART_EACH (part, lowering->parts, MR_PART_ENDPOINT, node) {
                const MrEndpoint *endpoint = &part->endpoint;
                const char *port = mr_pairs_get(&lowering->ports, name_of(lowering, endpoint));
                /* The observation has a name for a socket that the JVM of a node has opened. */
                const MrTree *holder =
                        port ? mr_tree_get(lower_host(lowering, node)->listening, port) : NULL;
                if (!holder || mr_tree_string(holder) ||
                    !needs_port(lowering, endpoint, properties, port) ||
                    may_be_ours(lowering, fact->host, port))
                        continue;
                return mr_arena_strf(
                        lowering->arena,
                        "port %s is taken by another process on %s; stop that process, or %s", port,
                        fact->host ?: "the host",
                        endpoint->is_aside ? "take the change back"
                                           : "give the listener another port");
        }
        return NULL;
}
