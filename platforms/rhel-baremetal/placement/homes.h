#pragma once

/* The home of a node is the machine that it runs on. Pure.
 *
 * A node stays where it is observed. Its home is also stored, so that it stays there while the
 * machine is offline. Only a node without a home is placed. */

#include "environment.h"
#include "facts.h"
#include "manifest.h"

typedef struct Home {
        const MrWorkload *workload;
        const char *machine;    /* NULL: there is no Host, or the node fits nowhere */
        const MrMachine *facts; /* never NULL, but it may not be seen */
        const char *waits;      /* why nothing can be made there; may be NULL */
        bool keeps_ports;       /* its stored ports are those of this machine */
        /* As in MrNodeWanted: */
        const char *placed, *leaves, *rests;
        bool replaces_lost;
        bool is_emptied; /* its data was discarded, and it has not started since */
} Home;

typedef struct Homes {
        Home *items; /* sorted by node */
        size_t n;
        const MrMachine *local; /* the Host that runs the daemon, or NULL */
} Homes;

/* Finds a home for each workload. Adds warnings, hints and the values to remember to `out`, whose
 * arena holds the result. */
Homes homes_make(const char *ns, const MrParts *parts, const MrFacts *facts, MrManifests *out);
/* NULL if there is no workload of this name. */
const Home *homes_find(const Homes *homes, const char *node);
/* The machine on which the node ran before its adoption, or NULL. */
const char *homes_origin(const MrParts *parts, const MrFacts *facts, const char *node);
/* The address of a node that runs elsewhere, and so has neither a home nor objects. Else NULL. */
const char *homes_elsewhere(const MrParts *parts, const char *node);
