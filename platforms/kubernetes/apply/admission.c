/* Before a node that serves is stopped, a dry run asks whether its set may create the next pod.
 * Quotas, policies and webhooks check pods, so the server has accepted the set without them.
 *
 * In a batch of successors.c, the node keeps running in any case.
 *
 * Act.trial has the pods "next" and "old", and the "refusal" of the dry run. */

#include <errno.h>
#include <string.h>

#include "act.h"
#include "kubernetes/observe/room.h"
#include "quota.h"

#define TIMEOUT_SEC 30
/* A policy need not say whether it looked at the pod or at who asked. */
#define IF_ABOUT_CALLER                                                                            \
        "; if that policy only limits who creates pods, let it admit dry runs (request.dryRun)"

static bool says(const MrError *err, const char *words) {
        return err->message && strstr(err->message, words);
}

bool act_exceeds_quota(const MrError *err) {
        return says(err, QUOTA_REFUSAL);
}

/* The words of a webhook and of a ValidatingAdmissionPolicy. */
bool act_is_denial(const char *message) {
        return strstr(message, "denied the request") || strstr(message, "denied request");
}

static void evict(Act *act) {
        if (act->batch->trials)
                successors_note(act, NULL);
        if (act->batch->trials || act_evict(act) == 0)
                act_done(act, 0, NULL);
}

/* The controller of the set creates the real pod. So a refusal says nothing about that pod if it is
 * about the daemon's rights, about an account or about dry runs. */
static bool is_about_request(const MrError *err) {
        return says(err, "cannot create resource") || says(err, "system:serviceaccount:") ||
               says(err, "does not support dry run");
}

static const char *advice_for(const Act *act, const char *why) {
        if (act_is_denial(why))
                return IF_ABOUT_CALLER;
        /* Only quotas are judged in stages. */
        return act->stage > 0 || strstr(why, QUOTA_REFUSAL) ? IF_OF_QUOTA : "";
}

static void keep_running(Act *act, const char *why) {
        _cleanup_error_ MrError err = {};
        _cleanup_free_ char *text =
                mr_strf("its next pod is not admitted: %s%s",
                        why ?: "the API server does not answer", advice_for(act, why ?: ""));

        if (act->batch->trials) {
                successors_note(act, text);
                return act_done(act, 0, NULL);
        }
        int r = mr_fail(&err, MR_TRANSIENT, NULL, "it keeps running, because %s", text);
        act_done(act, r, &err);
}

static void send_to(Act *act, const char *url, const MrTree *content, ClientDone done) {
        act->request = client_request(act->batch->platform->client,
                                      &(RequestArgs){.method = content ? "POST" : "GET",
                                                     .path = url,
                                                     .content = content,
                                                     .timeout_sec = TIMEOUT_SEC,
                                                     .done = done,
                                                     .userdata = act});
}

/* --- quotas. The dry run counts both pods, and the server names only one quota. */

static const ApiKind quota_kinds[] = {
        {.kind = "ResourceQuota", .group = "/api/v1", .plural = "resourcequotas"},
        {.kind = "AppliedClusterResourceQuota",
         .group = "/apis/quota.openshift.io/v1",
         .plural = "appliedclusterresourcequotas"},
};

static void judge_quotas(Act *act);

/* The right to read quotas is optional, and only OpenShift has the second kind. */
static void on_quotas(void *userdata, int r, const MrError *err, unsigned status,
                      MrTree *take_answer) {
        Act *act = userdata;
        _cleanup_(mr_tree_freep) MrTree *list = take_answer;
        _cleanup_free_ char *why =
                quota_objection(mr_tree_get(list, "items"), mr_tree_get(act->trial, "next"),
                                mr_tree_get(act->trial, "old"));

        act->request = NULL;
        act->stage++;
        if (r < 0 && status != 403 && status != 404)
                act_done(act, r, err);
        else if (why)
                keep_running(act, why);
        else
                judge_quotas(act);
}

static void judge_quotas(Act *act) {
        if (act->stage >= MR_ELEMENTS(quota_kinds))
                return evict(act);
        _cleanup_free_ char *path = api_path(&quota_kinds[act->stage], action_of(act)->ns, NULL);
        send_to(act, path, NULL, on_quotas);
}

static void on_old_pod(void *userdata, int r, const MrError *err, unsigned status _unused_,
                       MrTree *take_answer) {
        Act *act = userdata;
        const MrTree *pod = mr_tree_set(act->trial, "old", take_answer);
        const char *refusal = mr_tree_get_string(act->trial, "refusal");

        act->request = NULL;
        if (r < 0)
                act_done(act, r, err);
        else if (quota_fits_in_place_of(refusal, pod))
                judge_quotas(act);
        else
                keep_running(act, refusal);
}

