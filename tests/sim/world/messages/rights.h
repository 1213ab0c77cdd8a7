#pragma once

/* The daemon's rights on Kubernetes, and the aliases whose names depend on one. */

#include "kafka.h"

/* kubernetes.c. `kind` is that of a manifest. The cluster is in the namespace "default". */
void sim_kubernetes_lose_right(Sim *sim, const char *kind, const char *ns);
void sim_kubernetes_regain_rights(Sim *sim);

/* aliases.c */
void sim_kubernetes_use_aliases(Sim *sim); /* before the cluster exists */
void aliases_assign_address(SimKafka *kafka, MrTree *service, const MrTree *former);
/* The Service whose address an EndpointSlice gives to HOST.SERVICE, or NULL. */
const MrTree *aliases_resolve(const SimKafka *kafka, const char *host, const char *service);
