#pragma once

/* No wait lets a certificate expire, or keeps a dropped CA:
 *
 * - A file of certificates that the node reloads is written at once.
 * - For other such files the node restarts. That waits for a window or for its new configuration
 *   until a deadline; see reconcile/renewal.h. Then the node gets only those files, and restarts in
 *   its turn with the configuration that it has.
 * - Holds and pauses still hold, and the status warns. */

#include "order.h"
#include "reconcile/renewal.h"

Loading renew_loading(const PlanInput *input, Plan *plan);
/* Whether the object is this file, or holds it among several. */
bool renew_has_file(const MrManifest *object, const MrFile *file);
/* Why a restart with the present configuration would do harm, or NULL. */
const char *renew_obstacle(const PlanInput *input, const Loading *loading, const char *node,
                           const Renewal *renewal);
/* Why the node has to restart even without its new configuration, or NULL. */
const char *renew_reason(const Order *order, const MrNodeWanted *wanted);
/* Whether certificates are all that the node's restart would change. */
bool renew_is_all(Order *order, const MrNodeWanted *wanted);
/* Adds the changes for a restart with the present configuration. `turn` may be NULL. */
void renew_add_changes(Order *order, const MrNodeWanted *wanted, const Wait *turn);
/* Adds the changes of reloaded files whose usual steps wait. Call it after those. */
void renew_add_reloads(Order *order);
/* Whether the step changes only a part of a node's object, and leaves its configuration. */
bool renew_has_made(const PlanInput *input, const Step *step);
/* In a plan for certificates alone, makes all other steps wait; see internal/certificates.h. */
void renew_hold_others(const PlanInput *input, Plan *plan);
/* Whether such a plan has anything to do, now or at a deadline. */
bool renew_has_work(const PlanInput *input, Plan *plan);
/* renew-warn.c: warns of certificates that the finished plan keeps waiting. */
void renew_warn(const PlanInput *input, Plan *plan, MrManifests *wanted);
