#pragma once

/* Ports that others hold: a program on each host, or a Service in another namespace. */

#include "messages/kafka.h"

/* A Service with this node port is deleted first. A process keeps its port until it ends. */
void sim_ports_take(Sim *sim, int64_t port);
void sim_ports_free(Sim *sim);

/* Why the API server refuses the object, or the launcher the properties of a unit; or NULL. */
const char *sim_ports_refusal(const Sim *sim, const MrTree *object);
/* Adds the sockets to the facts of a host. `machine` is NULL for the only one. */
void sim_ports_observe(const Sim *sim, const struct SimMachine *machine, MrTree *host);
