/* Builds requests and interprets responses. */

#include "request.h"

#include <errno.h>
#include <string.h>

#include "alloc.h"
#include "str.h"

Request *request_new(const RequestArgs *args) {
        Request *request = mr_new(Request, 1);

        *request = (Request){
                .method = mr_strdup(args->method),
                .path = mr_strdup(args->path),
                .type = mr_strdup(args->type ? args->type : "application/json"),
                .what = mr_strdup(args->what),
                .is_secret = args->is_secret,
                .takes_429 = args->takes_429,
                .takes_503 = args->takes_503,
                .is_urgent = args->is_urgent,
                .timeout_sec = args->timeout_sec,
                .begun = args->begun,
                .found = args->found,
                .done = args->done,
                .userdata = args->userdata,
        };
        if (args->content) {
                _cleanup_(mr_buf_wipe) MrBuf text = {};
                mr_json_write(args->content, 0, &text);
                request->body = mr_strdup(mr_buf_text(&text));
        }
        return request;
}

Request *request_free(Request *request) {
        if (!request)
                return NULL;
        mr_string_wipe(&request->body);
        free(request->method);
        free(request->path);
        free(request->type);
        free(request->what);
        mr_buf_wipe(&request->content);
        lines_done(&request->lines);
        mr_error_done(&request->why);
        free(request);
        return NULL;
}

int request_take(Request *request, unsigned status, const void *data, size_t size) {
        if (request->found && status == 200) {
                request->stopped = lines_push(&request->lines, data, size, request->found,
                                              request->userdata, &request->why);
                return request->stopped;
        }
        if (request->content.size + size > ANSWER_MAX) {
                request->stopped =
                        mr_fail(&request->why, MR_TRANSIENT, NULL,
                                "the API server answers with more than %u MiB", ANSWER_MAX >> 20);
                return request->stopped;
        }
        mr_buf_append(&request->content, data, size);
        return 0;
}

static MrErrorKind kind_of(unsigned status) {
        switch (status) {
        case 401:
        case 403:
                return MR_DENIED;
        case 409:
        case 410:
                return MR_CONFLICT;
        case 400:
        case 405:
        case 413:
        case 415:
        case 422:
                return MR_INVALID;
        default:
                return MR_TRANSIENT;
        }
}

static void add_causes(const MrTree *answer, MrBuf *out) {
        const MrTree *causes = mr_tree_find(answer, "details.causes", false);

        MR_TREE_EACH (cause, causes) {
                const char *field = mr_tree_get_string(cause, "field");
                if (field)
                        mr_buf_printf(out, "%s%s: %s", out->size > 0 ? "; " : "", field,
                                      mr_tree_get_string(cause, mr_starts_with(field, "metadata.")
                                                                        ? "message"
                                                                        : "reason")
                                              ?: "is refused");
        }
}

/* A validation error may quote the object, so for a Secret show only the fields, and what is wrong
 * with its metadata. */
static int fail_with_status(const Request *request, unsigned status, const MrTree *answer,
                            MrError *err) {
        bool may_quote = request->is_secret && kind_of(status) == MR_INVALID;
        _cleanup_buf_ MrBuf causes = {};

        add_causes(answer, &causes);
        const char *message = may_quote ? causes.data : mr_tree_get_string(answer, "message");
        const char *reason = mr_tree_get_string(answer, "reason");

        if (!message)
                message = reason ? reason : "it gave no reason";
        int r = mr_fail(err, kind_of(status), NULL, "%s%sthe API server answers %u: %s",
                        request->what ? request->what : "", request->what ? ": " : "", status,
                        message);
        return status == 404 ? -ENOENT : r;
}

int request_answer(const Request *request, unsigned status, MrTree **ret, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *answer = NULL;
        bool is_good = status >= 200 && status < 300;
        int r = 0;

        if (request->content.size > 0)
                r = answer_read(mr_buf_text(&request->content), request->content.size, &answer,
                                is_good ? err : NULL);
        if (!is_good)
                return fail_with_status(request, status, answer, err);
        if (r < 0)
                return r;
        *ret = TAKE(answer);
        return 0;
}
