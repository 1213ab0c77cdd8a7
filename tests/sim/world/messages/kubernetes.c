/* An API server in memory, as the platform of the daemon. Lowering and observation are the real
 * platform's, and so are its steps on pods, which server.c answers. Its other requests are imitated
 * here, and the resources stay in the daemon's store. */

#include <time.h>

#include "internal/authorities.h"
#include "kubernetes/observe/keep.h"
#include "objects.h"
#include "rights.h"
#include "sim/world/clocks.h"
#include "sim/world/ports.h"

typedef struct SimClient {
        MrPlatformArgs args;
        bool is_gone;
} SimClient;

typedef struct Call {
        SimClient *client;
        MrObserved observed;
        MrApplied applied;
        void *userdata;
        const MrAction *actions;
        size_t n;
} Call;

/* --- objects */

MrTree *objects_of(const SimKafka *kafka, const char *kind) {
        return mr_tree_need_map(kafka->kubernetes->objects, kind);
}

const char *object_name(const MrTree *object) {
        return mr_tree_get_string(mr_tree_get(object, "metadata"), "name");
}

bool object_is_deleted(const MrTree *object) {
        return mr_tree_get(mr_tree_get(object, "metadata"), "deletionTimestamp");
}

void set_time(MrTree *map, const char *key) {
        const time_t now = sim_world_sec();
        struct tm fields;
        char text[32];

        (void) strftime(text, sizeof(text), "%Y-%m-%dT%H:%M:%SZ", gmtime_r(&now, &fields));
        mr_tree_set_string(map, key, text);
}

static void tell(Sim *sim, void *data _unused_) {
        SimKubernetes *kubernetes = sim->kafka->kubernetes;

        kubernetes->is_told = false;
        if (kubernetes->client)
                kubernetes->client->args.changed(kubernetes->client->args.userdata, NULL, NULL);
}

static void tell_soon(SimKafka *kafka) {
        if (!kafka->kubernetes->is_told)
                sim_at(kafka->sim, 5 * SIM_MSEC, tell, NULL);
        kafka->kubernetes->is_told = true;
}

void object_changed(SimKafka *kafka, const char *kind, MrTree *object, const MrTree *sent) {
        mr_tree_set_string(mr_tree_get(object, "metadata"), "resourceVersion",
                           NUMBER_KEY(++kafka->kubernetes->version));
        /* The cache may share parts of what it gets. */
        _cleanup_(mr_tree_freep) MrTree *copy = mr_tree_copy(object);
        sim_watch_put(kafka->kubernetes->watch, kind, copy, sent);
        tell_soon(kafka);
}

MrTree *object_add(SimKafka *kafka, const char *kind, MrTree *take_object) {
        MrTree *metadata = mr_tree_get(take_object, "metadata");

        mr_tree_set_string(metadata, "uid", NUMBER_KEY(++kafka->n_serials));
        set_time(metadata, "creationTimestamp");
        return mr_tree_set(objects_of(kafka, kind), object_name(take_object), take_object);
}

/* This world tells the daemon of a Secret only when it goes with the last claim that owns it. */
static void report_left_secret(Sim *sim, const MrTree *object, const char *name) {
        _cleanup_(mr_tree_freep) MrTree *kept = object ? keep_read(object) : NULL;

        if (!sim->engine || !mr_tree_get(kept, MR_LEFT_NOTE))
                return;
        secret_sync_take(&sim->engine->secrets, "default", name, kept);
        secret_sync_take(&sim->engine->secrets, "default", name, NULL);
}

void object_drop(SimKafka *kafka, const char *kind, const char *name) {
        const MrTree *object = mr_tree_get(objects_of(kafka, kind), name);
        _cleanup_free_ char *copy = mr_strdup(name),
                            *uid = mr_strdup(
                                    mr_tree_string(mr_tree_find(object, "metadata.uid", false)));

        if (mr_streq(kind, MR_SECRET_COPY))
                report_left_secret(kafka->sim->peer ?: kafka->sim, object, copy);
        sim_watch_drop(kafka->kubernetes->watch, kind, copy);
        mr_tree_remove(objects_of(kafka, kind), copy);
        if (uid && mr_streq(kind, CLAIM))
                kubernetes_collect(kafka, uid);
        tell_soon(kafka);
}

