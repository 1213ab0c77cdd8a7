#pragma once

/* Lowering: neutral parts → the objects of a Kubernetes API. Everything behind this header is pure,
 * and the platforms that build on that API share it.
 *
 * kind                                     rank  made of the part
 * ServiceAccount, NetworkPolicy,           0     account, firewall,
 * PodDisruptionBudget, ClusterRoleBinding        guard
 * Service, and Ingress, TLSRoute or Route  1     service
 * those of aliases.h                       1     workload
 * PersistentVolumeClaim                    2     volume
 * ConfigMap NODE, Secret NODE-files        3     file, and the launch description of a workload
 * StatefulSet NODE                         4     workload
 * those of build.h                         3, 4  artifacts
 *
 * The body of a manifest is the object itself. */

#include "environment.h"
#include "facts.h"
#include "manifest.h"
#include "platform.h"
#include "str.h"

/* The label by which our objects are found. */
#define MANAGED_BY "app.kubernetes.io/managed-by"
#define MANAGER "millrace"
/* Annotations on pod templates, claims and sets. */
#define FINGERPRINT_ANNOTATION "millrace.io/fingerprint"
/* On every object: the key of its resource, "KIND/NS/NAME". */
#define RESOURCE_ANNOTATION "millrace.io/resource"
/* On a budget that keeps drains waiting, and on a pod that an open one counts; see budget.c. */
#define CLOSED_ANNOTATION "millrace.io/closed"
#define CAUGHT_UP_LABEL "millrace.io/caught-up"
#define RETURNING_SUFFIX "-returning" /* of the budget for the pods without that label */
#define ORDER_ANNOTATION "millrace.io/order"
/* On a set: the grace period in seconds for restarts by the daemon. */
#define STOP_ANNOTATION "millrace.io/stop-seconds"
/* On a set: the grace period when the daemon removes it, if that is shorter than its pod's. */
#define REMOVAL_ANNOTATION "millrace.io/removal-seconds"
/* On a set on OpenShift: it names a user, because its project has no SCC admission. */
#define WITHOUT_SCC_ANNOTATION "millrace.io/without-scc"
/* On a pod template: the only SCC that may admit the pod. No write may add it to a pod. */
#define REQUIRED_SCC_ANNOTATION "openshift.io/required-scc"
/* On a set: "NAME=IMAGE", what the tag of an ImageStream stood for. */
#define RESOLVED_ANNOTATION "millrace.io/resolved-image"
/* The default grace period of Kubernetes. */
#define GRACE_SEC 30
/* Runs millrace-place. Its termination message holds the results. */
#define PLACE_CONTAINER "place"
/* Copies the launcher into each pod. */
#define LAUNCHER_CONTAINER "launcher"
/* On a pod template: the version and settings that the process starts with, without secrets. Safety
 * rules use these instead of the current spec. */
#define VERSION_ANNOTATION "millrace.io/version"
#define SETTINGS_ANNOTATION "millrace.io/settings"
/* Lists the marker files that must be on the node's disks for the launcher to start it. */
#define KNOWN_KEY "known"
#define KNOWN_FILE ".known"
#define BAD_STORAGE_EXIT 65 /* the launcher's exit code if one is missing */
/* On a per-node Service, Ingress or route: the node's name. */
#define NODE_ANNOTATION "millrace.io/node"
/* On a Service with a route: "KIND/HOST", the host in use; see routing.h. */
#define HOST_ANNOTATION "millrace.io/host"

enum {
        RANK_SHARED,
        RANK_SERVICE,
        RANK_CLAIM,
        RANK_FILES,
        RANK_SET,
        RANK_POD,
};

/* The manifest kind of a Secret in the cluster. "Secret" means one in the core's store. */
#define SECRET_OBJECT MR_SECRET_COPY

typedef struct Builder Builder; /* see build.h */

