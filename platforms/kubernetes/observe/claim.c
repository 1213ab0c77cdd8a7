/* Finds out which node uses a claim, and whether it holds data or has lost it. */

#include <string.h>

#include "fact-keys.h"
#include "observe.h"
#include "relocation.h"
#include "state.h"

static void relate(Seen *seen, const char *ns, const char *node, const char *claim) {
        mr_tree_set(mr_tree_need_map(seen->index->claims, seen_key(seen, ns, node)), claim, NULL);
}

void observe_mounts(Seen *seen, const char *ns, const char *node) {
        const Object *set = cache_set(seen->cache, ns, node);
        const MrTree *before = mr_tree_get(seen->index->claims, seen_key(seen, ns, node)),
                     *mounts = set ? mr_tree_get(set->state, "claims") : NULL;
        MrTree *users = seen->index->users;

        for (size_t i = 0; i < mr_tree_size(before); i++)
                mr_tree_remove(mr_tree_get(users, seen_key(seen, ns, mr_tree_key(before, i))),
                               node);
        for (size_t i = 0; i < mr_tree_size(mounts); i++) {
                const char *claim = mr_tree_key(mounts, i);
                mr_tree_set(mr_tree_need_map(users, seen_key(seen, ns, claim)), node,
                            mr_tree_copy(mr_tree_at(mounts, i)));
                relate(seen, ns, node, claim);
        }
}

/* Whether the files of the node say that data was in the directory. */
static bool is_known(const Seen *seen, const char *ns, const char *node, const char *directory) {
        const Object *files = seen_find(seen, "ConfigMap", ns, node);
        const char *known = files ? mr_tree_get_string(files->state, KNOWN_KEY) : NULL;
        const char *prefix = mr_arena_strf(seen->arena, "%s/", directory);

        for (const char *line = known; line && *line; line += *line == '\n') {
                if (mr_starts_with(line, prefix))
                        return true;
                line += strcspn(line, "\n");
        }
        return false;
}

/* Without the node's ConfigMap, only the store knows whether a claim held data. */
static bool has_files(const Seen *seen, const char *ns, const char *node) {
        const Object *files = node ? seen_find(seen, "ConfigMap", ns, node) : NULL;

        return files && mr_tree_get_string(files->state, KNOWN_KEY);
}

bool pod_mounts(const Object *pod, const char *claim) {
        const MrTree *claims = pod ? mr_tree_get(pod->state, "claims") : NULL;

        return pod && (!claims || mr_tree_get(claims, claim));
}

/* Only a node that keeps exiting tells the free space, and only of a full volume. */
static const MrTree *full_volume_of(const Object *pod, const char *directory) {
        const MrTree *full = pod && directory ? mr_tree_get(pod->state, "full") : NULL;
        const char *path = mr_tree_get_string(full, "path");

        return path && (mr_streq(path, directory) || mr_below(path, directory)) ? full : NULL;
}

/* Records which node uses the claim and whether it holds data. All claims of a ready pod do. */
static void add_use(const Seen *seen, const char *ns, const char *name, bool is_there,
                    MrClaimFact *claim) {
        const MrTree *users = mr_tree_get(seen->index->users, name);
        const char *set = mr_tree_key(users, 0), *directory = mr_tree_string(mr_tree_at(users, 0));
        const Object *pod = set ? cache_pod(seen->cache, ns, set) : NULL;
        bool is_ready = pod && pod_mounts(pod, mr_below(name, ns)) && is_there &&
                        mr_tree_get_bool(pod->state, "serves", false);
        bool held_data = directory && (is_ready || is_known(seen, ns, set, directory));

        claim->node = set;
        claim->directory = directory;
        claim->space = mr_space_read(full_volume_of(pod, directory));
        claim->reserve = mr_tree_get_number(full_volume_of(pod, directory), "reserve");
        if (held_data || has_files(seen, ns, set))
                claim->held_data = mr_truth(held_data);
        claim->lost_data = mr_truth(
                held_data && (!is_there || (pod && mr_tree_get_bool(pod->state, "lost", false))));
}

/* A file system resize is pending. If the pod started after that, another restart is useless. If
 * the kubelet has tried and failed, it would try again for the next pod, and refuse its mount. */
static void add_growth(const Seen *seen, const Object *object, MrClaimFact *claim) {
        const char *name = seen_key(seen, object->ns, object->name),
                   *set = mr_tree_key(mr_tree_get(seen->index->users, name), 0);
        const Object *pod = set ? cache_pod(seen->cache, object->ns, set) : NULL;
        int64_t since = mr_tree_get_int(object->state, "growing", 0);

        if (since > 0 && pod && mr_tree_get_int(pod->state, "created", 0) <= since &&
            !mr_tree_find(object->state, "growth.unfinished", false))
                claim->growing_since = mr_number(since);
}

