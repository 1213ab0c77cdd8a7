#pragma once

/* Annotations that the core handles on any kind of resource. They use Strimzi's names. */

#include "annotation.h"
#include "resource.h"
#include "sdk/take-over.h"
#include "str.h"

#define ANNOTATION_PAUSE MR_PAUSE_ANNOTATION
/* Only on the store's copy of a refused spec whose accepted predecessor is unknown; see
 * source/resources.c. It pauses the resource, or the cluster of a pool. */
#define ANNOTATION_REFUSED "millrace.io/refused"
/* Any value but "false": all nodes restart once, one by one; another value asks again. */
#define ANNOTATION_ROLL "strimzi.io/manual-rolling-update"
/* Comma-separated node names. Each node's data is discarded once, and the node starts empty. */
#define ANNOTATION_DISCARD "strimzi.io/delete-pod-and-pvc"

/* "true" confirms a deletion that the guard against mass deletion holds back. With "false" a
 * deleted tenant goes and its entities stay. */
#define ANNOTATION_CONFIRM "millrace.io/confirm-deletion"
/* A label of resources that the daemon created for an entity. A file may take those over. */

/* On a Secret: reissue its certificate, or replace an authority's key. */
#define ANNOTATION_RENEW "strimzi.io/force-renew"
#define ANNOTATION_REPLACE "strimzi.io/force-replace"

static inline bool resource_is_refused(const MrResource *resource) {
        return !resource->is_deleted && mr_pairs_get(&resource->annotations, ANNOTATION_REFUSED);
}

static inline bool resource_is_adopting(const MrResource *resource) {
        return mr_streq(mr_pairs_get(&resource->annotations, MR_FOREIGN_ANNOTATION),
                        MR_FOREIGN_ADOPTING);
}

static inline bool resource_is_paused(const MrResource *resource) {
        return resource_is_refused(resource) ||
               (!resource->is_deleted && !resource_is_adopting(resource) &&
                mr_streq(mr_pairs_get(&resource->annotations, ANNOTATION_PAUSE), "true"));
}
