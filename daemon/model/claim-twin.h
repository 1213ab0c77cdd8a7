#pragma once

#include "sdk/facts.h"

/* Another namespace in which a node uses a claim of this name and cluster, or NULL. The caller
 * frees it. */
char *facts_claim_twin(const MrFacts *facts, const char *claim, const char *cluster_id);
