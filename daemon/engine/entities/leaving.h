#pragma once

#include "entities.h"
#include "internal/tenant-leaving.h"

/* Changes the decoded tenant, but not its tree, if it must first leave its former cluster. */
void tenant_keep_in_former(Tenants *tenants, Document *document);
/* The plan of a leaving tenant is empty. Returns the new status to write, and queues the tenant. */
int tenant_end_leaving(Tenant *tenant, const Desire *desire, MrTree **ret, MrError *err);
