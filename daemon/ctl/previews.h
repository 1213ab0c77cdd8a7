#pragma once

#include "ctl.h"
#include "io/documents.h"

/* The tenants of one request. The daemon does nothing else while it previews them. */
#define PREVIEW_BATCH 250

/* Returns the list of the daemon's plans for these documents, in their order, and then those for
 * the resources that they concern. */
int previews_of(Ctl *ctl, const Documents *documents, MrTree **ret, MrError *err) _must_check_;
