#pragma once

/* A bridge asks for no login, and lends its own to each client. So on hosts it admits only the
 * platform's machines, and the networks in an annotation. */

#include "workers/workers.h"

#define BRIDGE_PEERS_ANNOTATION "millrace.io/allowed-networks"

int bridge_peers_admit(const MrResource *resource, MrError *err) _must_check_;
/* Guards the HTTP port of the nodes in the parts. */
void bridge_peers_guard(const Workers *workers);
