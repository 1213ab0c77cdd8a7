#include "state.h"

#include <string.h>

#include "fact-keys.h"
#include "internal/dates.h"
#include "kubernetes/lower/aliases.h"
#include "kubernetes/lower/balancer.h"
#include "kubernetes/lower/security.h"
#include "observe.h"
#include "owned.h"
#include "spelling.h"
#include "unready.h"
#include "zones.h"

#define KILLED_EXIT 137
#define CLOCK_SKEW_SEC 5

int64_t seconds_of(const char *text) {
        int64_t sec;

        return mr_time_read(text, &sec, NULL) == 0 ? sec : 0;
}

static const char *fingerprint_of(const MrTree *metadata) {
        return mr_tree_get_string(mr_tree_get(metadata, "annotations"), FINGERPRINT_ANNOTATION);
}

/* Finds our container. Injected sidecars may come before it. */
static const MrTree *own_container(const MrTree *pod_spec) {
        const MrTree *containers = mr_tree_get(pod_spec, "containers");

        for (size_t i = 0; i < mr_tree_size(containers); i++)
                if (mr_tree_element(mr_tree_get(mr_tree_at(containers, i), "volumeMounts"), "name",
                                    NODE_VOLUME))
                        return mr_tree_at(containers, i);
        return mr_tree_at(containers, 0);
}

static const char *role_of(const MrTree *pod_spec) {
        return mr_tree_get_string(own_container(pod_spec), "name");
}

/* Reads the annotations that lower_workload() and `kubectl rollout restart` write. */
static void note_settings(MrTree *state, const MrTree *metadata) {
        const MrTree *annotations = mr_tree_get(metadata, "annotations");
        const char *text = mr_tree_get_string(annotations, SETTINGS_ANNOTATION);
        MrTree *settings = NULL;

        mr_tree_set_string(state, "version", mr_tree_get_string(annotations, VERSION_ANNOTATION));
        mr_tree_set_string(state, "rollout",
                           mr_tree_get_string(annotations, "kubectl.kubernetes.io/restartedAt"));
        if (text && mr_json_read(text, strlen(text), NULL, &settings, NULL) >= 0)
                mr_tree_set(state, "settings", settings);
}

static const char *controller_of(const MrTree *metadata, const char *kind) {
        const MrTree *owner =
                mr_tree_element(mr_tree_get(metadata, "ownerReferences"), "kind", kind);

        return mr_tree_get_bool(owner, "controller", false) ? mr_tree_get_string(owner, "name")
                                                            : NULL;
}

void state_set_words(MrTree *state, const char *key, const char *reason, const char *message) {
        _cleanup_free_ char *text =
                mr_strf("%s%s%s", reason ? reason : "", reason && !mr_is_empty(message) ? ": " : "",
                        message ? message : "");

        mr_tree_set_string(state, key, text);
}

/* Parses the "VARIABLE=VALUE" lines of the place container; see lower/place.c. */
static void note_learned(MrTree *state, const MrTree *status) {
        const MrTree *asked = mr_tree_element(mr_tree_get(status, "initContainerStatuses"), "name",
                                              PLACE_CONTAINER);
        const MrTree *end = mr_tree_get(mr_tree_get(asked, "state"), "terminated");
        const char *line = mr_tree_get_string(end, "message");

        if (mr_tree_get_int(end, "exitCode", 1) != 0)
                return;
        while (!mr_is_empty(line)) {
                size_t size = strcspn(line, "\n"), name = strcspn(line, "=\n");
                if (name < size) {
                        _cleanup_free_ char *variable = mr_strndup(line, name);
                        mr_tree_set(mr_tree_need_map(state, "learned"), variable,
                                    mr_tree_new_string_n(line + name + 1, size - name - 1));
                }
                line += size + (line[size] == '\n');
        }
}

/* What the place container of a pod or a template asks for, and as whom. */
static void note_place(MrTree *state, const MrTree *pod_spec) {
        const MrTree *command = mr_tree_get(
                mr_tree_element(mr_tree_get(pod_spec, "initContainers"), "name", PLACE_CONTAINER),
                "command");

        if (!command)
                return;
        mr_tree_set(state, "place", mr_tree_copy(command));
        mr_tree_set_string(state, "account", mr_tree_get_string(pod_spec, "serviceAccountName"));
}

