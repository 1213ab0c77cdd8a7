/* Turns one step into requests. Objects are written by forced server-side apply, which takes back
 * any of our fields that another manager has set. */

#include "act.h"

#include <errno.h>
#include <string.h>

#include "internal/names.h"
#include "kubernetes/observe/observe.h"
#include "kubernetes/observe/owned.h"
#include "pod-write.h"

#define TIMEOUT_SEC 30
/* An apply always refuses unknown fields. Validation would only add a search for duplicate keys,
 * for which the server parses the body a second time. */
#define APPLY_QUERY "?fieldManager=" FIELD_MANAGER "&force=true&fieldValidation=Ignore"

static Cache *cache_of(const Act *act) {
        return &act->batch->platform->cache;
}

/* --- requests */

static bool is_of_unknown_kind(const Act *act) {
        const MrPlatform *platform = act->batch->platform;

        return watches_are_without(platform->watches, platform->n_watches, act->kind->manifest);
}

/* The server's own response is a bare 404, so explain it. */
static void finish_unknown(Act *act) {
        const char *advice = mr_streq(act->kind->group, BUILDS)
                                     ? "it cannot build images, so build yours elsewhere, and "
                                       "replace spec.build with spec.image"
                                     : "install its CRD";
        _cleanup_error_ MrError err = {};
        int r = mr_fail(&err, MR_TRANSIENT, NULL, "the cluster does not know the kind %s (%s); %s",
                        act->kind->kind, api_version(act->kind), advice);

        act_done(act, r, &err);
}

static void replace_object(Act *act);

/* The kind in the version the server has. */
static const ApiKind *served(const Act *act) {
        const MrPlatform *platform = act->batch->platform;

        return watches_served_kind(platform->watches, platform->n_watches, act->kind);
}

static void look_for_kind(const Act *act) {
        const MrPlatform *platform = act->batch->platform;

        for (size_t i = 0; i < platform->n_watches; i++)
                watch_note_written(platform->watches[i], act->kind);
}

/* The server accepted the write. */
static void note_written(const Act *act, const MrTree *answer) {
        const MrAction *action = action_of(act);

        cache_written(cache_of(act), act->kind, answer,
                      action->manifest ? action->manifest->body : NULL);
        look_for_kind(act);
}

static void on_written(void *userdata, int r, const MrError *err, unsigned status,
                       MrTree *take_answer) {
        Act *act = userdata;
        _cleanup_(mr_tree_freep) MrTree *answer = take_answer;

        act->request = NULL;
        if (r >= 0) {
                note_written(act, answer);
                act_note_size(act);
        } else if (act_may_keep_size(act, status)) {
                act->size_refusal = mr_strdup(err->message);
                act_write(act, 0, NULL);
                return;
        } else if (status == 409 && act->is_guarded && act->n_conflicts++ < CONFLICTS_MAX) {
                look_for_kind(act);
                act_check_existing(act);
                return;
        } else if (!act->is_replaced && act_needs_recreation(act, err)) {
                replace_object(act);
                return;
        } else if (!act->is_replaced && act_is_fixed_claim(act, err)) {
                act_replace_claim(act);
                return;
        } else if (action_of(act)->manifest &&
                   drain_refusal_note(cache_of(act), act->kind, action_of(act)->ns, act->name,
                                      action_of(act)->manifest->body, status, err)) {
                act_done(act, -EINPROGRESS, &(MrError){});
                return;
        } else if (r == -ENOENT && is_of_unknown_kind(act)) {
                look_for_kind(act);
                finish_unknown(act);
                return;
        } else if (status == 0 || status == 403 || status == 404 || status >= 500)
                watches_doubt(act->batch->platform->watches, act->batch->platform->n_watches,
                              act->kind);
        act_done(act, r, err);
}

/* The resource that this cluster-scoped object belongs to; NULL if it is not in the API server. */
static Watched *resource_of(const Act *act, const MrTree *body) {
        const MrTree *annotations = mr_tree_get(mr_tree_get(body, "metadata"), "annotations");
        const char *key = mr_tree_get_string(annotations, RESOURCE_ANNOTATION);
        _cleanup_free_ char *kind = mr_strdup(key);
        char *ns, *name;

        if (!act->kind->is_global || !mr_resource_key_split(kind, &ns, &name))
                return NULL;
        return follow_find(act->batch->platform->follow, kind, ns, name);
}

/* The cluster-scoped object is gone, so its resource no longer needs our finalizer. */
static void release_finalizer(const Act *act) {
        const Object *object = act_known(act);
        Watched *watched = object ? resource_of(act, object->body) : NULL;

        if (watched)
                watched_release(watched);
}

/* If finalizers delay the deletion, the response is the object itself. So it is for a pod that goes
 * at once, whose end a watch may have reported already. */
