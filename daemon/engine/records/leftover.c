/* What removed nodes leave: their storage, and the secret of their certificate. */

#include <assert.h>
#include <string.h>

#include "base/message-ids.h"
#include "claim-fact.h"
#include "engine/secrets/aside.h"
#include "internal/observed.h"
#include "reconcile/identity.h"
#include "records.h"
#include "sdk/owner.h"
#include "sdk/relocation.h"

/* A deleted cluster gets no new nodes. */
static bool may_have_unknown_nodes(const Tracked *tracked, const char *ns) {
        return tracked_is_unplanned(tracked) && mr_streq(tracked->document->resource.ns, ns) &&
               !tracked->document->resource.is_deleted;
}

int records_is_gone(const NodeRecords *records, const char *ns, const char *node, MrError *err) {
        if (observer_seen(records->observer) == 0)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "the storage of %s has not been observed yet; try again", node);
        if (observer_has_node(records->observer, ns, node))
                return 0;
        TRACKED_EACH (tracked, cache_resources(records->cache)) {
                if (may_have_unknown_nodes(tracked, ns))
                        return mr_fail(err, MR_TRANSIENT, NULL,
                                       "%s was not planned yet, and %s may be part of it; try "
                                       "again when 'millctl describe' shows its nodes",
                                       tracked->key, node);
                if (tracked_has_node(tracked, ns, node))
                        return 0;
        }
        return 1;
}

/* "data-NODE", or "data-ID-NODE" where a node has several disks. Nodes are called after their
 * cluster, whose name may begin with digits. */
const char *records_node_of(const char *claim, const char *cluster) {
        const char *node = mr_starts_with(claim, "data-") ? claim + strlen("data-") : NULL,

                   *name = cluster ? strrchr(cluster, '/') : NULL;
        size_t digits = node ? strspn(node, "0123456789") : 0;

        if (node && name && mr_starts_with(node, name + 1) && node[strlen(name + 1)] == '-')
                return node;
        return digits > 0 && node[digits] == '-' ? node + digits + 1 : node;
}

/* Storage that no node uses. */
static bool is_kept(MrClaimFact claim) {
        return !claim.node && claim.identity.cluster_id;
}

/* Nodes of a namespace that are gone, and of which storage is kept: a map NODE → list of claims. */
static MrTree *find_leftovers(NodeRecords *records, const char *ns) {
        _cleanup_free_ char *prefix = mr_strf("%s/", ns);
        const MrTree *claims = observer_last(records->observer)->claims;
        MrTree *nodes = mr_tree_new_map();

        for (size_t i = mr_tree_place(claims, prefix);
             i < mr_tree_size(claims) && mr_starts_with(mr_tree_key(claims, i), prefix); i++) {
                const MrTree *claim = mr_tree_at(claims, i);
                const char *name = mr_tree_key(claims, i) + strlen(prefix),
                           *node = records_node_of(name, mr_identity_read(claim).cluster);
                if (node && records_is_gone(records, ns, node, NULL) > 0 &&
                    is_kept(mr_claim_read(claim)))
                        mr_tree_append(mr_tree_need_list(nodes, node), mr_tree_new_string(name));
        }
        return nodes;
}

bool records_free_ports(NodeRecords *records) {
        _cleanup_(mr_tree_freep) MrTree *kept = mr_tree_new_map();
        _cleanup_records_ StoreRecords ports = {};

        bool is_complete = store_records(records->args->store, (RecordQuery){MR_RECORD_PORT},
                                         &ports, NULL) >= 0;
        RECORD_EACH (port, ports) {
                const char *ns = mr_arena_strndup(ports.arena, port->id, strcspn(port->id, "/")),
                           *node = mr_arena_strndup(ports.arena, port->name,
                                                    strcspn(port->name, "/"));
                int r = records_is_gone(records, ns, node, NULL);
                is_complete = is_complete && r >= 0;
                if (r <= 0)
                        continue;
                if (!mr_tree_get(kept, ns))
                        mr_tree_set(kept, ns, find_leftovers(records, ns));
                if (!mr_tree_get(mr_tree_get(kept, ns), node))
                        (void) store_record_set(records->args->store, MR_RECORD_PORT, ns,
                                                port->name, NULL, NULL);
        }
        return is_complete;
}

