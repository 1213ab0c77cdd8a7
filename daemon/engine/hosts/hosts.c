/* Passes the Hosts to the platform, and reports their status. */

#include <inttypes.h>
#include <string.h>

#include "base/message-ids.h"
#include "internal/observed.h"
#include "internal/spares.h"
#include "model/host-states.h"
#include "private.h"
#include "reconcile/order/gates.h"
#include "store/records.h"

void hosts_send(Hosts *hosts) {
        const MrPlatformOps *ops = hosts->args->platform->platform;
        _cleanup_(mr_tree_freep) MrTree *documents = mr_tree_new_list();

        if (!ops->set_machines)
                return;
        TRACKED_EACH (tracked, cache_resources(hosts->cache))
                if (tracked->document && tracked->kind->is_machine)
                        mr_tree_append(documents, mr_tree_copy(tracked->document->resource.tree));
        ops->set_machines(observer_platform(hosts->observer), documents);
}

/* --- what other resources take of a machine */

/* The facts of the machine of "NS/NODE". A node without a stored home is from the time before the
 * first Host. */
static MrTree *machine_of(MrTree *machines, const MrPairs *homes, const char *node) {
        const char *name = mr_pairs_get(homes, node);

        for (size_t i = 0; !name && i < mr_tree_size(machines); i++)
                if (mr_tree_get_bool(mr_tree_at(machines, i), MR_MACHINE_KEY(is_local), false))
                        return mr_tree_at(machines, i);
        return name ? mr_tree_get(machines, name) : NULL;
}

static bool is_wanted(const Hosts *hosts, const char *key) {
        TRACKED_EACH (tracked, cache_resources(hosts->cache)) {
                const char *node =
                        tracked->document ? mr_below(key, tracked->document->resource.ns) : NULL;
                if (node && node_states_find(tracked_nodes(tracked), node))
                        return true;
        }
        return false;
}

/* Gives each machine the traits of its nodes. A node that does not exist yet counts while a
 * resource wants it, so resources that are applied together see each other. */
static int add_traits(const Hosts *hosts, MrTree *machines, const MrPairs *homes, MrError *err) {
        _cleanup_records_ StoreRecords all = {};

        int r = store_records(hosts->args->store, (RecordQuery){MR_RECORD_TRAITS}, &all, err);
        for (size_t i = 0; i < mr_tree_size(machines); i++)
                mr_tree_remove(mr_tree_at(machines, i), MR_MACHINE_KEY(traits));
        RECORD_EACH (one, all) {
                const char *host = mr_tree_get_string(
                        mr_tree_get(observer_last(hosts->observer)->nodes, one->id),
                        MR_NODE_KEY(fact.host));
                MrTree *machine = host                        ? mr_tree_get(machines, host)
                                  : is_wanted(hosts, one->id) ? machine_of(machines, homes, one->id)
                                                              : NULL;
                if (machine)
                        mr_tree_set_string(mr_tree_need_map(machine, MR_MACHINE_KEY(traits)),
                                           one->id, one->value);
        }
        return r;
}

/* The map itself stays, because decoded facts borrow it. */
static void clear_ports(MrTree *machine) {
        MrTree *ports = mr_tree_need_map(machine, MR_MACHINE_KEY(taken_ports));

        for (size_t i = mr_tree_size(ports); i-- > 0;)
                mr_tree_remove_at(ports, i);
}

