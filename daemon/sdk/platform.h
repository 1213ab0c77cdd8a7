#pragma once

/* What a platform plugin offers: it knows where. lower() is pure; open, observe, apply and watch do
 * I/O and never block: long work ends by a callback on the event loop. A platform never names
 * Kafka. */

#include <systemd/sd-event.h>

#include "facts.h"
#include "issuer.h"
#include "manifest.h"

typedef struct MrPlatform MrPlatform; /* defined by each platform */

/* What an object with request annotations is to the core. */
typedef enum MrAskTarget {
        MR_ASK_NOTHING,
        MR_ASK_SECRET,  /* the copy of a generated secret */
        MR_ASK_NODE,    /* it outlasts a restart, so the core removes the annotation first */
        MR_ASK_PROCESS, /* one run of a node; the annotation ends with it */
} MrAskTarget;

/* What a platform saw. */
typedef struct MrObservation {
        MrManifests *found; /* owned by the receiver of the callback */
        /* map "NS/NODE" → see mr_node_write(). The tables of fact-table.h spell the keys of
         * this map and the next two. */
        MrTree *nodes;
        MrTree *claims; /* map "NS/CLAIM" → see mr_claim_write() */
        MrTree *host;   /* map; see environment.h */
        MrTree *asks; /* objects with request annotations: list of maps {kind, ns, name, uid, node,
                         annotations, target: an MrAskTarget}; may be NULL */
        /* Map: namespace that cannot be observed → reason. Its data may be stale, and no steps run
         * there. May be NULL. */
        MrTree *unseen;
} MrObservation;

/* The annotations that request an action, NULL-terminated. */
extern const char *const mr_asks[];

void mr_observation_done(MrObservation *observation);

typedef enum MrVerb {
        MR_VERB_CREATE,
        MR_VERB_UPDATE,
        MR_VERB_REMOVE,
        MR_VERB_START,
        MR_VERB_STOP,
        MR_VERB_RESTART,
        _MR_VERB_MAX,
} MrVerb;

const char *mr_verb_name(MrVerb verb);

/* One thing to do. START, STOP and RESTART have no manifest. */
typedef struct MrAction {
        MrVerb verb;
        const MrManifest *manifest;
        const char *ns;
        const char *node;
        const char *role;    /* class of the node, for START, STOP and RESTART */
        const char *machine; /* as in MrManifest */
} MrAction;

typedef void (*MrObserved)(void *userdata, int r, const MrError *err,
                           MrObservation *take_observation);

/* What became of each action of a batch. The rest may not have run. */
typedef struct MrResults {
        size_t n_done; /* so many succeeded, in order */
        /* After a failure, the action that r and err describe. It is not always the next one,
         * because a platform may check a whole batch before it begins. */
        size_t failed;
} MrResults;

/* The results of a batch that ran in order and ended after `n_done` actions. */
static inline MrResults mr_results_after(size_t n_done) {
        return (MrResults){.n_done = n_done, .failed = n_done};
}

typedef void (*MrApplied)(void *userdata, int r, const MrError *err, MrResults results);
/* `answer` is borrowed, and NULL after a failure. */
typedef void (*MrAnswered)(void *userdata, int r, const MrError *err, const MrTree *answer);
/* Reports a change, so that the resource is observed again before its next plan. A NULL `name`
 * means the whole namespace, a NULL `ns` everything. A platform must report every outside change to
 * observed state, because plans may use the last observation. */
typedef void (*MrChanged)(void *userdata, const char *ns, const char *name);

/* Reports each change of the platform's copy of a generated secret, so that the daemon can recover
 * it. `secret` is NULL if it is gone, or a map: values (text; base64 for keys ending in ".p12"),
 * labels, notes (maps), signs (an authority's signing key), owner (the key of its resource),
 * arrived (the object was created, not edited), and edited (a list of the keys whose values someone
 * else has set). */