/* The differences between Kubernetes and OpenShift. */
typedef struct Flavor {
        const char *name;      /* for messages */
        const char *plugin;    /* for millctl */
        bool has_routes;       /* route.openshift.io */
        bool assigns_users;    /* the platform assigns user and group ids */
        bool dns_reads_slices; /* its DNS server is known to serve aliases */
        bool has_builds;       /* build.openshift.io and image.openshift.io */
        const Builder *builder;
} Flavor;

/* The image that is built for a group of nodes. */
typedef struct Built {
        const char *group;
        const char *image;   /* the last one that was built, or else the name to push */
        const char *pending; /* why that is not the wanted one, or NULL */
        int64_t recheck_sec; /* until a failed build is repeated */
        bool is_stream;
        const struct Built *next;
} Built;

/* The state of one lowering. */
struct Place;
typedef struct Lowering {
        const Flavor *flavor;
        const char *ns;
        const MrParts *parts;
        const MrFacts *facts;
        KubeEnvironment kube;
        MrManifests *out;
        MrArena *arena;             /* of out */
        const struct Place *places; /* see place_get() */
        const Built *built;         /* see lower_built() */
        bool has_readers;           /* see observe/reader.h */
        const char *identity_waits; /* what all claims and nodes wait for, or NULL */
        const char *aliases;        /* why the nodes have aliases, or NULL; see aliases.h */
} Lowering;

/* A file of a node: a key of the node's ConfigMap, a key of some Secret, or, when it mixes text and
 * secrets, a key of the node's own Secret. */
typedef struct NodeFile {
        const char *name;
        const char *secret, *key; /* NULL: it is in the ConfigMap */
        bool restarts;
        bool is_private; /* new pods take it from the node's Secret, although `secret` is NULL */
} NodeFile;

typedef struct NodeFiles {
        NodeFile *items;
        size_t n;
        char digest[MR_DIGEST_MAX]; /* of what is read only at startup */
        const char *settings;       /* JSON, without secrets */
        const char *pending;
        bool has_options_file;
} NodeFiles;

/* The exceptions that all flavors have. */
/* clang-format off */
#define KUBERNETES_EXCEPT                                                                          \
        {"networkPolicyPeers", true},                                                              \
        {"selector", true},                                                                        \
        {"volumeAttributesClass", true},                                                           \
        {"useServiceDnsDomain", true},                                                             \
        {"claims", false,                                                                          \
         "they choose among the devices of a pod, and nothing in a resource gives it any"},        \
        {"brokerRackInitImage", false,                                                             \
         "pods get the rack of their machine, or the launcher's image finds it out"},              \
        {"clusterSecurity", false,                                                                 \
         "connections between nodes always use mutual TLS"}
/* clang-format on */
extern const MrIgnored kubernetes_ignored[];

/* The platform ops that Kubernetes and OpenShift share. `ops->flavor` is a Flavor. */
int kubernetes_lower(const MrPlatformOps *ops, const char *ns, const MrParts *parts,
                     const MrFacts *facts, MrManifests *ret, MrError *err);
int kubernetes_lower_secrets(const MrPlatformOps *ops, const char *ns, const MrParts *parts,
                             const MrFacts *facts, MrManifests *ret, MrError *err);
MrTree *kubernetes_join(const MrManifest *wanted, const MrManifest *found);
bool kubernetes_is_in_the_way(const MrManifest *found, const MrManifest *wanted);
int kubernetes_open(const MrPlatformOps *ops, const MrPlatformArgs *args, MrPlatform **ret,
                    MrError *err);
void kubernetes_close(MrPlatform *platform);
int kubernetes_observe(MrPlatform *platform, MrObserved done, void *userdata, MrError *err);
int kubernetes_apply(MrPlatform *platform, const MrAction *actions, size_t n, MrApplied done,
                     void *userdata, MrError *err);
