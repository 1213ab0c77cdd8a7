/* Ends the deletion of a resource. A host skips the bad entries of its configuration, and cannot
 * observe what belongs to them. The platform fails the pass if the spec uses such an entry. This
 * file finds objects of an earlier spec. */

#include <assert.h>
#include <string.h>

#include "base/message-ids.h"
#include "engine/secrets/aside.h"
#include "records.h"
#include "sdk/owner.h"

#define STORAGE_CLASSES "storage_classes"

/* A node's owner is recorded in its claim, so a node with a hidden claim has none. Nodes are named
 * after their cluster. */
static bool has_node_without_owner(const NodeRecords *records, const MrResource *resource) {
        _cleanup_free_ char *prefix = mr_strf("%s/%s-", resource->ns, resource->name);
        const MrTree *nodes = observer_last(records->observer)->nodes;

        for (size_t i = mr_tree_place(nodes, prefix);
             i < mr_tree_size(nodes) && mr_starts_with(mr_tree_key(nodes, i), prefix); i++)
                if (!mr_node_read(mr_tree_at(nodes, i)).fact.owner)
                        return true;
        return false;
}

/* The record of a claim goes when the claim is removed. */
static bool misses_claim(const NodeRecords *records, const char *ns, const Desire *desire) {
        _cleanup_records_ StoreRecords claims = {};

        if (store_records(records->args->store, (RecordQuery){MR_RECORD_CLAIM, ns}, &claims, NULL) <
            0)
                return true;
        RECORD_EACH (claim, claims) {
                const char *node = mr_claim_record_read(claims.arena, claim->value).node;
                if (mr_manifests_find_node(desire->wanted, node) &&
                    !observer_claim(records->observer, ns, claim->name).is_seen)
                        return true;
        }
        return false;
}

static bool has_claim_of_role(const NodeRecords *records, const Tracked *tracked,
                              const char *role) {
        MrClaimFact claim;

        for (size_t i = 0; observer_next_claim(records->observer, tracked->key, &i, &claim);)
                if (mr_streq(claim.identity.role, role))
                        return true;
        return false;
}

static bool may_hide_objects(const NodeRecords *records, const Tracked *tracked,
                             const Desire *desire, MrProblem problem) {
        const MrResource *resource = &tracked->document->resource;
        const char *entry = problem.entry;

        if (mr_streq(entry, STORAGE_CLASSES))
                return misses_claim(records, resource->ns, desire) ||
                       has_node_without_owner(records, resource);
        if (mr_streq(entry, "classes"))
                return has_claim_of_role(records, tracked, problem.name);
        return !mr_streq(entry, "distributions");
}

/* Why a node of the resource cannot be observed, or NULL. After a restart of the daemon, only the
 * name of such a node is known. */
static const char *unseen_node(const NodeRecords *records, const MrResource *resource,
                               const Desire *desire) {
        _cleanup_free_ char *prefix = mr_strf("%s/%s-", resource->ns, resource->name);
        const MrTree *nodes = observer_last(records->observer)->nodes;

        for (size_t i = mr_tree_place(nodes, prefix);
             i < mr_tree_size(nodes) && mr_starts_with(mr_tree_key(nodes, i), prefix); i++) {
                MrObservedNode node = mr_node_read(mr_tree_at(nodes, i));
                const char *owner = node.fact.owner;
                if (node.fact.state == MR_NODE_UNKNOWN &&
                    (!owner || mr_streq(owner, desire->owner)))
                        return node.fact.message;
        }
        return NULL;
}

/* A resource that is created again is placed again. Kept storage shows its machine itself. */
static void forget_homes(NodeRecords *records, const char *ns, const Desire *desire) {
        for (size_t i = 0; i < mr_manifests_nodes(desire->wanted); i++) {
                const MrNodeWanted *node = mr_manifests_node_at(desire->wanted, i);
                if (!node->machine)
                        continue;
                (void) store_record_set(records->args->store, MR_RECORD_HOME, ns, node->node, NULL,
                                        NULL);
                (void) store_record_set(records->args->store, MR_RECORD_TRAITS, ns, node->node,
                                        NULL, NULL);
        }
}

int records_end_deletion(NodeRecords *records, Tracked *tracked, const Desire *desire,
                         MrError *err) {
        const MrResource *resource = &tracked->document->resource;
        const MrTree *problems = observer_environment(records->observer)->host.problems;
        const char *unseen = unseen_node(records, resource, desire);

        assert(resource->is_deleted && observer_seen(records->observer) > 0);
        if (unseen)
                return mr_fail(err, MR_TRANSIENT, NULL, "the deletion waits: %s", unseen);
        for (size_t i = 0; i < mr_tree_size(problems); i++)
                if (may_hide_objects(records, tracked, desire,
                                     mr_problem_read(mr_tree_at(problems, i))))
                        return mr_fail(err, MR_TRANSIENT, NULL,
                                       "the deletion waits, because the host may have objects of "
                                       "it that cannot be observed: %s",
                                       mr_problem_read(mr_tree_at(problems, i)).message);
        log_notice(NULL, MSG_RESOURCE_DELETED, "%s is deleted; kept storage is not removed.",
                   tracked->key);
        tracked->nodes = node_states_free(tracked->nodes);
        tracked->snapshot = mr_tree_free(tracked->snapshot);
        forget_homes(records, resource->ns, desire);
        /* Hidden storage of other clusters would look deleted, and lose its records. */
        if (!mr_tree_element(problems, "entry", STORAGE_CLASSES))
                records_forget_gone(records, resource->ns);
        records_free_ports(records);
        /* The store's callback frees `tracked`. */
        (void) store_remove(records->args->store, resource->kind->name, resource->ns,
                            resource->name, NULL);
        aside_tidy(records->secrets, NULL);
        return 0;
}
