/* The steps that move an object between the operators; see sdk/take-over.h. */

#include <errno.h>

#include "act.h"
#include "kubernetes/foreign/mark.h"
#include "kubernetes/foreign/shown.h"
#include "take-over.h"

#define QUERY "?fieldManager=" MANAGER

static const MrManifest *manifest_of(const Act *act) {
        return act->batch->actions[act->at].manifest;
}

static void read_object(Act *act);

static void end_take(Act *act, int r, const MrError *err) {
        const MrManifest *manifest = manifest_of(act);

        if (r < 0 && r != -ENOENT)
                return act_done(act, r, err);
        shown_note_taken(act->batch->platform, manifest->owner, manifest->kind, manifest->name);
        act_done(act, 0, NULL);
}

/* The core must have the Secrets before the operands plan, and the watch may be slower. */
static void on_taken(void *userdata, int r, const MrError *err, unsigned status,
                     MrTree *take_answer) {
        _cleanup_(mr_tree_freep) MrTree *answer = take_answer;
        Act *act = userdata;

        act->request = NULL;
        if (status == 409 && act->n_conflicts++ < CONFLICTS_MAX)
                return read_object(act);
        if (r >= 0 && act->batch->actions[act->at].verb != MR_VERB_REMOVE)
                cache_put(&act->batch->platform->cache, act->kind, answer);
        end_take(act, r, err);
}

static void on_read(void *userdata, int r, const MrError *err, unsigned status _unused_,
                    MrTree *take_answer) {
        _cleanup_(mr_tree_freep) MrTree *object = take_answer;
        Act *act = userdata;
        _cleanup_free_ char *owner =
                r < 0 ? NULL : mark_owner(act->kind, manifest_of(act)->ns, object);
        _cleanup_error_ MrError why = {};

        act->request = NULL;
        if (!owner)
                return end_take(act, r, err);
        if (!shown_may_be_taken(act->batch->platform, manifest_of(act)->owner))
                return act_done(act,
                                mr_fail(&why, MR_CONFLICT, NULL,
                                        "the cluster's pods or its request have changed meanwhile"),
                                &why);
        Mark mark = act->batch->actions[act->at].verb == MR_VERB_REMOVE
                            ? mark_removal(object)
                            : mark_request(act->batch->platform->follow, act->kind, object, owner);
        act_send(act, mark.method, QUERY, mark.type, mark.content, on_taken);
        mr_tree_free(mark.content);
}

static void read_object(Act *act) {
        act_send(act, "GET", "", NULL, NULL, on_read);
}

static Watched *resource_of(const Act *act) {
        const MrManifest *manifest = manifest_of(act);

        return follow_find(act->batch->platform->follow, manifest->kind, manifest->ns,
                           manifest->name);
}

static void on_tagged(void *userdata, int r, const MrError *err, unsigned status _unused_,
                      MrTree *take_answer) {
        _cleanup_(mr_tree_freep) MrTree *answer = take_answer;
        Act *act = userdata;

        act->request = NULL;
        if (r >= 0 && resource_of(act))
                follow_take(resource_of(act), answer);
        act_done(act, r, err);
}

static MrTree *tags_of(MrTree *patch, const char *map) {
        return mr_tree_need_map(mr_tree_need_map(patch, "metadata"), map);
}

static void on_read_for_return(void *userdata, int r, const MrError *err, unsigned status _unused_,
                               MrTree *take_answer) {
        _cleanup_(mr_tree_freep) MrTree *object = take_answer;
        Act *act = userdata;

        act->request = NULL;
        if (r < 0)
                return act_done(act, r, err);
        Mark mark = mark_return(act->batch->platform->follow, act->kind, object);
        act_send(act, mark.method, QUERY, mark.type, mark.content, on_tagged);
        mr_tree_free(mark.content);
}

static void set_reversible(Act *act, const char *uid) {
        _cleanup_(mr_tree_freep) MrTree *patch = mr_tree_new_map();

        mr_tree_set_string(tags_of(patch, "annotations"), MR_REVERSIBLE_ANNOTATION, uid);
        act_send(act, "PATCH", QUERY, MERGE_TYPE, patch, on_tagged);
}

bool act_is_transfer(const Act *act) {
        const MrManifest *manifest = manifest_of(act);

        return manifest && manifest->is_of_procedure &&
               mr_tree_get(manifest->body, MR_TRANSFER_KEY);
}

int act_transfer(Act *act) {
        const MrManifest *manifest = manifest_of(act);
        int64_t what = mr_tree_get_int(manifest->body, MR_TRANSFER_KEY, -1);
        const Watched *resource = resource_of(act);

        act->kind = resource ? &resource->of->api : api_kind_of_manifest(manifest->kind);
        act->name = mr_strdup(manifest->name);
        if (what == MR_TRANSFER_TAKE)
                read_object(act);
        else if (what == MR_TRANSFER_RETURN)
                act_send(act, "GET", "", NULL, NULL, on_read_for_return);
        else if (resource)
                set_reversible(act, resource->uid);
        return act->request != NULL;
}
