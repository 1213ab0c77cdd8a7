#pragma once

#include "sim.h"

/* Whether a certificate is valid now for whoever trusts this bundle. Either may be NULL. */
bool sim_tls_is_trusted(Sim *sim, const char *certificate, const char *bundle);
