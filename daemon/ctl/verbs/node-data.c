/* millctl start-empty, delete-data and move: the requests after which a node has an empty disk. */

#include "ctl/ctl-api.h"
#include "ctl/node-preview.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

typedef struct Request {
        const char *plural;           /* of its route */
        const char *preview, *result; /* both follow the node's name */
        bool takes_removed;           /* the node may be gone */
} Request;

static const Request start_empty = {
        .plural = "renewals",
        .preview = "would start with an empty disk, if it has lost its data",
        .result = "starts again with an empty disk when that is safe; see 'millctl plan'",
};

static const Request delete_data = {
        .plural = "discards",
        .preview = "would delete its data and start empty, when other nodes have all of it",
        .result = "deletes its data when other nodes have all of it; 'millctl plan' shows what it "
                  "waits for",
        .takes_removed = true,
};

static int preview(Ctl *ctl, const Request *request) {
        const char *node = ctl->options.arguments[0];
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        int r = node_preview(ctl, node, request->preview, &err);
        if (r == 0 && request->takes_removed)
                r = node_preview_removed(ctl, node, &err);
        if (r == 0)
                return ctl_fail_text(ctl,
                                     "there is no node %s in namespace %s; 'millctl describe kafka "
                                     "NAME' names the nodes",
                                     node, api_namespace(ctl));
        return r < 0 ? ctl_fail(ctl, &err) : ctl_end_preview(ctl);
}

static int submit(Ctl *ctl, const Request *request, const char *key, const char *value) {
        _cleanup_free_ char *target =
                api_own_target(api_namespace(ctl), request->plural, NULL, NULL);
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map();
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_reply_ ApiReply reply = {};
        const char *node = ctl->options.arguments[0], *result = request->result;

        mr_tree_set_string(body, "node", node);
        mr_tree_set_string(body, key, value);
        if (ctl->options.lose_data)
                mr_tree_set_bool(body, "loseData", true);
        if (api_call(ctl, "POST", target, "application/json", body, &reply, &err) < 0)
                return ctl_fail(ctl, &err);
        if (mr_streq(mr_tree_get_string(reply.body, "reason"), "Deleting"))
                result = "was removed before, so its storage is deleted now; that cannot be undone";
        fprintf(ctl->out, "%s %s\n", node, result);
        return CTL_OK;
}

static int empty_node(Ctl *ctl, const char *verb, const Request *request) {
        _cleanup_free_ char *reason = mr_strf("requested with millctl %s", verb);

        if (ctl->options.n_arguments != 1)
                return ctl_misused(ctl, "name one node: millctl %s my-cluster-kafka-0", verb);
        return ctl_is_confirmed(ctl) ? submit(ctl, request, "reason", ctl->options.reason ?: reason)
                                     : preview(ctl, request);
}

int verb_start_empty(Ctl *ctl) {
        return empty_node(ctl, "start-empty", &start_empty);
}

int verb_delete_data(Ctl *ctl) {
        return empty_node(ctl, "delete-data", &delete_data);
}

int verb_move(Ctl *ctl) {
        if (ctl->options.n_arguments != 2)
                return ctl_misused(ctl,
                                   "name a node and a host: millctl move my-cluster-kafka-1 h2");
        const char *host = ctl->options.arguments[1];
        _cleanup_free_ char *would = mr_strf(
                "would start empty on %s, when other nodes have all its data%s", host,
                ctl->options.dry_run && node_preview_is_adopted(ctl, ctl->options.arguments[0])
                        ? ", and its entry in spec.inherited.nodes is right for that host"
                        : "");
        _cleanup_free_ char *does = mr_strf("moves to %s when other nodes have all its data; "
                                            "'millctl plan' shows what it waits for",
                                            host);
        const Request move = {"moves", would, does};
        return ctl->options.dry_run ? preview(ctl, &move) : submit(ctl, &move, "host", host);
}
