#pragma once

/* The two clocks. Only the program's I/O shell reads them; pure code gets the time as input. */

#include <stdint.h>

uint64_t now_usec(void);        /* monotonic, for deadlines and durations; stops during suspend */
int64_t now_realtime_sec(void); /* seconds since the epoch: for certificates and status */

/* Formats seconds since the epoch as an RFC 3339 time in UTC. Reads no clock. */
#define TIME_TEXT_MAX 32
void time_text(int64_t sec, char ret[TIME_TEXT_MAX]);
