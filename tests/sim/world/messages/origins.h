#pragma once

/* Nodes in a user's own units on the first host, and what its hostd does to adopt them. Every step
 * of the host is checked against the rules of an adoption. A world with migrations can have them
 * too, and only it has ZooKeeper servers among them. */

#include "kafka.h"

/* Starts a unit that is named like the node that will replace it. Its data is in /srv/NODE. */
void sim_origin_add(Sim *sim, const char *node, const char *version, const char *properties);
/* Its {version, properties, arguments, directory, disk} while the old unit has the node, or NULL.
 */
const MrTree *sim_origin_running(const Sim *sim, const char *node);
/* Somebody removes the old unit. A process that it has started goes on. */
void sim_origin_vanish(Sim *sim, const char *node);
void sim_origin_restore(Sim *sim, const char *node);
bool sim_origin_has_vanished(const Sim *sim, const char *node);
size_t sim_origins_count(const Sim *sim, const char *flag); /* "recorded", "taken" or "finished" */

void sim_origins_observe(Sim *sim, MrTree *answer);
/* Returns whether that was all of the step. */
bool sim_origins_step(Sim *sim, const MrTree *step);
/* Why the host refuses the step, or NULL. */
const char *sim_origins_refusal(const Sim *sim, const MrTree *step);

#define SIM_ORIGIN_CLUSTER_ID "MkU3OEVBNTcwNTJENDM2Qg"
/* The node is taken while its old process still stops. */
void sim_origin_block(Sim *sim, const char *node);
