#pragma once

/* What the objects of Kafka, ZooKeeper and the workers have in common. */

#include "part.h"

/* `storage` is the volume's subtree of the spec. */
void objects_tag_volume(MrArena *arena, MrVolume *volume, MrTags tags, const MrTree *storage);
/* The template of the tags may set maxUnavailable. */
void objects_tag_guard(MrGuard *guard, MrPairs selector, MrTags tags);
/* Takes the resources and the probes from a section such as spec.kafka. */
void objects_read_section(MrWorkload *workload, const MrTree *section);
/* Opens the node's auxiliary ports, such as metrics, to all. Returns how many it added to `ret`. */
size_t objects_open_ports(const MrParts *parts, const char *node, MrAccess *ret);
/* The daemon, in any namespace. */
MrPeer objects_operator_peer(MrArena *arena);
