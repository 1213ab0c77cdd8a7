#pragma once

/* A batch, and one of its steps as requests to the API server. */

#include "kubernetes/live.h"

#define APPLY_TYPE "application/apply-patch+yaml"
/* A controller may write an object's status between our read and our write. */
#define CONFLICTS_MAX 3

typedef struct Act {
        Batch *batch;
        size_t at;
        const ApiKind *kind; /* of the target object */
        char *name;
        Request *request; /* NULL: none in flight */
        PodWrite *write;  /* the same for a patch of a pod */
        bool is_replaced; /* the old object was deleted to be recreated */
        bool is_creation; /* the write fails if the object exists */
        bool is_guarded;  /* it fails if the object has another version */
        unsigned n_conflicts;
        uint64_t version;   /* of the object, as last seen */
        unsigned n_looks;   /* polls for the end of that deletion */
        unsigned stage;     /* of a step with several requests */
        MrTree *trial;      /* what admission.c has learned about the node's next pod */
        char *size_refusal; /* see act-size.c */
} Act;

struct Batch {
        MrPlatform *platform;
        Batch *following; /* the next running batch, or NULL */
        const MrAction *actions;
        Act *acts;
        size_t n, next, n_running, n_done;
        size_t failed; /* index of the first failed step; n: none */
        int r;
        MrError err;
        uint64_t place_usec; /* of its requests; see RequestArgs */
        MrArena *trials;     /* it has only dry runs, and this holds its actions */
        MrApplied done;
        void *userdata;
        sd_event_source *go;      /* starts the next steps, or ends the batch */
        sd_event_source *timeout; /* timeout for the StatefulSet controller */
};

static inline const MrAction *action_of(const Act *act) {
        return &act->batch->actions[act->at];
}

/* The target object in the cache, or NULL. */
static inline Object *act_known(const Act *act) {
        return cache_find(&act->batch->platform->cache, act->kind, action_of(act)->ns, act->name);
}

/* Starts the step. Returns 1 if act_done() will be called later, 0 if there is nothing to do, or a
 * negative errno. */
int act_begin(Act *act, MrError *err) _must_check_;
/* act-grace.c: sets the grace period of a restart in DeleteOptions. */
void act_set_grace(const Act *act, MrTree *options);
/* If the step ends a node for good and its set has a shorter time for that, deletes the pod and
 * then begins the step again. Otherwise returns 0. */
int act_end_pod_first(Act *act);
/* act.c: deletes the target object if it exists. */
int act_remove(Act *act);
/* act.c: writes the object after a preparatory request, unless `r` is an error. */
void act_write(Act *act, int r, const MrError *err);
/* act.c: sends a request about the target object. */
void act_send(Act *act, const char *method, const char *query, const char *type,
              const MrTree *content, ClientDone done);
/* act-create.c: keeps the write of `object` from changing an object that the plan has not seen.
 * `known` is the cached one, or NULL. */
int act_add_precondition(Act *act, const Object *known, MrTree *object, MrError *err) _must_check_;
/* act-create.c: continues a write whose precondition has failed. */
void act_check_existing(Act *act);
/* act-owner.c: whether a request first removes an owner that the written object no longer has. */
bool act_disown(Act *act, const Object *known);
/* act-fixed.c. `err` is the answer to a write; `former` is the cached object, or NULL. */
bool act_needs_recreation(const Act *act, const MrError *err);
bool act_needs_new_route(const Object *former, const MrManifest *manifest);
/* act-claim.c: detects and handles a change to an immutable field of a claim. */
bool act_is_fixed_claim(const Act *act, const MrError *err);
void act_replace_claim(Act *act);
/* Whether the claim was never bound and has no data source. Pure. */
bool claim_is_blank(const MrTree *claim);
/* act-size.c: whether a write may have failed for the new size of a bound claim. */
bool act_may_keep_size(const Act *act, unsigned status);
/* After such a failure, gives `object` the old size. */
void act_keep_size(const Act *act, MrTree *object);
/* After a write has succeeded, records whether the size was left out. */
void act_note_size(Act *act);
/* act-transfer.c. It returns like act_begin(). */
bool act_is_transfer(const Act *act);
int act_transfer(Act *act);
/* admission.c: calls act_evict() unless the server would refuse the next pod. */
int act_evict_if_admitted(Act *act);
/* successors.c: records the result of a trial. NULL: the next pod is admitted. */
void successors_note(const Act *act, const char *refusal);
bool act_exceeds_quota(const MrError *err);
bool act_is_denial(const char *message);
/* drain-refusal.c: whether the server has decided against a request, so that a retry is useless. */
bool act_is_refusal(unsigned status);
/* Records the failure of a write, if that is a refusal of what only safe drains need. */
bool drain_refusal_note(Cache *cache, const ApiKind *kind, const char *ns, const char *name,
                        const MrTree *body, unsigned status, const MrError *err);
/* Tries the refused write of the action's object again. Returns like act_begin(). */
int drain_refusal_try(Act *act);
/* evict.c: evicts the node's pod. Returns like act_begin(). */
int act_evict(Act *act);
void act_send_eviction(Act *act, const char *uid, bool is_dry_run, ClientDone done);
/* Reads the answer to it. Returns 0 if the pod is evicted, and 1 if it must be deleted instead.
 * `refusals` are those of that pod, and may be NULL. */
int act_judge_eviction(const Act *act, Refusals *refusals, int r, const MrError *answer,
                       unsigned status, MrError *err) _must_check_;
/* Whether the cluster's own budget for a pod with these labels is closed, or has maxUnavailable 0.
 */
bool budget_forbids_all(const Cache *cache, const char *ns, const char *cluster,
                        const MrTree *labels);
/* act-adoption.c. It returns like act_begin(). */
bool act_is_adoption(const Act *act);
int act_adoption(Act *act, MrError *err) _must_check_;
/* apply.c */
void act_done(Act *act, int r, const MrError *err);
