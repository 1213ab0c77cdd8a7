#pragma once

#include "facts.h"
#include "part.h"

/* Takes the keys of CAs out of what the parts refer to, and warns of each; see sdk/ca-keys.h. */
void withhold_ca_keys(MrParts *parts, const MrFacts *facts);
