#pragma once

/* One node of a made-up database on one platform. A rig stands for all that is outside the plugin:
 * hostd and systemd, an API server and a kubelet, or Java. */

#include "model/facts.h"
#include "plugin.h"

#define RIG_NODE "a-0"
#define RIG_CLAIM "data-a-0"
#define RIG_OWNER "Kafka/default/a"
#define RIG_PASSWORD "hunter2"

typedef struct World World;

typedef struct Rig {
        const char *platform;
        void (*begin)(World *w); /* sets `ops` and `state` */
        void (*observe)(World *w, MrObservation *ret);
        void (*run)(World *w);       /* creates what is wanted, and lets the node fill its disk */
        void (*lose_disk)(World *w); /* the claim is gone as a whole */
        void (*end)(World *w);
        /* Runs the script `damage` in the volume. Then starts the node as its supervisor would,
         * without a call of the plugin. Returns whether the node's program would run. */
        bool (*starts_alone)(World *w, const char *damage);
} Rig;

struct World {
        const Rig *rig;
        const MrPlatformOps *ops;
        void *state;
        MrArena *arena;
        MrParts *parts;
        MrPairs records; /* as the daemon's store keeps them */
        MrObservation seen;
        MrManifests *wanted;
};

extern const Rig rig_of_hosts, rig_of_kubernetes, rig_of_openshift, rig_of_processes;

/* For cmocka. The state is a Rig before, and a World after. */
int world_begin(void **state);
int world_end(void **state);

void world_observe(World *w);
/* The facts of the last observation. The caller frees them. */
MrFacts *world_facts(World *w);
/* Lowers the parts with those. */
int world_lower(World *w, MrError *err);
/* The first part of that kind, and for a file the one with that name. */
MrPart *world_part(World *w, MrPartKind kind, const char *file);

/* Whether millrace-launch accepts the disks for the files of this node's directory. The directory
 * and all paths in those files are below `root`. */
bool launcher_accepts(World *w, const char *root, const char *node_directory);

/* Only for the example, which really acts. The script runs in the folder of its resource. */
int processes_observe(World *w, MrObservation *ret, MrError *err);
int processes_apply(World *w, MrVerb verb, const MrManifest *manifest, MrError *err);
void processes_shell(World *w, const char *script);