void object_delete(SimKafka *kafka, const char *kind, const char *name) {
        MrTree *object = mr_tree_get(objects_of(kafka, kind), name);

        if (!object || object_is_deleted(object))
                return;
        if (!mr_streq(kind, POD) && !mr_streq(kind, SET) && !mr_streq(kind, CLAIM))
                return object_drop(kafka, kind, name);
        set_time(mr_tree_get(object, "metadata"), "deletionTimestamp");
        object_changed(kafka, kind, object, NULL);
}

/* An object with other owners only loses this one. */
static void lose_owner(SimKafka *kafka, const char *kind, MrTree *object, const char *owner_uid) {
        MrTree *owners = mr_tree_get(mr_tree_get(object, "metadata"), "ownerReferences");

        for (size_t i = 0; i < mr_tree_size(owners); i++) {
                if (!mr_streq(mr_tree_get_string(mr_tree_at(owners, i), "uid"), owner_uid))
                        continue;
                if (mr_tree_size(owners) == 1)
                        return object_delete(kafka, kind, object_name(object));
                mr_tree_remove_at(owners, i);
                return object_changed(kafka, kind, object, NULL);
        }
}

void kubernetes_collect(SimKafka *kafka, const char *owner_uid) {
        const MrTree *kinds = kafka->kubernetes->objects;

        MR_TREE_EACH (objects, kinds)
                for (size_t i = mr_tree_size(objects); i-- > 0;)
                        lose_owner(kafka, mr_tree_key(kinds, objects_at), mr_tree_at(objects, i),
                                   owner_uid);
}

void sim_kubernetes_delete_claim(Sim *sim, const char *claim) {
        sim_note(sim, "another client deletes claim %s", claim);
        object_delete(sim->kafka, CLAIM, claim);
}

void sim_kubernetes_annotate(Sim *sim, const char *node, const char *annotation) {
        MrTree *set = mr_tree_get(objects_of(sim->kafka, SET), node);

        if (!set)
                return;
        mr_tree_set_string(mr_tree_need_map(mr_tree_get(set, "metadata"), "annotations"),
                           annotation, "true");
        object_changed(sim->kafka, SET, set, NULL);
}

void sim_kubernetes_set_release(Sim *sim, const char *minor) {
        sim->kafka->kubernetes->tells_zone = atoi(minor) >= 35;
        sim_watch_set_release(sim->kafka->kubernetes->watch, minor);
        tell_soon(sim->kafka);
}

void sim_kubernetes_set_launcher(Sim *sim, const char *image) {
        sim_watch_set_launcher(sim->kafka->kubernetes->watch, image);
}

void sim_kubernetes_lose_right(Sim *sim, const char *kind, const char *ns) {
        sim_note(sim, "the daemon may not list the kind %s in %s", kind, ns);
        sim_watch_lose_right(sim->kafka->kubernetes->watch, kind, ns);
        tell_soon(sim->kafka);
}

void sim_kubernetes_regain_rights(Sim *sim) {
        const MrTree *kinds = sim->kafka->kubernetes->objects;

        sim_note(sim, "the daemon has all its rights");
        sim_watch_regain_rights(sim->kafka->kubernetes->watch);
        MR_TREE_EACH (objects, kinds)
                MR_TREE_EACH (object, objects)
                        if (!mr_streq(mr_tree_key(kinds, objects_at), PULLED))
                                object_changed(sim->kafka, mr_tree_key(kinds, objects_at), object,
                                               NULL);
}

/* Argo CD prunes what has its label, is not in Git and has no owner. */
void sim_kubernetes_prune(Sim *sim) {
        MR_TREE_EACH (claim, objects_of(sim->kafka, CLAIM)) {
                const MrTree *metadata = mr_tree_get(claim, "metadata");
                const char *options = mr_tree_get_string(mr_tree_get(metadata, "annotations"),
                                                         "argocd.argoproj.io/sync-options");
                if (mr_tree_get(mr_tree_get(metadata, "labels"), "argocd.argoproj.io/instance") &&
                    !mr_tree_get(metadata, "ownerReferences") &&
                    !strstr(options ?: "", "Prune=false"))
                        sim_kubernetes_delete_claim(sim, object_name(claim));
        }
}

