#pragma once

/* Deployment tools find their objects by a label, and prune those that their source lacks. Our
 * objects inherit the labels of their resource, so those labels must be left out. */

#include "lower.h"

/* Whether objects inherit this label of their resource. */
bool tracking_inherits(const Lowering *lowering, const char *label);
/* The same as releases before 0.3.0 decided it. Their pods have those labels in the fingerprint. */
bool tracking_inherited_before(const Lowering *lowering, const char *label);
/* What is inherited without a pattern of excluded labels. Releases up to 0.8 could not use every
 * pattern, and then inherited these. */
bool tracking_is_of_user(const Lowering *lowering, const char *label);
/* Whether it is one of Velero's, which objects inherited before 0.7.0. */
bool tracking_is_of_backup(const Lowering *lowering, const char *label);
/* Passes on the one of those that a user sets. Call it for a pod after its fingerprint is taken. */
void tracking_exclude_from_backup(const Lowering *lowering, MrTree *metadata, const MrTags *tags);
/* Annotates a claim so that Argo CD does not delete it, if Argo CD tracks its resource. */
void tracking_protect(MrTree *claim, const MrTags *tags);
/* Warns if the expression cannot be used. */
void tracking_warn(const Lowering *lowering);
