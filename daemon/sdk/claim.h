#pragma once

/* Rules for lost storage, shared by all platforms. A known node whose disk is missing or empty
 * starts with empty storage only if a user requests it. */

#include "claim-fact.h"
#include "manifest.h"

/* The field of a resource's status that records its voters. mr_facts_remembered() has its latest
 * value as JSON under the same key. */
#define MR_QUORUM_KEY "quorum"

/* The cursor for mr_claim_next_name() at the first claim whose name is not less than `name`. */
size_t mr_claim_cursor(const MrFacts *facts, const char *name);
/* Records the claim's owner and whether it held data. The record is kept off the disk, because the
 * whole disk can be lost. If the claim does not show whether it held data, its record is unchanged.
 * It then counts as lost, unless the platform knows `lost_data`. */
void mr_claim_record(MrManifests *manifests, const char *ns, const MrVolume *volume,
                     MrClaimFact found);
/* Whether a claim's record says that it held data of this cluster. A NULL id matches any
 * cluster. */
bool mr_claim_held_data(const char *remembered, const char *cluster_id);
/* Whether the claim ever held data. `ns` is the namespace of the facts. */
bool mr_claim_is_known(const MrFacts *facts, const char *ns, const MrVolume *volume);
/* Whether the node ever held data of this cluster, also before it was renewed or discarded. */
bool mr_claim_node_had_data(const MrFacts *facts, const char *ns, const char *node,
                            const char *cluster_id);
/* Whether the claim has lost its data. */
bool mr_claim_is_lost(const MrFacts *facts, const char *ns, const MrVolume *volume);
/* Whether the node may start with an empty disk: no data is lost by that, or a user requested
 * it. */
bool mr_claim_may_begin_anew(const MrFacts *facts, const char *ns, const MrVolume *volume);
/* Why the node cannot start, and what to do. NULL if nothing was lost or the node may start empty.
 * The text lives in the arena. */
const char *mr_claim_problem(const MrFacts *facts, const char *ns, const MrVolume *volume,
                             MrArena *arena);
/* The same, but advises an annotation of the node's object of this kind instead of a command. */
const char *mr_claim_problem_annotated(const MrFacts *facts, const char *ns, const MrVolume *volume,
                                       const char *kind, MrArena *arena);
