#pragma once

/* Admission may change a pod at any write. A policy that rewrites images then restarts the
 * container, however small the write was. These functions judge what the server has made of a
 * write, and do no I/O. lower/restart.c plans for a pod that is marked as unwritable. */

#include "kubernetes/observe/cache.h"

/* Says how `tried` differs from the pod `before` in its containers, beyond the resources in
 * `patch`. NULL if it does not. `patch` may be NULL. The caller frees the text. */
char *pod_change_beyond(const MrTree *before, const MrTree *patch, const MrTree *tried);
/* Marks the pod as unwritable. `patch` is tried again later, and may be NULL. A NULL `why` takes
 * the mark away. */
void pod_mark(Cache *cache, const Object *pod, const MrTree *patch, const char *why);
