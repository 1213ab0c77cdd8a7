#pragma once

/* What the role view gets in place of a secret. No resource with this text is admitted. */

#include "sdk/inline-secrets.h"

#define VIEW_MASK_REASON "for the role view"
#define VIEW_MASK MR_SECRET_MASK VIEW_MASK_REASON ")"
