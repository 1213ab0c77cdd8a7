/* Routes that are not resources: holds, restarts, views of a resource, health and metrics. */

#include <errno.h>

#include "api/objects/objects.h"
#include "api/operations/operations.h"
#include "base/clock.h"
#include "base/log.h"
#include "base/message-ids.h"
#include "model/refused.h"
#include "sdk/alloc.h"
#include "sdk/str.h"
#include "store/recovery.h"

static MrTree *success_of(const char *message) {
        MrTree *tree = mr_tree_new_map();

        mr_tree_set_string(tree, "apiVersion", "v1");
        mr_tree_set_string(tree, "kind", "Status");
        mr_tree_set_string(tree, "status", "Success");
        mr_tree_set_string(tree, "message", message);
        return tree;
}

static void answer_success(Call *call, unsigned status, const char *message) {
        _cleanup_(mr_tree_freep) MrTree *tree = success_of(message);

        http_response_json(call->response, status, tree);
}

static void answer_list(Call *call, const char *kind, MrTree *take_items) {
        _cleanup_(mr_tree_freep) MrTree *list = mr_tree_new_map();

        mr_tree_set_string(list, "apiVersion", "millrace.io/v1");
        mr_tree_set_string(list, "kind", kind);
        mr_tree_set(list, "items", take_items);
        http_response_json(call->response, 200, list);
}

static void list_holds(Call *call) {
        _cleanup_(mr_tree_freep) MrTree *holds = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        int r = store_holds(call->api->store, call->ns, &holds, &err);
        if (r < 0)
                return call_fail_error(call, r, &err);
        answer_list(call, "HoldList", TAKE(holds));
}

/* A missing body means: no reason given. */
static int read_reason(Call *call, MrTree **ret) {
        if (call->request->body.size > 0)
                return call_body(call, ret);
        *ret = mr_tree_new_map();
        return 0;
}

static void log_hold(const Call *call, const char *what, const char *reason) {
        log_notice((&(LogScope){.ns = call->ns, .node = call->name}), MSG_NODE_HELD,
                   "Node %s/%s is %s%s%s.", call->ns, call->name, what, reason ? ": " : "",
                   reason ? reason : "");
}

static void put_hold(Call *call) {
        _cleanup_(mr_tree_freep) MrTree *body = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (!mr_is_object_name(call->name) || !mr_is_object_name(call->ns))
                return call_fail(call, 400, "\"%.64s\" cannot be the name of a node", call->name);
        if (read_reason(call, &body) < 0)
                return;
        int r = store_hold(call->api->store, call->ns, call->name,
                           mr_tree_get_string(body, "reason"), &err);
        if (r < 0)
                return call_fail_error(call, r, &err);
        log_hold(call, "held", mr_tree_get_string(body, "reason"));
        answer_success(call, r > 0 ? 201 : 200, "held");
}

static void delete_hold(Call *call) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        int r = store_release(call->api->store, call->ns, call->name, &err);
        if (r < 0)
                return call_fail_error(call, r, &err);
        if (r == 0)
                return call_fail(call, 404, "%s is not held", call->name);
        log_hold(call, "released", NULL);
        answer_success(call, 200, "released");
}

void api_handle_holds(Call *call) {
        if (call_is(call, "GET"))
                return list_holds(call);
        if (call_is(call, "PUT"))
                return put_hold(call);
        delete_hold(call);
}

/* A team must not hold a cluster that shares its namespace. */
void api_handle_applies(Call *call) {
        const Api *api = call->api;

        if (!mr_is_object_name(call->ns) || !mr_is_object_name(call->name))
                return call_fail(call, 400, "name the namespace and the apply like objects");
        if (!api->ops->set_applying)
                return call_fail(call, 501, "applies cannot be announced here");
        if (!api->ops->set_applying(api->engine, call->ns, call->name,
                                    call->caller.role == ROLE_TEAM, call_is(call, "PUT")))
                return call_fail(call, 429, "too many applies are under way in %s; try again",
                                 call->ns);
        answer_success(call, 200, call_is(call, "PUT") ? "passes wait" : "passes go on");
}

