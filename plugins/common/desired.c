#include "desired.h"

void desired_keep_status(MrDesired *desired, const MrResource *resource) {
        const MrTree *old = mr_resource_status(resource);

        for (const MrField *field = resource->kind->status; field->name; field++)
                if (mr_tree_get(old, field->name) && !mr_tree_get(desired->status, field->name))
                        mr_tree_set(desired->status, field->name,
                                    mr_tree_copy(mr_tree_get(old, field->name)));
}