typedef void (*MrKept)(void *userdata, const char *ns, const char *name, const MrTree *secret);
/* The platform cannot continue, and earlier decisions may be stale. The core closes it soon and may
 * reopen it. */
typedef void (*MrEnded)(void *userdata, const MrError *err);
/* Reports a non-fatal problem, once. `err` is a whole sentence without its full stop. */
typedef void (*MrWarned)(void *userdata, const MrError *err);

/* The kinds to watch and the callbacks, for a platform that stores resources as an API server does.
 * Once it is open, the callbacks may run from the loop at any time, and during follow(). */
typedef struct MrFollowing {
        const MrKind *const
                *kinds; /* NULL-terminated. Data kinds are watched only as follow() requests. */
        /* A resource was added or changed. The borrowed document includes its metadata and
         * status. */
        void (*seen)(void *userdata, const MrKind *kind, const MrTree *resource);
        void (*gone)(void *userdata, const MrKind *kind, const char *ns, const char *name);
        /* The resource still exists but is no longer selected. */
        void (*left)(void *userdata, const MrKind *kind, const char *ns, const char *name);
        /* Called once per kind, when its list is complete. With NULL `namespaces` the list covers
         * everything. Otherwise other namespaces are out of scope, or are reported once they are
         * readable. */
        void (*listed)(void *userdata, const MrKind *kind, const MrTree *namespaces);
        /* The watch of a kind has failed, or with r 0 has recovered. Called on each change. */
        void (*failed)(void *userdata, const MrKind *kind, int r, const MrError *err);
        void *userdata;
} MrFollowing;

typedef struct MrPlatformArgs {
        sd_event *event;      /* borrowed */
        const MrTree *config; /* the platform's section of millraced.yaml, borrowed; may be NULL */
        MrChanged changed;
        MrKept kept;   /* may be NULL */
        MrEnded ended; /* may be NULL */
        void *userdata;
        const MrFollowing *following; /* borrowed for as long as it is open; may be NULL */
        MrWarned warned;              /* may be NULL */
        /* Where the receiver keeps the last observation; may be NULL. Just before it delivers the
         * next one, the platform may take `found`, `nodes`, `claims` and `host` to update them. */
        MrObservation *last;
} MrPlatformArgs;

/* A feature that the platform ignores. The reason is printed after the field names: "services and
 * load balancers do not exist on hosts". */
typedef struct MrIgnored {
        unsigned flag; /* one of MR_CONCERNS; 0 ends a table */
        const char *reason;
} MrIgnored;

#define MR_IGNORED_COMPANION                                                                       \
        { MR_COMPANION, "millraced does this work itself, without a separate process" }

/* Overrides, for one platform, whether a field and its children have an effect. It matches the
 * field's name or a prefix of its path. */
typedef struct MrExcept {
        const char *name; /* NULL ends a table */
        bool works;
        /* Why the field will never work, printed after its name. NULL: not supported yet. */
        const char *reason;
} MrExcept;

/* The prefix of environment variables that configure a deployment. */
#define MR_VARIABLE_PREFIX "STRIMZI_"

/* The suffix of variables that list a software's images, one "VERSION=IMAGE" per line:
 * STRIMZI_KAFKA_IMAGES. */
#define MR_IMAGES_SUFFIX "_IMAGES"

/* The namespaces to watch (a list or "*"), and the labels that select resources (a list of
 * KEY=VALUE). */
#define MR_NAMESPACES_VARIABLE MR_VARIABLE_PREFIX "NAMESPACE"
#define MR_SELECTOR_VARIABLE MR_VARIABLE_PREFIX "CUSTOM_RESOURCE_SELECTOR"

/* An event of a resource, with the same text as in the journal. It holds no secrets. All members
 * are borrowed. */
typedef struct MrEvent {
        const char *kind, *ns, *name; /* of the resource */
        const char *node;             /* the affected node, or NULL */
        bool is_warning;
        const char *reason;  /* one word: "Restarted" */
        const char *action;  /* one word for what was done, or looked at: "Restart" */
        const char *message; /* for people */
} MrEvent;

