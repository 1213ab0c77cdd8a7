#pragma once

/* Watches the resources that live in the API server and reports them to the core. Custom resources
 * are watched by kind. Secrets and ConfigMaps are watched by name. */

#include "kubernetes/client/client.h"
#include "kubernetes/kinds.h"
#include "kubernetes/observe/watch.h"
#include "namespaces.h"
#include "platform.h"
#include "sdk/adoption.h"
#include "sdk/list.h"

/* This finalizer keeps a resource until its cluster-scoped objects are removed. */
#define FINALIZER "millrace.io/cluster-scoped"

typedef struct Follow Follow;
typedef struct Followed Followed;
typedef struct Others Others;
typedef struct Pruned Pruned;
typedef struct Record Record;
typedef struct Records Records;

/* The tracked state of one custom resource. */
typedef struct Watched {
        Followed *of;
        char *ns, *name, *uid;
        uint64_t number;    /* resourceVersion */
        int64_t generation; /* 0: it has none */
        bool is_seen;       /* in the current list */
        bool is_reported;
        bool is_foreign;  /* another operator has it, or may; see foreign/others.h */
        bool is_shown;    /* the core sees it, although it is foreign */
        bool is_disowned; /* it is foreign, and loses our finalizer */
        /* Of a cluster; see adoption.c. */
        struct {
                MrAdoptionPhase saved, wanted; /* on the server, and in the core's last status */
                bool is_active;                /* the core sees it as being adopted */
                bool is_confirmed; /* the other operator's status says that it is paused */
                bool is_outdated;  /* it says so, but from before the pause or the undo was set */
                bool is_undone;    /* the request is undo */
        } adoption;
        bool is_deleting;
        bool orphans_objects; /* deleted with --cascade=orphan: its objects stay */
        bool may_lack_plan;   /* see apply/kept-claims.c */
        MrTree *storages;     /* of a cluster or pool: mr_storages_of(); otherwise NULL */
        MrTree *finalizers;   /* list; NULL: none */
        char *owner;          /* name of its parent resource; NULL: none */
        char *owner_ns;       /* of the parent of a binding; otherwise NULL */
        MrTree *held;         /* the document, while the resource is out of scope */
        uint64_t status;      /* digest of the status on the server */
        bool has_status;      /* on the server, and it says more than "Creating" */
        Record *record;       /* see records.h; may be NULL */
        /* The pending status write; see status.c. */
        char *wanted; /* JSON, which is smaller than a tree; NULL: there is nothing to write */
        uint64_t wanted_digest, sent, became; /* 0: none */
        uint64_t race_usec; /* until then, a deletion may miss the finalizer that we have added */
        bool needs_finalizer, is_released;
        bool is_creating, is_ready; /* what the wanted status of a tenant says */
        bool has_record;            /* it has STATUS_MANAGES */
        bool is_awaited;            /* the core acts once the status is stored */
        bool was_not_found;         /* by its last write */
        MrTree *sending;            /* the status, until its write has ended */
        Pruned *pruned;             /* see pruned.h; NULL: no field is kept there */
        /* A status that only reports progress may wait until then. 0: it does not. */
        uint64_t yields_usec;
        ListEntry write; /* entry in a list of Follow.writes */
        Request *request;
        unsigned failures;
        uint64_t not_before_usec;
        char texts[]; /* of `ns` and `name` */
} Watched;

/* One watched kind of custom resource. */
struct Followed {
        Follow *follow;
        const MrKind *kind;
        ApiKind api; /* in the watched version */
        char *group;
        size_t version;   /* index into kind->versions */
        size_t n_missing; /* consecutive versions that the server lacks */
        Watch **watches;  /* one per namespace, or one for all */
        size_t n_watches;
        bool is_sure; /* the server has no more preferred version */
        bool is_listed;
        char *error;        /* the last one reported */
        MrTree *finalizers; /* the last list that was seen; resources share an equal one */
        sd_event_source *again;
        Watched **items; /* sorted by namespace and name */
        size_t n, allocated;
        size_t n_reading; /* resources that wait for their pruned fields */
        List closings;    /* see closing.c */
};

