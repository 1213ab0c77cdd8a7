/* Takes a request through its checks to its handler. */

#include <errno.h>
#include <string.h>

#include "api/access/access.h"
#include "api/objects/objects.h"
#include "api/routes.h"
#include "model/api-cause.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

static void authorize_anonymous(Call *call) {
        if (call->request->certificate)
                return call_fail(call, 401, HTTP_NOT_ACCEPTED);
        if (!call->route || !(call->route->flags & ROUTE_MONITORING))
                return call_fail(call, 403,
                                 "only health and metrics are served here; use the local socket or "
                                 "a kubeconfig");
        call->is_authorized = true;
}

static void refuse(Call *call, const char *refusal) {
        MrTree *details = NULL;

        if (call->kind && !role_has_kind(call->caller.role, call->kind)) {
                details = mr_tree_new_map();
                mr_tree_set_string(details, "cause", API_CAUSE_KIND);
        }
        http_response_fail(call->response, 403, NULL, refusal, details);
}

/* Sets `is_authorized`, or answers. It needs only the headers. */
static void authorize(Call *call) {
        const HttpRequest *request = call->request;
        int r = route_find(call, request->method, request->path);

        call_identify(call);
        if (call->caller.role == ROLE_NONE)
                return authorize_anonymous(call);
        if (request->impersonated)
                return call_fail(call, 403,
                                 "impersonation is not supported; use a kubeconfig of that user");
        if (r == -ENOENT)
                return call_refuse_unknown(call);
        if (r < 0)
                return call_refuse_method(call);
        _cleanup_free_ char *refusal = call_refusal(call);
        if (refusal)
                return refuse(call, refusal);
        call->is_authorized = true;
}

/* Nobody would carry out a write that a deposed daemon stores. */
static bool is_in_vain(const Call *call, MrError *err) {
        const Api *api = call->api;

        return !call_is(call, "GET") && !call_is(call, "HEAD") &&
               !(call->route->flags & (ROUTE_READS | ROUTE_DEPOSED)) && api->ops->health &&
               api->ops->health(api->engine, true, err) == -EOWNERDEAD;
}

static void dispatch(Call *call) {
        _cleanup_error_ MrError err = {};

        if (is_in_vain(call, &err))
                return call_fail(call, 403, "this millraced takes no changes: %s", err.message);
        if (call->caller.role != ROLE_NONE && !call_is(call, "GET") &&
            !(call->route->flags & ROUTE_DRY_RUN) &&
            http_request_parameter(call->request, "dryRun"))
                return call_fail(call, 422, "dryRun is not possible at %s", call->request->path);
        call_run(call);
}

void api_handle(void *userdata, const HttpRequest *request, HttpResponse *response) {
        _cleanup_(call_done)
                Call call = {.api = userdata, .request = request, .response = response};

        authorize(&call);
        if (call.is_authorized)
                dispatch(&call);
        audit_call(&call);
}

void api_screen(void *userdata, const HttpRequest *request, HttpResponse *response) {
        _cleanup_(call_done)
                Call call = {.api = userdata, .request = request, .response = response};

        authorize(&call);
        if (!call.is_authorized)
                audit_call(&call);
        else if (call.caller.role >= ROLE_VIEW)
                call_fail(&call, 413,
                          "without the role edit, a body needs a Content-Length of at most 16 KiB");
}

int api_listen(Api *api, const ApiListener *listener, MrError *err) {
        return remote_open(api, listener, api_handle, api_screen, err);
}

static void on_change(void *userdata, const StoreEvent *event) {
        if (mr_streq(event->kind, "Secret"))
                ((Api *) userdata)->secrets_version = event->version;
}

void api_attach_event(Api *api, sd_event *event) {
        api->event = event;
}

int api_new(Store *store, const MrKind *const *kinds, const char *version, const ApiOps *ops,
            Engine *engine, void *userdata, Api **ret, MrError *err _unused_) {
        Api *api = mr_new(Api, 1);

        *api = (Api){.store = store,
                     .kinds = kinds,
                     .version = version,
                     .routes = api_routes,
                     .ops = ops,
                     .engine = engine,
                     .userdata = userdata,
                     .subscription = store_subscribe(store, on_change, api),
                     .secrets_version = store_version(store)};
        *ret = api;
        return 0;
}

Api *api_free(Api *api) {
        if (!api)
                return NULL;
        remote_free(api->remote);
        api_end_watches(api);
        store_unsubscribe(api->subscription);
        free(api);
        return NULL;
}

size_t api_watches(const Api *api) {
        return api->watches.n;
}
