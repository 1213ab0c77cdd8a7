#pragma once

/* Tells a slow broker by the rounds of ping.c. Pure.
 *
 * A broker's response time is the median of the last minute. It is slow if that has been over
 * SLOW_MSEC, and ten times that of its peers, for half a minute more. A slow daemon or network
 * delays all brokers alike, so it makes none of them slow. */

#include "tree.h"

#define SLOW_MSEC 500

/* `times` is a map by broker, and this module's memory. `round` is {ID: milliseconds}. */
void response_times_add(MrTree *times, const MrTree *round);
/* {ID: milliseconds}. The caller frees it. */
MrTree *response_times_medians(const MrTree *times);
/* {ID: null}, or NULL if no broker is slow. The caller frees it. */
MrTree *response_times_slow(const MrTree *times);
