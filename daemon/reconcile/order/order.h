#pragma once

/* Declarations shared by the files that order a plan. plan_make() is in order.c. */

#include "reconcile/diff.h"

typedef struct Order {
        const PlanInput *input;
        Plan *plan;
        Diff *diff;
        const char *leaving; /* the node that this plan takes down on purpose, or NULL */
} Order;

/* Why the running node has to restart, or NULL. */
const char *order_restart_reason(Order *order, const MrNodeWanted *wanted);
/* The first node that still has to restart, or NULL. */
const char *order_runs_as_before(Order *order);
/* Adds a create or update step. `waits` may be NULL. */
void order_add_change(Order *order, const Change *change, const Wait *waits, bool is_in_roll);
/* Adds a remove step. `waits` may be NULL. */
void order_add_removal(Order *order, const Change *change, const Wait *waits, bool is_gated);
/* The wait for what must exist first, or NULL without `pending`. */
const Wait *order_object_wait(const Order *order, const char *pending);
/* starts.c: add the start of a wanted node, and of a retained one that is needed. */
void order_add_start(Order *order, const MrNodeWanted *wanted);
void order_start_retained(Order *order, const char *node);
/* Adds the repairs of owners and modes that prevent a start. They never wait for a turn. */
void order_add_repairs(Order *order);
/* Lets a held node come back from a reboot as it is now: running or stopped. These steps carry the
 * hold out, so it must not keep them. */
void order_add_boots(Order *order);
/* ways.c: whether the change creates a way, such as a service or route. */
bool order_is_new_way(const Change *change);
/* Adds a new way. One that replaces a way still in use is added with the node's restart
 * (`is_turn`), any other before it. */
void order_add_way(Order *order, const Change *change, const Wait *waits, bool is_turn);
/* Adds the removals of ways that hold a name or port which this way needs. */
void order_make_room(Order *order, const Change *way, const Wait *waits, bool is_in_roll);
/* Whether this removal is planned together with the way that replaces it. */
bool order_is_replaced(const Order *order, const Change *removal);
/* Whether a wanted way needs a name or port that this one holds. */
bool order_is_had(const Order *order, const MrManifest *found);
typedef struct Laggard {
        const char *node; /* NULL: there is none */
        const char *does; /* for gates_after() */
} Laggard;
/* The first node that still needs the old form of an object that all share. Clients can use a new
 * host only when each node has it in its certificate, and some load that without a restart. */
Laggard order_laggard(Order *order, const MrManifest *shared);
/* removals.c: adds the removals, in the opposite order of creation. */
void order_removals(Order *order);
/* leave.c: adds discards, moves and rests. */
void order_leaves(Order *order);
/* The reason that a user gave for discarding the node's data, or NULL. */
const char *order_discard_reason(const Order *order, const char *node);
/* Whether the node's next start completes its discard: its data is removed, or was lost. */
bool order_begins_anew(const Order *order, const char *node);
bool order_has_data(const Order *order, const char *node);
/* Any object of the node that exists, or NULL. */
const MrManifest *order_object_of(const Order *order, const char *node);

/* deadlock.c: adds advice to a restart whose wait may never end. */
void order_name_way_out(Order *order);
