#pragma once

/* Decides which host leads clients to a Service, and which hosts its routes ask for.
 *
 * A route has one host. A router drops the old one as soon as the route changes, and may refuse the
 * new one. So during a change a spare route has the second host:
 *
 * - To a host of the spec: the spare asks for it. Once it is admitted, nodes move and the route
 *   takes it over, which works because the older route wins.
 * - To a generated host: only a new route gets one, and it is named after the route. So the spare
 *   holds the old host while the route is created again.
 *
 * The Service records the host in use. So it is known while routes are gone or cannot be read.
 *
 * A shared Service leads to all nodes, so their certificates get both hosts. Its record, and with
 * it the status, keeps the old host until the roll ends; see join.c. The old host then stays in the
 * certificates until the next change, because taking it out would cost a second roll. */

#include "lower.h"

#define SPARE_SUFFIX "-spare"
/* On a shared Service: the host before the last change. */
#define FORMER_HOST_ANNOTATION "millrace.io/former-host"

typedef struct Routing {
        const char *kind;
        const char *host;       /* in use; NULL: none was admitted yet */
        const char *route_host; /* what the route asks for; NULL: a generated one */
        const char *spare_host; /* NULL: there is no spare */
        const char *former;     /* of a shared Service: the host before `host`, or NULL */
        bool is_former_in_use;  /* some nodes may have only that one in their certificates */
        bool is_lost;           /* a router has refused `host` since */
        bool is_moving;         /* the route is created again in the turn of its node */
        bool is_unreadable;
        bool is_unseen; /* it was admitted earlier, and nothing else is known of the route */
} Routing;

Routing routing_of(const Lowering *lowering, const MrService *service);
/* Records the hosts in the annotations of the Service. */
void routing_record(const Lowering *lowering, const MrService *service, MrTree *body);
/* What a Service without a host waits for; NULL if routers do not answer about it. */
const char *routing_awaited(const Lowering *lowering, const MrService *service);
/* Warns of hosts that are refused, not admitted yet, or not in the spec. */
void routing_warn(const Lowering *lowering, const MrService *service);
