/* Serves Events. */

#include "api/objects/objects.h"
#include "sdk/str.h"

void api_handle_events(Call *call) {
        int64_t version = 0;

        call->kind = &api_event_kind;
        if (!call->name && http_request_flag(call->request, "watch"))
                return api_start_watch(call);
        _cleanup_(mr_tree_freep) MrTree *events =
                api_read_events(call->api, call->caller.role, call->caller.namespaces, &version);
        if (!call->name)
                return call_answer_list(call, TAKE(events), version);
        MR_TREE_EACH (event, events)
                if (mr_streq(api_metadata(event, "name"), call->name) &&
                    mr_streq(api_metadata(event, "namespace"), call->ns))
                        return call_answer_object(call, 200, mr_tree_copy(event));
        call_fail(call, 404, "there is no event %s; older ones are in the journal of millraced",
                  call->name);
}
