#pragma once

/* A tenant can ask the procedure of its cluster for work, with `request` in MrDesired. The request
 * holds until the tenant's next pass, and for a minute at most. It is only in memory, so a
 * cluster's first passes after a start of the daemon lack it. A tenant that is paused or under
 * review requests nothing. */

/* For the cluster, mr_facts_stored() has a list of the requests. */
#define MR_TENANT_REQUESTS "tenant-requests"
/* For a tenant, mr_facts_remembered() has this key while its cluster is paused or keeps failing. */
#define MR_PROCEDURE_UNSAVED "procedure-unsaved"

/* For mr_facts_stored(), while a cluster has a procedure: the entities that millrace has changed or
 * removed in the last minutes, as {KIND: {NAME: seconds since the epoch}}. */
#define MR_WRITTEN_ENTITIES "writtenEntities"
