#include "restored.h"

#include "internal/tenants.h"
#include "store/resources.h"

bool restored_is_older(Store *store, const MrKind *kind, const char *ns, const MrTree *resource) {
        const MrTree *metadata = mr_tree_get(resource, "metadata");
        const char *name = mr_tree_get_string(metadata, "name");
        _cleanup_resource_ StoreResource stored = {};

        return !kind->is_data && store_get(store, kind->name, ns, name, &stored, NULL) >= 0 &&
               mr_tree_get_int(metadata, "generation", INT64_MAX) < stored.generation;
}

bool restored_has_vanished(Store *store, const MrKind *kind, const char *ns, const char *name) {
        _cleanup_resource_ StoreResource stored = {};

        return kind->finalizer && store_get(store, kind->name, ns, name, &stored, NULL) >= 0 &&
               mr_has_finalizer(kind, stored.tree);
}
