/* Everything the daemon consists of, put together. */

#include "app.h"

#include <errno.h>
#include <signal.h>
#include <string.h>
#include <systemd/sd-daemon.h>

#include "base/log.h"
#include "base/message-ids.h"
#include "io/resident.h"
#include "sdk/str.h"
#include "site.h"

/* The delay before a failed site is reopened. */
#define AGAIN_USEC UINT64_C(1000000)

/* The slot of one site. */
typedef struct Place {
        App *app;
        const ConfigSite *config;
        Site *site;             /* NULL until it is reopened */
        sd_event_source *again; /* retry timer; NULL while the site runs */
} Place;

struct App {
        char *config_path;
        Config *config;
        sd_event *event;
        Plugins plugins;
        Registry *registry;
        Worker *worker;
        Place *places;
        size_t n_places;
};

static void plugin_refused(void *userdata, const char *path, const MrError *err) {
        (void) userdata;
        log_error(NULL, MSG_PLUGIN_REFUSED, "The plugin %s is not used: %s", path, err->message);
}

static int open_plugins(App *app, MrError *err) {
        unsigned owner;
        _cleanup_free_ char *directory = plugins_directory(&owner);

        app->registry = registry_new();
        int r = plugins_load(directory, owner, plugin_refused, NULL, &app->plugins, err);
        return r < 0 ? r : plugins_register(&app->plugins, app->registry, err);
}

static bool is_same_http(const ConfigHttp *a, const ConfigHttp *b) {
        return !a == !b && (!a || (mr_streq(a->address, b->address) && a->port == b->port));
}

static bool is_same_api(const ConfigApi *a, const ConfigApi *b) {
        if (!a || !b)
                return a == b;
        bool is_same =
                mr_streq(a->address, b->address) && a->port == b->port && a->names.n == b->names.n;
        for (size_t i = 0; is_same && i < a->names.n; i++)
                is_same = mr_streq(a->names.items[i], b->names.items[i]);
        return is_same;
}

static bool is_same_site(const ConfigSite *a, const ConfigSite *b) {
        return a && b && mr_streq(a->name, b->name) && mr_streq(a->platform, b->platform) &&
               mr_streq(a->state, b->state) && mr_streq(a->socket, b->socket) &&
               mr_streq(a->resources, b->resources) && is_same_http(a->http, b->http) &&
               is_same_api(a->api, b->api) && mr_tree_equal(a->standalone, b->standalone);
}

static bool has_same_sites(const Config *a, const Config *b) {
        for (size_t i = 0; config_site(a, i); i++)
                if (!is_same_site(config_site(a, i), config_site(b, i)))
                        return false;
        return a->others.n == b->others.n;
}

static int take_over(App *app, const Config *config, MrError *err) {
        int r = 0;

        if (!has_same_sites(app->config, config))
                log_warning(NULL, NULL,
                            "api, platform, platforms, resources, socket, standalone, state and "
                            "http change only with a restart: 'systemctl restart millraced'.");
        log_set_level(log_level_from_name(config->log_level));
        for (size_t i = 0; r >= 0 && i < app->n_places; i++)
                if (app->places[i].site)
                        r = site_configure(app->places[i].site, config, err);
        return r;
}

/* A reload applies the settings that can change live, and logs that the others need a restart. */
static int on_reload(sd_event_source *source, const struct signalfd_siginfo *info, void *userdata) {
        App *app = userdata;
        _cleanup_error_ MrError err = {};
        _cleanup_(config_freep) Config *config = NULL;

        (void) source;
        (void) info;
        (void) sd_notify(false, "RELOADING=1");
        int r = config_read(app->config_path, &config, &err);
        if (r >= 0)
                r = take_over(app, config, &err);
        if (r < 0) {
                _cleanup_free_ char *text = mr_error_text(&err);
                log_error(NULL, MSG_CONFIG_RELOADED, "The old configuration stays in force: %s",
                          text);
        } else
                log_notice(NULL, MSG_CONFIG_RELOADED, "The configuration was read again.");
        (void) sd_notify(false, "READY=1");
        return 0;
}

static int open_loop(App *app, MrError *err) {
        sigset_t signals;

        sigemptyset(&signals);
        sigaddset(&signals, SIGTERM);
        sigaddset(&signals, SIGINT);
        sigaddset(&signals, SIGHUP);
        sigaddset(&signals, SIGPIPE);
        /* The event loop reports the exit of a platform's child processes. */
        sigaddset(&signals, SIGCHLD);
        if (sigprocmask(SIG_BLOCK, &signals, NULL) < 0)
                return mr_fail_errno(err, errno, NULL, "cannot block signals");
        int r = sd_event_default(&app->event);
        if (r >= 0)
                r = sd_event_add_signal(app->event, NULL, SIGTERM, NULL, NULL);
        if (r >= 0)
                r = sd_event_add_signal(app->event, NULL, SIGINT, NULL, NULL);
        if (r >= 0)
                r = sd_event_add_signal(app->event, NULL, SIGHUP, on_reload, app);
        if (r >= 0)
                r = sd_event_set_watchdog(app->event, true);
        return r < 0 ? mr_fail_errno(err, -r, NULL, "cannot set up the event loop") : 0;
}

/* Adds the settings path of site `i` to the error. */
static int error_in_site(const App *app, size_t i, MrError *err, int r) {
        if (config_site(app->config, i)->name)
                r = mr_error_within(err, r, "platforms[%zu]", i - 1);
        return mr_error_at(err, r, app->config_path, 0, 0);
}

static void on_ended(void *userdata);

