#pragma once

/* What the files that convert the cache to an observation share. */

#include "claim-fact.h"
#include "kubernetes/live.h"

typedef struct Seen {
        MrArena *arena;
        const Cache *cache;
        Observed *index;
        MrObservation *out;
} Seen;

/* observe.c */
const Object *seen_find(const Seen *seen, const char *manifest, const char *ns, const char *name);
/* "NS/NAME", in the arena. */
const char *seen_key(const Seen *seen, const char *ns, const char *name);
/* The node that the object belongs to, or NULL. */
const char *seen_node_of(const Seen *seen, const Object *object);
/* A pod may be older than the volumes of its set. It may be NULL. */
bool pod_mounts(const Object *pod, const char *claim);
const char *seen_owner_of(const Seen *seen, const Object *object, const char *node);
/* Adds the manifest, with the kind, name and rank of the object. */
void seen_add(Seen *seen, const Object *object, MrManifest take_manifest);
bool object_is(const Object *object, const char *manifest);
/* A list or map is shared, so it must not be changed. */
void copy_field(MrTree *to, const char *key, const MrTree *from, const char *from_key);
/* Replaces all that is derived from one object, which may be gone. Nodes are left out. */
void observe_object(Seen *seen, const ApiKind *kind, const char *ns, const char *name);

/* node.c: replaces the entry of a node and the manifests of its pods. */
void observe_node(Seen *seen, const char *ns, const char *node);
/* The node of a pod by its name, in the arena. */
const char *seen_node_of_pod(const Seen *seen, const char *pod);

/* claim.c: records the claims that the node's set mounts. Call it before observe_claim().
 */
void observe_mounts(Seen *seen, const char *ns, const char *node);
/* Replaces the entry of a claim. `object` is NULL if it is gone. */
void observe_claim(Seen *seen, const char *ns, const char *name, const Object *object);

/* build.c: replaces the facts of builds. Returns true if it also added the manifest.
 * `object` is NULL if it is gone. */
bool observe_build(Seen *seen, const ApiKind *kind, const char *ns, const char *name,
                   const Object *object);

/* streams.c: replaces the fact of an ImageStream. `object` is NULL if it is gone. */
void observe_stream(Seen *seen, const char *ns, const char *name, const Object *object);

/* reader.c: completes the claim `key` with what was read from it. A claim without an identity
 * and a volume counts as not seen, so that it is treated like a new one. */
void observe_content(Seen *seen, const char *key, const Object *object, MrClaimFact *claim);
/* As observe_build(), for the pod that reads a claim. */
bool observe_reader(Seen *seen, const ApiKind *kind, const char *ns, const char *name,
                    const Object *object);

/* The StatefulSet controller labels each pod with the revision of its template. */
#define REVISION_LABEL "controller-revision-hash"
/* Whether the pod needs no restart for the set's template, but has another revision. `pod` may be
 * NULL. */
bool pod_lacks_revision(const Object *set, const Object *pod);
/* The fingerprint that an upgrade could not write to the pod, or NULL. Both may be NULL. */
const char *pod_counts_as(const Object *set, const Object *pod);
/* Whether the set would create the same pod again. `set` may be NULL. */
bool pod_is_as_set(const Object *set, const Object *pod);
