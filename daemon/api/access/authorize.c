#include <errno.h>

#include "api/access/private.h"
#include "internal/team-config.h"
#include "sdk/str.h"

void call_identify(Call *call) {
        const HttpRequest *request = call->request;
        const Remote *remote = call->api->remote;
        const MrTree *grant = remote && request->certificate
                                      ? grants_find(remote->grants, request->certificate)
                                      : NULL;
        const char *role = mr_tree_get_string(grant, "role");

        call->caller = (Caller){.role = ROLE_NONE,
                                .name = mr_tree_get_string(grant, "name"),
                                .namespaces = mr_tree_get(grant, "namespaces")};
        if (request->is_local)
                call->caller.role = ROLE_LOCAL;
        else if (mr_streq(role, "edit"))
                call->caller.role = ROLE_EDIT;
        else if (mr_streq(role, "view"))
                call->caller.role = ROLE_VIEW;
        else if (mr_streq(role, "team") && call->caller.namespaces)
                call->caller.role = ROLE_TEAM;
}

/* A kind without a namespace is stored in "default", but concerns all of them. */
bool caller_reaches(const Caller *caller, const MrKind *kind, const char *ns) {
        return !caller->namespaces ||
               (kind && !kind->is_global && role_has_kind(caller->role, kind) && ns &&
                mr_tree_has_string(caller->namespaces, ns));
}

int call_check_reach(Call *call, const char *kind, const char *ns) {
        if (caller_reaches(&call->caller, api_kind_named(call->api->kinds, kind), ns))
                return 0;
        call_fail(call, 403, "a resource is outside the namespaces or the role of %s; leave it out",
                  call->caller.name);
        return -EACCES;
}

static bool is_for_teams(const Call *call) {
        const Route *route = call->route;

        if (route->flags & ROUTE_STATIC)
                return route->role == ROLE_VIEW;
        const bool reads_summary = route->role == ROLE_VIEW &&
                                   mr_streq(call->plural, "configmaps") &&
                                   mr_streq(call->name, MR_TEAM_CONFIG);
        return route->flags & ROUTE_TEAM &&
               (!call->kind || role_has_kind(ROLE_TEAM, call->kind) || reads_summary);
}

static bool is_within_namespaces(const Call *call) {
        unsigned flags = call->route->flags;

        if (!call->caller.namespaces || flags & ROUTE_STATIC)
                return true;
        if (flags & ROUTE_ALL_NAMESPACES || (call->kind && call->kind->is_global))
                return false;
        return call->ns ? mr_tree_has_string(call->caller.namespaces, call->ns)
                        : flags & ROUTE_FILTERS;
}

char *call_refusal(const Call *call) {
        const Caller *caller = &call->caller;
        Role needed = call->route->role;

        /* Some paths take any plural. */
        if (needed > ROLE_EDIT && mr_streq(call->plural, "secrets"))
                needed = ROLE_EDIT;
        if (caller->role > needed && needed == ROLE_LOCAL)
                return mr_strdup("no kubeconfig allows this; run millctl on the control host");
        if (caller->role == ROLE_TEAM && !is_for_teams(call))
                return mr_strf("%s has the role team, which manages only KafkaTopics, KafkaUsers, "
                               "KafkaAccesses and Secrets; ask the cluster's owner",
                               caller->name);
        if (caller->role != ROLE_TEAM && caller->role > needed)
                return mr_strf("%s has the role view; this needs a kubeconfig with the role edit",
                               caller->name);
        if (is_within_namespaces(call))
                return NULL;
        MrBuf text = {};
        mr_buf_printf(&text, "%s is limited to the namespaces ", caller->name);
        mr_tree_flow(caller->namespaces, &text);
        mr_buf_puts(&text, ", and this request reaches beyond them");
        return mr_buf_take(&text);
}

static MrTree *redact(void *userdata, unsigned status, const MrTree *tree) {
        Call *call = userdata;

        call->is_masked = true;
        /* An error quotes the request. Masking stored values there would confirm guesses. */
        return redactor_copy(call->api->remote->redactor, status < 400 ? call->ns : NULL, tree);
}

void call_run(Call *call) {
        HttpResponse *response = call->response;

        if (call->caller.role != ROLE_VIEW ||
            call->route->flags & (ROUTE_STATIC | ROUTE_MONITORING))
                return call->route->handle(call);
        response->filter = redact;
        response->filter_userdata = call;
        call->route->handle(call);
        response->filter = NULL;
        response->filter_userdata = NULL;
        if (call->is_masked)
                return;
        http_response_done(response);
        call_fail(call, 403,
                  "this answer cannot be masked; it needs a kubeconfig with the role edit");
}
