#pragma once

/* Keeps the ConfigMap MR_TEAM_CONFIG in the namespace of each team. These writes are no steps,
 * because a namespace that is missing or forbidden must not hold up a cluster. */

#include "apply.h"

typedef struct Summaries Summaries;

Summaries *summaries_new(const Applier *applier);
/* The platform is closed first. Takes NULL. */
void summaries_free(Summaries *summaries);
/* Takes what a pass over a cluster wants. `desire` is NULL when the cluster is gone. */
void summaries_follow(Summaries *summaries, const Tracked *cluster, const Desire *desire);
/* Call it between passes, because the store may replace documents. */
void summaries_write(Summaries *summaries);
