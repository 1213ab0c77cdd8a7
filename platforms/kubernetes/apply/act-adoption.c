/* The steps of an adoption that change foreign objects; see lower/adoption.h. A move takes several
 * requests, and checks the inventory again before each. */

#include <errno.h>
#include <string.h>

#include "act.h"
#include "annotation.h"
#include "kubernetes/foreign/mark.h"
#include "kubernetes/foreign/shown.h"
#include "kubernetes/lower/adoption.h"

#define QUERY "?fieldManager=" MANAGER

/* The requests of MR_NODE_TAKE. Every other step has one. */
enum { ASK_BUDGET, SAVE_ENTRY, DROP_ENTRY, EVICT };

typedef struct Move {
        Act *act;
        const MrManifest *manifest;
        Inventory *inventory;
        Watched *cluster;
} Move;

static Move move_of(Act *act) {
        const MrManifest *manifest = act->batch->actions[act->at].manifest;

        return (Move){act, manifest, shown_inventory(act->batch->platform, manifest->owner),
                      shown_cluster(act->batch->platform, manifest->owner)};
}

static bool is_move(const MrManifest *manifest, MrNodeMove move) {
        return mr_streq(manifest->kind, MR_FOREIGN_NODE) &&
               mr_tree_get_int(manifest->body, MR_TRANSFER_KEY, -1) == move;
}

static void go_on(Act *act, int r, const MrError *err) {
        _cleanup_error_ MrError why = {};

        act->request = NULL;
        if (r < 0 || !is_move(move_of(act).manifest, MR_NODE_TAKE) || act->stage++ == EVICT)
                return act_done(act, r, err);
        r = act_adoption(act, &why);
        if (r <= 0)
                act_done(act, r, &why);
}

static void on_written(void *userdata, int r, const MrError *err, unsigned status,
                       MrTree *take_answer) {
        _cleanup_(mr_tree_freep) MrTree *answer = take_answer;
        Move move = move_of(userdata);
        const char *kind = mr_tree_get_string(answer, "kind");
        _cleanup_error_ MrError why = {};

        /* That is the answer to a failed test, too. */
        if (status == 422)
                return go_on(move.act, mr_fail(&why, MR_TRANSIENT, NULL, "%s", err->message), &why);
        if (r >= 0 && move.cluster && mr_streq(kind, move.cluster->of->kind->name))
                follow_take(move.cluster, answer);
        else if (r >= 0 && move.inventory)
                inventory_note(move.inventory, kind, move.act->name, answer);
        go_on(move.act, r, err);
}

static void on_removed(void *userdata, int r, const MrError *err, unsigned status _unused_,
                       MrTree *take_answer) {
        Move move = move_of(userdata);

        mr_tree_free(take_answer);
        r = r == -ENOENT ? 0 : r;
        if (r >= 0 && move.inventory)
                inventory_note(move.inventory, move.manifest->kind, move.act->name, NULL);
        go_on(move.act, r, err);
}

static void aim(const Move *move, const char *kind, const char *name) {
        move->act->kind = inventory_kind(move->inventory, kind) ?: &move->cluster->of->api;
        free(move->act->name);
        move->act->name = mr_strdup(name);
}

static const char *uid_of(const MrTree *object) {
        return mr_tree_get_string(mr_tree_get(object, "metadata"), "uid");
}

/* The copy goes with the cluster. With managed-by, a plan would take it for an obsolete object. */
static int save(const Move *move, const char *kind, const char *key, MrTree *take_content) {
        _cleanup_free_ char *name = inventory_copy_name(move->inventory, move->manifest->name);
        _cleanup_(mr_tree_freep) MrTree *copy = mr_tree_new_map();
        MrTree *metadata = mr_tree_need_map(copy, "metadata"),
               *labels = mr_tree_need_map(metadata, "labels"),
               *annotations = mr_tree_need_map(metadata, "annotations");

        aim(move, kind, name);
        mr_tree_set_string(copy, "apiVersion", api_version(move->act->kind));
        mr_tree_set_string(copy, "kind", kind);
        mr_tree_set(copy, key, take_content);
        mr_tree_set_string(metadata, "name", name);
        mr_tree_set_string(labels, MR_FOREIGN_KIND_LABEL, move->cluster->of->kind->name);
        mr_tree_set_string(labels, MR_FOREIGN_CLUSTER_LABEL, move->cluster->name);
        mr_tree_set_string(annotations, RESOURCE_ANNOTATION, move->manifest->owner);
        mr_tree_set_string(annotations, MR_COPY_OF_ANNOTATION, move->manifest->name);
        watched_own(move->cluster, metadata);
        act_send(move->act, "PATCH", QUERY "&force=true", APPLY_TYPE, copy, on_written);
        return 1;
}