int hosts_add_taken(Hosts *hosts, MrError *err) {
        _cleanup_records_ StoreRecords stored = {}, ports = {};
        MrTree *machines = observer_machines(hosts->observer),
               *host = observer_last(hosts->observer)->host;
        MrPairs homes = {};

        int r = store_records(hosts->args->store, (RecordQuery){MR_RECORD_PORT}, &ports, err);
        if (r >= 0 && machines)
                r = store_records(hosts->args->store, (RecordQuery){MR_RECORD_HOME}, &stored, err);
        if (r < 0)
                return r;
        RECORD_EACH (home, stored)
                mr_pairs_set(stored.arena, &homes, home->id,
                             mr_home_record_read(stored.arena, home->value).machine);
        clear_ports(host);
        for (size_t i = 0; i < mr_tree_size(machines); i++)
                clear_ports(mr_tree_at(machines, i));
        RECORD_EACH (port, ports) {
                _cleanup_free_ char *node =
                        mr_strndup(port->id, (size_t) (strrchr(port->id, '/') - port->id));
                _cleanup_free_ char *number =
                        mr_strf("%" PRId64, mr_port_record_read(port->value).allocated);
                MrTree *facts = machines ? machine_of(machines, &homes, node) : host;
                if (facts)
                        mr_tree_set_string(mr_tree_get(facts, MR_MACHINE_KEY(taken_ports)), number,
                                           port->id);
        }
        return machines ? add_traits(hosts, machines, &homes, err) : 0;
}

/* --- status */

static char *clock_text(MrMachine machine) {
        int64_t sec = mr_number_or(machine.clock_sec, 0);

        if (!machine.clock_sec.is_known)
                return NULL;
        return sec == 0 ? mr_strdup("ok") : mr_strf("%+" PRId64 "s", sec);
}

static MrTree *status_of(MrMachine machine) {
        const MrTree *nodes = machine.nodes;
        _cleanup_free_ char *clock = clock_text(machine);
        MrTree *status = mr_tree_new_map(), *names = mr_tree_need_list(status, "nodes");

        for (size_t i = 0; i < mr_tree_size(nodes); i++)
                mr_tree_append(names, mr_tree_new_string(mr_tree_key(nodes, i)));
        mr_tree_set_int(status, "nodeCount", (int64_t) mr_tree_size(nodes));
        mr_tree_set_string(status, "address", machine.address);
        if (machine.addresses)
                mr_tree_set(status, "addresses", mr_tree_copy(machine.addresses));
        mr_tree_set_string(status, "zone", mr_tree_get_string(machine.labels, MR_ZONE_LABEL));
        mr_tree_set_string(status, "clock", clock);
        mr_tree_set_string(status, "version", machine.package);
        mr_tree_set_string(status, "build", machine.build);
        return status;
}

/* The first node of the machine that is not stopped, or NULL. */
static const char *first_running(const Hosts *hosts, MrMachine machine) {
        const MrTree *nodes = machine.nodes;

        for (size_t i = 0; i < mr_tree_size(nodes); i++) {
                MrObservedNode node = observer_node_by_key(hosts->observer, mr_tree_key(nodes, i));
                if (gates_is_up(node.fact.state))
                        return mr_tree_key(nodes, i);
        }
        return NULL;
}

typedef struct State {
        const char *reason;
        const char *message; /* why it takes no nodes; NULL: it is ready */
} State;

static State state_of_drain(const Hosts *hosts, MrMachine machine, const MrTree *status,
                            MrArena *arena) {
        const char *running = first_running(hosts, machine),
                   *leaving = mr_tree_string(mr_tree_at(mr_tree_get(status, HOST_LEAVING), 0)),
                   *staying = mr_tree_key(machine.nodes, 0);
        const char *unmanaged = running ? hosts_why_unmanaged(hosts, running, arena) : NULL;

        if (unmanaged)
                return (State){HOST_DRAINING, unmanaged};
        if (running || leaving)
                return (State){
                        HOST_DRAINING,
                        mr_arena_strf(arena, "%s %s; 'millctl plan' shows what it waits for",
                                      running ?: leaving,
                                      running ? "still runs" : "does not run elsewhere yet")};
        if (staying && !machine.is_in_maintenance && hosts_is_unmanaged(hosts, staying))
                return (State){HOST_DRAINED, mr_arena_strf(arena,
                                                           "%s is stopped, and moves only when the "
                                                           "daemon can read its resource",
                                                           staying)};
        if (staying && !machine.is_in_maintenance)
                return (State){HOST_DRAINED,
                               mr_arena_strf(arena,
                                             "%s is stopped, and no other host fits; add one with "
                                             "'millctl host add', or name one with 'millctl move'",
                                             staying)};
        return (State){machine.is_in_maintenance ? HOST_MAINTENANCE : HOST_DRAINED,
                       "no node runs on it; 'millctl host undrain' ends that"};
}

