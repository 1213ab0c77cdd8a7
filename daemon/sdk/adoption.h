#pragma once

/* An adoption takes a running cluster from another supervisor, one node at a time. The core runs it
 * as a procedure; see reconcile/transfer/adoption/.
 *
 * Operands want all nodes as usual. The platform reports a foreign process as the node that will
 * replace it, so probes and restart rules count it. The platform also lists the work that must be
 * done before and after the nodes move. The core decides when each step runs. */

#include "node-fact.h"
#include "platform.h"
#include "take-over.h"

#define MR_ADOPTION_PROCEDURE "Adoption"

typedef enum MrAdoptionPhase {
        MR_ADOPTION_NONE,
        /* Only the platform's steps run. Afterwards it reports all nodes, and their claims with an
         * identity. Keys that must stay are then in the store. */
        MR_ADOPTION_PREPARING,
        MR_ADOPTION_MOVING,    /* the nodes move to millrace */
        MR_ADOPTION_SETTLING,  /* all have moved. What still manages the tenants is stopped */
        MR_ADOPTION_ADOPTED,   /* tenants are managed. It waits for the user's finish or undo */
        MR_ADOPTION_FINISHING, /* the way back is removed. This cannot be undone */
        MR_ADOPTION_FAILED,    /* a node failed and goes back. It waits for the user */
        MR_ADOPTION_RETURNING, /* the nodes move back */
        MR_ADOPTION_RELEASING, /* all are back. Only the platform's steps run, to undo the first */
} MrAdoptionPhase;

/* The saved phase. A tenant gets that of its cluster. In every phase but NONE, an operand must not
 * propose anything irreversible, and the core holds such steps. */
MrAdoptionPhase mr_adoption_phase(const MrFacts *facts);
MrAdoptionPhase mr_adoption_phase_of(const MrTree *record);

/* The value of MR_TAKE_OVER_ANNOTATION as that of MR_PROCEDURE_ANNOTATION changes it. Both may be
 * NULL. Do not ask for an ordinary cluster, because its verb is meant for other work. */
const char *mr_take_over_request(const char *request, const char *verb, bool has_record);

/* All zero for a node that takes no part in an adoption. */
MrForeignFact mr_foreign_fact(const MrFacts *facts, const char *node);
/* Whether its process is not millrace's, so that millrace must not change it. */
bool mr_node_is_foreign(const MrFacts *facts, const char *node);

/* --- from operands to the platform */

/* Where a node ran before its adoption. An operand names it for as long as the node exists. */
typedef struct MrOrigin {
        const char *node;
        const char *host;    /* its machine; NULL: the only one */
        const char *service; /* what ran it there: "amq_streams_broker.service" */
        /* Instead of those two, for a node that no platform of this daemon can see. It gets no
         * objects, and its endpoints have their standard ports at this address. */
        const char *address;
        MrPairs directories; /* volume → the existing directory that @{dir:VOLUME} stands for */
        MrStrings files;     /* other existing paths that the process reads: key stores, JAAS */
        /* The process keeps its jars while its workload has this version. */
        const char *version;
} MrOrigin;

/* The strings are borrowed, and must live as long as the parts. */
void mr_parts_add_origin(MrParts *parts, MrOrigin origin);
const MrOrigin *mr_parts_origin(const MrParts *parts, const char *node); /* may be NULL */

/* --- from the platform to the core */

/* Work that is still to do. A phase ends when the platform lists none for it. */
typedef struct MrAdoptionStep {
        MrAdoptionPhase phase;
        MrVerb verb;         /* create, update or remove */
        MrManifest manifest; /* goes to apply() as it is. Without a kind, the step only waits */
        const char *reason;
        const char *waits; /* may be NULL */
} MrAdoptionStep;

typedef struct MrAdoption {
        MrParts *parts;              /* own its memory */
        const MrResource *resource;  /* set by the core */
        const MrManifests *observed; /* the same; NULL in an offline plan */

        /* The cluster was not made by millrace, and no adoption of it has finished. The core then
         * takes no ordinary step outside an adoption. */
        bool is_open;
        const char *unknown;      /* why the steps cannot be listed yet, so that no phase ends */
        MrStrings problems;       /* why it must not begin, or take another node */
        const char *finish_waits; /* why it must not begin to finish */
        MrAdoptionStep *steps;
        size_t n_steps, allocated_steps;
} MrAdoption;

/* lower() fills it, and an operand may add problems. The functions copy their texts. */
MrAdoption *mr_parts_adoption(const MrParts *parts);
void mr_adoption_refuse(const MrParts *parts, const char *format, ...) _printf_(2, 3);
/* Takes the manifest's body, which may be NULL. */
void mr_adoption_add_step(const MrParts *parts, MrAdoptionStep step);

/* --- from the core to the platform */

/* A node moves by updates of a manifest of this kind. It has the node's name, node and machine. Its
 * body has MR_TRANSFER_KEY with an MrNodeMove. Each must be safe to repeat, and must itself check
 * that two processes never use one directory. */
#define MR_FOREIGN_NODE "ForeignNode"

typedef enum MrNodeMove {
        /* Keeps the other supervisor from starting the node, then stops it gracefully. Once it is
         * MR_FOREIGN_TAKEN, ordinary steps create and start it. */
        MR_NODE_TAKE,
        MR_NODE_WITHDRAW, /* stops our process and removes what could start it. Claims stay */
        MR_NODE_RETURN,   /* lets the other supervisor start it */
} MrNodeMove;
