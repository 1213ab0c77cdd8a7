#pragma once

/* The nodes that do not accept the subject of a certificate yet. */

#include "sdk/issuer.h"

/* Like mr_parts_subject_awaits(), but it never returns `node`, which may be NULL. */
const char *parts_subject_awaits_other(const MrParts *parts, const char *subject, const char *node);
