#pragma once

/* The stop and start of a whole cluster. An operand offers it by having STOP_KEY in the status of
 * its kind. reconcile/order/cluster-stop.c decides the phase and plans the steps. */

#include "sdk/facts.h"
#include "sdk/part.h"
#include "sdk/work.h"

/* Its value is NAMESPACE/NAME, so a copy on another cluster has no effect. */
#define STOP_ANNOTATION_KEY "millrace.io/stop"
#define STOP_KEY "stopPhase"
#define STOP_PROCESSES_KEY "stopProcesses"

typedef enum StopPhase {
        STOP_NONE,
        STOP_STOPPING,
        STOP_STOPPED,
        STOP_STARTING,
        STOP_STARTED_BY_HAND, /* the request is used up, and the cluster is managed as usual */
} StopPhase;

/* By StopPhase. Only the names and the effects are set. */
extern const MrStage stop_stages[];

/* What a pass has decided. */
typedef struct ClusterStop {
        StopPhase phase;
        const char *message; /* while it stops, is stopped or starts */
        bool may_run_again;  /* nodes that cannot be seen may complete a start by hand */
} ClusterStop;

ClusterStop *stop_of_parts(const MrParts *parts);
bool stop_is_asked(const MrResource *resource);
const char *stop_phase_name(StopPhase phase); /* NULL for STOP_NONE */
StopPhase stop_phase_of(const MrTree *status);
bool stop_has_begun(const MrTree *status); /* the phase is Stopping or Stopped */
