#pragma once

/* A tenant can ask the procedure of its cluster for work, with `request` in MrDesired. The request
 * holds until the tenant's next pass. It is only in memory, so a cluster's first passes after a
 * start of the daemon lack it. A paused tenant requests nothing. */

/* A view of the cluster: the key of each tenant → its request. */
#define MR_REQUESTS_VIEW "requests"
/* Remembered in the facts of both while the record of the procedure cannot be saved. */
#define MR_PROCEDURE_UNSAVED "procedure-unsaved"