void api_handle_restarts(Call *call) {
        _cleanup_(mr_tree_freep) MrTree *body = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const Api *api = call->api;

        if (call_body(call, &body) < 0)
                return;
        const char *node = mr_tree_get_string(body, "node"),
                   *cluster = mr_tree_get_string(body, "cluster");
        if ((node != NULL) == (cluster != NULL))
                return call_fail(call, 400, "name either a node or a cluster to restart");
        if (!api->ops->restart)
                return call_fail(call, 501, "restarts cannot be requested here");
        int r = api->ops->restart(api->engine, call->ns, cluster, node,
                                  mr_tree_get_string(body, "reason"), &err);
        if (r < 0)
                return call_fail_error(call, r, &err);
        answer_success(call, 202, "the restart will follow the safety rules");
}

static void answer_deleting(Call *call) {
        _cleanup_(mr_tree_freep) MrTree *tree =
                success_of("the node was removed before, so its storage is deleted now");

        mr_tree_set_string(tree, "reason", "Deleting");
        http_response_json(call->response, 202, tree);
}

/* The node of a renewal or discard. NULL: the call has failed. */
static const char *read_node(Call *call, bool is_served, MrTree **ret_body) {
        if (call_body(call, ret_body) < 0)
                return NULL;
        const char *node = mr_tree_get_string(*ret_body, "node");
        if (!node)
                call_fail(call, 400, "name the node that should start empty");
        else if (!is_served)
                call_fail(call, 501, "nodes cannot be renewed or discarded here");
        return is_served ? node : NULL;
}

void api_handle_renewals(Call *call) {
        _cleanup_(mr_tree_freep) MrTree *body = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const Api *api = call->api;

        const char *node = read_node(call, api->ops->renew, &body);
        if (!node)
                return;
        int r = api->ops->renew(api->engine, call->ns, node, mr_tree_get_string(body, "reason"),
                                mr_tree_get_bool(body, "loseData", false), &err);
        if (r < 0)
                return call_fail_error(call, r, &err);
        answer_success(call, 202, "the node starts again with an empty disk");
}

void api_handle_discards(Call *call) {
        _cleanup_(mr_tree_freep) MrTree *body = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const Api *api = call->api;

        const char *node = read_node(call, api->ops->discard, &body);
        if (!node)
                return;
        bool is_deleted_now =
                api->ops->is_removed && api->ops->is_removed(api->engine, call->ns, node);
        int r = api->ops->discard(api->engine, call->ns, node, mr_tree_get_string(body, "reason"),
                                  &err);
        if (r < 0)
                return call_fail_error(call, r, &err);
        if (is_deleted_now)
                return answer_deleting(call);
        answer_success(call, 202, "the node starts empty as soon as other nodes have all its data");
}

void api_handle_moves(Call *call) {
        _cleanup_(mr_tree_freep) MrTree *body = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (call_body(call, &body) < 0)
                return;
        const char *node = mr_tree_get_string(body, "node"),
                   *host = mr_tree_get_string(body, "host");
        if (!node || !host)
                return call_fail(call, 400, "name the node and the host that it should move to");
        if (!call->api->ops->move)
                return call_fail(call, 501, "nodes cannot be moved here");
        int r = call->api->ops->move(call->api->engine, call->ns, node, host, &err);
        if (r < 0)
                return call_fail_error(call, r, &err);
        answer_success(call, 202, "the node moves as soon as other nodes have all its data");
}

void api_handle_leftovers(Call *call) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        MrTree *items = NULL;

        if (!call->api->ops->leftovers)
                return call_fail(call, 501, "kept storage cannot be listed here");
        int r = call->api->ops->leftovers(call->api->engine, call->ns, &items, &err);
        if (r < 0)
                return call_fail_error(call, r, &err);
        answer_list(call, "LeftoverList", items);
}

void api_handle_aside(Call *call) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        MrTree *items = NULL;

        if (!call->api->ops->aside)
                return call_fail(call, 501, "no data is set aside here");
        int r = call->api->ops->aside(call->api->engine, call->ns, &items, &err);
        if (r < 0)
                return call_fail_error(call, r, &err);
        answer_list(call, "SetAsideList", items);
}

void api_handle_distributions(Call *call) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        MrTree *items = NULL;

        if (!call->api->ops->distributions)
                return call_fail(call, 501, "distributions cannot be listed here");
        int r = call->api->ops->distributions(call->api->engine, &items, &err);
        if (r < 0)
                return call_fail_error(call, r, &err);
        answer_list(call, "DistributionList", items);
}

void api_handle_file_errors(Call *call) {
        if (!call->api->ops->file_errors)
                return call_fail(call, 501, "refused files cannot be listed here");
        answer_list(call, "FileErrorList", call->api->ops->file_errors(call->api->userdata));
}

