#pragma once

#include "kubernetes/live.h"

/* Returns a negative errno if it gets no timer. */
int stranded_start(MrPlatform *platform) _must_check_;
/* Call it before the client is freed. */
void stranded_done(MrPlatform *platform);