/* The functions without an MrPlatform get the ops they were called through: platforms that share
 * them tell each other apart by `flavor`. */
typedef struct MrPlatformOps MrPlatformOps;
struct MrPlatformOps {
        size_t struct_size;
        const void *flavor;       /* the platform's own; may be NULL */
        const MrIgnored *ignored; /* may be NULL: nothing */
        const MrExcept *except;   /* may be NULL: nothing */
        bool is_parallel;         /* apply() is called for several resources at once */
        /* Pure. Parts of one resource (namespace ns) → manifests. */
        int (*lower)(const MrPlatformOps *ops, const char *ns, const MrParts *parts,
                     const MrFacts *facts, MrManifests *ret, MrError *err);
        /* Pure; may be NULL. Where secrets are objects: completes the manifests of kind Secret that
         * the core has added since. */
        int (*lower_secrets)(const MrPlatformOps *ops, const char *ns, const MrParts *parts,
                             const MrFacts *facts, MrManifests *ret, MrError *err);
        /* Pure; may be NULL. Merges a shared object so that it serves both old and new nodes during
         * a roll. The merge is idempotent. Returns NULL if the wanted body serves both. The caller
         * frees the result. */
        MrTree *(*join)(const MrManifest *wanted, const MrManifest *found);
        /* Pure; may be NULL. Whether an obsolete service or route holds a unique name or port that
         * a wanted one needs. */
        bool (*is_in_the_way)(const MrManifest *found, const MrManifest *wanted);
        /* May be NULL. Adds host facts from `config` (see MrPlatformArgs) and the environment to a
         * map; see mr_facts_host(). Used for offline plans. An open platform includes them in its
         * observations. */
        int (*settings)(const MrPlatformOps *ops, const MrTree *config, MrTree *ret_host,
                        MrError *err);
        int (*open)(const MrPlatformOps *ops, const MrPlatformArgs *args, MrPlatform **ret,
                    MrError *err);
        void (*close)(MrPlatform *platform);
        /* One observation of everything this program manages on the platform. At most one at a
         * time. */
        int (*observe)(MrPlatform *platform, MrObserved done, void *userdata, MrError *err);
        /* Runs the actions in order and stops at the first failure. One batch runs at a time, or
         * one per resource with `is_parallel`. */
        int (*apply)(MrPlatform *platform, const MrAction *actions, size_t n, MrApplied done,
                     void *userdata, MrError *err);

        /* May be NULL. Describes the leading replica that an observation waits for, or returns
         * NULL. `changed` is called when the answer changes. */
        const char *(*waits_for)(const MrPlatform *platform);

        /* The remaining slots are for platforms that store resources, and NULL elsewhere. */

        /* Sets the wanted status of a resource. The platform writes it, rate-limited, whenever it
         * differs, also after another client changed it. A missing resource is ignored. */
        void (*write_status)(MrPlatform *platform, const char *kind, const char *ns,
                             const char *name, const MrTree *status);
        /* Whether the wanted status is stored, as far as the platform accepts it. If not, the
         * status of a tenant is written at once, and `changed` is called after that. */
        bool (*has_status)(const MrPlatform *platform, const char *kind, const char *ns,
                           const char *name);
        /* Acknowledges a request by removing its annotation. */
        void (*answer)(MrPlatform *platform, const char *kind, const char *ns, const char *name,
                       const char *annotation);
        /* Adds the finalizer of its kind. During a deletion, it only keeps it. */
        void (*hold)(MrPlatform *platform, const char *kind, const char *ns, const char *name);
        /* Creates a resource, replaces its spec, or deletes it. The last two apply only to this
         * uid, and a new spec only to this generation. A ConfigMap is created, or gets the keys of
         * `resource`. */
        int (*edit)(MrPlatform *platform, MrVerb verb, const MrTree *resource, MrApplied done,
                    void *userdata, MrError *err);
        /* Removes our finalizer, once all objects of the resource are gone. */
        void (*release)(MrPlatform *platform, const char *kind, const char *ns, const char *name);
        /* Watches the data resources ("Secret/NS/NAME") that `sake` needs, replacing its previous
         * list. Objects that millrace created are not reported. Returns 1 when all that exist have
         * been reported. Otherwise returns 0 and calls `changed` later. */
        int (*follow)(MrPlatform *platform, const char *sake, const MrStrings *names, MrError *err);

