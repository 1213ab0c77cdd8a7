#pragma once

/* The foreign clusters that the core sees, with their pools and without their tenants. The core
 * plans a take-over or a hand-back for them, from MrEnvironment.foreign. */

#include "kubernetes/live.h"

/* A review calls shown_keep() for each such cluster, and then shown_sweep(). `pods` lists the names
 * of its foreign pods. */
void shown_keep(MrPlatform *platform, Watched *cluster, MrTree *take_pods, bool leads);
void shown_sweep(MrPlatform *platform);
void shown_done(MrPlatform *platform);
/* MrEnvironment.foreign. The caller frees it. */
MrTree *shown_fact(const MrPlatform *platform);
/* Whether the cluster of this key is surveyed, and has no foreign pod. */
bool shown_is_stopped(const MrPlatform *platform, const char *key);
/* Call when an object of that cluster is foreign no more. */
void shown_note_taken(const MrPlatform *platform, const char *key, const char *kind,
                      const char *name);
