#include "failed.h"

#include "str.h"
#include "tenant.h"

bool registry_shows_failure(const Registry *registry, const MrKind *kind) {
        const MrOperandOps *ops =
                kind && kind->about_kind
                        ? registry_operand_of(registry, registry_find(registry, kind->name))
                        : NULL;
        const char *entity = ops && ops->tenants ? ops->tenants->data_entity : NULL;

        return !entity || !mr_ends_with(kind->name, entity);
}
