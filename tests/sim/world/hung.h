#pragma once

/* A disk that does not answer, in a world with several machines and messages. Its node answers
 * nobody and cannot end, but a broker without a vote goes on sending heartbeats. hostd calls the
 * disk silent after 20 seconds. */

#include "machines.h"

void sim_disk_hang(Sim *sim, const char *node);   /* that of all its claims */
void sim_disk_answer(Sim *sim, const char *node); /* also one that the node has left */
bool sim_disk_hangs(Sim *sim, const char *node);  /* the one that it has now */

/* Adds the silent disks to an answer of Observe. */
void sim_hung_observe(const Sim *sim, const SimMachine *machine, MrTree *answer);

typedef enum SimHungStep {
        SIM_HUNG_UNTOUCHED, /* the step is carried out as usual */
        SIM_HUNG_FAILS,
        SIM_HUNG_STOPS, /* it has begun a stop that does not end */
} SimHungStep;

SimHungStep sim_hung_step(Sim *sim, SimMachine *machine, const MrTree *step);
