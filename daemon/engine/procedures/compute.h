#pragma once

/* Runs the MrComputation of one resource in a thread, and keeps its result. */

#include "engine/cache/cache.h"
#include "io/worker.h"
#include "sdk/task.h"

typedef struct Computing {
        Tracked *tracked; /* queued when the result is there */
        sd_event *event;
        Worker *worker;
        char *key;
        MrTree *result; /* {KEY: result}; NULL while the thread runs */
} Computing;

/* Does nothing if it has this key already. */
void computing_begin(Computing *computing, Tracked *tracked, const EngineArgs *args,
                     const MrComputation *asked);
void computing_done(Computing *computing);
