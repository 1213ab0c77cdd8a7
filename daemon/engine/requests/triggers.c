/* Triggers: annotations on platform objects that request an action. Restart and discard requests
 * are stored. A set's annotation is removed before the node starts again; a pod's goes with the
 * pod. One that asks for a discard stays as long as the data, so that its removal can withdraw it.
 * A certificate request becomes a placeholder Secret without values, next to the generated one,
 * until the certificate is reissued. */

#include "model/annotations.h"
#include "model/core-kinds.h"
#include "model/request-record.h"
#include "private.h"
#include "reconcile/secrets/secrets.h"

typedef struct Trigger {
        Requests *requests;
        MrAskTarget target;
        const char *kind, *ns, *name, *uid, *node;
        const MrTree *annotations;
} Trigger;

static Trigger trigger_at(Requests *requests, size_t i) {
        const MrTree *entry = mr_tree_at(observer_last(requests->observer)->asks, i);

        return (Trigger){
                .requests = requests,
                .target = (MrAskTarget) mr_tree_get_int(entry, "target", MR_ASK_NOTHING),
                .kind = mr_tree_get_string(entry, "kind"),
                .ns = mr_tree_get_string(entry, "ns"),
                .name = mr_tree_get_string(entry, "name"),
                .uid = mr_tree_get_string(entry, "uid"),
                .node = mr_tree_get_string(entry, "node"),
                .annotations = mr_tree_get(entry, "annotations"),
        };
}

static void answer(const Trigger *trigger, const char *annotation) {
        const Requests *requests = trigger->requests;

        requests->args->platform->platform->answer(observer_platform(requests->observer),
                                                   trigger->kind, trigger->ns, trigger->name,
                                                   annotation);
}

/* --- nodes */

/* Identifies a handled annotation. Its removal may be slow, or forbidden. */
static char *key_of(const Trigger *trigger, const char *annotation) {
        return mr_strf("%s %s %s", trigger->uid, annotation,
                       mr_tree_get_string(trigger->annotations, annotation));
}

static bool has_claim(const Requests *requests, const char *ns, const char *node,
                      bool (*matches)(MrClaimFact claim)) {
        const MrManifests *all = observer_last(requests->observer)->found;
        const MrManifest *found;

        for (size_t i = 0; all && (found = mr_manifests_at(all, i)); i++)
                if (mr_streq(found->ns, ns) && mr_streq(found->node, node) &&
                    matches(observer_claim(requests->observer, ns, found->name)))
                        return true;
        return false;
}

static bool has_data(const Requests *requests, const char *ns, const char *node) {
        return has_claim(requests, ns, node, mr_claim_has_data);
}

static bool has_held_data(MrClaimFact claim) {
        return claim.held_data.yes;
}

static bool is_discard_of_set(const Trigger *trigger, const char *annotation) {
        return trigger->target == MR_ASK_NODE && mr_streq(annotation, ANNOTATION_DISCARD);
}

/* Whether the node has a pending discard that came from the annotation. */
static bool is_pending(const Trigger *trigger) {
        _cleanup_free_ char *value = NULL;

        return store_record_get(trigger->requests->args->store, MR_RECORD_DISCARD, trigger->ns,
                                trigger->node, &value, NULL) >= 0 &&
               value && request_is_of_annotation(value, ANNOTATION_DISCARD);
}

/* No annotation renews a node, so this does if the node is down without its disk. */
int requests_start_empty(Requests *requests, const char *ns, const char *node, const char *reason,
                         MrError *err) {
        int r = requests_discard(requests, ns, node, reason, err);
        if (r < 0 || observer_node(requests->observer, ns, node).fact.state == MR_NODE_RUNNING)
                return r;
        r = records_has_data(requests->records, ns, node, true, err);
        if (r <= 0)
                return r;
        r = requests_store(requests, MR_RECORD_RENEW, ns, node, reason, err);
        if (r < 0 || has_claim(requests, ns, node, has_held_data))
                return r;
        /* With nothing to remove, the pod is not stopped. It starts by itself on its new claims, so
         * no start would end the discard, which would then apply to the new data. */
        return requests_end(requests, MR_RECORD_DISCARD, ns, node, err);
}

