/* Reads the body and the stored object of a request, and answers with errors. */

#include <errno.h>
#include <string.h>

#include "api/call/call.h"
#include "api/formats/formats.h"
#include "internal/utf8.h"
#include "model/api-cause.h"
#include "model/refused.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

void call_done(Call *call) {
        free(TAKE(call->path));
        free(TAKE(call->subject));
        mr_buf_done(&call->secrets);
}

bool call_is(const Call *call, const char *method) {
        return mr_streq(call->request->method, method);
}

void call_fail(Call *call, unsigned status, const char *format, ...) {
        va_list args;
        va_start(args, format);
        _cleanup_free_ char *text = mr_vstrf(format, args);
        va_end(args);
        http_response_fail(call->response, status, NULL, text, NULL);
}

void call_refuse_method(Call *call) {
        bool is_sweep = call_is(call, "DELETE") && call->kind && !call->name;

        call_fail(call, 405, "%s is not possible at %s%s", call->request->method,
                  call->request->path, is_sweep ? "; delete each object by its name" : "");
}

static void error_status(int r, const MrError *err, unsigned *ret_status, const char **ret_reason) {
        static const unsigned statuses[_MR_ERROR_KIND_MAX] = {
                [MR_OK] = 500,       [MR_INVALID] = 422, [MR_TRANSIENT] = 503,
                [MR_CONFLICT] = 409, [MR_DENIED] = 403,  [MR_BUG] = 500,
        };

        *ret_reason = NULL;
        if (r == -ENOENT) {
                *ret_status = 404;
        } else if (r == -EEXIST) {
                *ret_status = 409;
                *ret_reason = "AlreadyExists";
        } else {
                *ret_status = statuses[mr_error_kind(err, r)];
        }
}

/* Line and column locate the first error in the request body. */
static MrTree *error_details(const Call *call, const MrError *err) {
        MrTree *details = mr_tree_new_map(), *causes = mr_tree_need_list(details, "causes");

        for (const MrError *one = err; one; one = one->next) {
                MrTree *cause = mr_tree_append(causes, mr_tree_new_map());
                mr_tree_set_string(cause, "field", one->path);
                mr_tree_set_string(cause, "message", one->message);
                mr_tree_set_string(cause, "reason", "FieldValueInvalid");
        }
        mr_tree_set_string(details, "name", call->name ? call->name : call->subject);
        mr_tree_set_string(details, "group", call->group);
        mr_tree_set_string(details, "kind", call->kind ? call->kind->name : NULL);
        if (err->line > 0) {
                mr_tree_set_int(details, "line", err->line);
                mr_tree_set_int(details, "column", err->column);
        }
        return details;
}

static MrTree *cause_details(int r, const MrError *err) {
        if (r != -EREMOTE && (r != -ENOENT || err->kind != MR_INVALID))
                return NULL;
        MrTree *details = mr_tree_new_map();
        mr_tree_set_string(details, "cause", r == -EREMOTE ? API_CAUSE_COPY : API_CAUSE_ABSENT);
        return details;
}

/* A line for each error. */
static void put_messages(int r, const MrError *err, MrBuf *out) {
        for (const MrError *one = err; one; one = one->next)
                mr_buf_printf(out, "%s%s%s%s", one == err ? "" : "\n", one->path ? one->path : "",
                              one->path ? ": " : "", one->message ? one->message : strerror(-r));
}

void call_fail_error(Call *call, int r, const MrError *err) {
        _cleanup_buf_ MrBuf text = {};
        const char *reason = NULL;
        unsigned status = 500;

        error_status(r, err, &status, &reason);
        put_messages(r, err, &text);
        http_response_fail(call->response, status, reason, mr_buf_text(&text),
                           err->path ? error_details(call, err) : cause_details(r, err));
}

static int body_read_yaml(const MrBuf *body, MrTree **ret, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *documents = NULL;
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        mr_buf_append(&text, mr_buf_text(body), body->size);
        mr_utf16_convert_file(&text);
        int r = mr_yaml_read(mr_buf_text(&text), text.size, NULL, &documents, NULL, err);
        if (r < 0)
                return r;
        if (mr_tree_size(documents) != 1)
                return mr_fail(err, MR_INVALID, NULL,
                               "the request must hold exactly one document, not %zu",
                               mr_tree_size(documents));
        *ret = mr_tree_copy(mr_tree_at(documents, 0));
        return 0;
}

static int body_read(const HttpRequest *request, MrTree **ret, MrError *err) {
        const char *type = request->content_type;
        const MrBuf *body = &request->body;

        if (mr_streq(type, "application/vnd.kubernetes.protobuf"))
                return protobuf_read(mr_buf_text(body), body->size, ret, err);
        if (type && mr_ends_with(type, "json"))
                return mr_json_read(mr_buf_text(body), body->size, NULL, ret, err);
        return body_read_yaml(body, ret, err);
}

static const char *subject_of(const Call *call, const MrTree *body) {
        static const char *const keys[] = {"node", "cluster", "name"};

        for (size_t i = 0; !call->kind && i < MR_ELEMENTS(keys); i++)
                if (mr_tree_get_string(body, keys[i]))
                        return mr_tree_get_string(body, keys[i]);
        return api_metadata(body, "name");
}

int call_body(Call *call, MrTree **ret) {
        _cleanup_(mr_tree_freep) MrTree *tree = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        int r = body_read(call->request, &tree, &err);
        if (r == 0 && mr_tree_type(tree) != MR_TREE_MAP)
                r = mr_fail(&err, MR_INVALID, NULL, "the request must hold an object, not %s",
                            mr_tree_type_name(mr_tree_type(tree)));
        if (r < 0) {
                _cleanup_free_ char *text = mr_error_text(&err);
                call_fail(call, r == -EOPNOTSUPP ? 415 : 400, "%s", text);
                return r;
        }
        if (!call->subject)
                call->subject = mr_strdup(subject_of(call, tree));
        *ret = TAKE(tree);
        return 0;
}

MrTree *api_refused(const Api *api, const MrKind *kind, const char *ns, const char *name) {
        if (!api->ops->refused || kind->is_data || !ns || !name)
                return NULL;
        _cleanup_free_ char *key = mr_resource_key(kind->name, ns, name);
        return api->ops->refused(api->userdata, key);
}

int call_get_stored(Call *call, StoreResource *ret) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        int r = store_get(call->api->store, call->kind->name, call->ns, call->name, ret, &err);
        _cleanup_(mr_tree_freep) MrTree *refused =
                r == -ENOENT ? api_refused(call->api, call->kind, call->ns, call->name) : NULL;
        if (refused && !call->sub) {
                *ret = (StoreResource){.tree = TAKE(refused)};
                return 0;
        }
        if (refused)
                call_fail(call, 404, "the daemon has no valid spec of the %s %s: %s",
                          call->kind->name, call->name, refusal_message(refused));
        else if (r < 0)
                call_fail_error(call, r, &err);
        return r;
}