/* --- the dry run */

/* The server finds the name taken only after admission. */
static bool is_admitted(int r, const MrError *err, unsigned status) {
        return r >= 0 || (status == 409 && says(err, "already exists"));
}

/* Quotas come last in admission. The next pass takes the pin off the set, and tries again. If the
 * user has named the SCC, it stays, and so does the refusal. */
static void on_tried_unpinned(void *userdata, int r, const MrError *err, unsigned status,
                              MrTree *take_answer) {
        Act *act = userdata;
        Object *pod = act_known(act);

        mr_tree_free(take_answer);
        act->request = NULL;
        if (!pod || (!is_admitted(r, err, status) && !act_exceeds_quota(err)))
                return keep_running(act, mr_tree_get_string(act->trial, "refusal"));
        pod->is_unpinned = true;
        cache_touch(&act->batch->platform->cache, pod);
        act_done(act, -EINPROGRESS, &(MrError){});
}

static void try_next(Act *act, ClientDone done) {
        _cleanup_free_ char *path = api_path(act->kind, action_of(act)->ns, NULL),
                            *url = mr_strf("%s?dryRun=All", path);

        send_to(act, url, mr_tree_get(act->trial, "next"), done);
}

static void on_tried(void *userdata, int r, const MrError *err, unsigned status,
                     MrTree *take_answer) {
        Act *act = userdata;
        const Object *pod = act_known(act);
        MrTree *annotations = mr_tree_find(act->trial, "next.metadata.annotations", false);

        mr_tree_free(take_answer);
        act->request = NULL;
        if (is_admitted(r, err, status))
                return evict(act);
        /* A server that is busy or out of reach says nothing about the pod. */
        if (act->batch->trials && status != 400 && status != 403 && status != 422 &&
            !says(err, "webhook"))
                return act_done(act, r, err);
        mr_tree_set_string(act->trial, "refusal", err->message);
        if (act_exceeds_quota(err) || (status < 500 && is_about_request(err))) {
                act_send(act, "GET", "", NULL, NULL, on_old_pod);
        } else if (status >= 400 && status < 500 && pod && !pod->is_unpinned &&
                   mr_tree_get(annotations, REQUIRED_SCC_ANNOTATION)) {
                mr_tree_remove(annotations, REQUIRED_SCC_ANNOTATION);
                try_next(act, on_tried_unpinned);
        } else
                keep_running(act, err->message);
}

static MrTree *next_pod(const Act *act, const MrTree *set) {
        MrTree *pod = mr_tree_copy(mr_tree_find(set, "spec.template", false)),
               *metadata = mr_tree_need_map(pod, "metadata"),
               *owner = mr_tree_append(mr_tree_need_list(metadata, "ownerReferences"),
                                       mr_tree_new_map());

        mr_tree_set_string(pod, "apiVersion", "v1");
        mr_tree_set_string(pod, "kind", "Pod");
        mr_tree_set_string(metadata, "name", act->name);
        mr_tree_set_string(owner, "apiVersion", "apps/v1");
        mr_tree_set_string(owner, "kind", "StatefulSet");
        object_copy(owner, mr_tree_get(set, "metadata"), "name");
        object_copy(owner, mr_tree_get(set, "metadata"), "uid");
        mr_tree_set_bool(owner, "controller", true);
        return pod;
}

static void on_set(void *userdata, int r, const MrError *err, unsigned status _unused_,
                   MrTree *take_answer) {
        Act *act = userdata;
        _cleanup_(mr_tree_freep) MrTree *set = take_answer;

        act->request = NULL;
        if (r < 0 && r != -ENOENT) {
                act_done(act, r, err);
        } else if (mr_tree_type(mr_tree_find(set, "spec.template", false)) != MR_TREE_MAP) {
                evict(act);
        } else {
                act->trial = mr_tree_new_map();
                mr_tree_set(act->trial, "next", next_pod(act, set));
                try_next(act, on_tried);
        }
}

/* The cache has only our own fields of the set, and a webhook may have added some. */
int act_evict_if_admitted(Act *act) {
        _cleanup_free_ char *path = api_path(api_kind_of_manifest("StatefulSet"),
                                             action_of(act)->ns, action_of(act)->node);

        send_to(act, path, NULL, on_set);
        return 1;
}
