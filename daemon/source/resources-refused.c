/* Answers questions about the resources of the API server that are refused, or not stored yet. */

#include "refusal.h"
#include "resources-private.h"
#include "sdk/str.h"

size_t resources_refused(const Resources *resources) {
        return mr_tree_size(resources->refusals);
}

MrTree *resources_get_refused(const Resources *resources, const char *key) {
        const MrTree *refusal = mr_tree_get(resources->refusals, key);
        _cleanup_resource_ StoreResource stored = {};

        if (!refusal || (store_get_key(resources->store, key, &stored, NULL) >= 0 &&
                         (stored.is_deleting || !mr_streq(stored.source, STORE_SOURCE_PLATFORM))))
                return NULL;
        return refusal_as_written(refusal, stored.tree);
}

bool resources_lack_member(const Resources *resources, const char *owner) {
        return mr_tree_element(resources->refusals, "missed_by", owner) != NULL;
}

bool resources_may_lack(const Resources *resources, const char *kind, const char *ns,
                        const char *name) {
        return mr_tree_get(resources->seen, kind) ||
               (ns && (refusals_have(resources->refusals, kind, ns, name) ||
                       refusals_have(resources->waiting, kind, ns, name)));
}

void resources_add_refused(const Resources *resources, MrTree *refused) {
        for (size_t i = 0; i < mr_tree_size(resources->refusals); i++)
                mr_tree_set(
                        refused, mr_tree_key(resources->refusals, i),
                        mr_tree_share(mr_tree_get(mr_tree_at(resources->refusals, i), "written")));
        for (size_t i = 0; i < mr_tree_size(resources->waiting); i++)
                mr_tree_set(refused, mr_tree_key(resources->waiting, i),
                            mr_tree_share(mr_tree_at(resources->waiting, i)));
}