static void read_node_trigger(const Trigger *trigger, const char *annotation, MrTree *still) {
        _cleanup_error_ MrError err = {};

        if (!mr_tree_get(trigger->annotations, annotation) || !trigger->node)
                return;
        _cleanup_free_ char *key = key_of(trigger, annotation);
        /* It may have been withdrawn by a command, or recovered from the status. */
        const bool lasts = is_discard_of_set(trigger, annotation),
                   is_stored = lasts && is_pending(trigger);
        if (mr_tree_get(trigger->requests->seen_triggers, key) ||
            (is_stored && has_data(trigger->requests, trigger->ns, trigger->node))) {
                bool is_request =
                        lasts ? is_stored
                              : mr_tree_get_bool(trigger->requests->seen_triggers, key, false);
                mr_tree_set_bool(still, key, is_request);
                if (!is_request)
                        answer(trigger, annotation);
                return;
        }
        int r = mr_streq(annotation, ANNOTATION_ROLL)
                        ? requests_store(trigger->requests, MR_RECORD_RESTART, trigger->ns,
                                         trigger->node, FROZEN_ANNOTATION ANNOTATION_ROLL, &err)
                        : requests_start_empty(trigger->requests, trigger->ns, trigger->node,
                                               FROZEN_ANNOTATION ANNOTATION_DISCARD, &err);
        if (r < 0 && mr_error_kind(&err, r) != MR_INVALID)
                return;
        if (r < 0)
                log_warning(NULL, NULL, "The annotation %s of %s %s/%s has no effect: %s",
                            annotation, trigger->kind, trigger->ns, trigger->name, err.message);
        else
                log_notice(NULL, NULL, "The annotation %s of %s %s/%s was accepted.", annotation,
                           trigger->kind, trigger->ns, trigger->name);
        mr_tree_set_bool(still, key, r >= 0);
        if (r < 0)
                answer(trigger, annotation);
}

/* Notes an annotation whose removal withdraws its request. */
static void note_request(const Trigger *trigger, const char *annotation, MrTree *list) {
        if (!mr_tree_get(trigger->annotations, annotation) || !trigger->node ||
            (trigger->target != MR_ASK_PROCESS &&
             !(is_discard_of_set(trigger, annotation) && is_pending(trigger))))
                return;
        _cleanup_free_ char *key = mr_strf("%s %s", trigger->uid, annotation);
        MrTree *entry = mr_tree_append(list, mr_tree_new_map());
        mr_tree_set_string(entry, "key", key);
        mr_tree_set_string(entry, "annotation", annotation);
        mr_tree_set_string(entry, "ns", trigger->ns);
        mr_tree_set_string(entry, "node", trigger->node);
        mr_tree_set_string(entry, "pod", trigger->target == MR_ASK_PROCESS ? trigger->uid : NULL);
}

/* An annotation also vanishes with its pod, or from a set when the data is gone. That withdraws
 * nothing. */
static bool is_removed_by_user(const Requests *requests, const char *ns, const char *name,
                               const char *pod) {
        MrObservedNode node = observer_node(requests->observer, ns, name);

        return pod ? mr_streq(node.run, pod) && node.fact.state != MR_NODE_STOPPING
                   : has_data(requests, ns, name);
}

static void withdraw_removed(Requests *requests, MrTree *take_list) {
        MR_TREE_EACH (old, requests->withdrawable) {
                const char *ns = mr_tree_get_string(old, "ns"),
                           *name = mr_tree_get_string(old, "node");
                if (!mr_tree_element(take_list, "key", mr_tree_get_string(old, "key")) &&
                    is_removed_by_user(requests, ns, name, mr_tree_get_string(old, "pod")))
                        (void) requests_withdraw_annotation(
                                requests, mr_tree_get_string(old, "annotation"), ns, name, NULL);
        }
        mr_tree_free(requests->withdrawable);
        requests->withdrawable = take_list;
}

static bool answer_node(const Trigger *trigger, const char *annotation) {
        if (!mr_tree_get(trigger->annotations, annotation))
                return false;
        answer(trigger, annotation);
        return true;
}

bool requests_answer_nodes(Requests *requests, const MrTree *list) {
        bool is_done = true;

        for (size_t i = 0; i < mr_tree_size(observer_last(requests->observer)->asks); i++) {
                Trigger trigger = trigger_at(requests, i);
                if (trigger.target != MR_ASK_NODE || !mr_tree_element(list, "node", trigger.node))
                        continue;
                bool rolls = answer_node(&trigger, ANNOTATION_ROLL),
                     discards = !(is_pending(&trigger) &&
                                  has_data(requests, trigger.ns, trigger.node)) &&
                                answer_node(&trigger, ANNOTATION_DISCARD);
                is_done = is_done && !rolls && !discards;
        }
        return is_done;
}

