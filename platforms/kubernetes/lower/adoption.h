#pragma once

/* The platform's part of an adoption; see sdk/adoption.h.
 *
 * The other operator is paused, but its sets stay. So it restarts the pods that it still has, also
 * while the daemon is down. A node moves when its entry leaves the set, or returns to it.
 *
 * The cluster's entry in MrEnvironment.foreign has a map `adoption`:
 * - unknown: why the rest may be incomplete
 * - active: its nodes are reported. An observation from before the request lacks them
 * - paused: the other operator has confirmed its pause
 * - outdated: its status has an older confirmation
 * - undone: the request was undo when these were observed
 * - work: what it must finish first
 * - companion: one of its pods that is no node
 * - nodes: name → {image, claims, options, stranded}. A stranded node has no set to go back to.
 *   If it had not moved, it has no claims here, and no image once its pod is gone
 * - copies: name of a copy that we saved → its kind
 * - for sets, Deployments and NetworkPolicies: kind → name → {replicas, saved, narrow, answered,
 *   PROBE_LABEL}
 *
 * Its survey has `unpaused` if the other operator could still take objects after they were listed.
 */

#include "foreign-names.h"
#include "lower.h"
#include "sdk/adoption.h"

#define BEING_READ "the objects that " MR_FOREIGN_OPERATOR " made are being read"
/* In the selector of an empty set: when we last tested whether its controller still answers. */
#define PROBE_LABEL "millrace-probe"
/* In the body of a step on a foreign object or the resource. An update has a merge patch there. A
 * creation saves a copy of the object. */
#define ADOPTION_KEY "adoption"

typedef struct Adopting {
        const Lowering *lowering;
        const MrResource *resource;
        const MrTree *fact, *survey;
        MrAdoptionPhase phase;
        size_t n_other_steps; /* those of aliases */
} Adopting;

/* adoption.c */
void lower_adoption(const Lowering *lowering);
/* What all objects and nodes wait for, or NULL. */
const char *adoption_awaited(const Lowering *lowering);
/* Call it when all objects are wanted. */
void adoption_hold_objects(const Lowering *lowering);
bool adoption_has_pause(const Adopting *adopting);
/* The image that the node ran before its adoption, while it has that version; or NULL. */
const char *adoption_image(const Lowering *lowering, const MrWorkload *workload);
/* The image that the other operator built for the group, until its adoption ends; or NULL. */
const char *adoption_built_image(const Lowering *lowering, const char *group);
/* The value of MR_ADOPTED_IMAGES_ANNOTATION, or NULL. */
const char *adoption_images(const Adopting *adopting);

/* adoption-steps.c: those of the current phase. */
void adoption_add_steps(const Adopting *adopting);
/* Tells the core if the other operator cannot take a node back. It needs no survey. */
void adoption_check_way_back(const Adopting *adopting);
