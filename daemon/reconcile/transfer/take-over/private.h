#pragma once

#include "model/core-work.h"
#include "reconcile/transfer/take-over/take-over.h"
#include "sdk/str.h"
#include "sdk/take-over.h"

typedef struct ForeignObject {
        const char *kind, *name;
        bool is_last;
} ForeignObject;

/* See MrEnvironment.foreign. */
typedef struct ForeignFact {
        MrStrings pods;
        bool is_surveyed; /* otherwise the rest is unknown */
        ForeignObject *objects;
        size_t n_objects;
        const char *set;
        MrStrings problems;
} ForeignFact;

/* One pass of either procedure. */
typedef struct Transfer {
        const MrResource *resource;
        const MrFacts *facts;
        const MrManifests *observed;
        const char *request; /* the annotation's value, or NULL */
        bool is_foreign;
        ForeignFact foreign;
        const char *own_node; /* any node that millrace has made for it, or NULL */
        const MrTree *record; /* of any procedure, or NULL */
        Desire *out;
} Transfer;

/* facts.c */
/* Whether the other operator runs this kind on this platform. */
bool transfer_is_possible(const MrResource *resource, const MrFacts *facts);
ForeignFact foreign_fact(const MrResource *resource, const MrFacts *facts, MrArena *arena);
const char *transfer_own_node(const MrResource *resource, const MrFacts *facts);
bool transfer_is_reversible(const MrResource *resource);

/* take-over.c */
bool transfer_records(const Transfer *transfer, const char *kind);
/* Begins or continues a procedure. Returns the wait of its steps, or NULL. */
const Wait *transfer_enter(Transfer *transfer, const MrWork *work, size_t phase,
                           const char *activity);
/* Adds a step on the object that `target` names. */
void transfer_add(Transfer *transfer, Step step, MrManifest target, MrTransfer what);
void transfer_remove(Transfer *transfer, const MrManifest *found, const char *reason,
                     const Wait *waits);

/* forward.c */
void transfer_forward(Transfer *transfer, const Desire *usual, const MrError *failure);

/* back.c */
/* Why a requested hand-back may not begin, or NULL. `parts` gets the approval. */
const char *transfer_back_waits(const Transfer *transfer, MrParts *parts);
void transfer_back(Transfer *transfer);
/* Warns if both operators act on the cluster, and gives way if that is safe. */
void transfer_watch_other(Transfer *transfer);
