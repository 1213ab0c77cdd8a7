#pragma once

/* A claim that millrace did not create may hold data. Before a node uses it, a pod reads the
 * identity of that data and reports it in its termination message. The claim then gets the identity
 * as an annotation, and the pod is removed.
 *
 * The same pod finds out whether a claim is empty, if the operand asks; see sdk/aside.h. Its state
 * is then the fact `reader` of the claim. Pure. */

#include "claim-fact.h"
#include "kubernetes/lower/lower.h"

/* The pod is named after its claim. */
#define READER_SUFFIX "-reader"
/* On the pod: the uid of its claim. */
#define READS_ANNOTATION "millrace.io/reads"

/* lower/reader.c */
void lower_readers(Lowering *lowering);
/* What the claims and files of the node wait for, or NULL. Call it after lower_readers(). */
const char *reader_awaited(const Lowering *lowering, const char *node);
/* The claim's entry in KubeEnvironment.readers, or NULL. */
const MrTree *reader_of(const Lowering *lowering, const MrVolume *volume);
/* Copies `user` and `group` if they are valid, and the user is not root. */
void reader_copy_owner(MrTree *to, MrIdentity from);
/* Has the pod run as the owner of the data that was found on its claims. */
void reader_keep_owner(const Lowering *lowering, const MrWorkload *workload, MrTree *pod_spec);
