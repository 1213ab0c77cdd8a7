/* Settings of the daemon. */

#include "config.h"

#include <errno.h>
#include <unistd.h>

#include "base/file.h"
#include "environment.h"
#include "model/platform-name.h"
#include "sdk/str.h"
#include "standalone.h"

#define CONFIG_SIZE_MAX (256U * 1024)

static const MrField http_fields[] = {
        MR_STRING("address", ConfigHttp, address, .fallback = "127.0.0.1",
                  .doc = "Address to listen on. There is no password, so choose one that only "
                         "monitoring reaches."),
        MR_INT("port", ConfigHttp, port, .min = 1, .max = 65535, .fallback = "8085",
               .doc = "Port to listen on."),
        {},
};

static const MrField api_fields[] = {
        MR_STRING("address", ConfigApi, address, .fallback = "0.0.0.0",
                  .pattern = "^[0-9a-fA-F]*[.:][0-9a-fA-F.:]+$", .form = "a numeric address",
                  .doc = "Address to listen on."),
        MR_INT("port", ConfigApi, port, .min = 1, .max = 65535, .fallback = "6443",
               .doc = "Port to listen on."),
        MR_STRINGS("names", ConfigApi, names, .pattern = "^[-0-9a-zA-Z.:]+$",
                   .form = "a host name or an address",
                   .doc = "Names by which clients reach this host. Kubeconfigs get the first."),
        {},
};

/* Per-platform settings. `in` is the path of the ConfigSite in T. */
#define SITE_ROWS(T, in)                                                                           \
        MR_TREE("platform_config", T, in platform_config,                                          \
                .doc = "Settings of the platform plugin."),                                        \
                MR_OBJECT("api", T, in api, ConfigApi, api_fields,                                 \
                          .doc = "Serves the API over TLS, to the users of millctl kubeconfig."),  \
                MR_OBJECT("http", T, in http, ConfigHttp, http_fields,                             \
                          .doc = "Serves /healthz, /readyz and /metrics over TCP as well.")
#define RESOURCES_ROW(T, in, ...)                                                                  \
        MR_STRING("resources", T, in resources, .pattern = "^/.*$", .form = "an absolute path",    \
                  .doc = "Directory whose YAML files are a second source of resources beside the " \
                         "local API.",                                                             \
                  __VA_ARGS__)
#define SOCKET_ROW(T, in, ...)                                                                     \
        MR_STRING("socket", T, in socket, .pattern = "^/.*$", .form = "an absolute path",          \
                  .doc = "Socket of the local API.", __VA_ARGS__)
#define STATE_ROW(T, in, ...)                                                                      \
        MR_STRING("state", T, in state, .pattern = "^(/.*|:memory:)$",                             \
                  .form = "an absolute path or :memory:",                                          \
                  .doc = "Database with accepted resources, certificate authorities and what "     \
                         "must be remembered; :memory: in a pod, where the API server keeps all "  \
                         "of it.",                                                                 \
                  __VA_ARGS__)

/* Defaults are derived from the name; see complete(). */
static const MrField site_fields[] = {
        MR_STRING("name", ConfigSite, name, .flags = MR_REQUIRED,
                  .pattern = "^[a-z]([-a-z0-9]{0,30}[a-z0-9])?$",
                  .form = "up to 32 lower case letters, digits and dashes",
                  .doc = "Its name, which also names its socket and its state file."),
        MR_STRING("platform", ConfigSite, platform, .flags = MR_REQUIRED,
                  .doc = "Its platform plugin."),
        RESOURCES_ROW(ConfigSite, , ),
        SOCKET_ROW(ConfigSite, , ),
        STATE_ROW(ConfigSite, , ),
        SITE_ROWS(ConfigSite, ),
        {},
};

const MrField config_fields[] = {
        MR_STRING("platform", Config, site.platform, .fallback = HOSTS_PLATFORM,
                  .doc = "The platform plugin that runs the nodes."),
        RESOURCES_ROW(Config, site., .fallback = "/etc/millrace/resources.d"),
        SOCKET_ROW(Config, site., .fallback = "/run/millrace/api.sock"),
        STATE_ROW(Config, site., .fallback = "/var/lib/millrace/state.db"),
        SITE_ROWS(Config, site.),
        MR_TREE("standalone", Config, site.standalone, .flags = MR_ONLY_MAP,
                .doc = "A Kafka cluster that millrace does not run, but keeps topics and users "
                       "for."),
        MR_LIST("platforms", Config, others, ConfigSite, site_fields,
                .doc = "Further platforms that are served beside the first."),
        MR_INT("grace_seconds", Config, grace_seconds, .min = 0, .max = 86400, .fallback = "60",
               .unit = "s",
               .doc = "How long a node that was stopped by hand stays down before it is started "
                      "again."),
        MR_INT("file_grace_seconds", Config, file_grace_seconds, .min = 0, .max = 604800,
               .fallback = "900", .unit = "s",
               .doc = "How long a resource keeps its data and keys after it was removed from the "
                      "resources directory."),
        MR_INT("resync_seconds", Config, resync_seconds, .min = 1, .max = 86400, .fallback = "300",
               .unit = "s",
               .doc = "How often all resources are compared again without a reported change."),
        MR_INT("certificate_day_seconds", Config, certificate_day_seconds, .min = 1, .max = 86400,
               .fallback = "86400", .unit = "s",
               .doc = "How long a day of validityDays and renewalDays lasts, and one in which an "
                      "upgrade can be undone. A shorter day lets you rehearse these."),
        MR_STRING("log_level", Config, log_level, .fallback = "info",
                  .pattern = "^(debug|info|notice|warning|error)$",
                  .form = "debug, info, notice, warning or error",
                  .doc = "The lowest level that is logged."),
        {},
};

