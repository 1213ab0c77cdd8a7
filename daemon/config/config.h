#pragma once

/* /etc/millrace/millraced.yaml, through the same field tables as resources. */

#include "sdk/field.h"

#define CONFIG_PATH "/etc/millrace/millraced.yaml"

typedef struct ConfigHttp {
        const char *address;
        int64_t port;
} ConfigHttp;

typedef struct ConfigApi {
        const char *address;
        int64_t port;
        MrStrings names;
} ConfigApi;

/* A managed platform and the sources of its resources. */
typedef struct ConfigSite {
        const char *name; /* NULL: the first site, configured at the top level */
        const char *platform;
        const MrTree *platform_config;
        const MrTree *standalone; /* see standalone.h; NULL: none */
        const char *resources;    /* NULL: none come from files */
        const char *socket;
        const char *state;
        ConfigHttp *http; /* NULL: only on the socket */
        ConfigApi *api;   /* NULL: no TLS listener */
} ConfigSite;

typedef struct Config {
        MrArena *arena;
        MrTree *tree;
        MrTree *notes; /* list of sentences about variables without effect */
        ConfigSite site;
        MrList others; /* of ConfigSite */
        int64_t grace_seconds;
        int64_t file_grace_seconds;
        int64_t resync_seconds;
        int64_t certificate_day_seconds;
        const char *log_level;
} Config;

extern const MrField config_fields[];

/* The file, and what environment.h knows of. CONFIG_PATH may be missing, which gives the defaults.
 * Unknown fields are errors: a typo in a setting must not go unnoticed. */
int config_read(const char *path, Config **ret, MrError *err) _must_check_;
Config *config_free(Config *config);
DEFINE_CLEANUP(Config *, config_free);
/* The i-th platform that is served, 0: the first; NULL: there are no more. */
const ConfigSite *config_site(const Config *config, size_t i);
