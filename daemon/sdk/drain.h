#pragma once

/* On some platforms, other clients may stop nodes to empty a machine: a drain. A guard limits only
 * how many nodes are down. It can also follow the rules for a restart.
 *
 * The operand asks for that, the core judges the health of each guard's nodes, and the platform
 * lowers the verdict. */

#include "manifest.h"

typedef struct MrDrain {
        MrWait wait; /* why a drain must stop no node now; without a message, it may stop one */
        MrStrings exempt; /* nodes that it may stop anyway, because the others do without them */
} MrDrain;

/* For an operand. It holds for all guards of the resource. */
void mr_parts_guard_drains(MrParts *parts);

/* For a platform. NULL: this guard limits only the number. */
const MrDrain *mr_parts_drain(const MrParts *parts, const char *group);
/* Says that this wanted manifest keeps drains waiting, and why. With NULL it lets them go on, and
 * is written only on a fresh view. */
void mr_manifests_gate_drains(MrManifests *manifests, const MrManifest *manifest,
                              const char *waits);
