#pragma once

/* Who may connect to a port. */

#include "manifest.h"

/* Among the `peers` of a guarded endpoint, these words stand beside its networks. An endpoint
 * without a listener and without peers admits only its resource's nodes, the daemon and root. */
#define MR_PEER_MACHINES "machines"         /* all machines of the platform */
#define MR_PEER_OWN_MACHINES "own-machines" /* those of its resource's nodes and of the daemon */
/* Among containers, "namespace/NAME" admits the pods of a namespace, and "namespace/" with an
 * asterisk those of all. The resource's firewall must have an access for the port. */
#define MR_PEER_NAMESPACE "namespace"

/* A step on a file of this name changes who may connect. */
#define MR_PEERS_FILE "peers"
/* A node's file of this name shuts out replaced machines. It does not wait for a restart. */
#define MR_FENCE_FILE "fence"
#define MR_FENCE_HEAD "# replaced hosts\n" /* all that it has while it shuts nothing out */

/* The platform tells users whom it admits: the name of a listener or port → "any address". */
void mr_manifests_admit(MrManifests *manifests, const char *port, const char *who);
const MrPairs *mr_manifests_admitted(const MrManifests *manifests);
