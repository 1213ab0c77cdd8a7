#pragma once

/* An applier is a resource that makes a tool apply a path of a repository, such as a Kustomization
 * of Flux, or an Application or ApplicationSet of Argo CD. This has the lists of their harmless
 * fields. Pure. */

#include "tree.h"

/* Adds what the files that match a glob contain to a list. */
typedef struct ApplierFiles {
        void (*read)(const void *userdata, const char *glob, MrTree *list);
        const void *userdata;
} ApplierFiles;

bool applier_is(const MrTree *document);
/* Whether the `sourceRef` of an applier can name this document. */
bool applier_is_source(const MrTree *document);
/* The fields of such a source that are not harmless. The caller frees the map. */
MrTree *applier_source_fields(const MrTree *source);
/* A list with a map for each path. The map has `path`, in which * stands for a placeholder, and
 * each field that is not harmless. In a set, `entry` is the element, folder or file of a generator
 * that it is for. The caller frees the list. */
MrTree *applier_targets(const MrTree *applier, const ApplierFiles *files);
/* Whether a line of an Application can come and go freely. That serves for a template, which cannot
 * be parsed. */
bool applier_line_is_harmless(const char *line);
/* The set of the settings that are only harmless to remove. The caller frees it. */
MrTree *applier_hazards(const MrTree *applier);
/* The labels and annotations that are meant for a tool and are not harmless, as one map. It
 * searches `tree` at any depth. The caller frees the map. */
MrTree *applier_directives(const MrTree *tree);