/* Only refreshes the backup. It contains CA keys, so the caller must read the file as root. */
void api_handle_backups(Call *call) {
        _cleanup_(mr_tree_freep) MrTree *body = NULL;
        const Api *api = call->api;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (read_reason(call, &body) < 0)
                return;
        int r = mr_tree_get_bool(body, "saved", false)
                        ? store_remember_time(api->store, STORE_LAST_BACKUP, now_realtime_sec(),
                                              &err)
                        : 0;
        if (r >= 0)
                r = store_backup_all(api->store, &err);
        if (api->ops->backups_changed)
                api->ops->backups_changed(api->engine);
        if (r < 0)
                return call_fail_error(call, r, &err);
        answer_success(call, 200, "the second copy of the state has all changes");
}

void api_handle_reviews(Call *call) {
        _cleanup_(mr_tree_freep) MrTree *body = NULL, *review = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (!call_is(call, "GET") && call_body(call, &body) < 0)
                return;
        if (!call->api->ops->review)
                return call_fail(call, 501, "restores cannot be reviewed here");
        int r = call->api->ops->review(call->api->engine, mr_tree_get(body, "accept"), &review,
                                       &err);
        if (r < 0)
                return call_fail_error(call, r, &err);
        http_response_json(call->response, 200, review);
}

static ApiView view_named(const ApiOps *ops, const char *name) {
        if (mr_streq(name, "plan"))
                return ops->plan;
        if (mr_streq(name, "verdicts"))
                return ops->verdicts;
        if (mr_streq(name, "traffic"))
                return ops->traffic;
        if (mr_streq(name, "hand-over"))
                return ops->hand_over;
        if (mr_streq(name, "record"))
                return ops->record;
        return mr_streq(name, "describe") ? ops->describe : ops->events;
}

/* The engine knows only the last valid spec. */
static void add_refusal(const Call *call, MrTree *view) {
        _cleanup_(mr_tree_freep) MrTree *refused =
                api_refused(call->api, call->kind, call->ns, call->name);

        if (refused && mr_streq(call->sub, "describe"))
                mr_tree_set(view, "status", mr_tree_copy(mr_tree_get(refused, "status")));
        if (!refused || !mr_streq(call->sub, "plan"))
                return;
        _cleanup_free_ char *text =
                mr_strf("the newest spec is refused: %s", refusal_message(refused));
        mr_tree_append(mr_tree_need_list(view, "waits"), mr_tree_new_string(text));
}

void api_handle_view(Call *call) {
        _cleanup_(mr_tree_freep) MrTree *tree = NULL;
        _cleanup_resource_ StoreResource resource = {};
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const Api *api = call->api;
        ApiView view = view_named(api->ops, call->sub);

        if (!call->kind)
                return call_fail(call, 404, "there is no resource kind %s", call->plural);
        if (!view)
                return call_fail(call, 501, "%s is not available here", call->sub);
        if (call_get_stored(call, &resource) < 0)
                return;
        int r = view(api->engine, call->kind->name, call->ns, call->name, &tree, &err);
        if (r < 0)
                return call_fail_error(call, r, &err);
        add_refusal(call, tree);
        http_response_json(call->response, 200, tree);
}

static void answer_health(Call *call, bool ready) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const Api *api = call->api;

        int r = api->ops->health ? api->ops->health(api->engine, ready, &err) : 0;
        call->response->status = r < 0 ? 503 : 200;
        call->response->content_type = "text/plain; charset=utf-8";
        mr_buf_printf(&call->response->body, "%s\n",
                      r < 0 ? (err.message ? err.message : "not healthy") : "ok");
}

/* Prometheus keeps its targets after an error. An empty list would drop them. */
void api_handle_health(Call *call) {
        if (!mr_streq(call->segments[0], "metrics"))
                return answer_health(call, mr_streq(call->segments[0], "readyz"));
        call->response->status = 200;
        call->response->content_type = "text/plain; version=0.0.4; charset=utf-8";
        if (call->api->ops->metrics)
                call->api->ops->metrics(call->api->userdata, &call->response->body);
        if (call->api->ops->traffic_metrics &&
            !mr_streq(http_request_parameter(call->request, "traffic"), "false"))
                call->api->ops->traffic_metrics(call->api->engine, &call->response->body);
}
