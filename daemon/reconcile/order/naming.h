#pragma once

/* A node does not start under a name that its certificate lacks. Its platform starts it at each
 * boot, so it does not get that configuration either. Meanwhile it starts and restarts as it was
 * set up before. Pure. */

#include "order.h"

#define WAIT_NAME "CertificateName"

/* Why the node cannot get its new configuration, or NULL. */
const Wait *naming_waits(const PlanInput *input, Plan *plan, const char *node);
/* The same for a restart. One that the new configuration is not needed for does not wait. */
const Wait *naming_restart_waits(const PlanInput *input, Plan *plan, const char *node);
/* Why a node could not start again after it has given up its data, or NULL. */
const Wait *naming_leave_waits(const Order *order, const MrNodeWanted *wanted);
/* Whether other nodes restart although this one is not ready. It may wait for an issuer for long,
 * and the issuer's answer may wait for a roll. */
bool naming_excuses(const PlanInput *input, const char *node);
/* Whether the node cannot serve until other nodes have restarted to accept its certificate. */
bool naming_needs_roll(const PlanInput *input, const char *node);
/* Whether the node could not start as it was set up before, either. */
bool naming_strands(const PlanInput *input, const char *node);
/* Whether its certificate waits for any name, such as that of a way to all nodes. */
bool naming_lacks_any(const PlanInput *input, const char *node);
/* Makes the steps wait that would give a node such a name, or take a name from its certificate. */
void naming_hold_steps(Order *order);
