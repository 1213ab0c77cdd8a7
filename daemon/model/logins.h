#pragma once

/* The logins of probes go from the parts to the wanted manifests, as the addresses of nodes do. */

#include "sdk/login.h"
#include "sdk/manifest.h"

/* NULL past the last. */
const MrLogin *parts_login_at(const MrParts *parts, size_t i);
/* Copies the strings. */
void manifests_add_logins(MrManifests *manifests, const MrParts *parts);
/* NULL: the probe has none. */
const MrLogin *manifests_find_login(const MrManifests *manifests, const char *probe);
