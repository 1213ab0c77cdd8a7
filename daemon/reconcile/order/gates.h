#pragma once

/* Conditions that delay a restart or the discarding of a node's data. Each returns its wait, or
 * NULL if there is none. Waits belong to the plan. Pure. */

#include "gate-table.h"

/* A starting node is not restarted, because log recovery can take any time. A misconfigured node
 * exits and reads the corrected files at its next start. After this time a user can force the
 * restart. */
#define STARTING_PATIENCE_SEC 120

bool gates_is_up(MrNodeState state);
/* Why the node cannot be observed. */
const char *gates_unseen(const PlanInput *input, const char *node);
/* Which disk of the node does not answer, or NULL. */
const char *gates_silent_disk(const PlanInput *input, const char *node);
/* The reason why the node is held. A node that rests is held once it is down. */
const char *gates_hold(const PlanInput *input, const char *node);
/* The wait of a held node, or NULL. */
const Wait *gates_held(const PlanInput *input, Plan *plan, const char *node);
/* The wait for another node's turn. */
const Wait *gates_behind(Plan *plan, const char *node);
/* The wait for a step on another node. `does` is a verb for the message, such as "restarts". */
const Wait *gates_after(Plan *plan, const char *node, const char *does);
/* Peers reject a certificate that has expired or lacks the name of its node, so they may not become
 * ready until this node restarts. */
bool gates_has_expired(const PlanInput *input, const char *node);
/* Other nodes may depend on this restart: the node's certificate has expired, or it serves no
 * clients and all nodes may share its bad configuration. A slow node's is urgent only on request.
 */
bool gates_is_urgent(const PlanInput *input, const char *node);
/* Whether a restart repairs the node, so that no window, pause or trial of limits delays it. */
bool gates_is_repair(const PlanInput *input, const char *node);
/* Whether the node is unready only because it is slow. */
bool gates_is_slow(const PlanInput *input, const char *node);
/* Whether the operand sees a running node serve, at least in part. */
bool gates_serves(const PlanInput *input, const char *node);
/* Why the node cannot restart yet. Inputs that its new configuration lacks are not considered. */
const Wait *gates_turn(const PlanInput *input, Plan *plan, const MrNodeWanted *wanted);
/* Why a running node cannot get lower limits in place yet; see resize.h. */
const Wait *gates_resize(const PlanInput *input, Plan *plan, const char *node);
/* The wait for another node that has yet to stay ready for a minute with its limits. */
const Wait *gates_trial(const PlanInput *input, Plan *plan, const char *waiter);
/* Makes all steps on held or unseen nodes and on unreadable kinds wait, including repairs. Deleting
 * a cluster ignores holds. */
void gates_keep_held(const PlanInput *input, Plan *plan);
/* Removes the steps that a foreign node would notice. */
void gates_spare_foreign(const PlanInput *input, Plan *plan);
/* Makes the steps of a paused resource wait, except those that protect a claim. */
void gates_keep_paused(const PlanInput *input, Plan *plan);
/* Whether it is a retained node that is not ready; see sdk/retained.h. */
bool gates_awaits_retained(const PlanInput *input, const char *node);
const Wait *gates_discard(const PlanInput *input, Plan *plan, const char *node);
/* Why a node cannot start empty yet, after a discard or in place of a lost node. */
const Wait *gates_empty_start(const PlanInput *input, Plan *plan, const MrNodeWanted *wanted);
/* A node that is due to restart, or about to stop or to get lower limits, or NULL. It has the
 * disruption lock. */
const char *gates_who_stops(const PlanInput *input, const Plan *plan);