/* The files that a pod takes from its node's own Secret; see lower/files.c. */
static void note_secret_files(MrTree *state, const MrTree *pod_spec) {
        const MrTree *volume =
                mr_tree_element(mr_tree_get(pod_spec, "volumes"), "name", NODE_VOLUME);
        MrTree *files = volume ? mr_tree_need_list(state, "secret_files") : NULL;

        MR_TREE_EACH (source, mr_tree_find(volume, "projected.sources", false)) {
                const MrTree *secret = mr_tree_get(source, "secret");
                if (mr_ends_with(mr_tree_get_string(secret, "name") ?: "", FILES_SUFFIX))
                        MR_TREE_EACH_IN (item, secret, "items")
                                mr_tree_append(files, mr_tree_new_string(
                                                              mr_tree_get_string(item, "path")));
        }
}

const MrTree *true_condition(const MrTree *conditions, const char *type) {
        const MrTree *condition = mr_tree_element(conditions, "type", type);

        return mr_streq(mr_tree_get_string(condition, "status"), "True") ? condition : NULL;
}

/* The mutable parts of a pod; see lower/running.c. */
static MrTree *object_of(const MrTree *pod, const char *own) {
        static const char *const tags[] = {"labels", "annotations"};
        const MrTree *metadata = mr_tree_get(pod, "metadata");
        MrTree *object = sizes_read(fingerprint_of(metadata));

        for (size_t i = 0; i < MR_ELEMENTS(tags); i++) {
                const MrTree *map = mr_tree_get(metadata, tags[i]);
                mr_tree_set(object, tags[i], map ? mr_tree_copy(map) : mr_tree_new_map());
        }
        if (own && owned_image_is_changed(pod, own))
                mr_tree_set_string(
                        object, "image",
                        mr_tree_get_string(own_container(mr_tree_get(pod, "spec")), "image"));
        return object;
}

/* Maps each mounted claim to its path. */
static MrTree *claims_of(const MrTree *pod_spec) {
        const MrTree *volumes = mr_tree_get(pod_spec, "volumes"),
                     *mounts = mr_tree_get(own_container(pod_spec), "volumeMounts");
        MrTree *claims = mr_tree_new_map();

        MR_TREE_EACH (volume, volumes) {
                const char *claim = mr_tree_get_string(mr_tree_get(volume, "persistentVolumeClaim"),
                                                       "claimName");
                const MrTree *mount =
                        mr_tree_element(mounts, "name", mr_tree_get_string(volume, "name"));
                const char *path = mr_tree_get_string(mount, "mountPath");
                if (claim)
                        mr_tree_set(claims, claim, mr_tree_new_string(path ? path : ""));
        }
        return claims;
}

/* Only the pod can tell: its pool may be gone, or ask for claims by now. */
static void note_ephemeral(MrTree *state, const MrTree *volumes) {
        MR_TREE_EACH (volume, volumes) {
                const char *name = mr_tree_get_string(volume, "name") ?: "";
                if (mr_tree_get(volume, "emptyDir") && mr_starts_with(name, "data") &&
                    mr_matches(name, "data(-[0-9]+)?"))
                        mr_tree_set_bool(state, "ephemeral", true);
        }
}

/* The deletionTimestamp is the end of the grace period. A container that gets SIGKILL then has run
 * out of time. The spec is not to blame if the deletion asked for less. */
