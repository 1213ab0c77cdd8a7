#pragma once

/* Clones of a control host have the same brain. So a host admits one process of its brain at a
 * time, the holder, which it knows by its connection to the bus.
 *
 * A connection over a dead link lingers. So the holder is challenged whenever another process
 * calls, and loses the host unless it calls again in time. Without a rival, that costs nothing. */

#include "sdk/tree.h"

typedef struct HostHolder {
        char *connection;         /* of the admitted daemon; NULL: none */
        MrTree *brain;            /* the hold counts only in this term */
        MrTree *daemon;           /* {token, started, name, calls}, as a rival gets it */
        uint64_t challenged_usec; /* the first challenge that it has not answered; 0: none */
} HostHolder;

typedef struct HostCaller {
        const char *connection;
        uint64_t now_usec;
} HostCaller;

void host_holder_drop(HostHolder *holder);
/* The method Hold. `kept` is the brain of this host, and may be NULL. Returns 1 if another process
 * holds the host. Then challenge that one. */
int host_holder_ask(HostHolder *holder, HostCaller caller, const MrTree *kept,
                    const MrTree *request, MrError *err) _must_check_;
/* Whether another process of this brain holds the host. Then challenge that one. */
bool host_holder_refuses(HostHolder *holder, HostCaller caller, const MrTree *brain);
