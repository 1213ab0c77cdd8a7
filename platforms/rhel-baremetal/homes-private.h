#pragma once

/* Declarations shared by homes*.c. */

#include "homes.h"
#include "placement.h"

typedef struct Housing {
        const char *ns;
        const MrParts *parts;
        const MrFacts *facts;
        const MrTree *machines; /* map: name → facts */
        MrArena *arena;
        Homes homes;
} Housing;

/* The input of placement. The first nodes are the homes, in their order. */
typedef struct PlaceInput {
        PlaceMachine *machines;
        size_t n_machines;
        PlaceNode *nodes;
        size_t n_nodes;
} PlaceInput;

PlaceInput homes_board(const Housing *housing);
/* Warns of the rules of template.pod that have no effect. */
void homes_check_rules(const Housing *housing, MrManifests *out);
/* Why the nodes of a machine should go elsewhere, as in "is drained". NULL: they may stay. */
const char *homes_why_left(MrArena *arena, const MrTree *machine);
