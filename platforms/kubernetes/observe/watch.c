#include "watch.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>

#include "kubernetes/client/pace.h"
#include "str.h"
#include "timer.h"
#include "watch-sink.h"

#define OURS "labelSelector=app.kubernetes.io%2Fmanaged-by%3Dmillrace"
#define PAGE 50
/* After an oversized or incomplete page, the page size is divided by this. */
#define PAGE_DIVISOR 4
#define LIST_TIMEOUT_SEC 30
/* The server should end a watch after this time. We end it a little later. */
#define WATCH_SEC 540
#define MARGIN_SEC 30
#define BACKOFF_MAX_SEC 10
/* Observations wait this long for an answer about an optional kind. */
#define PATIENCE_SEC 5
/* Retry intervals for absent kinds, unless steps may wait for them: short if forbidden or seen
 * before, long if never seen. A write of the kind triggers a retry at once. */
#define DENIED_SEC 120
#define UNKNOWN_SEC 3600
/* Delays before resuming a watch that ended normally, or was cut off. */
#define AGAIN_USEC (SEC / 5)
#define CUT_USEC SEC
/* Watches that end this soon, and have brought no event for twice as long, make no progress. */
#define BRIEF_USEC (5 * SEC)

struct Watch {
        WatchArgs args;
        ApiKind served;   /* args.kind in the requested version */
        size_t n_missing; /* consecutive versions that the server lacks */
        char *ns, *name, *selector;
        Request *request;
        sd_event_source *timer; /* until the next try, or while an optional kind is asked for */
        char *version;          /* NULL: a list is needed */
        char *next_page;
        unsigned page;     /* page size of the current list; 0: not listing */
        bool is_synced;    /* a list was read to its end */
        bool has_begun;    /* the server accepted the watch */
        bool is_cut;       /* cut off and not yet resumed */
        bool is_ended;     /* by an ERROR event */
        bool is_late;      /* the request has had no answer for PATIENCE_SEC */
        bool is_forbidden; /* that is why it is absent */
        bool is_absent;
        bool was_known; /* the kind has existed */
        uint64_t begun_usec;
        uint64_t stalled_usec; /* since when each watch was brief and without an event, or 0 */
        unsigned failures;
        int error;
        MrError why;
};

static void begin(Watch *watch);

static void notify(const Watch *watch) {
        watch->args.changed(watch->args.userdata);
}

static void note_success(Watch *watch) {
        bool was_failed = watch->error < 0 || watch->is_cut;

        (void) sd_event_source_set_enabled(watch->timer, SD_EVENT_OFF);
        watch->is_cut = false;
        watch->error = 0;
        mr_error_done(&watch->why);
        if (was_failed)
                notify(watch);
}

/* Connection errors name only an optional kind, so all other watches report the same message. */
static void note_failure(Watch *watch, int r, const MrError *err, unsigned status) {
        bool is_changed = watch->error != r, is_named = status || watch->args.kind->is_optional;
        const char *message = err->message ? err->message : strerror(-r);

        watch->is_cut = false;
        watch->error = r;
        mr_error_done(&watch->why);
        (void) mr_fail(&watch->why, mr_error_kind(err, r), NULL, "%s%s%s",
                       is_named ? watch->args.kind->plural : "",
                       is_named ? " cannot be watched: " : "", message);
        timer_after(watch->timer, pace_backoff(watch->failures++, BACKOFF_MAX_SEC));
        if (is_changed)
                notify(watch);
}

/* A request that is late goes on, because it may only be slow. Its own timeout is too long for a
 * watch that was never accepted, so that is repeated. */
static int on_timer(sd_event_source *source _unused_, uint64_t usec _unused_, void *userdata) {
        Watch *watch = userdata;
        _cleanup_error_ MrError err = {};

        if (!watch->request || watch->is_late) {
                begin(watch);
                return 0;
        }
        uint64_t waited_usec = client_waited_usec(watch->request);
        if (waited_usec < PATIENCE_SEC * SEC) {
                timer_after(watch->timer, PATIENCE_SEC * SEC - waited_usec);
                return 0;
        }
        watch->is_late = true;
        (void) mr_fail(&err, MR_TRANSIENT, NULL, "the API server does not answer");
        note_failure(watch, -ETIMEDOUT, &err, 0);
        timer_after(watch->timer, LIST_TIMEOUT_SEC * SEC);
        return 0;
}

static void set_text(char **text, const char *value) {
        char *copy = mr_is_empty(value) ? NULL : mr_strdup(value);

        free(*text);
        *text = copy;
}