const char *kubernetes_waits_for(const MrPlatform *platform);
void kubernetes_write_status(MrPlatform *platform, const char *kind, const char *ns,
                             const char *name, const MrTree *status);
bool kubernetes_has_status(const MrPlatform *platform, const char *kind, const char *ns,
                           const char *name);
int kubernetes_record(MrPlatform *platform, const MrTree *resource);
bool kubernetes_find_closing(MrPlatform *platform, const char *kind, const char *ns,
                             uint64_t since_usec, const char **ret);
void kubernetes_hold(MrPlatform *platform, const char *kind, const char *ns, const char *name);
int kubernetes_edit(MrPlatform *platform, MrVerb verb, const MrTree *resource, MrApplied done,
                    void *userdata, MrError *err);
void kubernetes_release(MrPlatform *platform, const char *kind, const char *ns, const char *name);
void kubernetes_answer(MrPlatform *platform, const char *kind, const char *ns, const char *name,
                       const char *annotation);
int kubernetes_follow(MrPlatform *platform, const char *referrer, const MrStrings *names,
                      MrError *err);
void kubernetes_tell(MrPlatform *platform, const MrEvent *event);
void kubernetes_count_as(MrPlatform *platform, const char *ns, const char *node,
                         const char *fingerprint);
void kubernetes_sign(MrPlatform *platform, const MrSignRequest *request, MrSigned done,
                     void *userdata);
/* settings.c: turns settings and variables into host facts; see environment.h. */
int kubernetes_settings(const MrPlatformOps *ops, const MrTree *config, MrTree *ret_host,
                        MrError *err);
/* Sets the fact that holds back all pods, if the launcher's image is too old. */
void kubernetes_check_launcher(MrTree *host);
/* The watched namespaces (a list) and the resource selector (a map). NULL means all. The
 * environment overrides the settings. */
int kubernetes_scope(const MrTree *config, MrTree **ret_namespaces, MrTree **ret_selector,
                     MrError *err) _must_check_;
/* The namespace selector, or NULL. */
int kubernetes_chosen_by(const MrTree *config, MrTree **ret, MrError *err) _must_check_;
/* The complete ops for a flavor and its exceptions. */
#define KUBERNETES_OPS(f, e)                                                                       \
        {                                                                                          \
                .struct_size = sizeof(MrPlatformOps), .flavor = (f),                               \
                .ignored = kubernetes_ignored, .except = (e), .settings = kubernetes_settings,     \
                .lower = kubernetes_lower, .lower_secrets = kubernetes_lower_secrets,              \
                .join = kubernetes_join, .is_in_the_way = kubernetes_is_in_the_way,                \
                .open = kubernetes_open, .close = kubernetes_close, .observe = kubernetes_observe, \
                .is_parallel = true, .apply = kubernetes_apply,                                    \
                .write_status = kubernetes_write_status, .has_status = kubernetes_has_status,      \
                .release = kubernetes_release, .follow = kubernetes_follow,                        \
                .answer = kubernetes_answer, .waits_for = kubernetes_waits_for,                    \
                .tell = kubernetes_tell, .count_as = kubernetes_count_as, .hold = kubernetes_hold, \
                .edit = kubernetes_edit, .sign = kubernetes_sign, .record = kubernetes_record,     \
                .find_closing = kubernetes_find_closing,                                           \
        }

/* parts.c */
Lowering lowering_of(const Flavor *flavor, const char *ns, const MrParts *parts,
                     const MrFacts *facts, MrManifests *out);
/* Why objects of this kind cannot be read, or NULL. The resource uses the kind and is warned. */
const char *lower_unreadable(const Lowering *lowering, const char *kind);
/* Whether the kind is forbidden in this namespace, or not installed. */
bool lower_is_absent(const Lowering *lowering, const char *kind);
/* The same, and none of its objects are known here. Only then may a plan leave them out. */
bool lower_does_without(const Lowering *lowering, const char *kind);
/* secrets.c: true for an observed cluster, false for an offline plan. */
bool lower_is_live(const Lowering *lowering);

