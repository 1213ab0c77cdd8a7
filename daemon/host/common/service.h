#pragma once

/* Whether systemd could start a service that millrace did not make. */

/* "missing", "masked", or NULL if it has a unit file. The files decide and not what systemd has
 * loaded, because that lasts only until the next reload. */
const char *host_service_fault(const char *root, const char *service);
