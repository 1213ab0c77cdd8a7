#pragma once

/* Recognizes the objects of Strimzi, which serves the same kinds as millrace. They are called
 * foreign objects. Pure. */

#include "resource.h"

/* On a cluster: a request to take it from the other operator. The value says how. */
#define MR_TAKE_OVER_ANNOTATION "millrace.io/take-over"
#define MR_TAKE_OVER_STOPPED "stopped"

#define MR_FOREIGN_OPERATOR "Strimzi"
/* Every foreign object has both labels. */
#define MR_FOREIGN_KIND_LABEL "strimzi.io/kind"
#define MR_FOREIGN_CLUSTER_LABEL "strimzi.io/cluster"
/* The kind that creates its pods, and deletes other pods that have their labels. */
#define MR_FOREIGN_SET_KIND "StrimziPodSet"
#define MR_FOREIGN_SET_PLURAL "strimzipodsets"
#define MR_FOREIGN_SET_API "/apis/core.strimzi.io/"

/* Whether the other operator runs clusters of this kind. */
bool mr_foreign_may_run(const MrKind *kind);
/* The key of the resource that a foreign object was made for, or NULL for any other object. The
 * caller frees it. */
char *mr_foreign_owner(const MrTree *object);
/* Whether the document of a cluster takes tenants from this other namespace. */
bool mr_foreign_serves(const MrTree *cluster, const char *ns);
/* Why the cluster of this document cannot be taken over, or NULL. */
const char *mr_foreign_obstacle(const MrKind *kind, const MrTree *cluster);
/* A map of the annotations that the store keeps with a secret. The caller frees it. */
MrTree *mr_foreign_notes(const MrTree *secret);
