#pragma once

/* The facts that safety depends on, and that a platform has left out; see platforms/README.md. */

#include "fact-table.h"
#include "facts.h"
#include "manifest.h"

/* Adds the keys of the vital rows that are unknown in `fact`, which `fields` describes. */
void omissions_add(const MrFactField *fields, const void *fact, MrArena *arena, MrStrings *keys);
/* Names the first running node or claim that lacks such facts, with their keys. NULL: none does. */
const char *omissions_find(const MrParts *parts, const MrFacts *facts, MrArena *arena);
/* Warns of that for a platform from a plugin. Ours say themselves why a fact is unknown. */
void omissions_warn(const MrParts *parts, const MrFacts *facts, MrManifests *wanted);
