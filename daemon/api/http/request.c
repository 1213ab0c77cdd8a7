/* Requests and responses as plain values. The server, the tests and the fuzz target all decode
 * request targets here. */

#include <ctype.h>
#include <microhttpd.h>
#include <string.h>

#include "api/http/server.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

#define HTTP_TARGET_MAX 4096U

void http_request_done(HttpRequest *request) {
        for (size_t i = 0; i < request->n_parameters; i++) {
                free(request->parameters[i].name);
                free(request->parameters[i].value);
        }
        free(request->parameters);
        free(request->path);
        free(request->content_type);
        mr_buf_wipe(&request->body);
        *request = (HttpRequest){};
}

static char *decode(const char *text, size_t size, bool is_query) {
        char *copy = mr_strndup(text, size);

        for (char *plus = copy; is_query && (plus = strchr(plus, '+'));)
                *plus = ' ';
        (void) MHD_http_unescape(copy);
        return copy;
}

static int add_parameter(HttpRequest *request, const char *text, size_t size, MrError *err) {
        const char *equals = memchr(text, '=', size);
        size_t n_name = equals ? (size_t) (equals - text) : size;
        size_t n_value = equals ? size - n_name - 1 : 0;

        if (request->n_parameters == HTTP_PARAMETERS_MAX)
                return mr_fail(err, MR_INVALID, NULL, "the address has more than %u parameters",
                               HTTP_PARAMETERS_MAX);
        if (!request->parameters)
                request->parameters = mr_new(HttpParameter, HTTP_PARAMETERS_MAX);
        request->parameters[request->n_parameters++] =
                (HttpParameter){.name = decode(text, n_name, true),
                                .value = decode(equals ? equals + 1 : "", n_value, true)};
        return 0;
}

int http_request_set_target(HttpRequest *request, const char *target, MrError *err) {
        size_t n_path = strcspn(target, "?#");
        const char *at = target + n_path;

        if (target[0] != '/')
                return mr_fail(err, MR_INVALID, NULL, "the address must begin with \"/\"");
        if (strlen(target) > HTTP_TARGET_MAX)
                return mr_fail(err, MR_INVALID, NULL, "the address is longer than %u bytes",
                               HTTP_TARGET_MAX);
        /* libmicrohttpd would keep a broken escape, and a NUL would cut the text short. */
        if (mr_matches(target, "[^#]*%(00|(?![[:xdigit:]]{2})).*"))
                return mr_fail(err, MR_INVALID, NULL, "the address has a broken \"%%\" escape");
        request->path = decode(target, n_path, false);
        int r = 0;
        while (r == 0 && (*at == '?' || *at == '&')) {
                size_t n = strcspn(++at, "&#");
                if (n > 0)
                        r = add_parameter(request, at, n, err);
                at += n;
        }
        return r;
}

const char *http_request_parameter(const HttpRequest *request, const char *name) {
        for (size_t i = 0; i < request->n_parameters; i++)
                if (mr_streq(request->parameters[i].name, name))
                        return request->parameters[i].value;
        return NULL;
}

bool http_request_flag(const HttpRequest *request, const char *name) {
        const char *value = http_request_parameter(request, name);

        return value && (!*value || mr_streq(value, "1") || strcasecmp(value, "true") == 0);
}

void http_response_done(HttpResponse *response) {
        mr_buf_wipe(&response->body);
        if (response->stream)
                http_stream_hang_up(response->stream);
        http_stream_unref(response->stream);
        for (size_t i = 0; i < response->n_warnings; i++)
                free(response->warnings[i]);
        free(response->warnings);
        *response = (HttpResponse){};
}

#define WARNINGS_MAX 25U /* all must fit in the headers of one response */
#define WARNING_LENGTH_MAX 240U

/* Replaces quotes and backslashes, because few clients would unescape them. */
void http_response_warn(HttpResponse *response, const char *text) {
        if (response->n_warnings == WARNINGS_MAX)
                return;
        if (response->n_warnings == WARNINGS_MAX - 1)
                text = "there are more warnings; see the conditions of the resource's status";
        if (!response->warnings)
                response->warnings = mr_new(char *, WARNINGS_MAX);
        char *copy = mr_strndup(text, WARNING_LENGTH_MAX);
        for (char *c = copy; *c; c++) {
                if (*c == '"' || *c == '\\')
                        *c = '\'';
                else if (iscntrl((unsigned char) *c))
                        *c = ' ';
        }
        response->warnings[response->n_warnings++] = copy;
}

void http_response_json(HttpResponse *response, unsigned status, const MrTree *tree) {
        _cleanup_(mr_tree_freep) MrTree *filtered =
                response->filter ? response->filter(response->filter_userdata, status, tree) : NULL;

        response->status = status;
        response->content_type = "application/json";
        mr_buf_clear(&response->body);
        mr_json_write(filtered ? filtered : tree, 0, &response->body);
        mr_buf_putc(&response->body, '\n');
}

static const struct {
        unsigned status;
        const char *reason;
} reasons[] = {
        {400, "BadRequest"},     {401, "Unauthorized"},          {403, "Forbidden"},
        {404, "NotFound"},       {405, "MethodNotAllowed"},      {409, "Conflict"},
        {410, "Expired"},        {413, "RequestEntityTooLarge"}, {415, "UnsupportedMediaType"},
        {422, "Invalid"},        {429, "TooManyRequests"},       {500, "InternalError"},
        {501, "NotImplemented"}, {503, "ServiceUnavailable"},
};

void http_response_fail(HttpResponse *response, unsigned status, const char *reason,
                        const char *message, MrTree *take_details) {
        _cleanup_(mr_tree_freep) MrTree *tree = mr_tree_new_map();

        mr_tree_set_string(tree, "apiVersion", "v1");
        mr_tree_set_string(tree, "kind", "Status");
        mr_tree_set(tree, "metadata", mr_tree_new_map());
        mr_tree_set_string(tree, "status", "Failure");
        mr_tree_set_string(tree, "message", message);
        for (size_t i = 0; i < MR_ELEMENTS(reasons) && !reason; i++)
                if (reasons[i].status == status)
                        reason = reasons[i].reason;
        mr_tree_set_string(tree, "reason", reason);
        if (take_details)
                mr_tree_set(tree, "details", take_details);
        mr_tree_set_int(tree, "code", status);
        http_response_json(response, status, tree);
}
