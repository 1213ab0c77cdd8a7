#pragma once

/* The verdict of a resource. A cluster has it in its status. That of a topic is its health in
 * Kafka, which the daemon tells for a whole cluster at once. */

#include "ctl/ctl.h"

bool verdicts_concern(const MrKind *kind);
/* Returns the state, or NULL if there is none. `known` is a map that keeps the daemon's answers. */
const char *verdicts_state(Ctl *ctl, const MrKind *kind, const MrTree *status, MrTree *known);
/* The message of status.verdict with its details. The caller frees it. */
char *verdicts_text(const MrTree *verdict);
/* What clients get from a cluster that is not ready, if that is known; else NULL. The caller frees
 * it. */
char *verdicts_for_clients(const MrTree *status);
