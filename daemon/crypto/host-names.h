#pragma once

#include "sdk/part.h"

/* The pairs whose value is a host at which clients refuse the first certificate of `pem`. None if
 * that cannot be read. The result borrows the strings. */
MrPairs host_names_refused(MrArena *arena, const char *pem, const MrPairs *hosts);
