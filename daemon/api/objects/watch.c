/* A watch subscribes to the store and writes one line per event to a stream. With a start version
 * it replays the events since then. Without one it first lists all existing objects. */

#include <errno.h>
#include <string.h>

#include "api/private.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

struct Watch {
        ListEntry entry;
        Api *api;
        HttpStream *stream;
        StoreSubscription *subscription;
        const MrKind *kind;
        char *api_version; /* the one asked for: "kafka.strimzi.io/v1" */
        char *ns;          /* NULL: all */
        char *name;        /* NULL: all */
        Selector selector; /* labels only */
        bool wants_bookmarks;
        bool is_starting; /* sending initial events; a closed stream must not free the watch */
        bool is_gone;
};

static void watch_free(Watch *watch) {
        list_remove(&watch->entry);
        store_unsubscribe(watch->subscription);
        selector_done(&watch->selector);
        http_stream_unref(watch->stream);
        free(watch->api_version);
        free(watch->ns);
        free(watch->name);
        free(watch);
}

static void watch_on_gone(void *userdata, HttpStream *stream _unused_) {
        Watch *watch = userdata;

        if (watch->is_starting)
                watch->is_gone = true;
        else
                watch_free(watch);
}

/* Compact JSON has sorted keys, so apiVersion comes first and can be replaced without parsing. */
static void put_object(const Watch *watch, const char *json, MrBuf *out) {
        static const char key[] = "{\"apiVersion\":\"";
        const char *end =
                strncmp(json, key, strlen(key)) == 0 ? strchr(json + strlen(key), '"') : NULL;

        if (!end)
                return mr_buf_puts(out, json);
        mr_buf_puts(out, key);
        mr_buf_puts(out, watch->api_version);
        mr_buf_puts(out, end);
}

static void watch_write(Watch *watch, const char *type, const char *json) {
        _cleanup_buf_ MrBuf line = {};

        mr_buf_printf(&line, "{\"type\":\"%s\",\"object\":", type);
        put_object(watch, json, &line);
        mr_buf_puts(&line, "}\n");
        http_stream_write(watch->stream, line.data, line.size);
}

static bool is_selected(const Watch *watch, const char *name, const char *json) {
        _cleanup_(mr_tree_freep) MrTree *object = NULL;

        if (!watch->selector.labels)
                return true;
        return mr_json_read(json, strlen(json), NULL, &object, NULL) == 0 &&
               selector_matches(&watch->selector, name,
                                mr_tree_find(object, "metadata.labels", false));
}

static bool is_watched(const Watch *watch, const StoreEvent *event) {
        return event->json && mr_streq(event->kind, watch->kind->name) &&
               (!watch->ns || mr_streq(event->ns, watch->ns)) &&
               (!watch->name || mr_streq(event->name, watch->name));
}

/* An object that stops matching the selector is reported as DELETED, with its last matching content
 * and the version of the change. */
static void watch_lose(Watch *watch, const StoreEvent *event) {
        _cleanup_free_ char *version = mr_strf("%lld", (long long) event->version);
        _cleanup_(mr_tree_freep) MrTree *object = NULL;
        _cleanup_buf_ MrBuf json = {};

        if (mr_json_read(event->before, strlen(event->before), NULL, &object, NULL) < 0)
                return;
        mr_tree_set_string(mr_tree_need_map(object, "metadata"), "resourceVersion", version);
        mr_json_write(object, 0, &json);
        watch_write(watch, "DELETED", mr_buf_text(&json));
}

static void watch_on_change(void *userdata, const StoreEvent *event) {
        static const char *const types[_STORE_CHANGE_MAX] = {[STORE_ADDED] = "ADDED",
                                                             [STORE_MODIFIED] = "MODIFIED",
                                                             [STORE_DELETED] = "DELETED"};
        Watch *watch = userdata;

        if (!is_watched(watch, event))
                return;
        bool is = is_selected(watch, event->name, event->json);
        bool was = event->before ? is_selected(watch, event->name, event->before) : is;
        if (is)
                watch_write(watch, was ? types[event->change] : "ADDED", event->json);
        else if (was)
                watch_lose(watch, event);
}

/* Marks the end of the initial events. */
static void watch_bookmark(Watch *watch) {
        _cleanup_free_ char *json =
                mr_strf("{\"apiVersion\":\"%s\",\"kind\":\"%s\",\"metadata\":{"
                        "\"annotations\":{\"k8s.io/initial-events-end\":\"true\"},"
                        "\"resourceVersion\":\"%lld\"}}",
                        watch->api_version, watch->kind->name,
                        (long long) store_version(watch->api->store));

        watch_write(watch, "BOOKMARK", json);
}

