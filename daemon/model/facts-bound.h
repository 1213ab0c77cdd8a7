#pragma once

/* The facts of sdk/binding.h. A lookup adds an entry, which the engine then fills. */

#include "facts.h"
#include "registry.h"
#include "sdk/binding.h"

/* A remembered fact of a cluster: the key of a binding whose secret may be out of date. */
#define BINDING_BEHIND_FACT "binding-behind"

typedef struct Bound {
        struct Bound *next;
        const char *kind;
        MrBoundName name;
        bool is_filled;
        MrBoundFact fact;
        MrPairs notes;      /* of a generated secret */
        Document *document; /* of `fact.resource`; the facts free it */
        MrArena *arena;     /* of the facts, for the texts of `fact` */
} Bound;

/* The first entry, or NULL. */
Bound *facts_bound(const MrFacts *facts);