/* --- lists */

/* List items may lack apiVersion and kind. */
static void put_items(Watch *watch, const MrTree *list) {
        const MrTree *items = mr_tree_get(list, "items");

        MR_TREE_EACH (item, items) {
                mr_tree_set_string(item, "apiVersion", api_version(watch->args.kind));
                mr_tree_set_string(item, "kind", watch->args.kind->kind);
                sink_put(&watch->args, item);
        }
}

/* After a 404, switches to the next API version. Returns false when all were tried. */
static bool try_next_version(Watch *watch, unsigned status) {
        const ApiKind *kind = watch->args.kind;

        if (status != 404 || !kind->others) {
                watch->n_missing = 0;
                return false;
        }
        watch->served.group = api_next_version(kind, watch->served.group);
        watch->page = 0;
        set_text(&watch->next_page, NULL);
        watch->n_missing = (watch->n_missing + 1) % api_versions_size(kind);
        return watch->n_missing > 0;
}

/* An optional kind is not installed, or we may not read it. */
static bool is_absence(const Watch *watch, unsigned status) {
        return watch->args.kind->is_optional && !watch->args.is_expected &&
               (status == 404 || status == 403);
}

/* The cache is stale until the next full list. */
static void require_list(Watch *watch) {
        watch->is_synced = false;
        watch->page = 0;
        set_text(&watch->next_page, NULL);
        set_text(&watch->version, NULL);
}

/* A failure after status 200 means that the page was too large or too slow. */
static bool shrink_page(Watch *watch, int r, unsigned status) {
        if (r >= 0 || status != 200 || watch->page == 1)
                return false;
        watch->page = watch->page > PAGE_DIVISOR ? watch->page / PAGE_DIVISOR : 1;
        return true;
}

CacheRange watch_hidden(const Watch *watch) {
        return watch->is_absent && watch->args.cache
                       ? cache_range(watch->args.cache, watch->args.kind, watch->ns, "")
                       : (CacheRange){};
}

static unsigned absent_sec(const Watch *watch) {
        if (watch_hidden(watch).n > 0 || (watch->is_forbidden && watch->was_known))
                return BACKOFF_MAX_SEC;
        return watch->is_forbidden || watch->was_known ? DENIED_SEC : UNKNOWN_SEC;
}

/* The objects stay as last seen, because the answer says nothing about them. */
static void note_absence(Watch *watch, bool is_forbidden) {
        bool is_news =
                !watch->is_synced || !watch->is_absent || watch->is_forbidden != is_forbidden;

        watch->is_synced = watch->is_absent = true;
        watch->is_forbidden = is_forbidden;
        watch->page = watch->failures = 0;
        set_text(&watch->next_page, NULL);
        note_success(watch);
        timer_after(watch->timer, absent_sec(watch) * SEC);
        if (is_news)
                notify(watch);
}

static void on_listed(void *userdata, int r, const MrError *err, unsigned status,
                      MrTree *take_answer) {
        Watch *watch = userdata;
        _cleanup_(mr_tree_freep) MrTree *list = take_answer;
        const MrTree *metadata = mr_tree_get(list, "metadata");

        watch->request = NULL;
        if (try_next_version(watch, status)) {
                begin(watch);
                return;
        }
        if (is_absence(watch, status)) {
                note_absence(watch, status == 403);
                return;
        }
        if (shrink_page(watch, r, status)) {
                begin(watch);
                return;
        }
        if (r < 0) {
                require_list(watch);
                note_failure(watch, r, err, status);
                return;
        }
        watch->failures = 0;
        put_items(watch, list);
        set_text(&watch->next_page, mr_tree_get_string(metadata, "continue"));
        note_success(watch);
        if (!watch->next_page) {
                bool was_synced = watch->is_synced && !watch->is_absent;
                sink_list_ends(&watch->args);
                watch->page = 0;
                set_text(&watch->version, mr_tree_get_string(metadata, "resourceVersion"));
                watch->is_synced = true;
                watch->is_absent = watch->is_forbidden = false;
                watch->was_known = true;
                if (!was_synced)
                        notify(watch);
        }
        begin(watch);
}

/* A single object that was just read may not be needed for long, so its list is in no hurry. */
static uint64_t place_of(const Watch *watch) {
        return watch->name && watch->is_synced ? client_later(watch->args.client) : 0;
}

