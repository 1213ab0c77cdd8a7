#pragma once

/* The local API serves the store with the conventions of the Kubernetes API. The HTTP server calls
 * api_handle(), which maps a request to a response, so tests need no socket. Data from the engine
 * (plan, describe, metrics …) comes through the callbacks in ApiOps.
 * routes.c lists the paths. */

#include "api/http/server.h"
#include "sdk/field.h"
#include "sdk/platform.h"
#include "store/store.h"

typedef struct Engine Engine;

typedef int (*ApiView)(Engine *engine, const char *kind, const char *ns, const char *name,
                       MrTree **ret, MrError *err);
typedef int (*ApiFresh)(Engine *engine, const char *kind, const char *ns, const char *name,
                        uint64_t since, MrTree **ret, MrError *err);

/* A kind of Kubernetes that the store does not have. */
typedef struct Builtin {
        const char *group; /* NULL ends the table */
        const char *name, *plural, *short_name;
        bool is_global;
        const char *verbs;   /* separated by spaces */
        const char *instead; /* if it has no verbs: what to use */
} Builtin;

/* A command that a host answers. */
typedef int (*ApiCommand)(Engine *engine, const char *ns, const char *name, MrAnswered done,
                          void *done_userdata, MrError *err);

/* Each callback runs on the event loop and must not block. The caller owns
 * the returned trees. A NULL callback answers 501, except that a NULL `admit` accepts everything
 * and a NULL `health` reports healthy. */
typedef struct ApiOps {
        /* Validates a resource before it is stored. Positions in the tree refer to the request
         * body. Appends maps in the format of mr_decode() to the list `warnings`; their messages
         * become Warning headers. */
        int (*admit)(void *userdata, const MrTree *resource, MrTree *warnings, MrError *err);
        /* As resources_get_refused(). NULL: the store has all that users wrote. */
        MrTree *(*refused)(void *userdata, const char *key);
        /* `plan` returns the steps of the next pass, `describe` the state of the resource. -ENOENT
         * becomes 404. */
        ApiView plan, describe, verdicts, record, traffic, events, hand_over;
        /* Plans as if these resources, from store_preview(), were stored. Returns a list of maps
         * {resource, steps, warnings, procedure, error}. */
        int (*preview)(Engine *engine, const MrTree *resources, MrTree **ret, MrError *err);
        /* As events_after() of the engine's ring. NULL: there are no events. */
        MrTree *(*events_after)(Engine *engine, int64_t version);
        /* As registry_whole(). NULL: the kinds are whole. */
        MrKind (*whole_kind)(void *userdata, const MrKind *kind, MrArena *arena);
        ApiFresh fresh, ok_to_stop; /* see engine_fresh() */
        /* Requests a restart of a node or a cluster under the usual restart rules. Either `cluster`
         * or `node` is NULL. */
        int (*restart)(Engine *engine, const char *ns, const char *cluster, const char *node,
                       const char *reason, MrError *err);
        /* Lets a node that lost its data start empty. Fails if no data is lost. */
        int (*renew)(Engine *engine, const char *ns, const char *node, const char *reason,
                     bool may_lose_data, MrError *err);
        /* Deletes a node's data and starts it empty, once the cluster can spare that copy. */
        int (*discard)(Engine *engine, const char *ns, const char *node, const char *reason,
                       MrError *err);
        /* Does the same, and starts the node on another host. */
        int (*move)(Engine *engine, const char *ns, const char *node, const char *host,
                    MrError *err);
        /* As engine_is_removed(). NULL: no node is. */
        bool (*is_removed)(Engine *engine, const char *ns, const char *node);
        /* Returns a list of maps {node, claim, cluster, size}. */
        int (*leftovers)(Engine *engine, const char *ns, MrTree **ret, MrError *err);
        /* As engine_list_distributions(). */
        int (*distributions)(Engine *engine, MrTree **ret, MrError *err);
        /* As engine_list_aside() and engine_undelete(). */
        int (*aside)(Engine *engine, const char *ns, MrTree **ret, MrError *err);
        ApiCommand undelete;
        ApiCommand free_reserve; /* as engine_free_reserve() */
        /* As engine_approve() and engine_withdraw(). */
        int (*approve)(Engine *engine, const char *kind, const char *ns, const char *name,
                       const char *token, MrError *err);
        int (*withdraw)(Engine *engine, const char *ns, const MrTree *what, MrTree **ret,
                        MrError *err);
        /* As engine_set_applying(). */
        bool (*set_applying)(Engine *engine, const char *ns, const char *id, bool is_of_tenants,
                             bool is_open);
        /* Returns a list of maps {path, message}. */
        MrTree *(*file_errors)(void *userdata);
        /* As engine_review() and engine_backups_changed(). */
        int (*review)(Engine *engine, const MrTree *accepted, MrTree **ret, MrError *err);
        void (*backups_changed)(Engine *engine);
        /* As `inspect` and `logs` of the platform. */
        int (*inspect)(void *userdata, const char *host, MrAnswered done, void *done_userdata,
                       MrError *err);
        int (*logs)(void *userdata, const MrTree *request, MrAnswered done, void *done_userdata,
                    MrError *err);
        /* Returns 0 if the daemon is alive, or an error with the reason. With `ready`, every
         * resource must also have had its first pass, and -EOWNERDEAD says that another daemon
         * manages the platform. */
        int (*health)(Engine *engine, bool ready, MrError *err);
        void (*metrics)(void *userdata, MrBuf *out);         /* Prometheus text format */
        void (*traffic_metrics)(Engine *engine, MrBuf *out); /* those that start readings */
        MrTree *(*targets)(Engine *engine);                  /* as engine_targets() */
        const Builtin *absent_kinds;                         /* may be NULL */
} ApiOps;

typedef struct Api Api;

/* Borrows everything. `kinds` ends with NULL. `version` is the program's. `engine` and `userdata`
 * are only passed to the callbacks. */
int api_new(Store *store, const MrKind *const *kinds, const char *version, const ApiOps *ops,
            Engine *engine, void *userdata, Api **ret, MrError *err);
Api *api_free(Api *api); /* ends all watches; returns NULL; takes NULL */
DEFINE_CLEANUP(Api *, api_free);

/* Borrows the loop. The TLS listener and the timers of watches need it. */
void api_attach_event(Api *api, sd_event *event);

/* Says where the metrics are served over TCP. /targets then has that port of each standby. */
void api_set_metrics_port(Api *api, const char *address, unsigned port);

typedef struct ApiListener {
        const char *address;
        unsigned port;
        MrStrings names;  /* by which clients reach it */
        const char *file; /* for its CA and its users */
} ApiListener;

/* Opens the TLS listener, once. After a failure, only api_free() may follow. */
int api_listen(Api *api, const ApiListener *listener, MrError *err);

/* An HttpHandler; userdata is the Api. */
void api_handle(void *userdata, const HttpRequest *request, HttpResponse *response);
/* For http_server_set_screen(): only a caller who may write there can send a large body. */
void api_screen(void *userdata, const HttpRequest *request, HttpResponse *response);
/* How many watches are open now, for metrics. */
size_t api_watches(const Api *api);
