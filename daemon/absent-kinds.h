#pragma once

/* Discovery also names common kinds that are not served. Otherwise kubectl would fail without
 * asking, so its user would get no advice, and `apply --prune` would not start. */

#include "api/api.h"

extern const Builtin absent_kinds[];
