#pragma once

#include "facts.h"

/* Such as 17, or 0 if it is unknown. A NULL `machine` is the only host. */
long mr_facts_java_release(const MrFacts *facts, const char *machine);
