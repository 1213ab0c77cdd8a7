#pragma once

/* What the core and the operands share about tenants, and about the records in a status. */

#include "approval.h"
#include "facts.h"
#include "resource.h"
#include "str.h"
#include "tenant.h"

/* A field of a tenant's status: a map of the entities that go when the spec no longer has them. A
 * right that is granted without this record could never be revoked. */
#define STATUS_MANAGES "manages"

/* The finalizer of a deleted tenant that a platform reports from its record; see
 * MrPlatformOps.record. The resource itself is gone. */
#define MR_RECORD_FINALIZER "millrace.io/record"

/* Whether the document of a resource has the finalizer of its kind. */
static inline bool mr_has_finalizer(const MrKind *kind, const MrTree *document) {
        return mr_tree_has_string(mr_tree_find(document, "metadata.finalizers", false),
                                  kind->finalizer);
}

/* A key for mr_facts_remembered() of a tenant: the key of a resource that keeps its state in the
 * tenant's data entity. See `uses` in operand.h. */
#define MR_STATE_USER_FACT "state-user"

/* A key in the MR_SYSTEM_VIEW of a cluster whose tenants own the entities, if its operand has
 * `is_owner`. It has what an owner would see, but the core does not wait for these entities. */
#define MR_OF_TENANTS "of_tenants"

/* The label of a tenant that was made from its entity. */
#define MR_IMPORTED_LABEL "millrace.io/imported"
/* With "true", a tenant takes over an existing entity without an approval. */
#define FIRST_SYNC_ANNOTATION "millrace.io/confirm-first-sync"

/* --- Deletions; see reconcile/deletion.h. */

/* A field of a cluster's status, which the core writes: the log of recent deletions. */
#define MR_DELETIONS_KEY "recentDeletions"
/* The reasons of the approvals: for the entities of a deleted tenant, and the other way round. */
#define MR_DELETE_IN_CLUSTER "DeleteInCluster"
#define MR_DELETE_RESOURCE "DeleteResource"
/* Reasons of the condition Ready. */
#define MR_UNCONFIRMED_DELETION "UnconfirmedDeletion"
#define MR_IN_USE "InUse"

/* The entry of its deletion in status.approvals, or NULL. It may be approved. */
static inline const MrTree *mr_deletion_approval(const MrResource *tenant) {
        return mr_tree_element(mr_tree_get(mr_resource_status(tenant), MR_APPROVALS_KEY), "reason",
                               tenant->is_deleted ? MR_DELETE_IN_CLUSTER : MR_DELETE_RESOURCE);
}

/* Whether its deletion waits for the user. A status from before approvals has only the reason. */
static inline bool mr_deletion_waits(const MrResource *tenant) {
        const MrTree *status = mr_resource_status(tenant), *entry = mr_deletion_approval(tenant);

        if (mr_tree_get(status, MR_APPROVALS_KEY))
                return entry && !mr_tree_get(entry, "approvedBy");
        return mr_streq(mr_tree_find_string(status, "conditions[Ready].reason"),
                        MR_UNCONFIRMED_DELETION);
}

/* --- A status may be older than the system, as after a restore. Where the system differs from what
 * the status recorded, a write that destroys or revives something waits for an approval. */

/* The path of a map in a cluster's status. It lists the values in force for each default of its
 * tenants. The view of each tenant has it under MR_DEFAULTS, once the cluster had a pass. */
#define MR_DEFAULTS "defaults"
#define MR_DEFAULTS_PATH "inForce." MR_DEFAULTS
/* True in the view if a command makes the change, so that it does not wait for a new default. */
#define MR_AT_ONCE "at_once"

/* A platform adds this annotation to a referenced Secret that has gone back to an older version. */
#define MR_RESTORED_ANNOTATION "millrace.io/restored"

#define MR_REVIEW_FACT "under-review"

/* The review of a restore holds the whole plan, and shows its losses. The operand then records the
 * system as it is, so that the user is asked only once. */
static inline bool mr_is_under_review(const MrFacts *facts) {
        return mr_facts_remembered(facts, MR_REVIEW_FACT);
}