        /* May be NULL on any platform. Publishes an event on the platform. Failures are ignored. */
        void (*tell)(MrPlatform *platform, const MrEvent *event);
        /* May be NULL; then only the core records this. Marks the node's process as started with
         * this fingerprint, also for later daemons. Called after each observation that does not
         * show it yet. */
        void (*count_as)(MrPlatform *platform, const char *ns, const char *node,
                         const char *fingerprint);
        /* May be NULL. Called before each observation with the list of all documents whose kind
         * has `is_machine`, sorted by name. The list is borrowed. */
        void (*set_machines)(MrPlatform *platform, const MrTree *documents);
        /* May be NULL. Reads one page of a node's log on a machine. `request` is {host, namespace,
         * node, lines, since, after}, and the answer {lines, cursor, more}. A request with `file`
         * gets that file as {content}, or {files} for an empty name. Without `host` it reads on the
         * daemon's machine. After a successful call `done` is called once, at the latest by
         * `close`. */
        int (*logs)(MrPlatform *platform, const MrTree *request, MrAnswered done, void *userdata,
                    MrError *err);
        /* May be NULL. Blocks the shutdown of a machine with this reason, or allows it if `why` is
         * NULL. With `needs_daemon` the machine also blocks it while this daemon is disconnected.
         * Called again after each reported change. Failures are ignored. */
        void (*inhibit)(MrPlatform *platform, const char *machine, const char *why,
                        bool needs_daemon);
        /* May be NULL. Stores a part of the sealed state on a standby machine. `part` is {key_id,
         * offset, size, content}. `done` is called as for `logs`. */
        int (*store_copy)(MrPlatform *platform, const char *machine, const MrTree *part,
                          MrAnswered done, void *userdata, MrError *err);
        /* May be NULL. An observation may reuse the answer of a machine that reported no change.
         * After this call, the next one asks all machines. */
        void (*refresh)(MrPlatform *platform);
        /* May be NULL. Describes the processes that could be adopted on a machine, or for NULL on
         * the daemon's. The answer holds secrets. `done` is called as for `logs`. */
        int (*inspect)(MrPlatform *platform, const char *machine, MrAnswered done, void *userdata,
                       MrError *err);
        /* May be NULL. Takes a certificate request to its issuer, or asks what became of it. The
         * request is borrowed. Many calls may be under way, but only one for each secret. `done` is
         * called once, from the loop, and at the latest by `close`. */
        void (*sign)(MrPlatform *platform, const MrSignRequest *request, MrSigned done,
                     void *userdata);
        /* May be NULL. Records a new tenant, whose document has the status that it is about to get.
         * Until the tenant has a status and its finalizer, that record stands in for both, also for
         * later daemons; `release` ends it. Returns 1 once this status is recorded, and 0 if
         * `changed` is called later. After an error, `hold` and `has_status` apply as usual. */
        int (*record)(MrPlatform *platform, const MrTree *resource);
        /* May be NULL. Whether all resources of a kind in a namespace are being deleted, with the
         * namespace or with the kind. Returns false until it has an answer from after `since_usec`,
         * by the monotonic clock. Then `ret` is a static clause, NULL, or "" if it is denied. */
        bool (*find_closing)(MrPlatform *platform, const char *kind, const char *ns,
                             uint64_t since_usec, const char **ret);
};
