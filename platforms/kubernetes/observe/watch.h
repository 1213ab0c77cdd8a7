#pragma once

/* Keeps one kind of object up to date, in one namespace or all: a paged list, then repeated watches
 * from the list's version. */

#include "cache.h"
#include "kubernetes/client/client.h"

/* Receives the objects in place of the cache. */
typedef struct WatchSink {
        void (*begins)(void *userdata, const char *ns); /* a list */
        void (*put)(void *userdata, MrTree *object);
        void (*remove)(void *userdata, const MrTree *object);
        void (*ends)(void *userdata, const char *ns);
} WatchSink;

/* The arguments of watch_new(). */
typedef struct WatchArgs {
        sd_event *event;
        Client *client;
        Cache *cache;          /* or, with a sink, NULL */
        const WatchSink *sink; /* gets the same userdata */
        const ApiKind *kind;
        const char *selector; /* query string; NULL: our label; copied */
        const char *ns;       /* NULL: all; copied */
        const char *name;     /* of a single object; NULL: all; copied */
        bool is_once;         /* it stops when it is in sync */
        bool is_expected;     /* the server has this optional kind, so 403 and 404 are failures */
        void (*changed)(void *userdata); /* watch_state() changed */
        void *userdata;
} WatchArgs;

typedef struct Watch Watch;

int watch_new(const WatchArgs *args, Watch **ret, MrError *err) _must_check_;
Watch *watch_free(Watch *watch);
/* Returns 1 if in sync, 0 if not yet, or a negative errno (-ENOENT: no such kind). */
int watch_state(const Watch *watch, MrError *err);
/* Whether an optional kind counts as absent because its list was refused. */
bool watch_is_forbidden(const Watch *watch);
/* The cached objects of a kind that is absent now. They may still exist. */
CacheRange watch_hidden(const Watch *watch);
/* Call after a write of this kind, even a failed one: an absent kind is then checked again. */
void watch_note_written(Watch *watch, const ApiKind *kind);
/* Begins the watch of an optional kind again. One on a server that hangs only stays silent. */
void watch_doubt(Watch *watch);

/* Borrowed from the watch. */
typedef struct WatchScope {
        const ApiKind *kind;
        const ApiKind *served; /* in the server's version; NULL: not installed, or forbidden */
        const char *ns;        /* NULL: all */
} WatchScope;

WatchScope watch_scope(const Watch *watch);

/* watches.c */
/* The combined state of several watches. The failure of an optional kind is not an error. Nor is a
 * forbidden namespace while another is readable. It is added with its message to the map `unseen`,
 * which may be NULL. */
int watches_state(Watch *const *watches, size_t n, MrTree *unseen, MrError *err);
/* The optional kinds that have failed or have hidden objects, as sdk/unreadable.h has them. The
 * caller frees the map. */
MrTree *watches_unreadable(Watch *const *watches, size_t n);
/* See KubeEnvironment.absent. The caller frees the map. */
MrTree *watches_absent(Watch *const *watches, size_t n);
/* Asks again for the kinds that are forbidden. */
void watches_retry_forbidden(Watch *const *watches, size_t n);
/* Call after a write of this kind that the server did not answer, or answered with 403, 404 or
 * 5xx. */
void watches_doubt(Watch *const *watches, size_t n, const ApiKind *kind);
/* The kind in the version that the server serves, or `kind` if unknown. Borrowed from the
 * watches. */
const ApiKind *watches_served_kind(Watch *const *watches, size_t n, const ApiKind *kind);
/* Whether the server lacks this manifest kind. */
bool watches_are_without(Watch *const *watches, size_t n, const char *manifest);
