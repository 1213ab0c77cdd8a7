#pragma once

/* The daemon's own protocols. One more is a folder with its client, an MrProtocol for that, and a
 * row in table.c. */

#include "link.h"

#define LOOK_TIMEOUT_USEC (5 * UINT64_C(1000000))

extern const MrProtocol protocol_connect, protocol_kafka, protocol_kafka_controllers,
        protocol_kafka_metadata, protocol_tls, protocol_znodes, protocol_zookeeper;

/* One of these, or else one that a plugin brings. NULL: there is none. */
const MrProtocol *protocol_find(const Registry *registry, const char *name);
