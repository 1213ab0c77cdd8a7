/* Remembers how a cluster is reached, for `millctl kafka`, and keeps its exporter, its ping and the
 * checks of its addresses. */

#include "base/clock.h"
#include "internal/reach.h"
#include "private.h"
#include "protocols/access.h"

static MrTree *contact_of(const MrProbe *probe, const MrManifests *wanted) {
        MrTree *contact = access_describe(probe, wanted);
        const MrTree *addresses = mr_tree_get(contact, "addresses");

        if (!addresses)
                return contact;
        MrTree *list = mr_tree_new_list();
        MR_TREE_EACH (address, addresses) {
                MrTree *entry = mr_tree_append(list, mr_tree_new_map());
                mr_tree_set_string(entry, "host", mr_tree_get_string(address, "host"));
                mr_tree_set_int(entry, "port", mr_tree_get_int(address, "port", 0));
                mr_tree_set_string(entry, "serverName", mr_tree_get_string(address, "server_name"));
        }
        mr_tree_set(contact, "addresses", list);
        return contact;
}

static void ping_changed(void *userdata) {
        Tracked *tracked = userdata;

        tracked->probing->ping_usec = now_usec();
        workqueue_add(tracked, 0, "other nodes answer than before");
}

static void reach_changed(void *userdata) {
        workqueue_add(userdata, 0, "other addresses answer than before");
}

void monitor_add_views(const Tracked *tracked, MrFacts *facts) {
        if (tracked->probing && tracked->probing->reach)
                facts_set_view(facts, MR_REACH_VIEW, reach_result(tracked->probing->reach));
        if (tracked->probing && tracked->probing->ping && ping_result(tracked->probing->ping))
                facts_set_view(facts, PING_VIEW, ping_result(tracked->probing->ping));
}

void monitor_note_contact(Monitor *monitor, Tracked *tracked, const Desire *desire) {
        const MrResource *resource = &tracked->document->resource;
        const MrTenantOps *ops =
                registry_operand_of(monitor->args->registry, resource->kind)->tenants;
        const MrProbe *probe = ops ? desire_probe(desire, ops->protocol) : NULL;
        Probing *state = tracked->probing;

        mr_tree_free(state->contact);
        state->contact = probe && probe->secret ? contact_of(probe, desire->wanted) : NULL;
        exporter_update(&state->exporter, views_means(state->views), resource, probe);
        if (!state->ping)
                state->ping = ping_new(views_means(state->views), ping_changed, tracked);
        ping_wake(state->ping);
        if (!state->reach)
                state->reach = reach_new(monitor->means, reach_changed, tracked);
        reach_update(state->reach, mr_parts_to_reach(desire->parts));
}

void monitor_export(Monitor *monitor, MrBuf *out) {
        _cleanup_free_ Exporter **all = NULL;
        size_t n = 0, allocated = 0;

        TRACKED_EACH (tracked, cache_resources(monitor->cache))
                if (tracked->probing->exporter) {
                        MR_GROW(all, n, allocated);
                        all[n++] = tracked->probing->exporter;
                }
        exporters_scrape(all, n, out);
}

MrTree *monitor_response_times(const Tracked *tracked) {
        return tracked->probing && tracked->probing->ping
                       ? ping_response_times(tracked->probing->ping)
                       : NULL;
}

bool monitor_is_slow(const Tracked *tracked, const char *id) {
        return mr_tree_get(mr_tree_get(ping_result(tracked->probing->ping), "slow"), id);
}

MrTree *monitor_traffic(const Tracked *tracked) {
        if (!tracked->probing || !tracked->probing->exporter)
                return NULL;
        MrTree *report = exporter_traffic(tracked->probing->exporter);
        if (tracked->probing->ping)
                ping_add_response_times(tracked->probing->ping, report);
        return report;
}
