/* The parts of a status that `get` shows as columns. They are conditions instead of new fields, so
 * that they also work with the CustomResourceDefinitions of an earlier release. */

#include <string.h>

#include "private.h"

/* A node of a pool is called CLUSTER-POOL-ID. */
static bool is_of_pool(const char *node, const Tracked *pool) {
        _cleanup_free_ char *prefix =
                mr_strf("%s-%s-", pool->cluster, pool->document->resource.name);

        return mr_starts_with(node, prefix) && !strchr(node + strlen(prefix), '-');
}

char *status_ready_text(const Tracked *tracked, bool *ret_all_ready) {
        const MrResource *resource = &tracked->document->resource;
        bool is_pool = resource->kind->scale.wanted && resource->kind->owner_kind;
        const Tracked *owner = is_pool ? cache_get(tracked->cache, resource->kind->owner_kind,
                                                   resource->ns, tracked->cluster)
                                       : tracked;
        const NodeStates *nodes = tracked_nodes(owner);
        size_t n = 0, n_ready = 0;

        MR_EACH (node, *nodes) {
                if (is_pool && !is_of_pool(node->name, tracked))
                        continue;
                n++;
                n_ready += node->is_ready;
        }
        *ret_all_ready = n_ready == n;
        return nodes->n > 0 ? mr_strf("%zu/%zu", n_ready, n) : NULL;
}

void status_sort_warnings(MrTree *status) {
        MrTree *conditions = mr_tree_get(status, "conditions");

        for (size_t i = 0, left = mr_tree_size(conditions); left > 0; left--) {
                const MrTree *condition = mr_tree_at(conditions, i);
                if (!mr_streq(mr_tree_get_string(condition, "reason"), MR_SHARED_HOST)) {
                        i++;
                        continue;
                }
                mr_tree_append(conditions, mr_tree_copy(condition));
                mr_tree_remove_at(conditions, i);
        }
}