/* --- neighbours */

void sim_kubernetes_add_neighbour(Sim *sim, const char *neighbour, const char *node) {
        if (!sim->kafka->kubernetes)
                return;
        mr_tree_set_bool(mr_tree_need_map(sim->kafka->kubernetes->neighbours, node ?: ""),
                         neighbour, true);
        model_fault(sim->kafka, "a %s acts on %s", neighbour, node ?: "all nodes");
}

bool has_neighbour(const SimKafka *kafka, const char *node, const char *neighbour) {
        const MrTree *all = kafka->kubernetes->neighbours;

        return mr_tree_get(mr_tree_get(all, ""), neighbour) ||
               (node && mr_tree_get(mr_tree_get(all, node), neighbour));
}

/* --- steps */

static MrTree *fields_of(const MrTree *map) {
        MrTree *fields = mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(map); i++) {
                _cleanup_free_ char *key = mr_strf("f:%s", mr_tree_key(map, i));
                mr_tree_need_map(fields, key);
        }
        return fields;
}

/* The daemon owns all that it sends. Others add to the metadata and the spec. */
static void note_manager(MrTree *object) {
        MrTree *fields = fields_of(object), *metadata = mr_tree_get(object, "metadata");

        mr_tree_set(fields, "f:metadata", fields_of(metadata));
        mr_tree_set(mr_tree_get(fields, "f:metadata"), "f:annotations",
                    fields_of(mr_tree_get(metadata, "annotations")));
        mr_tree_set(fields, "f:spec", fields_of(mr_tree_get(object, "spec")));

        MrTree *manager = tree_add_named(metadata, "managedFields", "manager", "millrace");
        mr_tree_set_string(manager, "operation", "Apply");
        mr_tree_set(manager, "fieldsV1", fields);
}

static bool is_started(const Call *call, const char *node) {
        for (size_t i = 0; i < call->n; i++)
                if (call->actions[i].verb == MR_VERB_START && mr_streq(call->actions[i].node, node))
                        return true;
        return false;
}

/* The set's controller is never late. */
static void note_revision(MrTree *set) {
        char digest[MR_DIGEST_MAX];

        mr_tree_digest(mr_tree_find(set, "spec.template", false), digest);
        digest[10] = '\0';
        mr_tree_set_string(mr_tree_need_map(set, "status"), "updateRevision", digest);
}

static const char *write_object(SimKafka *kafka, const Call *call, const MrManifest *manifest) {
        const MrTree *former = mr_tree_get(objects_of(kafka, manifest->kind), manifest->name);

        if (object_is_deleted(former))
                return "the former one is being deleted and is not gone yet";
        if (sim_ports_refusal(kafka->sim, manifest->body))
                return sim_ports_refusal(kafka->sim, manifest->body);
        MrTree *object = sim_watch_object(manifest, former),
               *metadata = mr_tree_get(object, "metadata");

        if (mr_streq(manifest->kind, SET))
                mr_tree_set_int(mr_tree_get(object, "spec"), "replicas",
                                mr_tree_get_int(mr_tree_get(former, "spec"), "replicas",
                                                is_started(call, manifest->name)));
        note_manager(object);
        tree_carry(mr_tree_get(metadata, "annotations"), "strimzi.io/delete-pod-and-pvc",
                   mr_tree_find(former, "metadata.annotations", false),
                   "strimzi.io/delete-pod-and-pvc");
        if (mr_streq(manifest->kind, ROUTE))
                routers_generate_host(object);
        tree_carry(mr_tree_get(object, "spec"), "volumeName", mr_tree_get(former, "spec"),
                   "volumeName");
        if (mr_streq(manifest->kind, "Service"))
                aliases_assign_address(kafka, object, former);
        tree_carry(object, "status", former, "status");
        if (mr_streq(manifest->kind, SET))
                note_revision(object);
        tree_carry(object, "sim", former, "sim");
        tree_carry(metadata, "uid", mr_tree_get(former, "metadata"), "uid");
        tree_carry(metadata, "creationTimestamp", mr_tree_get(former, "metadata"),
                   "creationTimestamp");
        if (former)
                mr_tree_set(objects_of(kafka, manifest->kind), manifest->name, object);
        else
                object_add(kafka, manifest->kind, object);
        object_changed(kafka, manifest->kind, object, manifest->body);
        return NULL;
}

