#pragma once

/* The table of routes says who may call what. A request that matches no row is refused. */

#include <stdbool.h>

typedef struct Call Call;

/* Each role may call its own routes and those of the roles after it. */
typedef enum Role {
        ROLE_LOCAL, /* whoever can open the UNIX socket */
        ROLE_EDIT,
        ROLE_TEAM, /* the exception: it has only discovery and the routes with ROUTE_TEAM */
        ROLE_VIEW,
        ROLE_NONE,
} Role;

/* Without a flag, a user who is limited to namespaces must name one of them in the path. */
typedef enum RouteFlags {
        /* Also served on the plain TCP port, to anyone. */
        ROUTE_MONITORING = 1U << 0,
        /* The answer has no data of any resource, so it needs neither a namespace nor masks. */
        ROUTE_STATIC = 1U << 1,
        /* The handler applies a user's namespaces itself if the path names none. */
        ROUTE_FILTERS = 1U << 2,
        /* The answer tells of other namespaces than the path's, so limited users are refused. */
        ROUTE_ALL_NAMESPACES = 1U << 3,
        /* It stores nothing although it is no GET, so it is not logged. */
        ROUTE_READS = 1U << 4,
        /* The handler honors dryRun. Other writes refuse it. */
        ROUTE_DRY_RUN = 1U << 5,
        /* The role team may call it for its kinds. The handler checks kinds outside the path. */
        ROUTE_TEAM = 1U << 6,
        /* It hands out secrets other than as objects, so the log counts it as a read of them. */
        ROUTE_SECRETS = 1U << 7,
        /* The write needs no engine, so a deposed daemon takes it too. */
        ROUTE_DEPOSED = 1U << 8,
} RouteFlags;

typedef struct Route {
        const char *methods; /* separated by spaces; NULL ends the table */
        /* {api} is "api/v1" or "apis/GROUP/VERSION". {ns} is "namespaces/NAME", and {ns?} may be
         * absent. {group}, {plural} and {name} are one segment each. */
        const char *path;
        Role role;
        unsigned flags;
        void (*handle)(Call *call); /* sends a complete response */
} Route;

/* Sets the call's route, its kind and the parts of its path. Returns -ENOENT for an unknown path,
 * and -EOPNOTSUPP for a method that the path lacks. Use call_done() in any case. */
int route_find(Call *call, const char *method, const char *path);