static int open_site(Place *place, MrError *err) {
        const App *app = place->app;
        SiteArgs args = {
                .site = place->config,
                .config = app->config,
                .event = app->event,
                .plugins = &app->plugins,
                .registry = app->registry,
                .worker = app->worker,
                .ended = on_ended,
                .userdata = place,
        };
        int r = site_new(&args, &place->site, err);

        return r < 0 ? error_in_site(app, (size_t) (place - app->places), err, r) : 0;
}

static int open_sites(App *app, MrError *err) {
        int r = 0;

        app->places = mr_new(Place, app->config->others.n + 1);
        for (size_t i = 0; r >= 0 && config_site(app->config, i); i++) {
                Place *place = &app->places[app->n_places++];
                *place = (Place){.app = app, .config = config_site(app->config, i)};
                r = open_site(place, err);
        }
        return r;
}

/* --- a site that cannot go on, for instance because another replica leads there now */

static int try_later(sd_event_source *source) {
        (void) sd_event_source_set_time_relative(source, AGAIN_USEC);
        return sd_event_source_set_enabled(source, SD_EVENT_ONESHOT);
}

static int on_again(sd_event_source *source, uint64_t usec _unused_, void *userdata) {
        Place *place = userdata;
        _cleanup_error_ MrError err = {};

        if (place->site) {
                place->site = site_free(place->site);
                return try_later(source);
        }
        int r = open_site(place, &err);
        if (r >= 0)
                r = site_start(place->site, &err);
        if (r >= 0) {
                place->again = sd_event_source_disable_unref(place->again);
                return 0;
        }
        _cleanup_free_ char *text = mr_error_text(&err);
        log_error(NULL, NULL, "%s cannot be opened again: %s", place->config->platform, text);
        place->site = site_free(place->site);
        return try_later(source);
}

/* The site's pending work must stop, so it is closed before any other event. Closing is deferred
 * because the site itself calls this. */
static void on_ended(void *userdata) {
        Place *place = userdata;
        App *app = place->app;

        if (place->again)
                return;
        int r = sd_event_add_time_relative(app->event, &place->again, CLOCK_MONOTONIC, 0, 1,
                                           on_again, place);
        if (r >= 0)
                r = sd_event_source_set_priority(place->again, SD_EVENT_PRIORITY_IMPORTANT - 1);
        if (r < 0)
                (void) sd_event_exit(app->event, EXIT_FAILURE);
}

int app_check(const char *config_path, MrError *err) {
        _cleanup_(app_freep) App *app = mr_new(App, 1);

        app->config_path = mr_strdup(config_path);
        int r = config_read(config_path, &app->config, err);
        if (r >= 0)
                r = open_plugins(app, err);
        for (size_t i = 0; r >= 0 && config_site(app->config, i); i++) {
                SiteArgs args = {.site = config_site(app->config, i), .plugins = &app->plugins};
                r = site_check(&args, err);
                if (r < 0)
                        r = error_in_site(app, i, err, r);
        }
        return r;
}

int app_new(const char *config_path, App **ret, MrError *err) {
        _cleanup_(app_freep) App *app = mr_new(App, 1);

        app->config_path = mr_strdup(config_path);
        int r = config_read(config_path, &app->config, err);
        if (r < 0)
                return r;
        log_set_level(log_level_from_name(app->config->log_level));
        for (size_t i = 0; i < mr_tree_size(app->config->notes); i++)
                log_notice(NULL, NULL, "%s", mr_tree_string(mr_tree_at(app->config->notes, i)));
        r = open_loop(app, err);
        if (r >= 0)
                r = resident_watch(app->event, err);
        if (r >= 0)
                r = open_plugins(app, err);
        if (r >= 0)
                r = worker_new(app->event, &app->worker, err);
        if (r < 0)
                return r;
        worker_use_cores(app->worker);
        r = open_sites(app, err);
        if (r < 0)
                return r;
        *ret = TAKE(app);
        return 0;
}

/* "rhel-baremetal, kubernetes" */
static void list_platforms(const Config *config, MrBuf *out) {
        for (size_t i = 0; config_site(config, i); i++)
                mr_buf_printf(out, "%s%s", i ? ", " : "", config_site(config, i)->platform);
}

int app_run(App *app, MrError *err) {
        _cleanup_buf_ MrBuf platforms = {};

        for (size_t i = 0; i < app->n_places; i++) {
                int r = site_start(app->places[i].site, err);
                if (r < 0)
                        return r;
        }
        (void) sd_notify(false, "READY=1\nSTATUS=Comparing the specs with the running state.");
        list_platforms(app->config, &platforms);
        log_notice(NULL, MSG_DAEMON_READY, "millraced " MILLRACE_VERSION " is ready, on %s.",
                   mr_buf_text(&platforms));
        int r = sd_event_loop(app->event);
        (void) sd_notify(false, "STOPPING=1");
        if (r > 0)
                return mr_fail(err, MR_TRANSIENT, NULL, "it has to be started again");
        return r < 0 ? mr_fail_errno(err, -r, NULL, "the event loop ended") : 0;
}

App *app_free(App *app) {
        if (!app)
                return NULL;
        while (app->n_places > 0) {
                Place *place = &app->places[--app->n_places];
                sd_event_source_disable_unref(place->again);
                site_free(place->site);
        }
        free(app->places);
        worker_free(app->worker);
        registry_free(app->registry);
        plugins_done(&app->plugins);
        sd_event_unref(app->event);
        config_free(app->config);
        free(app->config_path);
        free(app);
        return NULL;
}
