#pragma once

/* What a refused resource changes in the store all the same; see model/protections.h. */

#include "index.h"

/* Adds the protections of the platform's resource to its stored copy. */
void protect_copy(const Registry *registry, Store *store, const MrTree *resource);
/* Stores a refused resource of the platform that has no copy yet. Fails if it cannot be decoded. */
int protect_stand_in(const Registry *registry, Store *store, const MrTree *resource);
/* Without a stored copy no pass runs, and none can warn later. So the status of the refusal says at
 * once when the resource's certificates expire. */
void protect_warn_of_expiry(Store *store, const char *ns, const char *key, const MrTree *refusal,
                            MrTree *status);

typedef struct ProtectedFile {
        const Registry *registry;
        Store *store;
        SourceIndex *index;
        int64_t takeover_usec; /* see takeover.h */
        const char *path;
        MrTree *missed;  /* map that gets the keys of the owners of its members that are not stored
                          */
        MrTree *written; /* map that gets its resources; see `add_refused` in EngineArgs */
} ProtectedFile;

/* Adds the protections in a refused file to the resources that it would replace. */
void protect_file(const ProtectedFile *file);