/* object.c: bodies. */
MrTree *object_new(const Lowering *lowering, const char *api_version, const char *kind,
                   const char *name, const MrTags *tags);
/* Completes a body that exists. */
void object_fill(const Lowering *lowering, MrTree *body, const char *api_version, const char *kind,
                 const char *name, const MrTags *tags);
/* Sets labels and annotations on an object or a pod template. */
void object_set_tags(const Lowering *lowering, MrTree *metadata, const MrTags *tags);

/* Which "app.kubernetes.io/…" keys a template may set. */
typedef enum Common {
        COMMON_NONE,
        COMMON_LABELS,
        COMMON_ALL, /* annotations, too */
} Common;

void object_set_common(MrTree *metadata, const MrTags *tags, Common common);
void object_set_labels(MrTree *map, const char *key, const MrPairs *labels);
/* Adds a map or a list from a user's tree under the same key, when it is there. */
void object_copy(MrTree *map, const MrTree *from, const char *key);
/* Adds a downward API variable. A NULL `field` adds nothing. */
void object_set_field(MrTree *container, const char *variable, const char *field);
/* Formats bytes or thousandths as a quantity, in the largest unit without a fraction. */
const char *bytes_text(MrArena *arena, uint64_t bytes);
const char *milli_text(MrArena *arena, uint64_t milli);

/* text.c: references. */
int lower_text(Lowering *lowering, const char *node, const char *text, const char **ret,
               bool *ret_is_secret, const char **ret_pending, MrError *err) _must_check_;
const char *lower_volume_path(const Lowering *lowering, const MrVolume *volume);
/* learned.c: a value that is known only after scheduling, and its source. */
typedef struct Learned {
        const char *variable; /* holds the value; NULL: none */
        const char *field;    /* downward API field, or NULL */
        const char *asked;    /* query of millrace-place, "label:KEY", or NULL */
        const char *label;    /* the machine label, or NULL */
} Learned;

/* All such values in the files of a node. */
typedef struct Place {
        const char *node;
        Learned *items; /* sorted by variable */
        size_t n;
        MrStrings files; /* files that the launcher expands */
        MrStrings jars;  /* names of optional jars */
        const struct Place *next;
} Place;

/* Computed once per node. */
const Place *place_get(Lowering *lowering, const char *node);
Learned place_label(const Lowering *lowering, const char *key);
/* Whether the node's present pod has the value as a label of its own. */
bool place_is_told(const Lowering *lowering, const char *node, const Learned *learned);
/* The machine's address of the preferred type; NULL means no preference. */
Learned place_address(const char *type);

/* reach.c: where clients reach an endpoint of a node. */
typedef struct Reached {
        const char *host; /* NULL: not known yet */
        Learned learned;  /* only the node itself learns its host */
        int64_t port;     /* 0: not known yet */
        const char *pending;
        /* Without a host: whether certificates need one all the same; see sdk/reserved.h. */
        bool is_reserved;
        const char *reserved;
        const char *second; /* a host that certificates need as well, or NULL */
        bool is_moving;     /* the host changes in the turn of the node */
} Reached;

/* False when there is no such endpoint. */
bool lower_reach(Lowering *lowering, const char *node, const char *endpoint, Reached *ret);
/* Like lower_reach(), for a port of a Service. */
void lower_reach_service(const Lowering *lowering, const MrService *service,
                         const MrServicePort *port, Reached *ret);
