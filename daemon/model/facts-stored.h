#pragma once

#include "facts.h"
#include "sdk/stored.h"

/* Shares the value, which must not change afterwards. NULL adds nothing. */
void facts_store(MrFacts *facts, const char *key, MrTree *value);
