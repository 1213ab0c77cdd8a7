/* How to look at the workers of a Connect cluster, and what the view says about them. */

#include "connect.h"

#include <string.h>

#include "fact-list.h"
#include "internal/assumed.h"

/* A failed task is noticed only by a look, which is one request. */
#define SWEEP_MS 10000

static const char *why_unready(const Workers *workers, const MrTree *view, const char *node) {
        const MrTree *worker = mr_tree_get(mr_tree_get(view, "workers"), node);
        const char *waits = mr_tree_get_string(worker ? worker : view, worker ? "waits" : "error");
        const MrNodeFact *fact = mr_facts_node(workers->facts, node);

        if (!fact || fact->state != MR_NODE_RUNNING)
                return mr_node_state_name(fact ? fact->state : MR_NODE_ABSENT);
        if (mr_tree_get_bool(worker, "joined", false))
                return NULL;
        return waits ? mr_arena_strf(workers->arena, "it has not joined the group: %s", waits)
                     : "it has not been checked yet";
}

/* The core expands references in a status. */
static void report_plugins(const MrTree *view, MrTree *status) {
        const MrTree *plugins = mr_tree_get(view, "plugins");
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(plugins, 0, &text);
        if (mr_tree_size(plugins) > 0 && !strstr(text.data, "@{"))
                mr_tree_set(status, "connectorPlugins", mr_tree_copy(plugins));
}

void connect_look(const RestTls *tls, MrDesired *ret) {
        const Workers *workers = tls->workers;
        const MrTree *view = mr_facts_view(workers->facts, CONNECT_PROBE);
        MrProbe *probe = mr_arena_new_array(workers->arena, MrProbe, 1);

        *probe = (MrProbe){
                .name = CONNECT_PROBE, .protocol = CONNECT_PROBE, .endpoint = REST_ENDPOINT};
        for (int64_t i = 0; i < workers->spec->replicas; i++)
                mr_strings_add(workers->arena, &probe->nodes, workers_node(workers, i));
        rest_tls_look(tls, probe);
        ret->probes = (MrProbes){.items = probe, .n = probe->nodes.n > 0};
        MR_EACH (node, probe->nodes) {
                mr_health_add(ret->parts, &ret->health, *node);
                mr_wait(ret->parts, (MrWait){MR_GATE_READY, *node,
                                             .message = why_unready(workers, view, *node)});
        }
        /* It may have connectors that are in no file. */
        if (mr_assumed(workers->facts))
                mr_tree_set_int(mr_tree_need_map(mr_assumed(workers->facts)->views, CONNECT_PROBE),
                                "connectors", 1);
        report_plugins(view, ret->status);
        ret->sweep_ms = SWEEP_MS;
}
