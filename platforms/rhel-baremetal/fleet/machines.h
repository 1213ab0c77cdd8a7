#pragma once

/* Merges the answers of several hosts into one observation. Pure. */

#include "platform.h"

typedef struct Machine {
        const char *name;
        const MrTree *document; /* its Host; NULL: the daemon's own machine, which has none */
        MrTree *answer;         /* the last reply to Observe; NULL: none since the daemon started */
        const char *offline;    /* why it cannot be observed now; NULL: `answer` is current */
        int64_t offline_since;  /* seconds since the epoch */
        int64_t clock_sec;      /* how far its clock is ahead */
        bool is_local;
        bool is_refused; /* it is offline for another cause than silence */
        bool is_late;    /* it is not offline yet, but `answer` is from an earlier observation */
        bool is_cached;  /* it has reported no change since `answer`, and was not asked again */
} Machine;

/* The nodes of an offline machine are in the state "unknown". They come from its last answer, or
 * else from the status of its Host. The host fact "machines" describes each machine, and
 * "late" has the owners of what is on a late one. "cached" is set if any machine is. */
void observation_of_machines(const Machine *machines, size_t n, MrObservation *ret);
