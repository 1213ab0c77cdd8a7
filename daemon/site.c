/* One managed platform. */

#include "site.h"

#include "absent-kinds.h"
#include "api/api.h"
#include "api/http/server.h"
#include "base/log.h"
#include "engine/engine.h"
#include "model/protections.h"
#include "reconcile/ignored.h"
#include "sdk/str.h"
#include "sdk/timer.h"
#include "source/admit.h"
#include "source/resources.h"
#include "source/source.h"
#include "store/disk.h"

#define DISK_CHECK_USEC UINT64_C(20000000)

struct Site {
        SiteArgs args;
        Store *store;
        Engine *engine;
        Source *source; /* NULL: no resources come from files */
        Resources *resources;
        Api *api;
        HttpServer *server;
        HttpServer *tcp_server;
        const MrPlugin *platform;
        bool is_in_memory;
        sd_event_source *disk_timer;
};

/* A stored spec may break a rule of a later release. Its owner must still be able to protect it. */
static bool only_protects(const Site *site, const MrResource *resource) {
        _cleanup_resource_ StoreResource stored = {};

        return store_get(site->store, resource->kind->name, resource->ns, resource->name, &stored,
                         NULL) >= 0 &&
               protections_are_only_change(site->args.registry, stored.tree, resource->tree);
}

static int admit(void *userdata, const MrTree *resource, MrTree *warnings, MrError *err) {
        const Site *site = userdata;
        _cleanup_(document_freep) Document *document = NULL;

        int r = document_read(site->args.registry, mr_tree_copy(resource), NULL, &document, err);
        if (r >= 0 && !only_protects(site, &document->resource))
                r = document_admit(site->args.registry, document, err);
        if (r >= 0)
                r = source_admit_change(site->args.registry, site->store, document, false, err);
        if (r >= 0 && warnings)
                ignored_warnings(document, site->platform->platform, warnings);
        return r;
}

static MrTree *api_file_errors(void *userdata) {
        const Site *site = userdata;

        return site->source ? source_list_errors(site->source) : mr_tree_new_list();
}

static MrTree *api_get_refused(void *userdata, const char *key) {
        const Site *site = userdata;

        return site->resources ? resources_get_refused(site->resources, key) : NULL;
}

static MrKind api_whole_kind(void *userdata, const MrKind *kind, MrArena *arena) {
        return registry_whole(((Site *) userdata)->args.registry, kind, arena);
}

static int api_logs(void *userdata, const MrTree *request, MrAnswered done, void *done_userdata,
                    MrError *err) {
        const Site *site = userdata;
        const MrPlatformOps *ops = site->platform->platform;

        if (!ops->logs)
                return mr_fail(err, MR_INVALID, NULL, "the platform %s serves no logs or files",
                               site->platform->name);
        return ops->logs(engine_platform(site->engine), request, done, done_userdata, err);
}

static int api_inspect(void *userdata, const char *host, MrAnswered done, void *done_userdata,
                       MrError *err) {
        const Site *site = userdata;
        const MrPlatformOps *ops = site->platform->platform;

        if (!ops->inspect)
                return mr_fail(
                        err, MR_INVALID, NULL, "the platform %s has no hosts to inspect%s",
                        site->platform->name,
                        ops->write_status
                                ? "; set the annotation millrace.io/take-over=inspect on the Kafka"
                                : "");
        return ops->inspect(engine_platform(site->engine), host, done, done_userdata, err);
}

static void api_metrics(void *userdata, MrBuf *out) {
        const Site *site = userdata;

        engine_metrics(site->engine, out);
        mr_buf_printf(out,
                      "# HELP millrace_files_refused Files of the resources directory that hold an "
                      "error.\n"
                      "# TYPE millrace_files_refused gauge\nmillrace_files_refused %zu\n",
                      site->source ? source_errors(site->source) : 0);
        if (site->resources)
                mr_buf_printf(out,
                              "# HELP millrace_resources_refused Resources of the API server that "
                              "are not valid.\n"
                              "# TYPE millrace_resources_refused gauge\n"
                              "millrace_resources_refused %zu\n",
                              resources_refused(site->resources));
        mr_buf_printf(out,
                      "# HELP millrace_watches Open watches of the local API.\n# TYPE "
                      "millrace_watches gauge\n"
                      "millrace_watches %zu\n",
                      api_watches(site->api));
}

