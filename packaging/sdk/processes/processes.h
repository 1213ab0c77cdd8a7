#pragma once

/* An example platform. It runs the nodes of one cluster as child processes of the daemon, each on
 * a loopback address of its own. Read the contract of a platform first, and then plugin.c, lower.c,
 * observe.c, apply.c and script.c.
 *
 * All its state is in files, so a new daemon finds the nodes of the last one:
 *
 *      nodes/NODE/files/NAME   a manifest of the kind File
 *      nodes/NODE/process.json the body of its Process: how the node starts next
 *      nodes/NODE/run.json     that body at its last start, with `since`, and `deadline` in a stop
 *      nodes/NODE/start        a script that checks the disk, and then becomes the node's process
 *      nodes/NODE/lock         locked by its process
 *      nodes/NODE/log          its output
 *      claims/CLAIM/claim.json the body of its Volume
 *      claims/CLAIM/filled     exists once data/ was formatted
 *      claims/CLAIM/data/      the node's disk
 *      removed/                data that the platform no longer uses. It never deletes any */

#include "plugin.h"

/* Manifests are applied in this order, and removed in the opposite one. */
enum { RANK_VOLUME, RANK_FILE, RANK_PROCESS };

/* platform_config of millraced.yaml. */
typedef struct Config {
        const char *directory, *resource, *java, *software, *version, *libs;
        const char *root, *ns; /* derived from the first two */
} Config;

struct MrPlatform {
        MrPlatformArgs args;
        MrArena *arena;
        Config config;
        sd_event_source *watch, *observing, *applying;
        char *last; /* the summary of the last state that the core knows of */

        MrObserved observed;
        void *observed_userdata;

        const MrAction *actions; /* borrowed until `applied` is called */
        size_t n_actions, n_done;
        MrApplied applied;
        void *applied_userdata;
};

/* lower.c */
int lower(const MrPlatformOps *ops, const char *ns, const MrParts *parts, const MrFacts *facts,
          MrManifests *ret, MrError *err);

/* observe.c. The caller frees `ret`, also after a failure. */
int observe_host(const Config *config, MrTree *host, MrError *err);
int observe_all(const Config *config, MrObservation *ret, MrError *err);
bool observe_listener(const char *address, int64_t port);

/* apply.c. Both return 1 while a process is still stopping. Call them again then. */
int apply_action(MrPlatform *platform, const MrAction *action, MrError *err);
int apply_stop(const Config *config, const char *node, bool is_removed, MrError *err);

/* script.c. `claim` is the body of the node's Volume, and `command` ends with NULL. */
int script_write(const char *path, const char *data, const MrTree *claim, char **command,
                 MrError *err);

/* disk.c. A missing file reads as false, NULL or 0. Any other failure also sets `err`, which keeps
 * its first error. So a caller reads all that it needs, and checks `err` before it uses that. */
bool disk_has(const char *path, MrError *err);
MrStrings disk_list(MrArena *arena, const char *path, MrError *err);
const char *disk_read(MrArena *arena, const char *path, MrError *err);
MrTree *disk_read_json(const char *path, MrError *err);
/* The process that has locked the file. */
pid_t disk_lock_holder(const char *path, MrError *err);
/* These two create missing parents. Only the daemon's user can read the file. */
int disk_write(const char *path, const char *text, MrError *err);
int disk_write_json(const char *path, const MrTree *tree, MrError *err);

static inline const char *node_path(MrArena *arena, const Config *config, const char *node,
                                    const char *file) {
        return mr_arena_strf(arena, "%s/nodes/%s/%s", config->root, node, file);
}

static inline const char *file_path(MrArena *arena, const Config *config, const char *node,
                                    const char *name) {
        return mr_arena_strf(arena, "%s/nodes/%s/files/%s", config->root, node, name);
}

static inline const char *claim_path(MrArena *arena, const Config *config, const char *claim,
                                     const char *file) {
        return mr_arena_strf(arena, "%s/claims/%s/%s", config->root, claim, file);
}
