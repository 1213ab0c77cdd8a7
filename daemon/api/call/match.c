/* Finds the route of a request. */

#include <errno.h>
#include <string.h>

#include "api/call/call.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

static int split_path(Call *call, const char *path) {
        call->path = mr_strdup(path);
        for (char *at = call->path; *at;) {
                while (*at == '/')
                        *at++ = '\0';
                if (!*at)
                        break;
                if (call->n_segments == API_SEGMENTS_MAX)
                        return -ENOENT;
                call->segments[call->n_segments++] = at;
                at += strcspn(at, "/");
        }
        return 0;
}

static const char *segment(const Call *call, size_t i) {
        return i < call->n_segments ? call->segments[i] : NULL;
}

/* The number of segments from `i` that name an API version, or 0. */
static size_t api_length(const Call *call, size_t i) {
        if (mr_streq(segment(call, i), "api"))
                return mr_streq(segment(call, i + 1), "v1") ? 2 : 0;
        return mr_streq(segment(call, i), "apis") && segment(call, i + 2) ? 3 : 0;
}

/* With nothing after it, "namespaces/NAME" is an object. */
static size_t namespace_length(const Call *call, size_t i) {
        return mr_streq(segment(call, i), "namespaces") && segment(call, i + 2) ? 2 : 0;
}

static bool is_word(const char *text, size_t n, const char *word) {
        return word && strlen(word) == n && memcmp(text, word, n) == 0;
}

static bool path_matches(const Call *call, const char *pattern) {
        size_t i = 0;

        while (*pattern == '/') {
                size_t n = strcspn(++pattern, "/"), taken;
                if (is_word(pattern, n, "{api}"))
                        taken = api_length(call, i);
                else if (mr_starts_with(pattern, "{ns"))
                        taken = namespace_length(call, i);
                else
                        taken = *pattern == '{' || is_word(pattern, n, segment(call, i));
                if (taken == 0 && !is_word(pattern, n, "{ns?}"))
                        return false;
                i += taken;
                pattern += n;
        }
        return i == call->n_segments;
}

static bool has_method(const Route *route, const char *method) {
        for (const char *at = route->methods; *at; at += strspn(at, " ")) {
                size_t n = strcspn(at, " ");
                if (is_word(at, n, method))
                        return true;
                at += n;
        }
        return false;
}

/* Parses API/[namespaces/NS/]PLURAL[/NAME[/SUB]]. */
static void read_parts(Call *call) {
        size_t i = api_length(call, 0);

        call->group = i == 2 ? "" : segment(call, 1);
        if (i == 0)
                return;
        call->api_version = segment(call, i - 1);
        if (namespace_length(call, i) > 0) {
                call->ns = segment(call, i + 1);
                i += 2;
        }
        call->plural = segment(call, i);
        call->name = segment(call, i + 1);
        call->sub = segment(call, i + 2);
        /* Operations are in our own group, whatever the group of their resource. */
        call->kind = api_kind(call->api, call->group, call->plural);
        if (!call->kind)
                call->kind = api_kind(call->api, NULL, call->plural);
}

int route_find(Call *call, const char *method, const char *path) {
        const Route *first = call->api->routes;

        if (split_path(call, path) < 0)
                return -ENOENT;
        read_parts(call);
        while (first->methods && !path_matches(call, first->path))
                first++;
        if (!first->methods)
                return -ENOENT;
        for (const Route *route = first; mr_streq(route->path, first->path); route++)
                if (has_method(route, method)) {
                        call->route = route;
                        return 0;
                }
        return -EOPNOTSUPP;
}
