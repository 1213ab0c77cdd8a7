/* Whether a machine may shut down, over all resources that have nodes on it. */

#include <assert.h>

#include "base/clock.h"
#include "private.h"

void hosts_forget(Tracked *tracked) {
        if (!tracked->hosts)
                return;
        mr_tree_free(tracked->hosts->stops);
        mr_tree_free(tracked->hosts->issuers);
        free(TAKE(tracked->hosts));
}

static const MrTree *stops_of(const Tracked *owner) {
        return owner->hosts ? owner->hosts->stops : NULL;
}

/* The readable resources with a node on the machine. The caller frees `items`. */
static TrackedList owners_on(const Hosts *hosts, const char *machine) {
        const MrTree *nodes = observer_machine(hosts->observer, machine).nodes;
        TrackedList owners = {};

        for (size_t i = 0; i < mr_tree_size(nodes); i++) {
                const char *key = mr_tree_get_string(
                        mr_tree_get(observer_last(hosts->observer)->nodes, mr_tree_key(nodes, i)),
                        MR_NODE_KEY(fact.owner));
                Tracked *owner = key ? tracked_list_find(cache_resources(hosts->cache), key) : NULL;
                if (owner && owner->document && !tracked_list_find(&owners, key))
                        tracked_list_add(&owners, owner);
        }
        return owners;
}

static void add_reason(MrTree *list, const Tracked *owner, const char *prefix, const char *text) {
        _cleanup_free_ char *line = mr_strf("%s: %s%s", owner->key, prefix, text);

        mr_tree_append(list, mr_tree_new_string(line));
}

static void add_reasons(MrTree *list, const Tracked *owner, const char *machine, const char *key) {
        const MrTree *reasons = mr_tree_get(mr_tree_get(stops_of(owner), machine), key);

        for (size_t i = 0; i < mr_tree_size(reasons); i++)
                add_reason(list, owner, "", mr_tree_string(mr_tree_at(reasons, i)));
}

/* --- the inhibitor */

/* If the daemon's machine fails, this resource loses nodes, and no daemon is left to say so. */
static bool depends_on_own_machine(const Hosts *hosts, const Tracked *owner, const char *machine) {
        const MrTree *stops = stops_of(owner);

        if (!mr_tree_get_bool(mr_tree_get(stops, machine), "serves", false))
                return false;
        for (size_t i = 0; i < mr_tree_size(stops); i++)
                if (observer_machine(hosts->observer, mr_tree_key(stops, i)).is_local)
                        return !mr_streq(mr_tree_key(stops, i), machine);
        return false;
}

/* Only reasons that end by themselves inhibit. The others would block every shutdown. */
void hosts_inhibit(Hosts *hosts, const char *machine) {
        const MrPlatformOps *ops = hosts->args->platform->platform;
        _cleanup_(mr_tree_freep) MrTree *waits = mr_tree_new_list();
        TrackedList owners = owners_on(hosts, machine);
        bool needs_daemon = false, is_known = true;

        for (size_t i = 0; i < owners.n; i++) {
                const Tracked *owner = owners.items[i];
                is_known = is_known && (stops_of(owner) || owner->error);
                needs_daemon = needs_daemon || depends_on_own_machine(hosts, owner, machine);
                add_reasons(waits, owner, machine, "waits");
        }
        free(owners.items);
        /* A new daemon lifts no inhibitor before it has judged all resources of the machine. */
        if (ops->inhibit && (is_known || mr_tree_size(waits) > 0))
                ops->inhibit(observer_platform(hosts->observer), machine,
                             mr_tree_string(mr_tree_at(waits, 0)), needs_daemon);
}

