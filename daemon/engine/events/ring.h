#pragma once

/* Events of resources, for `millctl describe` and the local API. The last thousand are kept in
 * memory; the journal keeps them all. */

#include "sdk/tree.h"

typedef struct Events Events;

Events *events_new(void);
Events *events_free(Events *events);
/* `type` is "Normal" or "Warning"; `node` may be NULL. A repeat of the newest event of this
 * resource and node only raises its count, so repeated failures do not evict other events. */
void events_add(Events *events, const char *resource, const char *node, const char *type,
                const char *reason, const char *message);
/* Newest last: a list of maps {time, node, type, reason, message, count}. */
MrTree *events_of(const Events *events, const char *resource);
/* Those of all resources that changed after `version`, also with {resource, id, version,
 * firstTime}. */
MrTree *events_after(const Events *events, int64_t version);