static void on_removed(void *userdata, int r, const MrError *err, unsigned status _unused_,
                       MrTree *take_answer) {
        Act *act = userdata;
        _cleanup_(mr_tree_freep) MrTree *answer = take_answer;
        const char *ns = action_of(act)->ns;

        act->request = NULL;
        if (r == -ENOENT)
                r = 0;
        if (r >= 0)
                release_finalizer(act);
        if (r >= 0 && act_known(act) &&
            mr_streq(mr_tree_get_string(answer, "kind"), act->kind->kind) &&
            mr_tree_get_string(mr_tree_get(answer, "metadata"), "deletionTimestamp"))
                cache_put(cache_of(act), act->kind, answer);
        else if (r >= 0)
                cache_drop(cache_of(act), act->kind, ns, act->name);
        act_done(act, r, err);
}

void act_send(Act *act, const char *method, const char *query, const char *type,
              const MrTree *content, ClientDone done) {
        _cleanup_free_ char *path = api_path(served(act), action_of(act)->ns, act->name);
        _cleanup_free_ char *url = mr_strf("%s%s", path, query);

        act->request = client_request(act->batch->platform->client,
                                      &(RequestArgs){
                                              .method = method,
                                              .path = url,
                                              .type = type,
                                              .content = content,
                                              .is_secret = mr_streq(act->kind->kind, "Secret"),
                                              .takes_503 = act->kind->is_optional,
                                              .timeout_sec = TIMEOUT_SEC,
                                              .place_usec = act->batch->place_usec,
                                              .done = done,
                                              .userdata = act,
                                      });
}

/* Sets the target object of the next request. */
static void set_target(Act *act, const char *manifest, const char *name) {
        act->kind = api_kind_of_manifest(manifest);
        free(act->name);
        act->name = mr_strdup(name);
}

/* --- steps. Each returns 1 if it sent a request, and 0 if there is nothing to do. */

static bool is_started(const Batch *batch, const MrAction *set) {
        for (size_t i = 0; i < batch->n; i++) {
                const MrAction *action = &batch->actions[i];
                if (action->verb == MR_VERB_START && mr_streq(action->ns, set->ns) &&
                    mr_streq(action->node, set->node))
                        return true;
        }
        return false;
}

/* An existing set stays running or stopped. A new set runs if the batch also starts it. */
static void set_replicas(const Act *act, MrTree *object) {
        const Object *set = act_known(act);
        MrTree *spec = mr_tree_get(object, "spec");

        if (!mr_streq(act->kind->kind, "StatefulSet") || !spec)
                return;
        mr_tree_set_int(spec, "replicas",
                        set ? mr_tree_get_int(set->state, "replicas", 1) > 0
                            : is_started(act->batch, action_of(act)));
}

/* The garbage collector deletes an object whose owner does not exist. */
static bool has_owners(const Act *act, const MrTree *body) {
        const MrTree *owners = mr_tree_get(mr_tree_get(body, "metadata"), "ownerReferences");
        const Follow *follow = act->batch->platform->follow;

        MR_TREE_EACH (owner, owners) {
                if (mr_streq(mr_tree_get_string(owner, "kind"), "PersistentVolumeClaim"))
                        continue;
                const Watched *watched =
                        follow_find(follow, mr_tree_get_string(owner, "kind"), action_of(act)->ns,
                                    mr_tree_get_string(owner, "name"));
                if (!watched || !mr_streq(watched->uid, mr_tree_get_string(owner, "uid")))
                        return false;
        }
        return true;
}

static int write_object(Act *act, const MrTree *present, MrError *err);

static void go_on_writing(Act *act, int r, const MrError *err, const MrTree *present) {
        _cleanup_error_ MrError why = {};

        if (r >= 0) {
                r = write_object(act, present, &why);
                err = &why;
        }
        if (r <= 0)
                act_done(act, r, err);
}

/* Continues after a preparatory request whose result is `r`. */
void act_write(Act *act, int r, const MrError *err) {
        go_on_writing(act, r, err, NULL);
}

static void on_values(void *userdata, int r, const MrError *err, unsigned status _unused_,
                      MrTree *take_answer) {
        _cleanup_(mr_tree_freep) MrTree *answer = take_answer ?: mr_tree_new_map();
        Act *act = userdata;

        act->request = NULL;
        go_on_writing(act, r, err, answer);
}

static void on_held(void *userdata, int r, const MrError *err, unsigned status _unused_,
                    MrTree *take_answer) {
        Act *act = userdata;
        _cleanup_(mr_tree_freep) MrTree *answer = take_answer;
        Watched *watched = resource_of(act, action_of(act)->manifest->body);

        act->request = NULL;
        if (r >= 0 && watched)
                follow_take(watched, answer);
        act_write(act, r, err);
}