/* Priorities, highest first. */
typedef enum WriteRank {
        WRITE_AT_ONCE,   /* not for a tenant */
        WRITE_STATUS,    /* of a tenant; also the end of its deletion */
        WRITE_FINALIZER, /* of a tenant; those that have theirs are finished first */
        _WRITE_RANK_MAX,
} WriteRank;

typedef struct WriteQueue {
        List delayed, due[_WRITE_RANK_MAX], sent;
        uint64_t search_usec;   /* when `delayed` is searched next */
        uint64_t progress_usec; /* limits the rate of statuses that only report progress */
        sd_event_source *timer;
} WriteQueue;

typedef struct ReferenceGroup ReferenceGroup;

struct Follow {
        sd_event *event;
        Client *client;
        const MrFollowing *core;
        void (*changed)(void *userdata); /* the state of a watch changed */
        /* The garbage collector is about to delete the objects of this cluster. May be NULL. */
        void (*collects)(void *userdata, const Watched *cluster);
        void *userdata;
        MrChanged concerns; /* a resource's references are loaded */
        void *concerned;
        MrTree *namespaces; /* list; NULL: all */
        MrTree *selector;   /* map of labels; NULL: all */
        MrTree *chosen_by;  /* labels that select namespaces */
        Namespaces *chosen; /* NULL: no namespace selector */
        Others *others;     /* the platform owns it; may be NULL */
        MrTree *stored;     /* see discovery_stored(); borrowed; may be NULL */
        Followed *kinds;
        size_t n_kinds;
        bool has_new_kind; /* a kind that was missing is installed now; the platform clears it */
        WriteQueue writes;
        Records *records;        /* NULL: the daemon has no Lease, or no namespace of its own */
        List edits;              /* see edit.c */
        ReferenceGroup **groups; /* see reference.h */
        size_t n_groups, allocated_groups;
        MrTree *referrers; /* map: key of a resource → list of the keys that it refers to */
        MrTree *last_keys; /* the newest of those lists; thousands of users share an equal one */
        sd_event_source *sweep;
};

/* `args` are the platform's arguments. */
int follow_new(sd_event *event, Client *client, const MrPlatformArgs *args,
               void (*changed)(void *userdata), void *userdata, Follow **ret,
               MrError *err) _must_check_;
Follow *follow_free(Follow *follow);
/* Returns 1 when each kind is up to date, or unreadable but needed by no other. Returns 0 while
 * listing, or a negative errno. Adds to `unseen` as watches_state() does. */
int follow_state(const Follow *follow, MrTree *unseen, MrError *err);
Followed *follow_find_kind(const Follow *follow, const char *name);
Watched *follow_find(const Follow *follow, const char *kind, const char *ns, const char *name);
/* Updates the resource from the server's response to a write. */
void follow_take(Watched *watched, const MrTree *answer);
/* Reports an error of this kind, once per message. A NULL `err` clears it. */
void followed_report(Followed *kind, int r, const MrError *err);
/* Reports the lists that waited for the scope to be known. */
void follow_check_lists(Follow *follow);

/* sink.c */
extern const WatchSink watched_sink; /* its userdata is a Followed */
void watched_take(Watched *watched, MrTree *resource);

/* watched.c */
Watched *followed_need(Followed *kind, const char *ns, const char *name);
void watched_free(Watched *watched);
void watched_forget_writes(Watched *watched);
/* Reports that the resource is gone. */
void watched_drop(Watched *watched);
/* Reports the resource to the core, if it is in scope. */
void watched_consider(Watched *watched, const MrTree *resource);
void followed_list_again(const Followed *kind);
/* Reports that the resource has left our scope; the second one also for its parts. */
void watched_leave(Watched *watched);
void watched_report_left(Watched *watched);
/* Call when its namespace starts or stops matching the namespace selector. */
void watched_move(Watched *watched, bool is_chosen);
/* Whether the selectors of the settings match the resource. */
bool watched_is_selected(const Watched *watched, const MrTree *resource);
/* These move resources out of scope and into it, as others_have() says. */
void follow_exclude_foreign(Follow *follow);
void follow_include_own(Follow *follow);
/* Whether a foreign pool of the namespace is being listed again. */
bool follow_lacks_member(const Follow *follow, const char *ns);
/* Whether enough is listed to decide which resources of this kind are in scope. */
bool followed_knows_scope(const Followed *kind);

