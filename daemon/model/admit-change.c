#include "admit-change.h"

#include "internal/sharing.h"

bool document_has_change_checks(const Registry *registry, const Document *document) {
        const MrResource *resource = &document->resource;
        const MrOperandOps *ops = registry_operand_of(registry, resource->kind);

        return !resource->is_deleted && !resource->kind->about_kind && ops && ops->sharing &&
               ops->sharing->admit_change;
}

int document_admit_change(const Registry *registry, const Document *document, const MrTree *stored,
                          MrError *err) {
        const MrResource *resource = &document->resource;
        const MrOperandOps *ops = registry_operand_of(registry, resource->kind);
        _cleanup_(document_freep) Document *before = NULL;
        _cleanup_error_ MrError local = MR_ERROR_INIT;

        if (!document_has_change_checks(registry, document))
                return 0;
        if (stored && document_read(registry, mr_tree_copy(stored), NULL, &before, NULL) < 0)
                before = NULL;
        int r = ops->sharing->admit_change(resource, before ? &before->resource : NULL, &local);
        if (r >= 0)
                return 0;
        mr_error_place(&local, document->tree);
        mr_error_at(&local, r, document->source, 0, 0);
        mr_error_add(err, &local);
        return r;
}