static const ApiOps api_ops = {
        .absent_kinds = absent_kinds,
        .admit = admit,
        .refused = api_get_refused,
        .plan = engine_plan,
        .preview = engine_preview,
        .describe = engine_describe,
        .verdicts = engine_verdicts,
        .hand_over = engine_hand_over,
        .traffic = engine_traffic,
        .events = engine_events,
        .events_after = engine_events_after,
        .whole_kind = api_whole_kind,
        .record = engine_record,
        .fresh = engine_fresh,
        .ok_to_stop = engine_ok_to_stop,
        .restart = engine_restart,
        .renew = engine_renew,
        .discard = engine_discard,
        .is_removed = engine_is_removed,
        .move = engine_move,
        .leftovers = engine_list_kept,
        .distributions = engine_list_distributions,
        .aside = engine_list_aside,
        .undelete = engine_undelete,
        .free_reserve = engine_free_reserve,
        .file_errors = api_file_errors,
        .approve = engine_approve,
        .withdraw = engine_withdraw,
        .set_applying = engine_set_applying,
        .review = engine_review,
        .backups_changed = engine_backups_changed,
        .logs = api_logs,
        .inspect = api_inspect,
        .health = engine_health,
        .metrics = api_metrics,
        .traffic_metrics = engine_traffic_metrics,
        .targets = engine_targets,
};

static void store_failed(void *userdata, const MrError *err) {
        (void) userdata;
        log_warning(NULL, NULL, "The state cannot be stored: %s", err->message);
}

/* An idle daemon writes nothing, so no failure would bring the warning into the statuses. */
static int check_disk(sd_event_source *timer, uint64_t usec _unused_, void *userdata) {
        Site *site = userdata;

        if (store_note_fault(site->store))
                engine_kick(site->engine);
        timer_after(timer, DISK_CHECK_USEC);
        return 0;
}

static int open_store(Site *site, MrError *err) {
        int r = store_open(site->args.site->state, &site->store, err);

        return r < 0 ? r
                     : store_attach_event(site->store, site->args.event, store_failed, NULL, err);
}

/* Until then another replica may lead, and what it writes is taken over. */
static void on_acting(void *userdata) {
        Site *site = userdata;

        if (site->resources)
                resources_activate(site->resources);
}

static void on_ended(void *userdata) {
        const Site *site = userdata;

        site->args.ended(site->args.userdata);
}

static bool lacks_member(void *userdata, const char *key) {
        const Site *site = userdata;

        /* With a state file, a member that is not stored has never run. */
        if (site->source && site->is_in_memory && source_lacks_member(site->source, key))
                return true;
        return site->resources && resources_lack_member(site->resources, key);
}

static void add_refused(void *userdata, MrTree *refused) {
        const Site *site = userdata;

        if (site->source)
                source_add_refused(site->source, refused);
        if (site->resources)
                resources_add_refused(site->resources, refused);
}

/* With a state file, a resource that is not stored has never run, or was deleted. */
static bool may_lack(void *userdata, const char *kind, const char *ns, const char *name) {
        const Site *site = userdata;

        return (site->source && site->is_in_memory && ns &&
                source_may_have(site->source, kind, ns, name)) ||
               (site->resources && resources_may_lack(site->resources, kind, ns, name));
}

static int find_platform(const SiteArgs *args, const MrPlugin **ret, MrError *err) {
        const ConfigSite *config = args->site;

        int r = plugins_need_platform(args->plugins, config->platform, ret, err);
        if (r < 0)
                return mr_error_within(err, r, "platform");
        if (config->api && mr_streq(config->state, STORE_IN_MEMORY))
                return mr_fail(
                        err, MR_INVALID, "api",
                        "the TLS listener needs a state file; on Kubernetes, use the API server");
        const MrPlatformOps *ops = (*ret)->platform;
        if (!ops->lower || !ops->open || !ops->close || !ops->observe || !ops->apply)
                return mr_fail(err, MR_INVALID, "platform",
                               "%s lacks one of the operations lower, open, close, observe and "
                               "apply; add it to the plugin",
                               config->platform);
        if (mr_streq(config->state, STORE_IN_MEMORY) && !ops->write_status)
                return mr_fail(
                        err, MR_INVALID, "state",
                        STORE_IN_MEMORY
                        " is only for platforms that store all state, and %s does not; name a file",
                        config->platform);
        return 0;
}

static int open_engine(Site *site, MrError *err) {
        const SiteArgs *args = &site->args;
        const MrPlatformOps *ops = site->platform->platform;

        if (ops->write_status)
                site->resources =
                        resources_new(args->registry, site->store, args->site->standalone);
        EngineArgs engine = {
                .event = args->event,
                .store = site->store,
                .registry = args->registry,
                .platform = site->platform,
                .platform_config = args->site->platform_config,
                .following = site->resources ? resources_following(site->resources) : NULL,
                .acts = on_acting,
                .ended = on_ended,
                .may_lack = may_lack,
                .add_refused = add_refused,
                .lacks_member = lacks_member,
                .standalone = args->site->standalone,
                .userdata = site,
                .state = args->site->state,
                .resources = args->site->resources,
                .settings = CONFIG_PATH,
                .worker = args->worker,
                .grace_sec = args->config->grace_seconds,
                .resync_sec = args->config->resync_seconds,
                .day_sec = args->config->certificate_day_seconds,
        };
        int r = engine_new(&engine, &site->engine, err);
        if (r >= 0 && site->resources)
                resources_attach(site->resources, ops, engine_platform(site->engine));
        return r;
}

