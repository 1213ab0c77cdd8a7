#pragma once

/* Internals of the local API: a parsed request, and the helpers that answer it. */

#include "api/api.h"
#include "api/call/match.h"
#include "sdk/list.h"

#define APPLY_PATCH "application/apply-patch+yaml"
#define JSON_PATCH "application/json-patch+json"
#define MERGE_PATCH "application/merge-patch+json"
/* The annotation in which a client-side `kubectl apply` keeps the applied document. */
#define LAST_APPLIED "kubectl.kubernetes.io/last-applied-configuration"

typedef struct Remote Remote;
typedef struct Watch Watch;

struct Api {
        Store *store;
        const MrKind *const *kinds;
        const char *version;
        const Route *routes;
        const ApiOps *ops;
        Engine *engine;
        void *userdata;
        List watches;
        sd_event *event; /* may be NULL */
        Remote *remote;  /* NULL: the TLS listener is off */
        StoreSubscription *subscription;
        unsigned metrics_port;   /* 0: other machines cannot scrape this daemon */
        int64_t secrets_version; /* no Secret has changed since */
};

#define API_SEGMENTS_MAX 10U

/* The options of a write request. */
typedef struct CallOptions {
        bool is_dry_run;     /* validate and answer, but write nothing */
        bool is_strict;      /* unknown fields are errors */
        bool is_lenient;     /* unknown fields give no warning */
        const char *manager; /* the field manager of an apply */
} CallOptions;

typedef struct Caller {
        Role role;
        const char *name;         /* of the kubeconfig's user */
        const MrTree *namespaces; /* a list; NULL: all */
} Caller;

/* One request, with its path split into segments. */
typedef struct Call {
        Api *api;
        const HttpRequest *request;
        HttpResponse *response;
        const Route *route;
        char *path; /* the buffer that the segments point into */
        const char *segments[API_SEGMENTS_MAX];
        size_t n_segments;

        const char *group, *api_version;
        const char *ns; /* NULL: across namespaces */
        const char *plural;
        const char *name; /* NULL: the collection */
        const char *sub;  /* "status", "plan" …; NULL: the resource itself */
        const MrKind *kind;
        CallOptions options;

        Caller caller;
        bool is_authorized;
        bool is_masked; /* the answer is fit for the caller's role */
        char *subject;  /* the name in the body, for the log */
        MrBuf secrets;  /* for the log: the first Secrets whose values the answer has */
        size_t n_secrets;
} Call;

void call_done(Call *call);
bool call_is(const Call *call, const char *method);
void call_fail(Call *call, unsigned status, const char *format, ...) _printf_(3, 4);
/* Answers with an error from the store or from a callback. */
void call_fail_error(Call *call, int r, const MrError *err);
void call_refuse_method(Call *call);
/* Parses the body as a map. On failure, sends the response and returns a negative errno. */
int call_body(Call *call, MrTree **ret);
/* Reads the object that the path names, and fails in the same way. For a refused one that the store
 * lacks, only the tree is set. */
int call_get_stored(Call *call, StoreResource *ret);
/* What the user wrote, if it is refused and so not in the store; else NULL. The caller frees it. */
MrTree *api_refused(const Api *api, const MrKind *kind, const char *ns, const char *name);

/* "GROUP/VERSION", or "VERSION" for the core group, whose name is empty. The caller frees it. */
char *api_version_text(const char *group, const char *version);

const MrKind *api_kind(const Api *api, const char *group, const char *plural);
bool api_kind_serves(const MrKind *kind, const char *version);
bool role_has_kind(Role role, const MrKind *kind);

const MrKind *api_kind_named(const MrKind *const *kinds, const char *name);
MrTree *api_object_new(const char *api_version, const char *kind);
const char *api_metadata(const MrTree *object, const char *key);

/* Whether the Secret holds the key of a CA, and whether this entry is such a key. */
bool api_is_authority(const char *name);
bool api_is_hidden(const char *name, const char *key);

/* Removes CA keys from a Secret and encodes its values as base64, as Kubernetes does. Leaves other
 * kinds unchanged. */
void api_hide_values(MrTree *object);

/* Clients cannot read CA keys. So a Secret that is written without any gets the stored ones. */
void call_keep_hidden(const Call *call, MrTree *object);