static int watch_list(Watch *watch, MrError *err) {
        _cleanup_resources_ StoreResources resources = {};

        int r = store_list(watch->api->store, watch->kind->name, watch->ns, &resources, err);
        for (size_t i = 0; r == 0 && i < resources.n; i++) {
                _cleanup_buf_ MrBuf json = {};
                const StoreResource *resource = &resources.items[i];
                StoreEvent event = {.change = STORE_ADDED,
                                    .version = resource->version,
                                    .kind = resource->kind,
                                    .ns = resource->ns,
                                    .name = resource->name};

                mr_json_write(resource->tree, 0, &json);
                event.json = mr_buf_text(&json);
                watch_on_change(watch, &event);
        }
        return r;
}

/* The value of sendInitialEvents. If it is absent, resourceVersion decides. */
typedef enum Initial { INITIAL_UNSAID, INITIAL_ALL, INITIAL_NONE } Initial;

static Initial read_initial(const HttpRequest *request) {
        const char *value = http_request_parameter(request, "sendInitialEvents");

        if (!value)
                return INITIAL_UNSAID;
        return mr_streq(value, "false") || mr_streq(value, "0") ? INITIAL_NONE : INITIAL_ALL;
}

/* Checks sendInitialEvents against resourceVersionMatch, as Kubernetes does. */
static int check_initial(Call *call, Initial initial) {
        const char *match = http_request_parameter(call->request, "resourceVersionMatch");

        if (initial == INITIAL_UNSAID ? mr_is_empty(match) : mr_streq(match, "NotOlderThan"))
                return 0;
        call_fail(call, 422, "%s",
                  initial == INITIAL_UNSAID
                          ? "resourceVersionMatch is forbidden for watch unless sendInitialEvents "
                            "is provided"
                          : "sendInitialEvents requires setting resourceVersionMatch to "
                            "NotOlderThan");
        return -EINVAL;
}

static int watch_begin(Watch *watch, const char *version, Initial initial, MrError *err) {
        int64_t number = 0;

        if (!mr_is_empty(version) && mr_parse_int(version, &number) < 0)
                return mr_fail(err, MR_INVALID, NULL,
                               "the resourceVersion \"%.32s\" is not a number", version);
        if (initial == INITIAL_NONE && number == 0)
                return 0;
        /* store_replay() also refuses a version from the future. */
        if (number != 0 && (initial != INITIAL_ALL || number > store_version(watch->api->store)))
                return store_replay(watch->api->store, number, watch_on_change, watch, err);
        int r = watch_list(watch, err);
        if (r >= 0 && initial == INITIAL_ALL && watch->wants_bookmarks)
                watch_bookmark(watch);
        return r;
}

static Watch *watch_new(Call *call, Selector *selector) {
        Watch *watch = mr_new(Watch, 1);
        Api *api = call->api;

        watch->api = api;
        watch->kind = call->kind;
        watch->api_version = api_version_text(call->group, call->api_version);
        watch->ns = mr_strdup(call->ns);
        watch->name = mr_strdup(selector->name);
        watch->selector.labels = TAKE(selector->labels);
        watch->wants_bookmarks = http_request_flag(call->request, "allowWatchBookmarks");
        watch->stream = http_stream_new(watch_on_gone, watch);
        list_append(&api->watches, &watch->entry);
        return watch;
}

void api_start_watch(Call *call) {
        _cleanup_(selector_done) Selector selector = {};
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        Initial initial = read_initial(call->request);
        if (check_initial(call, initial) < 0 || selector_read(call, &selector) < 0)
                return;
        Watch *watch = watch_new(call, &selector);
        watch->is_starting = true;
        int r = watch_begin(watch, http_request_parameter(call->request, "resourceVersion"),
                            initial, &err);
        watch->is_starting = false;
        if (r < 0) {
                watch_free(watch);
                return r == -ESTALE ? call_fail(call, 410, "%s", err.message)
                                    : call_fail_error(call, r, &err);
        }
        call->response->status = 200;
        call->response->content_type = "application/json";
        call->response->stream = http_stream_ref(watch->stream);
        if (watch->is_gone)
                return watch_free(watch);
        watch->subscription = store_subscribe(call->api->store, watch_on_change, watch);
}

void api_end_watches(Api *api) {
        LIST_EACH (Watch, watch, &api->watches) {
                http_stream_end(watch->stream);
                watch_free(watch);
        }
}
