#pragma once

/* The foreign clusters that the core sees, with their pools and without their tenants. The core
 * plans an adoption, a take-over or a hand-back for them, from MrEnvironment.foreign. */

#include "inventory.h"

/* A review calls shown_keep() for each such cluster, and then shown_sweep(). `pods` lists the names
 * of its foreign pods. With `is_shared`, it has nodes or a binding of ours. */
void shown_keep(MrPlatform *platform, Watched *cluster, MrTree *take_pods, bool leads,
                bool is_shared);
void shown_sweep(MrPlatform *platform);
void shown_done(MrPlatform *platform);
/* Adds MrEnvironment.foreign, and the foreign nodes of each adoption. */
void shown_observe(MrPlatform *platform, MrObservation *observation);
/* Each takes the key of a cluster, and may return NULL. */
Watched *shown_cluster(const MrPlatform *platform, const char *key);
Inventory *shown_inventory(const MrPlatform *platform, const char *key);
/* Whether that cluster has no foreign pod, or is paused for its adoption. */
bool shown_may_be_taken(const MrPlatform *platform, const char *key);
/* Call when an object of that cluster is foreign no more. */
void shown_note_taken(const MrPlatform *platform, const char *key, const char *kind,
                      const char *name);
