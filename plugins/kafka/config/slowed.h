#pragma once

/* While a disk fills, remedies/slow.c lowers the quotas of producers. The other writers of quotas
 * must neither undo that, nor take a lowered value for the user's own.
 *
 * Each of its values is a power of two and SLOW_MARK. So it can tell them from those of users, also
 * when one changes a quota meanwhile. Its request has `own`: for each entry that it changes, the
 * former value, or null. One beyond 63 bits is a text, because a status would round it. The key of
 * an entry is as in the view `producers`. */

#include <math.h>
#include <stdlib.h>

#include "internal/remedies.h"

#define SLOW_REMEDY "slow-producers"
#define SLOW_QUOTA "producer_byte_rate"
#define SLOW_MARK 7
#define SLOW_RATE_MIN 1024
/* The largest value, for those who are not slowed. A double loses the mark of a much larger one. */
#define SLOW_EXEMPT ((INT64_C(1) << 50) + SLOW_MARK)

static inline bool slowed_is_marked(double value) {
        int exponent;

        return value > SLOW_RATE_MIN && value <= (double) SLOW_EXEMPT &&
               frexp(value - SLOW_MARK, &exponent) == 0.5;
}

/* A value of `own` as a number, or `fallback`. */
static inline double slowed_number(const MrTree *value, double fallback) {
        return mr_tree_string(value) ? strtod(mr_tree_string(value), NULL)
                                     : mr_tree_real(value, fallback);
}

/* The key of a user's own entry. */
static inline const char *slowed_user_key(MrArena *arena, const char *user) {
        _cleanup_(mr_tree_freep) MrTree *entity = mr_tree_new_map();
        _cleanup_buf_ MrBuf text = {};

        mr_tree_set(entity, "user", mr_tree_new_string(user));
        mr_json_write(entity, 0, &text);
        return mr_arena_strdup(arena, mr_buf_text(&text));
}

/* The former value of an entry that now has `value`, or NULL if that is not a lowered one. `status`
 * is the cluster's, and a NULL `user` is the default user. */
static inline const MrTree *slowed_own(MrArena *arena, const MrTree *status, const char *user,
                                       double value) {
        const MrTree *record = mr_tree_get(mr_tree_get(status, MR_REMEDIES_KEY), SLOW_REMEDY),
                     *own = mr_tree_get(mr_tree_get(record, "request"), "own");

        return slowed_is_marked(value) ? mr_tree_get(own, slowed_user_key(arena, user)) : NULL;
}
