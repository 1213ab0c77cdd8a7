#pragma once

/* Decides whether a resource makes progress or stands still. The conditions, the verdict and the
 * alerts all go by this.
 *
 * A node that is not ready has a deadline. Each sign of progress moves it: the next state of a
 * restart, more loaded logs, a smaller backlog. A value counts only if it is the best so far, so a
 * node that goes in circles runs out of time. The resource has a deadline too, which its nodes, its
 * steps and its planned waits move. A new daemon starts all clocks again. Not for tenants. */

#include "monitor.h"

/* What shows no progress for this long stands still. */
#define PROGRESS_PATIENCE_SEC 300
#define PROGRESS_PATIENCE_USEC (PROGRESS_PATIENCE_SEC * SEC)

/* Call it with each plan, before the status is made. `was_ready`: the resource has been ready once.
 */
void progress_note(const Tracked *tracked, const Desire *desire, const Plan *plan,
                   const MrFacts *facts, bool was_ready);
/* Call it instead when a pass fails. `is_stopped`: the cluster stays stopped on request. */
void progress_note_failure(const Tracked *tracked, bool is_stopped);

/* Whether the node is not ready, but stops, starts or catches up as it should. */
bool progress_node_is_healthy(const Tracked *tracked, const char *node);
/* Whether nodes are not ready, and the above holds for each. */
bool progress_is_healthy(const Tracked *tracked);
/* Whether one of those has been restarted or gains on its backlog. */
bool progress_is_restarting(const Tracked *tracked);
/* Whether the whole cluster stops, is stopped or starts on request, and nothing has gone wrong. */
bool progress_is_planned_outage(const Tracked *tracked);
/* Whether the resource has missed its deadline. */
bool progress_is_stalled(const Tracked *tracked);
/* Whether it has done so while a restart cannot begin or does not end. */
bool progress_is_roll_stalled(const Tracked *tracked);
/* Whether a node exits again and again. */
bool progress_has_crash_loop(const Tracked *tracked);
/* Adds `behind` to the description of a node that catches up. */
void progress_describe(const Tracked *tracked, MrTree *node);
