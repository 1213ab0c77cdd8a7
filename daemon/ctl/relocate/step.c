/* What `millctl relocate` asks of one daemon. */

#include "ctl/follower.h"
#include "ctl/relocate/relocate.h"
#include "kafka/trees.h"
#include "sdk/alloc.h"
#include "sdk/foreign.h"
#include "sdk/relocation.h"
#include "sdk/str.h"

static const MrTree *stored_relocation(const Follower *kafka) {
        return mr_tree_find(kafka->tree, "status." MR_RELOCATION_KEY, false);
}

static int list_kind(const Follower *kafka, const char *name, MrTree *answer, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *list = NULL;
        const MrKind *kind;

        int r = ctl_kind(kafka->ctl, name, &kind, err);
        if (r < 0)
                return r;
        _cleanup_free_ char *target = api_target(kind, api_namespace(kafka->ctl), NULL);
        r = api_get(kafka->ctl, target, &list, err);
        TREE_EACH_IN (item, list, "items") {
                const MrTree *metadata = mr_tree_get(item, "metadata");
                _cleanup_free_ char *key =
                        mr_strf("%s %s", name, mr_tree_get_string(metadata, "name") ?: "");
                if (mr_streq(mr_tree_get_string(mr_tree_get(metadata, "labels"),
                                                MR_FOREIGN_CLUSTER_LABEL),
                             kafka->name))
                        mr_tree_set_bool(mr_tree_need_map(answer, "tenants"), key, true);
        }
        return r;
}

static int list_tenants(const Follower *kafka, MrTree *answer, MrError *err) {
        int r = list_kind(kafka, "KafkaUser", answer, err);

        return r < 0 ? r : list_kind(kafka, "KafkaTopic", answer, err);
}

static int check(const Follower *kafka, const char *target, MrTree *answer, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map();
        _cleanup_reply_ ApiReply reply = {};
        MrTree *item = mr_tree_append(mr_tree_need_list(body, "items"), mr_tree_copy(kafka->tree));

        mr_tree_remove(item, "status");
        mr_tree_remove(mr_tree_need_map(item, "metadata"), "resourceVersion");
        patch_annotate(item, MR_HAND_OVER_ANNOTATION, target);
        int r = api_preview(kafka->ctl, body, &reply, err);
        TREE_EACH_IN (preview, reply.body, "items") {
                if (!mr_starts_with(mr_tree_get_string(preview, "resource") ?: "", "Kafka/"))
                        continue;
                if (mr_tree_get_string(preview, "error"))
                        return mr_fail(err, MR_INVALID, NULL, "%s",
                                       mr_tree_get_string(preview, "error"));
                mr_tree_set(answer, MR_RELOCATION_KEY,
                            mr_tree_copy(mr_tree_get(preview, MR_RELOCATION_KEY)));
                break;
        }
        return r < 0 ? r : list_tenants(kafka, answer, err);
}

static int annotate(Follower *kafka, const char *target, MrError *err) {
        const char *ns = api_namespace(kafka->ctl);
        _cleanup_free_ char *path =
                api_own_target(ns, kafka->kind->plural, kafka->name, "describe");
        _cleanup_(mr_tree_freep) MrTree *description = NULL;

        int r = api_get(kafka->ctl, path, &description, err);
        if (r < 0)
                return r;
        if (!mr_streq(mr_tree_get_string(description, "source"), "platform"))
                return follower_patch(kafka, patch_annotate(NULL, MR_HAND_OVER_ANNOTATION, target),
                                      err);
        return mr_fail(err, MR_DENIED, NULL,
                       "the API server keeps %s. Run this, and then the same command again:\n"
                       "  kubectl annotate --overwrite -n %s %s %s " MR_HAND_OVER_ANNOTATION "=%s",
                       kafka->name, ns, kafka->kind->plural, kafka->name, target);
}

static int hand_over(Follower *kafka, const char *target, MrTree *answer, MrError *err) {
        const MrTree *relocation = stored_relocation(kafka);
        const char *phase = mr_tree_get_string(relocation, "phase") ?: "Checking";
        _cleanup_free_ char *path = api_own_target(api_namespace(kafka->ctl), kafka->kind->plural,
                                                   kafka->name, "hand-over");
        MrTree *secret = NULL;

        mr_tree_set(answer, MR_RELOCATION_KEY, mr_tree_copy(relocation));
        if (!mr_streq(follower_annotation(kafka, MR_HAND_OVER_ANNOTATION), target) &&
            mr_streq(phase, "Checking"))
                return annotate(kafka, target, err);
        if (!mr_streq(phase, "HandedOver"))
                return 0;
        int r = api_get(kafka->ctl, path, &secret, err);
        if (r >= 0)
                mr_tree_set(answer, "secret", secret);
        return r;
}

int relocate_step(Ctl *ctl, const MrTree *request, MrTree *answer, MrError *err) {
        const char *step = mr_tree_get_string(request, "step"),
                   *name = mr_tree_get_string(request, "name"),
                   *target = mr_tree_get_string(request, "target");
        const MrKind *kind;

        if (mr_streq(step, STEP_CONNECT)) {
                relocate_connect(mr_tree_get(request, "addresses"),
                                 mr_tree_get_bool(request, "mayRefuse", false), answer);
                return 0;
        }
        ctl->options.ns = mr_tree_get_string(request, "namespace");
        if (!name || !mr_is_object_name(name) || !mr_is_object_name(api_namespace(ctl)))
                return mr_fail(err, MR_INVALID, NULL, "the name or the namespace is not valid");
        int r = ctl_kind(ctl, "Kafka", &kind, err);
        if (r < 0)
                return r;
        _cleanup_(follower_done) Follower kafka = follower_make(ctl, kind, name, ctl->errors);
        r = follower_read(&kafka, err);
        if (r < 0)
                return r;
        if (target && mr_streq(step, STEP_CHECK))
                return check(&kafka, target, answer, err);
        if (target && mr_streq(step, STEP_HAND_OVER))
                return hand_over(&kafka, target, answer, err);
        mr_tree_set(answer, MR_RELOCATION_KEY, mr_tree_copy(stored_relocation(&kafka)));
        return list_tenants(&kafka, answer, err);
}
