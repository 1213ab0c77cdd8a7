#pragma once

/* The conditions that show a failure to GitOps tools. Both stand only beside Ready=False. Argo CD
 * takes the first true NotReady or Ready, and Flux the first true Stalled or Reconciling. So they
 * come right after Ready. */

#include "registry.h"

#define CONDITION_NOT_READY "NotReady"
/* Only with REASON_INVALID. */
#define CONDITION_STALLED "Stalled"

/* Strimzi's reasons. */
#define REASON_INVALID "InvalidResourceException"
#define REASON_TIMEOUT "TimeoutException"

/* Whether resources of this kind get those conditions. Strimzi gives none to a topic, which is the
 * kind that is named after the entity with data. */
bool registry_shows_failure(const Registry *registry, const MrKind *kind);
