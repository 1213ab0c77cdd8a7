/* Routes whose answer must be newer than the first question. The client polls with the `since` of
 * the last answer until that has no `pending`. */

#include "api/operations/operations.h"
#include "base/clock.h"
#include "sdk/str.h"

void api_handle_fresh(Call *call) {
        _cleanup_(mr_tree_freep) MrTree *tree = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const Api *api = call->api;
        const char *text = http_request_parameter(call->request, "since");
        ApiFresh ask = mr_streq(call->sub, "fresh") ? api->ops->fresh : api->ops->ok_to_stop;
        int64_t since = 0;

        if (!call->kind)
                return call_fail(call, 404, "there is no resource kind %s", call->plural);
        /* No observation could satisfy a time in the future. */
        if (text && (mr_parse_int(text, &since) < 0 || (uint64_t) since > now_usec()))
                return call_fail(call, 400, "since must be 0 or the value of an earlier answer");
        if (!ask)
                return call_fail(call, 501, "%s is not available here", call->sub);
        int r = ask(api->engine, call->kind->name, call->kind->is_global ? "default" : call->ns,
                    call->name, (uint64_t) since, &tree, &err);
        if (r < 0)
                return call_fail_error(call, r, &err);
        http_response_json(call->response, 200, tree);
}
