#pragma once

/* The private ports of other hosts' nodes, on a host that is admitted to them although it may run
 * none of them: the daemon's. Each file has a line "#OWNER", and then lines as in peers.h. */

#include "batch.h"

/* Writes the file of the step's instance. Without content, removes it. */
int host_private_ports_set(const char *root, const HostStep *step, MrError *err) _must_check_;
/* Maps each file to {owner, content}. The caller frees the result. */
MrTree *host_private_ports_observe(const char *root);
