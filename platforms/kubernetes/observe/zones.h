#pragma once

#include "observe.h"

#define ZONE_SLICE "ZoneSlice"

bool zones_are_in(const MrTree *slice);
/* Fills the state of a slice: zones (pod → zone) and set. */
void zones_read(MrTree *state, const MrTree *slice);
/* Adds the pods of the changed slices to the changes. */
void zones_add_pods(const Seen *seen, MrTree *changes);
/* Adds MR_ZONE_LABEL to what the node has learned, if its zone is known. */
void zones_tell(const Seen *seen, const Object *pod, MrTree *node);
