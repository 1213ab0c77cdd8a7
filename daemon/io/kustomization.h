#pragma once

/* Kustomize directories. Besides resources they contain patches, which are not resources. */

#include "tree.h"

/* Whether `path` is a kustomization file. Such a file may omit kind and apiVersion. */
bool kustomization_is(const char *path);
/* Returns a map whose keys are the patch files that the folder's kustomization.yaml lists. Returns
 * NULL if that file is missing or unreadable. */
MrTree *kustomization_patches(const char *folder);