static MrClaimFact present_claim(const Seen *seen, const char *key, const Object *object) {
        const MrTree *state = object->state, *spec = mr_tree_get(object->body, "spec");
        MrClaimFact claim = {
                .is_seen = true,
                .identity = mr_identity_read(mr_tree_get(state, "identity")),
                /* An ephemeral volume is an emptyDir. */
                .ephemeral = mr_truth(false),
                .may_be_bypassed = true,
                .storage_class = mr_tree_get_string(spec, "storageClassName"),
                .assigned_class = mr_tree_get_string(state, "class"),
                .attributes_class = mr_tree_get_string(spec, "volumeAttributesClassName"),
                .selector = mr_tree_get(mr_tree_get(spec, "selector"), "matchLabels"),
                .source = mr_tree_get_string(state, "source"),
                .size = mr_tree_get_number(state, "size"),
                .capacity = mr_tree_get_number(state, "capacity"),
                .unbound_since = mr_tree_get_number(state, "unbound_since"),
                .is_growth_refused = object->size_refusal != NULL,
                .kept = mr_truth(
                        !mr_tree_get(mr_tree_get(object->body, "metadata"), "ownerReferences")),
        };

        /* Only the request may shrink, and lower/volume.c knows how far. */
        claim.may_shrink = claim.capacity.is_known && claim.size.value > claim.capacity.value;
        add_growth(seen, object, &claim);
        add_use(seen, object->ns, key, true, &claim);
        claim.is_blank = !claim.capacity.is_known && !claim.held_data.yes;
        return claim;
}

/* A claim that no longer exists is reported if it held data. */
static MrClaimFact missing_claim(const Seen *seen, const char *ns, const char *key) {
        MrClaimFact claim = {.ephemeral = mr_truth(false), .may_be_bypassed = true};

        add_use(seen, ns, key, false, &claim);
        claim.is_seen = claim.lost_data.yes;
        return claim;
}

/* A claim without a volume has no data to save. A pod that is ending cannot be kept. */
static void note_terminating(Seen *seen, const char *key, const char *node, const Object *object) {
        MrTree *all = mr_tree_get(seen->out->host, KUBE_KEY(terminating));

        mr_tree_remove(all, key);
        if (!node || !object->is_deleting || !mr_tree_get(object->state, "volume"))
                return;
        const Object *pod = cache_pod(seen->cache, object->ns, node);
        if (!pod_mounts(pod, object->name) || pod->is_deleting)
                return;
        MrTree *entry = mr_tree_need_map(all, key);
        mr_tree_set_string(entry, "node", node);
        copy_field(entry, "volume", object->state, "volume");
}

/* An Event has the name of its object, a dot and its creation time. So the newest is last. */
static const char *last_resize_event(const Seen *seen, const Object *claim) {
        CacheRange events = cache_range(seen->cache, api_kind_of_manifest("ResizeEvent"), claim->ns,
                                        claim->name);

        for (size_t i = events.n; i-- > 0;)
                if (mr_streq(mr_tree_get_string(events.items[i]->state, "claim"), claim->uid))
                        return mr_tree_get_string(events.items[i]->state, "message");
        return NULL;
}

static void note_growth(Seen *seen, const char *key, const Object *object) {
        MrTree *all = mr_tree_get(seen->out->host, KUBE_KEY(growths));

        mr_tree_remove(all, key);
        if (!object)
                return;
        if (mr_tree_get(object->state, "growth"))
                mr_tree_set(all, key, mr_tree_copy(mr_tree_get(object->state, "growth")));
        else if (!mr_tree_get(object->state, "growing") && last_resize_event(seen, object))
                mr_tree_set_string(mr_tree_need_map(all, key), "failed",
                                   last_resize_event(seen, object));
        if (object->size_refusal)
                mr_tree_set_string(mr_tree_need_map(all, key), "refused", object->size_refusal);
}

void observe_claim(Seen *seen, const char *ns, const char *name, const Object *object) {
        const char *key = seen_key(seen, ns, name),
                   *node = object ? seen_node_of(seen, object) : NULL;
        MrClaimFact claim = {};

        if (node)
                relate(seen, ns, node, name);
        if (!object)
                claim = missing_claim(seen, ns, key);
        else if (!object->is_deleting)
                claim = present_claim(seen, key, object);
        note_terminating(seen, key, node, object);
        note_growth(seen, key, object);
        observe_content(seen, key, object, &claim);
        if (!claim.is_seen)
                return (void) mr_tree_remove(seen->out->claims, key);
        const MrTree *state = object ? object->state : NULL;
        MrTree *entry = mr_claim_carry_mark(mr_claim_write(&claim), mr_tree_get(state, "identity"));
        copy_field(entry, MR_CREATED_KEY, state, MR_CREATED_KEY);
        mr_tree_set(seen->out->claims, key, entry);
}
