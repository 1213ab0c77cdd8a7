#pragma once

/* Extracts what an observation needs from an object, beyond our own fields. Pure. Main keys:
 *
 * - Any kind: asks (request annotations).
 * - Pod: set, created, ready, since, message, failed, restarts, address, machine, role,
 * fingerprint, unresized (why a resize is stuck), object (its mutable parts).
 * - StatefulSet: replicas, image, role, fingerprint, claims.
 * - Service: host, port.
 * - PersistentVolumeClaim: size, capacity, identity, growing (since when a file system resize is
 * pending), growth (its errors; see KubeEnvironment.growths). */

#include "kubernetes/kinds.h"
#include "node-fact.h"
#include "tree.h"

/* What a set records about a pod that cannot be written, for later daemons. The first is
 * "UID FINGERPRINT as FINGERPRINT"; see pod_counts_as(). The second is Object.first_unwritable. */
#define COUNTS_ANNOTATION "millrace.io/pod-counts-as"
#define COUNTS_FORMAT "%s %s as %s"
#define UNWRITABLE_ANNOTATION "millrace.io/unwritable-pod"

MrTree *state_of(const ApiKind *kind, const MrTree *object);
/* state-build.c: adds to what state_of() has found, if the object belongs to a build. */
void state_of_build(MrTree *state, const ApiKind *kind, const MrTree *object);
/* state-serving.c: adds serves, unready (why the pod of a node that serves is not ready) and silent
 * (the name of a machine that does not report). `container` is the node's, in the pod's spec. */
void state_of_serving(MrTree *state, const MrTree *pod, const MrTree *container);
/* Copies what is known of a node's start from a pod's state or another node. */
void state_copy_start(MrTree *node, const MrTree *from, MrNodeState state);
/* The value of MR_UNREADY_KEY for a node in this state, or NULL. */
const char *state_unready(MrArena *arena, const MrTree *of_pod, MrNodeState state);
/* state-down.c: adds failed, message, restarts, held (by a finalizer) and full, {path, size, free}.
 * It needs the result of state_of_serving(). */
void state_of_down(MrTree *state, const MrTree *pod);
/* state-sizes.c: adds granted, unresized and still_holds (more than its fingerprint says). */
void state_of_sizes(MrTree *state, const MrTree *pod, const MrTree *container);
/* The container's sizes in the form of MR_LIMITS_KEY. The caller frees the result. */
MrTree *state_limits_of(const MrTree *container);
/* Lowers such a map to what is granted. `granted` may be NULL. */
void state_keep_granted(MrTree *limits, const MrTree *granted);
/* state-claim.c */
void state_of_claim(MrTree *state, const MrTree *claim);
/* Of an Event about a failed growth: claim (its uid) and message. */
void state_of_resize(MrTree *state, const MrTree *event);
/* The condition of this type if its status is True, or NULL. */
const MrTree *true_condition(const MrTree *conditions, const char *type);
/* state-route.c */
void state_of_route(MrTree *state, const MrTree *route);
void state_of_tls_route(MrTree *state, const MrTree *route);
/* Sets "REASON: MESSAGE". Each may be NULL. */
void state_set_words(MrTree *state, const char *key, const char *reason, const char *message);
/* reader.c: does so for a claim without an identity, and for the pod that reads it. */
void state_of_reader(MrTree *state, const ApiKind *kind, const MrTree *object);
/* streams.c: the entry of STREAMS_FACT. */
void state_of_stream(MrTree *state, const MrTree *stream);
/* A time of the API in seconds since the epoch, or 0. */
int64_t seconds_of(const char *text);
/* No selector tells the Events of our pods from those of others. Those are not cached. */
bool state_is_irrelevant(const ApiKind *kind, const MrTree *object);