/* Describes a bootstrap address that is not assigned yet, or returns NULL. */
const char *lower_awaited(const Lowering *lowering);
/* `all` is the services, routes or tlsroutes of the environment. */
KubeService lower_seen(const Lowering *lowering, const MrTree *all, const char *name);
KubeService lower_seen_service(const Lowering *lowering, const char *service);
int64_t inner_port(const MrEndpoint *endpoint);
const char *lower_pod_address(const Lowering *lowering, const MrWorkload *workload);
/* That of its alias, or else that of its pod. */
const char *lower_node_address(const Lowering *lowering, const MrWorkload *workload);
/* place.c */
/* Whether the launcher expands this file. */
bool place_fills(Lowering *lowering, const char *node, const char *file);
/* Whether the node needs the place container. */
bool place_asks(Lowering *lowering, const char *node);
void place_add_lines(Lowering *lowering, const MrWorkload *workload, MrBuf *out);
void place_add_variables(Lowering *lowering, const MrWorkload *workload, MrTree *container);
/* The labels of machines that the node learns. */
MrStrings place_labels(Lowering *lowering, const MrWorkload *workload);
/* Adds node affinity for the machine labels that the node needs. */
void place_require_labels(Lowering *lowering, const MrWorkload *workload, MrTree *spec);
/* Adds the arguments of millrace-place. */
void place_add_arguments(Lowering *lowering, const MrWorkload *workload, MrTree *command);
/* Volumes of a pod that are ours, by names that no user chooses for another one. */
#define NODE_VOLUME "millrace-node"
#define FILES_SUFFIX "-files" /* of a node's own Secret */
#define RUN_VOLUME "millrace-run"
#define SCRATCH_VOLUME "millrace-tmp"
#define API_VOLUME "millrace-api"
#define NODE_DIRECTORY "/etc/millrace/node"
#define RUN_DIRECTORY "/run/millrace"
#define ACCOUNT_DIRECTORY "/var/run/secrets/kubernetes.io/serviceaccount"
#define SOFTWARE_DIRECTORY "/opt"
#define JAVA "/opt/java/openjdk/bin/java"

void lower_service(Lowering *lowering, const MrService *service);
void service_set_families(const Lowering *lowering, MrTree *spec, const MrService *service);
void lower_firewall(Lowering *lowering, const MrFirewall *firewall);
void lower_budget(Lowering *lowering, const MrGuard *guard);
/* Whether the spec asks for safe drains, and the node's pod lacks CAUGHT_UP_LABEL. */
bool budget_lacks_label(const Lowering *lowering, const MrWorkload *workload);
void lower_account(Lowering *lowering, const MrAccount *account);
void lower_volume(Lowering *lowering, const MrVolume *volume);
/* Why the pod of the node must not end, and how to save its data; NULL if no claim of it is being
 * deleted. */
const char *lower_terminating(const Lowering *lowering, const char *node);
/* Why the operand does not let a new node have an empty claim, or NULL. */
const char *lower_held_back(const Lowering *lowering, const char *node);
/* Seconds until a NoDisk warning is due for this node; 0 if none is ahead. */
int64_t lower_disk_warning_delay(const Lowering *lowering, const char *node);
/* files.c */
int lower_files(Lowering *lowering, const MrWorkload *workload, NodeFiles *ret,
                MrError *err) _must_check_;
/* Adds a Secret that is not in the core's store. `values` maps its keys to text. `node` and
 * `pending` may be NULL. */
void lower_own_secret(Lowering *lowering, MrTree *take_body, const MrTree *values, const char *node,
                      const char *pending);
/* build.c: the build of the node's image. All members are 0 if it has none. */
Built lower_built(const Lowering *lowering, const MrWorkload *workload);
/* launch.c: returns the launch description, the value of SETTINGS_ANNOTATION, and a digest of
 * what affects the running process. */
int lower_launch(Lowering *lowering, const MrWorkload *workload, const char **ret,
                 const char **ret_settings, char ret_digest[MR_DIGEST_MAX],
                 MrError *err) _must_check_;
/* pod.c: the pod template. lower_pod_start() adds what stays out of the fingerprint. */
MrTree *lower_pod(Lowering *lowering, const MrWorkload *workload, const NodeFiles *files);
void lower_pod_start(Lowering *lowering, const MrWorkload *workload, const NodeFiles *files,
                     MrTree *template);
