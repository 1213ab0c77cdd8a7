#pragma once

/* What a resource wants may exist although millrace has no record of it, or may belong to another
 * resource. These checks run before every plan, on every platform. Pure. */

#include "reconcile/desire.h"

/* The record of a CA that outlives its deleted cluster. Format it with the cluster's key and the
 * CA's name. Its value is KEPT_WITH_DATA if the CA goes with the last storage. */
#define KEPT_AUTHORITY_KEY "kept-ca/%s/%s"
#define KEPT_WITH_DATA "data"

/* Fails if a wanted object belongs to another resource, or if a new CA would replace a lost one. */
int existing_check(const MrResource *resource, const MrFacts *facts, const MrManifests *observed,
                   Desire *desire, MrError *err) _must_check_;
/* For a deleted resource: keeps the secrets of other resources, and the CAs of data that stays. */
void existing_spare(const MrFacts *facts, const MrManifests *observed, Desire *desire);
/* Whether an observed object belongs to another resource. */
bool existing_is_foreign(const Desire *desire, const MrFacts *facts, const MrManifest *observed);
/* The name of a wanted claim that may hold data already, or NULL. */
const char *existing_data(const MrFacts *facts, const MrManifests *wanted,
                          const MrManifests *observed);

/* The note of an owner and its claim that is to be kept; see engine/plan/kept-claims.c. */
#define KEPT_CLAIM_KEY "kept-claim/%s/%s"
