#pragma once

#include "io/documents.h"
#include "sdk/str.h"

/* The next proposed resource that every pass of a preview gets, or NULL. The cursor starts at 0.
 * Tenants and Secrets are left out without a look at each, because a preview may have thousands. */
static inline const MrResource *proposed_next_shared(const Documents *proposed, size_t *cursor) {
        while (proposed && *cursor < mr_tree_size(proposed->places)) {
                const int64_t at = mr_tree_int(mr_tree_at(proposed->places, (*cursor)++), 0);
                const MrResource *resource = &proposed->items[at]->resource;
                if (!resource->kind->about_kind && !mr_streq(resource->kind->name, "Secret"))
                        return resource;
                _cleanup_free_ char *after_kind = mr_strf("%s/~", resource->kind->name);
                const size_t end = mr_tree_place(proposed->places, after_kind);
                *cursor = end > *cursor ? end : *cursor;
        }
        return NULL;
}
