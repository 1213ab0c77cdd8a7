#pragma once

/* An origin records how another unit ran a node before its adoption. hostd reads the user, java and
 * jars from the running process, so no caller can choose them. */

#include "base/host-paths.h"
#include "batch.h"
#include "files.h"

#define HOST_ORIGINS_DIRECTORY HOST_STATE_DIRECTORY "/origins"
/* It sorts after override.conf. */
#define HOST_BLOCK_NAME "zz-millrace.conf"

struct HostOrigin {
        const char *instance;
        const char *class_name;
        const char *service;
        const char *owner;
        const char *cluster_id;
        const char *version;
        MrPairs directories; /* claim → path */
        const char *user;
        int64_t gid;
        MrInts groups;
        int is_consented;      /* false for an adoption of 0.3, which keeps all groups */
        MrStrings kept_groups; /* those that root's consent names */
        const char *java;
        const char *class_path;
        const char *cwd;       /* may be NULL */
        const char *former;    /* the instance of a service that millrace made, or NULL */
        MrPairs former_claims; /* its claims → their data/, or "" for an adopted one */
        int reads_home;
        int is_bound;     /* another unit stops when the service becomes inactive */
        int is_taken;     /* the service must not run */
        int is_finished;  /* for good */
        int64_t stop_sec; /* the service's own stop timeout; 0: not taken yet, or by 0.4 or older */
        int64_t since;    /* of the last change */
};

/* *ret is NULL if the instance has none. The arena owns it. */
int host_origin_read(const char *root, const char *instance, MrArena *arena, HostOrigin **ret,
                     MrError *err) _must_check_;
/* A list of HostOrigin. */
int host_origins_read(const char *root, MrArena *arena, MrList *ret, MrError *err) _must_check_;
int host_origin_write(const char *root, const HostOrigin *origin, MrError *err) _must_check_;
/* The consent goes with it. */
int host_origin_remove(const char *root, const HostOrigin *origin, MrError *err) _must_check_;
/* What Observe tells of it. The caller frees the map. */
MrTree *host_origin_summary(const HostOrigin *origin);

/* Writes the drop-in that keeps the service from running the node. Returns 1 if it changed. */
int host_origin_block(const char *root, const HostOrigin *origin, MrError *err) _must_check_;
/* Replaces it with one that only keeps the stop commands from running. */
int host_origin_ease(const char *root, const HostOrigin *origin, MrError *err) _must_check_;
bool host_origin_is_blocked(const char *root, const HostOrigin *origin);
/* Opens a directory that millrace did not make, for reading. Returns -1 on failure. */
int host_origin_open(const char *root, const char *directory);
