#pragma once

/* The CAs that a deleted cluster leaves to its claims, on a platform that has copies of secrets.
 * The claims own those copies, so the garbage collector deletes them with the last claim, also
 * without a daemon. The store then follows; see engine/secrets/secrets.c. Pure. */

#include "reconcile/desire.h"

/* Fails while a new cluster would get a CA whose claims are gone. */
int left_check(const MrFacts *facts, const MrManifests *observed, const Desire *desire,
               MrError *err) _must_check_;
/* Whether the platform keeps the copy of this wanted secret. */
bool left_keeps(const Desire *desire, const MrManifest *secret);
/* Whether this is the record of revoked certificates, or its copy. No step of a deletion removes
 * that secret, because it goes with its CA. Both arguments may be NULL. */
bool left_is_record(const MrParts *parts, const MrManifest *manifest);
/* Adds the steps to the plan of a deletion that leave the copies to the claims. An API server may
 * refuse them for good, so the deletion goes on without them after this many failures. */
#define LEFT_FAILURES_MAX 2U
void left_add_steps(const MrResource *resource, const Desire *desire, Plan *plan);
