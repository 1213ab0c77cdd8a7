#pragma once

/* Types of conditions, and fields of a status, that more than one place reads. */

/* "True" while all nodes are ready, or restart for a planned change. */
#define CONDITION_READY "Ready"
/* "True" while what runs is being changed to the present spec; the message says how far that is. */
#define CONDITION_RECONCILING "Reconciling"
/* "False" while drains wait; see sdk/drain.h. Only a cluster that asks for that has it. */
#define CONDITION_DRAINABLE "Drainable"
/* "True" while a Host is drained or in maintenance, and none of its nodes runs. */
#define CONDITION_DRAINED "Drained"

/* Status field: the millrace version that last made the resource ready. */
#define LAST_VERSION "operatorLastSuccessfulVersion"
#define LAST_BUILD "operatorLastSuccessfulBuild"
