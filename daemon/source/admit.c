#include "admit.h"

#include "model/admit-change.h"
#include "model/annotations.h"

int source_admit_change(const Registry *registry, Store *store, const Document *document,
                        bool is_in_force, MrError *err) {
        const MrResource *resource = &document->resource;
        _cleanup_resource_ StoreResource stored = {};

        if (!document_has_change_checks(registry, document))
                return 0;
        (void) store_get(store, resource->kind->name, resource->ns, resource->name, &stored, NULL);
        if (!stored.tree && is_in_force)
                return 0;
        /* A refused spec that stands in for a lost one was never accepted. */
        const MrTree *annotations = mr_tree_find(stored.tree, "metadata.annotations", false);
        return document_admit_change(
                registry, document,
                mr_tree_get(annotations, ANNOTATION_REFUSED) ? NULL : stored.tree, err);
}
