#pragma once

#include "reconcile/transfer/adoption/adoption.h"
#include "sdk/adoption.h"
#include "sdk/str.h"
#include "sdk/work.h"

/* One pass of the procedure. Steps follow the saved record, not the next one. */
typedef struct Adoption {
        const MrResource *resource;
        const MrFacts *facts;
        Desire *usual; /* of the operands */
        Desire *out;   /* the same, or the one that replaces it */
        const MrAdoption *work;
        const char *request; /* the annotation's value, or "" */
        MrAdoptionPhase phase;
        const char *node; /* whose turn it is, or that has failed; may be NULL */

        MrStrings nodes; /* all that take part */
        size_t n_taken, n_returned;
        const char *unknown;     /* why these may be incomplete, or NULL */
        const char *frozen;      /* the change of the spec that must wait, or NULL */
        const char *halted;      /* why no further node is taken, or NULL */
        const char *waits;       /* what the phase waits for, beside its steps; or NULL */
        const char *no_way_back; /* adoption_no_way_back() of the nodes that should go back */
        bool has_failed;         /* the operands have, so only processes are known */
        MrRun run;
} Adoption;

/* Keys of the record's data. */
#define DATA_NODE "node"
#define DATA_NODES "nodes" /* all that take part; a platform reads it */
#define DATA_FAILURE "failure"
#define DATA_VERSIONS "versions"

/* phases.c: sets the next record. */
void adoption_advance(Adoption *adoption);
/* Why the other supervisor cannot take this node back, or with NULL all nodes; or NULL. The
 * platform says so with a step of MR_ADOPTION_RETURNING that only waits. Its manifest may name one
 * node. */
const char *adoption_no_way_back(const Adoption *adoption, const char *node);

/* moves.c */
/* The node that moves next, among those in this state; or NULL. */
const char *adoption_next_node(const Adoption *adoption, MrForeignState state);
/* Whether no supervisor would start the node, or both would. */
bool adoption_is_unsupervised(const Adoption *adoption, const char *node);

/* freeze.c */
/* Notes the running versions in `data`. Returns Adoption.frozen. */
const char *adoption_check_spec(const Adoption *adoption, MrTree *data);
void adoption_freeze(const Adoption *adoption, const PlanInput *input, Plan *plan);
