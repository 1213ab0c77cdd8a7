#include "pod-write.h"

#include "act.h"
#include "kubernetes/lower/ample.h"
#include "kubernetes/observe/state.h"
#include "pod-change.h"

#define TIMEOUT_SEC 30
#define CONTAINERS_TYPE "application/strategic-merge-patch+json"

typedef enum Stage {
        TRYING,
        WRITING,
        WAITING,       /* the server has refused a dry run */
        WRITING_ALONE, /* so at most one write is in this stage */
} Stage;

struct PodWrite {
        MrPlatform *platform;
        PodWrite *next;
        char *ns, *name, *uid;
        MrTree *sizes, *tags;
        MrTree *before; /* the whole pod */
        Stage stage;
        bool is_at_sizes; /* the request is about `sizes` */
        bool is_trial;
        Request *request;
        ClientDone done;
        void *userdata;
};

/* NULL if it is gone, or another has its name. */
static Object *pod_of(const PodWrite *write) {
        Object *pod = cache_find(&write->platform->cache, api_kind_of_manifest("Pod"), write->ns,
                                 write->name);

        return pod && mr_streq(pod->uid, write->uid) ? pod : NULL;
}

void pod_write_cancel(PodWrite *write) {
        if (!write)
                return;
        PodWrite **at = &write->platform->pod_writes;
        while (*at != write)
                at = &(*at)->next;
        *at = write->next;
        client_cancel(write->platform->client, write->request);
        mr_tree_free(write->sizes);
        mr_tree_free(write->tags);
        mr_tree_free(write->before);
        free(write->ns);
        free(write->name);
        free(write->uid);
        free(write);
}

static void finish(PodWrite *write, int r, const MrError *err, MrTree *take_answer) {
        ClientDone done = write->done;
        void *userdata = write->userdata;

        pod_write_cancel(write);
        done(userdata, r, err ?: &(MrError){}, 0, take_answer);
}

static void request(PodWrite *write, const char *query, const MrTree *patch, ClientDone done) {
        _cleanup_free_ char *path = api_path(api_kind_of_manifest("Pod"), write->ns, write->name),
                            *url = mr_strf("%s%s%s", path, write->is_at_sizes ? "/resize" : "",
                                           query);
        const char *type = write->is_at_sizes ? CONTAINERS_TYPE : MERGE_TYPE;

        write->request = client_request(write->platform->client,
                                        &(RequestArgs){.method = patch ? "PATCH" : "GET",
                                                       .path = url,
                                                       .type = patch ? type : NULL,
                                                       .content = patch,
                                                       .timeout_sec = TIMEOUT_SEC,
                                                       .done = done,
                                                       .userdata = write});
}

static const MrTree *patch_of(const PodWrite *write) {
        return write->is_at_sizes ? write->sizes : write->tags;
}

/* The node then restarts for its new sizes. */
static void refuse_sizes(const PodWrite *write) {
        Object *pod = pod_of(write);

        if (!pod)
                return;
        pod->is_refused = true;
        cache_touch(&write->platform->cache, pod);
}

/* A dropped write has no step and no condition, so only the log tells of it. */
static void mark(const PodWrite *write, const Object *pod, const MrTree *patch, const char *why) {
        MrPlatform *platform = write->platform;
        _cleanup_error_ MrError warning = {};

        if (why && !pod->unwritable && platform->warned) {
                (void) mr_fail(&warning, MR_TRANSIENT, NULL,
                               "the pod %s/%s is not changed in place: %s", pod->ns, pod->name,
                               why);
                platform->warned(platform->userdata, &warning);
        }
        pod_mark(&platform->cache, pod, patch, why);
}

/* Whether the server has refused the label of safe drains, which the pod can do without. */
static bool goes_without(const PodWrite *write, unsigned status, const MrError *err) {
        return !write->is_at_sizes && pod_of(write) &&
               drain_refusal_note(&write->platform->cache, api_kind_of_manifest("Pod"), write->ns,
                                  write->name, write->tags, status, err);
}

/* --- the write */

