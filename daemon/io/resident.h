#pragma once

/* Reduces the resident memory of the process. */

#include <systemd/sd-event.h>

#include "sdk/error.h"

/* Releases the read-only pages of the program and its libraries, which are cheap to load again.
 * Most are not needed after startup, such as symbol tables and indirectly linked libraries. */
void resident_trim(void);
/* Once a minute, returns free memory from the middle of the heap to the kernel. The allocator trims
 * only the end of the heap by itself, so it would stay at its peak size. */
int resident_watch(sd_event *event, MrError *err) _must_check_;