static State state_of(const Hosts *hosts, const MrResource *host, MrMachine machine,
                      const MrTree *status, MrArena *arena) {
        const MrTree *problem = mr_tree_at(machine.problems, 0);
        const char *successor = machine.replaced_by,
                   *outdated = facts_read_machine(
                                       mr_tree_get(observer_machines(hosts->observer), host->name))
                                       .outdated;

        if (host->is_deleted)
                return (State){HOST_DELETING,
                               "it still has nodes; move them away with 'millctl host "
                               "drain', or run 'millctl host replace'"};
        if (successor)
                return (State){HOST_REPLACED,
                               mr_arena_strf(arena,
                                             "%s replaces it; 'millctl host remove %s' deletes it",
                                             successor, host->name)};
        if (machine.offline)
                return (State){HOST_OFFLINE, machine.offline};
        if (machine.is_in_maintenance || machine.is_drained)
                return state_of_drain(hosts, machine, status, arena);
        if (outdated)
                return (State){HOST_OUTDATED, outdated};
        if (problem)
                return (State){HOST_MISCONFIGURED, mr_problem_read(problem).message};
        const MrTree *machines = observer_machines(hosts->observer);
        return (State){mr_spare_after(machines, mr_tree_place(machines, host->name)) > 0
                               ? HOST_SPARE
                               : HOST_ONLINE};
}

static void report_outage(Hosts *hosts, Tracked *tracked, const State *state) {
        const char *name = tracked->document->resource.name;
        HostState *known = TRACKED_STATE(tracked->hosts);
        bool is_offline = mr_streq(state->reason, HOST_OFFLINE);

        if (is_offline && !known->is_offline) {
                _cleanup_free_ char *text =
                        mr_strf("host %s is offline, and its nodes are left unchanged: %s", name,
                                state->message);
                emitter_warning(hosts->emitter, tracked, "HostOffline", text);
                known->is_offline = true;
        } else if (known->is_offline && !observer_machine(hosts->observer, name).offline) {
                log_notice(NULL, MSG_HOSTD_REACHED, "Host %s is online again.", name);
                known->is_offline = false;
        }
}

/* Without its Host, the nodes of another machine could not be reached. */
static bool may_be_deleted(MrMachine machine) {
        return mr_tree_size(machine.nodes) == 0 || machine.is_local;
}

void hosts_reconcile(Hosts *hosts, Tracked *tracked) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const MrResource *host = &tracked->document->resource;
        MrMachine machine = observer_machine(hosts->observer, host->name);

        tracked_set_settled(tracked, true);
        if (host->is_deleted && may_be_deleted(machine)) {
                (void) store_remove(hosts->args->store, host->kind->name, host->ns, host->name,
                                    NULL);
                return;
        }
        _cleanup_(mr_tree_freep) MrTree *status =
                machine.is_seen ? status_of(machine) : mr_tree_new_map();
        if (machine.is_drained && !machine.is_in_maintenance)
                hosts_report_leaving(hosts, tracked, status);
        State state = machine.is_seen
                              ? state_of(hosts, host, machine, status, arena)
                              : (State){"Unsupported", "this platform chooses its machines itself"};
        report_outage(hosts, tracked, &state);
        standby_report(hosts->standbys, tracked, status);
        hosts_report_issuers(hosts, host->name, status);
        status_report_state(hosts->reporter, tracked, status, state.reason, state.message);
        if (!machine.is_late)
                monitor_note_fresh(hosts->monitor, tracked, NULL, NULL);
        hosts_inhibit(hosts, host->name);
}
