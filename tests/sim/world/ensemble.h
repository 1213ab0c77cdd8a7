#pragma once

/* ZooKeeper members that go by their own lists of servers, as they do while the size changes. */

#include "sim.h"

/* The voters in the list that the member runs with, or would start with. */
size_t sim_ensemble_listed(const Sim *sim, const SimNode *node);
bool sim_ensemble_observes(const SimNode *node);
/* Whether the member can serve: it finds a leader, or one is elected now. */
bool sim_ensemble_admits(Sim *sim, const SimNode *node);
/* Whether it cannot serve until the only other member has restarted. */
bool sim_ensemble_waits(const Sim *sim, const SimNode *node);
/* Whether it is the last member, and the others run and have data. */
bool sim_ensemble_spares(const Sim *sim, const SimNode *node);
/* After a member has started or ended: checks the lists, and deposes a leader without a majority.
 */
void sim_ensemble_review(Sim *sim);
