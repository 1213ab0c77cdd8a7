#pragma once

/* The core's side of sdk/ca-keys.h. */

#include "sdk/ca-keys.h"

/* Replaces the key in a reference to a CA's key. Its value is empty, so an existing copy is
 * overwritten. A missing value would leave the copy as it is. */
#define WITHHELD_KEY "#withheld"

/* Whether a process that gets the whole secret could get a CA's key, now or later. */
bool facts_may_have_ca_key(const MrFacts *facts, const char *secret);
/* Refuses a new spec that names a CA's key outright. */
int document_check_ca_keys(const MrTree *tree, const char *path, MrError *err) _must_check_;