void hosts_note_stops(Hosts *hosts, Tracked *tracked, MrTree *take_stops) {
        _cleanup_(mr_tree_freep) MrTree *before = TRACKED_STATE(tracked->hosts)->stops;
        const MrTree *machines = observer_machines(hosts->observer);

        /* Only a real plan may count towards lifting an inhibitor. */
        assert(machines && !tracked->instead && !tracked->tenant);
        tracked->hosts->stops = take_stops;
        if (before && mr_tree_equal(before, take_stops))
                return;
        for (size_t i = 0; i < mr_tree_size(machines); i++)
                hosts_inhibit(hosts, mr_tree_key(machines, i));
}

/* --- answers for the local API */

void hosts_add_stop_waits(const Hosts *hosts, const char *machine, MrTree *waits) {
        TrackedList owners = owners_on(hosts, machine);

        for (size_t i = 0; i < owners.n; i++)
                for (size_t k = 0; k < mr_tree_size(owners.items[i]->steps); k++) {
                        const MrTree *step = mr_tree_at(owners.items[i]->steps, k);
                        const char *node = mr_tree_get_string(step, "node");
                        if (!mr_streq(mr_tree_get_string(step, "verb"), "stop"))
                                continue;
                        MrObservedNode seen = observer_node(
                                hosts->observer, mr_tree_get_string(step, "namespace"), node);
                        if (mr_streq(seen.fact.host, machine))
                                mr_tree_set_string(waits, node, mr_tree_get_string(step, "waits"));
                }
        free(owners.items);
}

/* "serves" gets the resources that `millctl host patch` waits for after the reboot. */
static void add_verdict(Hosts *hosts, Tracked *owner, const char *machine, uint64_t since,
                        MrTree *answer) {
        const char *pending = monitor_need_fresh(hosts->monitor, owner, since);
        MrTree *waits = mr_tree_get(answer, "waits");

        if (pending) {
                _cleanup_free_ char *text = mr_strf("%s: %s", owner->key, pending);
                mr_tree_set_string(answer, "pending", text);
        }
        if (owner->error)
                add_reason(waits, owner, "its last pass failed: ", owner->error);
        add_reasons(waits, owner, machine, "waits");
        add_reasons(mr_tree_get(answer, "breaks"), owner, machine, "breaks");
        if (mr_tree_get_bool(mr_tree_get(stops_of(owner), machine), "serves", false))
                mr_tree_set_bool(mr_tree_need_map(answer, "serves"), owner->key, true);
}

static void add_unmanaged(const Hosts *hosts, const MrTree *nodes, MrTree *waits) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();

        for (size_t i = 0; i < mr_tree_size(nodes); i++) {
                const char *why = hosts_why_unmanaged(hosts, mr_tree_key(nodes, i), arena);
                if (why)
                        mr_tree_append(waits, mr_tree_new_string(why));
        }
}

int hosts_ok_to_stop(Hosts *hosts, const char *kind, const char *ns, const char *name,
                     uint64_t since, MrTree **ret, MrError *err) {
        Tracked *host = cache_get(hosts->cache, kind, ns, name);
        MrMachine machine = observer_machine(hosts->observer, name);

        if (!host || !host->document || !host->document->resource.kind->is_machine ||
            !hosts->args->platform->platform->set_machines)
                return mr_fail(err, MR_INVALID, NULL,
                               "%.64s is not a Host of this platform; see 'millctl get hosts'",
                               name);
        since = since > 0 ? since : now_usec();
        *ret = mr_tree_new_map();
        mr_tree_set_int(*ret, "since", (int64_t) since);
        mr_tree_set_string(*ret, "pending", monitor_need_fresh(hosts->monitor, host, since));
        mr_tree_need_list(*ret, "breaks");
        MrTree *waits = mr_tree_need_list(*ret, "waits");
        if (machine.offline)
                mr_tree_append(waits, mr_tree_new_string("the host is offline, so the state of "
                                                         "its nodes is unknown"));
        add_unmanaged(hosts, machine.nodes, waits);
        TrackedList owners = owners_on(hosts, name);
        for (size_t i = 0; i < owners.n; i++)
                add_verdict(hosts, owners.items[i], name, since, *ret);
        free(owners.items);
        return 0;
}