static int write_object(Act *act, const MrTree *present, MrError *err) {
        const MrManifest *manifest = action_of(act)->manifest;
        _cleanup_(mr_tree_freep) MrTree *object = NULL;

        set_target(act, manifest->kind, manifest->name);
        if (!act->kind)
                return mr_fail(err, MR_BUG, NULL, "a %s cannot be written", manifest->kind);
        Watched *watched = resource_of(act, manifest->body);
        if (watched && !watched_has_our_finalizer(watched)) {
                act->request = watched_add_finalizer(watched, on_held, act);
                return 1;
        }
        const Object *former = act_known(act);
        if (former && former->is_deleting)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "the former one is being deleted and is not gone yet");
        if (act_disown(act, former))
                return 1;
        if (!act->is_replaced && act_needs_new_route(former, manifest)) {
                replace_object(act);
                return 1;
        }
        int r = owned_object(manifest->body, manifest->payload, has_owners(act, manifest->body),
                             &object, err);
        if (r >= 0)
                r = act_add_precondition(act, former, object, err);
        if (r < 0)
                return r;
        /* The cache has only the digests of the values that stay. */
        if (manifest->pending && !owned_keep_values(manifest->body, present, object)) {
                if (present)
                        return mr_fail(err, MR_CONFLICT, NULL, "it has lost a value meanwhile");
                act_send(act, "GET", "", NULL, NULL, on_values);
                return 1;
        }
        set_replicas(act, object);
        act_keep_size(act, object);
        mr_tree_set_string(object, "apiVersion", api_version(served(act)));
        act_send(act, "PATCH", APPLY_QUERY, APPLY_TYPE, object, on_written);
        return 1;
}

static void on_old_removed(void *userdata, int r, const MrError *err, unsigned status _unused_,
                           MrTree *take_answer) {
        Act *act = userdata;

        mr_tree_free(take_answer);
        act->request = NULL;
        act_write(act, r == -ENOENT ? 0 : r, err);
}

static void replace_object(Act *act) {
        act->is_replaced = true;
        act_send(act, "DELETE", "", NULL, NULL, on_old_removed);
}

MrTree *removal_of_uid(const char *uid) {
        MrTree *options = mr_tree_new_map();

        mr_tree_set_string(options, "apiVersion", "v1");
        mr_tree_set_string(options, "kind", "DeleteOptions");
        mr_tree_set_string(mr_tree_need_map(options, "preconditions"), "uid", uid);
        return options;
}

MrTree *removal_of(const Object *object) {
        return removal_of_uid(object->uid);
}

/* A set is deleted in the foreground, so it stays visible until its pod is gone. */
int act_remove(Act *act) {
        const Object *object = act->kind ? act_known(act) : NULL;

        if (!object || object->is_deleting)
                return 0;
        _cleanup_(mr_tree_freep) MrTree *options = removal_of(object);
        mr_tree_set_string(options, "propagationPolicy",
                           mr_streq(act->kind->kind, "StatefulSet") ? "Foreground" : "Background");
        act_set_grace(act, options);
        act_send(act, "DELETE", "", NULL, options, on_removed);
        return 1;
}

static int remove_object(Act *act) {
        set_target(act, action_of(act)->manifest->kind, action_of(act)->manifest->name);
        return act_remove(act);
}

static int remove_pod(Act *act) {
        set_target(act, "Pod", mr_pod_name(action_of(act)->node).text);
        return act_remove(act);
}

/* A node that is down has nothing to lose, so its pod is deleted without any check. */
static int restart_pod(Act *act) {
        const Object *pod = cache_pod(cache_of(act), action_of(act)->ns, action_of(act)->node);

        if (!pod || pod->is_deleting || !mr_tree_get_bool(pod->state, "serves", false))
                return remove_pod(act);
        set_target(act, "Pod", pod->name);
        return act_evict_if_admitted(act);
}

static int scale(Act *act, int replicas, MrError *err) {
        const MrAction *action = action_of(act);
        const Object *set = cache_set(cache_of(act), action->ns, action->node);
        _cleanup_(mr_tree_freep) MrTree *patch = mr_tree_new_map();

        if (!set)
                return mr_fail(err, MR_CONFLICT, NULL, "this node has no StatefulSet");
        if (mr_tree_get_int(set->state, "replicas", 0) == replicas)
                return 0;
        set_target(act, "StatefulSet", action->node);
        mr_tree_set_int(mr_tree_need_map(patch, "spec"), "replicas", replicas);
        act_send(act, "PATCH", "?fieldManager=" FIELD_MANAGER, MERGE_TYPE, patch, on_written);
        return 1;
}