static const char *scale(SimKafka *kafka, const char *node, int replicas) {
        MrTree *set = mr_tree_get(objects_of(kafka, SET), node);

        if (!set)
                return "this node has no StatefulSet";
        mr_tree_set_int(mr_tree_get(set, "spec"), "replicas", replicas);
        object_changed(kafka, SET, set, NULL);
        return NULL;
}

static const char *obstacle_of(SimKafka *kafka, const MrAction *action) {
        if (has_neighbour(kafka, action->node, "throttle") && sim_chance(kafka->sim, 50))
                return "too many requests, please try again later";
        if (action->verb == MR_VERB_RESTART && has_neighbour(kafka, action->node, "webhook"))
                return "an admission webhook denied the request";
        if (action->verb == MR_VERB_RESTART &&
            evictions_refuse_restart(kafka, pod_of(kafka, action->node)))
                return "Cannot evict pod as it would violate the pod's disruption budget.";
        return NULL;
}

static bool is_on_pod(const MrAction *action) {
        const MrManifest *manifest = action->manifest;

        if (action->verb == MR_VERB_CREATE || action->verb == MR_VERB_UPDATE)
                return mr_streq(manifest->kind, POD) &&
                       (manifest->node || action->verb == MR_VERB_UPDATE);
        return action->verb == MR_VERB_START || action->verb == MR_VERB_RESTART;
}

/* Returns why it fails, or NULL. */
static const char *imitate(SimKafka *kafka, const Call *call, const MrAction *action) {
        if (action->verb == MR_VERB_STOP)
                return scale(kafka, action->node, 0);
        if (action->verb != MR_VERB_REMOVE)
                return write_object(kafka, call, action->manifest);
        object_delete(kafka, action->manifest->kind, action->manifest->name);
        return NULL;
}

static int act_next(SimKafka *kafka, const Call *call, size_t *n_done, MrError *err) {
        const MrAction *action = &call->actions[*n_done];
        const MrManifest *manifest = action->manifest;

        sim_note(kafka->sim, "%s %s %s", mr_verb_name(action->verb),
                 manifest ? manifest->kind : "node", manifest ? manifest->name : action->node);

        const char *why = obstacle_of(kafka, action);
        kafka->sim->n_actions += !why;
        if (!why && is_on_pod(action))
                return sim_watch_act(kafka->kubernetes->watch, action, n_done, err);
        why = why ?: imitate(kafka, call, action);
        *n_done += !why;
        return why ? mr_fail(err, MR_TRANSIENT, NULL, "%s", why) : 0;
}

/* --- the platform */

static void serve_rest(Sim *sim, void *data _unused_) {
        sim_watch_serve(sim->kafka->kubernetes->watch);
}

static void serve_soon(Sim *sim) {
        if (sim_watch_has_requests(sim->kafka->kubernetes->watch))
                sim_at(sim, 2 * SIM_MSEC, serve_rest, NULL);
}

static void end_call(Sim *sim, void *data) {
        _cleanup_free_ Call *call = data;
        _cleanup_error_ MrError err = {};
        MrObservation observation = {};
        size_t n = 0;
        int r = 0;

        if (call->client->is_gone)
                return;
        if (call->observed && (r = sim_watch_state(sim->kafka->kubernetes->watch, &err)) < 0)
                return call->observed(call->userdata, r, &err, NULL);
        if (call->observed) {
                sim_watch_observe(sim->kafka->kubernetes->watch, call->client->args.last,
                                  &observation);
                mr_tree_set_int(observation.host, "clock_sec",
                                sim_clocks.world - sim_clocks.daemon);
                serve_soon(sim);
                return call->observed(call->userdata, 0, &err, &observation);
        }
        while (n < call->n && r >= 0)
                r = act_next(sim->kafka, call, &n, &err);
        call->applied(call->userdata, r, &err, mr_results_after(n));
}

