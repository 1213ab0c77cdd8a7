/* Before a node that serves is stopped, a dry run asks whether its set may create the next pod.
 * Quotas, policies and webhooks check pods, so the server has accepted the set without them. */

#include <errno.h>
#include <string.h>

#include "act.h"
#include "quota.h"

#define TIMEOUT_SEC 30
/* A policy need not say whether it looked at the pod or at who asked. */
#define IF_ABOUT_CALLER                                                                            \
        "; if that policy only limits who creates pods, let it admit dry runs (request.dryRun), "  \
        "or delete the pod"

static bool says(const MrError *err, const char *words) {
        return err->message && strstr(err->message, words);
}

bool act_exceeds_quota(const MrError *err) {
        return says(err, "exceeded quota: ");
}

/* The words of a webhook and of a ValidatingAdmissionPolicy. */
bool act_is_denial(const char *message) {
        return strstr(message, "denied the request") || strstr(message, "denied request");
}

static void evict(Act *act) {
        if (act_evict(act) == 0)
                act_done(act, 0, NULL);
}

/* The controller of the set creates the real pod. So a refusal says nothing about that pod if it is
 * about the daemon's rights, about an account or about dry runs. */
static bool is_about_request(const MrError *err) {
        return says(err, "cannot create resource") || says(err, "system:serviceaccount:") ||
               says(err, "does not support dry run");
}

static void keep_running(Act *act, const char *why) {
        _cleanup_error_ MrError err = {};

        int r = mr_fail(&err, MR_TRANSIENT, NULL,
                        "it keeps running, because its next pod is not admitted: %s%s",
                        why ?: "the API server does not answer",
                        why && act_is_denial(why) ? IF_ABOUT_CALLER : "");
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

static void on_old_pod(void *userdata, int r, const MrError *err, unsigned status _unused_,
                       MrTree *take_answer) {
        Act *act = userdata;
        _cleanup_(mr_tree_freep) MrTree *pod = take_answer;

        act->request = NULL;
        if (r < 0)
                act_done(act, r, err);
        else if (quota_fits_in_place_of(act->refusal, pod))
                evict(act);
        else
                keep_running(act, act->refusal);
}

/* The server finds the name taken only after admission. */
static void on_tried(void *userdata, int r, const MrError *err, unsigned status,
                     MrTree *take_answer) {
        Act *act = userdata;

        mr_tree_free(take_answer);
        act->request = NULL;
        if (r >= 0 || (status == 409 && says(err, "already exists")) ||
            (status < 500 && is_about_request(err))) {
                evict(act);
        } else if (act_exceeds_quota(err)) {
                act->refusal = mr_strdup(err->message);
                act_send(act, "GET", "", NULL, NULL, on_old_pod);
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
                _cleanup_(mr_tree_freep) MrTree *pod = next_pod(act, set);
                _cleanup_free_ char *path = api_path(act->kind, action_of(act)->ns, NULL),
                                    *url = mr_strf("%s?dryRun=All", path);
                send_to(act, url, pod, on_tried);
        }
}

/* The cache has only our own fields of the set, and a webhook may have added some. */
int act_evict_if_admitted(Act *act) {
        _cleanup_free_ char *path = api_path(api_kind_of_manifest("StatefulSet"),
                                             action_of(act)->ns, action_of(act)->node);

        send_to(act, path, NULL, on_set);
        return 1;
}
