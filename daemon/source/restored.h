#pragma once

/* The signs by which a running daemon knows that the API server was restored from a backup. */

#include "sdk/field.h"
#include "store/store.h"

/* Whether the resource has a lower generation than its stored copy. Beside the newer stored status,
 * its spec would look like an edit. */
bool restored_is_older(Store *store, const MrKind *kind, const char *ns, const MrTree *resource);
/* For a tenant that is gone: whether it had our finalizer, which would have shown a deletion. */
bool restored_has_vanished(Store *store, const MrKind *kind, const char *ns, const char *name);
