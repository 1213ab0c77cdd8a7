#pragma once

/* The serial that each simulated hostd keeps. It outlasts the daemon and a power cut. */

#include "machines.h"

/* A NULL machine is the only host. A negative value makes its hostd one that keeps no serial. */
int64_t *sim_serial(const SimMachine *machine);
void sim_serial_init(Sim *sim);
/* Adds it to the facts of a host. */
void sim_serial_observe(const SimMachine *machine, MrTree *host);
