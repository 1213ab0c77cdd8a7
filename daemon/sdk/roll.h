#pragma once

/* When the nodes of a resource may restart, and which of them together. Each node must still be
 * free to stop by its own health. Memory comes from the arena of the parts. */

#include "field.h"

/* Why a node restarts. The first that applies counts. */
typedef enum MrRollCause {
        MR_ROLL_REQUEST,
        MR_ROLL_UPGRADE, /* it runs another version of its software */
        MR_ROLL_CONFIGURATION,
        _MR_ROLL_CAUSE_MAX,
} MrRollCause;

typedef struct MrPace {
        int64_t batch;      /* the most nodes that restart at once; 0 counts as 1 */
        int64_t pause_sec;  /* from the last start of a node to the next restart */
        int64_t closed_sec; /* no window opens sooner; 0: restarts may begin now */
        const char *closed; /* that wait in words */
} MrPace;

/* Of these nodes, a batch has at most `spare`, or one. */
typedef struct MrRollLimit {
        MrStrings nodes;
        int64_t spare;
} MrRollLimit;

typedef struct MrRoll {
        MrPace paces[_MR_ROLL_CAUSE_MAX];
        const char *version; /* of the wanted software */
        MrPairs racks;       /* node → rack. A node without one restarts alone */
        MrRollLimit *limits;
        size_t n_limits;
} MrRoll;