static int open_tls(Site *site, MrError *err) {
        const ConfigApi *api = site->args.site->api;
        _cleanup_free_ char *file = mr_strf("%s.access", site->args.site->state);
        const ApiListener listener = {api->address, (unsigned) api->port, api->names, file};

        return api_listen(site->api, &listener, err);
}

static int open_servers(Site *site, MrError *err) {
        const ConfigSite *config = site->args.site;
        sd_event *event = site->args.event;
        int r = api_new(site->store, registry_kinds(site->args.registry), MILLRACE_VERSION,
                        &api_ops, site->engine, site, &site->api, err);

        if (r < 0)
                return r;
        api_attach_event(site->api, event);
        int fd = http_listen_unix(config->socket, NULL, err);
        if (fd < 0)
                return fd;
        r = http_server_new(event, fd, api_handle, site->api, &site->server, err);
        if (r >= 0 && config->api)
                r = open_tls(site, err);
        if (r < 0 || !config->http)
                return r;
        api_set_metrics_port(site->api, config->http->address, (unsigned) config->http->port);
        _cleanup_free_ char *address =
                mr_strf("%s:%lld", config->http->address, (long long) config->http->port);
        fd = http_listen_tcp(address, err);
        r = fd < 0 ? fd : http_server_new(event, fd, api_handle, site->api, &site->tcp_server, err);
        if (r >= 0)
                http_server_set_screen(site->tcp_server, api_screen);
        return r;
}

static int open_source(Site *site, MrError *err) {
        const SiteArgs *args = &site->args;

        if (!args->site->resources)
                return 0;
        site->is_in_memory = mr_streq(args->site->state, STORE_IN_MEMORY);
        int r = source_new(args->event, args->site->resources, args->registry, site->store,
                           &site->source, err);
        if (r < 0)
                return r;
        source_set_grace(site->source, args->config->file_grace_seconds);
        source_set_clocks(site->source, engine_clocks(site->engine));
        return r;
}

static int open_all(Site *site, MrError *err) {
        int r = find_platform(&site->args, &site->platform, err);

        if (r >= 0)
                r = open_store(site, err);
        if (r >= 0)
                r = open_engine(site, err);
        if (r >= 0)
                r = open_source(site, err);
        return r < 0 ? r : open_servers(site, err);
}

int site_check(const SiteArgs *args, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *host = mr_tree_new_map();
        const MrPlugin *plugin;
        int r = find_platform(args, &plugin, err);

        if (r < 0 || !plugin->platform->settings)
                return r;
        return plugin->platform->settings(plugin->platform, args->site->platform_config, host, err);
}

int site_new(const SiteArgs *args, Site **ret, MrError *err) {
        _cleanup_(site_freep) Site *site = mr_new(Site, 1);

        site->args = *args;
        int r = open_all(site, err);
        if (r < 0)
                return r;
        *ret = TAKE(site);
        return 0;
}

int site_start(Site *site, MrError *err) {
        int r = site->source ? source_scan(site->source, false, err) : 0;

        if (r >= 0)
                engine_kick(site->engine);
        if (r >= 0 && !site->disk_timer && !mr_streq(site->args.site->state, STORE_IN_MEMORY))
                (void) sd_event_add_time_relative(site->args.event, &site->disk_timer,
                                                  CLOCK_MONOTONIC, DISK_CHECK_USEC, 0, check_disk,
                                                  site);
        return r;
}

int site_configure(Site *site, const Config *config, MrError *err) {
        engine_configure(site->engine, config->grace_seconds, config->resync_seconds,
                         config->certificate_day_seconds);
        if (!site->source)
                return 0;
        source_set_grace(site->source, config->file_grace_seconds);
        return source_scan(site->source, true, err);
}

Site *site_free(Site *site) {
        if (!site)
                return NULL;
        sd_event_source_disable_unref(site->disk_timer);
        http_server_free(site->server);
        http_server_free(site->tcp_server);
        api_free(site->api);
        source_free(site->source);
        resources_free(site->resources);
        engine_free(site->engine);
        store_free(site->store);
        free(site);
        return NULL;
}