static void add_kept(const NodeRecords *records, const char *ns, const char *node,
                     const char *claim, const char *owner, MrTree *list) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        MrClaimFact found = observer_claim(records->observer, ns, claim);
        const char *cluster = mr_owner_read(arena, found.identity.cluster);

        if (owner && !mr_streq(cluster, owner))
                return;
        MrTree *entry = mr_tree_append(list, mr_tree_new_map());
        mr_tree_set_string(entry, "node", node);
        mr_tree_set_string(entry, "claim", claim);
        mr_tree_set_string(entry, "cluster", cluster);
        mr_tree_set_int(entry, "size", mr_number_or(found.size, 0));
        const MrTree *seen = mr_tree_get(observer_last(records->observer)->claims,
                                         mr_arena_strf(arena, "%s/%s", ns, claim));
        if (mr_claim_read(seen).handed_over)
                mr_tree_set_string(entry, "handedOverCluster", found.identity.cluster_id);
}

MrTree *records_kept(NodeRecords *records, const char *ns, const char *owner) {
        _cleanup_(mr_tree_freep) MrTree *nodes = find_leftovers(records, ns);
        MrTree *list = mr_tree_new_list();

        for (size_t i = 0; i < mr_tree_size(nodes); i++)
                for (size_t k = 0; k < mr_tree_size(mr_tree_at(nodes, i)); k++)
                        add_kept(records, ns, mr_tree_key(nodes, i),
                                 mr_tree_string(mr_tree_at(mr_tree_at(nodes, i), k)), owner, list);
        return list;
}

int records_list_kept(NodeRecords *records, const char *ns, MrTree **ret, MrError *err) {
        if (observer_seen(records->observer) == 0 ||
            mr_tree_get(observer_last(records->observer)->unseen, ns))
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "the storage of namespace %s has not been observed yet; try again",
                               ns);
        TRACKED_EACH (tracked, cache_resources(records->cache))
                if (may_have_unknown_nodes(tracked, ns))
                        return mr_fail(err, MR_TRANSIENT, NULL,
                                       "%s was not planned yet, and may still use the storage; try "
                                       "again when 'millctl describe' shows its nodes",
                                       tracked->key);
        *ret = records_kept(records, ns, NULL);
        return 0;
}

int records_forget_certificate(NodeRecords *records, const char *ns, const char *node,
                               MrError *err) {
        _cleanup_free_ char *key = mr_strf("%s.crt", node);
        _cleanup_(mr_buf_wipe) MrBuf value = {};

        /* An unrelated secret may have the node's name. */
        int r = secret_sync_drop_request(records->secrets, ns, node, err);
        if (r >= 0)
                r = store_secret_get(records->args->store, ns, node, key, &value, err);
        return r <= 0 ? r : store_secret_remove(records->args->store, ns, node, err);
}

/* --- removing it */

typedef struct Removal {
        WorkJob job;
        NodeRecords *records;
        char *ns, *node;
        MrManifests *storage;
        MrAction *actions;
} Removal;

static void removal_free(WorkJob *job) {
        Removal *removal = LIST_ITEM(Removal, job, job);

        workqueue_end_job(removal->records->queue, job);
        mr_manifests_free(removal->storage);
        free(removal->actions);
        free(removal->ns);
        free(removal->node);
        free(removal);
}

static void forget_storage(NodeRecords *records, const char *ns, const char *claim) {
        _cleanup_free_ char *seen = mr_strf("%s/%s", ns, claim);

        mr_tree_remove(observer_last(records->observer)->claims, seen);
        (void) store_record_set(records->args->store, MR_RECORD_CLAIM, ns, claim, NULL, NULL);
}

void records_observe_again(NodeRecords *records, const char *why) {
        observer_want(records->observer);
        workqueue_add_all(records->queue, NULL, NULL, WORK_OBSERVE, why);
        workqueue_wake(records->queue);
}

static void forget_aside(NodeRecords *records, const MrTree *purged) {
        MrTree *all =
                mr_tree_get(observer_last(records->observer)->host, MR_ENVIRONMENT_KEY(aside));

        for (size_t i = mr_tree_size(all); i-- > 0;)
                if (mr_tree_equal(mr_tree_get(mr_tree_at(all, i), "name"),
                                  mr_tree_get(purged, "name")))
                        mr_tree_remove_at(all, i);
        aside_tidy(records->secrets, mr_tree_get_string(purged, "id"));
}

static void on_removed(void *userdata, int r, const MrError *err, MrResults results) {
        Removal *removal = userdata;
        NodeRecords *records = removal->records;
        const char *ns = removal->ns;
        const LogScope scope = {.ns = ns, .node = removal->node, .station = "apply"};

        for (size_t i = 0; i < (r < 0 ? results.n_done : mr_manifests_size(removal->storage));
             i++) {
                const char *name = removal->actions[i].manifest->name;
                log_notice(&scope, MSG_PART_APPLIED, "%s, kept of %s, is removed.", name,
                           removal->node);
                if (mr_streq(removal->actions[i].manifest->kind, MR_ASIDE_KIND))
                        forget_aside(records, removal->actions[i].manifest->body);
                forget_storage(records, ns, name);
                secret_sync_drop_authorities(records->secrets, ns,
                                             removal->actions[i].manifest->owner);
        }
        if (r < 0)
                log_error(&scope, MSG_PASS_FAILED, "The kept storage of %s cannot be removed: %s",
                          removal->node, err && err->message ? err->message : strerror(-r));
        records_free_ports(records);
        records_observe_again(records, "kept storage was removed");
        removal_free(&removal->job);
}