static void note_stop(MrTree *state, const MrTree *pod) {
        const MrTree *metadata = mr_tree_get(pod, "metadata"),
                     *own = mr_tree_element(mr_tree_find(pod, "status.containerStatuses", false),
                                            "name", mr_tree_get_string(state, "role")),
                     *end = mr_tree_get(mr_tree_get(own, "state"), "terminated");
        int64_t deadline = seconds_of(mr_tree_get_string(metadata, "deletionTimestamp")),
                grace = mr_tree_get_int(metadata, "deletionGracePeriodSeconds", 0),
                ended = seconds_of(mr_tree_get_string(end, "finishedAt"));

        if (deadline == 0)
                return;
        mr_tree_set_int(state, "since", deadline - grace);
        mr_tree_set_int(state, "grace", grace);
        if (end &&
            grace >= mr_tree_get_int(mr_tree_get(pod, "spec"), "terminationGracePeriodSeconds", 0))
                mr_tree_set_int(state, "killed",
                                mr_tree_get_int(end, "exitCode", 0) == KILLED_EXIT &&
                                                ended + CLOCK_SKEW_SEC >= deadline
                                        ? ended
                                        : 0);
}

static void state_of_pod(MrTree *state, const MrTree *pod) {
        const MrTree *metadata = mr_tree_get(pod, "metadata"), *status = mr_tree_get(pod, "status");
        const MrTree *conditions = mr_tree_get(status, "conditions");
        const MrTree *ready = mr_tree_element(conditions, "type", "Ready");
        bool is_ready = mr_streq(mr_tree_get_string(ready, "status"), "True");

        mr_tree_set_string(state, "set", controller_of(metadata, "StatefulSet"));
        if (!mr_tree_find(pod, "spec.securityContext.runAsUser", false) ||
            !mr_tree_find(pod, "spec.securityContext.fsGroup", false))
                mr_tree_set_bool(state, "lacks_ids", true);
        if (owned_label_is_changed(pod, REVISION_LABEL))
                mr_tree_set_bool(state, "relabelled", true);
        mr_tree_set_bool(state, "ready", is_ready);
        if (mr_tree_find(pod, "spec.volumes", false))
                mr_tree_set(state, "claims", claims_of(mr_tree_get(pod, "spec")));
        mr_tree_set_int(state, "since",
                        seconds_of(is_ready ? mr_tree_get_string(ready, "lastTransitionTime")
                                            : mr_tree_get_string(metadata, "creationTimestamp")));
        mr_tree_set_string(state, "fingerprint", fingerprint_of(metadata));
        mr_tree_set_string(state, "address", mr_tree_get_string(status, "podIP"));
        mr_tree_set_string(state, "machine", mr_tree_get_string(status, "hostIP"));
        mr_tree_set_string(state, "placed_on",
                           mr_tree_get_string(mr_tree_get(pod, "spec"), "nodeName"));
        /* The pod's IP address changes when the kubelet accepts it. */
        mr_tree_set_int(state, "moved", seconds_of(mr_tree_get_string(status, "startTime")));
        mr_tree_set_string(state, "role", role_of(mr_tree_get(pod, "spec")));
        mr_tree_set_int(state, "created",
                        seconds_of(mr_tree_get_string(metadata, "creationTimestamp")));
        mr_tree_set(state, "object", object_of(pod, mr_tree_get_string(state, "role")));
        state_of_serving(state, pod, own_container(mr_tree_get(pod, "spec")));
        state_of_sizes(state, pod, own_container(mr_tree_get(pod, "spec")));
        state_of_down(state, pod);
        note_ephemeral(state, mr_tree_find(pod, "spec.volumes", false));
        note_stop(state, pod);
        note_learned(state, status);
        note_place(state, mr_tree_get(pod, "spec"));
        note_secret_files(state, mr_tree_get(pod, "spec"));
        note_settings(state, metadata);
}

/* The node's position in the start order. */
static void set_order(MrTree *state, const MrTree *metadata) {
        const char *text =
                mr_tree_get_string(mr_tree_get(metadata, "annotations"), ORDER_ANNOTATION);
        int64_t order;

        if (text && mr_parse_int(text, &order) == 0)
                mr_tree_set_int(state, "order", order);
}

static void note_init(MrTree *state, const MrTree *pod_spec) {
        static const char *const keys[] = {"env", "volumeMounts", "securityContext"};
        const MrTree *container = mr_tree_element(mr_tree_get(pod_spec, "initContainers"), "name",
                                                  LAUNCHER_CONTAINER);

        for (size_t i = 0; container && i < MR_ELEMENTS(keys); i++)
                copy_field(mr_tree_need_map(state, "init"), keys[i], container, keys[i]);
}

