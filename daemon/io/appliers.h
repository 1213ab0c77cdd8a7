#pragma once

/* An applier is a resource that makes a tool apply a path of a repository: a Kustomization of Flux,
 * or an Application or ApplicationSet of Argo CD. This knows which of their fields matter. */

#include "tree.h"

bool applier_is(const MrTree *document);
/* Whether the `sourceRef` of an applier can name this document. */
bool applier_is_source(const MrTree *document);
/* The fields that decide which files such a source has. The caller frees the map. */
MrTree *applier_source_fields(const MrTree *source);
/* A list with a map for each path. The map has `path`, in which * stands for a placeholder, and
 * each field that can change what is applied from there. The caller frees the list. */
MrTree *applier_targets(const MrTree *applier);
/* Whether the tool reads this file of a target's folder, if that has no kustomization. */
bool applier_reads(const MrTree *applier, const MrTree *target, const char *file);
/* The set of the settings with which the tool deletes more. The caller frees it. */
MrTree *applier_hazards(const MrTree *applier);
