/* Prometheus' HTTP service discovery. It keeps its last list when this daemon is lost. So the list
 * has the standbys too, and a promoted one is scraped without a change to Prometheus. */

#include <string.h>

#include "api/operations/operations.h"
#include "model/host-states.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

void api_set_metrics_port(Api *api, const char *address, unsigned port) {
        api->metrics_port = mr_starts_with(address, "127.") || mr_streq(address, "::1") ? 0 : port;
}

static void add_standbys(const Api *api, MrTree *targets) {
        _cleanup_resources_ StoreResources hosts = {};

        if (api->metrics_port == 0 || store_list(api->store, "Host", NULL, &hosts, NULL) < 0)
                return;
        for (size_t i = 0; i < hosts.n; i++) {
                const MrTree *host = hosts.items[i].tree;
                const char *standby = mr_tree_find_string(host, "status.standby"),
                           *address = mr_tree_find_string(host, "spec.address");
                if (!standby || !address || mr_streq(standby, STANDBY_CONTROL))
                        continue;
                _cleanup_free_ char *text = mr_strf(strchr(address, ':') ? "[%s]:%u" : "%s:%u",
                                                    address, api->metrics_port);
                MrTree *target = mr_tree_new_map();
                mr_tree_set_string(mr_tree_need_map(target, "labels"), "job", "millrace");
                mr_tree_append(mr_tree_need_list(target, "targets"), mr_tree_new_string(text));
                mr_tree_append(targets, target);
        }
}

void api_handle_targets(Call *call) {
        if (!call->api->ops->targets)
                return call_fail(call, 501, "scrape targets cannot be listed here");
        _cleanup_(mr_tree_freep) MrTree *targets = call->api->ops->targets(call->api->engine);
        if (!targets)
                return call_fail(call, 503,
                                 "the first pass over all resources is not done yet, or another "
                                 "millraced manages them");
        add_standbys(call->api, targets);
        call->response->status = 200;
        call->response->content_type = "application/json";
        mr_json_write(targets, 0, &call->response->body);
}
