#pragma once

/* The status of a resource that is not valid. Pure. */

#include "sdk/error.h"
#include "sdk/tree.h"

/* The reason of the Ready condition. */
#define REFUSAL_REASON "InvalidResource"

/* Why a resource is refused: a map {message, generation, since, is_new}. The time is kept if the
 * message equals that of `before` (the previous refusal, may be NULL) or of the status. The
 * message names each protecting annotation that only `stored` (may be NULL) still has. */
MrTree *refusal_new(const MrTree *resource, const MrTree *stored, const MrError *err,
                    const MrTree *before, int64_t now_sec);
/* Sets the annotations that the message in its status names. A new daemon has no other record. */
void refusal_recall_protections(MrTree *resource);
/* The status as it was (NULL: there was none) with the refusal in it. For `is_shown`, see
 * registry_shows_failure(). */
MrTree *refusal_status(const MrTree *refusal, const MrTree *status, bool is_shown);
/* Whether the status says that the spec is in force. Rules for new writes do not hold for it: a
 * cluster that runs would no longer be managed. A store in memory does not know it after a start.
 */
bool refusal_is_in_force(const MrTree *resource);
/* Whether the status says that some spec of the resource was in force. */
bool refusal_has_run(const MrTree *resource);
