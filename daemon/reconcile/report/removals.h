#pragma once

/* What the deletion of a resource loses. Pure. */

#include "model/registry.h"
#include "reconcile/plan.h"

#define LOSS_OF_CLUSTER "the cluster is deleted, and serves no client any more"
#define LOSS_OF_DATA "%s is deleted with all its messages"
#define LOSS_OF_EPHEMERAL                                                                          \
        "the ephemeral storage of %s is emptied, and data without another replica is lost"
#define LOSS_OF_ACCESS "clients lose the credentials or rights of %s"

/* Adds the losses of a deleted resource that worst_find() does not see. Ignores any other. */
void removals_find(const Registry *registry, const MrResource *resource, const MrFacts *facts,
                   MrParts *parts, Plan *plan, MrTree *report);
/* What the removal of an entity without data means for clients. */
const char *removals_of_access(const MrResource *tenant, MrParts *parts);