/* A failed pod is replaced if its set has a different template. Otherwise it is only reported. */
static int start(Act *act, MrError *err) {
        const MrAction *action = action_of(act);
        const Object *set = cache_set(cache_of(act), action->ns, action->node),
                     *pod = cache_pod(cache_of(act), action->ns, action->node);

        if (!pod || pod->is_deleting || !mr_tree_get_bool(pod->state, "failed", false))
                return scale(act, 1, err);
        if (!pod_is_as_set(set, pod))
                return remove_pod(act);
        const char *why = mr_tree_get_string(pod->state, "message");
        return mr_fail(err, MR_TRANSIENT, NULL, "its pod %s does not start: %s", pod->name,
                       why ? why : "it has ended");
}

/* Patches only the differing keys, because others may have changed the rest meanwhile. */
static void add_tags(const Act *act, const char *key, MrTree *metadata) {
        const Object *pod = act_known(act);
        const MrTree *seen = pod ? mr_tree_get(mr_tree_get(pod->state, "object"), key) : NULL,
                     *wanted = mr_tree_get(action_of(act)->manifest->body, key);

        for (size_t i = 0; i < mr_tree_size(wanted); i++) {
                const char *name = mr_tree_key(wanted, i);
                if (!mr_tree_equal(mr_tree_at(wanted, i), mr_tree_get(seen, name)))
                        mr_tree_set(mr_tree_need_map(metadata, key), name,
                                    mr_tree_copy(mr_tree_at(wanted, i)));
        }
}

static MrTree *resize_patch(const Object *pod, MrTree *take_resources) {
        MrTree *patch = mr_tree_new_map(),
               *container = mr_tree_append(
                       mr_tree_need_list(mr_tree_need_map(patch, "spec"), "containers"),
                       mr_tree_new_map());

        mr_tree_set_string(container, "name", mr_tree_get_string(pod->state, "role"));
        mr_tree_set(container, "resources", take_resources);
        return patch;
}

static void on_pod_written(void *userdata, int r, const MrError *err, unsigned status _unused_,
                           MrTree *take_answer) {
        _cleanup_(mr_tree_freep) MrTree *answer = take_answer;
        Act *act = userdata;

        act->write = NULL;
        if (r >= 0)
                note_written(act, answer);
        act_done(act, r, err);
}

/* The tags include the fingerprint, which records new sizes. */
static int change_pod(Act *act) {
        const MrManifest *manifest = action_of(act)->manifest;

        set_target(act, "Pod", manifest->name);
        const Object *pod = act_known(act);
        if (!pod || pod->is_deleting)
                return 0;
        _cleanup_(mr_tree_freep) MrTree *wanted = sizes_resources(manifest->body),
                                        *has = sizes_resources(mr_tree_get(pod->state, "object")),
                                        *sizes = NULL, *tags = mr_tree_new_map();
        if (!mr_tree_equal(wanted, has))
                sizes = resize_patch(pod, TAKE(wanted));
        add_tags(act, "labels", mr_tree_need_map(tags, "metadata"));
        add_tags(act, "annotations", mr_tree_need_map(tags, "metadata"));
        act->write = pod_write(act->batch->platform, &(PodWriteArgs){.pod = pod,
                                                                     .sizes = sizes,
                                                                     .tags = tags,
                                                                     .done = on_pod_written,
                                                                     .userdata = act});
        return 1;
}

int act_begin(Act *act, MrError *err) {
        const MrManifest *manifest = action_of(act)->manifest;

        if (act->batch->trials && manifest)
                return drain_refusal_try(act);
        if (act->batch->trials) {
                set_target(act, "Pod", mr_pod_name(action_of(act)->node).text);
                return act_evict_if_admitted(act);
        }
        if (act_is_adoption(act))
                return act_adoption(act, err);
        if (act_is_transfer(act))
                return act_transfer(act);
        if (act_end_pod_first(act) > 0)
                return 1;
        switch (action_of(act)->verb) {
        case MR_VERB_CREATE:
                /* Only its set creates the pod of a node. */
                return manifest->node && mr_streq(manifest->kind, "Pod")
                               ? change_pod(act)
                               : write_object(act, NULL, err);
        case MR_VERB_UPDATE:
                return mr_streq(manifest->kind, "Pod") ? change_pod(act)
                                                       : write_object(act, NULL, err);
        case MR_VERB_REMOVE:
                return remove_object(act);
        case MR_VERB_START:
                return start(act, err);
        case MR_VERB_STOP:
                return scale(act, 0, err);
        case MR_VERB_RESTART:
                return restart_pod(act);
        default:
                return mr_fail(err, MR_BUG, NULL, "Kubernetes does not support this step");
        }
}
