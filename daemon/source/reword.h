#pragma once

#include "io/command-name.h"
#include "sdk/tree.h"

/* Passes the texts of the conditions and the verdict through command_for_cluster() or its reverse.
 */
void status_reword(MrTree *status, char *(*rewrite)(const char *message));

/* Turns a stored status, which may be NULL, into the one for an API server. Another operator's CRD
 * drops STATUS_MANAGES but keeps all conditions, so a condition repeats that field. */
void status_export(MrTree *status);
/* Returns the resource with that condition turned into the field, or NULL if it has no such
 * condition. The caller frees it. */
MrTree *status_import(const MrTree *resource);
