/* For an editor without a YAML library: the spec of a resource as text, and the plan for an edited
 * text or its saving. Unlike an apply, a draft replaces the whole spec. */

#include "api/objects/objects.h"
#include "api/operations/operations.h"
#include "reconcile/report/inline.h"
#include "reconcile/report/summary.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

static void note_secret(const char *name _unused_, const char *lead _unused_,
                        const char *value _unused_, void *userdata) {
        *(bool *) userdata = true;
}

static void answer_text(Call *call, const StoreResource *stored) {
        _cleanup_(mr_tree_freep) MrTree *draft = mr_tree_new_map(), *answer = mr_tree_new_map();
        const MrTree *spec = mr_tree_get(stored->tree, "spec");
        _cleanup_(mr_buf_wipe) MrBuf text = {};
        bool has_secrets = false;

        mr_tree_set(draft, "spec", spec ? mr_tree_copy(spec) : mr_tree_new_map());
        inline_find(draft, note_secret, &has_secrets);
        mr_yaml_write(draft, &text);
        mr_tree_set_string(answer, "text", mr_buf_text(&text));
        mr_tree_set_bool(answer, "hasSecrets", has_secrets);
        mr_tree_set_string(answer, "source", stored->source);
        mr_tree_set(answer, "resource", mr_tree_copy(stored->tree));
        http_response_json(call->response, 200, answer);
}

void api_add_summaries(MrTree *plans) {
        MR_TREE_EACH (plan, plans)
                mr_tree_set(plan, "summary", summary_lines(mr_tree_get(plan, "steps")));
}

static void answer_plans(Call *call, const MrTree *resource) {
        _cleanup_(mr_tree_freep) MrTree *list = mr_tree_new_list(), *answer = mr_tree_new_map();
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        MrTree *plans = NULL;

        if (!call->api->ops->preview)
                return call_fail(call, 501, "previews are not available here");
        mr_tree_append(list, mr_tree_copy(resource));
        int r = call->api->ops->preview(call->api->engine, list, &plans, &err);
        if (r < 0)
                return call_fail_error(call, r, &err);
        api_add_summaries(plans);
        mr_tree_set(answer, "plans", plans);
        mr_tree_set(answer, "spec", mr_tree_copy(mr_tree_get(resource, "spec")));
        http_response_json(call->response, 200, answer);
}

/* The resourceVersion would not do here, because each new status changes it. */
static void save(Call *call, const StoreResource *edited) {
        const char *uid = http_request_parameter(call->request, "uid"),
                   *generation = http_request_parameter(call->request, "generation");
        _cleanup_resource_ StoreResource saved = {};
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        int64_t expected = 0;

        if (!uid || !generation || mr_parse_int(generation, &expected) < 0)
                return call_fail(call, 400, "give the uid and generation that the edit began with");
        if (expected != edited->generation ||
            !mr_streq(uid, mr_tree_get_string(mr_tree_get(edited->tree, "metadata"), "uid")))
                return call_fail(call, 409,
                                 "another client changed %s while you edited it; edit it again",
                                 call->name);
        int r = store_update(call->api->store, edited->tree, &saved, &err);
        if (r < 0)
                return call_fail_error(call, r, &err);
        answer_text(call, &saved);
}

static void take_text(Call *call, StoreResource *stored) {
        _cleanup_(mr_tree_freep) MrTree *draft = NULL;

        if (call_body(call, &draft) < 0)
                return;
        const MrTree *spec = mr_tree_get(draft, "spec");
        if (mr_tree_size(draft) != 1 || mr_tree_type(spec) != MR_TREE_MAP)
                return call_fail(call, 400,
                                 "the text must hold only spec, with its fields indented");
        if (!mr_tree_equal(spec, mr_tree_get(stored->tree, "spec")))
                mr_tree_set_int(mr_tree_need_map(stored->tree, "metadata"), "generation",
                                stored->generation + 1);
        mr_tree_set(stored->tree, "spec", mr_tree_copy(spec));
        call->options.is_strict = true;
        if (call_admit(call, stored->tree) < 0)
                return;
        if (call_is(call, "PUT"))
                save(call, stored);
        else
                answer_plans(call, stored->tree);
}

void api_handle_draft(Call *call) {
        _cleanup_resource_ StoreResource stored = {};
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        call->kind = api_kind(call->api, NULL, call->plural);
        if (!call->kind || call->kind->is_data || call->kind->is_global)
                return call_fail(call, 404, "there is nothing at %s", call->request->path);
        int r = store_get(call->api->store, call->kind->name, call->ns, call->name, &stored, &err);
        if (r < 0)
                return call_fail_error(call, r, &err);
        if (call_is(call, "GET"))
                answer_text(call, &stored);
        else
                take_text(call, &stored);
}
