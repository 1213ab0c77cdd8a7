#include "carry.h"

void status_carry_records(const MrResource *resource, MrTree *status) {
        for (const MrField *row = resource->kind->status; row && row->name; row++) {
                if (!row->if_lost || (row->flags & MR_REWRITTEN))
                        continue;
                const MrTree *next = mr_tree_get(status, row->name),
                             *last = mr_tree_get(mr_resource_status(resource), row->name);
                if (!next && last)
                        mr_tree_set(status, row->name, mr_tree_copy(last));
                else if (next && mr_tree_type(next) == MR_TREE_NULL)
                        mr_tree_remove(status, row->name);
        }
}