static Request *list(Watch *watch) {
        const char *next = watch->next_page;

        if (watch->page == 0) {
                watch->page = PAGE;
                sink_list_begins(&watch->args);
        }
        _cleanup_free_ char *path = api_path(&watch->served, watch->ns, NULL);
        _cleanup_free_ char *url = mr_strf("%s?%s&limit=%u%s%s", path, watch->selector, watch->page,
                                           next ? "&continue=" : "", next ? next : "");
        return client_request(watch->args.client,
                              &(RequestArgs){
                                      .method = "GET",
                                      .path = url,
                                      .takes_503 = watch->args.kind->is_optional,
                                      .timeout_sec = LIST_TIMEOUT_SEC,
                                      .place_usec = place_of(watch),
                                      .done = on_listed,
                                      .userdata = watch,
                              });
}

/* --- watches */

/* Our resourceVersion has expired (410 Gone). */
static int fail_gone(Watch *watch, MrError *err) {
        require_list(watch);
        return mr_fail(err, MR_CONFLICT, NULL, "the watch has expired");
}

static int on_event(void *userdata, MrTree *event, MrError *err) {
        Watch *watch = userdata;
        const char *type = mr_tree_get_string(event, "type");
        MrTree *object = mr_tree_get(event, "object");
        const char *message = mr_tree_get_string(object, "message");

        watch->is_ended = mr_streq(type, "ERROR");
        if (watch->is_ended && mr_tree_get_int(object, "code", 0) == 410)
                return fail_gone(watch, err);
        if (watch->is_ended)
                return mr_fail(err, MR_TRANSIENT, NULL, "the API server ends it: %s",
                               message ? message : "it gave no reason");
        watch->failures = 0;
        watch->stalled_usec = 0;
        if (mr_streq(type, "DELETED"))
                sink_drop(&watch->args, object);
        else if (!mr_streq(type, "BOOKMARK"))
                sink_put(&watch->args, object);
        set_text(&watch->version,
                 mr_tree_get_string(mr_tree_get(object, "metadata"), "resourceVersion"));
        return 0;
}

static void on_begun(void *userdata) {
        Watch *watch = userdata;

        watch->has_begun = true;
        watch->begun_usec = pace_now(watch->args.event, CLOCK_MONOTONIC);
        note_success(watch);
}

/* A dropped connection is not yet a failure, but observations wait until the watch resumes. */
static void note_cut(Watch *watch) {
        watch->is_cut = true;
        timer_after(watch->timer, CUT_USEC);
        notify(watch);
}

/* A proxy may break each watch at the same place. Only a new list gets past that. */
static bool note_stall(Watch *watch, int r, const MrError *err) {
        const uint64_t now = pace_now(watch->args.event, CLOCK_MONOTONIC);
        _cleanup_error_ MrError why = {};

        if (!watch->has_begun || watch->is_ended)
                return false;
        watch->stalled_usec = now > watch->begun_usec + BRIEF_USEC ? 0 : watch->stalled_usec ?: now;
        if (watch->stalled_usec == 0 || now < watch->stalled_usec + 2 * BRIEF_USEC)
                return false;
        (void) mr_fail(&why, MR_TRANSIENT, NULL,
                       "each watch ends at once without an event (%s); check any proxy in front of "
                       "the API server",
                       r < 0 && err->message ? err->message : "the server closes it");
        require_list(watch);
        note_failure(watch, -EBADMSG, &why, 200);
        timer_after(watch->timer, BACKOFF_MAX_SEC * SEC);
        return true;
}

static void on_watched(void *userdata, int r, const MrError *err, unsigned status,
                       MrTree *take_answer) {
        Watch *watch = userdata;

        mr_tree_free(take_answer);
        watch->request = NULL;
        if (note_stall(watch, r, err))
                return;
        /* A permission or a CRD may return much later, so list again. */
        if (status == 410 || status == 403 || status == 404)
                require_list(watch);
        /* A server that stays away may return from a backup. It would then accept the watch, and
         * say only afterwards, or never, that it does not have this version. */
        if (r < 0 && watch->error < 0 && (status == 0 || status >= 500))
                require_list(watch);
        if (r < 0 && watch->version && watch->has_begun && !watch->is_ended)
                note_cut(watch);
        else if (r < 0 && watch->version)
                note_failure(watch, r, err, status);
        else
                timer_after(watch->timer, r < 0 ? SEC : AGAIN_USEC);
}