static void note_writer(MrTree *state, const MrTree *pod_spec) {
        _cleanup_free_ char *writer = security_writer(pod_spec, own_container(pod_spec));

        if (!mr_streq(writer, NO_WRITER))
                mr_tree_set_string(state, "writer", writer);
}

static void state_of_set(MrTree *state, const MrTree *set) {
        const MrTree *spec = mr_tree_get(set, "spec"), *template = mr_tree_get(spec, "template"),
                     *annotations = mr_tree_get(mr_tree_get(set, "metadata"), "annotations");

        mr_tree_set_string(state, "without_scc",
                           mr_tree_get_string(annotations, WITHOUT_SCC_ANNOTATION));
        mr_tree_set_string(state, "resolved", mr_tree_get_string(annotations, RESOLVED_ANNOTATION));
        mr_tree_set_string(state, "counts", mr_tree_get_string(annotations, COUNTS_ANNOTATION));
        mr_tree_set_string(state, "unwritable",
                           mr_tree_get_string(annotations, UNWRITABLE_ANNOTATION));
        mr_tree_set_string(state, "scc",
                           mr_tree_get_string(mr_tree_find(template, "metadata.annotations", false),
                                              REQUIRED_SCC_ANNOTATION));
        mr_tree_set_string(state, "aliases", mr_tree_get_string(annotations, ALIASES_ANNOTATION));
        mr_tree_set_int(state, "replicas", mr_tree_get_int(spec, "replicas", 1));
        mr_tree_set_bool(state, "collected",
                         mr_tree_get(mr_tree_get(set, "metadata"), "ownerReferences"));
        mr_tree_set_string(
                state, "image",
                mr_tree_get_string(own_container(mr_tree_get(template, "spec")), "image"));
        mr_tree_set_string(state, "role", role_of(mr_tree_get(template, "spec")));
        note_writer(state, mr_tree_get(template, "spec"));
        mr_tree_set(state, MR_NEXT_LIMITS_KEY,
                    state_limits_of(own_container(mr_tree_get(template, "spec"))));
        set_order(state, mr_tree_get(set, "metadata"));
        mr_tree_set_string(state, "fingerprint", fingerprint_of(mr_tree_get(template, "metadata")));
        note_settings(state, mr_tree_get(template, "metadata"));
        mr_tree_set(state, "claims", claims_of(mr_tree_get(template, "spec")));
        note_place(state, mr_tree_get(template, "spec"));
        note_init(state, mr_tree_get(template, "spec"));
        copy_field(state, "spread", mr_tree_get(template, "spec"), "topologySpreadConstraints");
}

static void state_of_files(MrTree *state, const MrTree *files) {
        mr_tree_set_string(state, KNOWN_KEY,
                           mr_tree_get_string(mr_tree_get(files, "data"), KNOWN_KEY));
}

/* Only the numbers are taken from the text. */
static bool read_loading(const MrTree *event, int64_t *ret_loaded, int64_t *ret_logs) {
        const char *text = strstr(mr_tree_get_string(event, "note") ?: "", MR_LOADING_TEXT);
        char *end;

        if (!text)
                return false;
        *ret_loaded = strtoll(text + strlen(MR_LOADING_TEXT), &end, 10);
        *ret_logs = mr_starts_with(end, " of ") ? strtoll(end + strlen(" of "), NULL, 10) : 0;
        return *ret_loaded >= 0 && *ret_logs > 0;
}

bool state_is_irrelevant(const ApiKind *kind, const MrTree *object) {
        int64_t loaded, logs;

        if (mr_streq(kind->manifest, ZONE_SLICE))
                return !zones_are_in(object);
        return mr_streq(kind->manifest, "ProbeEvent") && !read_loading(object, &loaded, &logs);
}

