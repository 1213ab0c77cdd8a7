#pragma once

/* The groups of an adopted node. It keeps those of its old process, but none that amounts to root,
 * unless root's consent names it. */

#include "origin.h"

typedef struct HostGroups {
        const char *primary; /* a number or a name */
        gid_t *others;
        size_t n_others;
        bool drops_listed; /* the user database lists the user in a group that must go */
} HostGroups;

/* `fallback` replaces a primary group that must go. */
HostGroups host_groups_of(const HostOrigin *origin, const char *fallback, MrArena *arena);
/* The groups of the old process and of its user that amount to root: "docker,wheel", or NULL. */
const char *host_groups_like_root(const HostOrigin *origin, MrArena *arena);
