#pragma once

/* What the simulated API server shares with its controllers and its kubelet. */

#include "private.h"
#include "watch.h"

#define CLAIM "PersistentVolumeClaim"
#define SET "StatefulSet"
#define POD "Pod"
#define ROUTE "Route"
#define PULLED "Image" /* no objects, but the logins that the machines have pulled with */
#define ZONE_LABEL "topology.kubernetes.io/zone"
#define ROUTER_DOMAIN ".apps.example.com"

/* An object has the key "sim" for what only the simulation knows of it. */
struct SimKubernetes {
        SimWatch *watch;
        MrTree *objects;    /* kind of manifest → NAME → object */
        MrTree *broken;     /* the nodes that cannot start */
        MrTree *neighbours; /* NODE, or "" for all → the names of those that act on it */
        int64_t version;
        uint64_t quota_mebibytes; /* see quotas.c; 0: none */
        struct SimClient *client; /* of the running daemon; may be NULL */
        bool tells_zone;          /* new pods get the zone of their machine as a label */
        bool is_told;             /* a notice of a change is on its way */
};

/* kubernetes.c */
MrTree *objects_of(const SimKafka *kafka, const char *kind);
const char *object_name(const MrTree *object);
bool object_is_deleted(const MrTree *object);
MrTree *object_add(SimKafka *kafka, const char *kind, MrTree *take_object);
void object_changed(SimKafka *kafka, const char *kind, MrTree *object, const MrTree *sent);
/* Pods, sets and claims only get a deletionTimestamp. object_drop() ends them. */
void object_delete(SimKafka *kafka, const char *kind, const char *name);
void object_drop(SimKafka *kafka, const char *kind, const char *name);
void set_time(MrTree *map, const char *key);

/* evictions.c */
bool evictions_refuse_restart(const SimKafka *kafka, const MrTree *pod);
size_t evictions_count_budgets(const SimKafka *kafka, const MrTree *pod);
int64_t evictions_count_pods(const SimKafka *kafka, const MrTree *budget);
void evictions_review(SimKafka *kafka);

/* clients.c: a node that does not run, or why a new client fails at the first listener that the
 * brokers have now. NULL: all is well. The caller frees the text. */
char *clients_outage(Sim *sim);

/* files.c */
bool files_block_pod(const SimKafka *kafka, const MrTree *spec); /* the kubelet lacks an object */
/* Whether the node has all that its properties name. */
bool files_suffice_in_pod(const SimKafka *kafka, const MrTree *pod, const char *properties);
bool files_give_zone(MrTree *pod, const char *launch); /* if its description needs one */
bool files_suffice_on_host(const Sim *sim, const SimNode *node, const char *properties);
bool files_pass_probe(const SimKafka *kafka, const SimProcess *process);

/* quotas.c. The caller frees the results. A refusal names the first quota that refuses, and is NULL
 * if none does. `former` is the pod before a resize, or NULL. */
MrTree *quotas_list(const SimKafka *kafka, const char *node);
char *quotas_refuse_pod(const SimKafka *kafka, const char *node, const MrTree *pod);
char *quotas_refuse_memory(const SimKafka *kafka, const MrTree *pod, const MrTree *former);
bool quotas_admit(SimKafka *kafka, const MrTree *set,
                  const MrTree *pod); /* or an Event says why not */

/* routers.c */
void routers_generate_host(MrTree *route); /* as the API server does at a write */
void routers_review(SimKafka *kafka);
const char *routers_service(const SimKafka *kafka,
                            const char *host); /* that it leads to, or NULL */

/* pods.c */
MrTree *pod_of(const SimKafka *kafka, const char *node);
/* Of the node's machine, or with NULL of all. Its startup probes pass after `sec`. */
void kubernetes_restart_kubelet(SimKafka *kafka, const char *node, int64_t sec);
bool pod_has_failed(const MrTree *pod);
void pod_end(SimKafka *kafka, const MrTree *pod);

/* server.c */
void server_admit(const SimKafka *kafka, const char *node, MrTree *pod); /* at each write */
unsigned server_serve(const char *method, const char *path, const MrTree *content, MrTree **ret);
