/* The log of writes and refusals. It never has a request's body, which may hold secrets. */

#include "api/access/private.h"
#include "base/clock.h"
#include "base/log.h"
#include "base/message-ids.h"
#include "sdk/str.h"

/* More could make the journal drop other entries of the daemon. */
#define REFUSALS_PER_MINUTE 60U

void audit_refusal(Remote *remote, const char *address, const char *reason) {
        uint64_t minute = now_usec() / 60000000;

        if (minute != remote->refusals_minute)
                remote->n_refusals = 0;
        remote->refusals_minute = minute;
        if (remote->n_refusals == REFUSALS_PER_MINUTE)
                return;
        remote->n_refusals++;
        log_fields(LOG_WARNING, NULL, MSG_API_REFUSED, LOG_FIELDS({"MILLRACE_ADDRESS", address}),
                   "The API refused %s: %s.%s", address, reason,
                   remote->n_refusals == REFUSALS_PER_MINUTE
                           ? " Further refusals in this minute are not logged."
                           : "");
}

/* Uses the segments that the router saw, so that padding cannot push the name out. */
static char *describe(const Call *call, const char *user) {
        MrBuf text = {};

        mr_buf_printf(&text, "%s: %s ", user, call->request->method);
        for (size_t i = 0; i < call->n_segments; i++)
                mr_buf_printf(&text, "/%.253s", call->segments[i]);
        if (call->subject && !call->name)
                mr_buf_printf(&text, " (%.253s)", call->subject);
        for (size_t i = 0; i < text.size; i++)
                if (text.data[i] < ' ' || text.data[i] > '~')
                        text.data[i] = '?';
        return mr_buf_take(&text);
}

void audit_call(const Call *call) {
        const HttpRequest *request = call->request;
        const char *name = call->name ? call->name : call->subject;

        if (!call->route || call->caller.role == ROLE_NONE || call_is(call, "GET") ||
            call_is(call, "HEAD") || call->route->flags & ROUTE_READS || call->options.is_dry_run)
                return;
        _cleanup_free_ char *user = request->is_local ? mr_strf("uid:%u", (unsigned) request->uid)
                                                      : mr_strdup(call->caller.name);
        _cleanup_free_ char *text = describe(call, user);
        if (request->address && !call->is_authorized)
                return audit_refusal(call->api->remote, request->address, text);
        const LogScope scope = {.kind = call->kind ? call->kind->name : NULL,
                                .ns = call->ns && mr_is_object_name(call->ns) ? call->ns : NULL,
                                .name = name && mr_is_object_name(name) ? name : NULL};
        log_fields(LOG_NOTICE, &scope, MSG_API_WRITE,
                   LOG_FIELDS({"MILLRACE_USER", user}, {"MILLRACE_ADDRESS", request->address}),
                   "API write by %s from %s: status %u.", text,
                   request->address ? request->address : "the local socket",
                   call->response->status);
}
