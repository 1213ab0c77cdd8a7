#pragma once

/* The status of a resource that is not valid. */

#include "model/refused.h"
#include "model/registry.h"
#include "sdk/error.h"
#include "sdk/tree.h"
#include "store/store.h"

/* Why a resource is refused: a map {message, generation, since, is_new, written}. The time is kept
 * if the message equals that of `before` (the previous refusal, may be NULL) or of the status. The
 * message names each protecting annotation that only `stored` (may be NULL) still has. */
MrTree *refusal_new(const MrTree *resource, const MrTree *stored, const MrError *err,
                    const MrTree *before, int64_t now_sec);
/* Sets the annotations that the message in its status names. A new daemon has no other record. */
void refusal_recall_protections(MrTree *resource);
/* The status as it was (NULL: there was none) with the refusal in it. For `is_shown`, see
 * registry_shows_failure(). */
MrTree *refusal_status(const MrTree *refusal, const MrTree *status, bool is_shown);
/* Gives such a status this warning about its certificates, which may be NULL, for any earlier one.
 */
void refusal_warn_of_expiry(const MrTree *refusal, const char *warning, MrTree *status);
/* The refused resource, with the status of `stored` (may be NULL) and the refusal in it. */
MrTree *refusal_as_written(const MrTree *refusal, const MrTree *stored);
/* Fails if the resource is to be refused. */
int refusal_check(const Registry *registry, Store *store, const MrTree *resource, MrError *err);
/* Whether the status says that some spec of the resource was in force. */
bool refusal_has_run(const MrTree *resource);
/* Whether a map has the key of this resource. Without `name`, any of its namespace counts. */
bool refusals_have(const MrTree *map, const char *kind, const char *ns, const char *name);
