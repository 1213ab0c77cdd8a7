#pragma once

/* A spare is a machine that gets no nodes until it replaces a dead one. */

#include "environment.h"

/* Keys in the facts of a machine. The first has spec.spareAfter in seconds. The second is true if
 * it is offline although it answers, as with another key or protocol. */
#define MR_SPARE_AFTER_KEY "spare_after"
#define MR_REFUSED_KEY "refused"

/* An operand asks for a replacement with an entity of this kind that has `is_resource`. Its name is
 * that of the spare, and its wanted body is {replaces: MACHINE}. */
#define MR_REPLACEMENT_KIND "Host"
#define MR_REPLACES_KEY "replaces"

/* How long another machine must be dead before this one replaces it. 0: it is no spare. */
static inline int64_t mr_spare_after(const MrTree *machines, size_t i) {
        const char *replaces = mr_machine_read(mr_tree_at(machines, i)).replaces;

        return replaces && mr_tree_get(machines, replaces)
                       ? 0
                       : mr_tree_get_int(mr_tree_at(machines, i), MR_SPARE_AFTER_KEY, 0);
}

/* The merge patch with which one Host takes the place of a lost one. `zone` may be NULL. The caller
 * frees it. */
MrTree *mr_replacement_patch(const MrTree *spare, const MrTree *lost, const char *zone);
