#pragma once

/* The real millctl, against the real API of the simulated daemon. */

#include "sim.h"
#include "source/resources.h"

/* An API server that keeps the Kafka "c". The daemon's store then has only a copy. */
typedef struct SimApiServer {
        Sim *sim;
        Resources *resources; /* the daemon's side */
        MrTree *kafka;
} SimApiServer;

SimApiServer sim_api_server_begin(Sim *sim);
void sim_api_server_patch(SimApiServer *server, const char *json);
void sim_api_server_end(SimApiServer *server); /* the store owns the Kafka again */

/* Returns the exit code, and appends all output. With a `server`, it runs as the kubectl plugin. */
int sim_millctl(Sim *sim, SimApiServer *server, const char *line, MrBuf *out);
