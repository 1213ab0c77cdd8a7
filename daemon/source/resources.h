#pragma once

/* Syncs resources from a platform such as an API server into the store, and their status back. An
 * invalid resource gets the error in its status, and its previous version stays in force. */

#include "model/registry.h"
#include "store/store.h"

typedef struct Resources Resources;

Resources *resources_new(const Registry *registry, Store *store, const MrTree *standalone);
Resources *resources_free(Resources *resources);
DEFINE_CLEANUP(Resources *, resources_free);
/* The callbacks to pass when the platform is opened. */
const MrFollowing *resources_following(const Resources *resources);
/* Call this before the loop runs. No callback arrives earlier. */
void resources_attach(Resources *resources, const MrPlatformOps *ops, MrPlatform *platform);
/* Makes this replica the active one. Until then another replica may write statuses, and they are
 * copied into the store. */
void resources_activate(Resources *resources);
/* How many resources of the platform are refused now. */
size_t resources_refused(const Resources *resources);
/* A refused resource as its user wrote it, with the refusal in its status. NULL: it is not refused.
 * The caller frees it. */
MrTree *resources_get_refused(const Resources *resources, const char *key);
/* Whether a member of the resource with this key has run, is refused, and is not in the store. */
bool resources_lack_member(const Resources *resources, const char *owner);
/* These two are for EngineArgs. */
bool resources_may_lack(const Resources *resources, const char *kind, const char *ns,
                        const char *name);
void resources_add_refused(const Resources *resources, MrTree *refused);