static int change_object(const Move *move) {
        const MrManifest *manifest = move->manifest;
        const MrTree *object =
                mr_tree_get(inventory_all(move->inventory, manifest->kind), manifest->name);
        MrVerb verb = move->act->batch->actions[move->act->at].verb;

        aim(move, manifest->kind, manifest->name);
        if (verb == MR_VERB_UPDATE) {
                const MrTree *patch = mr_tree_get(manifest->body, ADOPTION_KEY);
                act_send(move->act, "PATCH", mr_tree_get(patch, "status") ? "/status" QUERY : QUERY,
                         MERGE_TYPE, patch, on_written);
                return 1;
        }
        if (!object)
                return 0;
        if (verb == MR_VERB_CREATE)
                return save(move, manifest->kind, "spec",
                            mr_tree_copy(mr_tree_get(object, "spec")));
        _cleanup_(mr_tree_freep) MrTree *options = mark_removal(object).content;
        /* A set that has pods again must not take them with it. */
        if (mr_tree_size(mr_tree_find(object, "spec.pods", false)) > 0)
                mr_tree_set_string(options, "propagationPolicy", "Orphan");
        act_send(move->act, "DELETE", "", NULL, options, on_removed);
        return 1;
}

/* --- nodes */

/* Gives the set these pods, unless its spec has changed meanwhile. */
static int set_pods(const Move *move, const MrTree *set, MrTree *take_pods) {
        _cleanup_(mr_tree_freep) MrTree *patch = mr_tree_new_list();

        patch_add(patch, "test", "/metadata/generation",
                  mr_tree_copy(mr_tree_find(set, "metadata.generation", false)));
        patch_add(patch, "add", "/spec/pods", take_pods);
        if (mr_tree_find(set, "spec.selector.matchLabels." PROBE_LABEL, false))
                patch_add(patch, "remove", "/spec/selector/matchLabels/" PROBE_LABEL, NULL);
        aim(move, MR_FOREIGN_SET_KIND, foreign_name(set));
        act_send(move->act, "PATCH", QUERY, PATCH_TYPE, patch, on_written);
        return 1;
}

static int save_entry(const Move *move, ForeignNode node) {
        MrTree *data = mr_tree_new_map();
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(node.entry, 0, &text);
        mr_tree_set_string(data, SAVED_POD_KEY, mr_buf_text(&text));
        mr_tree_set_string(data, SAVED_SET_KEY, foreign_name(node.set));
        return save(move, "ConfigMap", "data", data);
}

/* The watch reports the end of the pod. */
static void on_deleted(void *userdata, int r, const MrError *err, unsigned status _unused_,
                       MrTree *take_answer) {
        mr_tree_free(take_answer);
        go_on(userdata, r == -ENOENT ? 0 : r, err);
}

static void on_evicted(void *userdata, int r, const MrError *err, unsigned status,
                       MrTree *take_answer) {
        Move move = move_of(userdata);
        const MrTree *pod =
                move.inventory ? inventory_node(move.inventory, move.manifest->name).pod : NULL;
        _cleanup_error_ MrError why = {};

        mr_tree_free(take_answer);
        r = act_judge_eviction(move.act,
                               pod ? inventory_refusals(move.inventory, uid_of(pod)) : NULL, r, err,
                               status, &why);
        if (r <= 0 || !pod || move.act->stage == ASK_BUDGET)
                return go_on(move.act, r < 0 ? r : 0, &why);
        _cleanup_(mr_tree_freep) MrTree *options = mark_removal(pod).content;
        act_send(move.act, "DELETE", "", NULL, options, on_deleted);
}

