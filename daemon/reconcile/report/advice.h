#pragma once

/* What a user can do about a node, by the means that the platform offers: a command on a host, an
 * annotation where an API server keeps the objects. Pure. */

#include "manifest.h"
#include "platform.h"

/* All take a NULL platform for one without annotations. */
const char *advice_to_hold(MrArena *arena, const MrPlatformOps *platform, const char *node);
const char *advice_to_restart(MrArena *arena, const MrPlatformOps *platform, const char *node);
/* How to restart a node with its new configuration against the safety rules. */
const char *advice_to_force(MrArena *arena, const MrPlatformOps *platform, const char *ns,
                            const MrNodeFact *node);
/* Says that a resource is paused, and how that ends. The text is static. */
const char *advice_to_resume(const MrPlatformOps *platform);
