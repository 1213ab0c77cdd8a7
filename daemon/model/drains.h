#pragma once

/* What only the core asks of the verdicts in sdk/drain.h. */

#include "../sdk/drain.h"

bool drains_are_guarded(const MrParts *parts);
/* The strings must live as long as the parts. */
void drains_set(MrParts *parts, const char *group, MrDrain drain);

/* Whether any wanted manifest follows such a verdict. */
bool drains_are_gated(const MrManifests *manifests);
/* The first reason for which one keeps drains waiting, or NULL. */
const char *drains_wait(const MrManifests *manifests);
/* This one's reason. "": it lets drains go on. NULL: it follows no verdict. */
const char *drains_wait_at(const MrManifests *manifests, const MrManifest *manifest);