/* The set's controller deletes a pod that it no longer lists, without regard to budgets. So a dry
 * run asks them first. A budget that allows no eviction at all leaves the stop to the operator. */
static int take(const Move *move, ForeignNode node, MrError *err) {
        Act *act = move->act;
        bool may_evict = node.pod && !mr_tree_find(node.pod, "metadata.deletionTimestamp", false) &&
                         !budget_forbids_all(&act->batch->platform->cache, move->cluster->ns,
                                             move->cluster->name,
                                             mr_tree_find(node.pod, "metadata.labels", false));

        if ((mr_tree_size(inventory_all(move->inventory, MR_FOREIGN_SET_KIND)) > 0 &&
             !watched_is_quiet(move->cluster)) ||
            (node.set && !foreign_is_narrow(node.set)))
                return mr_fail(err, MR_CONFLICT, NULL, MR_FOREIGN_OPERATOR " is not paused");
        if (!node.entry)
                act->stage = EVICT;
        if (act->stage == ASK_BUDGET && !may_evict)
                act->stage = SAVE_ENTRY;
        if (act->stage == SAVE_ENTRY)
                return save_entry(move, node);
        if (act->stage == DROP_ENTRY) {
                MrTree *pods = mr_tree_copy(mr_tree_find(node.set, "spec.pods", false));
                mr_tree_remove_at(pods, node.index);
                return set_pods(move, node.set, pods);
        }
        if (!may_evict)
                return 0;
        aim(move, "Pod", move->manifest->name);
        act_send_eviction(act, uid_of(node.pod), act->stage == ASK_BUDGET, on_evicted);
        return 1;
}

static int give_back(const Move *move, ForeignNode node, MrError *err) {
        const Cache *cache = &move->act->batch->platform->cache;
        const MrManifest *manifest = move->manifest;
        const MrTree *set = mr_tree_get(inventory_all(move->inventory, MR_FOREIGN_SET_KIND),
                                        mr_tree_get_string(node.saved, SAVED_SET_KEY) ?: ""),
                     *listed = mr_tree_find(set, "spec.pods", false);
        _cleanup_(mr_tree_freep) MrTree *entry =
                mr_json_parse(mr_tree_get_string(node.saved, SAVED_POD_KEY));

        if (node.entry)
                return 0;
        if (cache_set(cache, manifest->ns, manifest->name) ||
            cache_pod(cache, manifest->ns, manifest->name))
                return mr_fail(err, MR_CONFLICT, NULL, "millrace's pod has not ended yet");
        if (!set || !mr_streq(foreign_name(entry), manifest->name))
                return mr_fail(err, MR_CONFLICT, NULL,
                               "its " MR_FOREIGN_SET_KIND " or its saved pod is gone");
        MrTree *pods =
                mr_tree_type(listed) == MR_TREE_LIST ? mr_tree_copy(listed) : mr_tree_new_list();
        mr_tree_append(pods, TAKE(entry));
        return set_pods(move, set, pods);
}

bool act_is_adoption(const Act *act) {
        const MrManifest *manifest = act->batch->actions[act->at].manifest;

        return manifest &&
               (mr_streq(manifest->kind, MR_FOREIGN_NODE) ||
                (manifest->is_of_procedure && mr_tree_get(manifest->body, ADOPTION_KEY)));
}

int act_adoption(Act *act, MrError *err) {
        Move move = move_of(act);

        if (is_move(move.manifest, MR_NODE_WITHDRAW)) {
                act->kind = api_kind_of_manifest("StatefulSet");
                act->name = mr_strdup(move.manifest->name);
                return act_remove(act);
        }
        if (!move.cluster || !move.inventory || inventory_state(move.inventory, NULL) <= 0)
                return mr_fail(err, MR_TRANSIENT, NULL, BEING_READ);
        if (!mr_streq(move.manifest->kind, MR_FOREIGN_NODE))
                return change_object(&move);
        ForeignNode node = inventory_node(move.inventory, move.manifest->name);
        return is_move(move.manifest, MR_NODE_TAKE) ? take(&move, node, err)
                                                    : give_back(&move, node, err);
}
