#pragma once

/* Root's consent that millrace inspects and takes one service of this host. Only millctl writes it,
 * as root on that host. No caller of hostd can. */

#include "base/host-paths.h"
#include "files.h"
#include "sdk/field.h"

#define HOST_CONSENTS_DIRECTORY HOST_STATE_DIRECTORY "/consents"

/* Whether there is one. If so, `ret_groups` has the groups that it names. Without it, `arena` may
 * be NULL too. */
bool host_consent_read(const char *root, const char *service, MrArena *arena,
                       MrStrings *ret_groups);
/* Adds the services to a map. */
void host_consents_list(const char *root, MrTree *map);
/* Commas separate the groups. */
int host_consent_write(const char *root, const char *service, const char *groups,
                       MrError *err) _must_check_;
/* Returns 1 if there was one. */
int host_consent_remove(const char *root, const char *service, MrError *err) _must_check_;

/* The instance if the service runs a node of millrace, or NULL. */
const char *host_service_instance(const char *root, const char *service, MrArena *arena);
/* Whether it runs a node that a control host may still manage. `millctl host leave` ends that. */
bool host_service_is_managed(const char *root, const char *service, MrArena *arena);
/* The file that `millctl host leave` puts into each node's directory. */
#define HOST_LEFT_NAME ".left"
