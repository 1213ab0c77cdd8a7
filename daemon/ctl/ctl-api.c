/* The client of the local API. */

#include "ctl/ctl-api.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "ctl/relay.h"
#include "ctl/remote.h"
#include "internal/oldest.h"
#include "io/command-name.h"
#include "model/api-cause.h"
#include "sdk/alloc.h"
#include "sdk/str.h"
#include "tree/json-read.h"

const char *api_namespace(const Ctl *ctl) {
        if (ctl->options.ns)
                return ctl->options.ns;
        return ctl->remote && ctl->remote->ns ? ctl->remote->ns : ctl->relay.ns ?: "default";
}

static void add_segment(MrBuf *target, const char *text) {
        if (!text)
                return;
        mr_buf_putc(target, '/');
        http_encode(text, target);
}

char *api_target(const MrKind *kind, const char *ns, const char *name) {
        MrBuf target = {};

        if (*kind->group)
                mr_buf_printf(&target, "/apis/%s/%s", kind->group, kind->versions[0]);
        else
                mr_buf_printf(&target, "/api/%s", kind->versions[0]);
        if (ns && !kind->is_global) {
                mr_buf_puts(&target, "/namespaces");
                add_segment(&target, ns);
        }
        add_segment(&target, kind->plural);
        add_segment(&target, name);
        return mr_buf_take(&target);
}

char *api_own_target(const char *ns, const char *first, const char *name, const char *sub) {
        MrBuf target = {};

        mr_buf_puts(&target, "/apis/millrace.io/v1/namespaces");
        add_segment(&target, ns);
        add_segment(&target, first);
        add_segment(&target, name);
        add_segment(&target, sub);
        return mr_buf_take(&target);
}

bool api_reply_has_cause(const ApiReply *reply, const char *cause) {
        return mr_streq(mr_tree_get_string(mr_tree_get(reply->body, "details"), "cause"), cause);
}

void api_reply_done(ApiReply *reply) {
        mr_tree_free(reply->body);
        mr_tree_free(reply->warnings);
        *reply = (ApiReply){};
}

static int status_errno(unsigned status, MrErrorKind *ret_kind) {
        switch (status) {
        case 404:
                *ret_kind = MR_INVALID;
                return -ENOENT;
        case 405:
                *ret_kind = MR_INVALID;
                return -EOPNOTSUPP;
        case 409:
        case 410:
                *ret_kind = MR_CONFLICT;
                return -ESTALE;
        case 401:
        case 403:
                *ret_kind = MR_DENIED;
                return -EACCES;
        case 503:
                *ret_kind = MR_TRANSIENT;
                return -EAGAIN;
        default:
                *ret_kind = MR_INVALID;
                return -EINVAL;
        }
}

/* A field error starts with the path of the first field. The details repeat that path. */
static int fail_status(unsigned status, const MrTree *body, MrError *err) {
        const MrTree *causes = mr_tree_find(body, "details.causes", false);
        const char *message = mr_tree_get_string(body, "message");
        MrErrorKind kind;

        int r = status_errno(status, &kind);
        MR_TREE_EACH (cause, causes) {
                const char *path = mr_tree_get_string(cause, "field"),
                           *text = mr_tree_get_string(cause, "message");
                MrError one = MR_ERROR_INIT;
                if (path && text)
                        (void) mr_fail(&one, kind, path, "%s", text);
                mr_error_add(err, &one);
        }
        if (message)
                (void) mr_fail(err, kind, NULL, "%s", message);
        else
                (void) mr_fail(err, kind, NULL, "millraced answered with status %u", status);
        return r;
}

static int read_reply(HttpClient *client, ApiReply *reply, MrError *err) {
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        reply->status = http_client_status(client);
        reply->warnings = mr_tree_new_list();
        for (size_t i = 0; http_client_warning(client, i); i++)
                mr_tree_append(reply->warnings, mr_tree_new_string(http_client_warning(client, i)));
        int r = http_client_read(client, &text, err);
        /* millraced answers in JSON. An API server says "404 page not found" for our group. */
        if (r == 0 && reply->status == 404 && *mr_buf_text(&text) != '{')
                return mr_fail(err, MR_INVALID, NULL,
                               "this server is not millraced; for a daemon on Kubernetes, run the "
                               "same verb with '" COMMAND_PLUGIN "'");
        if (r == 0)
                r = read_large_json(mr_buf_text(&text), text.size, &reply->body, err);
        if (r == 0 && reply->status >= 400)
                r = fail_status(reply->status, reply->body, err);
        return r;
}

static int open_unchecked(const Ctl *ctl, const HttpCall *call, HttpClient **ret, MrError *err) {
        return ctl->remote ? http_client_open_remote(&ctl->remote->http, call, ret, err)
                           : http_client_open(ctl->socket, call, ret, err);
}

/* An older daemon may ignore a part of a request, even dryRun. If a server refuses this question,
 * the call itself says why. */
static int check_daemon(Ctl *ctl, MrError *err) {
        _cleanup_(http_client_freep) HttpClient *client = NULL;
        _cleanup_reply_ ApiReply reply = {};

        int r = open_unchecked(ctl, &(HttpCall){.method = "GET", .target = "/version"}, &client,
                               err);
        if (r < 0 || read_reply(client, &reply, NULL) < 0)
                return r;
        const char *version = mr_tree_get_string(reply.body, "millrace");
        if (version && release_is_too_old(version))
                return mr_fail(
                        err, MR_INVALID, NULL,
                        "the running millraced is %.32s, and this millctl needs " OLDEST_RELEASE
                        " or newer; upgrade and restart the daemon, or use its own millctl",
                        version);
        ctl->has_checked_daemon = true;
        return 0;
}