/* Whether the node has the long time to stop that its operand gives to nodes with data. */
bool pod_has_long_default(const MrWorkload *workload);
/* Keeps a pod on machines that can run the launcher. */
void pod_select_architecture(const Lowering *lowering, MrTree *spec);
/* Adds a user's template and the default pull secrets to the spec of a pod. */
void pod_add_details(Lowering *lowering, const MrWorkload *workload, MrTree *spec);
/* spread.c. The fingerprint has the constraints of spread_group(). With a rack, spread_role() then
 * adapts them, unless they are the user's. */
void spread_group(Lowering *lowering, const MrWorkload *workload, MrTree *spec);
void spread_role(Lowering *lowering, const MrWorkload *workload, MrTree *spec);
void spread_zones(Lowering *lowering, const MrWorkload *workload, MrTree *spec);
void spread_warn(Lowering *lowering);
/* user.c: whether we name the node's user. Otherwise the platform assigns it. */
bool user_is_ours(const Lowering *lowering, const char *node);
/* Whether OpenShift's admission judges the node's pod. */
bool user_meets_scc(const Lowering *lowering, const char *node);
bool user_has_data(const Lowering *lowering, const char *node);
/* A pod's security context. Our user is unprivileged, and owns volumes by group. */
MrTree *user_context(bool is_ours);
/* Merges the security context of the user's template into the spec of a pod. */
void user_apply_asked(const MrWorkload *workload, MrTree *spec);
/* These two add what stays out of the fingerprint, so that a pod gets it at its next restart. The
 * first adds what a project of OpenShift needs. The second also adds the owner of image or data. */
void user_fit_project(const Lowering *lowering, const MrWorkload *workload, MrTree *spec);
void user_choose(const Lowering *lowering, const MrWorkload *workload, MrTree *spec);
/* Pins the next pod to the SCC of the running one. That is not in the fingerprint either. */
void user_pin_scc(const Lowering *lowering, const MrWorkload *workload, MrTree *template);
/* streams.c: what the node's image stands for if it is the tag of an ImageStream, or NULL. */
const char *stream_image(Lowering *lowering, const MrWorkload *workload);
/* Describes the image if only a stream that cannot be read could tell it, or returns NULL. */
const char *stream_awaited(const Lowering *lowering, const MrWorkload *workload);
/* Earlier releases had only the tag's name in the fingerprint `by_name`, and admission chose the
 * image. Returns that image until the tag moves or the node changes, and then NULL. */
const char *stream_kept_image(const Lowering *lowering, const MrWorkload *workload,
                              const char *image, const char *by_name);
/* Resolves the images of all containers. `image` is from stream_image(). */
void stream_fill_set(const Lowering *lowering, const MrWorkload *workload, const char *image,
                     const char *kept, MrTree *set);
/* sizes.c: CPU and memory, in a container and in a fingerprint. */
void sizes_add(const Lowering *lowering, const MrWorkload *workload, MrTree *container);
const char *sizes_fingerprint(const Lowering *lowering, const MrWorkload *workload,
                              const char *digest);
/* Parse a fingerprint's sizes into a map, and turn that map into a container's `resources`. The
 * caller frees the results. */
MrTree *sizes_read(const char *fingerprint);
MrTree *sizes_resources(const MrTree *sizes);
/* Whether two fingerprints differ at most in their sizes. */
bool sizes_have_same_digest(const char *from, const char *to);
/* Whether an in-place resize gets from one fingerprint to the other. */
bool sizes_may_change(const Lowering *lowering, const MrWorkload *workload, const char *from,
                      const char *to);
/* The fingerprint with the higher limits of `to` that a running pod can take, and nothing lower.
 * NULL: there are none. */
const char *sizes_raised(const Lowering *lowering, const MrWorkload *workload, const char *from,
                         const char *to);
