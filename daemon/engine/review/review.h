#pragma once

/* Owns the marks of the review after a restore, or after the serial has shown that the state went
 * back. Such a state may be older than what runs, so no resource acts until it has been seen to
 * match what runs, or until a user has accepted its plan. */

#include "engine/cache/cache.h"
#include "engine/observe/observe.h"
#include "reconcile/desire.h"
#include "serial.h"

typedef struct Review Review;

Review *review_new(const EngineArgs *args, ResourceCache *cache, Observer *observer,
                   Serial *serial);
int review_load(Review *review, MrError *err) _must_check_;
void review_free(Review *review);
/* Stores what has changed, in one commit for any number of resources. Returns false if it cannot.
 */
bool review_save(Review *review);
/* Call it after each observation. If that is the first after a restore, or shows that the state is
 * old, it puts all resources under review and returns true. Those of newer files are included,
 * because the backup lacks their keys. */
bool review_begin(Review *review);
/* Whether the state went back without a restore, and a resource is still under review. */
bool review_is_of_old_state(const Review *review);
bool review_is_open(const Review *review, const Tracked *tracked);
/* Whether the daemon may write anything for the resource now: it is not paused, refused or under
 * review. Guards hold the steps of its plan for the same causes, and each other writer asks here.
 * NULL stands for a standalone cluster. */
bool review_may_act(const Review *review, const Tracked *tracked);
/* Entities that were made after the backup have no resource. So the first pruning of a cluster
 * after a restore needs a confirmation. */
bool review_holds_pruning(Review *review, const Tracked *cluster);
void review_allow_pruning(Review *review, const Tracked *cluster);
/* Holds the plan of a resource that is under review, or ends its review. */
void review_guard(Review *review, Tracked *tracked, const Desire *desire, const MrFacts *facts,
                  Plan *plan);
/* See engine_review(). */
int review_accept(Review *review, const MrTree *accepted, MrTree **ret, MrError *err);