/* The next set of the pod's cluster, or NULL. */
static const Object *next_set(const Cache *cache, const Object *pod, size_t *i) {
        CacheRange sets = cache_range(cache, api_kind_of_manifest("StatefulSet"), pod->ns, "");

        while (*i < sets.n)
                if (mr_streq(sets.items[(*i)++]->instance, object_cluster(cache, pod)))
                        return sets.items[*i - 1];
        return NULL;
}

static void spare_others(const PodWrite *write, const MrTree *answer) {
        const Cache *cache = &write->platform->cache;
        _cleanup_free_ char *why = pod_change_beyond(write->before, patch_of(write), answer);
        const Object *pod = pod_of(write), *set;

        for (size_t i = 0; why && pod && (set = next_set(cache, pod, &i));) {
                const Object *other = cache_pod(cache, set->ns, set->name);
                if (other && other != pod)
                        mark(write, other, NULL,
                             "admission has changed the containers of another pod, and allows "
                             "no dry run");
        }
}

/* A quota would refuse the next pod too, so no restart follows from it. But the next pod has no
 * ample limit. */
static void fail_write(PodWrite *write, int r, const MrError *err, unsigned status) {
        const Object *pod = pod_of(write);
        const MrTree *asked =
                write->sizes ? mr_tree_find(write->sizes, "spec.containers[0].resources", false)
                             : NULL;

        if (write->is_at_sizes && act_is_refusal(status) &&
            (!act_exceeds_quota(err) || sizes_are_ample(asked)))
                refuse_sizes(write);
        /* So it is for a change of a field that is immutable. */
        if (!write->is_at_sizes && status == 422 && pod) {
                mark(write, pod, write->tags, err->message);
                return finish(write, POD_UNWRITTEN, NULL, NULL);
        }
        if (goes_without(write, status, err))
                return finish(write, POD_UNWRITTEN, NULL, NULL);
        finish(write, r, err, NULL);
}

/* A write has succeeded, so a restart may help again if a later one does not. */
static void note_written(MrPlatform *platform, const Object *pod) {
        const char *node = mr_tree_get_string(pod->state, "set");
        Object *set = node ? cache_find(&platform->cache, api_kind_of_manifest("StatefulSet"),
                                        pod->ns, node)
                           : NULL;

        if (!set)
                return;
        free(TAKE(set->first_unwritable));
        if (mr_tree_get(set->state, "unwritable"))
                kubernetes_answer(platform, "StatefulSet", set->ns, node, UNWRITABLE_ANNOTATION);
}

static void take_turns(MrPlatform *platform);
static void send_patch(PodWrite *write);

static void on_written(void *userdata, int r, const MrError *err, unsigned status,
                       MrTree *take_answer) {
        _cleanup_(mr_tree_freep) MrTree *answer = take_answer;
        PodWrite *write = userdata;
        MrPlatform *platform = write->platform;

        write->request = NULL;
        if (r >= 0 && write->stage == WRITING_ALONE)
                spare_others(write, answer);
        if (r >= 0 && write->is_at_sizes) {
                mr_tree_free(write->before);
                write->before = TAKE(answer);
                write->is_at_sizes = false;
                return send_patch(write);
        }
        if (r >= 0 && pod_of(write))
                note_written(platform, pod_of(write));
        if (r >= 0)
                finish(write, 0, NULL, TAKE(answer));
        else
                fail_write(write, r, err, status);
        take_turns(platform);
}

static void send_patch(PodWrite *write) {
        request(write, "?fieldManager=" MANAGER, patch_of(write), on_written);
}

static void begin_writing(PodWrite *write, Stage stage) {
        write->stage = stage;
        write->is_at_sizes = write->sizes;
        send_patch(write);
}

/* --- without dry runs */

static bool serves(const Object *pod) {
        return pod && !pod->is_deleting && mr_tree_get_bool(pod->state, "serves", false);
}

/* Another node of the cluster that should serve and does not, or NULL. */
static const char *missing_node(const Cache *cache, const Object *pod) {
        const Object *set;

        for (size_t i = 0; serves(pod) && (set = next_set(cache, pod, &i));)
                if (mr_tree_get_int(set->state, "replicas", 1) > 0 &&
                    !serves(cache_pod(cache, set->ns, set->name)))
                        return set->name;
        return NULL;
}

