/* The kinds of Kubernetes that discovery lists beside the stored ones. */

#include <string.h>

#include "api/objects/objects.h"
#include "sdk/str.h"

static const Builtin own[] = {
        {"", "Event", "events", "ev", false, "get list watch"},
        {"", "Namespace", "namespaces", "ns", true, "create get list patch update"},
        {"apiextensions.k8s.io", "CustomResourceDefinition", "customresourcedefinitions", "crd",
         true, "get list"},
        {"authentication.k8s.io", "SelfSubjectReview", "selfsubjectreviews", NULL, true, "create"},
        {"authorization.k8s.io", "SelfSubjectAccessReview", "selfsubjectaccessreviews", NULL, true,
         "create"},
        {"authorization.k8s.io", "SelfSubjectRulesReview", "selfsubjectrulesreviews", NULL, true,
         "", "kubectl auth whoami shows your role"},
};

const Builtin *api_builtin(const Api *api, size_t i) {
        const Builtin *absent = api->ops->absent_kinds;

        if (i < MR_ELEMENTS(own))
                return &own[i];
        i -= MR_ELEMENTS(own);
        return absent && absent[i].group ? &absent[i] : NULL;
}

/* Pruning lists by label, and a person asks for a Table. */
static bool is_pruning(const Call *call) {
        const char *accept = call->request->accept;

        return call->route && call_is(call, "GET") && !call->name &&
               http_request_parameter(call->request, "labelSelector") &&
               !(accept && strstr(accept, "as=Table"));
}

void call_refuse_unknown(Call *call) {
        const Builtin *row;

        for (size_t i = 0; (row = api_builtin(call->api, i)); i++)
                if (mr_streq(row->group, call->group) && mr_streq(row->plural, call->plural))
                        break;
        if (!row || !row->instead)
                return call_fail(call, 404,
                                 "there is nothing at %s; 'kubectl api-resources --verbs=get' "
                                 "lists what millrace serves",
                                 call->request->path);
        if (!is_pruning(call))
                return call_fail(call, 404, "millrace has no %s; %s", row->plural, row->instead);
        const MrKind kind = {.name = row->name};
        call->kind = &kind;
        call_answer_list(call, NULL, store_version(call->api->store));
        call->kind = NULL;
}
