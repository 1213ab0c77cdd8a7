#pragma once

/* Per-port access control for the nodes on this host. A node's file "peers" has lines "PORT
 * NETWORK". A listed port accepts only these networks and the host itself. systemd's
 * IPAddressAllow= cannot do this, because it applies to all ports of a unit.
 *
 * A file "private-ports" has lines "PORT ADDRESS", or "PORT" for a port of this host. From this
 * host, only root, the daemon and the account of workers may connect to them. With "PORT root",
 * only root may.
 *
 * A file "fence" has lines "PORT ADDRESS". That address and this host cannot reach each other on
 * that port, whatever the other files allow. */

#include "internal/network.h"
#include "sdk/error.h"
#include "sdk/str.h"

#define PEERS_NAME "peers"
#define PEERS_PRIVATE_NAME "private-ports"
#define PEERS_FENCE_NAME "fence"
/* More such files; see private-ports.h. */
#define PEERS_PRIVATE_DIRECTORY "/var/lib/millrace-host/private-ports"
/* It exists while the rules could not be loaded. */
#define PEERS_FAILED "/run/millrace-peers/failed"
#define PEERS_UNIT "millrace-peers.service"
#define PEERS_FILTER "/usr/sbin/nft"
#define PEERS_TABLE "millrace"

/* "ADDRESS" or "ADDRESS/BITS", parsed and reformatted so that no input text is passed on. */
typedef struct PeerNetwork {
        int family; /* AF_INET or AF_INET6 */
        char text[NETWORK_TEXT_MAX];
} PeerNetwork;

/* Returns false if `text` is NULL or invalid. */
bool peer_network_read(const char *text, PeerNetwork *ret);

/* Appends an nft(8) script that replaces our table with the rules of all nodes. Returns the number
 * of restricted ports. `root` is a path prefix for tests. */
int peers_rules(const char *root, MrBuf *out, MrError *err) _must_check_;

/* Whether these kernel notifications show that a process other than `ours` changed or removed our
 * table. Pure. */
bool peers_are_touched(const void *news, size_t size, uint32_t ours);
/* A socket with these notifications, or -errno. */
int peers_listen(void);
