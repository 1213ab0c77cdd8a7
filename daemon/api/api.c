/* Takes a request through its checks to its handler. */

#include <errno.h>
#include <string.h>

#include "api/private.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

const MrKind *api_kind(const Api *api, const char *group, const char *plural) {
        for (size_t i = 0; api->kinds[i]; i++)
                if ((!group || mr_streq(api->kinds[i]->group, group)) &&
                    mr_streq(api->kinds[i]->plural, plural))
                        return api->kinds[i];
        return NULL;
}

bool api_kind_serves(const MrKind *kind, const char *version) {
        for (size_t i = 0; kind->versions[i]; i++)
                if (mr_streq(kind->versions[i], version))
                        return true;
        return false;
}

char *api_version_text(const char *group, const char *version) {
        return mr_strf("%s%s%s", group, *group ? "/" : "", version);
}

static void dispatch(Call *call) {
        const HttpRequest *request = call->request;
        int r = route_find(call, request->method, request->path);

        if (!request->is_local && (r < 0 || !(call->route->flags & ROUTE_MONITORING)))
                return call_fail(call, 403,
                                 "only health and metrics are served here; use the local socket");
        if (r == -ENOENT)
                return call_fail(call, 404, "there is nothing at %s", request->path);
        if (r < 0)
                return call_refuse_method(call);
        if (!call_is(call, "GET") && !(call->route->flags & ROUTE_DRY_RUN) &&
            http_request_parameter(request, "dryRun"))
                return call_fail(call, 422, "dryRun is not possible at %s", request->path);
        call->route->handle(call);
}

void api_handle(void *userdata, const HttpRequest *request, HttpResponse *response) {
        Call call = {.api = userdata, .request = request, .response = response};

        dispatch(&call);
        free(call.path);
}

int api_new(Store *store, const MrKind *const *kinds, const char *version, const ApiOps *ops,
            void *userdata, Api **ret, MrError *err _unused_) {
        Api *api = mr_new(Api, 1);

        *api = (Api){.store = store,
                     .kinds = kinds,
                     .version = version,
                     .ops = ops,
                     .userdata = userdata};
        *ret = api;
        return 0;
}

Api *api_free(Api *api) {
        if (!api)
                return NULL;
        api_end_watches(api);
        free(api);
        return NULL;
}

size_t api_watches(const Api *api) {
        return api->watches.n;
}
