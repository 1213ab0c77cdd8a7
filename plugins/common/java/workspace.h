#pragma once

/* Files of a node that appear at other paths, or as environment variables. A node's directory is
 * flat, so the file "workspace" lists those places for the launcher. That is also how the mounts
 * and variables of a container template work on a platform without containers. */

#include "facts.h"
#include "part.h"

#define EXTERNAL_DIRECTORY "/opt/kafka/external-configuration/"

typedef struct Workspace {
        const MrResource *resource;
        const MrFacts *facts;
        MrParts *parts;
        MrArena *arena;
        MrPairs files;       /* name → content; a change restarts the node */
        MrPairs loose_files; /* the same for files that are read on each use */
        MrPairs links;       /* path → name of a file */
        MrPairs stores;      /* the same for key stores of Java */
        MrPairs variables;   /* environment variable → name of a file */
        bool lacks_files;    /* a mount names a key that is not there */
} Workspace;

Workspace workspace_of(const MrResource *resource, const MrFacts *facts, MrParts *parts);
/* Whether the facts come from real hosts, and the resource is not being deleted. */
bool workspace_is_observed(const Workspace *space);
/* The name of the node's file for one key of a Secret or a ConfigMap. */
const char *workspace_file_name(MrArena *arena, const char *kind, const char *name,
                                const char *key);
/* Provides one key of a Secret or a ConfigMap at a path. A change restarts nothing. Returns false
 * if there is no such value. */
bool workspace_link(Workspace *space, const char *path, bool is_secret, const char *name,
                    const char *key);
/* Adds a PEM file, and a key store of Java with its content and the empty password. */
void workspace_add_store(Workspace *space, const char *path, MrFile file);
/* These take the user's templates, which may be NULL. */
int workspace_add_variables(Workspace *space, const MrTree *container, MrError *err) _must_check_;
int workspace_add_mounts(Workspace *space, const MrTree *pod, const MrTree *container,
                         MrError *err) _must_check_;
/* One element of volumeMounts. */
int workspace_add_mount(Workspace *space, const MrTree *pod, const MrTree *asked,
                        MrError *err) _must_check_;
/* Without the file "workspace", which gives the node another working directory. */
void workspace_add_files(const Workspace *space, const char *node);
void workspace_add_parts(const Workspace *space, const char *node);