static void state_of_probe(MrTree *state, const MrTree *event) {
        const MrTree *pod = mr_tree_get(event, "regarding");
        const char *name = mr_tree_get_string(pod, "name") ?: "", *dash = strrchr(name, '-');
        int64_t loaded, logs;

        if (!dash || !read_loading(event, &loaded, &logs))
                return;
        _cleanup_free_ char *text =
                mr_strf(MR_LOADING_TEXT "%lld of %lld", (long long) loaded, (long long) logs);
        mr_tree_set(state, "set", mr_tree_new_string_n(name, (size_t) (dash - name)));
        mr_tree_set_string(state, "pod", mr_tree_get_string(pod, "uid"));
        mr_tree_set_string(state, "message", text);
        mr_tree_set_int(state, "time",
                        seconds_of(mr_tree_get_string(event, "deprecatedLastTimestamp")));
}

static void state_of_event(MrTree *state, const MrTree *event) {
        mr_tree_set_string(state, "set",
                           mr_tree_get_string(mr_tree_get(event, "regarding"), "name"));
        mr_tree_set_string(state, "message", mr_tree_get_string(event, "note"));
}

static void state_of_service(MrTree *state, const MrTree *service) {
        const MrTree *spec = mr_tree_get(service, "spec");
        const MrTree *port = mr_tree_at(mr_tree_get(spec, "ports"), 0);
        const MrTree *balancer = mr_tree_get(mr_tree_get(service, "status"), "loadBalancer");
        const MrTree *ingress = mr_tree_at(mr_tree_get(balancer, "ingress"), 0);
        const char *host = mr_tree_get_string(ingress, "hostname");

        mr_tree_set_string(state, "host", host ? host : mr_tree_get_string(ingress, "ip"));
        if (mr_tree_get(port, "nodePort"))
                mr_tree_set_int(state, "port", mr_tree_get_int(port, "nodePort", 0));
        if (mr_tree_get(mr_tree_find(service, "metadata.annotations", false), ALIAS_OF_ANNOTATION))
                object_copy(state, spec, "clusterIPs");
        if (mr_tree_get(spec, "ipFamilies"))
                mr_tree_set(state, "families", mr_tree_copy(mr_tree_get(spec, "ipFamilies")));
        if (mr_streq(mr_tree_get_string(spec, "type"), "LoadBalancer")) {
                const char *class = mr_tree_get_string(spec, "loadBalancerClass");
                mr_tree_set_string(state, "class", class ? class : "");
                MrTree *private = balancer_private_annotations(
                        mr_tree_find(service, "metadata.annotations", false));
                if (private)
                        mr_tree_set(state, "private", private);
        }
}

static void note_asks(MrTree *state, const MrTree *annotations) {
        for (size_t i = 0; mr_asks[i]; i++) {
                const char *value = mr_tree_get_string(annotations, mr_asks[i]);
                if (!mr_is_empty(value) && !mr_is_word(value, "false"))
                        mr_tree_set_string(mr_tree_need_map(state, "asks"), mr_asks[i], value);
        }
}

MrTree *state_of(const ApiKind *kind, const MrTree *object) {
        static const struct {
                const char *kind;
                void (*fill)(MrTree *state, const MrTree *object);
        } fillers[] = {
                {"Pod", state_of_pod},
                {"StatefulSet", state_of_set},
                {"ConfigMap", state_of_files},
                {"Event", state_of_event},
                {"ProbeEvent", state_of_probe},
                {"ResizeEvent", state_of_resize},
                {"ImageStream", state_of_stream},
                {"Service", state_of_service},
                {"Route", state_of_route},
                {"TLSRoute", state_of_tls_route},
                {"PersistentVolumeClaim", state_of_claim},
                {ZONE_SLICE, zones_read},
        };
        MrTree *state = mr_tree_new_map();

        note_asks(state, mr_tree_get(mr_tree_get(object, "metadata"), "annotations"));
        for (size_t i = 0; i < MR_ELEMENTS(fillers); i++)
                if (mr_streq(fillers[i].kind, kind->manifest))
                        fillers[i].fill(state, object);
        state_of_reader(state, kind, object);
        state_of_build(state, kind, object);
        return state;
}
