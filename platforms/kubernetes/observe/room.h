#pragma once

/* What the status advises when a pod finds no room. A team often cannot get more, so each advice
 * also has a way out that needs none. */

/* The API server's words. */
#define QUOTA_REFUSAL "exceeded quota: "

#define IF_NO_MORE_ROOM "if you cannot, take the change back or lower the pods' resources"
/* The other pods count as they were created, so a quota that fits the spec may be too small. */
#define IF_OF_QUOTA "; raise that quota, at least until all nodes have restarted; " IF_NO_MORE_ROOM
