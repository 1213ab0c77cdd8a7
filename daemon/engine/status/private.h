#pragma once

#include "reconcile/status/judge.h"
#include "status.h"

/* The arguments are those of status_report_tenant(). */
Standing status_tenant_standing(const Reporter *reporter, const Tracked *tracked,
                                const Desire *desire, const Plan *plan, const MrFacts *facts,
                                const char *reason);
/* Standing.failure after a failed pass. Call it before `tracked` gets the error. */
const char *status_tenant_failure(const Reporter *reporter, const Tracked *tracked,
                                  const Failure *failure);
/* A map of their names, which `owner` frees. */
MrTree *status_tenants_in_need(const Tracked *cluster, MrParts *owner, unsigned need);