static int open_call(Ctl *ctl, const HttpCall *call, HttpClient **ret, MrError *err) {
        int r = ctl->has_checked_daemon || mr_streq(call->target, "/version")
                        ? 0
                        : check_daemon(ctl, err);

        return r < 0 ? r : open_unchecked(ctl, call, ret, err);
}

static int call_daemon(Ctl *ctl, const char *method, const char *target, const char *type,
                       const MrTree *body, ApiReply *ret, MrError *err) {
        _cleanup_(http_client_freep) HttpClient *client = NULL;
        _cleanup_buf_ MrBuf text = {};
        HttpCall call = {.method = method, .target = target, .content_type = body ? type : NULL};

        if (body && mr_ends_with(type, "yaml"))
                mr_yaml_write(body, &text);
        else if (body)
                mr_json_write(body, 0, &text);
        call.body = mr_buf_text(&text);
        call.body_size = text.size;
        int r = open_call(ctl, &call, &client, err);
        return r < 0 ? r : read_reply(client, ret, err);
}

/* The daemon gets each patch first, because it also has resources from files, and deleted ones. */
int api_call(Ctl *ctl, const char *method, const char *target, const char *type, const MrTree *body,
             ApiReply *ret, MrError *err) {
        _cleanup_error_ MrError why = MR_ERROR_INIT;

        if (!relay_takes(ctl, method, target))
                return call_daemon(ctl, method, target, type, body, ret, err);
        if (mr_streq(method, "POST"))
                return relay_call(ctl, method, target, body, ret, err);
        int r = call_daemon(ctl, method, target, type, body, ret, &why);
        if (r < 0 && api_reply_has_cause(ret, API_CAUSE_COPY))
                return relay_call(ctl, method, target, body, ret, err);
        mr_error_move(err, &why);
        return r;
}

int api_get(Ctl *ctl, const char *target, MrTree **ret, MrError *err) {
        _cleanup_reply_ ApiReply reply = {};

        int r = call_daemon(ctl, "GET", target, NULL, NULL, &reply, err);
        if (r < 0)
                return r;
        *ret = TAKE(reply.body);
        return 0;
}

int api_list_permitted(Ctl *ctl, const char *target, MrTree **ret, MrError *err) {
        _cleanup_error_ MrError why = MR_ERROR_INIT;
        _cleanup_reply_ ApiReply reply = {};

        int r = call_daemon(ctl, "GET", target, NULL, NULL, &reply, &why);
        *ret = r < 0 ? NULL : TAKE(reply.body);
        if (r >= 0 || api_reply_has_cause(&reply, API_CAUSE_KIND))
                return 0;
        mr_error_move(err, &why);
        return r;
}

int api_post_when_idle(Ctl *ctl, const char *target, const MrTree *body, ApiReply *ret,
                       MrError *err) {
        for (int tries = 15;; tries--) {
                int r = api_call(ctl, "POST", target, "application/json", body, ret, err);
                if (r >= 0 || ret->status != 503 || tries == 1)
                        return r;
                api_reply_done(ret);
                mr_error_done(err);
                (void) sleep(1);
        }
}

int api_watch(Ctl *ctl, const char *target, const char *version, HttpClient **ret, MrError *err) {
        _cleanup_(http_client_freep) HttpClient *client = NULL;
        _cleanup_reply_ ApiReply reply = {};
        _cleanup_free_ char *full = mr_strf("%s%cwatch=1&resourceVersion=%s", target,
                                            strchr(target, '?') ? '&' : '?', version);
        HttpCall call = {.method = "GET", .target = full};

        int r = open_call(ctl, &call, &client, err);
        if (r < 0)
                return r;
        if (http_client_status(client) != 200)
                return read_reply(client, &reply, err);
        *ret = TAKE(client);
        return 0;
}

int api_watch_next(HttpClient *client, int64_t timeout_msec, MrTree **ret, MrError *err) {
        _cleanup_free_ char *line = NULL;

        int r = http_client_read_line(client, timeout_msec, &line, err);
        if (r <= 0)
                return r;
        r = mr_json_read(line, strlen(line), NULL, ret, err);
        return r < 0 ? r : 1;
}

#define PREVIEW_TRIES 100
#define PREVIEW_PAUSE_USEC 200000

int api_preview(Ctl *ctl, const MrTree *body, ApiReply *ret, MrError *err) {
        for (unsigned tries = 1;; tries++) {
                int r = api_call(ctl, "POST", "/apis/millrace.io/v1/previews", "application/json",
                                 body, ret, err);
                if (r != -EAGAIN || !ret->body || tries == PREVIEW_TRIES)
                        return r;
                api_reply_done(ret);
                mr_error_done(err);
                usleep(PREVIEW_PAUSE_USEC);
        }
}

void api_print_warnings(Ctl *ctl, const ApiReply *reply) {
        for (size_t i = 0; i < mr_tree_size(reply->warnings); i++)
                fprintf(ctl->errors, "warning: %s\n",
                        mr_tree_string(mr_tree_at(reply->warnings, i)));
}