static int begin_call(Call call) {
        Call *copy = mr_new(Call, 1);

        *copy = call;
        sim_at(sim_now, SIM_MSEC * (1 + sim_random(sim_now, 20)), end_call, copy);
        return 0;
}

static int observe(MrPlatform *platform, MrObserved done, void *userdata, MrError *err _unused_) {
        return begin_call((Call){(SimClient *) platform, .observed = done, .userdata = userdata});
}

static int apply(MrPlatform *platform, const MrAction *actions, size_t n, MrApplied done,
                 void *userdata, MrError *err _unused_) {
        sim_now->batches++;
        return begin_call((Call){(SimClient *) platform, NULL, done, userdata, actions, n});
}

static void answer(MrPlatform *platform _unused_, const char *kind, const char *ns _unused_,
                   const char *name, const char *annotation) {
        MrTree *object = mr_tree_get(objects_of(sim_now->kafka, kind), name);

        if (!mr_tree_get(mr_tree_find(object, "metadata.annotations", false), annotation))
                return;
        mr_tree_remove(mr_tree_find(object, "metadata.annotations", false), annotation);
        object_changed(sim_now->kafka, kind, object, NULL);
}

static void count_as(MrPlatform *platform _unused_, const char *ns _unused_, const char *node,
                     const char *fingerprint) {
        sim_watch_count_as(sim_now->kafka->kubernetes->watch, node, fingerprint);
        serve_soon(sim_now);
}

static int open_client(const MrPlatformOps *ops _unused_, const MrPlatformArgs *args,
                       MrPlatform **ret, MrError *err _unused_) {
        SimClient *client = sim_now->kafka->kubernetes->client = mr_new(SimClient, 1);

        client->args = *args;
        sim_watch_open(sim_now->kafka->kubernetes->watch, args, server_serve);
        *ret = (MrPlatform *) client;
        return 0;
}

static void free_client(Sim *sim _unused_, void *data) {
        free(data);
}

/* Calls under way still refer to it. */
static void close_client(MrPlatform *platform) {
        sim_watch_close(sim_now->kafka->kubernetes->watch);
        sim_now->kafka->kubernetes->client = NULL;
        ((SimClient *) platform)->is_gone = true;
        sim_at(sim_now, SIM_SEC, free_client, platform);
}

void kubernetes_init(Sim *sim, const char *platform) {
        SimKafka *kafka = sim->kafka;
        const MrPlugin *plugin = plugins_find_platform(&kafka->sim->plugins, platform);
        const MrPlatformOps *real = plugin->platform;

        kafka->kubernetes = mr_new(SimKubernetes, 1);
        *kafka->kubernetes = (SimKubernetes){sim_watch_new(real), mr_tree_new_map(),
                                             mr_tree_new_map(), mr_tree_new_map()};
        sim->ops = (MrPlatformOps){
                .struct_size = sizeof(MrPlatformOps),
                .flavor = real->flavor,
                .ignored = real->ignored,
                .except = real->except,
                .is_parallel = real->is_parallel,
                .lower = real->lower,
                .lower_secrets = real->lower_secrets,
                .join = real->join,
                .is_in_the_way = real->is_in_the_way,
                .settings = real->settings,
                .open = open_client,
                .close = close_client,
                .observe = observe,
                .apply = apply,
                .answer = answer,
                .count_as = count_as,
        };
        sim->plugin = *plugin;
        sim->plugin.platform = &sim->ops;
}

void kubernetes_free(SimKubernetes *kubernetes) {
        if (!kubernetes)
                return;
        sim_watch_free(kubernetes->watch);
        mr_tree_free(kubernetes->objects);
        mr_tree_free(kubernetes->broken);
        mr_tree_free(kubernetes->neighbours);
        free(kubernetes);
}