/* Whether a template may get the fingerprint `to` ahead of the node's restart: only sizes differ,
 * and the pod has those already, or a limit rises while none falls and no request rises. */
bool sizes_only_relax(const Lowering *lowering, const MrWorkload *workload, const char *to);
/* The scheduler counts a deferred resize as granted, so it can keep the next pod of another node
 * from its machine. While a pod finds no room, this returns the fingerprint of what the node has,
 * in place of one with a higher request. Otherwise NULL. */
const char *sizes_yielded(const Lowering *lowering, const MrWorkload *workload);
/* Why the next pod of a running node would find no room on its machine, or NULL. */
const char *sizes_lack_room(const Lowering *lowering, const char *node);
/* running.c: returns the wanted fingerprint. That is the running one if all changes can be
 * made in place; a Pod manifest for them is added then. A higher limit gets one anyway. */
const char *lower_running(Lowering *lowering, const MrWorkload *workload, const MrTree *template,
                          const char *fingerprint);
/* restart.c: sets a restart reason that the fingerprint does not show. */
void lower_restart(const Lowering *lowering, const MrWorkload *workload, const MrTree *template,
                   MrNodeWanted *wanted);
/* Takes back what lower_running() wants of an unwritable pod. If the node needs the change, it
 * restarts instead. `fingerprint` is that of the set. */
void lower_unwritable(const Lowering *lowering, const MrWorkload *workload, const char *fingerprint,
                      MrNodeWanted *wanted);
/* Why a running node would get no next pod, or NULL. */
const char *lower_no_return(const Lowering *lowering, const char *node);
/* container.c */
void lower_warn_once(const Lowering *lowering, const char *reason, const char *text);
int check_image(const Lowering *lowering, const MrWorkload *workload, MrError *err) _must_check_;
/* Warns if nothing names an image of the software. Returns what a new node then waits for. */
const char *lower_lacks_image(const Lowering *lowering, const MrWorkload *workload);
const char *lower_image(const Lowering *lowering, const MrWorkload *workload);
/* That image, or the one that was built from it. */
const char *container_image(const Lowering *lowering, const MrWorkload *workload);
void container_add_mount(MrTree *container, const char *name, const char *path, bool is_read_only);
void container_add_variable(MrTree *container, const char *name, const char *value);
/* Adds the proxy variables and a user's template. */
void container_add_details(const Lowering *lowering, const MrWorkload *workload, MrTree *container);
void container_add_liveness(const Lowering *lowering, const MrWorkload *workload,
                            MrTree *container);
MrTree *lower_container(Lowering *lowering, const MrWorkload *workload);
MrTree *lower_init_container(Lowering *lowering, const MrWorkload *workload);
/* Whether the observed init container has all that the user's template asks for. */
bool container_has_asked(const MrTree *container, const MrTree *asked);
/* The proxy variables, except those that the user has set. */
MrPairs lower_proxies(const Lowering *lowering, const MrWorkload *workload);
/* The init container that queries the API about the machine. */
MrTree *lower_place_container(Lowering *lowering, const MrWorkload *workload);
/* workload.c: of the observed set, its annotations as {without_scc, resolved, scc}, and {image,
 * fingerprint} if admission may have chosen that image. Of its pod, what dry runs have shown as
 * {unwritable, stays_unwritable, unpinned, label_refused, next_denied}. If the set or its pod has
 * the place container, {account} and its command as {set_place, pod_place}. The name of its pod's
 * machine as {placed_on}, {still_holds} after a lower request, {lacks_room} if no machine has any,
 * and while that pod does not serve, the set's constraints as {spread}. What a user can add to the
 * set's init containers as {init}, with the set's {fingerprint}. NULL if it has none of these. */
const MrTree *lower_seen_set(const Lowering *lowering, const char *node);
int lower_workload(Lowering *lowering, const MrWorkload *workload, MrError *err) _must_check_;
