#pragma once

/* While a node's new configuration waits, the core may restart it with the objects that it has, for
 * a certificate. A platform says here why that start would fail, or lose data. */

#include "manifest.h"

/* Does nothing without `why`. */
void mr_manifests_forbid_restart(MrManifests *manifests, const char *node, const char *why);
const char *mr_manifests_restart_obstacle(const MrManifests *manifests, const char *node);