/* The removal needs copies, because the observation may be replaced while it runs. */
static void take_kept(const NodeRecords *records, const char *ns, const MrTree *claims,
                      MrManifests *out) {
        const MrManifests *found = observer_last(records->observer)->found;

        for (size_t i = 0; i < mr_manifests_size(found); i++) {
                MrManifest copy = *mr_manifests_at(found, i);
                bool is_selected = false;
                for (size_t k = 0; k < mr_tree_size(claims); k++)
                        is_selected = is_selected ||
                                      mr_streq(mr_tree_string(mr_tree_at(claims, k)), copy.name);
                if (!is_selected || !mr_streq(copy.ns, ns) || !identity_is_carried(&copy))
                        continue;
                copy.body = mr_body_unpack(copy.body);
                if (observer_claim(records->observer, ns, copy.name).sets_aside)
                        mr_tree_set_bool(copy.body, MR_REMOVAL_PURGE, true);
                mr_manifests_add(out, copy);
        }
}

static int remove_storage(NodeRecords *records, const char *ns, const char *node,
                          MrManifests *take_storage, MrError *err) {
        _cleanup_(mr_manifests_freep) MrManifests *storage = take_storage;

        assert(records_is_gone(records, ns, node, NULL) > 0);
        if (workqueue_jobs(records->queue)->n > 0)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "other steps are running; try again in a moment");
        Removal *removal = mr_new(Removal, 1);
        *removal = (Removal){.records = records,
                             .ns = mr_strdup(ns),
                             .node = mr_strdup(node),
                             .storage = TAKE(storage)};
        removal->job =
                (WorkJob){.key = removal->node, .is_of_platform = true, .cancel = removal_free};
        workqueue_begin_job(records->queue, &removal->job);
        size_t n = mr_manifests_size(removal->storage);
        removal->actions = mr_new(MrAction, n + 1);
        for (size_t i = 0; i < n; i++)
                removal->actions[i] = (MrAction){
                        .verb = MR_VERB_REMOVE,
                        .manifest = mr_manifests_at(removal->storage, i),
                        .ns = removal->ns,
                        .node = removal->node,
                        .machine = mr_manifests_at(removal->storage, i)->machine,
                };
        int r = records->args->platform->platform->apply(observer_platform(records->observer),
                                                         removal->actions, n, on_removed, removal,
                                                         err);
        if (r < 0)
                removal_free(&removal->job);
        return r;
}

/* "c-kafka-2, c-zookeeper-1", or NULL. */
static char *names_of(const MrTree *leftovers) {
        _cleanup_buf_ MrBuf text = {};

        for (size_t i = 0; i < mr_tree_size(leftovers); i++)
                mr_buf_printf(&text, "%s%s", i > 0 ? ", " : "", mr_tree_key(leftovers, i));
        return text.size > 0 ? mr_buf_take(&text) : NULL;
}

int records_remove_leftover(NodeRecords *records, const char *ns, const char *node,
                            const char *reason, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *leftovers = find_leftovers(records, ns);
        _cleanup_(mr_manifests_freep) MrManifests *storage = mr_manifests_new();
        const LogScope scope = {.ns = ns, .node = node, .station = "apply"};

        take_kept(records, ns, mr_tree_get(leftovers, node), storage);
        /* What is set aside under the same name is other data, and may be the only good copy. */
        int r = mr_manifests_size(storage) > 0
                        ? 0
                        : records_take_aside(records, ns, node, storage, err);
        bool has_storage = mr_manifests_size(storage) > 0;
        if (r >= 0 && has_storage)
                r = remove_storage(records, ns, node, TAKE(storage), err);
        if (r < 0)
                return r;
        r = records_forget_certificate(records, ns, node, err);
        if (r < 0)
                return r;
        if (has_storage || r > 0) {
                log_notice(&scope, MSG_PART_APPLIED, "The kept storage of %s is removed: %s", node,
                           reason ? reason : "no reason was given");
                return 0;
        }
        _cleanup_free_ char *kept = names_of(leftovers);
        return mr_fail(err, MR_INVALID, NULL,
                       "no node %s has storage, so there is nothing to discard; check the name%s%s",
                       node, kept ? "; removed nodes with kept storage: " : "", kept ? kept : "");
}
