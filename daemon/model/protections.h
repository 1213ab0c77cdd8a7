#pragma once

/* A protection is a pause, `managed=false`, a declined deletion, or `deleteClaim: false`. One that
 * is added counts even if the spec is refused. Its removal waits for a valid spec. Pure. */

#include "registry.h"

/* The annotations that protect. The table ends with a NULL key. */
extern const MrPair protecting_annotations[];

bool protection_is_set(const MrTree *resource, const MrPair *annotation);
void protection_set(MrTree *resource, const MrPair *annotation);
/* Gives `resource` the protections of `from`, which may be invalid. Returns whether it changed. */
bool protections_add(const Registry *registry, MrTree *resource, const MrTree *from);
/* Whether `after` adds protections to `before`, and changes nothing else. */
bool protections_are_only_change(const Registry *registry, const MrTree *before,
                                 const MrTree *after);
