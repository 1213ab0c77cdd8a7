#pragma once

/* Only a plan renews certificates. So a resource that gets none says when they expire. Pure. */

#include "sdk/alloc.h"
#include "sdk/str.h"
#include "sdk/tree.h"

#define REASON_RENEWAL "CertificateRenewal"

/* The warning about the first certificate that expires before `until_sec`, or NULL. `stored` is
 * from store_certificates_of(). `nodes` are those of an observation, and may be NULL: a node may
 * still have an older certificate than its Secret. */
const char *expiry_warning(MrArena *arena, const char *owner, const MrTree *stored,
                           const MrTree *nodes, int64_t until_sec);
