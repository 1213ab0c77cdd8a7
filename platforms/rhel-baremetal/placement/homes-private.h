#pragma once

/* Declarations shared by homes*.c. */

#include "homes.h"
#include "placement.h"

typedef struct Housing {
        const char *ns;
        const MrParts *parts;
        const MrFacts *facts;
        const MrTree *machines;   /* map by name */
        const MrMachine *decoded; /* in the order of that map */
        MrArena *arena;
        Homes homes;
        MrTree *parsed; /* list: owns the traits that were read */
} Housing;

/* The input of placement. The first nodes are the homes, in their order. */
typedef struct PlaceInput {
        PlaceMachine *machines;
        size_t n_machines;
        PlaceNode *nodes;
        size_t n_nodes;
        bool has_traits; /* those of the other nodes were read */
} PlaceInput;

/* Never NULL, but the machine may not be seen. `name` may be NULL. */
const MrMachine *homes_machine(const Housing *housing, const char *name);
PlaceInput homes_board(const Housing *housing);
/* Warns of the rules of template.pod that have no effect. */
void homes_check_rules(const Housing *housing, MrManifests *out);
/* Whether its nodes stop, and stay where they are. */
bool homes_is_maintained(const MrMachine *machine);
/* Why the nodes of a machine should go elsewhere, as in "is drained". NULL: they may stay. */
const char *homes_why_left(MrArena *arena, const MrMachine *machine);
/* Why no machine may be chosen now, or NULL. A node stays where it is placed, so the first host of
 * a 'millctl host add' must not take the nodes of all. */
const char *homes_why_incomplete(const Housing *housing);

/* homes-advice.c */

/* The moves that would spread the nodes better. */
MrStrings homes_hints(const Housing *housing, const PlaceInput *board);
void homes_advise(const Housing *housing, PlaceInput *board, MrManifests *out);

/* homes-origin.c: where an adopted node may run. Both return NULL for any other node. */

/* Why it must not move to this machine, or NULL. */
const char *homes_origin_forbids(const Housing *housing, const Home *home, const char *to);
/* Why it must neither start nor change where it is, or NULL. */
const char *homes_origin_waits(const Housing *housing, const Home *home);

/* homes-traits.c: what the placement of other resources must know of a node. */

/* The text to store. */
const char *traits_text(MrArena *arena, const PlaceNode *node);
/* Completes the nodes of other resources. Most passes place nothing, and can do without. */
void traits_read(const Housing *housing, PlaceInput *board);
