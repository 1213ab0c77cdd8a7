#pragma once

/* What the user of a node may open. hostd cannot become that user, so it judges owners, modes and
 * ACLs itself. What it cannot see counts as allowed. Nothing here changes a file. */

#include <sys/stat.h>

#include "origin.h"

typedef struct HostUser {
        MrArena *arena;
        const HostClass *class;
        const HostOrigin *origin; /* may be NULL */
        const char *name;
        uid_t uid;
        gid_t gid; /* of the class */
        /* A process of this user has started at that time, and became ready. So what has not
         * changed since is no obstacle, whatever its mode says. 0: there is none. */
        int64_t started_sec;
} HostUser;

int host_user_find(const HostClass *class, const HostOrigin *origin, MrArena *arena, HostUser *ret,
                   MrError *err) _must_check_;
/* `want` has R_OK, W_OK and X_OK. It ignores `started_sec`. */
bool host_user_may(const HostUser *user, const char *path, const struct stat *st, unsigned want);

/* These return a path that keeps the user out, in the arena, or NULL. */

/* Looks at the path and at the directories that lead to it. It follows links. */
const char *host_user_denied(const HostUser *user, const char *path, unsigned want);
/* Looks at an open directory, and at `limit` entries below it, the upper ones first. It follows no
 * link. With `writes`, the user must be able to change them too. */
const char *host_user_denied_below(const HostUser *user, int fd, const char *path, bool writes,
                                   size_t limit);
