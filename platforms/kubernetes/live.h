#pragma once

/* The state of an open platform. */

#include "kubernetes/client/client.h"
#include "kubernetes/lease/lease.h"
#include "kubernetes/lower/lower.h"
#include "kubernetes/observe/cache.h"
#include "kubernetes/observe/discovery.h"
#include "kubernetes/observe/unseen.h"
#include "kubernetes/observe/watch.h"
#include "kubernetes/resources/follow.h"

typedef struct Batch Batch;
typedef struct AnnotationPatch AnnotationPatch;
typedef struct Olm Olm;
typedef struct PodWrite PodWrite;
typedef struct Recorder Recorder;
typedef struct Stranded Stranded;

struct MrPlatform {
        const Flavor *flavor;
        sd_event *event;
        MrChanged changed;
        MrKept kept;
        MrEnded ended;
        MrWarned warned;
        void *userdata;
        KubeConfig config;
        MrTree *host; /* facts about the cluster, from the settings */
        Client *client;
        Discovery *discovery;
        LeaseSettings lease_settings;
        Lease *lease; /* NULL: no leader election */
        bool is_over; /* the lease was lost: no more writes */
        Cache cache;
        Watch **watches;
        size_t n_watches;
        MrTree *unreadable; /* as last observed; see sdk/unreadable.h */
        size_t n_denied;    /* the most forbidden namespaces since one opened; SIZE_MAX: all */
        Unseen *unseen;
        Follow *follow;      /* custom resources; NULL: not watched */
        List shown;          /* see foreign/shown.h */
        MrObservation *last; /* see MrPlatformArgs */
        bool has_observed;   /* an observation was delivered */
        /* The pending observation. */
        MrObserved observed;
        void *observed_userdata;
        sd_event_source *look;        /* checks whether it is complete */
        sd_event_source *deadline;    /* its timeout */
        sd_event_source *keep_claims; /* calls kept_claims_look() */
        sd_event_source *retry_sizes; /* calls sizes_retry() */
        sd_event_source *try_pods;    /* calls successors_on_time() */
        unsigned n_size_tries;
        Batch *batches;                      /* in progress */
        AnnotationPatch *annotation_patches; /* in progress */
        PodWrite *pod_writes;                /* in progress, the newest first */
        Recorder *recorder;                  /* see events/recorder.h */
        Stranded *stranded;                  /* see observe/stranded.c */
        Olm *olm;                            /* see apply/olm.h; may be NULL */
        struct {
                List running, waiting, resting;
        } signings; /* see issuer/sign.c */
};

/* observe/changes.c: converts the cache to an observation. `observation` is empty, or the result of
 * the last call. Pure. */
void observation_update(Cache *cache, const MrTree *host, MrObservation *observation);
/* observe/observe.c: the name of the cluster that the object belongs to, or NULL. */
const char *object_cluster(const Cache *cache, const Object *object);
/* apply/act.c: DeleteOptions that match only this object's uid. The caller frees them. */
MrTree *removal_of(const Object *object);
MrTree *removal_of_uid(const char *uid);
/* issuer/sign.c: answers the calls that are under way. */
void signings_done(MrPlatform *platform);
/* apply/orphans.c: if this set is deleted with its cluster, shortens its pod's grace period. */
void orphans_look(const MrPlatform *platform, const Object *set);
/* The same for all sets of a cluster, as Follow.collects. */
void orphans_expect(void *userdata, const Watched *cluster);
/* apply/kept-claims.c: takes note of a status from the core; the second is a timer's handler. */
void kept_claims_note(MrPlatform *platform, Watched *watched, const MrTree *status);
int kept_claims_look(sd_event_source *source, uint64_t usec, void *userdata);
/* apply/act-size.c: a timer's handler. */
int sizes_retry(sd_event_source *source, uint64_t usec, void *userdata);
/* apply/successors.c: the second is a timer's handler. */
void successors_try(MrPlatform *platform);
int successors_on_time(sd_event_source *source, uint64_t usec, void *userdata);
/* apply/annotate.c */
void revisions_update(MrPlatform *platform);
void annotation_patches_done(MrPlatform *platform);
/* apply/apply.c */
void batches_done(MrPlatform *platform);
/* Wakes the batches after a change in the cache. */
void batches_look(const MrPlatform *platform);
