#include "desired.h"

void desired_keep_status(MrDesired *desired, const MrResource *resource) {
        const MrTree *old = mr_tree_get(resource->tree, "status");

        for (const MrField *field = resource->kind->status; field->name; field++)
                if (mr_tree_get(old, field->name) && !mr_tree_get(desired->status, field->name))
                        mr_tree_set(desired->status, field->name,
                                    mr_tree_copy(mr_tree_get(old, field->name)));
}

void desired_lacks(MrDesired *desired, const char *reason, const char *lacks) {
        MrHealth *health = &desired->health;

        if (!lacks || (health->n > 0 && !health->items[health->n - 1].node))
                return;
        MrNodeHealth *items =
                mr_arena_new_array(mr_parts_arena(desired->parts), MrNodeHealth, health->n + 1);
        for (size_t i = 0; i < health->n; i++)
                items[i] = health->items[i];
        items[health->n] = (MrNodeHealth){.waits = lacks, .reason = reason};
        *health = (MrHealth){.items = items, .n = health->n + 1};
}
