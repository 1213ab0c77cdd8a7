#pragma once

/* `millctl plan --before` has no cluster to observe. It plans the old files first, and each plugin
 * says what a healthy system would then show. The core makes that the facts of the next pass. */

#include "claim-fact.h"
#include "node-fact.h"
#include "part.h"

/* The output of one pass. Each tree is a map. */
typedef struct MrAssumed {
        MrTree *views;          /* by probe */
        MrTree *nodes, *claims; /* by name, with entries as in MrObservation */
        MrTree *report;         /* see mr_remark() */
        /* The core's: generated secret → a digest of what it is made from. While this is set, each
         * secret that the files lack has a placeholder. */
        const MrTree *secrets;
} MrAssumed;

/* NULL in any other pass. */
MrAssumed *mr_assumed(const MrFacts *facts);
void facts_assume(MrFacts *facts, MrAssumed *assumed);

/* The platform fills what only it knows. These three do nothing in any other pass. */
void mr_assume_node(const MrFacts *facts, const MrWorkload *workload, MrObservedNode node);
void mr_assume_claim(const MrFacts *facts, const MrVolume *volume, MrClaimFact claim);
void mr_remark(const MrFacts *facts, const char *list, const char *format, ...) _printf_(3, 4);

/* The lists of remarks. */
#define MR_UNKNOWN "unknown"    /* the files do not tell whether something is lost */
#define MR_DEPENDS "conditions" /* the data or the platform decides which steps run */
#define MR_LATER "later"        /* what follows the steps of this plan */
