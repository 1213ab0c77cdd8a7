#pragma once

/* The last seen state of our objects: the fields that we own, and what observations need. */

#include "kubernetes/kinds.h"
#include "tree.h"

/* The first and the last time that the eviction of a pod was refused. */
typedef struct Refusals {
        uint64_t first_usec, last_usec;
} Refusals;

typedef struct Object {
        const ApiKind *kind;
        char *ns, *name, *uid;
        uint64_t version;
        bool is_deleting; /* has a deletionTimestamp */
        bool is_foreign;  /* the other operator's: claims are cached whatever their labels */
        bool is_seen;     /* in the current list */
        MrTree *body;     /* the fields that we own; packed for Secrets, ConfigMaps and sets */
        MrTree *state;    /* map; see state.h */
        /* Labels and annotations of `body`; may be NULL. */
        char *instance, *component, *node, *resource;
        /* The server may normalize values. These are the body that we sent last and the result, or
         * NULL if they are equal. After a daemon restart the body is sent once more, without
         * effect. */
        MrTree *sent, *became;
        /* Of a set: whether its controller has observed the last change, and the template's
         * revision then. */
        bool is_taken;
        char *revision;
        int64_t killed;  /* of a set: see MR_KILLED_KEY */
        bool is_refused; /* the server rejected the last change */
        /* Of a pod: {why, patch} while a write would change its containers; see pod-change.h. */
        MrTree *unwritable;
        char *first_unwritable; /* of a set: the uid of the first such pod since the last write */
        bool is_unpinned;       /* of a pod: its successor is admitted only under another SCC */
        char *size_refusal;     /* of a claim: why the server did not take the size last sent */
        char *no_successor;     /* of a pod: why the next one is refused; see apply/successors.c */
        bool is_next_denied;    /* that was a policy, which may have looked only at who asked */
        /* Of an unschedulable pod: the machine of its volumes if that no longer exists, and "" if
         * they have no such machine. NULL: unknown. See observe/stranded.c. */
        char *lost_machine;
        MrTree *drain_refusal; /* of a pod or a budget; see apply/drain-refusal.c */
        Refusals refusals;
        char texts[]; /* of `ns` and `name` */
} Object;

/* What is needed to update the last observation; see changes.c. All are maps. */
typedef struct Observed {
        /* "MANIFEST/NS/NAME" of what changed since → its set, if it names one. NULL: everything. */
        MrTree *changes;
        MrTree *users;  /* "NS/CLAIM" → set that mounts it → directory; the first set counts */
        MrTree *claims; /* "NS/NODE" → claim that depends on the node, or once did → null */
        MrTree *asks;   /* "MANIFEST/NS/NAME" → an entry of MrObservation.asks */
        size_t n_converted; /* objects, since the last full observation */
} Observed;

/* So many changes are always recorded, however small the cache is. */
#define CHANGES_MIN 256

typedef struct Cache {
        Object **items; /* sorted by kind, namespace, name */
        size_t n, allocated;
        Observed observed;
        /* Called with each new or updated object. `whole` is NULL after a deletion. Optional. */
        void (*seen)(void *userdata, const Object *object, const MrTree *whole);
        /* Called when a relevant field changed or the object was deleted. Optional. */
        void (*changed)(void *userdata, const Object *object);
        /* Called instead if only `is_taken` or `revision` of a set changed. Optional. */
        void (*progressed)(void *userdata, const Object *set);
        void *userdata;
} Cache;

void cache_done(Cache *cache);
Object *cache_find(const Cache *cache, const ApiKind *kind, const char *ns, const char *name);
/* The pod and the set of a node, or NULL. */
const Object *cache_pod(const Cache *cache, const char *ns, const char *node);
const Object *cache_set(const Cache *cache, const char *ns, const char *node);
/* The node of the known set with this name on the API server; otherwise `set`. */
const char *cache_node_of_set(const Cache *cache, const char *ns, const char *set);
/* The objects whose names have this prefix. With a NULL `ns` and the prefix "", those of all
 * namespaces. Valid until the cache changes. */
typedef struct CacheRange {
        Object *const *items;
        size_t n;
} CacheRange;
CacheRange cache_range(const Cache *cache, const ApiKind *kind, const char *ns, const char *prefix);
/* Has the next observation convert the object again. Call it after changing an Object directly. */
void cache_touch(Cache *cache, const Object *object);
/* Does so for all objects, and empties the rest of Cache.observed. */
void cache_touch_all(Cache *cache);
/* The resourceVersion of an object from the server, or 0. */
uint64_t cache_version_of(const MrTree *object);
/* Ignores an older version, unless it is the object's first appearance in the current list:
 * versions go backwards after an etcd restore. */
void cache_put(Cache *cache, const ApiKind *kind, const MrTree *object);
void cache_remove(Cache *cache, const ApiKind *kind, const MrTree *object);
void cache_drop(Cache *cache, const ApiKind *kind, const char *ns, const char *name);
/* Stores the response to a write of `sent` (NULL: a partial patch). If a watch has already
 * delivered a later change, that change is not taken for the normalized form of `sent`. */
void cache_written(Cache *cache, const ApiKind *kind, const MrTree *answer, const MrTree *sent);
/* Bracket a list. Objects missing from it are dropped. A NULL `ns` means all namespaces. */
void cache_list_begins(Cache *cache, const ApiKind *kind, const char *ns);
void cache_list_ends(Cache *cache, const ApiKind *kind, const char *ns);
/* Records the body that was sent. */
void cache_sent(Cache *cache, Object *object, const MrTree *body);
/* Records a permanently rejected body, so that it is not sent again until something changes. */
void cache_refused(Cache *cache, Object *object, const MrTree *body);
/* The body to compare with the wanted one. The caller frees it. */
MrTree *object_body(const Object *object);
