#pragma once

/* The part of MrObservation.host that only this platform reads. */

#include "sdk/environment.h"

typedef struct KubeEnvironment {
        /* From the settings. */
        const char *launcher_image;
        const char *launcher_arch; /* set if that image has only one architecture */
        const char *builder_image;
        const char *fetch_image;
        const char *image_pull_policy;
        const MrTree *image_pull_secrets; /* list of names */
        const MrTree *proxies;            /* map of variables for each node */
        const char *labels_exclusion; /* an expression for the labels that objects do not inherit */
        MrTruth network_policies;     /* whether they are created */
        MrTruth disruption_budgets;
        MrTruth aliases;              /* whether new clusters get them */
        const char *daemon_namespace; /* NULL: it runs outside of the cluster, or not at all */

        /* Of the API server. */
        MrTruth tells_labels;    /* a pod gets the topology labels of its machine */
        MrTruth lowers_claims;   /* the request of a claim can be lowered */
        MrTruth resizes;         /* pods can be resized in place */
        const MrTree *preferred; /* kind → the apiVersion for owner references */
        /* The optional kinds that are forbidden or not installed: manifest kind → namespace ("":
         * all) → true. NULL in an offline plan. */
        const MrTree *absent;

        /* Of objects, each a map by "NS/NAME". */
        const MrTree *tlsroutes; /* see KubeService */
        const MrTree *streams;   /* ImageStream → {local, repository, tags: tag → image} */
        const MrTree *budgets;   /* → null, or why the second budget of its group is refused */
        const MrTree *sets;      /* see lower_seen_set() */
        /* Claim without an identity → {uid, state, message}. The state is that of its reader's pod:
         * missing, running, failed, done, or stale if it must go. */
        const MrTree *readers;
        const MrTree *terminating; /* claim that is deleted while its pod runs → {node, volume} */
        /* Claim whose size does not change → {refused, failed, unfinished}. These are the words of
         * the API server, of the provider, and of the kubelet that grows the file system. */
        const MrTree *growths;
} KubeEnvironment;

/* An observed Service, Route or TLSRoute. */
typedef struct KubeService {
        bool is_seen;
        const char *host; /* as assigned or admitted */
        MrNumber port;
        const char *refused; /* why it is not used */
        const char *named;   /* the host in a route's spec */
        bool is_generated;
        const MrTree *routers; /* list of those that have answered about that host */
        const char *class;
        const MrTree *private_annotations; /* see balancer.h */
        const MrTree *families;            /* list */
        const MrTree *addresses;           /* list; of an alias only */

        /* What we requested. */
        const char *asked;    /* a route's host */
        const char *recorded; /* in HOST_ANNOTATION */
        const char *former;   /* in FORMER_HOST_ANNOTATION */
        const char *aliases;  /* in ALIASES_ANNOTATION */
        const char *asked_class;
        const char *asked_policy;
        const MrTree *asked_families;
} KubeService;

extern const MrFactField kube_environment_fields[];
#define KUBE_KEY(member) mr_fact_key(kube_environment_fields, offsetof(KubeEnvironment, member))

KubeEnvironment kube_environment(const MrFacts *facts);
KubeService kube_service_read(const MrTree *map);
/* The caller frees the map. */
MrTree *kube_service_write(const KubeService *service);
