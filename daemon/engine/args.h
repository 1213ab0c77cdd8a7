#pragma once

/* What the owner of an engine lends it. Every module may read this. */

#include <systemd/sd-event.h>

#include "io/worker.h"
#include "model/registry.h"
#include "store/store.h"

typedef struct EngineArgs {
        sd_event *event; /* all borrowed */
        Store *store;
        const Registry *registry;
        const MrPlugin *platform;
        const MrTree *platform_config; /* section of the configuration, or NULL */
        const MrFollowing
                *following; /* callbacks for a platform that stores resources; may be NULL */
        /* Called once, with the first observation: from now on this replica acts. May be NULL. */
        void (*acts)(void *userdata);
        /* The engine's decisions may be stale. Its owner must free it from the loop, and may create
         * a new one. */
        void (*ended)(void *userdata);
        /* Whether this resource may exist although the store lacks it: it is refused, or its kind
         * is not listed yet. Without `name`, any of its namespace counts, and without `ns` none.
         * May be NULL. */
        bool (*may_lack)(void *userdata, const char *kind, const char *ns, const char *name);
        /* Adds each refused resource to a map, as it is written and by its key. A file that may
         * have others adds null by its path. May be NULL. */
        void (*add_refused)(void *userdata, MrTree *refused);
        /* Whether a refused member of this resource is missing from the store. May be NULL. */
        bool (*lacks_member)(void *userdata, const char *key);
        void *userdata;
        const MrTree *standalone; /* section of the configuration, or NULL */
        /* Paths of the files that a standby gets. Each may be NULL. */
        const char *state, *resources, *settings;
        Worker *worker;
        int64_t grace_sec;  /* how long a node stopped by hand stays down */
        int64_t resync_sec; /* a round at least this often */
        int64_t day_sec;    /* length of a day in certificate lifetimes; 0: a real day */
} EngineArgs;