/* The planner says when a resize may come: it may be what the missing node needs. */
static void take_turn(PodWrite *write) {
        const Object *pod = pod_of(write);
        _cleanup_error_ MrError err = {};

        if (!pod || pod->unwritable)
                return finish(write, POD_UNWRITTEN, NULL, NULL);
        const char *missing = write->sizes ? NULL : missing_node(&write->platform->cache, pod);
        if (!missing)
                return begin_writing(write, WRITING_ALONE);
        int r = mr_fail(&err, MR_TRANSIENT, NULL,
                        "it is written when %s runs again, because the API server refuses a dry "
                        "run",
                        missing);
        finish(write, r, &err, NULL);
}

static void take_turns(MrPlatform *platform) {
        for (;;) {
                PodWrite *oldest = NULL;
                for (PodWrite *write = platform->pod_writes; write; write = write->next) {
                        if (write->stage == WRITING_ALONE)
                                return;
                        if (write->stage == WAITING)
                                oldest = write;
                }
                if (!oldest)
                        return;
                take_turn(oldest);
        }
}

/* --- the dry run */

/* Fails if the patch would change more than it asks. */
static int judge(const PodWrite *write, const MrTree *tried, MrError *err) {
        _cleanup_free_ char *why = pod_change_beyond(write->before, patch_of(write), tried);

        if (why && cache_version_of(tried) != cache_version_of(write->before))
                return mr_fail(err, MR_CONFLICT, NULL, "another client has just changed it");
        if (why && write->is_at_sizes) {
                refuse_sizes(write);
                return mr_fail(err, MR_TRANSIENT, NULL, "it restarts for its new sizes, because %s",
                               why);
        }
        if (!write->is_at_sizes && pod_of(write))
                mark(write, pod_of(write), write->tags, why);
        return why ? POD_UNWRITTEN : 0;
}

static void try_patch(PodWrite *write);

/* Both patches are tried before either is written: a pod must not get sizes that its fingerprint
 * cannot record. */
static void on_tried(void *userdata, int r, const MrError *err, unsigned status,
                     MrTree *take_answer) {
        _cleanup_(mr_tree_freep) MrTree *tried = take_answer;
        _cleanup_error_ MrError why = {};
        PodWrite *write = userdata;

        write->request = NULL;
        if (!write->is_trial && goes_without(write, status, err))
                return finish(write, POD_UNWRITTEN, NULL, NULL);
        if (act_is_refusal(status) && !write->is_trial) {
                write->stage = WAITING;
                return take_turns(write->platform);
        }
        if (r < 0)
                return finish(write, r, err, NULL);
        r = judge(write, tried, &why);
        if (r < 0 || write->is_trial)
                return finish(write, r, &why, NULL);
        if (!write->sizes || write->is_at_sizes)
                return begin_writing(write, WRITING);
        write->is_at_sizes = true;
        try_patch(write);
}

static void try_patch(PodWrite *write) {
        request(write, "?dryRun=All&fieldManager=" MANAGER, patch_of(write), on_tried);
}

/* The cache does not have the containers. */
static void on_read(void *userdata, int r, const MrError *err, unsigned status _unused_,
                    MrTree *take_answer) {
        PodWrite *write = userdata;

        write->request = NULL;
        write->before = take_answer;
        if (r < 0)
                return finish(write, r, err, NULL);
        if (mr_streq(mr_tree_get_string(mr_tree_get(write->before, "metadata"), "uid"), write->uid))
                return try_patch(write);
        cache_put(&write->platform->cache, api_kind_of_manifest("Pod"), write->before);
        finish(write, POD_UNWRITTEN, NULL, NULL);
}

PodWrite *pod_write(MrPlatform *platform, const PodWriteArgs *args) {
        PodWrite *write = mr_new(PodWrite, 1);

        *write = (PodWrite){.platform = platform,
                            .next = platform->pod_writes,
                            .ns = mr_strdup(args->pod->ns),
                            .name = mr_strdup(args->pod->name),
                            .uid = mr_strdup(args->pod->uid),
                            .sizes = args->sizes ? mr_tree_copy(args->sizes) : NULL,
                            .tags = mr_tree_copy(args->tags),
                            .is_trial = args->is_trial,
                            .done = args->done,
                            .userdata = args->userdata};
        platform->pod_writes = write;
        request(write, "", NULL, on_read);
        return write;
}
