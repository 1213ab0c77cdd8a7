#pragma once

/* The inputs of a node are the Secrets and ConfigMaps that it needs to start, and that its resource
 * does not generate. Pure. */

#include "loaded.h"

/* The first one that is missing, with what to do about it, or NULL. */
const char *inputs_missing(const Loading *loading, const MrParts *parts, const MrNodeWanted *node);
/* Makes each node pending that lacks one. */
void inputs_await(const Loading *loading, MrManifests *wanted);
