#pragma once

/* The request that takes one foreign object. A survey sends it as a dry run. */

#include "kubernetes/live.h"

typedef struct Mark {
        const char *method, *type;
        MrTree *content; /* the caller frees it */
} Mark;

/* The key of the resource in `ns` that the other operator made the object for, or NULL. The caller
 * frees it. */
char *mark_owner(const ApiKind *kind, const char *ns, MrTree *object);
Mark mark_removal(const MrTree *object);
/* Makes our object foreign again. */
Mark mark_return(const Follow *follow, const ApiKind *kind, const MrTree *object);
Mark mark_request(const Follow *follow, const ApiKind *kind, const MrTree *object,
                  const char *owner);
