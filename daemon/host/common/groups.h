#pragma once

/* The groups of a node. It keeps those of its user, and of its old process if it was adopted. But
 * it keeps none that amounts to root, unless root's consent names it. */

#include "origin.h"

typedef struct HostGroups {
        const char *primary; /* a number or a name */
        MrStrings others;    /* the same, beginning with the group of its class */
        bool is_exact;       /* the node must get no other group that the user database lists */
} HostGroups;

/* `origin` may be NULL. */
HostGroups host_groups_of(const HostClass *class, const HostOrigin *origin, MrArena *arena);
/* The groups of the old process and of its user that amount to root: "docker,wheel", or NULL. */
const char *host_groups_like_root(const HostOrigin *origin, MrArena *arena);