static Request *watch_on(Watch *watch) {
        _cleanup_free_ char *path = api_path(&watch->served, watch->ns, NULL);
        _cleanup_free_ char *url =
                mr_strf("%s?%s&watch=true&allowWatchBookmarks=true&resourceVersion=%s"
                        "&timeoutSeconds=%d",
                        path, watch->selector, watch->version, WATCH_SEC);

        watch->has_begun = watch->is_ended = false;
        return client_request(watch->args.client,
                              &(RequestArgs){
                                      .method = "GET",
                                      .path = url,
                                      .takes_503 = watch->args.kind->is_optional,
                                      .timeout_sec = WATCH_SEC + MARGIN_SEC,
                                      .begun = on_begun,
                                      .found = on_event,
                                      .done = on_watched,
                                      .userdata = watch,
                              });
}

/* --- a single object */

/* Errors are ignored here: the list that follows reports them. */
static void on_got(void *userdata, int r, const MrError *err _unused_, unsigned status _unused_,
                   MrTree *take_answer) {
        Watch *watch = userdata;
        _cleanup_(mr_tree_freep) MrTree *object = take_answer;

        watch->request = NULL;
        if (r >= 0 || r == -ENOENT) {
                sink_list_begins(&watch->args);
                if (r >= 0)
                        sink_put(&watch->args, object);
                sink_list_ends(&watch->args);
                watch->is_synced = true;
                notify(watch);
        }
        begin(watch);
}

/* A pass waits for this object. A GET is faster than a list, which may wait 0.1 s for the server's
 * watch cache. */
static Request *get(Watch *watch) {
        _cleanup_free_ char *path = api_path(&watch->served, watch->ns, watch->name);

        return client_request(watch->args.client, &(RequestArgs){
                                                          .method = "GET",
                                                          .path = path,
                                                          .timeout_sec = LIST_TIMEOUT_SEC,
                                                          .done = on_got,
                                                          .userdata = watch,
                                                  });
}

static void begin(Watch *watch) {
        if (watch->args.is_once && watch->is_synced)
                return;
        client_cancel(watch->args.client, watch->request);
        watch->is_late = false;
        if (watch->args.kind->is_optional)
                timer_after(watch->timer, PATIENCE_SEC * SEC);
        watch->request = watch->version ? watch_on(watch) : list(watch);
}

int watch_state(const Watch *watch, MrError *err) {
        if (watch->error < 0) {
                (void) mr_fail(err, mr_error_kind(&watch->why, watch->error), NULL, "%s",
                               watch->why.message);
                return watch->error;
        }
        return watch->is_synced && !watch->is_cut;
}

bool watch_is_forbidden(const Watch *watch) {
        return watch->is_forbidden;
}

int watch_new(const WatchArgs *args, Watch **ret, MrError *err) {
        Watch *watch = mr_new(Watch, 1);

        watch->args = *args;
        watch->served = *args->kind;
        watch->ns = mr_strdup(args->ns);
        watch->name = mr_strdup(args->name);
        watch->selector = args->name ? mr_strf("fieldSelector=metadata.name%%3D%s", args->name)
                                     : mr_strdup(args->selector ? args->selector : OURS);
        watch->args.ns = watch->ns;
        int r = timer_add_off(args->event, &watch->timer, 0, on_timer, watch);
        if (r < 0) {
                watch_free(watch);
                return mr_fail_errno(err, -r, NULL, "cannot set up the event loop");
        }
        if (watch->name)
                watch->request = get(watch);
        else
                begin(watch);
        *ret = watch;
        return 0;
}

Watch *watch_free(Watch *watch) {
        if (!watch)
                return NULL;
        client_cancel(watch->args.client, watch->request);
        sd_event_source_disable_unref(watch->timer);
        free(watch->ns);
        free(watch->name);
        free(watch->selector);
        free(watch->version);
        free(watch->next_page);
        mr_error_done(&watch->why);
        free(watch);
        return NULL;
}

/* Observations wait for the answer, or they would report a kind as absent that has come back. */
void watch_note_written(Watch *watch, const ApiKind *kind) {
        if (!watch->is_absent || watch->args.kind != kind)
                return;
        if (watch->args.cache)
                watch->is_synced = false;
        if (!watch->request)
                timer_after(watch->timer, 0);
}

/* Observations wait for the answer, or the next plan would begin with the same write. */
void watch_doubt(Watch *watch) {
        if (!watch->args.kind->is_optional || !watch->request || !watch->version ||
            !watch->has_begun)
                return;
        watch->is_cut = true;
        begin(watch);
}

WatchScope watch_scope(const Watch *watch) {
        return (WatchScope){watch->args.kind, watch->is_absent ? NULL : &watch->served, watch->ns};
}
