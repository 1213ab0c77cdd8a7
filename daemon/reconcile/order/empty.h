#pragma once

/* The one gate before a node loses its data or starts without it: check, stop, check again, then
 * empty. The operand does the checks; these functions put them in order. */

#include "order.h"

#define WAIT_SECOND_CHECK "SecondCheck"

/* Adds the stop before the removal of a node's data, if that is still to come. `step` has the
 * reason and the result of the present check. Returns what the removal waits for, or NULL. */
const Wait *empty_add_stop(Order *order, const MrNodeWanted *wanted, Step step);
/* The same order holds for a node that left the spec; see MR_HEALTH_UNCHECKED. These add its stop,
 * and return what its removal and its start wait for, or NULL. */
void empty_add_departure(Order *order, const MrNodeHealth *health);
const Wait *empty_removal_waits(const Order *order, const char *node);
const Wait *empty_return_waits(const Order *order, const MrNodeWanted *wanted);
/* Adds the stop of a node that is to start without a disk that it has lost. */
void empty_add_renewal(Order *order, const MrNodeWanted *wanted);
/* Whether a node is down because of this gate, and not stopped by hand. */
bool empty_has_stopped(const Order *order, const MrNodeWanted *wanted);
/* Makes the steps wait that would let a node start without a disk that it has lost. */
void empty_hold_starts(Order *order);