static inline const char *watched_owner_ns(const Watched *watched) {
        return watched->owner_ns ? watched->owner_ns : watched->ns;
}
/* Makes it the owner of the object with this metadata. */
void watched_own(const Watched *watched, MrTree *metadata);
/* Calls `found` for the pools, tasks and tenants of a cluster. */
void watched_each_part(const Watched *owner, void (*found)(Watched *part));

/* foreign.c: for foreign resources. The first three include the parts of a cluster. */
void watched_show(Watched *watched);
void watched_hide(Watched *watched);
void watched_disown(Watched *watched);
/* Reports the new document of a shown resource. */
void watched_show_change(Watched *watched, const MrTree *before);
const char *watched_annotation(const Watched *watched, const char *key);
bool watched_takes_status(const Watched *watched, const MrTree *status);

/* adoption.c */
MrAdoptionPhase status_adoption_phase(const MrTree *status);
/* Replaces the status of `resource` with the saved one, if it has any. */
void watched_read_adoption(Watched *watched, MrTree *resource);
/* The merge patch that saves the wanted status. The caller frees it. */
MrTree *watched_adoption_patch(const Watched *watched);
/* It accepts NULL, and outlasts the loss of the annotation. */
MrAdoptionPhase watched_adoption_phase(const Watched *watched);
/* Whether the other operator has confirmed a pause that still holds. */
bool watched_is_quiet(const Watched *watched);
/* Whether the other operator is asked to pause. It may still be at work. */
bool watched_has_pause(const Watched *watched);
/* mr_take_over_request() of a foreign cluster; may be NULL. */
const char *watched_request(const Watched *watched);

/* write-queue.c */
int writes_new(Follow *follow, MrError *err) _must_check_;
/* Queues the resource for its `not_before_usec`, or moves it to another rank. */
void writes_add(Watched *watched, WriteRank rank);
/* Call when it needs no write, or its request has ended. */
void writes_remove(Watched *watched);

/* status.c */
uint64_t status_digest(const MrTree *status);
/* Returns false when there is nothing to write. */
bool watched_begin_write(Watched *watched);
/* Sends `sending`, as the last request of a write. */
void watched_send_status(Watched *watched);
void watched_want_status(Watched *watched, const MrTree *status);
/* Whether the server has all of the wanted status, possibly in normalized form. If not, a tenant's
 * status is written without delay, and the core is woken after that. */
bool watched_await_status(Watched *watched);
void watched_hold(Watched *watched);
void watched_release(Watched *watched);
/* Schedules a write if one is needed. Call after the resource changes. */
void watched_check(Watched *watched);
/* Whether the garbage collector deletes its objects while it still exists. */
bool watched_is_collected(const Watched *watched);
bool watched_has_our_finalizer(const Watched *watched);
bool watched_has_finalizer(const Watched *watched, const char *name);
/* Adds our finalizer. The caller handles the response. */
Request *watched_add_finalizer(Watched *watched, ClientDone done, void *userdata);
/* Takes the last state of a resource that a watch reports as deleted. */
void watched_take_deleted(Watched *watched, const MrTree *resource);

/* Appends one operation to a JSON patch. */
#define PATCH_TYPE "application/json-patch+json"
void patch_add(MrTree *patch, const char *operation, const char *path, MrTree *take_value);

/* edit.c: see MrPlatformOps.edit. */
int edit_begin(Follow *follow, MrVerb verb, const MrTree *resource, MrApplied done, void *userdata,
               MrError *err);
void edits_done(Follow *follow);

/* references.c */
int references_new(Follow *follow, MrError *err) _must_check_;
void references_done(Follow *follow);
int references_set(Follow *follow, const char *referrer, const MrStrings *names, MrError *err);

/* closing.c; see MrPlatformOps.find_closing */
bool closing_find(Followed *kind, const char *ns, uint64_t since_usec, const char **ret);
void closings_done(Followed *kind);
