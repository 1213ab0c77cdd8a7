#include "cancel.h"

#include "model/overrides.h"
#include "sdk/stored.h"

bool cancel_is_override(const MrResource *resource) {
        return override_of(resource->tree, MR_PROCEDURE_ANNOTATION) &&
               mr_procedure_request(resource) == MR_WORK_UNDO;
}

/* Returns false if an operand fails or has a procedure. */
static bool collect_warnings(const Registry *registry, const Document *document,
                             const MrResource *resource, const MrFacts *facts, MrBuf *out) {
        _cleanup_(mr_parts_freep) MrParts *parts = mr_parts_new();
        _cleanup_(mr_tree_freep) MrTree *status = mr_tree_new_map();

        for (size_t i = 0; i < registry_operands(registry); i++) {
                const MrOperandOps *ops = registry_operand_at(registry, i);
                const void *spec = document_spec_for(registry, document, i);
                MrDesired desired = {.parts = parts, .status = status};
                if (spec && (ops->desire(resource, spec, facts, &desired, NULL) < 0 ||
                             desired.procedure.kind))
                        return false;
        }
        for (size_t i = 0; i < mr_parts_warnings(parts); i++) {
                const char *reason, *message;
                mr_parts_warning_at(parts, i, &reason, &message);
                mr_buf_printf(out, "%s\n", message);
        }
        return true;
}

bool cancel_has_no_effect(const Registry *registry, const Document *document,
                          const MrFacts *facts) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        _cleanup_buf_ MrBuf with = {}, without = {};
        const MrPairs *all = &document->resource.annotations;
        MrResource uncancelled = document->resource;

        uncancelled.annotations = (MrPairs){};
        for (size_t i = 0; i < all->n; i++)
                if (!mr_streq(all->items[i].key, MR_PROCEDURE_ANNOTATION))
                        mr_pairs_set(arena, &uncancelled.annotations, all->items[i].key,
                                     all->items[i].value);
        return collect_warnings(registry, document, &document->resource, facts, &with) &&
               collect_warnings(registry, document, &uncancelled, facts, &without) &&
               mr_streq(mr_buf_text(&with), mr_buf_text(&without));
}
