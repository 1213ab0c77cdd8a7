#pragma once

#include "sim.h"

/* Whether a certificate is valid now for whoever trusts this bundle. Either may be NULL. */
bool sim_tls_is_trusted(Sim *sim, const char *certificate, const char *bundle);
/* As a client verifies it. */
bool sim_tls_has_name(const char *pem, const char *name);
/* The view of the probe "tls". */
MrTree *sim_see_tls(Sim *sim, const MrProbe *probe, const MrManifests *wanted);