Config *config_free(Config *config) {
        if (!config)
                return NULL;
        mr_arena_free(config->arena);
        mr_tree_free(config->tree);
        mr_tree_free(config->notes);
        free(config);
        return NULL;
}

/* Two sites must not share anything that needs exclusive use. */
static int check_apart(const ConfigSite *site, const ConfigSite *before, MrError *err) {
        const char *with = before->name ? before->name : "the first";

        if (mr_streq(site->name, before->name))
                return mr_fail(err, MR_INVALID, "name", "there is another %s", site->name);
        if (mr_streq(site->socket, before->socket))
                return mr_fail(err, MR_INVALID, "socket", "it is also that of %s", with);
        if (mr_streq(site->state, before->state) && site->state[0] == '/')
                return mr_fail(err, MR_INVALID, "state", "it is also that of %s", with);
        if (site->resources && mr_streq(site->resources, before->resources))
                return mr_fail(err, MR_INVALID, "resources", "they are also those of %s", with);
        if (mr_streq(site->platform, before->platform) &&
            mr_tree_equal(site->platform_config, before->platform_config))
                return mr_fail(err, MR_INVALID, "platform_config",
                               "%s has the same value, and the two would undo each other's work",
                               with);
        return 0;
}

static int complete(Config *config, MrError *err) {
        config->site.platform = platform_name(config->site.platform);
        for (size_t i = 1; i <= config->others.n; i++) {
                ConfigSite *site = (ConfigSite *) config->others.items + (i - 1);
                site->platform = platform_name(site->platform);
                if (!site->socket)
                        site->socket =
                                mr_arena_strf(config->arena, "/run/millrace/%s.sock", site->name);
                if (!site->state)
                        site->state =
                                mr_arena_strf(config->arena, "/var/lib/millrace/%s.db", site->name);
                for (size_t k = 0; k < i; k++) {
                        int r = check_apart(site, config_site(config, k), err);
                        if (r < 0)
                                return mr_error_within(err, r, "platforms[%zu]", i - 1);
                }
        }
        return 0;
}

const ConfigSite *config_site(const Config *config, size_t i) {
        if (i == 0)
                return &config->site;
        return i <= config->others.n ? (const ConfigSite *) config->others.items + (i - 1) : NULL;
}

static int decode(const char *path, const MrBuf *text, Config *config, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *list = NULL;

        int r = mr_yaml_read(mr_buf_text(text), text->size, path, &list, NULL, err);
        if (r < 0)
                return r;
        if (mr_tree_size(list) > 1)
                return mr_fail(err, MR_INVALID, NULL, "%s holds more than one document; keep one",
                               path);
        config->tree =
                mr_tree_size(list) == 1 ? mr_tree_copy(mr_tree_at(list, 0)) : mr_tree_new_map();
        if (mr_tree_type(config->tree) == MR_TREE_MAP)
                r = environment_apply(environ, config->tree, config->notes, err);
        if (r < 0)
                return r;
        r = mr_decode_strict(config_fields, config->tree, config->arena, config, err);
        if (r >= 0)
                r = complete(config, err);
        if (r >= 0 && config->site.standalone)
                r = standalone_check(config->site.standalone, err);
        return r < 0 ? mr_error_at(err, r, path, 0, 0) : 0;
}

int config_read(const char *path, Config **ret, MrError *err) {
        _cleanup_(config_freep) Config *config = mr_new(Config, 1);
        _cleanup_error_ MrError why = {};
        _cleanup_buf_ MrBuf text = {};

        config->arena = mr_arena_new();
        int r = read_file_capped(path, CONFIG_SIZE_MAX, &text, &why);
        /* Only the default file may be missing. */
        if (r < 0 && (r != -ENOENT || !mr_streq(path, CONFIG_PATH))) {
                mr_error_move(err, &why);
                return r;
        }
        MrArena *arena = config->arena;
        MrTree *notes = config->notes = mr_tree_new_list();
        r = decode(path, &text, config, err);
        config->arena = arena;
        config->notes = notes;
        if (r < 0)
                return r;
        *ret = TAKE(config);
        return 0;
}