/* --- certificates */

static bool is_done(const Trigger *trigger, const char *value) {
        _cleanup_(mr_tree_freep) MrTree *notes = NULL;
        _cleanup_free_ char *mark = mr_strf("%s %s", trigger->uid, value);

        if (store_secret_annotations(trigger->requests->args->store, trigger->ns, NULL, &notes,
                                     NULL) < 0)
                return false;
        return mr_streq(mr_tree_get_string(mr_tree_get(notes, trigger->name), DONE_ANNOTATION),
                        mark);
}

static void put_secret(const Trigger *trigger) {
        _cleanup_(mr_tree_freep) MrTree *secret = mr_tree_new_map();
        MrTree *metadata = mr_tree_need_map(secret, "metadata");

        mr_tree_set_string(secret, "apiVersion", "v1");
        mr_tree_set_string(secret, "kind", "Secret");
        mr_tree_set_string(metadata, "name", trigger->name);
        mr_tree_set_string(metadata, "namespace", trigger->ns);
        mr_tree_set_string(metadata, "uid", trigger->uid);
        mr_tree_set(metadata, "annotations", mr_tree_copy(trigger->annotations));
        (void) store_put_platform_resource(trigger->requests->args->store, secret, NULL, NULL);
}

static void read_secret_trigger(const Trigger *trigger) {
        for (size_t i = 0; i < mr_tree_size(trigger->annotations); i++)
                if (is_done(trigger, mr_tree_string(mr_tree_at(trigger->annotations, i))))
                        answer(trigger, mr_tree_key(trigger->annotations, i));
        put_secret(trigger);
}

static bool has_trigger(Requests *requests, const MrResource *secret) {
        for (size_t i = 0; i < mr_tree_size(observer_last(requests->observer)->asks); i++) {
                Trigger trigger = trigger_at(requests, i);
                if (trigger.target == MR_ASK_SECRET && mr_streq(trigger.ns, secret->ns) &&
                    mr_streq(trigger.name, secret->name))
                        return true;
        }
        return false;
}

static bool is_placeholder(Requests *requests, const Document *document) {
        const MrResource *resource = document ? &document->resource : NULL;
        _cleanup_resource_ StoreResource stored = {};

        if (!resource || !mr_streq(resource->kind->name, "Secret"))
                return false;
        const SecretData *data = resource->spec;
        return data->data.n + data->string_data.n == 0 &&
               store_get(requests->args->store, "Secret", resource->ns, resource->name, &stored,
                         NULL) >= 0 &&
               mr_streq(stored.source, STORE_SOURCE_PLATFORM);
}

/* Drops the placeholders of completed or withdrawn requests, so that the same request can trigger
 * again. */
static void forget_others(Requests *requests) {
        size_t first = tracked_list_place(cache_resources(requests->cache), SECRETS_BEGIN);

        for (size_t i = tracked_list_place(cache_resources(requests->cache), SECRETS_END);
             i-- > first;) {
                const Document *document = cache_resources(requests->cache)->items[i]->document;
                if (!is_placeholder(requests, document) ||
                    has_trigger(requests, &document->resource))
                        continue;
                _cleanup_free_ char *ns = mr_strdup(document->resource.ns),
                                    *name = mr_strdup(document->resource.name);
                (void) store_secret_annotate(requests->args->store, ns, name, DONE_ANNOTATION, NULL,
                                             NULL);
                (void) store_remove(requests->args->store, "Secret", ns, name, NULL);
        }
}

void requests_read_triggers(Requests *requests) {
        if (!requests->args->platform->platform->answer)
                return;
        MrTree *still = mr_tree_new_map(), *noted = mr_tree_new_list();
        for (size_t i = 0; i < mr_tree_size(observer_last(requests->observer)->asks); i++) {
                Trigger trigger = trigger_at(requests, i);
                if (trigger.target == MR_ASK_SECRET)
                        read_secret_trigger(&trigger);
                else if (trigger.target == MR_ASK_PROCESS || trigger.target == MR_ASK_NODE) {
                        read_node_trigger(&trigger, ANNOTATION_ROLL, still);
                        read_node_trigger(&trigger, ANNOTATION_DISCARD, still);
                        note_request(&trigger, ANNOTATION_ROLL, noted);
                        note_request(&trigger, ANNOTATION_DISCARD, noted);
                }
        }
        mr_tree_free(requests->seen_triggers);
        requests->seen_triggers = still;
        withdraw_removed(requests, noted);
        forget_others(requests);
}
