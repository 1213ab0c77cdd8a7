/* Requests that a host answers: the log and the files of a node, and commands on storage. The
 * answer comes later, so it is a stream of one object: what the host sent, or {"error"}. */

#include "api/operations/operations.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

static void page_write(void *userdata, int r, const MrError *err, const MrTree *page) {
        _cleanup_(http_stream_unrefp) HttpStream *stream = userdata;
        _cleanup_(mr_tree_freep) MrTree *failure = mr_tree_new_map();
        _cleanup_buf_ MrBuf text = {};

        if (r < 0) {
                _cleanup_free_ char *message = mr_error_text(err);
                mr_tree_set_string(failure, "error", message);
        }
        mr_json_write(r < 0 ? failure : page, 0, &text);
        http_stream_write(stream, text.data, text.size);
        http_stream_end(stream);
}

/* page_write() drops the caller's reference. */
static void answer_later(Call *call, HttpStream *stream) {
        call->response->status = 200;
        call->response->content_type = "application/json";
        call->response->stream = http_stream_ref(stream);
}

/* A user who is limited to namespaces cannot read the hosts. */
static void set_host(Call *call, const char *node, MrTree *body) {
        _cleanup_free_ char *key = mr_strf("%s/%s", call->ns, node);
        _cleanup_resources_ StoreResources hosts = {};

        (void) store_list(call->api->store, "Host", NULL, &hosts, NULL);
        for (size_t i = 0; i < hosts.n; i++)
                if (mr_tree_has_string(mr_tree_find(hosts.items[i].tree, "status.nodes", false),
                                       key))
                        mr_tree_set_string(body, "host", hosts.items[i].name);
}

void api_handle_logs(Call *call) {
        _cleanup_(http_stream_unrefp) HttpStream *stream = http_stream_new(NULL, NULL);
        _cleanup_(mr_tree_freep) MrTree *body = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (call_body(call, &body) < 0)
                return;
        const char *host = mr_tree_get_string(body, "host"),
                   *node = mr_tree_get_string(body, "node");
        if (!node || !mr_is_object_name(node) || (host && !mr_is_object_name(host)))
                return call_fail(call, 400, "give a valid name for the node and its host");
        if (!call->api->ops->logs)
                return call_fail(call, 501, "logs cannot be read here");
        if (!host && call->caller.namespaces)
                set_host(call, node, body);
        mr_tree_set_string(body, "namespace", call->ns);
        int r = call->api->ops->logs(call->api->userdata, body, page_write, stream, &err);
        if (r < 0)
                return call_fail_error(call, r, &err);
        answer_later(call, TAKE(stream));
}

void api_handle_inspections(Call *call) {
        _cleanup_(http_stream_unrefp) HttpStream *stream = http_stream_new(NULL, NULL);
        _cleanup_(mr_tree_freep) MrTree *body = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (call_body(call, &body) < 0)
                return;
        if (!call->api->ops->inspect)
                return call_fail(call, 501, "hosts cannot be inspected here");
        answer_later(call, stream);
        HttpStream *pending = TAKE(stream);
        int r = call->api->ops->inspect(call->api->userdata, mr_tree_get_string(body, "host"),
                                        page_write, pending, &err);
        if (r < 0)
                page_write(pending, r, &err, NULL);
}

/* `missing` is the error for a body without a name. */
static void run_command(Call *call, ApiCommand command, const char *missing) {
        _cleanup_(http_stream_unrefp) HttpStream *stream = http_stream_new(NULL, NULL);
        _cleanup_(mr_tree_freep) MrTree *body = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (call_body(call, &body) < 0)
                return;
        const char *name = mr_tree_get_string(body, "name");
        if (!name)
                return call_fail(call, 400, "%s", missing);
        if (!command)
                return call_fail(call, 501, "this command does not exist here");
        int r = command(call->api->engine, call->ns, name, page_write, stream, &err);
        if (r < 0)
                return call_fail_error(call, r, &err);
        answer_later(call, TAKE(stream));
}

void api_handle_undeletions(Call *call) {
        run_command(call, call->api->ops->undelete, "name the cluster, node or ID to bring back");
}

void api_handle_reserve_releases(Call *call) {
        run_command(call, call->api->ops->free_reserve, "name the node whose disk is full");
}
